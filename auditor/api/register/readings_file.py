"""The file with readings next to `auditor.yaml`. It brings them to a store that the reader cannot write, such as an
artifact of the nightly workflow. Each line is one reading as JSON."""

import os
import re
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

import msgspec
from msgspec.structs import replace

from auditor.api.files import write_file
from auditor.api.runtime import Runtime
from auditor.errors import UsageError
from auditor.evidence.chunks import hash_content
from auditor.model.readings import READING_VERSION, Imported, Reading
from auditor.model.run import READINGS_FILE
from auditor.readers.text import redact
from auditor.readers.text.encoding import as_utf8
from auditor.readers.text.times import seconds_between
from auditor.runs.register.identities import Identities
from auditor.runs.register.imports import reduce_reading, select_own
from auditor.runs.register.storing import ReadingWriter
from auditor.runs.store import Store
from auditor.words import plural, shorten_list

MAX_BYTES = 50 * 1024 * 1024
"""GitHub warns of larger files."""
_TIME = re.compile(r"2\d{3}-\d\d-\d\dT\d\d:\d\d:\d\dZ")
_RESTORE = "Restore the file from Git, or delete it and run `auditor changes --save-readings` where it was written."
_REPAIR = "Restore the file from Git, or remove this line. After a merge conflict, keep the lines of both sides."


def save_readings(root: Path, readings: Sequence[Reading], runtime: Runtime) -> None:
    """Add readings to the file in the folder `root`. Its earlier lines remain. Raises UsageError."""
    path = root / READINGS_FILE
    reduced = [*_parse(path, _read(path)), *filter(None, map(reduce_reading, readings))]
    lines = list(dict.fromkeys(_encode(reading) + b"\n" for reading in reduced))
    if sum(map(len, lines)) > MAX_BYTES:
        raise UsageError(
            f"{_name(path)} was not written, because it would be larger than {MAX_BYTES >> 20} MiB.",
            "Keep the runs in a bucket, and run `auditor changes --store BUCKET` here, which copies the readings.",
        )
    write_file(path, lines, is_shared=True)
    repositories = shorten_list(sorted({reading.repository for reading in reduced}), 4)
    runtime.note(f"Wrote {_name(path)}. Commit it, so that the nightly audit imports it.")
    runtime.note(f"Its readers see the branch rules, checks and reviewers of {repositories}.")


def import_readings(
    root: Path, store: Store, stored: Sequence[Reading], renamed: Mapping[str, str], runtime: Runtime
) -> list[Reading]:
    """Add the new readings of the file to a store with the readings `stored`, and return them. Repositories that the
    store has not read itself are left out. An invalid file is a warning. Raises StoreError."""
    path, as_of = root / READINGS_FILE, runtime.time()
    try:
        data = _read(path)
        readings = list(_parse(path, data))
    except UsageError as error:
        runtime.warn(f"No readings were imported. {error}", error.hint)
        return []
    identities = Identities(stored, renamed)
    repositories = {identities.name(reading).lower() for reading in select_own(stored)}
    times = {reading.read_at for reading in readings}
    known = {_encode(reduce_reading(reading)) for reading in stored if reading.read_at in times}
    new = [
        replace(reading, imported=Imported(at=as_of, sha256=hash_content(data)))
        for line, reading in {_encode(reading): reading for reading in readings}.items()
        if line not in known and reading.read_at <= as_of and identities.name(reading).lower() in repositories
    ]
    if new:
        writer = ReadingWriter(store)
        for reading in new:
            writer.add(reading)
        runtime.note(f"Imported {plural(len(new), 'reading')} from {_name(path)}.")
    return new


def _read(path: Path) -> bytes:
    """Return the content of the file, which is empty if there is no file. Raises UsageError."""
    try:
        if not path.exists() and not path.is_symlink():
            return b""
        if path.is_symlink() or not path.is_file() or path.stat().st_size > MAX_BYTES:
            raise UsageError(f"{_name(path)}: not a regular file of at most {MAX_BYTES >> 20} MiB.", _RESTORE)
        return path.read_bytes()
    except OSError as error:
        raise UsageError(f"{_name(path)}: {error.strerror}.", "Check the permissions of the file.") from None


def _parse(path: Path, data: bytes) -> Iterator[Reading]:
    """Yield the readings of the file. Raises UsageError."""
    for number, line in enumerate(as_utf8(data).splitlines(), 1):
        try:
            reading = _decode(line) if line.strip() else None
        except (ValueError, RecursionError) as error:
            reason = redact.remove_secrets(str(error))[:200]
            raise UsageError(f"{_name(path)}:{number}: not a valid reading: {reason}.", _REPAIR) from None
        yield from filter(None, [reading])


def _decode(line: bytes) -> Reading | None:
    """Raises ValueError. The store never removes a reading, so an invalid time must not reach it."""
    reading = msgspec.json.decode(line, type=Reading)
    if reading.format != READING_VERSION:
        raise ValueError("another version of `auditor` wrote it")
    for time in _list_times(reading):
        if not _TIME.fullmatch(time):
            raise ValueError("a time does not have the form 2026-12-01T09:00:00Z")
        seconds_between(time, time)
    return reduce_reading(reading)


def _list_times(reading: Reading) -> Iterator[str]:
    yield reading.read_at
    yield from (bypass.when for bypass in reading.bypasses)
    for rules in reading.rules:
        yield from (*rules.created.values(), *(version.since for version in rules.versions))
    for deployment in reading.deployments:
        yield from (deployment.when, *filter(None, (approver.when for approver in deployment.approvers or ())))
    for span in reading.spans:
        yield from (span.start, span.end)
        for change in span.changes:
            yield from (change.merged_at, *filter(None, (check.finished for check in change.checks or ())))
            yield from (review.when for review in (change.approvals.reviews if change.approvals else ()))


def _encode(reading: Reading | None) -> bytes:
    return msgspec.json.encode(reading, order="deterministic")


def _name(path: Path) -> str:
    return os.path.relpath(path)
