"""Apply the confirmations in auditor.yaml to the questions and results of a report.

A *question* is a cause of unknown results (state `open`), or an assumption (state `assumed`). A *confirmation* records
that two people checked its answer. Some questions are also settled by confirming each of their *statements*, which are
single settings that could not be read.

For example, a result is unknown because the token cannot read a bypass list. With a valid confirmation, the question
gets the state `confirmed`. The result stays unknown, but names the question in `confirmed_by`.

1. Mark each question that has valid confirmations as confirmed.
2. Join the questions that one answer settles. These are the *parts* of the joined question, and each part keeps its own
   confirmation.
3. Add the confirmation to paste as the last answer of each question that is not confirmed.
4. Update the results, and with them the totals and the exit code.

The parameter `confirm_assumptions` makes the control that counts people strict. An assumption about a service then
becomes an open question, and a passed result that depends on it becomes unknown.
"""

from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.questions import list_general, with_results
from auditor.analysis.questions.parts import find_wholes, group_parts, join_parts
from auditor.analysis.questions.safe_answers import find_safe_answer, format_command, format_confirmation
from auditor.model.configuration import ConfirmationSpec, ConfirmedQuestion
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.question import Answer, Question
from auditor.model.report import Reason, Report, Result
from auditor.policy import assemble, verdict
from auditor.policy.confirmations.questions import ConfirmableQuestions
from auditor.policy.confirmations.states import ConfirmationStates
from auditor.words import join_words, plural

_ORDER_OF_STATES = ("open", "confirmed", "assumed")
_TRY_AGAIN = Answer(type="edit", text="Remove the cause, and run the audit again. `auditor doctor` checks the sources.")


class AppliedConfirmations(NamedTuple):
    """The outcome of `apply_confirmations`."""

    report: Report
    groups: dict[str, list[Question]]
    """The parts of each question in the report, by the ID of the first part."""


def apply_confirmations(
    report: Report, confirmable: ConfirmableQuestions, states: ConfirmationStates
) -> AppliedConfirmations:
    """Return the report with confirmed questions and results, and with a confirmation to paste for other questions."""
    control = report.controls.get(PEOPLE_CONTROL)
    is_strict = control is not None and bool(control.values.get("confirm_assumptions"))
    editor = _QuestionEditor(report, confirmable, states)

    parts, questions_by_result = editor.confirm_questions(is_strict=is_strict)
    wholes = find_wholes(report)
    groups = group_parts(parts, wholes)
    questions = [editor.complete_question(join_parts(group, wholes), group) for group in groups]
    questions.sort(key=lambda question: _ORDER_OF_STATES.index(question.state))

    proposed = list(editor.propose_for_other_tokens(questions))
    report = replace(report, questions=questions, confirmations=states.lines, proposed_confirmations=proposed)
    if is_strict or states.lines:
        report = _update_results(report, questions_by_result)
    return AppliedConfirmations(report, {group[0].id: group for group in groups})


class _QuestionEditor:
    """Changes the states and the answers of the questions of one report."""

    def __init__(self, report: Report, confirmable: ConfirmableQuestions, states: ConfirmationStates) -> None:
        self._report = report
        self._confirmable = confirmable
        self._states = states

    def confirm_questions(self, *, is_strict: bool) -> tuple[list[Question], dict[int, list[Question]]]:
        """Return the questions with their new states, and the index of each result -> the questions that make it
        unknown."""
        questions: list[Question] = []
        questions_by_result: dict[int, list[Question]] = {}
        for original in (*self._report.questions, *self._list_confirmed_general_assumptions()):
            limits = self._confirmable.by_id.get(original.id, original)
            question = replace(original, fingerprint=limits.fingerprint, max_days=limits.max_days)
            becomes_open = is_strict and question.state == "assumed" and bool(question.services)
            if becomes_open:
                question = replace(question, state="open")
            question = self._confirm(question)
            questions.append(question)
            for index in question.results:
                is_opened_result = becomes_open and self._report.results[index].control == PEOPLE_CONTROL
                if original.state == "open" or is_opened_result:
                    questions_by_result.setdefault(index, []).append(question)
        return questions, questions_by_result

    def _list_confirmed_general_assumptions(self) -> list[Question]:
        """Return the general assumptions that have a valid confirmation. A report omits the other ones."""
        if not self._states.lines:
            return []
        assumptions = map(self._confirm, list_general(self._report))
        return [assumption for assumption in assumptions if assumption.state == "confirmed"]

    def _confirm(self, question: Question) -> Question:
        """Return a question that is confirmed if it has a valid confirmation, or if each of its statements has one."""
        alternatives = [[question], self._confirmable.statements.get(question.id, [])]
        if question.fingerprint:  # the statements of an owner do not settle a question that cannot be confirmed
            alternatives.append(self._confirmable.owner_statements.get(question.id, []))
        for needed in alternatives:
            if needed and all(self._has_valid_confirmation(part.id) for part in needed):
                first, *others = [self._states.index_by_id[part.id] for part in needed]
                return replace(question, state="confirmed", confirmation=first, other_confirmations=others or UNSET)
        return question

    def _has_valid_confirmation(self, question_id: str) -> bool:
        index = self._states.index_by_id.get(question_id)
        return index is not None and self._states.lines[index].is_valid

    def complete_question(self, question: Question, parts: Sequence[Question]) -> Question:
        """Return a joined question with the confirmations of all its parts, or else with at least one answer."""
        if question.state == "confirmed":
            indexes = (index for part in parts for index in part.confirmations)
            other_indexes = list(dict.fromkeys(indexes))[1:]  # the first one is in the field `confirmation`
            return replace(question, other_confirmations=other_indexes or UNSET)
        answers = self._offer_statements(question)
        question = replace(question, answers=answers)
        has_statements = any(answer.type == "confirmation" for answer in answers)
        confirmable_parts = [part for part in parts if not self._confirmable.rules.needs_administrator(part.id)]
        offered = self._confirmable.statements[question.id] if has_statements else confirmable_parts
        if question.fingerprint and offered:
            question = replace(question, offered=list(map(self._draft_offer, offered)))
        if question.fingerprint and confirmable_parts:
            return replace(question, answers=[*answers, self._offer_confirmation(question, confirmable_parts)])
        return question if answers else replace(question, answers=[_TRY_AGAIN])

    def _draft_offer(self, question: Question) -> ConfirmedQuestion:
        entry = self._confirmable.draft_entry(question, "")
        return ConfirmedQuestion(
            question=entry.question, fingerprint=entry.fingerprint, bypass_actors=entry.bypass_actors
        )

    def _offer_statements(self, question: Question) -> list[Answer]:
        """Return the answers of a question. If statements settle it for all services, its first answer of the type
        `confirmation` gets their entries to paste. All other answers of this type are removed."""
        statements = self._confirmable.statements.get(question.id, [])
        answers = []
        is_offered = False
        for answer in question.answers:
            if answer.type != "confirmation":
                answers.append(answer)
            elif statements and not is_offered:
                text = (
                    f"Let two people check that {join_words([statement.text for statement in statements], 'and')}. Then run "
                    f"`{format_command(question.id)}`. Or add this to `confirmations` in auditor.yaml, and fill in each "
                    "`TODO`."
                )
                answers.append(replace(answer, text=text, example=self._format_entries(statements)))
                is_offered = True
        return answers

    def _offer_confirmation(self, question: Question, parts: Sequence[Question]) -> Answer:
        """Return the answer that tells two people what to check, with an entry to paste for each part."""
        rules = self._confirmable.rules
        bypass_actors = {part.id: rules.list_actors(part.id) for part in parts if part.state == "open"}
        task = find_safe_answer(question, bypass_actors, self._report).describe_task()
        if self._confirmable.statements.get(question.id):
            command = ""  # `auditor confirm` would confirm the narrower statements instead
        else:
            command = f"run `{format_command(question.id)}`. Or "
        text = (
            f"Let two people check {task}. "
            f"Then {command}{self._describe_edit(parts)} in auditor.yaml, "
            f"and fill in each `TODO`. It is valid for at most {plural(question.max_days, 'day')}."
        )
        return Answer(type="confirmation", text=text, example=self._format_entries(parts))

    def _describe_edit(self, parts: Sequence[Question]) -> str:
        """Return how to put the entries for these parts into auditor.yaml, which depends on what it contains."""
        if any(part.id in self._states.index_by_id for part in parts):
            if len(parts) > 1:
                return "add or replace these entries"
            return "replace the existing confirmation with this one"
        return "add this entry to `confirmations`" if self._states.lines else "add this confirmation"

    def _format_entries(self, questions: Sequence[Question]) -> str:
        """Return the YAML that confirms these questions. It starts with the key if auditor.yaml has no confirmation."""
        lines = [] if self._states.lines else ["confirmations:"]
        for question in questions:
            lines += format_confirmation(self._confirmable.draft_entry(question, "TODO"))
        return "\n".join(lines)

    def propose_for_other_tokens(self, questions: list[Question]) -> Iterator[ConfirmationSpec]:
        """Yield confirmations of the rules that this run has read, if runs with other tokens lack them or they expire
        soon. `questions` are those of the report."""
        current = self._states.find_current_for_other_tokens()
        for question in self._confirmable.rules.list_safe(questions):
            if (question.id, question.fingerprint) not in current:
                yield self._confirmable.draft_entry(question, question.text)


def _update_results(report: Report, questions_by_result: Mapping[int, Sequence[Question]]) -> Report:
    """Return the report with the results that depend on questions, and with the order, totals and exit code that
    follow from them."""
    results = list(report.results)
    for index, questions in questions_by_result.items():
        results[index] = _update_result(results[index], questions)
    controls, no_production = report.controls, report.no_production
    return replace(
        with_results(report, assemble.sort_results(results, controls)),
        summary=report.summary | verdict.counts(results),
        prerequisites=verdict.prerequisites(results, controls, no_production),
        exit_code=verdict.exit_code(
            results, controls, report.fail_on, report.allow_unknown, no_production, report.gaps
        ),
    )


def _update_result(result: Result, questions: Sequence[Question]) -> Result:
    """Return a result that is unknown because of these questions. It names them if all are confirmed."""
    if result.status == "pass":  # only with `confirm_assumptions`
        texts = (f"`confirm_assumptions` requires a confirmation of `{question.id}`." for question in questions)
        result = replace(result, status="unknown", reasons=[Reason(text=text) for text in texts], about="")
    is_confirmed = result.status == "unknown" and all(question.state == "confirmed" for question in questions)
    return replace(result, confirmed_by=sorted(question.id for question in questions) if is_confirmed else UNSET)
