"""Describe the origin of a run for pages, tables and `auditor verify`.

The result depends only on the record of the run and its timestamp, so a store and a bundle give the same description.
"""

from collections.abc import Sequence
from contextlib import suppress

from msgspec.structs import replace

from auditor.model.run import Provenance, Run, RunOrigin, Timing
from auditor.readers.text.times import seconds_between
from auditor.readers.timestamp_algorithms import has_weak_algorithm
from auditor.runs.store import Store, record_path
from auditor.runs.store.timestamps import TIMESTAMPS, read_time, timestamp_path

MAX_DELAY = 6 * 3600
"""Seconds between the date of a run and its record or timestamp that still count as on time. The audit of a large
organization can wait several hours for rate limits."""
NOT_RECORDED = "not recorded"


def describe_all(store: Store, runs: Sequence[Run]) -> list[RunOrigin]:
    """Return the origin of each run, which can be pruned. Raises StoreError."""
    existing = set(store.objects.names(TIMESTAMPS))
    times = _read_timestamps(store, [run.number for run in runs if timestamp_path(run.number) in existing])
    return [_describe(run, times.get(run.number, "")) for run in runs]


def _describe(run: Run, timestamp: str) -> RunOrigin:
    timing = find_timing(run)
    checkout = run.report.head.get("checkout")
    return RunOrigin(
        number=run.number,
        as_of=run.as_of,
        written_at="" if timing == "not recorded" else run.written_at,
        written_by=describe_writer(run.provenance),
        writer=describe_writer(run.provenance and replace(run.provenance, job="")),
        url=run.provenance.url if run.provenance else "",
        commit=str(checkout.get("revision", "")) if isinstance(checkout, dict) else "",
        uncommitted=run.provenance is not None and run.provenance.uncommitted,
        version=run.tool.get("version", ""),
        build=run.build,
        policies=run.policies,
        timing=timing,
        timestamp=timestamp,
        warning=_describe_timing(run, timing, timestamp),
    )


def find_timing(run: Run) -> Timing:
    """Return whether a run was written at its date, according to its record."""
    if not run.writer and run.provenance is None and run.written_at == run.as_of:  # see `NewRun.written_at`
        return "not recorded"
    return compare_times(run.as_of, run.written_at)


def compare_times(as_of: str, time: str) -> Timing:
    """Return whether a time is close to the date of a run."""
    try:
        delay = seconds_between(as_of, time)
    except ValueError:
        return "not recorded"
    return "late" if delay > MAX_DELAY else "early" if delay < -MAX_DELAY else "on time"


def describe_delay(as_of: str, time: str) -> str:
    """Return how far a time is from the date of a run: `31 days after its date`. Raises ValueError."""
    delay = seconds_between(as_of, time)
    hours = abs(delay) // 3600
    duration = f"{hours} hours" if hours < 48 else f"{hours // 24:,} days"
    return f"{duration} {'after' if delay > 0 else 'before'} its date"


def describe_writer(provenance: Provenance | None) -> str:
    """Return who or what wrote a run: `GitHub Actions, audit #12, started by ana` or `ana, outside CI`."""
    if provenance is None:
        return NOT_RECORDED
    if not provenance.system:
        return f"{provenance.person}, outside CI" if provenance.person else NOT_RECORDED
    person = f"started by {provenance.person}" if provenance.person else ""
    return ", ".join(filter(None, (provenance.system, provenance.job, person)))


def _read_timestamps(store: Store, numbers: Sequence[int]) -> dict[int, str]:
    """Return the number of a run -> the time in its timestamp, if it has one that belongs to its record."""
    read = zip(numbers, store.objects.read_all(map(timestamp_path, numbers)), strict=True)
    stamps = {number: stamp for number, stamp in read if stamp is not None}
    times = {}
    for number, record in zip(stamps, store.objects.read_all(map(record_path, stamps)), strict=True):
        with suppress(ValueError):  # `auditor verify` and `auditor store verify` report it
            if not has_weak_algorithm(stamps[number]):
                times[number] = read_time(stamps[number], record or b"")
    return times


def _describe_timing(run: Run, timing: Timing, timestamp: str) -> str:
    if timing == "not recorded":
        return "time of writing not recorded: created during an export"
    if timing != "on time":
        return f"written {describe_delay(run.as_of, run.written_at)}"
    if timestamp and compare_times(run.as_of, timestamp) != "on time":
        return f"timestamped {describe_delay(run.as_of, timestamp)}"
    return ""
