"""The visible part of an audit: who can change production, and the four parts of the terminal's first screen."""

from itertools import product

from auditor.analysis.questions import accepted_bypasses
from auditor.model.report import Report
from auditor.reports.common import (
    assumptions,
    change_answer,
    changes,
    headings,
    no_production,
    services,
    unread,
    view,
    who,
)
from auditor.reports.common.answer import answer, totals
from auditor.reports.common.baseline import list_notices
from auditor.reports.common.priorities import FIRST, Commands, find_next, select_shown
from auditor.reports.common.problems import Problem
from auditor.reports.common.words import format_time
from auditor.reports.markdown import readiness
from auditor.reports.markdown.diagram import diagram
from auditor.reports.markdown.escaping import code, code_block
from auditor.reports.markdown.page import (
    MOST_LINES,
    SIGNS,
    Shown,
    fix_lines,
    is_whole,
    linked_location,
    list_item,
    paragraphs,
    prose,
    quote,
    with_breaks,
)
from auditor.words import and_more, shorten_list

_MOST_SERVICES = 5
_MOST_UNREAD = 5


def head(report: Report, problems: list[Problem]) -> tuple[str, Shown]:
    """Return at most `MOST_LINES` lines, and the texts that the details need not repeat."""
    found, rows = answer(report), services.rows(report)
    entries = select_shown(report, problems)
    scope = f"{prose(view.audited_name(report))}, {prose(format_time(report.as_of))}"
    opening = [
        [f"## auditor: {SIGNS[found.status or 'not_applicable']} {prose(found.headline)}"],
        with_breaks(
            [prose(found.detail), f"{scope}: {' · '.join(totals(report).parts)}", _news(report), *list_notices(report)]
        ),
        *_no_production(report),
        [f"### Services: {prose(headings.describe_services(report))}"],
        *readiness.summary(report, rows),
    ]
    worst = rows[0] if rows and rows[0].service.paths else None
    path = worst.service.paths[0] if worst is not None else None
    people = change_answer.describe_people(path)
    if worst and path and (bypass := worst.result.accepted_bypass) and path.least >= bypass.people:
        people = accepted_bypasses.describe_number(bypass)  # the token cannot read the path of the bypass
    picture = diagram([(worst.name, people, worst.service, path)]) if worst else []
    title = f"### Problems: {headings.describe_problems(report, problems)}"
    closing = _closing(report, problems)
    for drawn, detailed in product((picture, []), range(FIRST, -1, -1)):
        items = [line for n, each in enumerate(entries, 1) for line in _item(report, each, n, n <= detailed)]
        lines = paragraphs([*opening, drawn, with_breaks([_name_people(rows)]), [title, *items], closing])
        if len(lines) <= MOST_LINES:
            break
    shown: Shown = {(each.number, each.example) for each in entries[:detailed] if fix_lines("", each.example)[1]}
    return "\n".join(lines), shown | {
        (each.number, each.fix) for each in entries if is_whole(f"{each.fix} {each.effect}")
    }


def _closing(report: Report, problems: list[Problem]) -> list[str]:
    """Return what was not read, and the next command."""
    entries = unread.list_unread(report)
    names = shorten_list([prose(unread.describe(entry)) for entry in entries], _MOST_UNREAD) or "nothing"
    return with_breaks(
        [f"**Not read:** {names}", f"**Next:** {code(find_next(report, problems, entries, Commands.of(report)))}"]
    )


def _news(report: Report) -> str:
    """Return what changed since the previous run. Empty if there is none."""
    comparison = changes.since_previous_run(report)
    if comparison is None:
        return ""
    return f"**Since {prose(changes.previous_run(comparison))}:** {prose(changes.headlines(comparison)[0])}."


def _no_production(report: Report) -> list[list[str]]:
    """Return what to add to `auditor.yaml` if no production environment was found."""
    if report.no_production is None:
        return []
    sentence = f"**{prose(no_production.sentence(report))}** {prose(no_production.label(report))}"
    return [[sentence, *code_block(no_production.example(report)).split("\n")]]


def _name_people(rows: list[services.Row]) -> str:
    """Return who can change the first services that need too few people, on one line."""
    texts = []
    for row in rows[:_MOST_SERVICES]:
        if row.service.paths and not row.is_met and (people := who.describe(row.service.paths[0])):
            text = assumptions.add_condition(f"Can be changed by {people}.", row.result.assumed_jobs or ())
            texts.append(f"{SIGNS[row.result.status]} {quote(row.name)}: {prose(text)}")
    return " ".join(texts)


def _item(report: Report, entry: Problem, position: int, detailed: bool) -> list[str]:
    """Return an entry with its location and its fix. Only a detailed one has the text to paste."""
    where = linked_location(report, entry.finding.at, entry.finding.object_id) + and_more(len(entry.other_places))
    fix, example = fix_lines(f"{entry.fix} {entry.effect}", entry.example if detailed else "")
    name = "" if entry.number == position else f"Problem {entry.number}: "  # Markdown numbers a list itself
    return list_item(position, [f"**{name}{prose(entry.message)}** ({entry.severity})", where, fix], example)
