"""Decide whether a finding is a deviation, an observation or upkeep, with the settings of the runs that had it.

The moment of a change between two runs is unknown. A finding that may have arisen under stricter settings is a
deviation, so that neither a later entry in `controls.advise` nor a higher `fail_on` can remove it.
"""

from bisect import bisect_left, bisect_right
from collections.abc import Iterator, Mapping, Sequence
from itertools import groupby

from auditor.evidence.upgrade.runs import lacks_threshold
from auditor.model.assessment import AdvisedPeriod, Deviation, Standing, Threshold
from auditor.model.control import SEVERITIES, Severity
from auditor.model.report import AskedControl
from auditor.policy.selection import matches_any
from auditor.runs.assessment.findings import CHANGES_AND_ACCESS
from auditor.runs.history.reading import RunEntry, StoredControl, load_member
from auditor.runs.history.timeline import run_reference
from auditor.runs.store import Store


class Enforcement:
    """The advised controls, the severities and `fail_on` of each run in the period."""

    def __init__(
        self, store: Store, entries: Sequence[RunEntry], aliases: Mapping[str, str], mapped: Sequence[str] = ()
    ) -> None:
        """At least one run must have contents. `aliases` contains the former IDs of controls, and `mapped` the patterns
        in `company_controls`. Raises StoreError."""
        kept = [entry for entry in entries if entry.pieces is not None]
        self._always = [*CHANGES_AND_ACCESS, *mapped]
        self._runs = [run_reference(entry) for entry in kept]
        self._times = [run.as_of for run in self._runs]
        self._indexes = {run.run: index for index, run in enumerate(self._runs)}
        self._controls = [
            {aliases.get(name, name): control for name, control in (controls or {}).items()}
            for _, controls in load_member(store, kept, "controls", dict[str, StoredControl])
        ]
        self._fail_on: list[Severity] = [
            next((severity for severity in SEVERITIES if severity == value), "high")
            for _, value in load_member(store, kept, "fail_on", str)
        ]
        self._lacks_threshold = [lacks_threshold(entry.run) for entry in kept]
        self._follows_pruned = entries[0].pieces is None
        self._weakened_at_start = [
            {aliases.get(name, name) for name in cause.controls}
            for cause in store.causes(kept[0].run)
            if cause.kind == "selection" and cause.weakens
        ]
        """The controls of each change that weakened the first run. An empty set stands for all, as for `fail_on`."""

    @property
    def earlier_runs(self) -> int:
        """The number of runs without a threshold."""
        return sum(self._lacks_threshold)

    def thresholds(self) -> Iterator[Threshold]:
        """Yield each value of `fail_on` with its first run."""
        for fail_on, indexes in groupby(range(len(self._runs)), self._fail_on.__getitem__):
            yield Threshold(fail_on=fail_on, first=self._runs[next(indexes)])

    def advised_periods(self, control: str) -> Iterator[AdvisedPeriod]:
        """Yield the consecutive runs in which a control was advised."""
        states = [control not in controls or controls[control].enforced for controls in self._controls]
        for is_enforced, group in groupby(range(len(states)), states.__getitem__):
            if not is_enforced:
                indexes = list(group)
                yield AdvisedPeriod(
                    first=self._runs[indexes[0]],
                    last=self._runs[indexes[-1]] if indexes[-1] + 1 < len(self._runs) else None,
                    is_start_known=indexes[0] > 0,
                )

    def classify(self, name: str, control: AskedControl, finding: Deviation) -> Standing:
        """Return how a finding of a control counts. The failed tests of the register are always deviations."""
        found = range(self._indexes[finding.first.run], self._indexes[finding.last.run] + 1)
        start, end = self._find_runs_around(finding)
        around = [index for index in range(max(start, 0), end + 1) if self._has(index, name)] or [found[0]]
        is_before = finding.event is not None and start < 0  # the settings at the time of the event are not recorded
        is_enforced = any(not self._has(index, name) or self._controls[index][name].enforced for index in around) or (
            is_before and (self._follows_pruned or any(name in names for names in self._weakened_at_start))
        )
        is_severe = any(self._reaches_threshold(index, name) for index in (*around, *found)) or (
            is_before and (self._follows_pruned or not all(self._weakened_at_start))
        )
        always_counts = matches_any(name, self._always) or any(self._lacks_threshold[index] for index in found)
        if is_enforced and (is_severe or always_counts):
            return "deviation"
        if control.reads.get("population") == ["waiver"]:
            return "upkeep"
        return "below threshold" if is_enforced else "advised"

    def _find_runs_around(self, finding: Deviation) -> tuple[int, int]:
        """Return the runs before and after an event, or the run before another finding and the last run that found it.
        -1 stands for the time before the first run."""
        last = self._indexes[finding.last.run]
        if finding.event is None:
            return self._indexes[finding.first.run] - 1, last
        when = finding.event.when
        return (bisect_right(self._times, when) - 1, bisect_left(self._times, when)) if when else (-1, last)

    def _has(self, index: int, name: str) -> bool:
        return index < len(self._controls) and name in self._controls[index]

    def _reaches_threshold(self, index: int, name: str) -> bool:
        control = self._controls[index].get(name)
        return control is not None and SEVERITIES.index(control.severity) >= SEVERITIES.index(self._fail_on[index])
