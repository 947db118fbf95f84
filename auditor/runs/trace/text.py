"""Print a trace in the terminal."""

from collections.abc import Iterator

from rich.text import Text

from auditor.reports.common.words import SIGNS, format_time, one_line
from auditor.reports.text.lines import COLORS, EMPTY, Line
from auditor.runs.trace.page import Page, Statement

_INDENT = 2


def lines(page: Page) -> Iterator[Line]:
    """Yield the name, and all sections."""
    yield Line(Text.assemble((one_line(page.name), "bold"), f"   as of {format_time(page.as_of)}"), 0, 2)
    for section in page.sections:
        yield EMPTY
        yield Line(Text(section.title, "bold"))
        for statement in section.statements:
            yield from _statement_lines(statement)
    yield EMPTY
    yield Line(Text(f"{page.ending}."), 0, 2)


def _statement_lines(statement: Statement) -> Iterator[Line]:
    sign = (SIGNS[statement.state], COLORS[statement.state]) if statement.state else " "
    location = f"  {one_line(statement.place)}" if statement.place else ""
    yield Line(Text.assemble(sign, " ", one_line(statement.text), (location, "dim")), _INDENT, _INDENT)
    if statement.fix:
        yield Line(Text(f"Fix: {one_line(statement.fix)}", "dim"), 2 * _INDENT, _INDENT, keeps_code=True)
