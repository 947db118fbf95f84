"""Follow jobs to the repositories in which their deployments continue, and find their gates."""

from collections.abc import Iterator, Mapping
from typing import Any

from auditor.analysis.scope.declared import on_production
from auditor.collect.resolve.audited import AuditedRepositories
from auditor.evidence.compressed import with_entries
from auditor.model.configuration import Scope
from auditor.model.evidence import PRODUCTION_JOB, Assumed
from auditor.model.gap import Gap
from auditor.model.record import Fact


def is_refuted(assumption: Assumed, facts: Mapping[str, Any], scope: Scope) -> bool:
    """Return whether a job was assumed to change production, and the target of its commit shows otherwise."""
    if assumption.code != PRODUCTION_JOB:
        return False
    job = facts["job"].get(assumption.subject)
    touches = (job.touches or []) if job is not None else []
    return any(touch.commits for touch in touches) and not any(on_production(touch, scope) for touch in touches)


def resolve_handovers(
    facts: Mapping[str, Any], gaps: list[Gap], repositories: AuditedRepositories, *, has_workflows: bool
) -> Iterator[tuple[str, Fact] | Gap]:
    """Yield changed facts and new gaps, and remove from `gaps` those that the facts of other repositories resolve.

    The caller must add each item to `facts` or `gaps` before it takes the next one, because each step uses the results
    of the previous ones. `has_workflows`: whether there are jobs of GitHub Actions, which can have environments.
    """
    jobs, hosting = facts["job"], repositories.hosting
    committing, sending = list[str](), list[str]()
    for identity, job in with_entries(jobs, "commits", "dispatches"):
        committing += [identity] if any(touch.commits for touch in job.touches or ()) else []
        sending += [identity] if job.dispatches else []
    if committing:
        from auditor.collect.resolve.commit_targets import resolve_commit_targets

        yield from resolve_commit_targets(committing, facts, gaps, repositories)
    if has_workflows:
        from auditor.collect.resolve.environment_gates import resolve_environment_gates

        yield from resolve_environment_gates(jobs, facts["environment"], list(gaps), hosting, repositories.scope)
    if committing:
        from auditor.collect.resolve.review_gates import resolve_review_gates

        yield from resolve_review_gates(committing, facts, gaps, repositories)
    if sending:
        from auditor.collect.resolve.dispatches import resolve_dispatches

        yield from resolve_dispatches(sending, facts, gaps, repositories)
