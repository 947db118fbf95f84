"""Mark the changes with a bypass and the emergency changes, and find their later review.

A change has a bypass if GitHub recorded one, if it skipped an active rule or an approval gate, or if the rule was
switched off or weakened. A mark does not change the result of a test. A review more than 14 days after the merge
can be missing.
"""

import re
from collections.abc import Iterable, Iterator, Sequence

from auditor.analysis.independence import ReviewRules
from auditor.errors import ConfigurationError
from auditor.model.accounts import AccountIndex
from auditor.model.control import BYPASS_CONTROL
from auditor.model.readings import BypassRecord, ChangeRecord, DeploymentRecord, Review
from auditor.model.register import LaterReview, MarkedChange, Row, TestName, TestResult
from auditor.readers.text.regular_expressions import SearchError, search_all
from auditor.reports.common.words import format_time, sentences
from auditor.runs.register.checks import required_results
from auditor.runs.register.facts import Repository
from auditor.runs.register.rules import RulesAt
from auditor.runs.register.waivers import Waivers
from auditor.runs.register.words import explain, join_code, join_names
from auditor.words import plural

_PREFIX = re.compile(r"(?i)\[(hot-?fix|emergency)\]|hot-?fix(?![a-z])|emergency(?=[:/(!])")
"""Beginning of the title or branch name of an emergency change. "Emergency contacts" is an ordinary title."""
_DEVIATING = ("fail", "waived")
_SKIPPABLE: tuple[TestName, ...] = ("tested", "under_rule")


class Marker:
    """Marks changes. Raises ConfigurationError if the pattern for emergency changes cannot be searched."""

    def __init__(
        self, pattern: str, repositories: Sequence[Repository], people: AccountIndex, waivers: Waivers
    ) -> None:
        self._people, self._waivers = people, waivers
        branches = (branch for repository in repositories for branch in repository.branches.values())
        texts = [
            text for branch in branches for change in branch.changes.values() for text in _names(change.record).values()
        ]
        try:
            self._found = (
                search_all(pattern, texts)
                if pattern
                else {text: [match[0]] for text in texts if (match := _PREFIX.match(text))}
            )
        except SearchError as error:
            hint = "Use a simpler regular expression in auditor.yaml, such as '^hotfix/'."
            raise ConfigurationError(f"changes.emergency {error}", hint) from None

    def mark(
        self,
        row: Row,
        record: ChangeRecord,
        subject: str,
        rules: RulesAt,
        recorded: BypassRecord | None,
        deployments: Sequence[DeploymentRecord],
    ) -> MarkedChange | None:
        """Return the mark of a change, or None for an ordinary change. `subject` is its ID in waivers."""
        bypasses = list(_find_bypasses(row, record, rules, recorded))
        ungated = [deployment for deployment in deployments if deployment.bypass]
        emergency = self._describe_emergency(record)
        if not (bypasses or ungated or emergency):
            return None
        of_gates = self._waivers.find_for_row(row.id, record.merged_at, "deployed_with_approval")
        waivers = [self._find_waiver("duties.no_gate_bypass", entry.id, entry.when) or of_gates for entry in ungated]
        if bypasses or not ungated:
            explained = self._find_waiver(BYPASS_CONTROL, subject, record.merged_at) if bypasses else ""
            waivers.append(explained or _find_approval_waiver(row) or self._find_row_waiver(row, record.merged_at))
        bypasses += [
            f"The deployment to `{entry.environment}` on {format_time(entry.when)} {entry.bypass}" for entry in ungated
        ]
        since = max([record.merged_at, *(entry.when for entry in ungated)])
        review, detail = self._find_review(row, record, since, waivers, has_bypass=bool(bypasses))
        return MarkedChange(
            row=row.id, bypass=sentences(bypasses), emergency=emergency, review=review, review_detail=detail
        )

    def _describe_emergency(self, record: ChangeRecord) -> str:
        for place, text in _names(record).items():
            if found := self._found.get(text):
                return f"The {place} contains {join_code(found)}."
        return ""

    def _find_waiver(self, control: str, subject: str, when: str) -> str:
        return self._waivers.apply(TestResult(status="fail", detail=""), [control], subject, when).waiver

    def _find_row_waiver(self, row: Row, when: str) -> str:
        """Return the waiver for a row that accepts its skipped checks or rule, if the row has no other deviation."""
        skipped = (name for name in _SKIPPABLE if row.tests[name].status == "waived" and row.status != "fail")
        return next(filter(None, (self._waivers.find_for_row(row.id, when, name) for name in skipped)), "")

    def _find_review(
        self, row: Row, record: ChangeRecord, since: str, waivers: Sequence[str], *, has_bypass: bool
    ) -> tuple[LaterReview, str]:
        """Return the review after `since`. `waivers` contains the waiver of each bypass, or "" if it has none."""
        later = self._select_later(row, row.reviews or (), since)
        is_approved_before = not has_bypass and row.tests["approved_as_merged"].status == "pass"
        merger = self._people.person(record.merged_by)  # their comment explains the merge, and does not review it
        comments = [
            review
            for review in self._select_later(row, record.late_comments or (), since)
            if self._people.person(review.by) != merger and row.contributors is not None
        ]
        waived = [f"Waiver: {waiver}" for waiver in dict.fromkeys(waivers) if waiver]
        if names := _name_authorized(later):
            return "approved", sentences([f"Approved by {names}", *waived])
        if not is_approved_before and (names := _name_authorized(comments)):
            return "commented", sentences([f"Reviewed by {names}, with a comment and without an approval", *waived])
        if all(waivers):
            return "waiver", sentences(["No later approval is recorded", *waived])
        if is_approved_before:
            return "approved before", row.tests["approved_as_merged"].detail
        if later or comments:
            verb, names = "Approved" if later else "Reviewed", join_names(review.by for review in later or comments)
            return "unknown", f"{verb} afterwards by {names}, but nothing proves their write access."
        if row.reviews is None and record.entered not in {"push", "force push"}:
            return "unknown", explain(record.unread.get("approvals"))
        return "none", sentences(["No later approval by another person is recorded", *waived])

    def _select_later(self, row: Row, reviews: Iterable[Review], since: str) -> list[Review]:
        """Return the reviews of the merged version after `since` by people who did not contribute to it."""
        rules = ReviewRules(self._people)
        return [
            review
            for review in reviews
            if review.when > since and review.current and not rules.find_objection(review, row.contributors or [])
        ]


def _name_authorized(reviews: Iterable[Review]) -> str:
    """Return the reviewers who had write access, each with the time of the review."""
    return join_names(f"{review.by} on {format_time(review.when)}" for review in reviews if review.authorized)


def _find_approval_waiver(row: Row) -> str:
    """Return the waiver for the missing approval of a change, unless it also skipped its checks or its rule."""
    if "fail" in {row.tests["tested"].status, row.tests["under_rule"].status}:
        return ""
    return row.tests["approved"].waiver or row.tests["approved_as_merged"].waiver


def _names(record: ChangeRecord) -> dict[str, str]:
    """Return the texts that can mark an emergency change. Descriptions often contain the word in a template."""
    request = record.request
    return {"title": request.title, "branch name": request.head_branch} if request is not None else {}


def _find_bypasses(row: Row, record: ChangeRecord, rules: RulesAt, recorded: BypassRecord | None) -> Iterator[str]:
    """Yield the bypasses of branch rules. GitHub keeps its records for one month, so the rules of that time count too."""
    if recorded is not None:
        yield f"GitHub recorded a bypass by {recorded.actor} on {format_time(recorded.when)}"
    requires_pull_request = any(known.rule.pull_request for known in rules.active)
    if record.entered in {"push", "force push"} and requires_pull_request:
        yield "The change was pushed although a rule required a pull request"
    required = max((known.rule.approvals for known in rules.active if known.rule.pull_request), default=0)
    if record.number and record.approvals is not None:
        given = len({review.by for review in record.approvals.reviews if review.when <= record.merged_at})
        if given < required:
            yield f"The change was merged with {plural(given, 'approval')} although a rule required {required}"
    if record.number and rules.required and row.tests["tested"].status in _DEVIATING:
        checks = required_results(record.checks, rules._replace(assumed=[])) or ()
        if names := join_code(check.name for check in checks if check.state in {"failed", "pending"}):
            yield f"The change was merged although {names} had not passed"
    is_suspended = requires_pull_request or any(known.switched_off for known in rules.known)
    if is_suspended and row.tests["under_rule"].status == "fail":
        yield "The change reached the branch while its rule was switched off or weakened"
