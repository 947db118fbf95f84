"""`auditor explain NUMBER`: print a problem on two screens, or with `-v` completely."""

from collections.abc import Iterator, Sequence

import click
from msgspec import UnsetType
from rich.text import Text

from auditor.analysis.saved_commands import format_options
from auditor.cli import common, terminal
from auditor.model.evidence import ProductionFacts
from auditor.model.ids import prefixes
from auditor.model.report import Report, Result
from auditor.model.run import SavedAs
from auditor.reports.common.problems import Problem
from auditor.reports.text import fixes, limits, lines
from auditor.reports.text.fitting import height
from auditor.reports.text.fixes import Section, Topic
from auditor.reports.text.lines import EMPTY, Line, unbroken
from auditor.words import join_words, plural
lazy from auditor.cli.explain.production_reasons import describe_jobs

ROWS = 80
"""Two screens with the 40 rows of an audit's first screen."""
_ROWS_FOR_NOTES = 4
"""For the note that the audit is reused, and for the one that names what is left out."""
_NAMES = {
    Topic.ASSUMPTIONS: "the assumptions",
    Topic.EXAMPLE: "the text to paste",
    Topic.PLAN: "the steps of the plan",
    Topic.FURTHER_FIXES: "the fixes for other findings",
    Topic.REQUIREMENT: "the requirement",
    Topic.PRODUCTION: "why the jobs count as production",
}


def print_problem(report: Report, problem: Problem, production: ProductionFacts | None) -> None:
    """Print a problem, and the commands that accept it."""
    with terminal.console() as console:
        width = lines.width_of(console)
        sections = [
            *fixes.explanation(report, problem, width),
            Section(Topic.ASSUMPTIONS, limits.assumed_steps(report, problem.results)),
            Section(Topic.PRODUCTION, describe_production(production, problem.results)),
        ]
        acceptance = _describe_acceptance(problem.id, report.saved_as)
        if common.setting("verbose"):
            content = [line for section in sections for line in section.lines]
        else:
            content = list(_shorten(sections, width, ROWS - _ROWS_FOR_NOTES - height(acceptance, width)))
        lines.show([*content, *acceptance], console, width)


def describe_production(production: ProductionFacts | None, results: Sequence[Result]) -> list[Line]:
    """Return why the jobs of some results count as production."""
    if production is None:
        return []
    jobs = (next((name for name in prefixes(each.subject) if name in production.job), "") for each in results)
    if not (identities := list(filter(None, dict.fromkeys(jobs)))):
        return []
    return describe_jobs(production, identities)


def _shorten(sections: Sequence[Section], width: int, rows: int) -> Iterator[Line]:
    """Yield the most important sections that fit, and name the others. No section is cut, because half of a command or
    of a text to paste can do harm. The first fix is always shown."""
    shown = {0}
    rows -= height(sections[0].lines, width)
    full_topics: set[Topic] = set()
    hidden_edits: set[int] = set()
    for index, section in sorted(enumerate(sections), key=lambda item: item[1].topic)[1:]:
        is_wanted = section.topic not in full_topics and section.edit not in hidden_edits
        if is_wanted and (size := height(section.lines, width)) <= max(rows, 0):
            shown.add(index)
            rows -= size
            continue
        full_topics.add(section.topic)  # so that a list has no holes
        if section.topic == Topic.FIX:
            hidden_edits.add(section.edit)
    for index in sorted(shown):
        yield from sections[index].lines
    if hidden := [section for index, section in enumerate(sections) if index not in shown and section.lines]:
        text = f"Not shown: {_name_sections(hidden)}. To see everything, add -v."
        yield from (EMPTY, Line(Text(text, "yellow"), 0, 2))


def _name_sections(sections: Sequence[Section]) -> str:
    topics = [section.topic for section in sections]
    names = []
    for topic in sorted(set(topics)):
        if topic == Topic.FIX:
            names.append(plural(topics.count(topic), "more fix", "more fixes"))
        elif topic == Topic.FINDING:
            names.append(f"the details of {plural(topics.count(topic), 'finding')}")
        else:
            names.append(_NAMES[topic])
    return join_words(names)


def _describe_acceptance(identity: str, saved: SavedAs | UnsetType) -> list[Line]:
    """Return the commands that accept a problem. They contain its ID, because numbers change."""
    arguments = click.get_current_context().params
    if arguments["demo"]:
        where, target = "a problem of your own audit", "NUMBER"
    elif arguments["document"]:
        where, target = "this problem, in the folder of the audit", identity
    else:
        where, target = "this problem", identity + terminal.explain_command().removeprefix("auditor explain")
    waived = f"{target} {format_options(saved)}" if saved else target
    return [
        EMPTY,
        unbroken(f"To accept {where}, run one of these commands:", 0),
        unbroken(f"auditor baseline --problem {target}", 2),
        unbroken(f"auditor waive {waived} --reason TODO --requested-by TODO --approved-by TODO", 2),
    ]
