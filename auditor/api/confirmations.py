"""Add confirmations to `auditor.yaml`, and renew them."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from datetime import date
from pathlib import Path
from typing import NamedTuple

from msgspec.structs import replace

from auditor import config
from auditor.analysis.questions.identities import shorten_id
from auditor.analysis.questions.safe_answers import Draft, format_confirmation
from auditor.analysis.saved_commands import format_explain
from auditor.api.acceptance import Selection, find_maximum_days
from auditor.api.acceptance.answer_pages import find_answer_page
from auditor.api.edits import read_configuration
from auditor.api.problems import describe_caused, describe_label, find_question
from auditor.api.runtime import Runtime, as_list
from auditor.api.waivers import NEW_FILE, check_approval
from auditor.config.confirmations import join_reason
from auditor.config.shared_edits import render_shared, render_statement, replace_acceptances
from auditor.errors import UsageError
from auditor.model.approvals import PEOPLE_FAULTS
from auditor.model.configuration import ConfirmationSpec, WaiverSpec
from auditor.model.question import Question
from auditor.model.record import group_by
from auditor.model.report import ConfirmationLine, Report, needs_unconfigured_source
from auditor.policy.confirmations import Confirmations
from auditor.policy.waivers import SOON, find_fault
from auditor.readers.text.encoding import decode_text
from auditor.readers.text.redact import remove_secrets
from auditor.reports.common import unapplied
from auditor.reports.common.words import one_line
from auditor.words import shorten_list

_KEY = "confirmations"
_RENEW = "Run `auditor confirm` with an owner's token. If it offers no renewal either, remove the entry."
_ENDED = frozenset({"expired", "lapsed", *PEOPLE_FAULTS})


class Statement(NamedTuple):
    """What two people are about to attest."""

    question: str
    """ID in the entry."""
    text: str
    expires: str
    doubt: str
    """Text of the question. Empty if this audit does not have the question."""
    alternative: str
    """What to do if the statement is not true. Empty if there is no other answer."""
    name: str
    """The name that selects it. Empty if `proposed` selects it."""
    page: str = ""
    """The page, file or command that shows the answer. Empty if there is none."""


class Confirmed(NamedTuple):
    """The outcome of `confirm`."""

    path: Path
    added: list[str]
    """IDs of the new entries."""
    renewed: list[str]
    """IDs of the entries that replace earlier ones."""
    notes: list[str]
    """What still needs a confirmation, with the next step."""


class _Signed(NamedTuple):
    """A new confirmation."""

    entry: ConfirmationSpec
    text: str
    """The part of its reason that only this statement has."""
    replaced: set[str]
    """IDs of the confirmations that it replaces."""


def confirm(
    questions: Sequence[str] = (),
    runtime: Runtime | None = None,
    *,
    reason: str,
    requested_by: str,
    approved_by: str,
    accept: Callable[[Statement], bool],
    expires: str = "",
    proposed: bool = False,
    folder: str | Path | None = None,
    probe: bool = False,
    report: str | Path | None = None,
    store: str | Path | None = None,
    write: bool = True,
) -> Confirmed:
    """Add confirmations to `auditor.yaml`, like `auditor confirm`.

    `questions`: numbers such as `Q1`, or IDs. `proposed`: add what this audit has read for tokens that cannot read it.
    With neither, all open questions, all entries that need a renewal and the proposed ones are offered. `accept`
    receives each statement, and returns whether the two people attest it. `write`: whether to change the file.

    `report`: a JSON report, or a run in `store`, to use instead of a new audit. Only what its token needs, and what
    `auditor.yaml` lacks, is offered.

    The file is written only after an evaluation has shown that the entries are valid. Raises AuditorError.
    """
    approval = WaiverSpec(
        control="", reason=reason, requested_by=requested_by, approved_by=approved_by, expires=expires
    )
    names = as_list(questions)
    if proposed and report is not None:
        raise UsageError(
            "--proposed and --report cannot be combined.",
            "To confirm what the audit in the report needs, remove --proposed.",
        )
    with runtime or Runtime() as run:
        session = _Session(Selection(folder, probe, report, None if store is None else str(store)), run, approval)
        is_all = not names and not proposed
        labels = [] if report is not None else [describe_label(session.report, name) for name in names]
        session.offer(session.list_due() if is_all else [it for name in names for it in session.find(name)], accept)
        notes = list(filter(None, labels))
        serves_others = report is None and (is_all or proposed)
        if serves_others:  # only now, because the audit proposes nothing for a service with an open question
            drafts, withheld = session.draft_proposed()
            session.offer([("", each) for each in drafts], accept)
            notes += _describe_withheld(withheld)
        if is_all and not notes:  # otherwise, the next run can still renew them
            notes += session.describe_remaining()
        if serves_others:
            notes += session.describe_unconfirmable()
        if report is not None:
            notes += session.describe_next_run(with_questions=is_all)
        return session.finish(notes, write=write)


class _Session:
    """One audit, which is evaluated again with each group of accepted confirmations."""

    def __init__(self, selection: Selection, runtime: Runtime, approval: WaiverSpec) -> None:
        self._runtime, self._approval = runtime, approval
        self._reason = one_line(remove_secrets(approval.reason)).strip()
        self._project = selection.load_project(runtime)
        check_approval(approval, runtime, find_maximum_days(self._project.configuration), "confirmation")
        self._audit = selection.open_audit(self._project, runtime)
        self._audit.check_people(approval)
        self._file = read_configuration(self._project.configuration)
        self._declared = self._project.configuration.resolved.confirmations or []
        self._offered: set[str] = set()
        self._accepted: list[_Signed] = []
        self.report, self._statements = self._audit.evaluate()
        self._initial = self.report
        _refuse_outage(self.report)

    def list_due(self) -> list[tuple[str, Draft]]:
        """Return the drafts for the open questions and for the entries that need a renewal, each after its name."""
        due = [(each.id, draft) for each in self._list_open() for draft in self._statements.draft_question(each)]
        asked = {question.id for question in self.report.questions}
        for number, line in self._list_ending():
            # A saved audit renews only what its own token needs.
            if self._audit.saved is None or line.is_valid or line.question in asked:
                due += [(line.question, draft) for draft in self._statements.draft_renewal(number)]
        return due

    def _list_open(self) -> Iterator[Question]:
        """Yield the open questions, except those that only affect advice, or results without a configured source."""
        counts = [it.enforced and not needs_unconfigured_source(it, self.report.gaps) for it in self.report.results]
        for question in self.report.questions:
            if question.state == "open" and (question.services or any(counts[index] for index in question.results)):
                yield question

    def _list_ending(self) -> Iterator[tuple[int, ConfirmationLine]]:
        for number, line in enumerate(self.report.confirmations):
            if line.state in _ENDED or unapplied.is_expiring(line, self.report.as_of, SOON):
                yield number, line

    def draft_proposed(self) -> tuple[list[Draft], list[str]]:
        """Return the drafts for other tokens, and the repositories without any. A saved audit has none."""
        if self._audit.saved is None and isinstance(self._statements, Confirmations):
            return self._statements.draft_proposed(self.report)
        return [], []

    def find(self, name: str) -> list[tuple[str, Draft]]:
        """Return the drafts for a question, a statement or an existing entry. Raises UsageError if there are none."""
        report, statements = self.report, self._statements
        if all(each.id != name for each in report.questions):
            others = [*self.draft_proposed()[0], *(draft for _, draft in self.list_due())]
            numbers = [number for number, line in enumerate(report.confirmations) if line.question == name]
            others += [draft for number in numbers for draft in statements.draft_renewal(number)]
            if found := next((each for each in others if each.entry.question == name), None):
                return [(name, found)]
            if numbers:
                raise UsageError(f"This audit cannot renew the confirmation of `{one_line(name)}`.", _RENEW)
        if (saved := self._audit.saved) is not None:  # each new confirmation changes the order of the questions
            name = saved.questions[find_question(saved, name) - 1].id
        question = report.questions[find_question(report, name) - 1]
        if drafts := statements.draft_question(question):
            return [(question.id, each) for each in drafts]
        if question.state == "confirmed":
            raise UsageError(f"`{one_line(question.id)}` is already confirmed by an audit with another token.", _RENEW)
        step = next((f"{each.text} {each.example}" for each in question.answers if each.type != "confirmation"), "")
        raise UsageError(
            f"`{one_line(question.id)}` cannot be confirmed, so nothing was changed. {one_line(question.text)}",
            one_line(step).strip() or "Remove the cause, and run the audit again.",
        )

    def offer(self, drafts: Iterable[tuple[str, Draft]], accept: Callable[[Statement], bool]) -> None:
        """Add the drafts that are accepted. Raises UsageError if one of them would be invalid."""
        pending = []
        for name, draft in drafts:
            if draft.entry.question not in self._offered:
                self._offered.add(draft.entry.question)
                if not self._is_written(draft.entry):
                    pending.append((name, draft, self._complete(draft)))  # checks each date before the first prompt
        if pending:  # and the layout of the file
            self._edit([*self._accepted, *(signed for _, _, signed in pending)])
        accepted = []
        for name, draft, signed in pending:
            question, expires = signed.entry.question, signed.entry.expires
            page = find_answer_page(self._initial, question)
            if accept(Statement(question, draft.statement, expires, draft.doubt, draft.alternative, name, page)):
                accepted.append(signed)
        if not accepted:
            return
        self._accepted += accepted
        if self._audit.evidence is not None:  # otherwise, the entries are those that the audit has offered
            self._evaluate_accepted()

    def _is_written(self, entry: ConfirmationSpec) -> bool:
        """Return whether `auditor.yaml` already has a valid entry that a saved audit asks for. One that this audit has
        rejected, or that expired soon at that time, does not count."""
        if self._audit.saved is None:
            return False
        today = date.fromisoformat(self.report.as_of[:10])
        due = {
            (line.question, line.fingerprint, line.expires)
            for line in self._audit.saved.confirmations
            if not line.is_valid or unapplied.is_expiring(line, self.report.as_of, SOON)
        }
        return any(
            (each.fingerprint, each.bypass_actors) == (entry.fingerprint, entry.bypass_actors)
            and (each.question, each.fingerprint, each.expires) not in due
            and find_fault(each, today, find_maximum_days(self._project.configuration)) is None
            for each in self._declared
            if each.question == entry.question
        )

    def _evaluate_accepted(self) -> None:
        """Evaluate the evidence with the accepted entries. Raises UsageError if one of them is invalid."""
        replaced = {name for each in self._accepted for name in each.replaced}
        kept = [each for each in self._declared if each.question not in replaced]
        added = [each.entry for each in self._accepted]
        self.report, self._statements = self._audit.evaluate(confirmations=[*kept, *added])
        for line in self.report.confirmations[len(kept) :]:
            if not line.is_valid and line.state != "not judged":
                raise UsageError(
                    f"{unapplied.describe(line)} Nothing was changed.",
                    "Run the audit with -v, and answer the other open questions of this service first.",
                )

    def _complete(self, draft: Draft) -> _Signed:
        approval = check_approval(self._approval, self._runtime, draft.max_days, "confirmation")
        text = one_line(remove_secrets(draft.entry.reason)).strip()
        entry = replace(
            draft.entry,
            reason=join_reason(text, self._reason),
            requested_by=one_line(approval.requested_by),
            approved_by=one_line(approval.approved_by),
            expires=approval.expires,
            at=None,
        )
        return _Signed(entry, text, self._statements.spell(entry.question))

    def describe_remaining(self) -> list[str]:
        """Return a note about the entries that need a renewal, but were not offered."""
        names = [f"`{one_line(it.question)}`" for _, it in self._list_ending() if it.question not in self._offered]
        return [f"This audit cannot renew {shorten_list(names)}. {_RENEW}"] if names else []

    def describe_unconfirmable(self) -> list[str]:
        """Return a note for each bypass list that stays a question for other tokens."""
        assert isinstance(self._statements, Confirmations)
        return [one_line(text) for text in self._statements.describe_unconfirmable()]

    def describe_next_run(self, *, with_questions: bool) -> list[str]:
        """Return notes about what can still fail the next run of a saved audit: the problems that the new entries
        cause, and the open questions that have no statement."""
        notes = describe_caused(self._initial, self.report)
        saved = self._audit.saved
        names = [shorten_id(one_line(it.id)) for it in self._list_open() if not self._statements.draft_question(it)]
        if with_questions and names and saved is not None and saved.saved_as:
            command = f"{format_explain(saved.saved_as)} {names[0]}"
            notes.append(f"{shorten_list(names)} cannot be confirmed. For other answers, run `{one_line(command)}`.")
        return notes

    def finish(self, notes: list[str], *, write: bool) -> Confirmed:
        """Write the accepted entries. Raises AuditorError if the file has changed, for example during the prompts."""
        outcome, data = self._edit(self._accepted)
        if write and self._accepted:
            config.load_text(outcome.path, decode_text(data).text)
            self._file.write(data)
        return outcome._replace(notes=notes)

    def _edit(self, signed: Sequence[_Signed]) -> tuple[Confirmed, bytes]:
        """Return the changes and the content of the file with these entries. Raises ConfigurationError if its layout
        does not allow them."""
        path, data = self._file.path, self._file.data or NEW_FILE
        outcome = Confirmed(path, [], [], [])
        positions = group_by(range(len(self._declared)), lambda index: self._declared[index].question)
        removed = []
        for each in signed:
            indexes = [index for name in each.replaced for index in positions.pop(name, ())]
            (outcome.renewed if indexes else outcome.added).append(each.entry.question)
            removed += indexes
        text = "".join(map(self._render, group_by(signed, lambda each: each.entry.expires).values()))
        return outcome, replace_acceptances(path, data, _KEY, removed, text, in_place=True) if text else data

    def _render(self, signed: Sequence[_Signed]) -> str:
        """Return one entry for confirmations with the same expiry date."""
        if len(signed) == 1:
            return "".join(f"{line}\n" for line in format_confirmation(signed[0].entry))
        approval = replace(signed[0].entry, reason=self._reason)
        return render_shared(_KEY, approval, [render_statement(each.entry, each.text) for each in signed])


def _refuse_outage(report: Report) -> None:
    """Raise UsageError if a transient gap affects a service, because it can hide what contradicts a statement."""
    if gap := next((each for each in report.gaps if each.transient and each.kind.startswith("service")), None):
        raise UsageError(
            f"Nothing was confirmed, because the audit is incomplete: {one_line(gap.reason)}",
            gap.topic.answers[0].text if gap.topic else gap.hint,
        )


def _describe_withheld(names: Sequence[str]) -> list[str]:
    text = (
        f"The hidden settings of {shorten_list([one_line(name) for name in names])} cannot be confirmed for other "
        "tokens yet. First, settle the open questions, the number of people, and the findings about settings that "
        "`auditor audit` reports. Then run this command again."
    )
    return [text] if names else []
