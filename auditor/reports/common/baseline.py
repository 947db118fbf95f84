"""Existing findings. All formats for people show the findings of the baseline with the status `known`. In JSON, they
have the status `fail`."""

from __future__ import annotations

from msgspec.structs import replace

from auditor.model.control import Key
from auditor.model.report import KnownLine, Prerequisite, Reason, Report, Result
from auditor.reports.common.changes import without_previous_run
from auditor.reports.common.words import KNOWN, worst_status


def mark_existing(report: Report) -> Report:
    """Return the report with the status `known` for existing findings, and with adjusted counts. The reason of such a
    result is the date of its entry in the baseline. Findings that a comparison lists as different stay failed."""
    deciding = without_previous_run(report).comparison
    differences = deciding.differences if deciding is not None else []
    changed = {difference.key for difference in differences}
    entries: dict[Key, KnownLine] = {entry.key: entry for entry in report.known if entry.key not in changed}
    if not entries:
        return report
    results = [_mark(result, entries.get(result.key)) for result in report.results]
    number = sum(result.status == KNOWN for result in results)
    summary = {**report.summary, "fail": report.summary["fail"] - number, KNOWN: number}
    prerequisites = {
        name: _recount(prerequisite, [r for r in results if str(report.controls[r.control].prerequisite) == name])
        for name, prerequisite in report.prerequisites.items()
    }
    return replace(report, results=results, summary=summary, prerequisites=prerequisites)


def _mark(result: Result, line: KnownLine | None) -> Result:
    """Return the result with its state in the baseline: existing, or worse than its entry."""
    if line is None or result.status != "fail" or line.state not in {"known", "worse"}:
        return result
    if line.state == "worse":
        return replace(result, reasons=[Reason(text=f"In the baseline since {line.since}, but worse now.")])
    return replace(result, status=KNOWN, reasons=[Reason(text=f"In the baseline since {line.since}.")])


def _recount(prerequisite: Prerequisite, results: list[Result]) -> Prerequisite:
    """Return the prerequisite with the existing findings counted separately."""
    number = sum(result.status == KNOWN for result in results)
    if not number:
        return prerequisite
    counts = {**prerequisite.counts, "fail": prerequisite.counts["fail"] - number, KNOWN: number}
    return replace(
        prerequisite, status=worst_status(result.status for result in results if result.enforced), counts=counts
    )
