"""The exit code of a report of an earlier release, for `earlier_runs`. Do not change these rules when those of an audit change."""

from auditor.analysis import outages
from auditor.analysis.regressions import list_unread, map_regressions
from auditor.model.control import SEVERITIES
from auditor.model.report import Report, needs_unconfigured_source
from auditor.policy.selection import matches_any


def find_exit_code(report: Report, *, needs_start: bool) -> int:
    """Return the exit code that follows from the results of an upgraded report.

    `needs_start`: whether a run with `fail_for` tolerates nothing without a starting point, as in format 2.
    """
    lacks_start = needs_start and report.regressions is not None and report.regressions.start is None
    controls, severe = report.controls, SEVERITIES[SEVERITIES.index(report.fail_on) :]
    existing = {line.key for line in report.known if line.state == "known"}
    accepted = {each.key for each in report.results if each.status == "fail" and each.key in existing}
    if report.regressions is not None and not lacks_start:
        unsettled = {each.key for each in report.results if each.status in {"fail", "unknown"}}
        accepted |= unsettled - map_regressions(report).keys()
    results = [each for each in report.results if not needs_unconfigured_source(each, report.gaps)]
    statuses = {
        each.status
        for each in results
        if each.enforced and controls[each.control].severity in severe and each.key not in accepted
        if each.status != "unknown" or not (each.confirmed_by or matches_any(each.control, report.allow_unknown))
    }
    interrupted = outages.list_types(report.gaps)
    for name, control in controls.items() if interrupted else ():
        counts = control.enforced and control.severity in severe and not matches_any(name, report.allow_unknown)
        if counts and outages.reads_any(control, interrupted):
            statuses.add("unknown")
    if "error" in statuses:
        return 2
    if "fail" in statuses:
        return 1
    if report.no_production is not None and report.no_production.controls:
        return 4
    if "unknown" in statuses:
        return 3
    only_audit = all(control.of_the_audit or control.excluded_by for control in controls.values())
    evaluated = (controls[each.control] for each in results if each.status != "not_applicable")
    if not any(only_audit or not control.of_the_audit for control in evaluated):
        return 4
    is_unread = any(not matches_any(each.control, report.allow_unknown) for each in list_unread(report))
    return 3 if is_unread or lacks_start else 0
