"""Prepare the confirmations that `auditor confirm` shows to two people, and then writes to auditor.yaml.

A *confirmation* records that two people checked the answer to a *question*, which is a cause of an unknown result or an
assumption. A `Draft` is a confirmation without the names of these people. It has the sentence that they attest, such
as "We have checked that …", and the number of days that it can last.

There are drafts for three cases:

- A question of the report. It can consist of several *parts*, each with its own confirmation. It can also have
  *statements*: single settings that could not be read, and that together settle it.
- An existing confirmation that needs renewal.
- Settings that this audit has read, but that audits with other tokens cannot read.
"""

from collections.abc import Mapping, Sequence
from itertools import chain

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.questions.accepted_bypasses import is_upper_bound
from auditor.analysis.questions.doubts import MAX_DAYS_IF_HIDDEN
from auditor.analysis.questions.hidden_settings import is_about_hidden_settings
from auditor.analysis.questions.safe_answers import Draft, describe_check, find_safe_answer
from auditor.model.configuration import ConfirmationSpec
from auditor.model.question import Question
from auditor.model.report import ConfirmationLine, Report
from auditor.policy.confirmations.questions import ConfirmableQuestions
from auditor.policy.confirmations.states import ConfirmationStates
from auditor.words import capitalize

_WHO_RELIES_ON_IT = " Tokens that cannot read these settings, or past bypasses, rely on this."
_OTHER_ACTORS = "Remove the other actors from the list, or add them to `scope.bypass_actors` in auditor.yaml."


class Drafts:
    """Drafts confirmations for the finished report of one audit."""

    def __init__(
        self, questions: ConfirmableQuestions, states: ConfirmationStates, groups: Mapping[str, Sequence[Question]]
    ) -> None:
        """`groups` contains the parts of each question in the report, by its ID."""
        self._questions = questions
        self._states = states
        self._groups = groups
        self._days_if_hidden = min(questions.max_days, MAX_DAYS_IF_HIDDEN)  # such a subject can change unnoticed

    def draft_question(self, question: Question) -> list[Draft]:
        """Return the confirmations that settle a question, none if it cannot be confirmed. For a question that is
        already confirmed, return their renewals."""
        drafts: list[Draft] = []
        if question.confirmation is not UNSET:
            for index in question.confirmations:
                drafts += self.draft_renewal(index)
            return drafts
        others = (answer for answer in question.answers if answer.type != "confirmation")
        other_answer = next(
            (f"{each.text} `{each.example}`" if each.text.endswith(":") else each.text for each in others), ""
        )
        # Statements come before the question itself, because they are narrower, and thus true more often.
        parts = self._questions.statements.get(question.id) or self._groups.get(question.id, [])
        for part in filter(self._can_confirm, parts):
            draft = self._draft_part(part)
            question_text, alternative = draft.doubt or question.text, draft.alternative or other_answer
            drafts.append(draft._replace(doubt=question_text, alternative=alternative))
        return drafts

    def draft_renewal(self, index: int) -> list[Draft]:
        """Return the confirmation that replaces the one with this index, none if it needs another audit or has no
        question."""
        question_id, line = self._states.question_ids[index], self._states.lines[index]
        if is_about_hidden_settings(question_id) or line.state in {"contradicted", "duplicate"}:
            return []
        question = self._questions.by_id.get(question_id)
        if question is not None and line.state != "not judged":
            return self._renew_with_question(line, question)
        return self._renew_without_question(line, question_id)

    def draft_proposed(self, report: Report) -> tuple[list[Draft], list[str]]:
        """Return the confirmations that the finished report supports, and that other tokens lack or need soon. The
        second list names the repositories for which it supports none."""
        days = self._days_if_hidden
        drafts = [Draft(entry, entry.reason, days) for entry in report.proposed_confirmations]  # branch and tag rules
        statements, unsupported_repositories = self._questions.hidden_settings.propose(report)
        current = self._states.find_current_for_other_tokens()
        for statement in statements:
            if (statement.id, statement.fingerprint) not in current:
                entry = self._questions.draft_entry(statement, statement.text)
                drafts.append(Draft(entry, entry.reason + _WHO_RELIES_ON_IT, days))
        return drafts, unsupported_repositories

    def _renew_with_question(self, line: ConfirmationLine, question: Question) -> list[Draft]:
        """Return a confirmation with the current fingerprint. It keeps the ID that auditor.yaml has for the question."""
        parts = chain.from_iterable(self._groups.values())
        part = next((part for part in parts if part.id == question.id), question)
        if not self._can_confirm(part):
            return []
        draft = self._draft_part(part)
        return [draft._replace(entry=replace(draft.entry, question=line.question))]

    def _renew_without_question(self, line: ConfirmationLine, question_id: str) -> list[Draft]:
        """Return a confirmation with the same fingerprint, if only runs with another token can have its question."""
        # An expired confirmation has the state `expired`, also if its question belongs to another token.
        is_for_other_token = (
            line.state == "not judged" or self._states.explain_absence(question_id, line) == "not judged"
        )
        is_about_rule = question_id in self._questions.rules or bool(line.bypass_actors)  # see `draft_proposed`
        if is_about_rule or not line.fingerprint or not is_for_other_token:
            return []
        statement = f"The earlier confirmation is still true: {line.reason}"
        if check := describe_check(question_id):
            statement = f"We have checked {check}. {statement}"
        entry = ConfirmationSpec(question=line.question, fingerprint=line.fingerprint)
        return [Draft(entry, statement, self._days_if_hidden)]

    def _can_confirm(self, question: Question) -> bool:
        return bool(question.fingerprint) and not self._questions.rules.needs_administrator(question.id)

    def _draft_part(self, part: Question) -> Draft:
        """Return the draft for a single question, part or statement."""
        entry = self._questions.draft_entry(part, reason="")
        days = self._questions.limit_days(part)
        statements = chain.from_iterable(self._questions.statements.values())
        is_statement = any(statement.id == part.id for statement in statements)
        original_state = self._questions.by_id.get(part.id, part).state  # before confirmations were applied
        return word_draft(
            entry, replace(part, state=original_state), self._questions.report, days, is_narrower=is_statement
        )


def word_draft(entry: ConfirmationSpec, question: Question, report: Report, days: int, *, is_narrower: bool) -> Draft:
    """Return an entry with the sentence that two people attest. `is_narrower`: whether `question` is a statement."""
    if is_narrower:
        entry = replace(entry, reason=f"{capitalize(question.text)}.")  # a bundle shows what was signed
        return Draft(entry, f"We have checked that {question.text}.", days)
    answer = find_safe_answer(question, {question.id: entry.bypass_actors or {}}, report)
    alternative = _OTHER_ACTORS if is_upper_bound(entry.bypass_actors) else ""
    return Draft(entry, answer.describe_done(), days, doubt=question.text, alternative=alternative)
