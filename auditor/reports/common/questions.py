"""What results and numbers of people rest on, in the words that all formats share."""

from __future__ import annotations

from collections.abc import Collection
from typing import NamedTuple

from msgspec.structs import replace

from auditor.analysis.questions import GENERAL_ASSUMPTIONS, list_questions
from auditor.model.control import Key
from auditor.model.question import Question
from auditor.model.report import Report
from auditor.reports.common.words import one_line
from auditor.words import inflect, plural

ALWAYS_ASSUMED = f"Always assumed: {'; '.join(GENERAL_ASSUMPTIONS)}."


class Numbered(NamedTuple):
    """A question with the label that `auditor explain` accepts, such as `Q1`."""

    label: str
    question: Question


def number(report: Report) -> list[Numbered]:
    """Return the questions with their labels. If a caller has removed results, the indexes of the others are wrong, so
    the questions get none."""
    found = list_questions(report)
    if any(index >= len(report.results) for question in found for index in question.results):
        found = [replace(question, results=[]) for question in found]
    return [Numbered(f"Q{position}", question) for position, question in enumerate(found, 1)]


def group_by_result(report: Report) -> dict[Key, list[Numbered]]:
    """Return the questions of each result that has any."""
    groups: dict[Key, list[Numbered]] = {}
    for each in number(report):
        for index in each.question.results:
            groups.setdefault(report.results[index].key, []).append(each)
    return groups


def list_ids(report: Report) -> dict[Key, list[str]]:
    """Return the IDs of the questions of each result that has any."""
    return {key: [one_line(each.question.id) for each in own] for key, own in group_by_result(report).items()}


def count_basis(report: Report, services: Collection[str]) -> tuple[int, int]:
    """Return the number of assumptions, and of confirmations, that these services rest on."""
    names = set(services)
    own = [question for question in list_questions(report) if not names.isdisjoint(question.services)]
    return sum(each.state == "assumed" for each in own), len({it for each in own for it in each.confirmations})


def describe_basis(assumptions: int, confirmations: int) -> str:
    """Return `, if 3 assumptions hold, on 2 statements of management`, without the parts that are zero."""
    condition = f", if {plural(assumptions, 'assumption')} {inflect(assumptions, 'holds', 'hold')}"
    return condition * bool(assumptions) + f", on {count_statements(confirmations)}" * bool(confirmations)


def count_statements(number: int) -> str:
    """Return a number of confirmations as an answer names them: `2 statements of management`."""
    return f"{plural(number, 'statement')} of management"
