"""`auditor explain SERVICE`: find a service by its short or full name, and print its plan."""

from __future__ import annotations

from auditor.cli import terminal
from auditor.errors import UsageError
from auditor.model.report import Report
from auditor.readers.text.decode import did_you_mean
from auditor.reports.common import services
from auditor.reports.common.words import one_line
from auditor.reports.text import lines
from auditor.reports.text.service_plan import describe_plan
from auditor.words import shorten_list


def _find_service(report: Report, name: str) -> services.Row | None:
    """Return the service with this name, or with this end of its name. Raises UsageError if there are several."""
    rows, wanted = services.rows(report), name.lower()
    found = [row for row in rows if one_line(row.name).lower() == wanted]
    found = found or [row for row in rows if one_line(row.name).lower().endswith(f"/{wanted}")]
    if len(found) > 1:
        names = shorten_list([one_line(row.name) for row in found])
        raise UsageError(f"Several services are named `{one_line(name)}`.", f"Use the full name: {names}.")
    return found[0] if found else None


def print_plan(report: Report, name: str, *, may_be_path: bool) -> bool:
    """Print the plan of a service, and return whether there is one with this name. Raises UsageError if the name is
    also no control or path."""
    if row := _find_service(report, name):
        with terminal.console() as console:
            lines.show(describe_plan(report, row, terminal.explain_command()), console, lines.width_of(console))
    elif not may_be_path and name not in report.controls:
        names = shorten_list([*map(one_line, report.services)], 10)
        hint = did_you_mean(name, report.controls) or "To list the controls, run `auditor controls`."
        choices = f"The services are: {names}." if names else "The audit has no services."
        raise UsageError(f"There is no control or service `{one_line(name)}`.", f"{choices} {hint}")
    return row is not None
