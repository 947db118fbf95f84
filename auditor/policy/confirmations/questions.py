"""Collect the questions that a confirmation in auditor.yaml can name, and how long a confirmation of each may last.

A *question* is a cause of an unknown result, or an assumption. A *confirmation* records that two people checked the
answer. It repeats the *fingerprint* of the question, which is a hash of what the audit knows about the subject.
A question with an empty fingerprint cannot be confirmed.

A confirmation can name:

- A question of the report, such as `my-org/pay#ruleset/42/bypass`.
- A general assumption, which the report does not list as a question.
- A *statement*: a single setting that cannot be read. Together, the statements of a question settle it.
- An *owner statement*: an audit with a token that reads everything proposes it. It settles the questions of all tokens
  that read less.
"""

from collections.abc import Iterator, Sequence
from datetime import date, timedelta

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.questions import list_general
from auditor.analysis.questions.doubts import MAX_DAYS
from auditor.analysis.questions.hidden_settings import HiddenSettings, is_about_hidden_settings
from auditor.analysis.questions.statements import find_statements
from auditor.analysis.questions.unknown_results import find_topics
from auditor.model.configuration import ConfirmationSpec
from auditor.model.evidence import Evidence
from auditor.model.gap import UNUSABLE_EVIDENCE, Gap
from auditor.model.question import Question
from auditor.model.report import Report, Result
from auditor.policy import waivers
from auditor.policy.rule_questions import RuleQuestions
from auditor.policy.run_controls import WAIVER_CONTROL


class ConfirmableQuestions:
    """The questions and statements of one audit."""

    def __init__(self, declared: Sequence[ConfirmationSpec], report: Report, evidence: Evidence) -> None:
        """`declared` contains the confirmations in auditor.yaml."""
        self.report = report
        """The latest report of the audit. `Confirmations.apply` replaces it."""
        self.as_of = date.fromisoformat(report.as_of[:10])
        """Day of the audit."""
        self.max_days = _find_max_days(report)
        """Number of days that any confirmation can last."""
        self.rules = RuleQuestions(evidence, report)
        """The questions about branch and tag rules, also those that only other tokens have."""
        self.hidden_settings = HiddenSettings(evidence, report)
        """Finds the owner statements."""
        self.statements = find_statements(report, self.max_days)
        """ID of a question -> the statements that settle it."""
        self.owner_statements: dict[str, list[Question]] = {}
        """ID of a question -> the owner statements that settle it. Empty unless auditor.yaml confirms any."""
        if any(is_about_hidden_settings(entry.question) for entry in declared):
            self.owner_statements = self.hidden_settings.find_needed()
        self.by_id = self._index_questions(with_general=bool(declared))
        """Each question and statement by its ID."""

    def _index_questions(self, *, with_general: bool) -> dict[str, Question]:
        """Return the questions and statements by their IDs, each with the days that its confirmation can last."""
        unconfirmable = set(_find_unconfirmable(self.report))
        general = list_general(self.report) if with_general else []
        by_id: dict[str, Question] = {}
        for question in (*general, *self.report.questions):
            if question.id in unconfirmable:
                by_id[question.id] = replace(question, fingerprint="", max_days=0)
            else:
                by_id[question.id] = replace(question, max_days=self.limit_days(question))
        for statements in self.statements.values():
            by_id |= {statement.id: statement for statement in statements}
        for statements in self.owner_statements.values():
            by_id |= {statement.id: replace(statement, max_days=self.limit_days(statement)) for statement in statements}
        return by_id

    def limit_days(self, question: Question) -> int:
        """Return the days that a confirmation of a question can last, within the limit for all confirmations."""
        return min(question.max_days, self.max_days)

    def find_days(self, question_id: str) -> int:
        """Return the days that an existing confirmation can last. If its question is missing or cannot be confirmed,
        only the limit for all confirmations applies."""
        question = self.by_id.get(question_id)
        if question is None or not question.max_days:
            return self.max_days
        return question.max_days

    def draft_entry(self, question: Question, reason: str) -> ConfirmationSpec:
        """Return a confirmation of a question, with placeholders for the two people."""
        return ConfirmationSpec(
            question=question.id,
            fingerprint=question.fingerprint,
            bypass_actors=self.rules.list_actors(question.id) or UNSET,
            reason=reason,
            requested_by="TODO",
            approved_by="TODO",
            expires=str(_propose_expiry(self.as_of, self.limit_days(question))),
        )


def _find_max_days(report: Report) -> int:
    """Return the days that any confirmation can last. The parameter `maximum_days` for waivers can shorten them."""
    control = report.controls.get(WAIVER_CONTROL)
    if control is None:
        return MAX_DAYS
    return min(MAX_DAYS, int(control.values.get("maximum_days", MAX_DAYS)))


def _find_unconfirmable(report: Report) -> Iterator[str]:
    """Yield the IDs of the open questions that are about a fault of the audit, and not about the audited systems."""
    faulty_gaps = [index for index, gap in enumerate(report.gaps) if _is_fault_of_audit(gap, report)]
    if faulty_gaps:
        topics = find_topics(report)  # the topic of a gap names its question
        yield from (topics[index].id for index in faulty_gaps)
    for question in report.questions:
        if question.state != "open" or question.services or not question.results:
            continue
        if all(_is_about_audit(report.results[index], report) for index in question.results):
            yield question.id


def _is_fault_of_audit(gap: Gap, report: Report) -> bool:
    """Return whether the cause of a gap is an internal error, an outage, a mistake in auditor.yaml, or a server that
    was not read at all."""
    if gap.cause == "internal_error" or gap.transient:
        return True
    source = report.sources.get(gap.source)
    is_in_configuration = source is not None and source.kind == "configuration"
    if is_in_configuration and not gap.topic:
        return True
    return gap.kind == "hosted_repository" or gap.code == UNUSABLE_EVIDENCE


def _is_about_audit(result: Result, report: Report) -> bool:
    """Return whether a result is about no single resource, about the audit itself, or derived from other results."""
    if result.subject == "*":
        return True
    control = report.controls[result.control]
    return control.of_the_audit or control.reads_table


def _propose_expiry(today: date, max_days: int) -> date:
    """Return a valid expiry date. It is the same for a whole month, so that daily runs share their stored reports."""
    # A short validity counts from today. From the first of the month, it could already count as "expires soon".
    is_long = max_days > 2 * waivers.SOON.days
    start = today.replace(day=1) if is_long else today
    return start + timedelta(days=max_days)
