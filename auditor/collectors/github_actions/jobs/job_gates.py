"""Find the environments whose approvals a job waits for. Those that GitHub creates for a single pull request have no
reviewers and no secrets."""

from collections.abc import Mapping

from msgspec.structs import replace

from auditor.analysis.scope.declared import on_production
from auditor.analysis.steps.job_fields import job_gap
from auditor.analysis.vocabulary.stages import names_other_environment
from auditor.collectors.github_actions.jobs.analyzed import AnalyzedJob, Repository
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.model.facts.actions import Touch
from auditor.model.gap import Gap
from auditor.model.ids import join_id
from auditor.readers.github_expressions import Prefix, Values, fill_values, find_expressions, known

_MARK = "\ue011"
"""Stands for the number of the pull request."""
_REQUEST = ("github.event.pull_request.number", "github.event.number")
_NUMBERS = {
    "pull_request": _REQUEST,
    "pull_request_target": _REQUEST,
    "issue_comment": ("github.event.issue.number",),
    "repository_dispatch": ("github.event.client_payload.pull_request.number",),
}
"""Event -> the values that contain the number."""
_OF_HEAD = ("github.head_ref", "github.event.pull_request.head.ref", "github.event.pull_request.head.sha")
_OWN_VALUES = {
    "pull_request": (*_REQUEST, *_OF_HEAD, "github.ref", "github.ref_name", "github.sha"),
    "pull_request_target": (*_REQUEST, *_OF_HEAD),
}
"""Event -> the values that differ for each pull request. Its author chooses some of them."""


def is_preview_job(job: AnalyzedJob) -> bool:
    return job.environment is None and _has_preview_environment(job.lookup)


def may_have_gate(job: AnalyzedJob) -> bool:
    """Return whether a job can have an environment with reviewers."""
    return (job.environment != "" or bool(job.node.problem)) and not is_preview_job(job)


def find_gates(
    job: AnalyzedJob, touches: list[Touch], required: list[AnalyzedJob], repository: Repository, *, has_own_gate: bool
) -> list[str] | Gap:
    """Return the IDs of the environments of a job and of its required jobs, or why they are unknown."""
    node, owners = job.node, [job, *required] if has_own_gate else required
    if node.problem and any(touch.verb != "observe" for touch in touches):  # a declaration shows no environments
        reason, at = f"{node.problem}. Its environments are unknown", node.job.at
        return job_gap(job.id, "gates", reason, node.hint, at, "job.unread-environments", hint_type=node.hint_type)
    environments = [other.environment for other in owners]
    if None in (distinct := dict.fromkeys(environments)):
        owner = owners[environments.index(None)].node
        name = "the job" if owner is node else f"the earlier job `{owner.id}`"
        reason = f"the environment of {name} depends on a value that the files do not contain"
        location = owner.job.environment.name.at if owner.job.environment is not None else node.job.at
        hint = "Use an input of type `choice`, or one job for each environment with its literal name."
        return job_gap(job.id, "gates", reason, hint, location, "job.unknown-environment", values=(owner.id,))
    names = list(filter(None, distinct))
    for call in required if not names and has_production_touch(touches, repository) else ():
        if has_production_touch(call.actions.touches, repository):
            reason = f"{call.node.problem}. The job waits for this deployment, which may require an approval"
            hint, at = call.node.hint, call.node.job.at
            return job_gap(job.id, "gates", reason, hint, at, "job.unread-approval", hint_type=call.node.hint_type)
    return [join_id(repository.name, f"environments/{name}") for name in names]


def has_production_touch(touches: list[Touch] | None, repository: Repository) -> bool:
    """Return whether one of the touches is on production."""
    return any(on_production(touch, repository.scope) for touch in touches or ())


def _has_preview_environment(lookup: Lookup) -> bool:
    """Return whether the name of a job's environment contains the number of the pull request in every run, or
    always starts with another stage and is new for each pull request."""
    environment = lookup.node.job.environment
    if environment is None or "${{" not in environment.name.text:
        return False
    text = lookup.fill(environment.name.text)
    if _contains_value(text, lookup, _NUMBERS):
        return True
    names = (each.text if isinstance(each, Prefix) else each for each in fill_values(text, lookup).options)
    if not all(isinstance(name, str) and (names_other_environment(name) or name.startswith("pr-")) for name in names):
        return False
    requests = tuple(event for event in lookup.run.events if event.name in _OWN_VALUES and not event.merged)
    return bool(requests) and _contains_value(text, replace(lookup, run=lookup.run.select(*requests)), _OWN_VALUES)


def _contains_value(text: str, lookup: Lookup, values: Mapping[str, tuple[str, ...]]) -> bool:
    """Return whether a text contains, in every run, one of the values that are listed for its event."""

    def read_context(path: tuple[str, ...]) -> Values:
        name = ".".join(path).lower()
        return known(_MARK) if all(name in values.get(each.name, ()) for each in lookup.run.events) else lookup(path)

    parts = (fill_values(text[start:end], read_context).options for start, end, _ in find_expressions(text))
    return any(all(isinstance(option, str) and _MARK in option for option in options) for options in parts)
