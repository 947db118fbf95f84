"""Find what a notification says about the audit itself, and what it needs from earlier runs."""

import contextlib
from collections.abc import Iterator, Sequence

from auditor.api.notify.causes import UNDETERMINED, Earlier
from auditor.api.notify.summary import AuditEvent
from auditor.api.store.runs import Runs
from auditor.compare import Sides, compare
from auditor.errors import EvidenceError, StoreError
from auditor.model.cause import RULE_KINDS, Cause
from auditor.model.comparison import FAILING, Comparison
from auditor.model.control import Key
from auditor.model.evidence import Evidence
from auditor.model.notification import Notification
from auditor.model.report import Report
from auditor.reports.common.regressions import describe_starting_point
from auditor.reports.common.unapplied import announce_expiry
from auditor.reports.common.words import format_time
from auditor.words import plural, shorten_list


def find_events(runs: Runs, report: Report, evidence: Evidence, sent: Sequence[Notification]) -> Iterator[AuditEvent]:
    """Yield the events of this run. `sent` contains the notifications since the previous run."""
    problems = list(_find_errors(runs, report))
    yield from problems
    if report.regressions is not None and report.regressions.replaces:
        step = "To see what it tolerates, run `auditor report latest`."
        yield AuditEvent("rules weakened", "a new starting point begins", describe_starting_point(report), step)
    for text, instruction in announce_expiry(report, runs.last.as_of if runs.last is not None else ""):
        yield AuditEvent("expires soon", text, text, instruction)
    for schedule in evidence.schedule.values():
        if schedule.missed:
            missing = plural(schedule.missed, "scheduled run is", "scheduled runs are")
            text = f"{missing} missing between run {schedule.number} ({format_time(schedule.ran_at)}) and this run"
            if not _interruptions(sent):
                yield AuditEvent("run missing", f"{missing} missing", text, "Check the log of the scheduled job.")
    if not problems and (interruptions := _interruptions(sent)):
        missed = sum(schedule.missed or 0 for schedule in evidence.schedule.values())
        text = f"The audit runs again. The problem was first reported on {format_time(interruptions[0].as_of)}"
        text += f". {plural(missed, 'scheduled run is', 'scheduled runs are')} missing" if missed else ""
        text += f". This run was compared with run {runs.last.number}" if runs.last is not None else ""
        yield AuditEvent("resolved", "the audit runs again", text)


def _interruptions(sent: Sequence[Notification]) -> list[Notification]:
    return [entry for entry in sent if any(cause.effect in {"audit failed", "run overdue"} for cause in entry.causes)]


def _find_errors(runs: Runs, report: Report) -> Iterator[AuditEvent]:
    broken = sorted({f"`{result.control}`" for result in report.results if result.status == "error"})
    if broken:
        yield AuditEvent(
            "audit failed",
            f"{plural(len(broken), 'control')} could not be evaluated",
            f"The evaluation of {shorten_list(broken, 3)} ended with an error",
            "To see the errors, run `auditor report latest`.",
        )
    if runs.last is not None and report.comparison is None:
        yield AuditEvent(
            "audit failed",
            "the run could not be compared",
            f"Run {runs.last.number} cannot be read, so regressions since that run are not listed",
            f"Run `auditor store verify`, and then `auditor diff {runs.last.number} latest`.",
        )


def read_earlier_runs(runs: Runs, report: Report) -> Earlier:
    """Return what the notification needs from earlier runs. If they cannot be read, more findings count as new."""
    if report.comparison is not None:
        with contextlib.suppress(EvidenceError, StoreError):
            return Earlier(_weakened_rules(runs, report.comparison), _continuing(runs, report, report.comparison))
    return Earlier()


def _weakened_rules(runs: Runs, comparison: Comparison) -> list[Cause]:
    """Return the changes that weakened the rules, if this run makes a rule stricter."""
    if not any(cause.kind in RULE_KINDS and not cause.weakens for cause in comparison.causes):
        return []
    pruned = runs.store.pruned_months()
    kept = [run for run in runs.store.runs() if run.month not in pruned]
    return [cause for run in kept for cause in runs.store.causes(run) if cause.weakens]


def _continuing(runs: Runs, report: Report, comparison: Comparison) -> set[Key]:
    """Return the findings that are only new because their evidence is back: they existed before it was lost."""
    recovered = {entry.control for entry in comparison.differences if entry.before in UNDETERMINED}
    candidates = {
        entry.key
        for entry in comparison.differences
        if entry.change in FAILING
        and entry.is_regression
        and entry.control in recovered
        and entry.before in {None, *UNDETERMINED}
    }
    if not candidates or runs.last is None:
        return set()
    loss = next((run for run in reversed(runs.store.runs()[1 : runs.last.number]) if run.lost), None)
    if loss is None:
        return set()
    before_loss = runs.store.report(runs.store.run(loss.number - 1), report)
    differences = compare(Sides(before_loss, report, "", runs.settings.renamed)).differences
    return candidates - {entry.key for entry in differences if entry.change in FAILING}
