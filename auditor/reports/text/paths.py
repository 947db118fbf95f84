"""The answer to the main question, with who can change each service."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from rich.cells import cell_len
from rich.text import Text

from auditor.model.report import Report
from auditor.reports.common import assumptions, services, who
from auditor.reports.common.answer import answer
from auditor.reports.common.words import SIGNS, one_line
from auditor.reports.text import unread_settings
from auditor.reports.text.fitting import SPACE, Need, Part, always
from auditor.reports.text.lines import COLORS, Line, elide
from auditor.words import plural

MOST_ROWS = 5
"""Maximum number of services."""


def parts(report: Report, width: int) -> Iterator[Part]:
    """Yield the answer, and a sentence for each of the first services."""
    if unread_settings.are_decisive(report):
        yield from unread_settings.parts(report)
        return
    yield always(*_headline(report, width))
    rows = services.rows(report)
    if len(rows) > 1:
        yield SPACE
        counts = range(1, min(len(rows), MOST_ROWS) + 1)
        yield [(Need.PATHS if count > 1 else Need.ANSWER, _table(report, rows, count, width)) for count in counts]
    elif rows and services.proof(report, rows[0].result) is not None:
        yield [(Need.ANSWER, [Line(Text(f"Who: {_describe(report, rows[0])}."), 2, 2)])]


def _headline(report: Report, width: int) -> list[Line]:
    """Return the answer in one sentence. What follows it starts a new row, unless both fit in one."""
    found = answer(report, is_brief=True)
    color = COLORS.get(found.status or "", "yellow")
    sentence = Text(one_line(found.headline).removesuffix(".") + ".", "bold")
    sentence.highlight_words([one_line(found.emphasis)] if found.emphasis else [], color)
    sign = SIGNS[found.status or "not_applicable"]
    first, detail = Text.assemble((f"{sign} ", f"bold {color}"), sentence), one_line(found.detail)
    if detail and first.cell_len + 1 + cell_len(detail) > width:
        return [Line(first, 0, 2), Line(Text(detail), 2)]
    return [Line(first.append(f" {detail}".rstrip()), 0, 2)]


def name_services(rows: Sequence[services.Row]) -> list[str]:
    """Return the names of the first services, without their owner if all have the same."""
    owners = {row.name.rpartition("/")[0] for row in rows}
    return [one_line(row.name.rpartition("/")[2] if len(owners) == 1 else row.name) for row in rows[:MOST_ROWS]]


def _describe(report: Report, row: services.Row) -> str:
    """Return who can change a service and how, or else how many people it needs."""
    if row.is_met:
        return f"needs {row.number}"
    if (path := services.proof(report, row.result)) is not None:
        return who.describe(path) or row.number
    return f"unknown whether it needs {services.describe_people(services.minimum(report))}"


def _table(report: Report, rows: Sequence[services.Row], count: int, width: int) -> list[Line]:
    """Return the first `count` services, and the number of the others."""
    names = [elide(name, width // 2) for name in name_services(rows)[:count]]
    size, lines = max(map(cell_len, names)) + 2, []
    for row, name in zip(rows, names, strict=False):
        sign = (f"{SIGNS[row.result.status]} ", COLORS[row.result.status])
        text = Text.assemble(sign, (name, "bold"), " " * (size - cell_len(name)), _describe(report, row))
        text.append(f" ({assumptions.ASSUMED_JOB})" if row.result.assumed_jobs and not row.is_met else "")
        lines.append(Line(text, 2, size + 2 if size < width // 3 else 4))
    return [*lines, *_other_services(rows[count:])]


def _other_services(others: Sequence[services.Row]) -> Iterator[Line]:
    """Yield the number of services without a row."""
    failed = sum(row.result.status == "fail" for row in others)
    unknown = sum(row.result.status == "unknown" for row in others)
    counts = [f"{number:,} {word}" for number, word in ((failed, "failed"), (unknown, "unknown")) if number]
    details = f" ({', '.join(counts)})" if counts else ""
    if others:
        yield Line(Text(f"and {plural(len(others), 'more service')}{details}", "dim"), 4, 2)
