"""`auditor explain Q1`: print a question, the results that it affects, and its answers."""

from collections.abc import Iterator

from rich.text import Text

from auditor.analysis.questions.identities import shorten_id
from auditor.analysis.saved_commands import list_answers
from auditor.cli import terminal
from auditor.model.question import Question
from auditor.model.record import group_by
from auditor.model.report import Report, Result
from auditor.reports.common import shared
from auditor.reports.common.words import escape_controls, one_line
from auditor.reports.text.lines import EMPTY, Line, unbroken
from auditor.words import and_more, plural, shorten_list

_MOST_CONTROLS = 12


def print_question(report: Report, number: int, note: str) -> None:
    """Print the question with this number, and a note below it."""
    content = list(_describe(report, report.questions[number - 1], number))
    content += [EMPTY, Line(Text(note, "yellow"), keeps_code=True)] if note else []
    terminal.print_lines(content)


def print_references(report: Report, results: list[Result]) -> None:
    """Print the questions that make these results unknown."""
    keys = {result.key for result in results if result.status == "unknown"}
    found = [
        (number, question)
        for number, question in enumerate(report.questions if keys else (), 1)
        if question.state != "assumed" and any(report.results[index].key in keys for index in question.results)
    ]
    if found:
        command = f"{terminal.explain_command()} {shorten_id(one_line(found[0][1].id))}"
        title = Text(f"Questions (for the answers, run `{command}`):")
        rows = [Line(Text.assemble((f"Q{number} ", "yellow"), one_line(each.id)), 2, 2) for number, each in found]
        terminal.print_lines([EMPTY, Line(title, keeps_code=True), *rows])


def _describe(report: Report, question: Question, number: int) -> Iterator[Line]:
    color = "green" if question.state == "confirmed" else "yellow"
    yield Line(
        Text.assemble((f"Q{number} ({question.state}) ", f"bold {color}"), (one_line(question.text), "bold")), 0, 2
    )
    yield unbroken(f"ID: {one_line(question.id)}", 2, "dim")
    if question.at is not None:
        yield Line(Text.assemble("Location: ", (shared.evidence_location(report, question.at), "cyan")), 2, 2)
    for line in (report.confirmations[index] for index in question.confirmations):
        text = f"Confirmed by {line.requested_by} and {line.approved_by} until {line.expires}: {line.reason}"
        yield Line(Text(one_line(text)), 2, 2)
    if question.services:
        names = shorten_list([one_line(name) for name in question.services])
        yield Line(Text(f"The number of people depends on it for: {names}"), 2, 2)
    yield from (EMPTY, Line(Text("Answers, best first" if question.answers[1:] else "Answer", "bold")))
    for position, answer in enumerate(list_answers(question, report.saved_as), 1):
        yield Line(Text.assemble((f"{position}. ", "bold green"), one_line(answer.text)), 2, 3, keeps_code=True)
        yield from (unbroken(line, 5, "green") for line in escape_controls(answer.example).splitlines())
    if not question.answers:
        yield Line(Text("Remove the cause that the question states."), 2)
    yield from _list_results([report.results[index] for index in question.results])


def _list_results(results: list[Result]) -> Iterator[Line]:
    by_control = list(group_by(results, lambda result: result.control).items())
    if by_control:
        yield from (EMPTY, Line(Text(f"Affects {plural(len(results), 'result')}", "bold")))
    for control, same in by_control[:_MOST_CONTROLS]:
        subjects = list(dict.fromkeys(one_line(result.subject) for result in same))
        yield Line(Text.assemble(f"{one_line(control)}  ", (shorten_list(subjects, 1), "dim")), 2, 2)
    if others := by_control[_MOST_CONTROLS:]:
        yield Line(Text(f"{and_more(len(others), '')} controls. The JSON report lists all results."), 2)
