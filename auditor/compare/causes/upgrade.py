"""Decide whether a result differs only because another version of `auditor` evaluated it.

This is the only such decision. A run stores it in its causes, from which `history`, `diff`, notifications and the
evidence bundle take it. "Upgrade" stands for any other version or build, also an earlier one.
"""

from msgspec import Struct
from msgspec.structs import replace

from auditor.compare.causes.attribution import UNKNOWN, Attribution, Case, Explanation, describe_candidates
from auditor.compare.causes.changed_inputs import ChangedInputs
from auditor.compare.causes.checked_commits import CheckedCommits
from auditor.compare.causes.origins import Origin
from auditor.model.cause import RULE_KINDS, Cause, UpgradeRole
from auditor.package_data import is_built_in_policy


class Upgrade(Struct, frozen=True):
    """Separates the effects of another version from those of the team."""

    cause: Cause
    """The change of the version."""
    attribution: Attribution
    """Knows all other changes of the rules."""
    inputs: ChangedInputs
    commits: CheckedCommits

    def decide(self, case: Case, other: Explanation) -> Explanation:
        """Return the cause of a difference. `other` is its cause if the version is disregarded."""
        subject = case.difference.subject
        if other.cause.fix or self._has_expired(other) or self.attribution.is_decisive_rule(case, other.cause):
            return other
        if self.inputs.is_new_event(subject):
            return other if other.cause.kind == "event" else self._explain(Origin("event", subject), case)
        origins = self.inputs.reaching(case.difference.control, (case.was, case.now))
        is_edited = self.commits.changes_result(case.difference, case.now)
        if is_edited:
            files = [origin for origin in origins if origin in self.commits.files]
            origin = self.commits.find_file(case.difference.key) or (files[0] if len(files) == 1 else None)
            return self._explain(origin, case) if origin is not None else Explanation(UNKNOWN)
        if is_edited is not None:
            origins = [origin for origin in origins if origin not in self.commits.files]
        on_servers = [origin for origin in origins if origin.kind in {"setting", "event"}]
        is_from_servers = self.commits.depends_on_servers(case.now) if on_servers else None
        if is_from_servers is not None:
            origins = [origin for origin in origins if (origin in on_servers) == is_from_servers]
        rules = self.attribution.rules_reaching(case)
        if not (origins or rules or self._may_have_other_policy(case)):
            return Explanation(self.cause)
        explanation = self._choose(case, origins, other, has_rules=bool(rules))
        if is_from_servers:
            return explanation
        return replace(explanation, cause=replace(explanation.cause, upgrade="possibly"))

    def _choose(self, case: Case, origins: list[Origin], other: Explanation, *, has_rules: bool) -> Explanation:
        """Return the most likely change of the team. `other` can rest on facts and gaps that the version changed."""
        cause = other.cause
        is_lost = cause.kind == "source" and case.difference.after == "unknown" and not cause.file
        if is_lost or (has_rules and cause.kind in {*RULE_KINDS, "unknown"}):
            return other
        named = [origin for origin in origins if origin.name in {cause.file, cause.text}] or origins
        if len(named) == 1:
            return self._explain(named[0], case)
        return Explanation(describe_candidates([f"`{origin.name}` changed" for origin in named if origin.name]))

    def decide_number(self, case: Case) -> UpgradeRole:
        """Return what the version has to do with the other number or paths of a service."""
        return self.decide(case, self.attribution.explain(case)).cause.upgrade

    def _has_expired(self, other: Explanation) -> bool:
        """Return whether time explains a result. An age that grows, as it does in each run, proves nothing."""
        return other.cause.kind == "time" and not other.facts

    def _explain(self, origin: Origin, case: Case) -> Explanation:
        """Return an origin as the cause. The facts of a file are omitted unless one version read both sides."""
        facts = [fact for fact in case.difference.facts if fact.id == origin.name]
        if origin in self.commits.files and (checked := self.commits.differences.get(case.difference.key)):
            facts = checked.facts
        return self.attribution.origin_cause(origin, case, facts)

    def _may_have_other_policy(self, case: Case) -> bool:
        """Return whether a control of the user may have changed. Two reports do not show this."""
        audits = self.attribution.audits
        control = (audits.new.controls | audits.old.controls)[case.difference.control]
        is_unknown = audits.policies is None and audits.old.policies_sha256 != audits.new.policies_sha256
        return is_unknown and not is_built_in_policy(control.file)
