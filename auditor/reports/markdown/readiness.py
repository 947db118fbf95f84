"""The table of services in Markdown: the worst rows for the visible part, and more rows and their reasons below."""

from auditor.model.readiness import Mark
from auditor.model.report import Report
from auditor.reports.common import readiness, services
from auditor.reports.common.questions import ALWAYS_ASSUMED
from auditor.reports.common.readiness.layout import HEADINGS, Line, count_people, list_legend, list_lines
from auditor.reports.markdown.escaping import table, text
from auditor.reports.markdown.page import SIGNS, Section, prose, quote
from auditor.words import plural, shorten

MARK_SIGNS: dict[Mark, str] = {mark: SIGNS[tone] for mark, tone in readiness.TONES.items()} | {"partial": "⚠️"}
_MOST_VISIBLE, _MOST_FOLDED, _MOST_EXPLAINED = 5, 100, 10
"""Maximum numbers of rows, so that the services leave room for the problems."""
_LONGEST_CELL = 120


def summary(report: Report, rows: list[services.Row]) -> list[list[str]]:
    """Return the paragraphs of the visible part: the table, and a line with its notes and legend."""
    found = readiness.readiness_of(report)
    lines = list_lines(found, count_people(rows))
    custom_controls = prose(readiness.describe_custom_controls(report))
    if not lines:
        return [[custom_controls]] if custom_controls else []
    shown, more = lines[:_MOST_VISIBLE], len(lines) - _MOST_VISIBLE
    notes = [
        f"The table omits {plural(more, 'more row')}." if more > 0 else "",
        readiness.describe_postponed(found),
        custom_controls,
        _legend(shown),
    ]
    return [_table(shown), [" ".join(filter(None, notes))]]


def sections(report: Report) -> list[Section]:
    """Return the longer table if the visible part omits rows, and the reasons for the marks."""
    rows = services.rows(report)
    lines = list_lines(readiness.readiness_of(report), count_people(rows))
    numbers, folded = {row.name: row.number for row in rows}, lines[:_MOST_FOLDED]
    longer = [f"{_legend(folded)}\n", *_table(folded), *_omitted(lines, _MOST_FOLDED)] if lines[_MOST_VISIBLE:] else []
    reasons = [_explain(line, numbers.get(line.row.counted, line.people)) for line in lines[:_MOST_EXPLAINED]]
    reasons += [*_omitted(lines, _MOST_EXPLAINED), *[f"\n{ALWAYS_ASSUMED}"] * bool(rows)]
    return [Section("Services", longer, count=len(lines)), Section("Reasons by service", reasons, count=len(lines))]


def _table(lines: list[Line]) -> list[str]:
    rows = [HEADINGS, *map(_cells, lines)]
    head, *body = rows if lines[0].has_prerequisites else [[row[0], row[2]] for row in rows]
    return table(head, body).split("\n")


def _cells(line: Line) -> list[str]:
    cells = [line.row.prerequisites[family] for family in readiness.COLUMNS]
    marks = [MARK_SIGNS[cell.mark] + " (assumed job)" * cell.assumed for cell in cells]
    if line.row.runs_no_service:
        marks = [readiness.describe_unevaluated(line.row), *[""] * len(marks[1:])]
    elif unevaluated := readiness.describe_unevaluated(line.row):
        marks[0] += f" {_escape(unevaluated)}"
    verdict = f"**{line.verdict}**" if line.row.ready else line.verdict
    return [_escape(line.label), verdict, f"{MARK_SIGNS[line.row.people]} {line.people}", *marks]


def _escape(source: str) -> str:
    """Return the text of a cell. Its parts are escaped one by one, because a `|` also ends a cell inside code."""
    return "&#124;".join(map(text, shorten(source, _LONGEST_CELL).split("|")))


def _legend(lines: list[Line]) -> str:
    signs = {ord(readiness.SIGNS[mark]): sign for mark, sign in MARK_SIGNS.items()}
    return " · ".join(list_legend(lines)).translate(signs)


def _explain(line: Line, number: str) -> str:
    verdict = f": {line.verdict}" * line.has_prerequisites
    entries = [f"- {quote(line.row.name)}{verdict}", f"  - {MARK_SIGNS[line.row.people]} people: {text(number)}"]
    for family, title in () if line.row.runs_no_service or not line.has_prerequisites else readiness.COLUMNS.items():
        cell = line.row.prerequisites[family]
        reason = f"{prose(readiness.describe_cell(cell))} {prose(cell.next_step)}".rstrip()
        entries.append(f"  - {MARK_SIGNS[cell.mark]} {title}: {reason}")
    return "\n".join(entries)


def _omitted(lines: list[Line], most: int) -> list[str]:
    return [f"\nThe formats `html` and `json` have {plural(len(lines) - most, 'more row')}."] if lines[most:] else []
