"""Decide whether a result that the older run does not show is still no change of the audited systems.

This needs a proof that the older evidence gives the result too. Evidence that the older run did not read proves nothing,
because the setting can have changed on the same day. So neither another token nor an edit of `sources` excuses a result.
"""

from collections.abc import Callable, Sequence
from functools import cached_property

from msgspec import Struct

from auditor.compare import Sides
from auditor.compare.causes import Audits
from auditor.compare.causes.changed_inputs import ChangedInputs
from auditor.compare.causes.checkouts import Checkouts
from auditor.compare.causes.origins import Origins
from auditor.compare.facts import rename_id
from auditor.errors import AuditorError
from auditor.model.accounts import matches_account
from auditor.model.cause import RULE_KINDS, Cause
from auditor.model.comparison import Difference
from auditor.model.control import Key
from auditor.model.gap import Gap
from auditor.model.report import Report, Result
from auditor.policy.finding_changes import changed_findings, compare_failures

EvaluateEarlier = Callable[[], Report]
"""Evaluates the evidence of the older run with the policies and the scope of the newer one. Raises AuditorError."""


class Tolerance(Struct, frozen=True, dict=True):
    """The new or worse results that join the starting point."""

    sides: Sides
    causes: Sequence[Cause]
    evaluate_earlier: EvaluateEarlier

    def covers(self, difference: Difference, was: Result | None, now: Result) -> bool:
        """Return whether a new or worse result is no regression."""
        if difference.upgrade == "only" or self._repeats_earlier_gaps(was, now) or self._continues_updates(now):
            return True
        return bool(self._edited_rules) and (self._has_same_inputs(was, now) or self._shows_earlier(was, now))

    def _shows_earlier(self, was: Result | None, now: Result) -> bool:
        """Return whether today's rules change the older result, so that the newer one is no worse."""
        report, earlier = self._earlier_report, self._earlier_results.get(now.key)
        if report is None or earlier is None or earlier.status != now.status:
            return False
        if was is not None and was.status == earlier.status and not _is_worse(was, earlier):
            return False
        if now.status == "fail":
            return not _is_worse(earlier, now)
        earlier_gaps = {(gap.kind, gap.path) for gap in _list_gaps(earlier, report)}
        return all((gap.kind, gap.path) in earlier_gaps for gap in _list_gaps(now, self.sides.new))

    def _has_same_inputs(self, was: Result | None, now: Result) -> bool:
        """Return whether no changed file, setting or event can reach a result, so that its older evidence is the current
        one. This covers what collectors derive from the scope, such as production jobs, which no evaluation repeats."""
        rules = self._edited_rules
        if any((cause.setting or "").startswith("sources") for cause in rules):
            return False
        if not any(now.key in cause.results for cause in rules) or self._inputs.is_new_event(now.subject):
            return False
        return not self._inputs.reaching(now.control, (was, now))

    def _repeats_earlier_gaps(self, was: Result | None, now: Result) -> bool:
        """Return whether new activity is unknown for the same causes as earlier activity, such as a missing permission."""
        if now.status != "unknown" or now.aspect != "operation" or (was is not None and was.status == "pass"):
            return False
        gaps = _list_gaps(now, self.sides.new)
        return 0 < len(gaps) == len(now.reasons) and all((gap.kind, gap.hint) in self._earlier_gaps for gap in gaps)

    def _continues_updates(self, now: Result) -> bool:
        """Return whether an unreviewed change is an update of a bot that `changes.standard` lists, and whose updates
        needed no person in the older run either."""
        changes, old = self.sides.changes, self.sides.old
        change = changes.new.change.get(now.subject) if changes and now.control == "duties.changes_reviewed" else None
        if change is None or (service := old.services.get(now.container)) is None:
            return False
        bots = {bot for bot in service.update_bots or () if matches_account(old.scope.standard_authors or (), bot)}
        is_automatic = bool(change.program_approvers) or change.merged_by in bots
        return is_automatic and bool(change.accounts) and bots.issuperset(change.accounts)

    @cached_property
    def _edited_rules(self) -> list[Cause]:
        """The edits of what is evaluated, and how. The end of a waiver or confirmation is no such edit."""
        return [cause for cause in self.causes if cause.kind in RULE_KINDS - {"waiver"}]

    @cached_property
    def _earlier_gaps(self) -> set[tuple[str, str]]:
        return {(gap.kind, gap.hint) for gap in self.sides.old.gaps}

    @cached_property
    def _inputs(self) -> ChangedInputs:
        sides = self.sides
        checkouts = Checkouts(None, sides.old, sides.new, current=False)  # no commit is needed, so none is opened
        audits = Audits(sides.old, sides.new, sides.all_renamed, sides.changes, sides.policies, checkouts)
        return ChangedInputs(Origins(audits))

    @cached_property
    def _earlier_report(self) -> Report | None:
        """The results of the older evidence under today's rules. None if they cannot be determined."""
        try:
            return self.evaluate_earlier()
        except AuditorError:
            return None

    @cached_property
    def _earlier_results(self) -> dict[Key, Result]:
        results = self._earlier_report.results if self._earlier_report is not None else []
        return {(each.control, each.aspect, rename_id(each.subject, self.sides.all_renamed)): each for each in results}


def _is_worse(was: Result, now: Result) -> bool:
    return was.status == "fail" and compare_failures(was, now, *changed_findings(was, now)) == "worse"


def _list_gaps(result: Result, report: Report) -> list[Gap]:
    return [report.gaps[reason.gap] for reason in result.reasons if reason.gap is not None]
