"""Read the access of stored runs, one run at a time."""

from collections.abc import Iterator, Mapping, Sequence
from itertools import pairwise

from auditor.model.run import Run
from auditor.readers.text.times import parse_time
from auditor.runs.access.timeline import Timeline
from auditor.runs.history.days import count_missing_runs
from auditor.runs.store import Store
from auditor.words import plural


def select_runs(runs: Sequence[Run], since: str, until: str) -> list[Run]:
    """Return the runs of a period by their time, and the last run before it, with which the first one is compared."""
    ordered = sorted((run for run in runs if run.as_of <= until), key=lambda run: (run.as_of, run.number))
    return ordered[max(sum(run.as_of < since for run in ordered) - 1, 0) :]


def read_timeline(store: Store, runs: Sequence[Run], renamed: Mapping[str, str]) -> Timeline:
    """Return the changes in these runs. Raises StoreError."""
    timeline, pruned = Timeline(renamed), store.pruned_months()
    for run in runs:
        if run.month in pruned:
            timeline.skip(run.number, "The report was pruned.")
        else:
            timeline.add(run.number, store.report_without_results(run))
    return timeline


def describe_unobserved(runs: Sequence[Run], since: str, until: str) -> Iterator[str]:
    """Yield the parts of a period for which runs are missing. There must be at least one run."""
    if runs[0].as_of[:10] > since[:10]:
        yield f"There is no run before {_name(runs[0])}."
    for run, following in pairwise([*runs, None]):
        assert run is not None
        if count := count_missing_runs(run, parse_time(following.as_of if following else until)):
            when = f"between {_name(run)} and {_name(following)}" if following else f"after {_name(run)}"
            yield f"{plural(count, 'scheduled run is', 'scheduled runs are')} missing {when}."


def _name(run: Run) -> str:
    return f"{run.as_of[:10]} (run {run.number})"
