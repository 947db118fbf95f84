"""Determine when each control was only advised, and which findings are therefore observations.

The moment of a change between two runs is unknown. A finding that may have arisen under an enforced control is a
deviation, so that a later entry in `controls.advise` cannot remove it.
"""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections.abc import Iterator, Mapping, Sequence
from itertools import groupby

from auditor.model.assessment import AdvisedPeriod, Deviation
from auditor.runs.history.reading import RunEntry, StoredControl, load_member
from auditor.runs.history.timeline import run_reference
from auditor.runs.store import Store


class Enforcement:
    """The advised controls of each run in the period."""

    def __init__(self, store: Store, entries: Sequence[RunEntry], aliases: Mapping[str, str]) -> None:
        """At least one run must have contents. `aliases` contains the former IDs of controls. Raises StoreError."""
        kept = [entry for entry in entries if entry.pieces is not None]
        self._runs = [run_reference(entry) for entry in kept]
        self._times = [run.as_of for run in self._runs]
        self._indexes = {run.run: index for index, run in enumerate(self._runs)}
        self._states = [
            {aliases.get(name, name): control.enforced for name, control in (controls or {}).items()}
            for _, controls in load_member(store, kept, "controls", dict[str, StoredControl])
        ]
        self._follows_pruned = entries[0].pieces is None
        self._weakened_at_start = {
            aliases.get(name, name)
            for cause in store.causes(kept[0].run)
            if cause.kind == "selection" and cause.weakens
            for name in cause.controls
        }

    def advised_periods(self, control: str) -> Iterator[AdvisedPeriod]:
        """Yield the consecutive runs in which a control was advised."""
        for is_enforced, group in groupby(range(len(self._runs)), lambda index: self._states[index].get(control, True)):
            if not is_enforced:
                indexes = list(group)
                yield AdvisedPeriod(
                    first=self._runs[indexes[0]],
                    last=self._runs[indexes[-1]] if indexes[-1] + 1 < len(self._runs) else None,
                    is_start_known=indexes[0] > 0,
                )

    def is_observation(self, control: str, finding: Deviation) -> bool:
        """Return whether the control was advised in the runs around an event, or from the run before another finding
        to the last run that found it."""
        first, last = self._indexes[finding.first.run] - 1, self._indexes[finding.last.run]
        if finding.event is not None:
            first = -1
            if when := finding.event.when:
                first, last = bisect_right(self._times, when) - 1, bisect_left(self._times, when)
            if first < 0 and (self._follows_pruned or control in self._weakened_at_start):
                return False
        around = [states[control] for states in self._states[max(first, 0) : last + 1] if control in states]
        return not any(around or [self._states[self._indexes[finding.first.run]].get(control, True)])
