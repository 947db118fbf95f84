"""Give each confirmation in auditor.yaml a state, such as `in force` or `lapsed`.

A *confirmation* records that two people checked the answer to a *question*, which is a cause of an unknown result or an
assumption. It repeats the *fingerprint* of the question: a hash of what the audit knows about the subject.

1. Its names, reason and date must be valid, as for a waiver. Otherwise, it is `incomplete` or `expired`, for example.
2. If the audit has its question, the fingerprints are compared. It is `in force` or `expires soon` if they are equal,
   and has `lapsed` if they are not.
3. A valid confirmation ends as a `duplicate` if a later one names the same question, and is `contradicted` if the
   evidence shows the opposite.
4. If the audit lacks its question, the state explains why. Each token reads other settings and has other questions, so
   the confirmation can be meant for another run (`not judged`). Otherwise, it is `contradicted` if its service fails,
   or it `matches nothing`.
"""

from collections.abc import Callable, Sequence
from functools import cached_property

from msgspec import UNSET
from msgspec.structs import asdict

from auditor.analysis.questions.accepted_bypasses import find_waived, is_upper_bound
from auditor.analysis.questions.hidden_settings import find_app, is_about_hidden_settings
from auditor.analysis.questions.identities import MISSING_PERMISSION, is_about_unread_setting, select_id
from auditor.analysis.questions.unknown_results import find_topics
from auditor.evidence.upgrade import has_earlier_form
from auditor.model.configuration import ConfirmationSpec
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.facts.organization import CONFIRMATIONS, Confirmed, Waiver
from auditor.model.ids import container_of, local_name
from auditor.model.place import At
from auditor.model.question import Question
from auditor.model.record import ORGANIZATION
from auditor.model.report import ConfirmationLine, ConfirmationState
from auditor.policy import waivers
from auditor.policy.confirmations.questions import ConfirmableQuestions
from auditor.policy.current_people import CurrentPeople

_MIN_SIMILARITY = 0.9
"""The IDs of one repository have much in common, so only a very similar one is suggested."""


class ConfirmationStates:
    """The confirmations in auditor.yaml with their states. All lists have the order of the file."""

    def __init__(
        self,
        declared: Sequence[ConfirmationSpec],
        questions: ConfirmableQuestions,
        spell: Callable[[str], list[str]],
        people: CurrentPeople,
    ) -> None:
        """`spell` returns the IDs that the question of a confirmation can have today."""
        self._questions, self._people = questions, people
        self.question_ids = [select_id(spell(entry.question), questions.by_id) for entry in declared]
        """The current ID of the question of each confirmation."""
        self.index_by_id = {question_id: index for index, question_id in enumerate(self.question_ids)}
        """ID of a question -> the index of its last confirmation."""

        self._states = [
            self._compare(entry, question_id) for entry, question_id in zip(declared, self.question_ids, strict=True)
        ]
        self._end_duplicates()
        self._end_contradicted()
        self._keep_unlisted_apps()
        self.lines = [
            ConfirmationLine(**asdict(entry), state=state or self.explain_absence(question_id, entry))
            for entry, question_id, state in zip(declared, self.question_ids, self._states, strict=True)
        ]
        """Each confirmation with its state."""

    def list_facts(self) -> dict[str, Waiver]:
        """Return the confirmations as facts, for the controls that evaluate waivers."""
        return {
            CONFIRMATIONS + line.question: self._build_fact(line, question_id)
            for line, question_id in zip(self.lines, self.question_ids, strict=True)
        }

    def find_current_for_other_tokens(self) -> set[tuple[str, str]]:
        """Return the ID and the fingerprint of each confirmation for other tokens that needs no renewal yet."""
        return {
            (question_id, line.fingerprint)
            for question_id, line in zip(self.question_ids, self.lines, strict=True)
            if line.state == "not judged" and waivers.describe_validity(line, self._questions.as_of) == "in force"
        }

    def _compare(self, entry: ConfirmationSpec, question_id: str) -> ConfirmationState | None:
        """Return the state of a confirmation. None if it is complete, but the audit lacks its question."""
        as_of = self._questions.as_of
        if fault := waivers.find_fault(entry, as_of, self._questions.find_days(question_id)):
            return fault
        if absent := self._people.find_fault(entry):
            return absent
        question = self._questions.by_id.get(question_id)
        if question is not None and not question.fingerprint:
            return "not confirmable"
        if not entry.fingerprint:
            return "incomplete"
        if question is None:
            return None
        if not self._questions.rules.accepts_actors(entry, question):
            return "lapsed"
        return waivers.describe_validity(entry, as_of) if entry.fingerprint == question.fingerprint else "lapsed"

    def _end_duplicates(self) -> None:
        """End the valid confirmations that a later one replaces. After a rename, two IDs can name one question."""
        for index, question_id in enumerate(self.question_ids):
            if self.index_by_id[question_id] != index and self._states[index] in waivers.SOUND:
                self._states[index] = "duplicate"

    def _end_contradicted(self) -> None:
        """End the confirmations that the evidence of an open question contradicts, such as a merge by one person."""
        confirmed = self._find_confirmed_ids()
        for gap in self._questions.report.gaps:
            topic = gap.topic  # names the question of the gap
            if not topic or not topic.contradicts:
                continue
            if topic.id in self._questions.by_id and topic.id not in confirmed:
                for question_id in confirmed.intersection(topic.contradicts):
                    self._states[self.index_by_id[question_id]] = "contradicted"

    def _keep_unlisted_apps(self) -> None:
        """Keep the confirmation of a GitHub App from lapsing if this token cannot list the Apps, and the confirmed
        statements of an owner stand in for the list. The fingerprint of its installation cannot be compared then."""
        confirmed = self._find_confirmed_ids()
        apps = set()
        for question_id, statements in self._questions.owner_statements.items():
            is_settled = bool(statements) and all(statement.id in confirmed for statement in statements)
            if is_settled and (app := find_app(question_id)):
                apps.add(app)
        for index, question_id in enumerate(self.question_ids):
            if self._states[index] == "lapsed" and find_app(question_id) in apps:
                self._states[index] = "not judged"

    def _find_confirmed_ids(self) -> set[str]:
        """Return the IDs of the questions whose confirmations are valid so far."""
        pairs = zip(self.question_ids, self._states, strict=True)
        return {question_id for question_id, state in pairs if state in waivers.SOUND}

    def explain_absence(self, question_id: str, entry: ConfirmationSpec) -> ConfirmationState:
        """Return the state of a confirmation whose question is not in the report."""
        report, rules = self._questions.report, self._questions.rules
        container = container_of(question_id, report.containers)  # its repository, cluster or organization

        if has_earlier_form(question_id):
            return "lapsed"  # until `auditor upgrade` converts it

        # These two are meant for runs with another token. A run that reads the settings can refute them.
        if question_id in rules and question_id not in self._ids_of_gaps:
            return "contradicted" if rules.is_contradicted(question_id, entry) else "not judged"
        if is_about_hidden_settings(question_id):
            reads_settings = not self._questions.owner_statements  # a token that needs them cannot refute them
            return "contradicted" if reads_settings and container in self._failing_services else "not judged"

        # The question can be missing because this run covers only a part of the audit.
        has_selected_controls = bool(report.only)
        lacks_live_systems = report.world is not None and bool(report.world.unread)
        if has_selected_controls or question_id in self._ids_of_gaps or lacks_live_systems:
            return "not judged"

        is_for_weaker_token = question_id.startswith(MISSING_PERMISSION) and not self._failing_services
        if self._find_similar_id(question_id):
            return "matches nothing"  # it is probably misspelled
        if is_for_weaker_token:
            return "not judged"  # only a token that lacks this permission has this question
        if is_about_unread_setting(question_id):
            return "not judged"  # only a token that cannot read the setting has this question
        if any(self._may_hide(unread, question_id, container) for unread in self._questions_about_unread_evidence):
            return "not judged"
        return "contradicted" if container in self._failing_services else "matches nothing"

    @cached_property
    def _ids_of_gaps(self) -> set[str]:
        """The IDs of the questions of all gaps. The report omits those that no selected control depends on."""
        return {topic.id for topic in find_topics(self._questions.report)}

    @cached_property
    def _failing_services(self) -> set[str]:
        """The services with a proven path that needs too few people, other than an accepted bypass."""
        report = self._questions.report
        failing = {result.subject for result in report.results if result.control == PEOPLE_CONTROL and result.findings}
        return failing - find_waived(report)

    def _find_similar_id(self, question_id: str) -> str:
        """Return the question without a confirmation that an ID is probably a misspelling of, "" if there is none."""
        import difflib

        container = container_of(question_id, self._questions.report.containers)
        candidates = [
            other_id
            for other_id, question in self._questions.by_id.items()
            if question.fingerprint and other_id not in self.index_by_id and other_id.startswith(container)
        ]
        matches = difflib.get_close_matches(question_id, candidates, n=1, cutoff=_MIN_SIMILARITY)
        return matches[0] if matches else ""

    @cached_property
    def _questions_about_unread_evidence(self) -> list[Question]:
        """The questions about evidence that could not be read, without the open ones that are confirmed."""
        state_by_id = dict(zip(self.question_ids, self._states, strict=True))
        questions = []
        for question in self._questions.by_id.values():
            is_open = question.state == "open"
            is_confirmed = state_by_id.get(question.id) in waivers.SOUND
            if is_confirmed and is_open:
                continue
            needs_permission = any(answer.type == "permission" for answer in question.answers)
            if needs_permission or (is_open and not question.fingerprint):
                questions.append(question)
        return questions

    def _may_hide(self, unread: Question, question_id: str, container: str) -> bool:
        """Return whether the evidence that the question `unread` is about can hide a question in a container."""
        affected = unread.services or [container_of(unread.id, self._questions.report.containers)]
        involves_organization = not {container, *affected}.isdisjoint({"", ORGANIZATION})
        if container not in affected and not involves_organization:
            return False
        if unread.state == "open":
            return True
        # An unread list, such as `my-org#secrets/unread`, is only an assumption. It hides only the questions about its
        # entries, whose IDs contain `secret`.
        entry_type = local_name(unread.id).partition("/")[0].removesuffix("s")
        return entry_type in local_name(question_id)

    def _build_fact(self, line: ConfirmationLine, question_id: str) -> Waiver:
        """Return a confirmation as a waiver without a control, with what the message about a faulty one needs."""
        question = self._questions.by_id.get(question_id)
        names_exact_actors = bool(line.bypass_actors) and not is_upper_bound(line.bypass_actors)
        needs_administrator = (
            names_exact_actors
            or is_about_hidden_settings(question_id)
            or self._questions.rules.needs_administrator(question_id)
        )
        return Waiver(
            at=line.at or At(source=""),
            control="",
            subjects=[],
            reason=line.reason,
            requested_by=line.requested_by,
            approved_by=line.approved_by,
            expires=line.expires,
            state=line.state,
            matched=[],
            confirms=Confirmed(
                question=line.question,
                fingerprint=line.fingerprint,
                current_fingerprint=question.fingerprint if question is not None else "",
                max_days=self._questions.find_days(question_id),
                similar=self._find_similar_id(question_id) if line.state == "matches nothing" else "",
                needs_administrator=needs_administrator or UNSET,
            ),
        )
