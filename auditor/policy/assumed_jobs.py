"""Mark the results that depend on a job that is only assumed to deploy production."""

from collections.abc import Iterator, Mapping

from msgspec.structs import replace

from auditor.analysis.scope.declared import matches_any, on_production
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.evidence import Evidence
from auditor.model.facts.pipelines import Basis
from auditor.model.facts.services import Service
from auditor.model.ids import is_within, join_id, prefixes
from auditor.model.report import AskedControl, Result


def with_assumed_jobs(
    results: list[Result], evidence: Evidence, controls: Mapping[str, AskedControl], services: Mapping[str, Service]
) -> list[Result]:
    """Return the results with `assumed_jobs`. `services`: those that are already decoded."""
    every = ((name, services.get(name) or evidence.service[name]) for name in evidence.service)
    guessed = {name: service for name, service in every if service.assumed_jobs}
    if not guessed:
        return results
    synced = {branch.repository for branch in evidence.deployed_branch.values()}

    def mark(result: Result) -> Result:
        service = guessed.get(result.container)
        if service is None or result.status in ("not_applicable", "error"):
            return result
        bases = {join_id(result.container, name): basis for name, basis in (service.bases or {}).items()}
        if result.control == PEOPLE_CONTROL:
            is_certain = bool(service.deployed_by) or result.container in synced
            jobs = _list_counted_jobs(result, service, bases, is_certain=is_certain)
        elif controls[result.control].production_jobs:
            jobs = [job for job in bases if is_within(job, result.subject) or is_within(result.subject, job)]
        else:
            jobs = list(_list_causing_jobs(result, bases, evidence))
        is_assumed = jobs and all(bases.get(job) == "assumed" for job in jobs)
        return replace(result, assumed_jobs=sorted(set(jobs))) if is_assumed else result

    return list(map(mark, results))


def _list_counted_jobs(result: Result, service: Service, bases: Mapping[str, Basis], *, is_certain: bool) -> list[str]:
    """Return the jobs that the number of people depends on. `is_certain`: something other than a job deploys, too."""
    if not is_certain and set(bases.values()) == {"assumed"}:
        return list(bases)
    cheapest = service.open_paths or [path for path in service.paths if path.most == service.most]
    return [join_id(result.container, path.name) for path in cheapest] if result.status in ("fail", "waived") else []


def _list_causing_jobs(result: Result, bases: Mapping[str, Basis], evidence: Evidence) -> Iterator[str]:
    """Yield the jobs whose changes of production are all findings of a pipeline, or that make a credential one of
    production."""
    if not result.findings:
        return
    if result.subject in evidence.pipeline:
        changes = {
            touch.at: job
            for job in bases
            if is_within(job, result.subject)
            for touch in evidence.job[job].touches or ()
            if on_production(touch, evidence.scope)
        }
        yield from (changes.get(finding.at, "") for finding in result.findings)
    elif holder := next((name for name in prefixes(result.subject) if name in evidence.job), ""):
        for credential in evidence.job[holder].production_credentials or ():
            is_listed = matches_any(evidence.scope.production.secrets, credential.name)
            if result.subject == join_id(holder, credential.name.replace("/", ":")) and not is_listed:
                yield credential.used_by
