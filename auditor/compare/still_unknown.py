"""Find unknown results that the change may affect: the evidence of the live systems is too old to decide, a changed
file cannot be evaluated, or a job loses an environment whose settings were not read."""

from collections.abc import Collection, Mapping

from msgspec.structs import replace

from auditor.analysis.outages import find_unread_server
from auditor.compare.facts import Changes
from auditor.model.comparison import Comparison
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.facts.pipelines import Job
from auditor.model.gap import UNUSABLE_EVIDENCE
from auditor.model.report import AskedControl, Report, Result
from auditor.policy.selection import matches_any
from auditor.policy.status_changes import UNDETERMINED
from auditor.policy.verdict import affects_exit_code

REASON = "its evidence changed, and the evidence of the live systems is missing"
UNEVALUATED = "its files changed, but cannot be evaluated"


def is_unevaluated(result: Result | None, report: Report, gaps: Collection[int]) -> bool:
    """Return whether a result is unknown because of one of these gaps, and `allow_unknown` does not accept it. The
    findings of a chart that was not rendered completely can hide further ones, so they count too."""
    if result is None or matches_any(result.control, report.allow_unknown):
        return False
    if result.status == "fail":
        parts = f"{result.subject}/templates", f"{result.subject}/charts"
        return any(report.gaps[number].path in parts for number in gaps)
    return result.status == "unknown" and any(reason.gap in gaps for reason in result.reasons)


def may_have_changed(result: Result | None, report: Report, changes: Changes | None) -> bool:
    """Return whether the change affects the evidence of a result that is unknown because the evidence of the live
    systems is missing, or because a server has failed."""
    if result is None or changes is None or result.status not in {"unknown", "error"}:
        return False
    gaps = (report.gaps[reason.gap] for reason in result.reasons if reason.gap is not None)
    is_missing = any(gap.transient or gap.code == UNUSABLE_EVIDENCE for gap in gaps)
    return is_missing and bool(changes.relevant_changes(report.controls[result.control], result))


def list_undecided(report: Report, comparison: Comparison, changes: Changes) -> list[int]:
    """Return the indexes of the unknown results that can hide an effect of the change. Only results that can
    affect the exit code count."""
    reported, added = {difference.key for difference in comparison.differences}, set(comparison.added)
    lacks_server = find_unread_server(report) is not None
    with_new_path = {change.service for change in comparison.services if change.opened}
    keeps_checks = _keeps_checks(changes)

    def is_edited(result: Result) -> bool:
        if result.control == PEOPLE_CONTROL and result.subject in with_new_path:
            return True
        control = report.controls[result.control]
        facts = changes.relevant_changes(_omit_checks(control) if keeps_checks else control, result)
        # Without the settings of the server, the facts cannot show which other resources an edit reaches.
        return any(lacks_server or changes.is_near(fact, result) for fact in facts)

    return [
        number
        for number, result in enumerate(report.results)
        if result.status in UNDETERMINED and not result.confirmed_by
        if result.key not in reported and affects_exit_code(result.control, report, is_unknown=True)
        if number in added or is_edited(result)
    ]


def _keeps_checks(changes: Changes) -> bool:
    """Return whether each edited job still runs all of its quality checks, and fails for the same ones."""
    for change in changes.all_changes:
        if (change.kind, change.field) != ("job", "checks"):
            continue
        old, new = changes.old.job.get(changes.former_id(change)), changes.new.job.get(change.id)
        if old is None or new is None or old.checks is None or new.checks is None:
            return False
        if not {(check.of, check.blocks) for check in old.checks} <= {(check.of, check.blocks) for check in new.checks}:
            return False
    return True


def _omit_checks(control: AskedControl) -> AskedControl:
    """Return a control without its search for quality checks, because a further check weakens no protection."""
    sought = [name for name in control.reads.get("seeks", ()) if name != "job.checks"]
    return replace(control, reads={**control.reads, "seeks": sought})


def loses_environment(was: Result | None, now: Result | None, report: Report, changes: Changes | None) -> bool:
    """Return whether the approval of a job is unknown, and the change removes or replaces the environment of this job."""
    if now is None or changes is None or now.status != "unknown" or matches_any(now.control, report.allow_unknown):
        return False
    if not any(reason.gap is not None and report.gaps[reason.gap].kind == "job.gates" for reason in now.reasons):
        return False
    old, new = changes.old.job, changes.new.job
    before, after = old.get((was or now).subject), new.get(now.subject)
    if before is None or after is None:
        return False
    if own := _list_environments([before]):
        return own != _list_environments([after])
    return not _list_awaited(before, old) <= _list_awaited(after, new)


def _list_awaited(job: Job, jobs: Mapping[str, Job]) -> set[str]:
    """Return the environments of a job and of the jobs that it waits for."""
    return _list_environments([job, *(jobs[name] for name in job.after if name in jobs)])


def _list_environments(jobs: Collection[Job]) -> set[str]:
    """Return the environments of jobs in lowercase, with "" for a name that the files do not show."""
    return {job.environment.lower() for job in jobs if job.environment or job.unknown_environment}
