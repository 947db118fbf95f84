"""What results and numbers of people rest on, in the words that all formats share."""

from collections.abc import Collection
from typing import NamedTuple

from msgspec.structs import replace

from auditor.analysis.postponed import find_omitted_controls, omit_results
from auditor.analysis.questions import GENERAL_ASSUMPTIONS
from auditor.analysis.questions.identities import shorten_id
from auditor.model.control import Key
from auditor.model.question import Question
from auditor.model.report import Report
from auditor.reports.common.words import one_line
from auditor.words import inflect, join_words, plural

ALWAYS_ASSUMED = f"Always assumed: {'; '.join(GENERAL_ASSUMPTIONS)}."


class Numbered(NamedTuple):
    """A question with the label that `auditor explain` accepts, such as `Q1`."""

    label: str
    question: Question

    @property
    def short_id(self) -> str:
        """Return the name for printed commands. Unlike the label, it is the same in every run and with every token."""
        return shorten_id(one_line(self.question.id))


def number(report: Report) -> list[Numbered]:
    """Return the questions with their labels. If a caller has removed results, the indexes of the others are wrong, so
    the questions get none."""
    found = report.questions
    if any(index >= len(report.results) for question in found for index in question.results):
        found = [replace(question, results=[]) for question in found]
    return [Numbered(f"Q{position}", question) for position, question in enumerate(found, 1)]


def list_due(report: Report) -> list[Numbered]:
    """Return the questions without those that only affect postponed prerequisites. They keep their labels."""
    omitted = find_omitted_controls(report)
    found = ((label, omit_results(report, question, omitted)) for label, question in number(report))
    return [Numbered(label, question) for label, question in found if question is not None]


def list_open(report: Report) -> list[Question]:
    """Return the open questions that all formats count."""
    return [question for _, question in list_due(report) if question.state == "open"]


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
    own = [question for question in report.questions if not names.isdisjoint(question.services)]
    return sum(each.state == "assumed" for each in own), len({it for each in own for it in each.confirmations})


def describe_basis(assumptions: int, confirmations: int) -> str:
    """Return `, if 3 assumptions hold, on 2 statements of management`, without the parts that are zero."""
    condition = f", if {plural(assumptions, 'assumption')} {inflect(assumptions, 'holds', 'hold')}"
    return condition * bool(assumptions) + f", on {count_statements(confirmations)}" * bool(confirmations)


def state_basis(assumptions: int, confirmations: int, *, for_assessor: bool = False) -> str:
    """Return `This relies on 2 confirmations and 3 assumptions.` Empty if both numbers are zero."""
    confirmed = count_statements(confirmations) if for_assessor else plural(confirmations, "confirmation")
    parts = [confirmed] * bool(confirmations) + [plural(assumptions, "assumption")] * bool(assumptions)
    return f"This relies on {join_words(parts)}." if parts else ""


def count_statements(number: int) -> str:
    """Return a number of confirmations as an answer names them: `2 statements of management`."""
    return f"{plural(number, 'statement')} of management"
