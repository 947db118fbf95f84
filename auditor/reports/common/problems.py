"""Problems: the findings that one edit or setting resolves."""

from __future__ import annotations

from collections.abc import Iterable

from auditor.model.report import Report, Result
from auditor.reports.common.priorities import Priority as Problem
from auditor.reports.common.priorities import rank

__all__ = ["Problem", "list_problems"]


def list_problems(report: Report, results: Iterable[Result] | None = None) -> list[Problem]:
    """Return all problems, the most important first and advised ones last. `results` replaces those of the report."""
    chosen = list(report.results if results is None else results)
    problems = [*rank(report, chosen), *rank(report, chosen, enforced=False)]
    for number, problem in enumerate(problems, 1):
        problem.number = number
        problem.id = "P-" + problem.result.identity[:8]
        problem.service = problem.result.container
    return problems
