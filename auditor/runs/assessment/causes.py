"""Find what began and what ended a deviation, and which rules were weakened, from the causes that the runs store."""

from collections.abc import Container, Iterator, Mapping, Sequence

from msgspec import UNSET
from msgspec.structs import replace

from auditor.compare.causes.reach import can_change, can_setting_change
from auditor.model.assessment import RuleChange
from auditor.model.cause import RULE_KINDS, Cause, CauseKind
from auditor.model.control import SEVERITIES, Key
from auditor.model.history import Redefined
from auditor.model.record import group_by
from auditor.model.report import AskedControl
from auditor.runs.history.timeline import Timeline
from auditor.runs.history.wording import describe_change

_NO_EXPLANATION: frozenset[CauseKind] = frozenset({"source", "waiver", "unknown"})
"""Causes that explain why the status of a result changed, but not why a resource began or ceased to deviate."""
_CRITERIA: frozenset[CauseKind] = frozenset({"parameter", "policy", "scope"})
"""Causes that can make a result pass although the resource is unchanged."""
_KINDS: Mapping[str, CauseKind] = {
    "parameter": "parameter",
    "policy": "policy",
    "scope": "scope",
    "container": "scope",
    "asked": "selection",
    "enforced": "selection",
}
"""Type of a change in the timeline -> type of its cause."""


class StoredCauses:
    """The causes of all runs of a timeline. Runs are identified by their index in it."""

    def __init__(self, timeline: Timeline, aliases: Mapping[str, str], controls: Mapping[str, AskedControl]) -> None:
        """`aliases` contains the former IDs of controls, and `controls` all controls of the runs."""
        self._timeline, self._controls = timeline, controls
        self._explaining: dict[tuple[int, Key], list[Cause]] = {}
        self._upgrades: dict[int, Cause] = {}
        self._rules: list[list[Cause]] = []
        self._redefined = group_by(timeline.redefined, lambda change: change.run.run)
        self._raised = group_by(filter(_raises_fail_on, timeline.settings), lambda change: change.run.run)
        for index, causes in enumerate(timeline.causes):
            self._rules.append([])
            is_upgrade = timeline.find_upgrade(index) is not None
            for stored in causes:
                affected = [aliases.get(name, name) for name in stored.controls]
                cause = replace(stored, results=[], controls=affected, renamed=UNSET)
                if cause.weakens or cause.kind in RULE_KINDS:
                    self._rules[index].append(replace(cause, upgrade=UNSET))
                if cause.upgrade == "only":
                    self._upgrades[index] = cause
                for key in stored.results if cause.kind not in _NO_EXPLANATION or is_upgrade else ():
                    self._explaining.setdefault((index, key), []).append(cause)

    def explaining(self, keys: Sequence[Key], runs: range) -> list[Cause]:
        """Return the causes in these runs that explain a result. `keys` are its current and its former keys. An upgrade
        is the only cause if it is in the only run: across several runs, some could not evaluate the result."""
        causes = [cause for index in runs for key in keys for cause in self._explaining.get((index, key), ())]
        # A stored change of the scope can list results that it cannot change.
        causes = [cause for cause in causes if can_change(cause, self._controls[keys[0][0]])]
        if len(runs) == 1:
            is_upgrade = runs[0] in self._upgrades and self._timeline.has_all_causes(runs[0])
            return causes or ([self._upgrades[runs[0]]] if is_upgrade else [])
        return [replace(cause, upgrade=UNSET) if cause.upgrade == "only" else cause for cause in causes]

    def changed_criteria(self, control: str, runs: range, *, is_explained: bool) -> list[Cause]:
        """Return the changes in these runs that may have made a control accept more.

        `is_explained` means that stored causes explain the result. If not, every change of the parameters, the policies
        and the scope counts, because its effect is unknown. An upgrade in the only run counts only if it is among the
        stored causes of the result.
        """
        causes = []
        for index in runs:
            stored = [
                cause
                for cause in self._rules[index]
                if cause.kind in _CRITERIA
                and not (len(runs) == 1 and index in self._upgrades and cause.text == self._upgrades[index].text)
                and (cause.weakens or not is_explained)
                and self._affects(cause, control)
            ]
            derived = [] if is_explained else self._derive(index, self._controls[control])
            causes += stored or [each for each in derived if each.kind in _CRITERIA and self._affects(each, control)]
        return causes

    def _affects(self, cause: Cause, control: str) -> bool:
        """Return whether a change of the rules can make a resource of a control pass."""
        return control in cause.controls if cause.controls else can_change(cause, self._controls[control])

    def rule_changes(self, controls: Container[str]) -> Iterator[RuleChange]:
        """Yield the changes that weakened these controls. For runs without stored changes of the rules, yield the
        changes that may have done so."""
        for index, stored in enumerate(self._rules):
            causes = (
                [cause for cause in stored if cause.weakens]
                if stored or index in self._upgrades
                else self._derive(index)
            )
            for cause in causes:
                if not cause.controls or any(name in controls for name in cause.controls):
                    yield RuleChange(cause=cause, run=self._timeline.reference(index))

    def _derive(self, index: int, reached: AskedControl | None = None) -> list[Cause]:
        """Return the changes of the rules that a comparison of two reports shows, except for additions, and for settings
        that cannot change the control `reached`."""
        number = self._timeline.runs[index].run.number
        causes = [
            Cause(kind="selection", text=describe_change(change), weakens=True)
            for change in self._raised.get(number, ())
        ]
        for change in self._redefined.get(number, ()):
            if not _only_adds(change) and (reached is None or _can_change(change, reached)):
                control = change.name.partition(":")[0]
                controls = [control] if control in self._timeline.controls else []
                causes.append(Cause(kind=_KINDS[change.what], text=describe_change(change), controls=controls))
        return causes


def _raises_fail_on(change: Redefined) -> bool:
    """Return whether fewer severities fail the run after a change of a setting."""
    ranks: dict[str, int] = {severity: rank for rank, severity in enumerate(SEVERITIES)}
    is_higher = ranks.get(change.after, 0) > ranks.get(change.before, 0)
    return (change.what, change.name) == ("setting", "fail_on") and is_higher


def _can_change(change: Redefined, control: AskedControl) -> bool:
    """Return whether a change can make a resource of a control pass. It is false only for a setting of `scope`."""
    if change.what != "scope":
        return True
    key = change.name.partition(".")[0]  # the rest is the name of an entry, such as a secret
    return can_setting_change(f"scope.{key}", control, only_adds=not change.before)


def _only_adds(change: Redefined) -> bool:
    """Return whether a change cannot weaken the rules, because everything is still evaluated and enforced."""
    match change.what:
        case "asked":
            return set(change.before.split(", ")) - {""} <= set(change.after.split(", "))
        case "enforced":
            return change.after == "enforced"
        case "container":
            return bool(change.after)
        case _:
            return change.what == "policy" and not change.before
