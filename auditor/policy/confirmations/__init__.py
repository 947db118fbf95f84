"""Determine which confirmations are valid, and apply them to the questions and results of a report.

A report has a *question* for each cause of an unknown result, and for each assumption. For example, a read-only token
cannot read who may bypass a ruleset. If no source has the answer, two people can check it, and add a *confirmation* to
auditor.yaml:

    confirmations:
      - question: my-org/pay#ruleset/42/bypass
        fingerprint: …
        reason: The bypass list is empty.
        requested_by: ana
        approved_by: ben
        expires: 2027-03-31

The *fingerprint* is a hash of what the audit knew about the subject. The confirmation ends when this changes.
A confirmation is never evidence: it changes no finding and turns no result into a pass. It shares its rules for names
and dates with waivers (`policy/waivers.py`).

`Confirmations` is the entry point to these steps:

1. `questions` collects everything that a confirmation can name.
2. `states` gives each confirmation a state, such as `in force` or `lapsed`.
3. `applying` marks the confirmed questions and results in the report.
4. `drafts` prepares new and renewed confirmations for `auditor confirm`.
"""

from collections.abc import Callable, Sequence

from auditor.analysis.questions.safe_answers import Draft
from auditor.model.configuration import ConfirmationSpec
from auditor.model.evidence import Evidence
from auditor.model.facts.organization import Waiver
from auditor.model.question import Question
from auditor.model.report import Report
from auditor.policy.confirmations.applying import apply_confirmations
from auditor.policy.confirmations.drafts import Drafts, word_draft
from auditor.policy.confirmations.questions import ConfirmableQuestions
from auditor.policy.confirmations.states import ConfirmationStates
from auditor.policy.current_people import CurrentPeople

__all__ = ["Confirmations", "word_draft"]


class Confirmations:
    """The confirmations of an audit, compared with the questions of its report. Call `apply` before you draft any."""

    def __init__(
        self,
        declared: Sequence[ConfirmationSpec],
        report: Report,
        spell: Callable[[str], list[str]],
        evidence: Evidence,
        people: CurrentPeople,
    ) -> None:
        """Compare the confirmations that auditor.yaml has `declared` with the questions of a report.

        `spell` returns the IDs that the question of a confirmation can have today, such as after a rename.
        """
        self._questions = ConfirmableQuestions(declared, report, evidence)
        self._states = ConfirmationStates(declared, self._questions, spell, people)
        self._drafts = Drafts(self._questions, self._states, groups={})
        self.lines = self._states.lines
        """Each confirmation with its state, in the order of auditor.yaml."""

    def list_facts(self) -> dict[str, Waiver]:
        """Return the confirmations as facts, for the controls that evaluate waivers."""
        return self._states.list_facts()

    def apply(self, report: Report) -> Report:
        """Return the report with confirmed questions and results, and with a confirmation as the last answer to each
        other question. `report` can differ from the compared one in the results of the controls for waivers."""
        self._questions.report = report
        applied = apply_confirmations(report, self._questions, self._states)
        self._drafts = Drafts(self._questions, self._states, applied.groups)
        return applied.report

    def draft_question(self, question: Question) -> list[Draft]:
        """Return the confirmations that settle a question of the finished report, none if it cannot be confirmed."""
        return self._drafts.draft_question(question)

    def draft_renewal(self, number: int) -> list[Draft]:
        """Return the confirmation that replaces `lines[number]`, none if it needs another audit or has no question."""
        return self._drafts.draft_renewal(number)

    def draft_proposed(self, report: Report) -> tuple[list[Draft], list[str]]:
        """Return the confirmations that the finished report supports, and that other tokens lack or need soon. The
        second list names the repositories for which it supports none."""
        return self._drafts.draft_proposed(report)

    def describe_unconfirmable(self) -> list[str]:
        """Return the next step for each bypass list that stays a question for other tokens, although it has no finding."""
        return [
            f"`{question_id}` cannot be confirmed, because its branch also has a classic protection rule, whose changes "
            "would not end the confirmation. Empty this bypass list, or replace the classic rule with a ruleset."
            for question_id in self._questions.rules.list_beside_classic()
        ]

    def spell(self, identity: str) -> set[str]:
        """Return the current ID of a question, and each other ID under which auditor.yaml confirms it."""
        spellings = {identity}
        for line, question_id in zip(self.lines, self._states.question_ids, strict=True):
            if question_id == identity:
                spellings.add(line.question)
        return spellings
