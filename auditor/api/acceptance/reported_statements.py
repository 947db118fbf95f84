"""Draft confirmations for a report whose evidence is not available.

Only the evidence shows which questions a token can confirm, and with which actors. The audit has recorded this in
`Question.offered`.
"""

from msgspec.structs import asdict

from auditor.analysis.questions import build_questions
from auditor.analysis.questions.safe_answers import Draft
from auditor.analysis.questions.statements import find_statements
from auditor.model.configuration import ConfirmationSpec
from auditor.model.question import Question
from auditor.model.report import Report
from auditor.policy.confirmations import word_draft


class ReportedStatements:
    """The drafts for the questions of a finished report. Its methods are those of `Confirmations`."""

    def __init__(self, report: Report, max_days: int) -> None:
        self._report, self._max_days = report, max_days
        self._narrower = {each.id: each for own in find_statements(report, max_days).values() for each in own}
        # A finished report lists one question for all of its parts, but each part has its own entry.
        self._questions = {each.id: each for each in (*report.questions, *build_questions(report))} | self._narrower

    def draft_question(self, question: Question) -> list[Draft]:
        """Return the confirmations that settle a question, none if the audit has offered none."""
        if question.state == "confirmed":
            return [each for number in question.confirmations for each in self.draft_renewal(number)]
        other = next((each.text for each in question.answers if each.type != "confirmation"), "")
        entries = (ConfirmationSpec(**asdict(each)) for each in question.offered or () if question.fingerprint)
        drafts = [self._draft(entry, self._questions.get(entry.question, question)) for entry in entries]
        return [
            each._replace(doubt=each.doubt or question.text, alternative=each.alternative or other) for each in drafts
        ]

    def draft_renewal(self, number: int) -> list[Draft]:
        """Return the confirmation that replaces an entry, none if the report lacks its question."""
        line = self._report.confirmations[number]
        if line.is_valid and (question := self._questions.get(line.question)):
            entry = ConfirmationSpec(
                question=line.question, fingerprint=line.fingerprint, bypass_actors=line.bypass_actors
            )
            return [self._draft(entry, question)]
        asked = (each for each in self._report.questions if each.id == line.question and each.state != "confirmed")
        return [draft for each in asked for draft in self.draft_question(each)]

    def spell(self, identity: str) -> set[str]:
        """Return each ID under which auditor.yaml can confirm a question."""
        return {identity}

    def _draft(self, entry: ConfirmationSpec, question: Question) -> Draft:
        days = min(question.max_days, self._max_days)
        return word_draft(entry, question, self._report, days, is_narrower=question.id in self._narrower)
