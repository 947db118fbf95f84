"""A report with paths to production."""

from auditor.model.history import Past, RunTotals
from auditor.model.report import Report
from tests.reports import minimal, people


def with_trend(report: Report, *runs: tuple[str, int, int, int]) -> Report:
    """Return the report with runs: day of November, findings, and the interval of people."""
    trend = [
        RunTotals(as_of=f"2026-11-{day}T02:00:00Z", findings=findings, least=least, most=most)
        for day, findings, least, most in runs
    ]
    return minimal.changed(report, history=Past(first="2026-11-01", runs=len(runs), controls={}, trend=trend))


def with_paths() -> Report:
    """Return a report with a trend, and with a failed, two unknown and a passed service."""
    numbers = {"shop": (1, 1), "mail": (1, 2), "docs": (1, 0), "pay": (2, 2)}
    report = people.report({f"my-org/{name}": people.service(*number) for name, number in numbers.items()})
    return with_trend(report, ("01", 4, 2, 2), ("02", 4, 1, 2), ("11", 1, 1, 1))
