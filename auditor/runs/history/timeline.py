"""Determine what changed from run to run: results, states of controls, scope and policies."""

from collections import Counter, defaultdict
from collections.abc import Callable, Iterator, Mapping
from functools import cached_property
from itertools import groupby
from typing import Any

import msgspec
from msgspec import UNSET, Struct

from auditor.compare.facts import rename_id
from auditor.compare.policy_logic import has_same_logic
from auditor.model.cause import Cause, UpgradeRole
from auditor.model.control import Key, Status
from auditor.model.history import Redefined, Seen, State
from auditor.model.ids import resource_id
from auditor.model.record import ORGANIZATION
from auditor.runs.history.reading import SHOWN_STATUSES, Reader, RunEntry, StoredControl, StoredResult, Waiver
from auditor.runs.history.rules import SettingChanges
from auditor.runs.history.upgrades import load_causes


class ResultChange(Struct, frozen=True):
    """A change of a result."""

    run: int
    """Index of the first run with this result in `Timeline.runs`."""
    result: StoredResult | None
    """New result. None if it no longer exists."""
    waiver: Waiver | None = None


class Timeline(Struct, dict=True):
    """The runs whose contents are available, and the changes in each."""

    runs: list[RunEntry] = []
    results: dict[Key, list[ResultChange]] = msgspec.field(default_factory=lambda: defaultdict(list))
    """Control, aspect and resource -> changes of the result."""
    states: dict[str, list[tuple[int, State]]] = msgspec.field(default_factory=lambda: defaultdict(list))
    """Control -> index of the run and new state."""
    controls: dict[str, StoredControl] = {}
    """Controls with their latest settings."""
    redefined: list[Redefined] = []
    """Changes of scope, controls and policies."""
    settings: list[Redefined] = []
    """Changes of waivers, the baseline and the settings for the exit code."""
    causes: list[list[Cause]] = []
    """For each run, why it differs from the one before it."""

    def find_upgrade(self, run: int) -> Cause | None:
        """Return the change of the version of `auditor` in a run, by its index. None if there is none."""
        return next((cause for cause in self.causes[run] if cause.upgrade == "only"), None)

    def upgrade_role(self, run: int, key: Key, result: StoredResult | None) -> UpgradeRole:
        """Return what another version of `auditor` has to do with a changed result in a run. A change that no cause
        explains is none for `auditor diff`, such as a finding that only repeats another."""
        if self.find_upgrade(run) is None:
            return UNSET
        keys = [key, *([(result.control, result.aspect, result.subject)] if result else [])]
        roles = (self.explained(run)[one].upgrade for one in keys if one in self.explained(run))
        return next(roles, "only" if self.has_all_causes(run) else UNSET)

    def has_all_causes(self, run: int) -> bool:
        """Return whether the causes of a run come from a comparison with the run before it in this timeline."""
        return run > 0 and self.runs[run - 1].run.number + 1 == self.runs[run].run.number

    def explained(self, run: int) -> dict[Key, Cause]:
        """Return the cause of each result that differs in a run."""
        if run not in self._explained:
            self._explained[run] = {key: cause for cause in self.causes[run] for key in cause.results}
        return self._explained[run]

    @cached_property
    def _explained(self) -> dict[int, dict[Key, Cause]]:
        return {}

    def reference(self, run: int) -> Seen:
        """Return the number and time of a run, by its index."""
        return run_reference(self.runs[run])


def run_reference(entry: RunEntry) -> Seen:
    """Return the number and time of a run."""
    return Seen(run=entry.run.number, as_of=entry.run.as_of)


def create_timeline(
    reader: Reader, entries: list[RunEntry], status_of: Callable[[StoredResult], Status] = lambda result: result.status
) -> Timeline:
    """Compare the runs in their order. `status_of`: how a result counts for the state of its control. Raises
    StoreError."""
    timeline = Timeline(runs=[entry for entry in entries if entry.pieces is not None])
    builder = _TimelineBuilder(reader, timeline, status_of)
    number = 0
    for _, group in groupby(timeline.runs, key=lambda entry: entry.run.month):
        month_entries = list(group)
        reader.load(month_entries)
        for entry in month_entries:
            builder.add_run(number, entry)
            number += 1
    return timeline


class _TimelineBuilder:
    """Compares each run with the previous one."""

    def __init__(self, reader: Reader, timeline: Timeline, status_of: Callable[[StoredResult], Status]) -> None:
        self.reader, self.timeline, self.status_of = reader, timeline, status_of
        self.results: dict[tuple[str, frozenset[str]], dict[Key, StoredResult]] = {}
        """Results of the latest run, by their hash and the former names that apply."""
        self.counts: dict[str, Counter[Any]] = defaultdict(Counter)
        """Control -> number of results with each status."""
        self.waived: set[Key] = set()
        """Results that a waiver covers."""
        self.waivers: list[Waiver] = []
        self.members: dict[str, bytes] = {}
        """Member of the report -> its latest content."""
        self.controls: dict[str, StoredControl] = {}
        self.settings = SettingChanges(reader)

    def add_run(self, number: int, entry: RunEntry) -> None:
        """Add a run and its changes."""
        names = self.reader.current_names(entry)
        has_other_waivers = self._has_changed("waivers", entry)
        if has_other_waivers:
            self.waivers = msgspec.json.decode(self.members["waivers"], type=list[Waiver])
        previous = self.timeline.runs[number - 1] if number else None
        self.timeline.causes.append(load_causes(self.reader.store, previous.run if previous else None, entry.run))
        self._add_results(number, entry, names)
        if (upgrade := self.timeline.find_upgrade(number)) is not None:
            for (control, aspect, subject), former in upgrade.renamed or ():
                name = self.reader.aliases.get(control, control)
                old, new = ((name, aspect, rename_id(resource_id(one), names)) for one in (former, subject))
                self._follow_rename(number, old, new)
        for key in self.waived if has_other_waivers else ():  # only the results that this run still waives
            self._change_waiver(number, key)
        self.timeline.settings += self.settings.add_run(entry, run_reference(entry))
        for find_changes in (self._container_changes, self._scope_changes, self._control_changes):
            self.timeline.redefined += find_changes(entry, first=previous is None)
        if previous is not None and previous.run.policies != entry.run.policies:
            self.timeline.redefined += self._policy_changes(previous, entry)

    def _follow_rename(self, number: int, old: Key, new: Key) -> None:
        """Continue the history of a result that ends in this run with one that begins in it."""
        results = self.timeline.results
        earlier, later = results.get(old), results.get(new)
        if earlier and later and (earlier[-1].run, earlier[-1].result, later[0].run) == (number, None, number):
            results[new] = [*results.pop(old)[:-1], *later]

    def _has_changed(self, name: str, entry: RunEntry) -> bool:
        """Return whether a member of the report changed, and save its content in `members`."""
        data = self.reader.member(entry, name)
        if self.members.get(name) == data:
            return False
        self.members[name] = data
        return True

    def _add_results(self, number: int, entry: RunEntry, names: Mapping[str, str]) -> None:
        former_names = frozenset(names)
        current = {(results, former_names) for results in self.reader.result_names(entry)}
        removed: dict[Key, StoredResult] = {}
        added: dict[Key, StoredResult] = {}
        for results in self.results.keys() - current:
            removed |= self.results.pop(results)
        for results in current - self.results.keys():
            self.results[results] = self.reader.results(results[0], names)
            added |= self.results[results]
        changed_controls = set()
        for key in {**removed, **added}:
            before, after = removed.get(key), added.get(key)
            if before != after:
                self._change_result(number, key, before, after)
                changed_controls.add(key[0])
        for control in sorted(changed_controls):
            states = self.timeline.states[control]
            state: State = next((status for status in SHOWN_STATUSES if self.counts[control][status]), "not asked")
            if not states or states[-1][1] != state:
                states.append((number, state))

    def _change_result(self, number: int, key: Key, before: StoredResult | None, after: StoredResult | None) -> None:
        if before is not None:
            self.counts[key[0]][self.status_of(before)] -= 1
        if after is not None:
            self.counts[key[0]][self.status_of(after)] += 1
        waiver = None
        if after is not None and after.waiver is not None and after.waiver < len(self.waivers):
            waiver = self.waivers[after.waiver]
            self.waived.add(key)
        else:
            self.waived.discard(key)
        self.timeline.results[key].append(ResultChange(number, after, waiver))

    def _change_waiver(self, number: int, key: Key) -> None:
        """Add a change if another waiver covers the result, such as an extended one."""
        last = self.timeline.results[key][-1]
        if last.result is None or last.result.waiver is None or last.result.waiver >= len(self.waivers):
            return
        waiver = self.waivers[last.result.waiver]
        if waiver != last.waiver:
            self.timeline.results[key].append(ResultChange(number, last.result, waiver))

    def _container_changes(self, entry: RunEntry, *, first: bool) -> Iterator[Redefined]:
        """Yield added, removed and renamed repositories and clusters."""
        old = self.members.get("containers", b"{}")
        if not self._has_changed("containers", entry) or first:
            return
        before, after = (msgspec.json.decode(data, type=dict[str, str]) for data in (old, self.members["containers"]))
        run = run_reference(entry)
        old_names = {rename_id(name, self.reader.names): name for name in before}
        for name in sorted({*before, *after} - {ORGANIZATION}):
            if name in before and name not in after and rename_id(name, self.reader.names) not in after:
                yield Redefined(what="container", name=name, before=before[name], run=run)
            elif name in after and name not in before:
                old_name = old_names.get(name)
                if old_name is None:
                    yield Redefined(what="container", name=name, after=after[name], run=run)
                else:
                    yield Redefined(what="container", name=name, before=old_name, after=name, run=run)

    def _scope_changes(self, entry: RunEntry, *, first: bool) -> Iterator[Redefined]:
        """Yield changed settings of `scope`."""
        old = self.members.get("scope", b"{}")
        if not self._has_changed("scope", entry) or first:
            return
        scopes = [msgspec.json.decode(data) for data in (old, self.members["scope"])]
        for scope in scopes:
            scope["services"] = {rename_id(key, self.reader.names): it for key, it in scope.get("services", {}).items()}
        before, after = (dict(_flatten(scope)) for scope in scopes)
        for name in sorted({*before, *after}):
            texts = (_format_value(before.get(name)), _format_value(after.get(name)))
            if texts[0] != texts[1]:
                yield Redefined(what="scope", name=name, before=texts[0], after=texts[1], run=run_reference(entry))

    def _control_changes(self, entry: RunEntry, *, first: bool) -> Iterator[Redefined]:
        """Yield changes of the controls: evaluated aspects, enforcement and parameters."""
        if not self._has_changed("controls", entry):
            return
        before = self.controls
        controls = msgspec.json.decode(self.members["controls"], type=dict[str, StoredControl])
        after = {self.reader.aliases.get(name, name): control for name, control in controls.items()}
        self.controls = after
        self.timeline.controls |= after
        run = run_reference(entry)
        for name in sorted({*before, *after}) if not first else ():
            old, new = before.get(name), after.get(name)
            aspects = [", ".join(control.assessed) if control is not None else "" for control in (old, new)]
            if aspects[0] != aspects[1]:
                yield Redefined(what="asked", name=name, before=aspects[0], after=aspects[1], run=run)
            if old is None or new is None:
                continue
            if old.enforced != new.enforced:
                words = ["enforced" if control.enforced else "advised" for control in (old, new)]
                yield Redefined(what="enforced", name=name, before=words[0], after=words[1], run=run)
            for value in sorted({*old.values, *new.values}):
                texts = [bytes(control.values.get(value, b"")).decode() for control in (old, new)]
                if texts[0] != texts[1]:
                    yield Redefined(what="parameter", name=f"{name}:{value}", before=texts[0], after=texts[1], run=run)

    def _policy_changes(self, previous: RunEntry, entry: RunEntry) -> Iterator[Redefined]:
        """Yield the policies whose logic changed."""
        old, new = (self.reader.store.policies(run) for run in (previous.run, entry.run))
        names = {control.file: name for name, control in self.timeline.controls.items()}
        for path in sorted({*old, *new}):
            if not has_same_logic(old.get(path), new.get(path)):
                versions = [
                    run.tool.get("version", "") if path in texts else ""
                    for run, texts in ((previous.run, old), (entry.run, new))
                ]
                yield Redefined(
                    what="policy",
                    name=names.get(path, path),
                    before=versions[0],
                    after=versions[1],
                    run=run_reference(entry),
                )


def _flatten(value: dict[str, Any], path: str = "") -> Iterator[tuple[str, Any]]:
    """Yield the dotted name and value of each setting, without locations."""
    for key, inner in value.items():
        if isinstance(inner, dict):
            if key != "places":
                yield from _flatten(inner, f"{path}{key}.")
        else:
            yield f"{path}{key}", inner


def _format_value(value: Any) -> str:
    return "" if value in (None, [], "") else msgspec.json.encode(value).decode()
