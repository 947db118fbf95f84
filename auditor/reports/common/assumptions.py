"""What results assume about the jobs and systems that deploy production. All formats use these sentences."""

from collections.abc import Iterable

from auditor.analysis.custom_proofs import describe_proof
from auditor.analysis.scope.services import describe_assumption
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.facts.services import Service
from auditor.model.ids import join_id, local_name, remove_label, split_id
from auditor.model.record import group_by
from auditor.model.report import Report, Result
from auditor.reports.common.words import one_line
from auditor.words import join_words, plural, shorten, shorten_list

ASSUMED_JOB = "assumed production job"
"""Marks a resource in lists without sentences."""
_MOST_JOBS = 2
_MOST_SYSTEMS = 2
_LONGEST = 400
"""Maximum number of characters of the assumption about one system in a summary."""


def remove_events(job: str) -> str:
    """Return the ID of a job without the events after the name of its workflow."""
    repository, path = split_id(job)
    workflow, _, name = path.partition("/")
    return join_id(repository, f"{remove_label(workflow)}/{name}")


def name_jobs(jobs: Iterable[str]) -> list[str]:
    """Return the names of jobs within their repositories. A job with several triggers is named once."""
    variants = group_by(dict.fromkeys(jobs), remove_events)
    return [one_line(local_name(job if same[1:] else same[0])) for job, same in variants.items()]


def describe_condition(jobs: Iterable[str]) -> str:
    """Return "`deploy.yml/ship` deploys production". Empty without jobs."""
    names = name_jobs(jobs)
    if len(names) > _MOST_JOBS:
        return f"{len(names):,} assumed jobs deploy production"
    return f"{join_words([f'`{name}`' for name in names], 'or')} deploys production" if names else ""


def add_condition(text: str, jobs: Iterable[str]) -> str:
    """Return a sentence that holds only if these jobs deploy production: "If `deploy.yml/ship` deploys production, one
    person can …". Without jobs, return the sentence unchanged."""
    if not (condition := describe_condition(jobs)):
        return text
    word = text.partition(" ")[0]
    is_name = any(letter.isupper() for letter in word[1:]) or word in ("Argo", "Helm", "Kubernetes")
    return f"If {condition}, {text if is_name else text[:1].lower() + text[1:]}"


def describe_systems(services: Iterable[Service]) -> str:
    """Return what the numbers of people assume about other systems, as sentences. Empty if there are none."""
    systems = (system for service in services for system in service.list_systems("declared"))
    texts = list(dict.fromkeys(one_line(describe_assumption(system)) for system in systems))
    if not texts:
        return ""
    rest = len(texts) - _MOST_SYSTEMS
    others = [f"The same is assumed for {plural(rest, 'other system')}."] if rest > 0 else []
    return " ".join(["Assumed:", *(shorten(text, _LONGEST) for text in texts[:_MOST_SYSTEMS]), *others])


def describe_result(report: Report, result: Result) -> str:
    """Return what a result rests on besides the evidence: an assumption about another system for the number of people,
    or a custom control in place of a built-in one. Empty for other results."""
    if result.status == "pass" and (proof := describe_proof(result.control, report.controls[result.control])):
        return proof
    service = report.services.get(result.subject) if result.control == PEOPLE_CONTROL else None
    return describe_systems([service]) if service is not None else ""


def list_job_controls(report: Report) -> list[str]:
    """Return the selected controls that apply only to production jobs."""
    controls = ((name, control) for name, control in report.controls.items() if control.production_jobs)
    return sorted(name for name, control in controls if control.assessed or not (control.excluded_by or report.only))


def describe_job_controls(report: Report) -> str:
    """Return `16 controls about jobs for Vercel`. Empty if no other system deploys."""
    systems = (system for service in report.services.values() for system in service.deployed_by or ())
    names = list(dict.fromkeys(one_line(system.name) for system in systems))
    count = len(list_job_controls(report))
    return f"{plural(count, 'control')} about jobs for {shorten_list(names, 3)}" if names and count else ""


def describe_bases(service: Service) -> str:
    """Return what deploys a service: "`deploy.yml/ship` (assumed), Vercel (declared)"."""
    parts = [
        *(f"`{name}` ({basis})" for name, basis in (service.bases or {}).items()),
        *(f"{system.name} ({system.basis})" for system in service.deployed_by or ()),
    ]
    return one_line(", ".join(parts))
