"""`auditor explain SERVICE`: find a service by its short or full name, and print its plan."""

from __future__ import annotations

from auditor.cli import terminal
from auditor.errors import UsageError
from auditor.model.report import Report
from auditor.reports.common import services
from auditor.reports.common.words import one_line
from auditor.reports.text import lines
from auditor.reports.text.service_plan import describe_plan
from auditor.words import shorten_list


def find_service(report: Report, name: str) -> services.Row | None:
    """Return the service with this name, or with this end of its name. Raises UsageError if there are several."""
    rows, wanted = services.rows(report), name.lower()
    found = [row for row in rows if one_line(row.name).lower() == wanted]
    found = found or [row for row in rows if one_line(row.name).lower().endswith(f"/{wanted}")]
    if len(found) > 1:
        names = shorten_list([one_line(row.name) for row in found])
        raise UsageError(f"Several services are named `{one_line(name)}`.", f"Use the full name: {names}.")
    return found[0] if found else None


def describe_choices(report: Report) -> str:
    """Return a sentence that names the services of a report."""
    names = [one_line(row.name) for row in services.rows(report)]
    return f"The services are: {shorten_list(names, 10)}." if names else "The audit has no services."


def print_plan(report: Report, row: services.Row) -> None:
    """Print the steps that lead a service to the required number of people."""
    with terminal.console() as console:
        lines.show(describe_plan(report, row, terminal.explain_command()), console, lines.width_of(console))
