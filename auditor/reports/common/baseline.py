"""Show people what the baseline, waivers and confirmations accept, and what exceeds them.

Only formats for people have the statuses `known`, for the findings of the baseline, and `confirmed`, for results that rest
on confirmations. In JSON, these results have the statuses `fail` and `unknown`.
"""

from msgspec.structs import replace

from auditor.analysis.questions.accepted_bypasses import describe_number
from auditor.model.comparison import Difference
from auditor.model.control import Key, Status
from auditor.model.report import KnownLine, Prerequisite, Reason, Report, Result
from auditor.reports.common import regressions
from auditor.reports.common.changes import without_previous_run
from auditor.reports.common.unapplied import announce_expiry
from auditor.reports.common.words import CONFIRMED, KNOWN, one_line, worst_status
from auditor.version import is_same_version
from auditor.words import join_quoted, shorten_lines


def mark_existing(report: Report) -> Report:
    """Return the report with the status `known` for existing findings, the status `confirmed`, and adjusted counts. The
    reason of an existing finding is its date in the baseline. Findings that a comparison lists as different stay failed."""
    report = _with_excess_in_messages(report)
    deciding = without_previous_run(report).comparison
    differences = deciding.differences if deciding is not None else []
    changed = {difference.key for difference in differences}
    entries: dict[Key, KnownLine] = {entry.key: entry for entry in report.known if entry.key not in changed}
    if not entries and not any(result.confirmed_by for result in report.results):
        return report
    results = [_mark(result, entries.get(result.key)) for result in report.results]
    summary = _move_counts(report.summary, results) | ({KNOWN: _count(results, KNOWN)} if entries else {})
    prerequisites = {
        name: _recount(prerequisite, [r for r in results if str(report.controls[r.control].prerequisite) == name])
        for name, prerequisite in report.prerequisites.items()
    }
    joined = [_mark(result, entries.get(result.key)) for result in report.joined]
    return replace(report, results=results, joined=joined, summary=summary, prerequisites=prerequisites)


def _with_excess_in_messages(report: Report) -> Report:
    """Return the report in which each message ends with what is new beyond a waiver, the baseline or the older report."""
    differences = report.comparison.differences if report.comparison is not None else []
    worse = {difference.key: difference for difference in differences if difference.excess}
    if not worse and not any(finding.unaccepted for result in report.results for finding in result.findings):
        return report
    results = [
        _append_excess(result, worse.get(result.key)) if result.findings else result for result in report.results
    ]
    return replace(report, results=results)


def _append_excess(result: Result, difference: Difference | None) -> Result:
    findings = []
    for index, finding in enumerate(result.findings):
        text = difference.excess if difference and index in difference.found else finding.unaccepted
        is_missing = text and not finding.message.endswith(text)  # a report can be marked twice
        findings.append(replace(finding, message=f"{finding.message} {text}") if is_missing else finding)
    return replace(result, findings=findings)


def list_notices(report: Report) -> list[str]:
    """Return what an audit found beyond its waivers and its baseline, what expires soon, and the commands that update them."""
    if without_previous_run(report).comparison is not None:
        return []
    existing = {line.key for line in report.known if line.state == "known"}
    excesses = {
        f"{result.control} for {one_line(result.subject)} got worse. {one_line(finding.unaccepted)}": None
        for result in report.results
        for finding in result.findings
        if finding.unaccepted and result.key not in existing
    }
    expiring = (f"{text}. {instruction}" for text, instruction in announce_expiry(report))
    worse = [*regressions.list_notices(report), *shorten_lines(list(excesses), 3)]
    return [*worse, *_advise_upgrade(report), *expiring, *report.notices]


def _advise_upgrade(report: Report) -> list[str]:
    """Return the advice for an audit that fails with the baseline of another version."""
    written = report.baseline_version
    is_old = written and report.exit_code == 1 and not is_same_version(written, report.tool.get("version", ""))
    return ["The baseline is from another version. Run `auditor upgrade`."] if is_old else []


def _mark(result: Result, line: KnownLine | None) -> Result:
    """Return the result with its state in the baseline: existing, or worse than its entry. The reason of a confirmed
    result names its questions."""
    if result.confirmed_by:
        text = f"Confirmed in auditor.yaml, and not tested: {join_quoted(result.confirmed_by)}."
        text += f" A change needs {describe_number(result.accepted_bypass)}." if result.accepted_bypass else ""
        return replace(result, status=CONFIRMED, reasons=[Reason(text=text)])
    if line is None or result.status != "fail" or line.state not in {"known", "worse"}:
        return result
    if line.state == "worse":
        return replace(result, reasons=[Reason(text=f"In the baseline since {line.since}, but worse now.")])
    return replace(result, status=KNOWN, reasons=[Reason(text=f"In the baseline since {line.since}.")])


def _recount(prerequisite: Prerequisite, results: list[Result]) -> Prerequisite:
    """Return the prerequisite with existing findings and confirmed results counted separately."""
    counts = _move_counts(prerequisite.counts, results)
    if counts == prerequisite.counts:
        return prerequisite
    return replace(
        prerequisite, status=worst_status(result.status for result in results if result.enforced), counts=counts
    )


def _count(results: list[Result], status: Status) -> int:
    return sum(result.status == status and not result.repeats for result in results)


def _move_counts(counts: dict[str, int], results: list[Result]) -> dict[str, int]:
    """Return the counts by status, in which marked results no longer count as failed or unknown."""
    moved = dict(counts)
    for original, status in (("fail", KNOWN), ("unknown", CONFIRMED)):
        if number := _count(results, status):
            moved |= {original: counts[original] - number, status: number}
    return moved
