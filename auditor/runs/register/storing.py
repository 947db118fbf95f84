"""The readings in the run store.

    register/readings/00000042.json    the record of a reading, with the hash of the previous record
    register/contents/ab/cdef…         its changes, rules, releases, deployments and API responses, by their SHA-256

As for runs, the record is written last and atomically, and a writer whose number is taken uses the next one. Nothing in
this folder is pruned.
"""

import re
import secrets
import zlib
from collections.abc import Callable, Iterable, Sequence
from itertools import groupby
from typing import Any

import msgspec
from msgspec.structs import replace

from auditor.errors import EvidenceError, StoreError
from auditor.evidence.chunks import hash_content
from auditor.evidence.upgrade import read_format
from auditor.model.readings import (
    READING_VERSION,
    BranchRules,
    BypassRecord,
    ChangeRecord,
    DeploymentRecord,
    Reading,
    ReleaseRecord,
    StoredReading,
)
from auditor.readers.http.response_store import ResponseStore
from auditor.readers.text.times import now
from auditor.runs.store import UPGRADE_HINT, VERIFY_HINT, Store, retry_while_taken
from auditor.runs.store.answers import keep_responses
from auditor.runs.store.contents import REGISTER, ContentWriter, content_path

READINGS = f"{REGISTER}/readings"
_RECORD = re.compile(rf"{READINGS}/(\d{{8}})\.json")


def reading_path(number: int) -> str:
    """Return the path of the record of a reading."""
    return f"{READINGS}/{number:08}.json"


def count_readings(store: Store) -> int:
    """Return the number of the latest reading, 0 if there is none. Raises StoreError."""
    return max((int(match[1]) for match in map(_RECORD.fullmatch, store.objects.names(READINGS)) if match), default=0)


def has_register(store: Store) -> bool:
    """Return whether the store contains readings. Raises StoreError."""
    return any(map(_RECORD.fullmatch, store.objects.names(READINGS)))


def decode_reading(data: bytes | None) -> StoredReading:
    """Decode the record of a reading. Raises StoreError, whose message continues the path of the record."""
    if data is None:
        raise StoreError("is missing", f"If you copied the store, copy all of its files. {VERIFY_HINT}")
    try:
        read_format(data)
        record = msgspec.json.decode(data, type=StoredReading)
    except EvidenceError as error:
        raise StoreError(f"cannot be read: {error}", error.hint) from None
    except msgspec.ValidationError as error:
        raise StoreError(f"is not a valid record for this version: {error}", UPGRADE_HINT) from None
    except msgspec.DecodeError, UnicodeDecodeError:
        raise StoreError("is incomplete", VERIFY_HINT) from None
    if record.reading.format != READING_VERSION:
        raise StoreError("has a format that this version does not support", UPGRADE_HINT)
    if len(record.changes) != len(record.reading.spans):
        raise StoreError("does not list the changes of each span", VERIFY_HINT)
    return record


def load_records(store: Store) -> list[StoredReading]:
    """Return the records of all readings in order. Raises StoreError if one is missing or changed."""
    paths = [reading_path(number) for number in range(1, count_readings(store) + 1)]
    records: list[StoredReading] = []
    previous_hash = ""
    for path, data in zip(paths, store.objects.read_all(paths), strict=True):
        try:
            record = decode_reading(data)
        except StoreError as error:
            raise store.error(f"{path} {error}", error.hint) from None
        if record.number != len(records) + 1 or record.previous != previous_hash:
            raise store.error(f"{path} does not follow the record before it", VERIFY_HINT)
        records.append(record)
        previous_hash = hash_content(data or b"")
    return records


def list_names(record: StoredReading) -> list[str]:
    """Return the contents with the lists of a reading."""
    changes = (name for names in record.changes for name in names)
    return [*changes, *record.rules, *record.bypasses, *record.releases, *record.deployments]


def load_readings(store: Store) -> list[Reading]:
    """Return all readings in the order in which they were stored. Raises StoreError."""
    records = load_records(store)
    names = list(dict.fromkeys(name for record in records for name in list_names(record)))
    contents = dict(zip(names, store.contents(REGISTER, names), strict=True))
    decoded: dict[str, Any] = {}

    def join[T](parts: list[str], kind: type[list[T]]) -> list[T]:
        for name in parts:
            if name not in decoded:
                decoded[name] = msgspec.json.decode(contents.pop(name), type=kind)
        return [item for name in parts for item in decoded[name]]

    try:
        return [
            replace(
                record.reading,
                spans=[
                    replace(span, changes=join(parts, list[ChangeRecord]))
                    for span, parts in zip(record.reading.spans, record.changes, strict=True)
                ],
                rules=join(record.rules, list[BranchRules]),
                bypasses=join(record.bypasses, list[BypassRecord]),
                releases=join(record.releases, list[ReleaseRecord]),
                deployments=join(record.deployments, list[DeploymentRecord]),
            )
            for record in records
        ]
    except msgspec.MsgspecError as error:
        raise store.error(f"this version cannot read the register of changes: {error}", UPGRADE_HINT) from None


class ReadingWriter:
    """Appends readings to a store that was claimed. Each method raises StoreError."""

    def __init__(self, store: Store) -> None:
        self._store = store
        self._contents = ContentWriter(store.objects, REGISTER)
        self._number, self._hash = self._find_last()

    def _find_last(self) -> tuple[int, str]:
        """Return the number and the hash of the latest record."""
        number = count_readings(self._store)
        return number, hash_content(self._store.objects.read(reading_path(number)) or b"") if number else ""

    def add(self, reading: Reading, answers: ResponseStore | None = None) -> StoredReading:
        """Save a reading, with the responses in `answers.used` as its proof."""
        responses, left_out = keep_responses(answers, self._contents.add) if answers is not None else ("", 0)
        record = _create_record(reading, self._contents.add, now(), secrets.token_hex(8))
        record = replace(record, answers=responses, left_out=left_out)
        self._contents.flush()
        for attempt in retry_while_taken():
            with attempt:
                if attempt.retry_state.attempt_number > 1:  # another writer was faster
                    self._number, self._hash = self._find_last()
                record = replace(record, number=self._number + 1, previous=self._hash)
                data = _encode(record) + b"\n"
                self._store.create_record(reading_path(record.number), data)
        self._number, self._hash = record.number, hash_content(data)
        return record


def encode_copies(records: Sequence[StoredReading], readings: Sequence[Reading]) -> dict[str, bytes]:
    """Return the objects of a register in which each reading takes the place of a record: path -> data. It has no API
    responses."""
    objects: dict[str, bytes] = {}

    def add_content(data: bytes) -> str:
        name = hash_content(data)
        if (path := content_path(REGISTER, name)) not in objects:
            objects[path] = zlib.compress(data, zlib.Z_BEST_SPEED)
        return name

    previous = ""
    for original, reading in zip(records, readings, strict=True):
        record = _create_record(reading, add_content, original.written_at, original.writer)
        data = _encode(replace(record, number=original.number, previous=previous)) + b"\n"
        objects[reading_path(original.number)], previous = data, hash_content(data)
    return objects


def _create_record(
    reading: Reading, add_content: Callable[[bytes], str], written_at: str, writer: str
) -> StoredReading:
    """Return the record of a reading, without its place in the chain. `add_content` stores data and returns its name."""

    def divide[T](items: Iterable[T], key: Callable[[T], str]) -> list[str]:
        """Store consecutive items with the same key as one content, and return the names of the contents."""
        return [add_content(_encode(list(group))) for _, group in groupby(items, key)]

    spans = [replace(span, changes=[]) for span in reading.spans]
    return StoredReading(
        number=0,
        previous="",
        written_at=written_at,
        writer=writer,
        reading=replace(reading, spans=spans, rules=[], bypasses=[], releases=[], deployments=[]),
        changes=[divide(span.changes, lambda change: change.merged_at[:10]) for span in reading.spans],
        rules=divide(reading.rules, lambda rules: rules.branch),
        bypasses=divide(reading.bypasses, lambda bypass: bypass.when[:10]),
        releases=divide(reading.releases, lambda release: release.published[:7]),
        deployments=divide(reading.deployments, lambda deployment: deployment.when[:10]),
    )


def _encode(value: StoredReading | Sequence[object]) -> bytes:
    return msgspec.json.encode(value, order="sorted")
