"""Group findings by their cause. Only fields decide: control, resource, location, `edit` and `plan_limit`.

A cause is one setting (the rules of a branch, an environment, a key), one past event, one prerequisite, or one mistake
that a repository repeats. A finding keeps its own fix, unless the fields show that the fix of another one resolves it.
"""

import hashlib
from collections.abc import Iterable

from msgspec import Struct

from auditor.analysis.plan_limits import is_missing
from auditor.model.control import PEOPLE_CONTROL, SEVERITIES, Key
from auditor.model.facts.services import ProvenFix
from auditor.model.ids import branch_id, join_id, pipeline_of, remove_label, rsplit_id
from auditor.model.place import At
from auditor.model.record import group_by
from auditor.model.report import Report, Result
from auditor.reports.common.service_plan import list_fixes
from auditor.reports.common.words import KNOWN

GATED = "duties.production_gated"
UNREVIEWED_CODE = "pipelines.pr_never_publishes"
_SCOPED = "credentials.scoped"
_GUARDED = "duties.environments_guarded"
_MIXED = "duties.only_production_pipeline_deploys"
_AUTOMATIC = "pipelines.production_manual_only"
_OF_PIPELINES = ("pipelines.main_never_releases", _AUTOMATIC)
_OF_PROCESS = frozenset({GATED, _MIXED, _GUARDED, *_OF_PIPELINES})
"""Controls that require no reviewers of environments with the process `reviewed`."""
_OF_PRODUCTION_JOBS = frozenset(
    {
        _MIXED,
        "credentials.workload_identity",
        "digests.deploy_by_digest",
        "digests.preflight_match",
        "rollouts.deploy_uses_rollout",
        "rollouts.smoke_and_rollback",
        "rollouts.watched",
    }
)
"""Controls that apply to a job only while it changes production."""
_PER_RESOURCE = frozenset(
    {
        PEOPLE_CONTROL,
        "access.leavers_removed",
        "credentials.least_privilege",
        "credentials.no_direct_access",
        "credentials.trust_condition",
        "pipelines.honoured_keys",
    }
)
"""Controls whose resources are separate settings."""
_FOLLOWS = {_SCOPED: UNREVIEWED_CODE, "pipelines.pr_validates": "pipelines.scan_blocks"}
"""Control -> the control whose finding at the same location has the same cause."""
_BRANCHES = {"branch.production", "hosted_repository.named"}
"""The population of the controls about the rules of a branch."""


class Cause(Struct, frozen=True):
    """What the findings of a problem have in common within their repository or cluster."""

    kind: str
    name: str = ""


class Group(Struct):
    """The findings of a problem."""

    id: str
    service: str
    cause: Cause
    results: list[Result]
    """Findings with their own fixes."""
    resolved: dict[Key, list[Result]]
    """One of `results` -> other findings that its fix resolves."""


def group(report: Report, results: list[Result]) -> list[Group]:
    """Return failed results by cause. Enforced and advised ones are never in one group."""
    causes = _Causes(report)
    groups: dict[object, Group] = {}
    behind = find_underlying_findings(report, results) | _find_behind_people(report, results)
    by_cause = group_by(
        (each for each in results if each.key not in behind),
        lambda result: (causes.service_of(result), result.enforced, causes.of(result)),
    )
    for (container, enforced, cause), same in sorted(by_cause.items(), key=lambda item: item[0][0]):
        text = f"{container}\n{enforced}\n{cause.kind}\n{cause.name}"
        identity = "P-" + hashlib.sha256(text.encode("utf-8", "replace")).hexdigest()[:10]
        lines = cause.kind == "control" and _find_source_lines(report, same)  # repositories can share a workflow
        found = groups.setdefault((lines or container, enforced, cause), Group(identity, container, cause, [], {}))
        jobs = {result.subject: result for result in same if result.control == GATED}
        for result in same:
            names = causes.list_resolving_jobs(result)
            if cause.kind == "process" and result is not same[0]:
                found.resolved.setdefault(same[0].key, []).append(result)
            elif cause.kind != "process" and names and all(name in jobs for name in names):
                found.resolved.setdefault(jobs[names[0]].key, []).append(result)
            else:
                found.results.append(result)
    if behind:
        fixes = {
            it.key: (found, each.key)
            for found in groups.values()
            for each in found.results
            for it in (each, *found.resolved.get(each.key, ()))
        }
        for result in (each for each in results if each.key in behind):
            found, key = fixes[behind[result.key]]
            found.resolved.setdefault(key, []).append(result)
    return list(groups.values())


def find_underlying_findings(report: Report, results: list[Result]) -> dict[Key, Key]:
    """Return for each finding about a mark the finding that causes it, if this one fails the audit too."""
    of_marks = [each for each in results if each.enforced and report.controls[each.control].reads_table]
    limit = SEVERITIES.index(report.fail_on)
    causes = {
        (each.control, finding.at): each.key
        for each in (results if of_marks else ())
        for control in [report.controls[each.control]]
        if each.enforced and control.prerequisite and SEVERITIES.index(control.severity) >= limit
        for finding in each.findings
    }
    places = ((each.key, (item, it.at)) for each in of_marks for it in each.findings for item in it.items or ())
    return {key: causes[place] for key, place in places if place in causes}


def _find_behind_people(report: Report, results: list[Result]) -> dict[Key, Key]:
    """Return for each finding about the number of people the finding of a cluster whose fix is the whole plan of the
    service. One binding can be the cause for all services."""
    of_clusters = group_by(
        (each for each in results if report.containers.get(each.container) == "cluster"),
        lambda each: (each.control, each.enforced),
    )
    found = {}
    for result in results if of_clusters else ():
        is_counted = result.control == PEOPLE_CONTROL and result.subject in report.services
        if is_counted and (fixes := list_fixes(report, result.subject)):
            candidates = of_clusters.get((fixes[0].control, result.enforced), ())
            if cause := next((it for it in candidates if all(includes(report, it, fix) for fix in fixes)), None):
                found[result.key] = cause.key
    return found


def _find_source_lines(report: Report, results: list[Result]) -> frozenset[At]:
    """Return the locations of findings if they all are lines of audited files, otherwise nothing."""
    places = frozenset(finding.at for result in results for finding in result.findings)
    are_lines = all(at.line and (source := report.sources.get(at.source)) and source.kind == "file" for at in places)
    return places if are_lines else frozenset()


class _Causes:
    """The causes of findings. They depend on the whole report, so a selection of results has the same ones."""

    def __init__(self, report: Report) -> None:
        self._report = report
        failed = [result for result in report.results if result.status in ("fail", KNOWN)]
        self._ungated = {result.subject: result for result in failed if result.control == GATED and result.findings}
        unsettled = (result.subject for result in report.results if result.control == GATED and result.status != "pass")
        self._jobs = group_by(unsettled, pipeline_of)
        self._by_place = {(r.container, r.control, finding.at): r for r in failed for finding in r.findings}
        self._unordered = {pipeline_of(r.subject) for r in failed if r.control == "attestations.promotion_waits"}
        self._repositories = [name for name, kind in report.containers.items() if kind == "repository"]
        self._settings: dict[tuple[str, At], Result] = {}
        """For the process `reviewed`: a job and the location of its fix -> the finding about this setting."""
        self._reviews: dict[tuple[str, str, At], str] = {}
        """The reverse: repository, control and location -> the job whose fix changes this setting."""
        for name, service in report.services.items():
            for review in service.job_reviews or ():
                for place in ((name, control, review.at) for control in review.controls if control != GATED):
                    if place in self._by_place and (job := join_id(name, review.job)) in self._ungated:
                        self._settings.setdefault((job, review.at), self._by_place[place])
                        self._reviews.setdefault(place, job)

    def service_of(self, result: Result) -> str:
        """Return the container of a finding. For the prerequisites, manifests belong to the only repository."""
        is_of_files = result.aspect == "design" and self._report.controls[result.control].prerequisite
        return self._repositories[0] if is_of_files and len(self._repositories) == 1 else result.container

    def of(self, result: Result) -> Cause:
        """Return the cause of a finding."""
        if result.control == GATED:
            settings = (self._settings.get((result.subject, finding.at)) for finding in result.findings)
            shared = _only(self._own(setting) if setting else None for setting in settings)
        else:
            shared = _only(self.of(self._ungated[job]) for job in self._list_gates(result))
        return shared or self._own(result)

    def _own(self, result: Result) -> Cause:
        control, name = self._report.controls[result.control], result.subject.removeprefix(result.container)
        limits = {limit.feature if (limit := each.plan_limit) and limit.is_missing else "" for each in result.findings}
        if result.control in _OF_PROCESS and limits == {"reviewers"}:
            return Cause("process")
        if control.prerequisite:
            return Cause("prerequisite", str(control.prerequisite))
        if result.control == "pipelines.scan_before_publish" and result.subject in self._unordered:
            return Cause("prerequisite", "5")  # both require that the release tag is published last
        if _is_branch_rule(self._report, result):
            return Cause("branch", name)
        if result.control in _PER_RESOURCE or is_open_to_outsiders(result):
            return Cause(result.control, name)
        if result.aspect == "operation" and control.severity != "low":
            return Cause("event", name)
        if edit := _edit(result):
            return edit
        if result.control == _GUARDED:
            return Cause("environment", name.removeprefix("#environments/"))
        others = (
            self._by_place.get((result.container, _FOLLOWS.get(result.control, ""), f.at)) for f in result.findings
        )
        if shared := _only(self._own(other) if other else None for other in others):
            return shared
        if result.control == _SCOPED:
            return Cause("secret", rsplit_id(name).name)
        if result.control in (UNREVIEWED_CODE, _MIXED, *_OF_PIPELINES):
            return Cause("triggers", remove_label(pipeline_of(name)))
        return Cause("control", result.control)

    def list_resolving_jobs(self, result: Result) -> list[str]:
        """Return the production jobs without an approval whose fixes together resolve a finding, [] if they do not."""
        jobs = [self._reviews.get((result.container, result.control, each.at), "") for each in result.findings]
        return jobs if jobs and all(jobs) else self._list_gates(result)

    def _list_gates(self, result: Result) -> list[str]:
        if result.control in _OF_PIPELINES:
            names = self._jobs.get(result.subject, [])
        else:
            names = [result.subject] if result.control in _OF_PRODUCTION_JOBS else []
        edit = _only(_edit(self._ungated[name]) if name in self._ungated else None for name in names)
        if edit is None:
            return []
        leaves_production = edit.kind == "credentials" and result.control in _OF_PRODUCTION_JOBS
        return names if leaves_production or result.control == _AUTOMATIC or edit == _edit(result) else []


def _only(causes: Iterable[Cause | None]) -> Cause | None:
    """Return the cause if all entries are the same one."""
    distinct = set(causes)
    return distinct.pop() if len(distinct) == 1 else None


def _edit(result: Result) -> Cause | None:
    """Return the edit that all messages of a result name."""
    return _only(_parse_edit(finding.edit) if finding.edit else None for finding in result.findings)


def _parse_edit(edit: str) -> Cause:
    """Return the cause for `Finding.edit`. A custom policy can use any text, also the kind of another cause."""
    kind, _, name = edit.partition(":")
    return Cause(kind, name) if kind in ("environment", "credentials", "key") else Cause("edit", edit)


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
    if result.control == GATED and any(finding.risk and finding.at == fix.at for finding in result.findings):
        return True
    if fix.control == _SCOPED and _adds_environment(report, result):
        job = result.findings[0].at
        return contains(job, fix.at) or (job.source == fix.at.source and fix.at.pointer.startswith("/env/"))
    source = report.sources.get(fix.at.source)
    is_settings = source is not None and source.kind == "live" and result.control.startswith("branches.")
    return result.control == fix.control and any(
        contains(at, fix.at) or contains(fix.at, at) or (is_settings and at.source == fix.at.source)
        for at in (finding.at for finding in result.findings)
    )


def _is_branch_rule(report: Report, result: Result) -> bool:
    return set(report.controls[result.control].reads.get("population", ())) == _BRANCHES


def changes_branch(report: Report, result: Result, fix: ProvenFix) -> bool:
    """Return whether a finding and a proven fix are about the rules of the same branch."""
    branches = (branch_id(setting.repository, setting.name) for setting in fix.settings or () if setting.rule)
    return result.subject in branches and _is_branch_rule(report, result)
