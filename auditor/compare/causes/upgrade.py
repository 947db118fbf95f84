"""Decide whether a result differs only because another version of `auditor` evaluated it.

This is the only such decision. A run stores it in its causes, from which `history`, `diff`, notifications and the
evidence bundle take it. "Upgrade" stands for any other version or build, also an earlier one.
"""

from __future__ import annotations

from functools import cached_property

from msgspec import Struct
from msgspec.structs import replace

from auditor.compare.causes.attribution import UNKNOWN, Attribution, Case, Explanation
from auditor.compare.causes.changed_inputs import ChangedInputs
from auditor.compare.causes.origins import Origin
from auditor.compare.causes.policies import is_built_in
from auditor.model.cause import Cause, UpgradeRole
from auditor.model.comparison import Difference
from auditor.model.control import PEOPLE_CONTROL, Key, Status
from auditor.model.report import Report


class Upgrade(Struct, frozen=True, dict=True):
    """Separates the effects of another version from those of the team."""

    cause: Cause
    """The change of the version."""
    attribution: Attribution
    """Knows all other changes of the rules."""
    inputs: ChangedInputs

    def decide(self, case: Case, other: Explanation) -> Explanation:
        """Return the cause of a difference. `other` is its cause if the version is disregarded."""
        subject = case.difference.subject
        if other.cause.fix or self._has_expired(other) or self.attribution.is_decisive_rule(case, other.cause):
            return other
        if self.inputs.is_new_event(subject):
            return other if other.cause.kind == "event" else self._explain(Origin("event", subject), case)
        origins = self.inputs.reaching(case.difference.control, (case.was, case.now))
        is_edited = self._is_edited(case)
        if is_edited is not None:
            origins = [origin for origin in origins if (origin in self._checked_files) == is_edited]
        rules = self.attribution.rules_reaching(case)
        if not (is_edited or origins or rules or self._may_have_other_policy(case)):
            return Explanation(self.cause)
        if other.cause.kind in {"file", "source", "time", "unknown"} and len(origins) == 1 and not rules:
            other = other if other.cause.kind == "source" and other.cause.file else self._explain(origins[0], case)
        elif other.cause.kind == "file":
            origin = Origin("file", other.cause.file)
            other = self._explain(origin, case) if origin in origins else Explanation(UNKNOWN)
        return other if is_edited else replace(other, cause=replace(other.cause, upgrade="possibly"))

    def decide_number(self, case: Case) -> UpgradeRole:
        """Return what the version has to do with the other number or paths of a service."""
        return self.decide(case, self.attribution.explain(case)).cause.upgrade

    def _has_expired(self, other: Explanation) -> bool:
        """Return whether time explains a result. An age that grows, as it does in each run, proves nothing."""
        return other.cause.kind == "time" and not other.facts

    def _explain(self, origin: Origin, case: Case) -> Explanation:
        """Return an origin as the cause. The facts of a file are omitted unless one version read both sides."""
        facts = [fact for fact in case.difference.facts if fact.id == origin.name]
        if origin in self._checked_files and (checked := self._edited.get(case.difference.key)):
            facts = checked.facts
        return self.attribution.origin_cause(origin, case, facts)

    def _may_have_other_policy(self, case: Case) -> bool:
        """Return whether a control of the user may have changed. Two reports do not show this."""
        audits = self.attribution.audits
        control = (audits.new.controls | audits.old.controls)[case.difference.control]
        is_unknown = audits.policies is None and audits.old.policies_sha256 != audits.new.policies_sha256
        return is_unknown and not is_built_in(control.file)

    def _is_edited(self, case: Case) -> bool | None:
        """Return whether the commits between the audits change a result if this version evaluates both sides. None if
        this is unknown, also if that check does not reproduce the newer result."""
        key, comparison = case.difference.key, self._check and self._check.comparison
        if not comparison or self._statuses.get(key) != case.difference.after:
            return None
        is_recounted = key[0] == PEOPLE_CONTROL and any(change.service == key[2] for change in comparison.services)
        return is_recounted or key in self._edited

    @cached_property
    def _check(self) -> Report | None:
        audits = self.attribution.audits
        is_same = audits.old.checkout == audits.new.checkout and not self.inputs.origins.changed_files
        return None if is_same else audits.check_commits()

    @cached_property
    def _statuses(self) -> dict[Key, Status]:
        return {result.key: result.status for result in self._check.results} if self._check else {}

    @cached_property
    def _edited(self) -> dict[Key, Difference]:
        """The differences of the check, except findings that only have another reason."""
        comparison = self._check and self._check.comparison
        differences = comparison.differences if comparison else ()
        return {one.key: one for one in differences if one.change != "fails otherwise"}

    @cached_property
    def _checked_files(self) -> set[Origin]:
        """The changed files of which the check compared the same two versions as the audits."""
        if self._check is None:
            return set()
        hashes = {source.uri: source.sha256 for source in self._check.sources.values()}
        checkouts = self.attribution.audits.checkouts
        return {
            Origin("file", uri)
            for uri, (before, after) in self.inputs.origins.changed_files.items()
            if hashes.get(uri, "") == after
            and (older := checkouts.older_hash(uri)) is not None
            and before in {"", older}
        }
