"""`auditor explain SERVICE` and `auditor explain PREREQUISITE`: print a row or a column of the table of services."""

from collections.abc import Sequence

from auditor.cli import terminal
from auditor.errors import UsageError
from auditor.model.control import PREREQUISITE_FAMILIES
from auditor.model.readiness import ReadinessRow
from auditor.model.report import Report
from auditor.readers.text.decode import did_you_mean
from auditor.reports.common import services
from auditor.reports.common.readiness import COLUMNS, readiness_of
from auditor.reports.common.words import one_line
from auditor.reports.text import lines, questions
from auditor.reports.text.readiness_reasons import Reasons
from auditor.reports.text.service_plan import describe_plan
from auditor.words import shorten_list

_PREREQUISITES = {name.lower(): family for family, title in COLUMNS.items() for name in (family, title)}
"""Argument in lowercase -> prerequisite."""


def parse_prerequisite(name: str) -> int:
    """Return the number of the prerequisite that `--edits` is limited to. Raises UsageError for other names."""
    for number, family in PREREQUISITE_FAMILIES.items():
        if family == _PREREQUISITES.get(name.lower()):
            return number
    choices = f"Use one of {', '.join(title.lower() for title in COLUMNS.values())}, or remove it to list all edits."
    hint = did_you_mean(name.lower(), list(_PREREQUISITES)) or choices
    raise UsageError(f"--edits: the argument `{one_line(name)}` is not a prerequisite.", hint)


def _find_row(rows: Sequence[ReadinessRow], name: str, noun: str) -> ReadinessRow | None:
    """Return the row with this name, or with this end of its name, or with this end of an image. Raises UsageError if
    there are several."""
    wanted = name.lower()
    found = [row for row in rows if one_line(row.name).lower() == wanted]
    found = found or [row for row in rows if one_line(row.name).lower().endswith(f"/{wanted}")]
    found = found or [row for row in rows if one_line(row.name).lower().endswith(f":{wanted}")]
    found = found or [row for row in rows if any(f"/{image}".endswith(f"/{wanted}") for image in row.images or ())]
    if len(found) > 1:
        names = shorten_list([one_line(row.name) for row in found])
        raise UsageError(f"Several {noun} are named `{one_line(name)}`.", f"Use the full name: {names}.")
    return found[0] if found else None


def print_readiness(report: Report, name: str, *, may_be_path: bool, has_findings: bool) -> bool:
    """Print the row and the prerequisite with this name, and return whether there is either. `has_findings`: the name
    is also the location of findings, so it selects only a service. Raises UsageError if it is no control or path."""
    table, family = readiness_of(report), _PREREQUISITES.get(name.lower())
    counted = [row for row in (*table.shown, *table.rows) if row.kind == "service" or row.name in report.services]
    row = _find_row(list({row.name: row for row in reversed(counted)}.values()), name, "services")
    if row is None and not (family or has_findings or name in report.controls):
        row = _find_row(table.shown, name, "repositories or clusters")
    if row is None and family is None:
        if may_be_path or name in report.controls:
            return False
        for each in table.unlisted or ():
            if f"/{one_line(each.name).lower()}".endswith(f"/{name.lower()}"):
                raise UsageError(f"`{one_line(each.name)}` has no row in the table of services.", one_line(each.reason))
        names = shorten_list(sorted(one_line(row.name) for row in table.shown if row.kind == "service"), 10)
        hint = (
            did_you_mean(name, [*_PREREQUISITES, *report.controls]) or "To list the controls, run `auditor controls`."
        )
        choices = f"The services are: {names}." if names else "The audit has no services."
        if not (names or report.scope.running):
            choices += " For the services of a running cluster, add `--context NAME`."
        raise UsageError(f"There is no control or service `{one_line(name)}`.", f"{choices} {hint}")
    with terminal.console() as console:
        width, explain = lines.width_of(console), terminal.explain_command()
        reasons, output = Reasons(report, table, width, explain), list[lines.Line]()
        if row is not None:
            service = next((each for each in services.rows(report) if each.name == row.counted), None)
            output += reasons.describe_row(row, service)
            output += [lines.EMPTY, *describe_plan(report, service, explain)] if service else []
            if service and service.result.status != "fail" and not report.saved_as:
                output += questions.proposals(report)
        if family is not None:
            output += [*[lines.EMPTY] * bool(output), *reasons.describe_column(family)]
        lines.show(output, console, width)
    return True
