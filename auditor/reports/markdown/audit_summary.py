"""The visible part of an audit: the table of services, who can change production, and the first fixes."""

from itertools import product

from auditor.analysis.questions import accepted_bypasses
from auditor.model.report import Report
from auditor.reports.common import assumptions, change_answer, changes, no_production, regressions, services, view, who
from auditor.reports.common.answer import answer, totals
from auditor.reports.common.baseline import list_notices
from auditor.reports.common.priorities import FIRST, also_critical, list_saved_commands
from auditor.reports.common.problems import Problem, count_problems
from auditor.reports.common.words import format_time
from auditor.reports.markdown import questions, readiness
from auditor.reports.markdown.diagram import diagram
from auditor.reports.markdown.escaping import code_block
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
from auditor.words import plural, shorten_list

_MOST_SERVICES = 5
_MOST_CRITICAL = 3


def head(report: Report, problems: list[Problem]) -> tuple[str, Shown]:
    """Return at most `MOST_LINES` lines, and the texts that the details need not repeat."""
    found, rows = answer(report), services.rows(report)
    entries = [problem for problem in problems if problem.enforced]
    counted = plural(count, "problem") if (count := count_problems(problems)) else ""
    counts = [regressions.count(report), counted, *totals(report).parts, f"exit code {report.exit_code}"]
    numbers = " · ".join(filter(None, counts))
    scope = f"{prose(view.audited_name(report))}, {prose(format_time(report.as_of))}"
    opening = [
        [f"## auditor: {SIGNS[found.status or 'not_applicable']} {prose(found.headline)}"],
        with_breaks([prose(found.detail), f"{scope}: {numbers}", _news(report), *list_notices(report)]),
        *_no_production(report),
        *readiness.summary(report, rows),
    ]
    worst = rows[0] if rows and rows[0].service.paths else None
    path = worst.service.paths[0] if worst is not None else None
    people = change_answer.describe_people(path)
    if worst and path and (bypass := worst.result.accepted_bypass) and path.least >= bypass.people:
        people = accepted_bypasses.describe_number(bypass)  # the token cannot read the path of the bypass
    picture = diagram([(worst.name, people, worst.service, path)]) if worst else []
    (whole, in_whole), (short, in_short) = questions.summary(report, rows)
    limits = _limits(report)
    versions = [with_breaks([*whole, *limits]), with_breaks([" ".join([*short, *limits]).strip()])]
    first: Shown = {(each.number, each.fix) for each in entries[:FIRST] if is_whole(f"{each.fix} {each.effect}")}
    closing = _saved_commands(report, problems)
    choices = product((picture, []), range(FIRST, -1, -1), zip(versions, (in_whole, in_short), strict=True))
    for drawn, detailed, (asked, shown) in choices:
        middle = [drawn, with_breaks([_name_people(rows), *map(str.rstrip, asked)])]
        items = [line for entry in entries[:FIRST] for line in _item(report, entry, entry.number <= detailed)]
        fixes = [["### Fix first", *items], _completing(entries), _further(entries)] if entries else []
        if len(lines := paragraphs([*opening, *middle, *fixes, closing])) <= MOST_LINES:
            examples: Shown = {
                (each.number, each.example) for each in entries[:detailed] if fix_lines("", each.example)[1]
            }
            return "\n".join(lines), shown | first | examples
    return "\n".join(paragraphs([*opening, versions[-1], *fixes, closing])), in_short | first


def _saved_commands(report: Report, problems: list[Problem]) -> list[str]:
    """Return the commands for a saved audit."""
    instruction, commands = list_saved_commands(report, problems)
    return [instruction, *code_block("\n".join(commands), "sh").split("\n")] if commands else []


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


def _limits(report: Report) -> list[str]:
    """Return the controls that do not apply to other systems, and the products that are not supported."""
    texts = [f"Not evaluated: {systems}."] if (systems := assumptions.describe_job_controls(report)) else []
    texts += [f"Not supported: {view.describe_unsupported(report)}."] if report.unsupported else []
    return [" ".join(map(prose, texts))] if texts else []


def _item(report: Report, entry: Problem, detailed: bool) -> list[str]:
    """Return an entry with its location and its fix. Only a detailed one has the text to paste."""
    count = f", {plural(len(entry.results), 'finding')}" if len(entry.results) > 1 else ""
    where = linked_location(report, entry.finding.at, entry.finding.object_id)
    fix, example = fix_lines(f"{entry.fix} {entry.effect}", entry.example if detailed else "")
    lines = [f"**{prose(entry.title)}** ({entry.severity}{count})", f"{where}: {prose(entry.finding.message)}", fix]
    return list_item(entry.number, lines, example)


def _completing(entries: list[Problem]) -> list[str]:
    """Return the later fixes that the effects of the first ones refer to by number, on one line."""
    planned = {entry.result.container for entry in entries[:FIRST] if entry.effect}
    later = [entry for entry in entries[FIRST:] if entry.effect and entry.result.container in planned]
    texts = [f"**Fix {entry.number}:** {prose(entry.title)}. {prose(entry.fix)}" for entry in later[:FIRST]]
    return [" ".join(texts)] if texts else []


def _further(entries: list[Problem]) -> list[str]:
    """Return the other critical entries, or else the number of all others."""
    if critical := also_critical(entries):
        titles = [f"{prose(one.title)} (problem {one.number})" for one in critical]
        return [f"**Also critical:** {shorten_list(titles, _MOST_CRITICAL, '; ')}."]
    return [f"The details have {plural(len(entries) - FIRST, 'more problem')}."] * (len(entries) > FIRST)
