"""A problem with its source line and its whole fix."""

from collections.abc import Iterator
from enum import IntEnum, auto
from typing import NamedTuple

from rich.cells import cell_len
from rich.text import Text

from auditor.model.record import group_by
from auditor.model.report import Report
from auditor.readers.text.images import shorten_digests
from auditor.reports.common import outline, shared, view
from auditor.reports.common.problems import Problem
from auditor.reports.common.words import escape_controls, one_line
from auditor.reports.text import finding, snippet
from auditor.reports.text.lines import EMPTY, Line, as_printed, lay_out, unbroken
from auditor.words import plural


class Topic(IntEnum):
    """What a section of an explanation contains, the most important first."""

    FIX = auto()
    ASSUMPTIONS = auto()
    EXAMPLE = auto()
    FURTHER_FIXES = auto()
    PLAN = auto()
    REQUIREMENT = auto()
    PRODUCTION = auto()
    FINDING = auto()


class Section(NamedTuple):
    """Lines of an explanation that are shown or left out together."""

    topic: Topic
    lines: list[Line]
    edit: int = 0
    """Number of the edit that the section is about. 0 for the whole problem."""


def explanation(report: Report, problem: Problem, width: int) -> Iterator[Section]:
    """Yield each edit of a problem with its controls and locations, and its steps in the plan of the service."""
    from auditor.reports.text.service_plan import describe_steps

    for number, edit in enumerate(problem.parts or [problem], 1):
        heading = [title(problem, one_line(problem.title))] if number == 1 else []
        if problem.parts:
            heading += [
                EMPTY,
                Line(Text(f"Fix {number} of {len(problem.parts)}: {one_line(edit.title)}", "bold"), 0, 2),
            ]
        yield Section(Topic.FIX, [*heading, *_describe_fix(report, edit, width)], number)
        yield Section(Topic.EXAMPLE, _example(edit), number)
        control = report.controls[edit.result.control]
        requirement = Text.assemble(("Requirement: ", "bold"), one_line(control.summary or control.title))
        yield Section(Topic.REQUIREMENT, [EMPTY, Line(requirement, 0, 2)], number)
        yield from (Section(Topic.FINDING, lines, number) for lines in _describe_findings(report, edit, width))
        if others := outline.take_further_fixes(report, edit, edit.result, set()):
            yield Section(Topic.FURTHER_FIXES, [EMPTY, *finding.fix(others)], number)
    yield Section(Topic.PLAN, list(describe_steps(report, problem.service, problem.steps)))


def _describe_fix(report: Report, entry: Problem, width: int) -> Iterator[Line]:
    """Yield the source line of an entry, and its whole fix."""
    yield from snippet.location(report, entry.finding, width)
    yield from snippet.quote(report, entry.finding, width, message(entry))
    yield from _fix(entry, entry.fix, width, entry.effect)


def _describe_findings(report: Report, entry: Problem, width: int) -> Iterator[list[Line]]:
    """Yield the lines of each finding that an entry resolves. A heading belongs to the first finding below it."""
    lines = [EMPTY, Line(Text(f"This fix resolves {plural(len(entry.results), 'finding')}:", "bold"))]
    shown_excerpts: finding.ShownExcerpts = set()
    for name, results in group_by(entry.results, lambda result: result.control).items():
        label = (f"{finding.label(report, results[0])}  ", "bold red")
        headline = view.headline(report, results)
        lines += [EMPTY, Line(Text.assemble(label, headline, (f"  {name}", "dim")), 0, 2)]
        for result in view.merge_duplicates(results):
            lines += finding.condition(report, [result], headline)
            if (
                len(entry.results) == 1
                and result.findings == [entry.finding]
                and shared.is_live(report, entry.finding.at)
            ):
                lines += finding.recorded_response(report, result, width)  # the message and the command are above
            else:
                lines += finding.findings(report, result, shown_excerpts, width, [one_line(result.subject)])
            yield lines
            lines = []


def title(entry: Problem, text: str) -> Line:
    """Return a title after the number of the problem."""
    number = f"{entry.number} "
    return Line(Text.assemble((number, "bold red"), (shorten_digests(text), "bold")), 0, len(number))


def instruction(entry: Problem, fix: str) -> Line:
    """Return a fix, aligned with the source line above it."""
    text = Text.assemble(("= ", "bold green"), one_line(fix))
    return Line(text, snippet.gutter(entry.finding) + 1, 2, keeps_code=True)


def message(entry: Problem) -> str:
    """Return the message of the finding, unless the title contains it."""
    text = one_line(entry.finding.message)
    return "" if text.removesuffix(".") in one_line(entry.title) else shorten_digests(text)


def _example(entry: Problem) -> list[Line]:
    """Return the text to paste."""
    source = escape_controls(entry.example).strip("\n").expandtabs(4)
    return [unbroken(line, snippet.gutter(entry.finding) + 5, "green") for line in source.split("\n") if source]


def _fix(entry: Problem, fix: str, width: int, effect: str = "") -> list[Line]:
    """Return a fix, and its effect below it. The ID of the control is added if the last row has room for it."""
    indent = snippet.gutter(entry.finding) + 1
    lines = [instruction(entry, fix)]
    *rows, last = lay_out(lines + [Line(Text(one_line(effect), "green"), indent + 2)] * bool(effect), width)
    if (space := width - last.cell_len - cell_len(control := one_line(entry.result.control))) >= 2:
        last.append(" " * space).append(control, "dim")
    return as_printed([*rows, last])
