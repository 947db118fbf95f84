"""The problems of the HTML report, each with its fixes, controls and locations."""

from typing import NamedTuple

from auditor.analysis import saved_commands
from auditor.analysis.questions.commands import TERMS
from auditor.model.control import Key
from auditor.model.record import group_by
from auditor.model.report import Report, Result
from auditor.reports.common import outline, priorities, repeated, shared
from auditor.reports.common.problems import Problem, count_problems, select_due
from auditor.reports.html import pages
from auditor.words import plural

MOST_FIXES = 5
"""Number of problems that the page always lists."""
MOST_PLACES = 5
"""Number of results of a control that a fix links to."""
MOST_LINES = 8
"""Number of lines of a text to paste above which it is folded."""


class Fix(NamedTuple):
    """An edit with what the page shows of it."""

    edit: Problem
    source: pages.FindingGroup
    example: str
    is_long: bool
    controls: list[tuple[str, list[tuple[Result, str, str]], int]]
    """Each control: its ID, its first results with their anchors and locations, and the number of the others."""


class Problems(NamedTuple):
    """The problems of a page."""

    shown: list[Problem]
    first: set[int]
    """Numbers of the problems that are open."""
    more: list[Problem]
    """Problems that are loaded on demand."""
    total: int
    of_result: dict[Key, Problem]
    repeats: dict[int, str]
    """Number of a problem -> sentence about the other repositories that have its first finding."""

    @property
    def more_title(self) -> str:
        """Return `33 more problems and 6 as advice`, so that the numbers add up to `total`."""
        count = count_problems(self.more)
        advice = len(self.more) - count
        if not count:
            return f"{plural(advice, 'problem')} as advice"
        return plural(count, "more problem") + (f" and {advice:,} as advice" if advice else "")


def arrange(report: Report, ranked: list[Problem]) -> Problems:
    """Return the problems in their order, after regressions. The visible ones extend to the last that is critical or
    a step of a plan, within the rows of a table. The others are loaded on demand.
    They include those that repeat a finding in many repositories, because the view of a service needs its own."""
    problems = select_due(report, ranked)
    outlines = outline.outline(report, problems)
    listed = [each.problem for each in outlines]
    distinct = {each.number for each in listed}
    first = {each.number for each in priorities.select_shown(report, listed)}
    listed.sort(key=lambda problem: problem.number not in first)
    entries = [problem for problem in listed[: pages.ROWS] if problem.enforced]
    needed = (n for n, each in enumerate(entries, 1) if n <= MOST_FIXES or each.effect or each.severity == "critical")
    visible = max(needed, default=0)
    return Problems(
        shown=listed[:visible],
        first=first,
        more=[*listed[visible:], *(each for each in problems if each.number not in distinct)],
        repeats={each.problem.number: _describe_repeats(report, each) for each in outlines},
        total=count_problems(problems),
        of_result={result.key: problem for problem in problems for result in problem.results},
    )


def _describe_repeats(report: Report, listed: outline.Outline) -> str:
    edit, controls = listed.edits[0]
    same = controls[edit.result.control][0]
    return repeated.describe(report, same) if repeated.is_widespread(report, same) else ""


def format_waive(report: Report, problem: Problem) -> str:
    """Return the command that waives a problem. It contains the ID, because numbers change."""
    if report.saved_as:
        return saved_commands.format_waive(report.saved_as, problem.id)
    return f"auditor waive {problem.id} {TERMS}"


def describe(report: Report, edit: Problem) -> Fix:
    """Return what the page shows of an edit."""
    example = edit.example.strip("\n")
    source = pages.locate(report, edit.result, edit.finding)

    def locate(result: Result) -> tuple[Result, str, str]:
        place = shared.location(report, result.findings[0]) if result.findings else ""
        return result, pages.anchor(result), "" if place == source.place else place

    return Fix(
        edit=edit,
        source=source,
        example=example,
        is_long=example.count("\n") >= MOST_LINES,
        controls=[
            (name, list(map(locate, results[:MOST_PLACES])), len(results[MOST_PLACES:]))
            for name, results in group_by(edit.results, lambda result: result.control).items()
        ],
    )
