"""An Excel workbook with the sheets Findings, Controls, Criteria, Summary and Questions.

Every cell is written with its type, so that no text becomes a formula or a link.
"""

import functools
import io
import operator
import tempfile
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from datetime import UTC, date, datetime
from itertools import chain, islice, pairwise
from typing import IO, Any, NamedTuple
from unicodedata import east_asian_width

from msgspec.structs import replace

from auditor.analysis.joined_findings import list_under_other_controls
from auditor.model.record import Record
from auditor.model.report import Report
from auditor.readers.text.text_cache import cache_separately
from auditor.reports.common import assumptions, no_production, question_list, questions, unapplied, view
from auditor.reports.common.readiness import describe_custom_controls
from auditor.reports.common.shared import (
    FAILED,
    control_headline,
    describe_waiver,
    fixes,
    headline,
    location,
    reasons,
    severity,
    unevaluated_aspects,
    web_url,
    worst_first,
)
from auditor.reports.common.words import ASPECT_NAMES, CONFIRMED, KNOWN, STATUS_NAMES, escape_controls
from auditor.reports.xlsx import rows as xlsx_rows

LONGEST = 32_000
"""Maximum number of UTF-16 code units in a cell. Excel allows 32,767."""
MOST_ROWS = 1_048_000
"""Maximum number of findings in a sheet. Excel allows 1,048,576 rows."""
_A4 = 9
"""Excel's number for the paper size A4."""
_LINE_HEIGHT = 15
"""Height of a line in points."""
_MOST_LINES = 27
"""Maximum number of lines in a row, because Excel allows a height of 409 points."""
_FINDINGS = (
    ("Status", 16), ("Severity", 10), ("Control", 34), ("Risk or requirement", 44), ("Resource", 44),
    ("About the resource", 40), ("Finding or reason", 60), ("Location", 40), ("How to fix it", 60), ("Waiver", 30),
    ("Evidence", 14), ("Repository or cluster", 26), ("Enforced", 9), ("Result ID", 68), ("Questions", 40),
)  # fmt: skip
_CONTROLS = (
    ("Control", 34), ("Risk or requirement", 50), ("Severity", 10), ("Prerequisite", 12), ("Resources", 10),
    ("Failed", 8), ("Existing findings", 9), ("Unknown", 9), ("Waived", 8), ("Passed", 8),
    ("Not evaluated, because", 50), ("How resources are counted", 50), ("Compliance mapping", 50),
    ("Confirmed", 10),
)  # fmt: skip
_CRITERIA = (
    ("Framework", 30), ("Clause", 12), ("Summary", 60), ("Controls with relevant evidence", 50), ("Failed", 8),
    ("Existing findings", 9), ("Unknown", 9), ("Waived", 8), ("Passed", 8), ("Confirmed", 10),
)  # fmt: skip
_QUESTIONS = (
    ("Number", 8), ("State", 10), ("Question", 60), ("Location", 40), ("Results", 8), ("Services", 26),
    ("Best answer or confirmation", 60), ("Text to paste", 50), ("ID", 44),
)  # fmt: skip
_SUMMARY = (("Item", 20), ("Value", 100))
_STYLES: dict[str, dict[str, object]] = {
    "head": {"bold": True, "bottom": 1, "text_wrap": True},
    "text": {"text_wrap": True},
    "link": {"text_wrap": True, "font_color": "#0B4F9E", "underline": 1},
    "date": {"num_format": "yyyy-mm-dd", "align": "left"},
    "time": {"num_format": "yyyy-mm-dd hh:mm", "align": "left"},
    "blank": {"text_wrap": True, "bg_color": "#FFF8D6", "border": 1, "border_color": "#BBBBBB"},
}
_PLAIN = frozenset({str, int})
_LONGEST_URL = 2_000
_MOST_LINKS = 65_000
"""Maximum number of links in a sheet. Excel allows 65,530."""


class Link(NamedTuple):
    """A cell with a link. It is plain text unless `url` is an HTTP or HTTPS URL."""

    text: str
    url: str


BLANK = None
"""A highlighted empty cell for the reader to fill in."""
Cell = str | int | date | Link | None


class Sheet(Record, frozen=True, kw_only=True):
    """A worksheet with one table."""

    name: str
    """Name of the sheet. Excel allows 31 characters."""
    columns: Sequence[tuple[str, int]]
    """Title and width of each column."""
    rows: Iterable[Sequence[Cell]]
    notes: Sequence[str] = ()
    """Lines above the table."""
    filters: bool = True
    frozen_columns: int = 0
    """Number of columns that stay visible when scrolling."""

    def with_columns(self, positions: Sequence[int]) -> Sheet:
        """Return the sheet with only the columns at these positions."""
        if len(positions) == len(self.columns):
            return self
        rows = ([row[position] for position in positions] for row in self.rows)
        return replace(self, columns=[self.columns[position] for position in positions], rows=rows)


def binary(report: Report) -> bytes:
    """Return the workbook."""
    overviews = (
        Sheet(name="Controls", columns=_CONTROLS, rows=_controls(report)),
        Sheet(name="Criteria", columns=_CRITERIA, rows=_criteria(report)),
        Sheet(name="Summary", columns=_SUMMARY, rows=_summary(report), filters=False),
        Sheet(name="Questions", columns=_QUESTIONS, rows=islice(_questions(report), MOST_ROWS)),
    )
    return workbook(f"auditor: {view.audited_name(report)}", report.as_of, chain(_finding_sheets(report), overviews))


def _summary(report: Report) -> Iterator[Sequence[str | int]]:
    """Yield the verdict and the number of results of each status."""
    yield from zip(("Verdict", "Reason"), view.verdict(report), strict=True)
    yield "Exit code", report.exit_code
    if assumed := assumptions.describe_systems(report.services.values()):
        yield "Other systems", assumed
    if custom := describe_custom_controls(report):
        yield "Custom controls", custom
    yield from (
        (STATUS_NAMES[status].capitalize(), count) for status, count in view.count_statuses(report.results).items()
    )


def _questions(report: Report) -> Iterator[Sequence[str | int]]:
    """Yield a row for each question, and for each confirmation without effect."""
    for each in question_list.list_entries(report):
        if each.id:
            answer = each.instruction, each.example
            yield (
                each.label,
                each.state,
                each.text,
                each.location,
                each.count,
                ", ".join(each.services),
                *answer,
                each.id,
            )
    for line in unapplied.list_unreported(report):
        yield "", unapplied.TITLE.lower(), unapplied.describe(line), "", "", "", "", "", line.question


def _finding_sheets(report: Report) -> Iterator[Sheet]:
    """Yield the sheet Findings, and further sheets if it cannot hold all rows. Read each sheet before the next one."""
    rows = _findings(report)
    yield Sheet(name="Findings", columns=_FINDINGS, rows=islice(rows, MOST_ROWS), notes=no_production.lines(report))
    for number, first in enumerate(rows, 2):
        yield Sheet(name=f"Findings {number}", columns=_FINDINGS, rows=chain([first], islice(rows, MOST_ROWS - 1)))


def workbook(title: str, created: str, sheets: Iterable[Sheet]) -> bytes:
    """Return a workbook with these sheets. `created` is its creation time (RFC 3339), so that the same sheets give the
    same bytes."""
    import xlsxwriter

    out = io.BytesIO()
    book = xlsxwriter.Workbook(out, {"constant_memory": True, "strings_to_urls": False, "strings_to_formulas": False})
    book.set_properties({"title": title, "created": datetime.fromisoformat(created).replace(tzinfo=None)})
    styles = {name: book.add_format({"valign": "top", **style}) for name, style in _STYLES.items()}
    with tempfile.TemporaryFile() as plain_rows:
        insertions = {}
        for number, sheet in enumerate(sheets, 1):
            insertion = _write_sheet(book.add_worksheet(sheet.name), sheet, styles, plain_rows)
            if insertion.end > insertion.start:
                insertions[number] = insertion
        book.close()
        return xlsx_rows.insert(out.getvalue(), plain_rows, insertions) if insertions else out.getvalue()


def _write_sheet(sheet: Any, table: Sheet, styles: dict[str, Any], plain_rows: IO[bytes]) -> xlsx_rows.Insertion:
    """Write a table with a fixed header row and filters. The height of each row fits its text.

    As long as the rows contain only texts and numbers, they go to `plain_rows`. XlsxWriter always writes the first and
    the last row, so that it knows the style and the size of the table.
    """
    top = len(table.notes)
    for number, line in enumerate(table.notes):
        sheet.write_string(number, 0, _cell_text(line))
    for number, (title, width) in enumerate(table.columns):
        sheet.set_column(number, number, width)
        sheet.write_string(top, number, title, styles["head"])
    sheet.set_row(top, _LINE_HEIGHT * max(_count_lines(title, width) for title, width in table.columns))
    sheet.freeze_panes(top + 1, table.frozen_columns)
    sheet.set_landscape()
    sheet.set_paper(_A4)
    sheet.fit_to_pages(1, 0)  # one page wide, any number of pages long
    sheet.repeat_rows(top)
    last, start, is_plain = top, plain_rows.tell(), True
    encode = _row_encoder(table.columns)
    for last, (row, following) in enumerate(pairwise(chain(table.rows, [()])), top + 1):
        is_plain = is_plain and _PLAIN.issuperset(map(type, row))
        if is_plain and following and top + 1 < last < sheet.xls_rowmax - 1:
            plain_rows.write(encode(last + 1, row))
        else:
            _write_row(sheet, last, row, table, styles)
    if table.filters:
        sheet.autofilter(top, 0, last, len(table.columns) - 1)
    return xlsx_rows.Insertion(top + 2, start, plain_rows.tell())


def _row_encoder(columns: Sequence[tuple[str, int]]) -> Callable[[int, Sequence[Cell]], bytes]:
    """Return a function that returns the XML of a row of texts and numbers."""
    from xlsxwriter.utility import xl_col_to_name

    letters = [xl_col_to_name(number) for number in range(len(columns))]
    encoders = [cache_separately(functools.partial(_encode_cell, width)) for _, width in columns]

    def encode(number: int, row: Sequence[Cell]) -> bytes:
        cells, lines = zip(*map(operator.call, encoders, row), strict=True)
        return xlsx_rows.row(number, _height(max(lines)), letters, cells)

    return encode


def _encode_cell(width: int, cell: str | int) -> tuple[str, int]:
    """Return the XML of a cell and its number of lines."""
    value = _cell_text(cell) if isinstance(cell, str) else cell
    return xlsx_rows.cell(value), _count_lines(value, width)


def _height(lines: int) -> int:
    """Return the height of a row in points, or 0 for the default height."""
    return _LINE_HEIGHT * min(lines, _MOST_LINES) if lines > 1 else 0


def _write_row(sheet: Any, number: int, row: Sequence[Cell], table: Sheet, styles: dict[str, Any]) -> None:
    cells = [_escape_cell(cell) for cell in row]
    if height := _height(max(_count_lines(cell, width) for cell, (_, width) in zip(cells, table.columns, strict=True))):
        sheet.set_row(number, height)
    for column, cell in enumerate(cells):
        _write_cell(sheet, number, column, cell, styles)


def _escape_cell(cell: Cell) -> Cell:
    """Return the cell with escaped text. A link that Excel would reject, or that is not for the web, becomes text."""
    if isinstance(cell, Link):
        text, url = _cell_text(cell.text), web_url(cell.url)
        return Link(text, url) if 0 < len(url) <= _LONGEST_URL else text
    return _cell_text(cell) if isinstance(cell, str) else cell


def _write_cell(sheet: Any, row: int, column: int, cell: Cell, styles: dict[str, Any]) -> None:
    match cell:
        case str():
            sheet.write_string(row, column, cell, styles["text"])
        case int():
            sheet.write_number(row, column, cell, styles["text"])
        case datetime():
            sheet.write_datetime(row, column, cell.astimezone(UTC).replace(tzinfo=None), styles["time"])
        case date():
            sheet.write_datetime(row, column, cell, styles["date"])
        case Link(text, url) if sheet.hlink_count < _MOST_LINKS:
            sheet.write_url(row, column, url, styles["link"], text)
        case Link(text, _):
            sheet.write_string(row, column, text, styles["text"])
        case None:
            sheet.write_blank(row, column, None, styles["blank"])


def _count_lines(cell: Cell, width: int) -> int:
    """Return the approximate number of lines that a cell needs. Without this, LibreOffice shows only one line in each
    row."""
    text = cell.text if isinstance(cell, Link) else cell
    return sum(_text_width(line) // width + 1 for line in text.split("\n")) if isinstance(text, str) else 1


def _text_width(line: str) -> int:
    """Return the number of columns that a line needs. East Asian characters count twice."""
    return len(line) if line.isascii() else sum(1 + (east_asian_width(character) in "WF") for character in line)


def _cell_text(text: str) -> str:
    """Return the text for a cell, escaped and shortened to `LONGEST`."""
    text = escape_controls(text)
    if text.startswith("<r>") and text.endswith("</r>"):
        text += " "  # older versions of XlsxWriter write such a text as XML
    if len(text) <= LONGEST // 2:
        return text
    units = text.encode("utf-16-le")
    return text if len(units) <= 2 * LONGEST else units[: 2 * (LONGEST - 1)].decode("utf-16-le", "ignore") + "…"


def _findings(report: Report) -> Iterator[Sequence[str | int]]:
    """Yield a row for each finding, and a row for each result without findings."""
    ids = questions.list_ids(report)
    for result in worst_first(report):
        fix = "\n\n".join(fixes(report, result)) if result.status in {"fail", KNOWN} else ""
        findings: list[tuple[str, str]] = []
        for finding in result.findings:
            if finding.is_repeated and findings:  # the previous finding has a second location
                findings[-1] = finding.message, f"{findings[-1][1]}\n{location(report, finding)}"
            else:
                findings.append((finding.message, location(report, finding)))
        for message, where in findings or [(" ".join(reasons(report, result)), "")]:
            yield (
                STATUS_NAMES[result.status],
                severity(report, result),
                result.control,
                headline(report, result),
                result.subject,
                result.about,
                message,
                where,
                fix,
                describe_waiver(report, result),
                ASPECT_NAMES[result.aspect],
                result.container,
                "yes" if result.enforced else "no",
                result.identity,
                "\n".join(ids.get(result.key, ())),
            )


def _controls(report: Report) -> Iterator[Sequence[str | int]]:
    """Yield a row for each control."""
    counts = _count_by_control(report)
    reasons_: dict[str, list[str]] = {}
    for name, aspect, reason in unevaluated_aspects(report):
        reasons_.setdefault(name, []).append(f"{ASPECT_NAMES[aspect]}: {reason}")
    for name, control in sorted(report.controls.items()):
        failed = any(counts[name][status] for status in FAILED)
        yield (
            name,
            control_headline(control, "fail" if failed else "pass"),
            control.severity,
            control.prerequisite or "",
            control.population.count,
            *_status_counts(counts[name]),
            "; ".join(reasons_.get(name, [])),
            control.population.how,
            "; ".join(f"{key} {clause}" for key, clauses in control.frameworks.items() for clause in clauses),
            counts[name][CONFIRMED],
        )


def _criteria(report: Report) -> Iterator[Sequence[str | int]]:
    """Yield a row for each clause of a framework."""
    counts = _count_by_control(report)
    for key, framework in sorted(report.frameworks.items()):
        for clause, description in framework.clauses.items():
            related = [
                name for name, control in sorted(report.controls.items()) if clause in control.frameworks.get(key, ())
            ]
            total = sum((counts[name] for name in related), Counter[str]())
            yield (
                f"{framework.short} ({framework.edition})",
                clause,
                description.text,
                ", ".join(related),
                *_status_counts(total),
                total[CONFIRMED],
            )


def _count_by_control(report: Report) -> dict[str, Counter[str]]:
    counts = {name: Counter[str]() for name in report.controls}
    for result in (*report.results, *list_under_other_controls(report)):
        counts[result.control][result.status] += 1
    return counts


def _status_counts(counts: Counter[str]) -> tuple[int, int, int, int, int]:
    """Return the number of failed, existing, unknown, waived and passed results."""
    return counts["fail"], counts[KNOWN], counts["unknown"] + counts["error"], counts["waived"], counts["pass"]
