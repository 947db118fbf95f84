"""Decide whether a result is only new because the audit reads or evaluates more than before, or continues what it showed."""

from collections.abc import Sequence
from functools import cached_property

from msgspec import Struct

from auditor.compare import Sides
from auditor.compare.causes.changed_inputs import is_event_after
from auditor.compare.regressions.edited_scope import EditedScope
from auditor.compare.regressions.unread import list_servers
from auditor.model.accounts import matches_account
from auditor.model.cause import RULE_KINDS, Cause
from auditor.model.comparison import Difference
from auditor.model.control import Key
from auditor.model.report import Report, Result

_WIDER_RULES = RULE_KINDS - {"waiver", "scope"}
"""Causes that change which controls apply, or what they require. The end of a waiver or confirmation is no such cause."""


class FirstSeen(Struct, frozen=True, dict=True):
    """What another token, another version of `auditor` or another scope shows for the first time."""

    sides: Sides
    causes: Sequence[Cause]
    scope: EditedScope
    has_other_token: bool
    """Whether the runs have different credentials, and are not from the same job."""

    @cached_property
    def may_read_more(self) -> bool:
        """Whether the newer run may have access to more evidence."""
        return self.has_other_token or _reads_more(self.sides.new, self.sides.old)

    @cached_property
    def may_read_less(self) -> bool:
        """Whether the newer run may have access to less evidence."""
        return self.has_other_token or _reads_more(self.sides.old, self.sides.new)

    def explains(self, difference: Difference, was: Result | None, now: Result, *, has_passed: bool) -> bool:
        """Return whether a new or worse result is no change of the audited systems. `has_passed`: whether it passed in
        the last run that could read its evidence."""
        cause, changes = self._causes.get(now.key), self.sides.changes
        if difference.upgrade == "only" or (not has_passed and self._repeats_earlier_gaps(now)):
            return True
        if self._continues_updates(now):
            return True
        if changes is not None and is_event_after(changes.new, now.subject, self.sides.old.as_of):
            return False
        if (cause is not None and cause.kind in _WIDER_RULES) or self._follows_from_scope(cause, was, now):
            return not self._loses_server
        if not self.may_read_more or (cause is not None and cause.kind in {"file", "waiver", "time"}):
            return False
        if now.status == "unknown":
            gaps = (self.sides.new.gaps[reason.gap] for reason in now.reasons if reason.gap is not None)
            is_edited = bool(cause and cause.file) and any(gap.origin == "file" for gap in gaps)
            return not (is_edited or self._loses_server)
        return not has_passed or now.subject in self._without_assumption

    def _follows_from_scope(self, cause: Cause | None, was: Result | None, now: Result) -> bool:
        """Return whether an edit of the scope is proven to explain a result. The cause alone is no proof, because a
        comparison also names the edit if it finds nothing else."""
        if not self._has_other_scope:
            return False
        if cause is not None and cause.kind == "scope" and self.scope.has_same_inputs(was, now):
            return True
        return self.scope.shows_earlier(was, now)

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
    def _has_other_scope(self) -> bool:
        return any(cause.kind == "scope" for cause in self.causes)

    @cached_property
    def _causes(self) -> dict[Key, Cause]:
        return {key: cause for cause in self.causes for key in cause.results}

    @cached_property
    def _loses_server(self) -> bool:
        return not list_servers(self.sides.old) <= list_servers(self.sides.new)

    @cached_property
    def _without_assumption(self) -> set[str]:
        """The services whose number of people rested on an assumption that the newer run does not need."""
        current = {each.id for each in self.sides.new.questions if each.state == "assumed"}
        ended = (each for each in self.sides.old.questions if each.state == "assumed" and each.id not in current)
        return {name for each in ended for name in each.services}

    @cached_property
    def _earlier_gaps(self) -> set[tuple[str, str]]:
        return {(gap.kind, gap.hint) for gap in self.sides.old.gaps}

    def _repeats_earlier_gaps(self, now: Result) -> bool:
        """Return whether activity is unknown for the same causes as earlier activity, such as a missing permission."""
        gaps = [self.sides.new.gaps[reason.gap] for reason in now.reasons if reason.gap is not None]
        has_only_gaps = now.status == "unknown" and now.aspect == "operation" and 0 < len(gaps) == len(now.reasons)
        return has_only_gaps and all((gap.kind, gap.hint) in self._earlier_gaps for gap in gaps)


def _reads_more(report: Report, other: Report) -> bool:
    """Return whether a run has read a server that the other one has not, or a request that was refused there."""
    if list_servers(report) - list_servers(other):
        return True
    lacking = (gap.source for gap in other.gaps if not gap.transient and gap.source in other.sources)
    refused = (name for name in lacking if other.sources[name].kind == "live" and other.sources[name].status != "read")
    return any(name in report.sources and report.sources[name].status == "read" for name in refused)
