"""Build the questions of a report: one for each cause of an unknown result, and one for each assumption.

They are derived only from other fields of the report.

A gap or an assumption names its question with a `Topic`: a stable ID, what is known about the subject, and the answers.
Gaps without a topic are one question if they have the same reason and location. Its ID consists of the path and the
kind of one of them. If that is ambiguous, the code follows, and then a hash of the values.

1. Collectors and resolvers yield gaps and assumptions. In `auditor/collect/resolve/services`, each one needs a topic.
2. This package groups them by ID, and connects them with the results that they affect.
3. `auditor/policy/confirmations` compares their fingerprints with those in `auditor.yaml`, and sets `confirmed_by`.
   With `confirm_assumptions`, it makes a passed number of people unknown. It then joins the open questions that one
   answer settles (`Topic.part_of`). Each part keeps its own confirmation.

If a team confirms all open questions of a service, its number of people gets a ✓. The list must therefore be complete,
which tests with random permissions check.

GitHub hides the bypass list of a ruleset from a read-only token, so a nightly audit has a question about it. An
administrator's audit reads the list, and prints a confirmation. The nightly audit must compute the same fingerprint, so
the fingerprint covers only what every token can read. If someone adds a team to the hidden list, the confirmation may
not end. Start in `auditor/policy/rule_questions.py` for rules, and in `hidden_settings` for other settings.

IDs and fingerprints depend on codes and values. Reasons are only compared with others of the same run, for equality.
"""

from msgspec.structs import replace

from auditor.analysis.questions.assumptions import list_assumed
from auditor.analysis.questions.doubts import Doubt, combine
from auditor.analysis.questions.unknown_results import list_open
from auditor.model.control import SEVERITIES
from auditor.model.question import CONCERNS, Question
from auditor.model.record import group_by
from auditor.model.report import Report, Result

GENERAL_ASSUMPTIONS = (
    "administrators do not change the rules",
    "accounts are not compromised",
    "third-party packages and base images are what they claim to be",
    "no new workflow or tag named like a branch avoids a review",
    "Copilot Auto-approval (unreadable) is off unless a merge shows it",
)
"""What every number of people assumes. These are no questions, and a service does not count them."""


def list_questions(report: Report) -> list[Question]:
    """Return the questions of a report. `Q1` is the first."""
    return report.questions


def build_questions(report: Report) -> list[Question]:
    """Return the open questions and then the assumptions, each with the most important first."""
    doubts = _group_doubts(report)
    return sorted(map(combine, doubts.values()), key=lambda question: _rank(question, doubts[question.id], report))


def _group_doubts(report: Report) -> dict[str, list[Doubt]]:
    return group_by((each for each in list_doubts(report) if each.concern != "general"), lambda each: each.topic.id)


def list_general(report: Report) -> list[Question]:
    """Return the assumptions that GENERAL_ASSUMPTIONS states. A report omits them, but a confirmation can name one."""
    return [combine([doubt]) for doubt in list_assumed(report) if doubt.concern == "general"]


def list_doubts(report: Report) -> list[Doubt]:
    """Return everything that raises a question. Those with the same topic ID are one question."""
    return [*list_open(report), *list_assumed(report)]


def with_results(report: Report, results: list[Result]) -> Report:
    """Return a report with some of its results, or with another order. Its questions keep their numbers."""
    indexes = {result.key: index for index, result in enumerate(results)}

    def move(former: list[int]) -> list[int]:
        return [indexes[key] for key in (report.results[index].key for index in former) if key in indexes]

    questions = [replace(each, results=sorted(move(each.results))) for each in report.questions]
    table = report.readiness and report.readiness.with_cells(lambda cell: replace(cell, results=move(cell.results)))
    return replace(report, results=results, questions=questions, readiness=table)


def _rank(question: Question, doubts: list[Doubt], report: Report) -> tuple[bool, bool, bool, int, int, int, str]:
    """Sort questions that affect results first: those about the number of people, then by concern, severity and number."""
    results = [report.results[index] for index in question.results]
    controls = {result.control for result in results if result.enforced}
    severity = max((SEVERITIES.index(report.controls[name].severity) for name in controls), default=-1)
    is_settled = question.state != "open"
    concern = min(CONCERNS.index(doubt.concern) for doubt in doubts) if is_settled else 0
    return is_settled, not results, not question.services, concern, -severity, -len(results), question.id
