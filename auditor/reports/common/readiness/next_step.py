"""Find the one step that improves the marks of the most services."""

from collections import defaultdict
from collections.abc import Sequence
from typing import NamedTuple

from auditor.model.readiness import Readiness, ReadinessCell
from auditor.model.report import Report, Result
from auditor.reports.common.problem_parts import split_sentences
from auditor.reports.common.problems import Problem
from auditor.reports.common.shared import location


class NextStep(NamedTuple):
    """The fix of a problem, or how to provide missing evidence."""

    family: str
    services: int
    """Number of services that it helps."""
    text: str
    problem: int = 0
    """Number of the problem. 0 for missing evidence."""


def find_next_step(report: Report, table: Readiness, problems: Sequence[Problem]) -> NextStep | None:
    """Return the step for the most services, None if there is none. Among equal steps, one for a ✕ comes first, and then
    the most severe problem. A step is not offered while it would block the releases of one of its services."""
    by_key = {result.key: each for each in problems if each.enforced for result in each.results}
    helped: dict[NextStep, set[str]] = defaultdict(set)
    crossed: dict[NextStep, set[str]] = defaultdict(set)
    steps: dict[int, NextStep] = {}
    early: set[int] = set()
    services = [row for row in table.shown if row.kind == "service"]
    for row in [row for row in services if not row.assumed] or services:
        for family, cell in row.prerequisites.items():
            if family in table.postponed or cell.mark not in ("fail", "partial", "unknown"):
                continue
            found = [NextStep(family, 0, split_sentences(cell.next_step)[0])] if cell.next_step else []
            results = [report.results[index] for index in cell.results]
            for problem in filter(None, (by_key.get(result.key) for result in results)):
                early.update([problem.number] if _must_wait(report, problem, cell, results) else ())
                if problem.severity != "low":
                    if problem.number not in steps:
                        steps[problem.number] = NextStep(family, 0, _describe(report, problem), problem.number)
                    found.append(steps[problem.number])
            for step in found:
                helped[step].add(row.name)
                crossed[step].update([row.name] if cell.mark == "fail" else ())
    best = min(
        (step for step in helped if step.problem not in early),
        key=lambda it: (-len(helped[it]), -len(crossed[it]), not it.problem, it.problem),
        default=None,
    )
    return best and best._replace(services=len(helped[best]))


def _must_wait(report: Report, problem: Problem, cell: ReadinessCell, results: Sequence[Result]) -> bool:
    """Return whether the first edit of a problem needs an earlier fix that a service lacks, or may lack."""
    earlier = report.controls[problem.result.control].fix_after or ()
    parts = (part for name in earlier if name in report.controls for part in report.controls[name].essential or ())
    return any(cell.parts.get(part) == "unread" for part in parts) or needs_earlier_fix(report, problem.result, results)


def needs_earlier_fix(report: Report, result: Result, results: Sequence[Result]) -> bool:
    """Return whether the fix of a result would block releases until one of the other results is fixed."""
    earlier = report.controls[result.control].fix_after or ()
    return bool(earlier) and any(each.control in earlier and each.status in ("fail", "unknown") for each in results)


def _describe(report: Report, problem: Problem) -> str:
    """Return the first sentence of a fix, after the name of its file."""
    source = report.sources.get(problem.finding.at.source)
    place = location(report, problem.finding).rpartition("/")[2] if source and source.kind == "file" else ""
    return f"{place}: " * bool(place) + split_sentences(problem.fix)[0]
