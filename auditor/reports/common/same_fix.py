"""Findings that one change resolves. A finding joins a group only if the fields of the report show that the change
resolves all of its messages."""

from __future__ import annotations

from collections.abc import Hashable

from msgspec import Struct

from auditor.analysis.plan_limits import is_missing
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.facts.services import ProvenFix
from auditor.model.place import At
from auditor.model.record import group_by
from auditor.model.report import Report, Result
from auditor.reports.common.repeated import group as group_repeated
from auditor.reports.common.repeated import setting_of, without_names

GATED = "duties.production_gated"
UNREVIEWED_CODE = "pipelines.pr_never_publishes"
_MIXED = "duties.only_production_pipeline_deploys"
_OF_PIPELINES = ("pipelines.main_never_releases", "pipelines.production_manual_only")
ABOUT_APPROVALS = frozenset({GATED, _MIXED, *_OF_PIPELINES})
"""Controls that fail if a production job starts without a decision by a person."""
_OF_PROCESS = ABOUT_APPROVALS | {"duties.environments_guarded"}
"""Controls that require no reviewers of environments with the process `reviewed`."""
_SHARING_FIXES = ABOUT_APPROVALS | {UNREVIEWED_CODE, "credentials.scoped"}
"""Controls whose fixes name their job or secret, so that equal fixes in a file are one edit. Other controls can share a
fix that is only the first of several steps."""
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


class Group(Struct):
    """Results that the fix of the first one resolves."""

    results: list[Result]
    repeats: list[Result]
    """Those of `results` for which the fix must be made again, with their own names."""


def group(report: Report, results: list[Result]) -> list[Group]:
    """Return the results in groups, in their order."""
    consequences = _Consequences(report, results)
    widespread = {id(result): id(same[0]) for same in group_repeated(report, results) if same[1:] for result in same}
    groups: list[Group] = []
    by_key: dict[Hashable, Group] = {}
    by_job: dict[str, Group] = {}
    for result in sorted(results, key=lambda result: result.control != GATED):
        same, repeated = _instructions(report, result), _pattern(result)
        repeated = repeated and widespread.get(id(result), repeated)
        if found := _only([by_job[job] for job in consequences.causes(result)]):
            found.results.append(result)
            continue
        jobs = consequences.jobs.get(result.subject) if result.control in _OF_PIPELINES else None
        if jobs and not _only([by_job.get(job) for job in jobs]):  # the fix of a pipeline names only its first job
            same = []
        if (found := _only([by_key.get(key) for key in same])) is None:
            if found := by_key.get(repeated) or by_key.get(setting_of(report, result)):
                found.repeats.append(result)
            else:
                groups.append(found := Group([], []))
        found.results.append(result)
        for key in filter(None, (*same, repeated, setting_of(report, result))):
            by_key.setdefault(key, found)
        if result.control == GATED:
            by_job[result.subject] = found
    order = {id(result): number for number, result in enumerate(results)}
    return sorted(groups, key=lambda found: order[id(found.results[0])])


def _only(groups: list[Group | None]) -> Group | None:
    """Return the group if all entries are the same one."""
    return groups[0] if groups and all(other is groups[0] for other in groups) else None


def _instructions(report: Report, result: Result) -> list[Hashable]:
    """Return a key for each message. It is equal for messages that the same edit resolves."""
    keys: list[Hashable] = []
    for finding in result.findings if result.control != PEOPLE_CONTROL else ():
        source = report.sources.get(finding.at.source)
        limit = finding.plan_limit
        if limit and limit.is_missing and limit.feature == "reviewers" and result.control in _OF_PROCESS:
            keys.append((result.container, limit))
        elif finding.fix and result.control in _SHARING_FIXES and not is_open_to_outsiders(result):
            keys.append((finding.at.source, finding.whole_fix))
        elif (finding.example or "").startswith("gh api -X POST"):
            keys.append((result.subject, finding.whole_fix))  # one ruleset can add several rules to a branch
        else:  # many findings point to the line of auditor.yaml that declares production, or to a whole source
            is_line = source is not None and source.kind not in ("configuration", "default") and finding.at.line > 0
            keys.append(
                (result.control, "" if is_line else result.subject, finding.at, finding.risk, finding.whole_fix)
            )
    return keys


def _pattern(result: Result) -> Hashable:
    """Return a key that is equal for the fixes of a control that differ only in the names of their resources. None if
    a result needs its own entry."""
    if not result.findings or result.control == PEOPLE_CONTROL or is_open_to_outsiders(result):
        return None
    # After its first sentence, the fix for a missing approval names the other jobs that it affects.
    fixes = set()
    for each in result.findings:
        text = each.fix.partition(". ")[0] if result.control == GATED else each.fix
        start, _, rest = text.rpartition(" to job ") if result.control == GATED else ("", "", text)
        fixes.add((each.risk, start, without_names(rest, result.subject)))  # a job can be named like its environment
    return result.control, result.container, frozenset(fixes)


def is_open_to_outsiders(result: Result) -> bool:
    """Return whether a finding shows how a person without write access runs code in a job. Only such findings of the
    control have their own risk."""
    return result.control == UNREVIEWED_CODE and any(finding.steps or finding.risk for finding in result.findings)


def contains(outer: At, inner: At) -> bool:
    """Return whether a location is on the same line as another one, or a part of it."""
    if outer.source != inner.source:
        return False
    return outer.line == inner.line or (bool(outer.pointer) and f"{inner.pointer}/".startswith(f"{outer.pointer}/"))


def _adds_environment(report: Report, result: Result) -> bool:
    """Return whether the fix of a result adds an environment with required reviewers to a job of GitHub Actions. The
    other fixes of the control have no example."""
    if result.control != GATED or len(result.findings) != 1 or not result.findings[0].example:
        return False
    source = report.sources.get(result.findings[0].at.source)
    return source is not None and ".github/workflows/" in source.uri


def includes(report: Report, result: Result, fix: ProvenFix) -> bool:
    """Return whether the fix of a result includes a proven fix of its service."""
    if not is_missing(fix.plan_limit) and all(is_missing(finding.plan_limit) for finding in result.findings):
        return False
    if not fix.control and is_open_to_outsiders(result):
        return any(finding.risk and contains(finding.at, fix.at) for finding in result.findings)
    if result.control == GATED and any(finding.fix == fix.text for finding in result.findings):
        return True
    if fix.control == "credentials.scoped" and _adds_environment(report, result):
        job = result.findings[0].at
        return contains(job, fix.at) or (job.source == fix.at.source and fix.at.pointer.startswith("/env/"))
    source = report.sources.get(fix.at.source)
    is_settings = source is not None and source.kind == "live" and result.control.startswith("branches.")
    return result.control == fix.control and any(
        contains(at, fix.at) or contains(fix.at, at) or (is_settings and at.source == fix.at.source)
        for at in (finding.at for finding in result.findings)
    )


class _Consequences:
    """Findings that exist only because production jobs have no approval gate."""

    def __init__(self, report: Report, results: list[Result]) -> None:
        self._report = report
        self._ungated = {result.subject: result for result in results if result.control == GATED and result.findings}
        self._mixed = {r.subject: r.findings[0].fix for r in report.results if r.control == _MIXED and r.findings}
        self._in_pull_requests = {result.subject for result in report.results if result.control == UNREVIEWED_CODE}
        unsettled = (result.subject for result in report.results if result.control == GATED and result.status != "pass")
        self.jobs = group_by(unsettled, _pipeline_of)
        self._by_setting = {
            (control, review.at): job
            for name, service in report.services.items()
            for review in reversed(service.job_reviews or ())
            if (job := f"{name}#{review.job}") in self._ungated
            for control in review.controls
            if control != GATED
        }
        """For the process `reviewed`: control and location of a finding -> the job whose fix resolves it."""

    def causes(self, result: Result) -> list[str]:
        """Return the jobs whose fixes together resolve a result, [] if they do not."""
        settings = [(result.control, finding.at) for finding in result.findings] if self._by_setting else []
        if settings and all(setting in self._by_setting for setting in settings):
            return [self._by_setting[setting] for setting in settings]
        if (job := self._ungated.get(result.subject)) is not None and result.control != GATED:
            at, fix = job.findings[0].at, job.findings[0].fix
            if result.control in _OF_PRODUCTION_JOBS:
                # The two controls have the same fix only if it takes the production credentials away from the job.
                return [job.subject] if fix and fix == self._mixed.get(job.subject) else []
            is_mixed = result.control == _MIXED and job.subject not in self._in_pull_requests
            is_job = all(finding.at == at for finding in result.findings)
            return [job.subject] if is_mixed and is_job and _adds_environment(self._report, job) else []
        if result.control not in _OF_PIPELINES:
            return []
        names = self.jobs.get(result.subject, [])
        jobs = [self._ungated[name] for name in names if name in self._ungated]
        if len(jobs) < len(names) or not all(_adds_environment(self._report, job) for job in jobs):
            return []
        is_covered = result.control == "pipelines.production_manual_only" or all(
            any(contains(job.findings[0].at, finding.at) for job in jobs) for finding in result.findings
        )
        return names if is_covered else []


def _pipeline_of(job: str) -> str:
    repository, _, name = job.partition("#")
    return f"{repository}#{name.partition('/')[0]}"
