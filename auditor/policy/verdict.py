"""Summarize results: the status of each prerequisite, the number of results by status, and the exit code.

The exit code 0 means that everything was evaluated or compared, and that nothing fails. What could not be gives 3.
"""

from collections.abc import Iterable, Mapping, Sequence

from msgspec.structs import replace

from auditor.analysis import outages
from auditor.analysis.regressions import list_tolerated, list_unread
from auditor.model.control import PREREQUISITES, SEVERITIES, STATUSES, worst_status
from auditor.model.exit_codes import ERROR, FAILED, NOTHING, OK, UNKNOWN
from auditor.model.gap import Gap
from auditor.model.report import (
    INCONCLUSIVE,
    AskedControl,
    MissingProduction,
    Prerequisite,
    Report,
    Result,
    needs_unconfigured_source,
)
from auditor.policy.selection import matches_any


def decide_run(report: Report) -> int:
    """Return the exit code of an audit. Existing findings count as waived, as do the results of a starting point."""
    existing, tolerated = {result.key for result in report.known if result.state == "known"}, list_tolerated(report)
    results = [
        replace(result, status="waived")
        if (result.status == "fail" and result.key in existing)
        or (result.key in tolerated and not needs_unconfigured_source(result, report.gaps))
        else result
        for result in (report.results if existing or tolerated else ())
    ]
    code = exit_code(
        results or report.results,
        report.controls,
        report.fail_on,
        report.allow_unknown,
        report.no_production,
        report.gaps,
    )
    # A lost starting point can have had regressions that no result shows, so its loss must not end them.
    lacks_start = report.regressions is not None and report.regressions.start is None
    is_unread = any(not matches_any(entry.control, report.allow_unknown) for entry in list_unread(report))
    return UNKNOWN if code == OK and (lacks_start or is_unread) else code


def exit_code(
    results: list[Result],
    controls: Mapping[str, AskedControl],
    fail_on: str,
    allow_unknown: Iterable[str],
    no_production: MissingProduction | None = None,
    gaps: Sequence[Gap] = (),
) -> int:
    """Return the exit code. If several apply, the order is 2, 1, 3, 4, 0. If production is unknown, 4 comes before 3.

    Unknown results do not count if `allow_unknown` accepts them, if they are confirmed, or if they only need a source
    that is not configured. Results about the audit itself count as an evaluation only if no other control is selected.
    A transient gap counts as an unknown result of each control that reads its type, because it can hide a finding
    behind a waiver or the baseline.
    """
    limit = SEVERITIES.index(fail_on)
    allowed = list(allow_unknown)
    relevant = [
        result for result in results if result.enforced and SEVERITIES.index(controls[result.control].severity) >= limit
    ]
    statuses = {
        result.status
        for result in relevant
        if not (result.status == "unknown" and (result.confirmed_by or matches_any(result.control, allowed)))
        and not needs_unconfigured_source(result, gaps)
    }
    if types := outages.list_types(gaps):
        counted = (
            control
            for name, control in controls.items()
            if control.enforced and SEVERITIES.index(control.severity) >= limit and not matches_any(name, allowed)
        )
        statuses.update("unknown" for control in counted if outages.reads_any(control, types))
    unevaluated = no_production is not None and bool(no_production.controls)
    for status, code in (("error", ERROR), ("fail", FAILED), ("unknown", NOTHING if unevaluated else UNKNOWN)):
        if status in statuses:
            return code
    if unevaluated:
        return NOTHING
    evaluated = (
        result
        for result in results
        if result.status != "not_applicable" and not needs_unconfigured_source(result, gaps)
    )
    only_audit = all(control.of_the_audit or control.excluded_by for control in controls.values())
    return OK if any(only_audit or not controls[result.control].of_the_audit for result in evaluated) else NOTHING


def prerequisites(
    results: list[Result], controls: Mapping[str, AskedControl], no_production: MissingProduction | None = None
) -> dict[str, Prerequisite]:
    """Return the overall result of each of the five prerequisites."""
    affected = frozenset(no_production.controls if no_production else ())
    summaries = {}
    for number, title in PREREQUISITES.items():
        members = {identity: control for identity, control in controls.items() if control.prerequisite == number}
        member_results = [result for result in results if result.control in members]
        status = worst_status(result.status for result in member_results if result.enforced)
        summaries[str(number)] = Prerequisite(
            status=None if status in INCONCLUSIVE and not affected.isdisjoint(members) else status,
            title=title,
            assessed=sum(bool(control.assessed) for control in members.values()),
            controls=len(members),
            counts=counts(member_results),
        )
    return summaries


def counts(results: Iterable[Result]) -> dict[str, int]:
    """Return the number of results by status, also for statuses without results."""
    by_status = {str(status): 0 for status in STATUSES}
    for result in results:
        by_status[result.status] += 1
    return by_status
