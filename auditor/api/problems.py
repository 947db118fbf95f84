"""Find the problem that a command names, and describe what the command did with it."""

from __future__ import annotations

from collections.abc import Sequence

from auditor.errors import UsageError
from auditor.model.report import Report, Result
from auditor.reports.common.baseline import mark_existing
from auditor.reports.common.problems import Problem, list_problems
from auditor.reports.common.words import one_line
from auditor.words import more_lines

_MOST_LISTED = 20


def find_problem(report: Report, name: str) -> Problem:
    """Return the problem with this number or ID. One that is in the baseline has only an ID. Raises UsageError."""
    problems = list_problems(mark_existing(report))
    by_name = {each.id.lower(): each for each in (*(list_problems(report) if report.known else ()), *problems)}
    by_name |= {str(each.number): each for each in problems}
    if name.lower() not in by_name:
        choice = f"Use a number up to {len(problems)} or an ID" if problems else "The audit has no new findings"
        raise UsageError(
            f"There is no problem `{one_line(name)}`. It may already be fixed or waived.",
            f"{choice}. To list the problems, run `auditor audit -v` with the same options.",
        )
    return by_name[name.lower()]


def describe_accepted(problem: Problem, results: Sequence[Result], outcome: str) -> list[str]:
    """Return the lines that name a problem and its accepted findings."""
    findings = list(dict.fromkeys(f"  {result.control}  {one_line(result.subject)}" for result in results))
    return [
        f"Problem {problem.id}: {problem.title}",
        *findings[:_MOST_LISTED],
        *more_lines(len(findings) - _MOST_LISTED),
        outcome,
        "Other problems can now have other numbers. Run the audit again before you use a number.",
    ]
