"""The register as CSV, with one row for each change. Each `*_origin` column states how a value is known.

The file contains only the changes that have been read. The other formats also state whether they are complete.
"""

from auditor.model.register import MarkedChange, Origin, Register, Row
from auditor.reports.common.register import marks, wording
from auditor.reports.common.register.values import Values, values_of
from auditor.reports.common.words import encode_text
from auditor.reports.csv import table

COLUMNS = (
    "id", "repository", "branch", "commit", "page", "merged_at", "status", "sampled", "origin",
    *(f"{name}{suffix}" for name in Values._fields for suffix in ("", "_origin")),
    *(f"{name}{suffix}" for name in wording.TESTS for suffix in ("", "_detail", "_origin")),
    "contradictions", "bypass", "emergency", "later_review", "later_review_detail",
    "program_writers", "program_approvers",
)  # fmt: skip


def render(register: Register) -> bytes:
    """Return the table with a header row, in UTF-8."""
    contradictions = wording.contradictions_by_row(register)
    marked = marks.by_row(register)
    rows = (
        [*_cells(row), " ".join(contradictions.get(row.id, [])), *_mark_cells(marked.get(row.id)), *_program_cells(row)]
        for row in register.rows
    )
    return encode_text(table([COLUMNS, *rows]))


def _cells(row: Row) -> list[str]:
    cells = [row.id, row.repository, row.branch, row.commit, row.page, row.merged_at, row.status]
    cells += ["true" if row.sampled else "false", str(row.origin)]
    for value in values_of(row):
        cells += [value.text.replace("\n", "; "), _origin(value.origin)]
    for name in wording.TESTS:
        result = wording.result_of(row, name)
        cells += [result.status, wording.explain_result(result), _origin(result.origin)]
    return cells


def _mark_cells(mark: MarkedChange | None) -> list[str]:
    return [mark.bypass, mark.emergency, mark.review, mark.review_detail] if mark is not None else [""] * 4


def _program_cells(row: Row) -> list[str]:
    return ["; ".join(names or ()) for names in (row.program_writers, row.program_approvers)]


def _origin(origin: Origin | None) -> str:
    return "" if origin is None else str(origin)
