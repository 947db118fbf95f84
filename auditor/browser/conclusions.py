"""The workbook with the conclusions of the assessor. Its cells are texts, so a note cannot become a formula."""

from collections.abc import Iterator, Mapping, Sequence
from datetime import datetime

from msgspec import Struct

from auditor import package_data
from auditor.browser.summary import Summary
from auditor.browser.tables import Table
from auditor.model.bundle import Verification
from auditor.reports import xlsx
from auditor.version import full_version

_ASSESSOR = (("Conclusion", 22), ("Note", 50))
_CHECKS = (("Check", 24), ("State", 18), ("Explanation", 70), ("Details", 70), ("Next step", 60))
_STATES = {"not checked": "not checked here"}


class RowConclusion(Struct, frozen=True):
    """The conclusion about a deviation or about an item of a sample."""

    table: int
    """Index of the table."""
    row: int
    """Index of the row in the whole table."""
    conclusion: str
    note: str


class Conclusions(Struct, frozen=True):
    """Everything that the assessor entered."""

    assessor: str
    conclusion: str
    note: str
    rows: list[RowConclusion]
    titles: dict[str, str]
    """Name of a check -> its title on the page."""
    time: str
    """Time of the export, RFC 3339 in UTC."""


def workbook(conclusions: Conclusions, verification: Verification, summary: Summary, tables: Sequence[Table]) -> bytes:
    """Return the workbook. It lists all deviations and samples, also those without a conclusion."""
    states = _STATES | ({"proven": "no error found"} if verification.exit_code == 1 else {})
    checks = (
        (
            conclusions.titles.get(check.what, check.what),
            states.get(check.state, check.state),
            check.said,
            "\n".join(check.details),
            check.hint,
        )
        for check in verification.checks
    )
    sheets = [
        xlsx.Sheet(
            name="Verification",
            columns=(("Topic", 28), ("Statement", 110)),
            rows=_verification_rows(conclusions, verification, summary),
            filters=False,
        ),
        xlsx.Sheet(name="Checks", columns=_CHECKS, rows=checks),
        *(
            _sheet(table, {entry.row: entry for entry in conclusions.rows if entry.table == index})
            for index, table in enumerate(tables)
            if table.takes_conclusions
        ),
    ]
    return xlsx.workbook("Conclusions about an evidence bundle", conclusions.time, sheets)


def _verification_rows(
    conclusions: Conclusions, verification: Verification, summary: Summary
) -> Iterator[Sequence[xlsx.Cell]]:
    yield "Assessor", conclusions.assessor or xlsx.BLANK
    yield "Overall conclusion", conclusions.conclusion or xlsx.BLANK
    yield "Note", conclusions.note or xlsx.BLANK
    yield "Exported at (UTC)", datetime.fromisoformat(conclusions.time)
    yield "Bundle", verification.file
    yield "Verdict", summary.verdict
    if summary.subject:
        yield "Content", summary.subject
    yield from ((title, "\n".join(claims)) for title, claims in summary.claims.items())
    if summary.caveat:
        yield "Limit", summary.caveat
    yield from summary.hashes
    yield "Version of verify.html", f"auditor {full_version()}, build {package_data.build_hash()}"


def _sheet(table: Table, entries: Mapping[int, RowConclusion]) -> xlsx.Sheet:
    """Return the sheet of a table: its main columns, the conclusion and the note, and then its other columns."""
    others = [number for number in range(len(table.headings)) if number not in table.main]

    def rows() -> Iterator[Sequence[xlsx.Cell]]:
        for number, row in enumerate(table.rows):
            entry = entries.get(number)
            entered = (text or xlsx.BLANK for text in ((entry.conclusion, entry.note) if entry else ("", "")))
            yield [*(row[column] for column in table.main), *entered, *(row[column] for column in others)]

    first, last = ([(table.headings[column], 36) for column in part] for part in (table.main, others))
    return xlsx.Sheet(name=table.title, columns=[*first, *_ASSESSOR, *last], rows=rows(), frozen_columns=1)
