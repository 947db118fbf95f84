"""Findings that one change resolves. A finding joins a group only if the fields of the report show that the change
resolves all of its messages."""

from __future__ import annotations

from collections.abc import Hashable, Iterator

from auditor.model.control import PEOPLE_CONTROL
from auditor.model.facts.services import ProvenFix
from auditor.model.place import At
from auditor.model.record import group_by
from auditor.model.report import Report, Result
from auditor.reports.common.repeated import without_names

GATED = "duties.production_gated"
SCOPED = "credentials.scoped"
UNREVIEWED_CODE = "pipelines.pr_never_publishes"
_MIXED = "duties.only_production_pipeline_deploys"
_OF_PRODUCTION_JOBS = frozenset(
    {
        "credentials.workload_identity",
        "digests.deploy_by_digest",
        "digests.preflight_match",
        "rollouts.deploy_uses_rollout",
        "rollouts.smoke_and_rollback",
        "rollouts.watched",
    }
)
"""Controls that apply to a job only while it changes production."""


def group(report: Report, results: list[Result]) -> list[list[Result]]:
    """Return the results in groups, in their order. The fix of the first result of a group resolves all, if it is
    repeated for the other resources of the same control."""
    parents = list(range(len(results)))

    def root(number: int) -> int:
        while parents[number] != number:
            parents[number] = number = parents[parents[number]]
        return number

    firsts: dict[Hashable, int] = {}
    for number, result in enumerate(results):
        for key in _keys(report, result):
            first, second = sorted((root(firsts.setdefault(key, number)), root(number)))
            parents[second] = first
    groups = [[results[n] for n in numbers] for numbers in group_by(range(len(results)), root).values()]
    return _add_consequences(report, groups)


def _keys(report: Report, result: Result) -> Iterator[Hashable]:
    """Yield keys that are equal for results with the same fix."""
    findings = result.findings
    if not findings or result.control == PEOPLE_CONTROL:
        return
    # Prerequisites can have the same fix although it is only the first of several steps.
    if all(finding.fix for finding in findings) and not report.controls[result.control].prerequisite:
        yield result.container, frozenset((finding.at.source, finding.whole_fix) for finding in findings)
    fixes = frozenset((finding.risk, without_names(finding.fix, result.subject)) for finding in findings)
    if not is_open_to_outsiders(result):
        yield result.control, result.container, fixes
    source = report.sources.get(findings[0].at.source)
    if source is not None and source.kind not in ("configuration", "default") and findings[0].at.line:
        yield result.control, frozenset(finding.at for finding in findings), fixes


def is_open_to_outsiders(result: Result) -> bool:
    """Return whether a finding shows how a person without write access runs code in a job."""
    return any(finding.steps or (finding.risk and result.control == UNREVIEWED_CODE) for finding in result.findings)


def contains(outer: At, inner: At) -> bool:
    """Return whether a location is the same as another one, or a part of it."""
    if outer.source != inner.source:
        return False
    return outer.line == inner.line or (bool(outer.pointer) and f"{inner.pointer}/".startswith(f"{outer.pointer}/"))


def adds_environment(report: Report, result: Result) -> bool:
    """Return whether the fix of a result adds an environment with required reviewers to a job of GitHub Actions."""
    if result.control != GATED or len(result.findings) != 1 or not result.findings[0].example:
        return False
    source = report.sources.get(result.findings[0].at.source)
    return source is not None and ".github/workflows/" in source.uri


def is_part_of(report: Report, fix: ProvenFix, result: Result) -> bool:
    """Return whether the fix of a result includes a proven fix of its service."""
    if fix.control == SCOPED and adds_environment(report, result):
        return contains(result.findings[0].at, fix.at)
    source = report.sources.get(fix.at.source)
    is_setting = source is not None and source.kind == "live"
    return result.control == fix.control and any(
        contains(finding.at, fix.at)
        or contains(fix.at, finding.at)
        or (is_setting and finding.at.source == fix.at.source)
        for finding in result.findings
    )


def _add_consequences(report: Report, groups: list[list[Result]]) -> list[list[Result]]:
    """Move each result that the fix of a missing approval also resolves to the group of that fix."""
    gated = {result.subject: (result, same) for same in groups for result in same if result.control == GATED}
    if not gated:
        return groups
    jobs = group_by(
        (r for r in report.results if r.control == GATED),
        lambda r: r.subject.partition("#")[0] + "#" + r.subject.partition("#")[2].partition("/")[0],
    )
    in_pull_requests = {result.subject for result in report.results if result.control == UNREVIEWED_CODE}
    fixes = {r.subject: r.findings[0].fix for same in groups for r in same if r.control == _MIXED and r.findings}

    def causes(result: Result) -> list[Result]:
        """Return the missing approvals whose fixes together resolve a result."""
        job = gated[result.subject][0] if result.subject in gated else None
        if job is not None and result.control in _OF_PRODUCTION_JOBS:
            # Both controls have the same fix only if it takes the production credentials away from the job.
            return [job] if job.findings and fixes.get(job.subject) == job.findings[0].fix != "" else []
        if job is not None and result.control == _MIXED and job.subject not in in_pull_requests:
            is_job = adds_environment(report, job) and all(f.at == job.findings[0].at for f in result.findings)
            return [job] if is_job else []
        ungated = [r for r in jobs.get(result.subject, ()) if r.status != "pass"]
        if not all(r.subject in gated and adds_environment(report, r) for r in ungated):
            return []
        if result.control == "pipelines.main_never_releases":
            covered = all(any(contains(r.findings[0].at, f.at) for r in ungated) for f in result.findings)
            return ungated if covered else []
        return ungated if result.control == "pipelines.production_manual_only" and result.aspect == "design" else []

    moved = set()
    for same in groups:
        for result in list(same):
            targets = {id(gated[job.subject][1]): gated[job.subject][1] for job in causes(result)}
            if len(targets) == 1 and id(same) not in targets:
                targets.popitem()[1].append(result)
                moved.add((id(same), id(result)))
    kept = ([result for result in same if (id(same), id(result)) not in moved] for same in groups)
    return [same for same in kept if same]
