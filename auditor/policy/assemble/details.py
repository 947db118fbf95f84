"""Add details from the evidence to the results of particular controls. No status changes.

Most details go into `Result.about`, the description that a report shows beside a result. For example, a passed result
of the control that counts people gets "A change needs at least 2 people." Here, a *service* is a repository that
changes production, with the paths by which someone can change it and the number of people that these paths need.

Each `_with_…` function returns the results of other controls unchanged.
"""

from collections.abc import Mapping
from operator import attrgetter

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.custom_proofs import describe_proof
from auditor.analysis.scope.services import describe_assumption
from auditor.model.control import APPROVAL_CONTROL, PEOPLE_CONTROL
from auditor.model.evidence import Evidence
from auditor.model.facts.reviews import REVIEWS
from auditor.model.facts.services import Service
from auditor.model.report import AskedControl, Finding, FindingStep, Result
from auditor.policy.assumed_jobs import with_assumed_jobs
from auditor.policy.texts import plan_text
from auditor.words import clip, inflect, shorten_list


def add_details(
    results: list[Result], evidence: Evidence, controls: Mapping[str, AskedControl], services: dict[str, Service]
) -> list[Result]:
    """Return the results with their details, in the same order. `services` contains the evaluated services."""
    results = [plan_text.limit_result(result, services) for result in results]  # fixes that the GitHub plan lacks
    results = with_assumed_jobs(results, evidence, controls, services)  # jobs that are only assumed to be production
    if evidence.access_review:
        results = [_with_unknown_reviewers(result, evidence) for result in results]
    if any(service.job_reviews for service in services.values()):
        results = [_with_review_as_approval(result, services) for result in results]
    results = _with_custom_proofs(results, controls)
    results = [_with_number_of_people(result, services) for result in results]
    results = [_with_standard_changes(result, evidence) for result in results]
    return [_with_steps(result, evidence) for result in results]  # steps for inputs that outsiders choose


def _with_unknown_reviewers(result: Result, evidence: Evidence) -> Result:
    """Return the result of the access reviews with the unknown reviewers of the latest complete review."""
    if result.control != "access.reviewed" or result.subject != REVIEWS:
        return result
    complete_reviews = (review for review in evidence.access_review.values() if review.state == "complete")
    latest = min(complete_reviews, key=attrgetter("age_days"), default=None)
    if latest is None or not latest.unknown_reviewers:
        return result
    names = shorten_list([f"`{clip(name)}`" for name in latest.unknown_reviewers])
    return replace(result, about=f"Reviewers who are neither in the reviewed list nor in `scope.people`: {names}.")


def _with_review_as_approval(result: Result, services: Mapping[str, Service]) -> Result:
    """Return a result that names the review as the approval of a job, if it passes because of the release process."""
    if result.control != APPROVAL_CONTROL or result.status != "pass":
        return result
    service = services.get(result.container)
    if service is None or not service.job_reviews:
        return result
    about = "The process is `reviewed`, so the review of the pull request is the approval."
    return replace(result, about=about + _describe_limits(service))


def _describe_limits(service: Service) -> str:
    """Return a sentence to append if a pass depends on assumptions, and "" otherwise."""
    return " This rests on the assumptions of the service." if service.assumptions or service.not_evaluated else ""


def _with_custom_proofs(results: list[Result], controls: Mapping[str, AskedControl]) -> list[Result]:
    """Return the results. Those that pass in place of a built-in control name the user's control."""
    proofs: dict[str, str] = {}
    for control_id, control in controls.items():
        if text := describe_proof(control_id, control):
            proofs[control_id] = text
    if not proofs:
        return results

    def add_proof(result: Result) -> Result:
        if result.status != "pass" or result.control not in proofs:
            return result
        return replace(result, about=f"{result.about} {proofs[result.control]}".strip())

    return [add_proof(result) for result in results]


def _with_number_of_people(result: Result, services: Mapping[str, Service]) -> Result:
    """Return a result with the number of people that a change of its service needs.

    A failed result gets the upper bound (`most`) in its findings, and a passed result gets the lower bound (`least`)
    in its description. The description also states what is assumed about other systems that deploy the service.
    """
    if result.control != PEOPLE_CONTROL or result.subject not in services:
        return result
    service = services[result.subject]
    findings = result.findings
    sentences = []
    if result.status == "fail":
        outsider_paths = len(service.open_paths) or UNSET
        findings = [replace(finding, people=service.most, outsider_paths=outsider_paths) for finding in findings]
    elif result.status == "pass":
        number = f"{service.least} {inflect(service.least, 'person', 'people')}"
        sentences.append(f"A change needs at least {number}.{_describe_limits(service)}")
    sentences += [f"Assumed: {describe_assumption(system)}" for system in service.list_systems("declared")]
    return replace(result, findings=findings, about=" ".join(sentences) or result.about)


def _with_standard_changes(result: Result, evidence: Evidence) -> Result:
    """Return a result that lists the bot updates without a person, if it passes because of `changes.standard`."""
    if result.control != "duties.no_unattended_changes" or result.status != "pass":
        return result
    bot_updates = evidence.bot_updates.get(result.subject)
    if bot_updates is None or not bot_updates.unattended:
        return result
    summaries = [update.summary for update in bot_updates.unattended]
    return replace(result, about=" ".join(["Standard changes:", *summaries]))


def _with_steps(result: Result, evidence: Evidence) -> Result:
    """Return a result whose findings have steps if they point to an input that outsiders choose."""
    if result.control != "pipelines.pr_never_publishes" or not result.findings or result.subject not in evidence.job:
        return result
    job = evidence.job[result.subject]
    pipeline = evidence.pipeline.get(job.pipeline)
    starts = (pipeline.starts if pipeline is not None else None) or []

    def add_steps(finding: Finding) -> Finding:
        item = next((each for each in job.inputs or () if each.outsiders and each.at == finding.at), None)
        if item is None:
            return finding
        triggers = [start for start in starts if start.event == item.source][:1]
        steps = [FindingStep(text=f"`{start.event}` starts the workflow.", at=start.at) for start in triggers]
        if item.entered:
            steps.append(FindingStep(text=f"`{item.name}` enters the job.", at=item.entered))
        return replace(finding, steps=[*steps, FindingStep(text=f"`{item.name}` becomes code.", at=item.at)])

    return replace(result, findings=list(map(add_steps, result.findings)))


def with_original_files(
    results: list[Result], evidence: Evidence, controls: Mapping[str, AskedControl]
) -> list[Result]:
    """Return the results. The fix of each finding in a generated file starts with the file to change."""
    notes = {
        file.at.source: f"Make the change in `{file.generated_from}` and run `gh aw compile`, because "
        f"`{identity.rpartition('/')[2]}` is generated."
        for identity, file in evidence.pipeline_file.items()
        if file.generated_from
    }
    if not notes:
        return results

    def add_note(finding: Finding, control: AskedControl) -> Finding:
        note = notes.get(finding.at.source)
        return replace(finding, fix=f"{note} {finding.fix or control.fix}") if note else finding

    return [
        replace(result, findings=[add_note(finding, controls[result.control]) for finding in result.findings])
        if result.findings
        else result
        for result in results
    ]
