"""The months of a register, for the history and the HTML report."""

from collections.abc import Iterator

from auditor.model.history import RegisterMonth
from auditor.model.register import Register, Row
from auditor.reports.common.words import ORIGIN_SIGNS

COLUMNS = ("Month", "Changes", "Deviations", "Waived", "Unknown", "How it is known")


def count_months(register: Register) -> list[RegisterMonth]:
    """Return each month of the register, oldest first."""
    rows: dict[str, list[Row]] = {month: [] for month in _months(register.start, register.end)}
    for row in register.rows:
        rows.setdefault(row.merged_at[:7], []).append(row)
    not_read = {month for branch in register.completeness for dates in branch.not_read for month in _months(*dates)}
    return [
        RegisterMonth(
            month=month,
            observed=sum(row.origin.how == "observed" for row in changes),
            reconstructed=sum(row.origin.how == "reconstructed" for row in changes),
            deviations=sum(row.status == "fail" for row in changes),
            waived=sum(row.status == "waived" for row in changes),
            unknown=sum(any(test.status == "unknown" for test in row.tests.values()) for row in changes),
            before_first_reading=month < register.first_read_on[:7],
            not_read=month in not_read or not register.completeness,
        )
        for month, changes in sorted(rows.items())
    ]


def cells(month: RegisterMonth) -> tuple[str, ...]:
    """Return a month as text for each of `COLUMNS`."""
    changes = month.observed + month.reconstructed
    if month.not_read and not changes:
        return month.month, "?", "?", "?", "?", "not read yet"
    counts = {"reconstructed": month.reconstructed, "observed": month.observed}
    parts = [f"{ORIGIN_SIGNS[how]} {count:,} {how}" for how, count in counts.items() if count]
    if not parts:
        parts = [f"{ORIGIN_SIGNS['reconstructed']} reconstructed" if month.before_first_reading else "no changes"]
    if month.not_read:
        parts.append("partly not read yet")
    numbers = (changes, month.deviations, month.waived, month.unknown)
    return month.month, *(f"{number:,}" for number in numbers), ", ".join(parts)


def _months(first: str, last: str) -> Iterator[str]:
    """Yield the months (YYYY-MM) from one date to another."""
    start, end = (int(day[:4]) * 12 + int(day[5:7]) - 1 for day in (first, last))
    return (f"{number // 12:04}-{number % 12 + 1:02}" for number in range(start, end + 1))
