"""The table of services, with its legend and the line of containers."""

from collections.abc import Iterator, Sequence

from rich.cells import cell_len
from rich.text import Text

from auditor.model.readiness import Mark, ReadinessRow
from auditor.model.record import group_by
from auditor.model.report import Report
from auditor.reports.common import questions, readiness, services
from auditor.reports.common.readiness.containers import count_states
from auditor.reports.common.readiness.counts import list_services
from auditor.reports.text.lines import COLORS, Line, elide_middle, unbroken
from auditor.words import and_more, plural

_MOST_ROWS = 5
_INDENT = 2
_LEAST_ROOM = 16
"""Columns for names. With less room, the titles are abbreviated."""


def sign(mark: Mark) -> Text:
    """Return the sign of a mark in its color. What was not evaluated is unknown to the reader."""
    mark = "unknown" if mark == "not_evaluated" else mark
    return Text.assemble((readiness.SIGNS[mark], COLORS[readiness.TONES[mark]]))


def lines(report: Report, width: int, *, is_whole: bool = False) -> Iterator[Line]:
    """Yield the worst services. `is_whole`: with all rows, also those of repositories and clusters."""
    table = readiness.readiness_of(report)
    rows, labels = table.shown if is_whole else list_services(table), readiness.name_rows(table)
    if not is_whole:  # the heading counts the assumed rows
        labels = {name: label.removesuffix(readiness.ASSUMED) for name, label in labels.items()}
    groups = [[row] for row in rows]
    if groups[_MOST_ROWS:] and not is_whole:
        groups = list(group_by(rows, lambda row: tuple(sign(mark).plain for mark in row.marks)).values())
    shown = groups[: _MOST_ROWS - 1] if groups[_MOST_ROWS:] and not is_whole else groups
    if shown:
        titles = [services.describe_people(services.minimum(report)), *readiness.COLUMNS.values()]
        yield from _align(titles, [(labels[same[0].name], same) for same in shown], width - _INDENT)
        if omitted := sum(map(len, groups[len(shown) :])):
            yield Line(Text(and_more(omitted, ""), "dim"), _INDENT)
        yield Line(Text(_describe_signs(report, rows), "dim"), _INDENT)
    if report.containers_running:
        yield Line(Text(f"Containers: {count_states(report.containers_running)}"), _INDENT, 2)


def _align(titles: list[str], groups: Sequence[tuple[str, list[ReadinessRow]]], width: int) -> Iterator[Line]:
    """Yield the titles, and a row for each group of equal services."""
    gap = "  "
    if sum(len(gap + title) for title in titles) + _LEAST_ROOM > width:
        gap, titles = " ", [title.replace(" ", "")[:3] for title in titles]
    room, names = width - sum(len(gap + title) for title in titles), []
    for label, same in groups:
        alike = f" +{len(same) - 1:,} alike" if same[1:] else ""
        names.append(elide_middle(label, room - len(alike)) + alike)
    size = max(map(cell_len, names))
    yield unbroken(" " * size + "".join(gap + title for title in titles), _INDENT)
    for name, (_, same) in zip(names, groups, strict=True):
        row = Text.assemble((name, "bold"), " " * (size - cell_len(name)), no_wrap=True)
        for title, mark in zip(titles, same[0].marks, strict=True):
            row.append(gap + " " * ((len(title) - 1) // 2)).append_text(sign(mark)).append(" " * (len(title) // 2))
        yield Line(row, _INDENT)


def _describe_signs(report: Report, rows: Sequence[ReadinessRow]) -> str:
    """Return the legend. It counts what the ✓ rest on besides evidence: assumptions, confirmations and assumed jobs."""
    met = {row.counted for row in rows if row.people == "pass"}
    count = sum(questions.count_basis(report, met))
    count += sum(any(cell.assumed for cell in row.prerequisites.values()) for row in rows)
    basis = f" ({plural(count, 'assumption')})" if count else ""
    return f"✓ met{basis}  ✕ not met  ! partly met  ? unknown  – does not apply"
