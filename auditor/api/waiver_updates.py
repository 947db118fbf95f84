"""Edit the existing waivers in `auditor.yaml`, for `auditor waive --renew` and `auditor waive --narrow`.

A *waiver* is an approved exception for the findings of one control, with an expiry date. Its *bounds* (`items`, `amount`
or `count`) state what it accepts. A waiver of an earlier release can lack them, and then accepts no finding that has
items or an amount.

- `renew_waivers` gives the waivers that expire soon a new date and new approvers.
- `narrow_waivers` adds the bounds of the findings that such a waiver accepted.

Both evaluate the audit first, and return the lines to print. A waiver has the same index in the report and in the file.
"""

from collections.abc import Container, Iterable, Mapping, Sequence
from typing import Any

from msgspec.structs import replace

from auditor import config
from auditor.analysis.extents import has_bounds
from auditor.analysis.outages import ReportOutages
from auditor.api.acceptance import Selection, find_maximum_days
from auditor.api.edits import read_configuration
from auditor.api.runtime import Runtime
from auditor.api.waivers import check_approval, find_bounds
from auditor.config.shared_edits import narrow_entries, renew_entries
from auditor.errors import UsageError
from auditor.model.approvals import PEOPLE_FAULTS
from auditor.model.configuration import Known, WaiverSpec
from auditor.model.report import Report, Result, WaiverLine
from auditor.policy.upgrade.entries import accept_as_earlier
from auditor.policy.upgrade.extents import needs_bounds
from auditor.policy.waivers import SOON, lists_events
from auditor.policy.waivers import name as waiver_name
from auditor.reports.common.unapplied import is_expiring
from auditor.reports.common.words import one_line
from auditor.words import plural, shorten_lines

type _CoveredResults = Mapping[int, Sequence[Result]]
"""Index of each waiver that covers results -> these results."""


def renew_waivers(selection: Selection, approval: WaiverSpec, runtime: Runtime) -> list[str]:
    """Give the waivers that expire soon or need other people the people and the date of `approval`, and its reason if
    it has one. They accept no more than before. Return the lines to print. Raises AuditorError."""
    project = selection.load_project(runtime)
    max_days = find_maximum_days(project.configuration)
    with_reason = replace(approval, reason=approval.reason or "unchanged")  # the check requires a reason
    expires = check_approval(with_reason, runtime, max_days).expires
    audit = selection.open_audit(project, runtime)
    audit.check_people(approval)
    report, _ = audit.evaluate()

    due = {index: waiver for index, waiver in enumerate(report.waivers) if _is_due(waiver, report, expires)}
    notes = _describe_expired(report)
    if not due:
        return [f"No waiver expires within {SOON.days} days and before {expires}, so nothing was changed.", *notes]

    texts = {"reason": approval.reason, "requested_by": approval.requested_by, "approved_by": approval.approved_by}
    values = {key: text for key, text in texts.items() if text} | {"expires": expires}
    file = read_configuration(project.configuration)
    file.write(renew_entries(file.path, file.data or b"", _select_declared(project.configuration, due), values))
    names = [one_line(f"{waiver_name(waiver)}: {approval.reason or waiver.reason}") for waiver in due.values()]
    heading = f"Renewed {plural(len(due), 'waiver')} in {file.path} until {expires}:"
    return [heading, *(f"  {name}" for name in names), *notes]


def narrow_waivers(selection: Selection, runtime: Runtime) -> list[str]:
    """Give each waiver that does not list its findings the bounds of today's. Return the lines to print. Raises
    AuditorError."""
    project = selection.load_project(runtime)
    report = accept_as_earlier(selection.open_audit(project, runtime).evaluate()[0], project.library)

    covered = group_by_waiver(report)
    narrower = find_narrower_bounds(report, covered)
    _refuse_outage(report, narrower, covered)
    partly_read = _find_partly_read(report, narrower)
    bounds = {index: keys for index, keys in narrower.items() if index not in partly_read}
    notes = _describe_hidden(report, covered, partly_read)
    path = project.configuration.path
    if path is None or not bounds:
        return ["No waiver lacks a finding of this audit, so nothing was changed.", *notes]

    file = read_configuration(project.configuration)
    file.write(narrow_entries(path, file.data or b"", _select_declared(project.configuration, bounds), bounds))
    heading = f"Narrowed {plural(len(bounds), 'waiver')} in {path} to the findings of today:"
    return [*list_below(heading, [report.waivers[index] for index in bounds]), *notes]


def _is_due(waiver: WaiverLine, report: Report, new_expiry: str) -> bool:
    """Return whether a waiver needs other people, or expires soon and the new date extends it. If `--control` limits
    the audit, its control must have a result."""
    is_extended = is_expiring(waiver, report.as_of, SOON) and waiver.expires < new_expiry
    if not is_extended and waiver.state not in PEOPLE_FAULTS:
        return False
    return not report.only or any(result.control == waiver.control for result in report.results)


def _describe_expired(report: Report) -> list[str]:
    """Return the lines that name the expired waivers, whose findings need a new decision."""
    heading = "Expired waivers cannot be renewed. Run `auditor audit -v`, and then `auditor waive` for their problems:"
    return list_below(heading, [waiver for waiver in report.waivers if waiver.state == "expired"])


def list_below(heading: str, entries: Iterable[WaiverSpec | Known]) -> list[str]:
    """Return a heading and a line for each of the first entries. Without entries, return no lines."""
    names = [f"{it.control}:{it.subject}" if isinstance(it, Known) else waiver_name(it) for it in entries]
    return [heading, *shorten_lines([f"  {one_line(name)}" for name in names])] if names else []


def _select_declared(configuration: config.Configuration, indexes: Iterable[int]) -> dict[int, WaiverSpec]:
    """Return the waivers with these indexes as `auditor.yaml` declares them."""
    return {index: configuration.resolved.waivers[index] for index in indexes}


def group_by_waiver(report: Report) -> _CoveredResults:
    """Return the results that each waiver covers."""
    covered: dict[int, list[Result]] = {}
    for result in report.results:
        if result.waiver is not None:
            covered.setdefault(result.waiver, []).append(result)
    return covered


def find_narrower_bounds(report: Report, covered: _CoveredResults) -> dict[int, dict[str, Any]]:
    """Return the index of each waiver that does not list the findings that it covered -> their bounds."""
    bounds = {}
    for index, results in sorted(covered.items()):
        waiver = report.waivers[index]
        is_incomplete = any(not lists_events(waiver, it.aspect) and needs_bounds(waiver, it.findings) for it in results)
        if is_incomplete and (keys := find_bounds(results)):
            bounds[index] = keys
    return bounds


def _refuse_outage(report: Report, indexes: Iterable[int], covered: _CoveredResults) -> None:
    """Raise UsageError if an outage, such as a rate limit, can hide findings of these waivers. The bounds would omit
    these findings, so the next audit would fail with them."""
    outages = ReportOutages(report)
    for index in indexes:
        if any(outages.may_hide(result.control, result.subject) for result in covered[index]):
            gap = next(gap for gap in report.gaps if gap.transient)
            raise UsageError(
                f"No waiver was narrowed, because the audit is incomplete: {one_line(gap.reason)}",
                gap.topic.answers[0].text if gap.topic else gap.hint,
            )


def _find_partly_read(report: Report, indexes: Iterable[int]) -> set[int]:
    """Return the waivers that have some bounds, and also name an unknown result. Their bounds must stay, because they
    can describe findings that this audit does not show."""
    unknown = {(result.control, result.subject) for result in report.results if result.status == "unknown"}
    partly_read = set()
    for index in indexes:
        waiver = report.waivers[index]
        if has_bounds(waiver) and any((waiver.control, subject) in unknown for subject in waiver.matched):
            partly_read.add(index)
    return partly_read


def _describe_hidden(report: Report, covered: Container[int], partly_read: Container[int]) -> list[str]:
    """Return the lines that name the waivers whose findings can be hidden by missing evidence."""
    # Past activity (the aspect `operation`) gets no bounds.
    unknown_controls = {
        result.control for result in report.results if result.status == "unknown" and result.aspect != "operation"
    }
    waivers = []
    for index, waiver in enumerate(report.waivers):
        may_cover_unknown = index not in covered and waiver.control in unknown_controls
        if index in partly_read or (may_cover_unknown and not has_bounds(waiver)):
            waivers.append(waiver)
    heading = "Not narrowed, because results are unknown. Run this command with a token that can read more:"
    return list_below(heading, waivers)
