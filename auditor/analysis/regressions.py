"""Select the results that fail a run with `fail_for: regressions`."""

from auditor.model.control import SEVERITIES, Key
from auditor.model.ids import prefixes
from auditor.model.regressions import Regression
from auditor.model.report import Report


def map_regressions(report: Report) -> dict[Key, Regression]:
    """Return the regression of each result that has one. If the resource of a regression could not be read, the unknown
    result for its folder or repository has it."""
    entries = report.regressions.results if report.regressions is not None else []
    found = {entry.key: entry for entry in entries}
    if hidden := [entry for entry in entries if entry.hidden]:
        statuses = {result.key: result.status for result in report.results}
        for entry in (entry for entry in hidden if entry.key not in statuses):
            keys = ((entry.control, entry.aspect, name) for name in prefixes(entry.subject))
            found = {key: entry for key in keys if statuses.get(key) == "unknown"} | found
    return found


def list_tolerated(report: Report) -> set[Key]:
    """Return the findings and unknown results that do not fail the run, because they are no regressions."""
    if report.regressions is None or report.regressions.start is None:
        return set()
    unsettled = {result.key for result in report.results if result.status in {"fail", "unknown"}}
    return unsettled - map_regressions(report).keys()


def select_severe(report: Report) -> dict[Key, Regression]:
    """Return the regressions of the enforced controls that reach `fail_on`, without the findings of the baseline."""
    found, limit = map_regressions(report), SEVERITIES.index(report.fail_on)
    accepted = {entry.key for entry in report.known if entry.state == "known"}
    return {
        result.key: found[result.key]
        for result in (report.results if found else ())
        if result.key in found and result.key not in accepted and result.enforced
        if SEVERITIES.index(report.controls[result.control].severity) >= limit
    }


def list_unread(report: Report) -> list[Regression]:
    """Return the severe regressions whose evidence is no longer read. They fail a run even if they have no result."""
    entries = report.regressions.results if report.regressions is not None else []
    accepted = {entry.key for entry in report.known if entry.state != "worse"}
    return [entry for entry in entries if entry.unread and entry.key not in accepted and _is_severe(entry, report)]


def _is_severe(entry: Regression, report: Report) -> bool:
    """Return whether the control of a regression is selected and enforced, and reaches `fail_on`."""
    control = report.controls.get(entry.control)
    if control is None or control.excluded_by or not control.enforced:
        return False
    return SEVERITIES.index(control.severity) >= SEVERITIES.index(report.fail_on)
