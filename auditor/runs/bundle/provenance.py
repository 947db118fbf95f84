"""The check of `auditor verify` that shows when, by whom and from what the runs were written.

A record states its own time, which is false if the clock was wrong. Only a timestamp from a trusted authority proves
that a run existed at its date.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from itertools import groupby

from auditor.model.bundle import Check
from auditor.model.record import group_by
from auditor.model.run import Run, RunOrigin
from auditor.readers.text.times import parse_time
from auditor.readers.timestamp_algorithms import has_weak_algorithm
from auditor.runs.bundle import timestamp
from auditor.runs.bundle.archive import InvalidBundle
from auditor.runs.provenance import MAX_DELAY, NOT_RECORDED, compare_times, describe_all, describe_delay
from auditor.runs.store import Store, record_path
from auditor.runs.store.timestamps import TIMESTAMPS, list_timestamps, read_time
from auditor.words import and_more, inflect

WHAT = "origin"
SHOWN = 5
"""Maximum number of values, and of ranges of runs, in a list."""
MAX_CLOCK_SKEW = 300
"""Seconds by which the time of a run can precede that of an earlier run, because machines have different clocks."""
_LIMIT = f"{MAX_DELAY // 3600} hours"


def check(
    store: Store,
    runs: Sequence[Run],
    authorities: bytes,
    *,
    pseudonyms: bool = False,
    timestamps: timestamp.Timestamps = timestamp.NATIVE,
) -> Check:
    """Check whether the runs existed at their dates. Raises InvalidBundle for a wrong timestamp, and BundleError.

    `authorities` contains the trusted certificates in PEM format.
    """
    if not runs:
        return Check.not_proven(WHAT, "There is no run whose origin could be shown.")
    last = len(store.record_paths())  # a bundle also contains the first record after the period
    stamps = _read_timestamps(store, last, authorities, timestamps)
    origins = describe_all(store, runs)
    existed = _find_earliest_proofs(stamps, last)
    problems = [*_find_timing_problems(origins), *_find_order_problems(origins), *_find_unproven(origins, existed)]
    details = [
        *(detail for _, detail in problems),
        *_describe_timestamps(origins, existed),
        *_describe_origins(origins),
    ]
    if problems:
        return Check.not_proven(
            WHAT,
            " ".join(summary for summary, _ in problems),
            details=details,
            hint=_choose_hint(origins, existed, pseudonyms=pseudonyms),
        )
    said = f"Each run existed within {_LIMIT} of its date, according to an independent timestamp."
    if authorities:
        return Check.proven(WHAT, said, details=details)
    return Check.not_proven(
        WHAT,
        f"{said} The authority is not verified, so anyone could have issued these timestamps.",
        details=details,
        hint="Specify the root certificate of the authority with --timestamp-ca.",
    )


def _read_timestamps(store: Store, last: int, authorities: bytes, timestamps: timestamp.Timestamps) -> dict[int, str]:
    """Return the number of each run with a timestamp -> its time. Raises InvalidBundle and BundleError."""
    numbers = list_timestamps(store.objects, last)
    times = {}
    for path in store.objects.names(TIMESTAMPS):
        if path not in numbers:
            raise InvalidBundle(f"{path} belongs to no run.")
        number = numbers[path]
        stamp, record = store.objects.read(path) or b"", store.objects.read(record_path(number)) or b""
        try:
            time = read_time(stamp, record)
            if has_weak_algorithm(stamp, authorities):
                continue  # the store never changes, so this timestamp must not invalidate each later bundle
        except ValueError as error:
            raise InvalidBundle(
                f"Run {number}: its timestamp {error}.",
                hint="The timestamp was exchanged, or this run or an earlier one was changed afterwards.",
            ) from None
        if authorities:
            _verify_signature(number, stamp, record, authorities, time, timestamps)
        times[number] = time
    return times


def _verify_signature(
    number: int, stamp: bytes, record: bytes, authorities: bytes, time: str, timestamps: timestamp.Timestamps
) -> None:
    """Check that a trusted authority signed this time. Raises InvalidBundle and BundleError."""
    try:
        signed_time, _ = timestamp.verify_timestamp(stamp, record, authorities, timestamps)
    except InvalidBundle as error:
        raise InvalidBundle(
            f"Run {number}: {error.message[0].lower()}{error.message[1:]}",
            hint="The file for --timestamp-ca must contain the root certificate of each authority that was used.",
        ) from None
    if signed_time != time:
        raise InvalidBundle(f"Run {number}: its timestamp contains two different times.")


def _find_earliest_proofs(stamps: Mapping[int, str], last: int) -> dict[int, str]:
    """Return the number of a run -> the earliest timestamp of it or of a later run, which proves that it existed."""
    existed: dict[int, str] = {}
    for number in range(last, 0, -1):
        if times := [time for time in (stamps.get(number), existed.get(number + 1)) if time]:
            existed[number] = min(times)
    return existed


def _find_timing_problems(origins: Sequence[RunOrigin]) -> Iterator[tuple[str, str]]:
    """Yield a summary and a detail for runs whose records state that they were not written at their dates."""
    for timing, side in (("late", "after"), ("early", "before")):
        if found := [origin for origin in origins if origin.timing == timing]:
            first = found[0]
            yield (
                f"{_count(found, origins, 'was', 'were')} written more than {_LIMIT} {side} the date of the run.",
                (
                    f"written {timing}: {_format_numbers(found)}. Run {first.number} is dated {first.as_of}, but was "
                    f"written at {first.written_at}, {describe_delay(first.as_of, first.written_at)}."
                ),
            )
    if found := [origin for origin in origins if origin.timing == "not recorded"]:
        yield (
            f"{_count(found, origins, 'has', 'have')} no recorded time of writing.",
            f"created during an export, such as from an evidence file or the example: {_format_numbers(found)}",
        )


def _find_order_problems(origins: Sequence[RunOrigin]) -> Iterator[tuple[str, str]]:
    """Yield a summary and a detail for runs whose date or time of writing precedes that of an earlier run."""
    found: dict[int, RunOrigin] = {}
    for field in ("as_of", "written_at"):
        latest = float("-inf")
        for origin in origins:
            try:
                time = parse_time(getattr(origin, field)).timestamp()
            except ValueError:  # reported as not recorded
                continue
            if time < latest - MAX_CLOCK_SKEW:
                found[origin.number] = origin
            latest = max(latest, time)
    if misplaced := [found[number] for number in sorted(found)]:
        yield (
            f"{_count(misplaced, origins, 'is', 'are')} out of order.",
            f"dated or written before an earlier run: {_format_numbers(misplaced)}",
        )


def _find_unproven(origins: Sequence[RunOrigin], existed: Mapping[int, str]) -> Iterator[tuple[str, str]]:
    """Yield a summary and a detail for runs without a timestamp that is close to their dates."""
    covered = [origin for origin in origins if origin.number in existed]
    for timing, side in (("late", "after"), ("early", "before")):
        if found := [origin for origin in covered if compare_times(origin.as_of, existed[origin.number]) == timing]:
            first, time = found[0], existed[found[0].number]
            yield (
                (
                    f"{_count(found, origins, 'was', 'were')} first timestamped more than {_LIMIT} {side} the date of the "
                    f"run, and could have been created {'afterwards' if timing == 'late' else 'in advance'}."
                ),
                (
                    f"timestamped {timing}: {_format_numbers(found)}. Run {first.number} is dated {first.as_of}, but the "
                    f"first timestamp that covers it is from {time}, {describe_delay(first.as_of, time)}."
                ),
            )
    if found := [origin for origin in origins if origin.number not in existed]:
        yield (
            (
                f"{_count(found, origins, 'has', 'have')} no independent timestamp, and could have been created "
                "afterwards with a false clock."
            ),
            f"no independent timestamp: {_format_numbers(found)}",
        )


def _describe_timestamps(origins: Sequence[RunOrigin], existed: Mapping[int, str]) -> Iterator[str]:
    """Yield the runs that have a timestamp, and those that only the timestamp of a later run covers."""
    if stamped := [origin for origin in origins if origin.timestamp and origin.number in existed]:
        yield f"independent timestamp: {_format_numbers(stamped)}"
    if others := [origin for origin in origins if not origin.timestamp and origin.number in existed]:
        yield f"covered only by the timestamp of a later run: {_format_numbers(others)}"


def _describe_origins(origins: Sequence[RunOrigin]) -> Iterator[str]:
    """Yield what the records state, with one line for all runs that have the same value."""
    if times := sorted(origin.written_at for origin in origins if origin.written_at):
        span = f"at {times[0]}" if times[0] == times[-1] else f"from {times[0]} to {times[-1]}"
        yield f"written {span}, according to the records"
    yield from _group(origins, "written by", lambda origin: origin.writer)
    yield from _group(origins, "commit", lambda origin: origin.commit[:12] or NOT_RECORDED)
    if changed := [origin for origin in origins if origin.uncommitted]:
        yield f"evaluated files with uncommitted changes: {_format_numbers(changed)}"
    yield from _group(origins, "build", lambda origin: f"{origin.build[:12] or NOT_RECORDED}, auditor {origin.version}")
    yield from _group(origins, "policies", lambda origin: origin.policies[:12])


def _group(origins: Sequence[RunOrigin], label: str, value: Callable[[RunOrigin], str]) -> Iterator[str]:
    """Yield each value with its runs. Of many values, only the first ones and the last one are listed."""
    groups = group_by(origins, value)
    lines = [f"{label}: {name} ({_format_numbers(members)})" for name, members in groups.items()]
    if len(lines) > SHOWN:
        lines[SHOWN - 2 : -1] = [f"{label}: {len(lines) - SHOWN + 1:,} others, see the records in store/runs/"]
    yield from lines


def _choose_hint(origins: Sequence[RunOrigin], existed: Mapping[int, str], *, pseudonyms: bool) -> str:
    if pseudonyms:
        return "Timestamps do not apply to runs with pseudonyms. To verify them, ask for a bundle without pseudonyms."
    if existed or any(origin.timing == "late" for origin in origins):
        return "Ask the organization for other evidence of these dates, such as the logs of the jobs."
    return "To add a timestamp to future runs, set `store.timestamp_url` in auditor.yaml."


def _count(found: Sequence[RunOrigin], origins: Sequence[RunOrigin], singular: str, many: str) -> str:
    """Return the beginning of a sentence: `2 of 30 runs were`."""
    if len(origins) == 1:
        return f"The run {singular}"
    return f"{len(found):,} of {len(origins):,} runs {inflect(len(found), singular, many)}"


def _format_numbers(origins: Iterable[RunOrigin]) -> str:
    """Return `run 3` or `runs 1 to 4, 7`."""
    numbers = [origin.number for origin in origins]
    ranges = [[number for _, number in group] for _, group in groupby(enumerate(numbers), lambda at: at[1] - at[0])]
    texts = [f"{part[0]} to {part[-1]}" if len(part) > 1 else str(part[0]) for part in ranges[:SHOWN]]
    others = sum(map(len, ranges[SHOWN:]))
    return f"{inflect(len(numbers), 'run')} {', '.join(texts)}{and_more(others)}"
