"""The rules of a branch at the time of a merge, and the test "under the branch rule"."""

from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Collection
from typing import NamedTuple

from msgspec.structs import replace

from auditor.model.layout import Feature
from auditor.model.readings import BypassRecord, ChangeRecord, RequiredCheck, Rule, RuleEvaluation, RuleVersion, Unread
from auditor.model.register import Origin, TestResult
from auditor.readers.text.times import seconds_between
from auditor.reports.common.words import format_time
from auditor.runs.register.facts import OBSERVED_WITHIN, Branch, Seen
from auditor.runs.register.words import explain, join_code, unknown
from auditor.words import capitalize, inflect, plural

HISTORY = "GitHub's ruleset history"
BRANCH_RULES = "GitHub's branch rules"
INSIGHTS = "GitHub's rule insights"
_PUSHES = {"push": "a direct push", "force push": "a force push"}


class KnownRule(NamedTuple):
    """The state of a rule at a time."""

    rule: Rule
    origin: Origin
    proof: str
    """How it is known, as a phrase."""
    switched_off: str = ""
    """Who stopped it from requiring a pull request, and when, as a sentence."""


class RulesAt(NamedTuple):
    """The rules of a branch at a time."""

    known: list[KnownRule]
    unknown: list[str]
    """For each rule whose state is unknown, the reason."""
    assumed: list[RequiredCheck]
    """The checks of the nearest known state of the rules that were unknown or switched off."""
    observed: Origin | None
    """Set if all rules were read shortly before and after."""
    bypass: str = ""
    """Who or what bypassed the rules with the change at that time, such as "a direct push"."""
    enforced: Origin | None = None
    """Set if the rules are not complete, but GitHub recorded that one required a pull request for the change."""
    checks_passed: bool = False
    """Whether the rules are not complete, but GitHub recorded that the change passed the required checks."""

    @property
    def active(self) -> list[KnownRule]:
        return [known for known in self.known if known.rule.active]

    @property
    def required(self) -> list[RequiredCheck]:
        return list(dict.fromkeys(check for known in self.active for check in known.rule.checks))

    @property
    def is_complete(self) -> bool:
        """Return whether no other rule is expected. Deleted rules leave no history, so an empty list proves nothing."""
        proves = any(_enforces(known.rule) or known.switched_off for known in self.known)
        return not self.unknown and (proves or self.observed is not None)


def _enforces(rule: Rule) -> bool:
    return rule.active and rule.pull_request


def _name(rule: Rule) -> str:
    return "the classic branch protection" if rule.id == "classic" else f"ruleset `{rule.name}`"


def _find_bypasses(branch: Branch) -> dict[str, str]:
    """Return who or what bypassed the rules at the time of each change. A time is omitted if its changes differ."""
    found: dict[str, set[str]] = defaultdict(set)
    for change in branch.changes.values():
        record = change.record
        recorded = branch.bypasses.get(record.commit)
        found[record.merged_at].add(_PUSHES.get(record.entered) or (recorded.actor if recorded else ""))
    return {time: bypasses.pop() for time, bypasses in found.items() if len(bypasses) == 1}


class RuleHistory:
    """All that was read about the rules of a branch."""

    def __init__(self, branch: Branch, lacks: Collection[Feature] = ()) -> None:
        self._lacks = lacks
        self._evaluations: dict[str, tuple[RuleEvaluation, Seen]] = {}
        versions: dict[str, dict[str, RuleVersion]] = defaultdict(dict)
        self._histories: dict[str, list[tuple[str, Seen]]] = defaultdict(list)
        """Rule -> the readings of its history, each with the time of its first version."""
        self._created: dict[str, str] = {}
        self._snapshots: list[tuple[Seen, dict[str, Rule]]] = []
        self._active: dict[str, list[tuple[str, Rule]]] = defaultdict(list)
        """Rule -> the times at which it is known to have been active, with its content."""
        self._rules: dict[str, Rule] = {}
        self._last_listed: dict[str, str] = {}
        self._unread: dict[Unread, None] = {}
        """Why rules could not be read, in the order of the readings."""
        self._bypasses = _find_bypasses(branch)
        own = [(rules, seen) for rules, seen in branch.rules if not seen.is_imported]
        self._own = RuleHistory(replace(branch, rules=own), lacks) if len(own) < len(branch.rules) else None
        for rules, seen in sorted(branch.rules, key=lambda entry: entry[1].at):
            self._created = rules.created | self._created
            if rules.unread is not None:
                self._unread.setdefault(rules.unread)
            starts: dict[str, str] = {}
            for version in rules.versions:
                versions[version.rule.id].setdefault(version.since, version)
                starts.setdefault(version.rule.id, version.since)
            for identity, start in starts.items():
                self._histories[identity].append((start, seen))
            for rule in (*(version.rule for version in rules.versions), *(rules.current or ())):
                self._rules[rule.id], self._last_listed[rule.id] = rule, seen.at
            if rules.current is not None:
                self._snapshots.append((seen, {rule.id: rule for rule in rules.current}))
        for rules, seen in sorted(branch.rules, key=lambda entry: entry[1].is_imported):
            for evaluation in rules.evaluations or ():
                self._evaluations.setdefault(evaluation.commit, (evaluation, seen))
        self._versions = {
            identity: [entry for _, entry in sorted(found.items())] for identity, found in versions.items()
        }
        states = [(version.since, version.rule) for found in self._versions.values() for version in found]
        states += [(seen.at, rule) for seen, rules in self._snapshots for rule in rules.values()]
        for time, rule in sorted(states, key=lambda state: state[0]):
            if rule.active:
                self._active[rule.id].append((time, rule))

    def select(self, time: str) -> RuleHistory:
        """Return the history that decides a time. Imported readings count only if the others leave the rules open."""
        return self._own if self._own is not None and self._own.at(time).is_complete else self

    def of_change(self, change: ChangeRecord) -> RulesAt:
        """Return the rules at the merge of a change, with GitHub's record of that merge if they are not complete."""
        rules = self.at(change.merged_at)
        if rules.is_complete or change.commit not in self._evaluations:
            return rules
        evaluation, seen = self._evaluations[change.commit]
        return rules._replace(
            enforced=seen.origin(change.merged_at, INSIGHTS) if evaluation.pull_request else None,
            checks_passed=evaluation.checks_passed and not any(known.switched_off for known in rules.known),
        )

    def at(self, time: str) -> RulesAt:
        """Return the rules at a time."""
        index = bisect_left(self._snapshots, time, key=lambda snapshot: snapshot[0].at)
        before = self._snapshots[index - 1] if index else None
        after = self._snapshots[index] if index < len(self._snapshots) else None
        observed = None
        if before and after and seconds_between(before[0].at, after[0].at) <= OBSERVED_WITHIN:
            observed = Origin(how="observed", on=after[0].at[:10], source=BRANCH_RULES)
            observed = next(
                (seen.origin(time, BRANCH_RULES) for seen, _ in (before, after) if seen.is_imported), observed
            )
        known, reasons, uncertain, later = [], [], [], []
        for identity, rule in self._rules.items():
            state = self._from_history(identity, time)
            if state is None and self._created.get(identity, "") > time:
                later.append(identity)
                continue
            if state is None and before and self._last_listed[identity] < before[0].at:  # it was deleted
                continue
            if state is None and before and after and observed and self._is_unchanged(identity, before, after):
                if identity not in after[1]:
                    continue
                proof = f"according to the readings of {before[0].at[:10]} and {after[0].at[:10]}"
                state = KnownRule(after[1][identity], observed, proof)
            if state is None:
                reasons.append(self._why_unknown(rule, time))
            else:
                known.append(state)
            if state is None or state.switched_off or (not state.rule.active and self._was_active(identity, time)):
                uncertain.append(identity)
        rules = RulesAt(known, reasons, [], observed, self._bypasses.get(time, ""))
        if after and "later_rules" not in self._lacks:  # a new rule can have replaced one, but not after a reading
            later = [identity for identity in later if self._created[identity] <= after[0].at]
        nearest = [*uncertain, *([] if rules.is_complete else later)]
        checks = dict.fromkeys(check for identity in nearest for check in self._nearest_checks(identity, time))
        return rules._replace(assumed=[check for check in checks if check not in rules.required])

    def _was_active(self, identity: str, time: str) -> bool:
        return bool(self._active[identity]) and self._active[identity][0][0] <= time

    def _is_unchanged(
        self, identity: str, before: tuple[Seen, dict[str, Rule]], after: tuple[Seen, dict[str, Rule]]
    ) -> bool:
        """Return whether two readings are equal, and the rule was not saved between them."""
        is_saved = any(before[0].at < version.since <= after[0].at for version in self._versions.get(identity, ()))
        return before[1].get(identity) == after[1].get(identity) and not is_saved

    def _from_history(self, identity: str, time: str) -> KnownRule | None:
        readings = self._histories.get(identity, [])
        first = bisect_left(readings, time, key=lambda reading: reading[1].at)
        seen = next((seen for start, seen in readings[first:] if start <= time), None)
        if seen is None:
            return None
        versions = self._versions[identity]
        index = bisect_right(versions, time, key=lambda version: version.since) - 1
        off = "" if _enforces(versions[index].rule) else self._describe_switch(versions, index)
        return KnownRule(versions[index].rule, seen.origin(time, HISTORY), "according to its history", off)

    def _describe_switch(self, versions: list[RuleVersion], index: int) -> str:
        """Return who switched a rule off. "" if it has not required a pull request since it was created."""
        start = index
        while start and not _enforces(versions[start - 1].rule):
            start -= 1
        version = versions[start]
        end = next((later.since for later in versions[index:] if _enforces(later.rule)), "")
        created = self._created.get(version.rule.id)
        if not start and not (end and created and seconds_between(created, version.since) > 60):
            return ""
        action = "changed to require no pull request" if version.rule.active else "switched off"
        by = f" by {version.by}" if version.by else ""
        until = f", until {format_time(end)}" if end else ""
        return f"{capitalize(_name(version.rule))} was {action}{by} on {format_time(version.since)}{until}."

    def _describe_suspension(self, identity: str, rules: RulesAt, time: str) -> str:
        """Return who removed all approvals or all checks from a rule that later required them again. "" if no one did,
        or if another rule required them."""
        versions = self._versions.get(identity, [])
        index = bisect_right(versions, time, key=lambda version: version.since)
        for field in ("approvals", "checks"):
            if any(getattr(known.rule, field) for known in rules.active):
                continue
            requiring = [
                i for i, version in enumerate(versions) if version.rule.active and getattr(version.rule, field)
            ]
            place = bisect_left(requiring, index)
            if 0 < place < len(requiring) and requiring[place - 1] + 1 < index:
                first, end = versions[requiring[place - 1] + 1], versions[requiring[place]].since
                by = f" by {first.by}" if first.by else ""
                return (
                    f"{capitalize(_name(first.rule))} was changed to require no {field}{by} on "
                    f"{format_time(first.since)}, until {format_time(end)}."
                )
        return ""

    def _nearest_checks(self, identity: str, time: str) -> list[RequiredCheck]:
        """Return the checks that a rule last required before a time, or else first required after it."""
        states = self._active[identity]
        index = bisect_right(states, time, key=lambda state: state[0])
        return states[max(index - 1, 0)][1].checks if states else []

    def _why_unknown(self, rule: Rule, time: str) -> str:
        state = f"The state of {_name(rule)} on {time[:10]} is unknown"
        start = next((version.since for version in self._versions.get(rule.id, ()) if version.since > time), "")
        if start:
            reasons = [explain(unread) for unread in self._unread]
            named = [reason for reason in reasons if f"ruleset {rule.name} ".lower() in reason.lower()]
            if complete := next((reason for reason in named if f"before {start[:10]}" in reason), ""):
                return complete
            known = f"The state of {_name(rule)} is known only from {start[:10]} on."
            return " ".join([known, *(named or reasons)[:1]])
        if self._snapshots and time <= self._snapshots[0][0].at:
            return f"{state}. No history of it is available, and it was first read on {self._snapshots[0][0].at[:10]}."
        return f"{state}. No history of it is available, and there are no equal readings shortly before and after."

    def evaluate(self, rules: RulesAt, time: str, bypass: BypassRecord | None) -> TestResult:
        """Return whether a rule required a pull request at a time, and none of its requirements was suspended."""
        note = f" GitHub recorded a bypass by {bypass.actor} on {format_time(bypass.when)}." if bypass else ""
        for known in rules.known:
            if _enforces(known.rule) and (suspension := self._describe_suspension(known.rule.id, rules, time)):
                if rules.unknown:
                    return unknown(" ".join([suspension, *rules.unknown]) + note)
                return TestResult(status="fail", detail=suspension + note, origin=known.origin)
        for known in rules.known:
            if _enforces(known.rule):
                if rules.bypass in _PUSHES.values():
                    note = f" The rule was active, but {rules.bypass} bypassed it: see test B.{note}"
                detail = f"{capitalize(_name(known.rule))} required a pull request, {known.proof}.{note}"
                return TestResult(status="pass", detail=detail, origin=known.origin)
        if rules.enforced is not None:
            detail = f"A rule required a pull request, according to GitHub's record of this change.{note}"
            return TestResult(status="pass", detail=detail, origin=rules.enforced)
        off = [known for known in rules.known if known.switched_off]
        switches = [known.switched_off for known in off]
        if rules.unknown:
            return unknown(" ".join([*switches, *rules.unknown]) + note)
        if off:
            return TestResult(status="fail", detail=" ".join(switches) + note, origin=off[0].origin)
        if rules.observed is not None:
            detail = f"No rule required a pull request, according to the readings before and after the change.{note}"
            return TestResult(status="fail", detail=detail, origin=rules.observed)
        if not self._snapshots:
            return unknown(explain(next(iter(self._unread), None), "The rules of the branch are not read yet.") + note)
        return unknown(
            f"No known rule required a pull request on {time[:10]}. Another rule may have applied, because GitHub "
            f"keeps no history of deleted rules.{note}"
        )


def describe_rules(rules: RulesAt) -> str | None:
    """Return what the active rules required, and whether they were bypassed. None if it is unknown."""
    if not rules.is_complete and not any(_enforces(known.rule) for known in rules.known):
        return f"pull request, according to {INSIGHTS}" if rules.enforced else None
    parts = [_describe_rule(known.rule) for known in rules.active]
    if rules.bypass and any(_enforces(known.rule) for known in rules.known):
        parts.append(f"bypassed by {rules.bypass}")
    return "; ".join(parts)


def _describe_rule(rule: Rule) -> str:
    parts = [plural(rule.approvals, "approval") if rule.approvals else "pull request"] if rule.pull_request else []
    if rule.checks:
        parts.append(f"{inflect(len(rule.checks), 'check')} {join_code(check.name for check in rule.checks)}")
    return f"`{rule.name}`: {', '.join(parts) or 'no pull request or check'}"
