"""CSV with one row for each result, and one for each aspect that was not evaluated. It follows RFC 4180: lines end with
CRLF, every cell is quoted, and quotes are doubled.

Message and location are those of the first finding. `findings` is the number of findings, `further_findings` contains
the others with their locations, and `identity` is the same in every run. The last column, `questions`, has the IDs
of the questions that the result depends on.

A comparison has a row for each difference, or for every result if `--all` is set. It has two more columns, `change` and
`why`.

Text that a spreadsheet would interpret as a formula begins with an apostrophe, which is visible. A spreadsheet may
still convert text that looks like a number or a date; the format `xlsx` prevents that.
"""

import csv
import io
import re
from collections.abc import Iterable, Iterator
from itertools import islice
from operator import itemgetter

from msgspec.structs import replace

from auditor.model.cause import UpgradeRole
from auditor.model.comparison import Comparison
from auditor.model.report import Report, Result
from auditor.reports.common import changes
from auditor.reports.common.causes import POSSIBLY_UPGRADE
from auditor.reports.common.questions import list_ids
from auditor.reports.common.shared import (
    describe_waiver,
    headline,
    reasons,
    recorded_location,
    unevaluated_aspects,
    worst_first,
)
from auditor.reports.common.words import escape_line, one_line, sentences

COLUMNS = (
    "control", "title", "family", "prerequisite", "severity", "aspect", "container", "subject", "status", "enforced",
    "message", "source", "line", "column", "pointer", "reasons", "waiver", "frameworks", "as_of", "findings",
    "further_findings", "identity", "about", "page",
)  # fmt: skip
BATCH = 200
"""Number of rows that are encoded at a time."""

_FORMULA = re.compile("(^\\s*|;[\\s\"']*)([=+@\uff1d\uff0b\uff0d\uff20-])")
"""The start of a formula, at the beginning of a cell or after a semicolon. In many locales, spreadsheets split cells at
semicolons."""

_UPGRADE: dict[UpgradeRole, str] = {"only": "only the version of `auditor` changed", "possibly": POSSIBLY_UPGRADE}


def render(report: Report) -> str:
    """Return the table with a header row."""
    return "".join(pieces(report))


def pieces(report: Report) -> Iterator[str]:
    """Yield the table, several rows at a time."""
    results = _rows(report) if report.comparison is None else _comparison_rows(report, report.comparison)
    rows = _add_questions(report, results)
    while batch := list(islice(rows, BATCH)):
        yield table(batch)


def _add_questions(report: Report, rows: Iterator[list[str]]) -> Iterator[list[str]]:
    """Yield the header and the rows with a last column for the IDs of the questions."""
    ids = list_ids(report)
    key = itemgetter(*map(COLUMNS.index, ("control", "aspect", "subject")))
    yield [*next(rows), "questions"]
    yield from ([*row, "; ".join(ids.get(key(row), ()))] for row in rows)


def table(rows: Iterable[Iterable[str]]) -> str:
    """Return rows as CSV. Every cell is text."""
    out = io.StringIO(newline="")
    writer = csv.writer(out, lineterminator="\r\n", quoting=csv.QUOTE_ALL)
    writer.writerows([escape_formula(cell) for cell in cells] for cells in rows)
    return out.getvalue()


def _rows(report: Report) -> Iterator[list[str]]:
    """Yield the header, the results, and what was not evaluated."""
    yield list(COLUMNS)
    for result in worst_first(report):
        yield list(_row(report, result))
    for name, aspect, reason in unevaluated_aspects(report):
        yield _row_without_result(report, name, aspect, "*", "not_assessed", reason)


def _comparison_rows(report: Report, comparison: Comparison) -> Iterator[list[str]]:
    """Yield the rows of a comparison: all differences in their order, then the unchanged results if they were
    requested. The additional columns are `change` and `why`."""
    yield [*COLUMNS, "change", "why"]
    current = changes.results_by_key(report)
    for key, difference in changes.differences_by_key(comparison).items():
        result = current.pop(key, None)
        cells = _row_without_result(report, *key, "", "") if result is None else list(_row(report, result))
        facts = (fact.describe(one_line) for fact in difference.facts)
        yield [
            *cells,
            difference.change,
            "; ".join(filter(None, [_UPGRADE.get(difference.upgrade), difference.why, *facts])),
        ]
    if comparison.whole:
        for result in worst_first(replace(report, results=list(current.values()))):
            yield [*_row(report, result), "", ""]


def _row_without_result(report: Report, name: str, aspect: str, subject: str, status: str, reason: str) -> list[str]:
    """Return the row of a control or resource that has no result."""
    cells = {"control": name, "aspect": aspect, "subject": subject, "status": status, "reasons": reason}
    cells["as_of"] = report.as_of
    if name in report.controls:
        cells.update(zip(COLUMNS, _control(report, name), strict=False))  # the first columns
        cells["frameworks"] = _frameworks(report, name)
    return [cells.get(column, "") for column in COLUMNS]


def escape_formula(cell: str) -> str:
    """Return the cell on one line, with an apostrophe before text that a spreadsheet would interpret as a formula."""
    return _FORMULA.sub(r"\1'\2", escape_line(cell))


def _row(report: Report, result: Result) -> Iterator[str]:
    """Yield the cells of a result."""
    finding = result.findings[0] if result.findings else None
    yield from _control(report, result.control)
    yield from (
        result.aspect,
        result.container,
        result.subject,
        result.status,
        "true" if result.enforced else "false",
    )
    source = report.sources.get(finding.at.source) if finding else None
    at = finding.at if finding else None
    message = one_line(finding.message) if finding else ""
    yield sentences([headline(report, result), message]) if result.assumed_jobs else message
    yield source.uri if source else ""
    yield str(at.line) if at and at.line else ""
    yield str(at.column) if at and at.column else ""
    yield at.pointer if at else ""
    yield " ".join(reasons(report, result))
    yield describe_waiver(report, result)
    yield _frameworks(report, result.control)
    yield report.as_of
    yield str(1 + sum(not each.is_repeated for each in result.findings[1:])) if finding else ""
    yield "; ".join(
        f"{recorded_location(report, finding.at)} {one_line(finding.message).removesuffix('.')}"
        for finding in result.findings[1:]
    )
    yield result.identity
    yield one_line(result.about)
    yield result.page


def _control(report: Report, name: str) -> list[str]:
    control = report.controls[name]
    return [name, one_line(control.title), control.family, str(control.prerequisite or ""), control.severity]


def _frameworks(report: Report, name: str) -> str:
    return "; ".join(
        f"{key} {clause}" for key, clauses in report.controls[name].frameworks.items() for clause in clauses
    )
