"""Summarize results: the status of each prerequisite, the number of results by status, and the exit code.

The exit code 0 means that everything was evaluated or compared, and that nothing fails. What could not be gives 3.
"""

from collections.abc import Iterable, Mapping, Sequence

from msgspec.structs import replace

from auditor.analysis import outages
from auditor.analysis.decisive_results import select_decisive
from auditor.analysis.regressions import list_tolerated, list_unread
from auditor.model.comparison import FAILING, LOST_ENVIRONMENT, Comparison, Difference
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
    lacks_gate_settings,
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


def decide_change(report: Report, comparison: Comparison) -> int:
    """Return 1 if a change makes a finding or the rules worse, 3 if one of its effects is unknown, and otherwise 0."""
    changes = {difference.change for difference in select_blocking(comparison.differences, report)}
    if changes & FAILING or any(setting.is_weaker for setting in comparison.settings):
        return FAILED
    is_unknown = (
        changes
        or comparison.undecided
        or comparison.unreviewed
        or any(loss.regression for loss in comparison.lost_evidence or ())
        or any(setting.unread_review for setting in comparison.settings)
    )
    return UNKNOWN if is_unknown else OK


def select_blocking(differences: Iterable[Difference], report: Report) -> list[Difference]:
    """Return the regressions that affect the exit code.

    Only enforced controls with at least the severity `fail_on` count, and no unknown results that `allow_unknown`
    accepts. A difference that only an upgrade causes is no regression.
    """
    with_unread_gate = {result.key for result in report.results if lacks_gate_settings(result, report.gaps)}
    without_source = {result.key for result in report.results if needs_unconfigured_source(result, report.gaps)}

    def is_blocking(difference: Difference) -> bool:
        if not difference.is_regression:
            return False
        if not affects_exit_code(difference.control, report, is_unknown=difference.after == "unknown"):
            return False
        if difference.key not in without_source:
            return True
        # A result that is unknown only because a source is not configured does not count, with three exceptions.
        # Without the first one, adding the line `environment` to a job would be enough to remove its finding.
        hides_finding_behind_gate = difference.before == "fail" and difference.key in with_unread_gate
        removes_environment = difference.why == LOST_ENVIRONMENT
        adds_question = bool(difference.questions)
        return hides_finding_behind_gate or removes_environment or adds_question

    return [difference for difference in differences if is_blocking(difference)]


def affects_exit_code(name: str, report: Report, *, is_unknown: bool) -> bool:
    """Return whether a control is enforced and severe enough. `is_unknown`: whether `allow_unknown` applies."""
    control = report.controls.get(name)
    return (
        control is not None
        and control.enforced
        and SEVERITIES.index(control.severity) >= SEVERITIES.index(report.fail_on)
        and not (is_unknown and matches_any(name, report.allow_unknown))
    )


def exit_code(
    results: list[Result],
    controls: Mapping[str, AskedControl],
    fail_on: str,
    allow_unknown: Iterable[str],
    no_production: MissingProduction | None = None,
    gaps: Sequence[Gap] = (),
) -> int:
    """Return the exit code. If several apply, the order is 2, 1, 3, 4, 0. If production is unknown, 4 comes before 3.

    Results about the audit itself count as an evaluation only if no other control is selected.
    A transient gap counts as an unknown result of each control that reads its type, because it can hide a finding
    behind a waiver or the baseline.
    """
    limit = SEVERITIES.index(fail_on)
    allowed = list(allow_unknown)
    statuses = {result.status for result in select_decisive(results, controls, fail_on, allowed, gaps)}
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
    """Return the number of results by status, also for statuses without results. A defect in both the files and a
    cluster counts once."""
    by_status = {str(status): 0 for status in STATUSES}
    for result in results:
        if not result.repeats:
            by_status[result.status] += 1
    return by_status
