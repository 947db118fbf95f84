"""Keep records by ID as compressed JSON, which takes a tenth of the memory of the objects."""

import zlib
from collections.abc import Iterator, Mapping
from typing import Any

import msgspec

from auditor.model.place import Source
from auditor.readers.text.files import escape_undecodable

BLOCK = 32 * 1024
"""Bytes of JSON in a block: what it costs to look one record up, at most, for what it saves."""
SOURCE_BLOCK = 1024
"""The same for sources. Their IDs are hashes, so consecutive lookups rarely use the same block."""
SMALL_BLOCK = 1024
"""Compressing fewer bytes saves little."""
OPEN_BLOCKS = 6
"""Blocks that stay decompressed. The records of one repository are in a few blocks, but not in the order of their IDs."""
PIECE = 32
"""Records in a piece of the whole."""

_as_plain_text = str.__str__  # arguments of commands are subclasses of `str`; other types raise TypeError
_encode = msgspec.json.Encoder(order="sorted", enc_hook=_as_plain_text).encode
_split_block = msgspec.msgpack.Decoder(dict[str, bytes]).decode  # unlike JSON, it need not parse the records
_MAP = 0x80
"""The lowest first byte of a map in MessagePack. Compressed data starts with a lower one."""


def encode(value: Any) -> bytes:
    """Return the canonical JSON of a record: sorted keys, no spaces. Characters in file names that are not valid text
    are escaped."""
    try:
        return _encode(value)
    except UnicodeEncodeError:
        return _encode(_escape_strings(msgspec.to_builtins(value, order="sorted", enc_hook=_as_plain_text)))


def _escape_strings(value: Any) -> Any:
    if isinstance(value, str):
        return escape_undecodable(value)
    if isinstance(value, list):
        return [_escape_strings(item) for item in value]
    if isinstance(value, dict):
        return {_escape_strings(key): _escape_strings(item) for key, item in value.items()}
    return value


class PackedRecords[R: msgspec.Struct](Mapping[str, R]):
    """A compressed mapping of IDs to records of one type.

    Iteration is in ascending order of the IDs. Add related records one after the other, because they share a block.
    Each access decodes a new copy of the record. Not thread-safe.
    """

    def __init__(
        self, kind: type[R], block_of: dict[str, int] | None = None, blocks: list[bytes] | None = None
    ) -> None:
        """Create an empty mapping, or one with the blocks of another process."""
        self._kind = kind
        self._block_of = block_of or {}
        self._sorted = not self._block_of
        self._blocks = blocks or []
        self._filling: dict[str, bytes] = {}
        self._size = 0
        self._opened: dict[int, dict[str, bytes]] = {}
        self._kept: dict[int, bytes] = {}
        self._room = 0

    def keep_open(self, size: int) -> None:
        """Keep up to `size` more bytes of JSON decompressed, for records that are read many times. This includes
        the records that are added later."""
        self._room = size

    def add(self, identity: str, record: R) -> None:
        """Add a record. Its ID must be new."""
        self.add_json(identity, encode(record))

    def add_json(self, identity: str, data: bytes) -> None:
        """Add the canonical JSON of a record. Its ID must be new."""
        identity = escape_undecodable(identity)
        if identity in self._block_of:
            raise KeyError(f"duplicate ID {identity}")
        self._filling[identity] = data
        self._block_of[identity] = len(self._blocks)
        self._sorted = False
        self._size += len(identity) + len(data)
        if self._size >= (SOURCE_BLOCK if self._kind is Source else BLOCK):
            self._compress_block()

    def join(self, other: PackedRecords[R]) -> bool:
        """Add all records of another mapping without decoding them. Return False and add nothing if a record exists
        with different content."""
        twice = other._block_of.keys() & self._block_of.keys()
        if twice and any(self.raw_json(identity) != other.raw_json(identity) for identity in twice):
            return False
        self._compress_block()
        other._compress_block()
        first = len(self._blocks)
        self._blocks += other._blocks
        for identity, number in other._block_of.items():
            self._block_of.setdefault(identity, first + number)
        self._sorted = False
        return True

    def _compress_block(self) -> None:
        """Finish the current block. It stays uncompressed if `keep_open` allows this."""
        if self._filling:
            data = msgspec.msgpack.encode(self._filling, enc_hook=_as_plain_text, order="sorted")
            has_room = len(data) <= self._room
            self._room -= len(data) if has_room else 0
            is_plain = has_room or len(data) < SMALL_BLOCK
            # A copy lacks the spare capacity of the encoder, which is up to half of the size.
            self._blocks.append(bytes(memoryview(data)) if is_plain else zlib.compress(data, zlib.Z_BEST_SPEED))
            self._filling, self._size = {}, 0

    def __reduce__(self) -> tuple[Any, ...]:
        self._compress_block()
        return PackedRecords, (self._kind, self._block_of, self._blocks)

    def copy(self) -> PackedRecords[R]:
        """Return an independent mapping that shares the compressed blocks."""
        self._compress_block()
        copy = PackedRecords(self._kind, dict(self._block_of), list(self._blocks))
        copy._sorted = self._sorted
        return copy

    def has_same(self, other: PackedRecords[R], identity: str) -> bool:
        """Return whether both mappings contain the same record with this ID. It is not decoded."""
        own, others = self._block_of.get(identity), other._block_of.get(identity)
        if own is None or others is None:
            return False
        if own < len(self._blocks) and others < len(other._blocks) and self._blocks[own] is other._blocks[others]:
            return True
        return self.raw_json(identity) == other.raw_json(identity)

    def discard(self, identity: str) -> None:
        """Remove a record if it exists."""
        self._block_of.pop(identity, None)

    def raw_json(self, identity: str) -> msgspec.Raw:
        """Return the canonical JSON of one record. Raises KeyError."""
        return msgspec.Raw(self._open(self._block_of[identity])[identity])

    def _read_block(self, number: int) -> bytes:
        """Return a decompressed block, and keep it if `keep_open` allows this."""
        data = self._kept.get(number) or self._blocks[number]
        if data[0] < _MAP and len(data := zlib.decompress(data)) <= self._room:
            self._room -= len(data)
            self._kept[number] = data
        return data

    def _open(self, number: int, data: bytes = b"") -> dict[str, bytes]:
        """Return the JSON of each record in a block. `data`: the result of `_read_block`, if it is known."""
        if number == len(self._blocks):
            return self._filling
        if number not in self._opened:
            if len(self._opened) >= OPEN_BLOCKS:
                del self._opened[next(iter(self._opened))]
            self._opened[number] = _split_block(data or self._read_block(number))
        return self._opened[number]

    def select(self, marks: list[bytes]) -> Iterator[tuple[str, R]]:
        """Yield the records whose JSON contains a mark. Blocks without one are not divided into records. The caller can
        replace records meanwhile."""
        by_block: dict[int, list[bytes]] = {}
        for identity in list(self):
            number = self._block_of[identity]
            if number not in by_block:
                by_block[number] = self._find_marks(number, marks)
            for mark in by_block[number]:
                if (data := self._open(number)[identity]).rfind(mark) >= 0:
                    yield identity, msgspec.json.decode(data, type=self._kind)
                    break

    def _find_marks(self, number: int, marks: list[bytes]) -> list[bytes]:
        """Return the marks that a block may contain."""
        if number == len(self._blocks) or number in self._opened:
            return marks
        data = self._read_block(number)
        if found := [mark for mark in marks if data.find(mark) >= 0]:  # faster than `in` and `rfind`
            self._open(number, data)
        return found

    def pieces(self) -> Iterator[bytes]:
        """Yield the canonical JSON of the mapping in parts."""
        part: list[Any] = [b"{"]
        for number, identity in enumerate(self, 1):
            part += [b"," if number > 1 else b"", encode(identity), b":", self.raw_json(identity)]
            if number % PIECE == 0:
                yield b"".join(part)
                part = []
        yield b"".join([*part, b"}"])

    def __getitem__(self, identity: str) -> R:
        return msgspec.json.decode(self._open(self._block_of[identity])[identity], type=self._kind)

    def __contains__(self, identity: object) -> bool:
        return identity in self._block_of

    def __iter__(self) -> Iterator[str]:
        if not self._sorted:
            self._block_of = {identity: self._block_of[identity] for identity in sorted(self._block_of)}
            self._sorted = True
        return iter(self._block_of)

    def __len__(self) -> int:
        return len(self._block_of)


def has_same_record[R: msgspec.Struct](first: Mapping[str, R], second: Mapping[str, R], identity: str) -> bool:
    """Return whether both mappings contain the same record with this ID."""
    if isinstance(first, PackedRecords) and isinstance(second, PackedRecords):
        return first.has_same(second, identity)
    return identity in first and first[identity] == second.get(identity)


def list_different[R: msgspec.Struct](first: Mapping[str, R], second: Mapping[str, R]) -> list[str]:
    """Return the sorted IDs for which two mappings do not contain the same record."""
    identities = sorted({*first, *second})  # in this order, consecutive records are in the same block
    return [identity for identity in identities if not has_same_record(first, second, identity)]


def candidates[R: msgspec.Struct](records: Mapping[str, R], field: str, *values: str | None) -> Iterator[tuple[str, R]]:
    """Yield the records that may have one of these values in a field of this name, at any depth. This only avoids
    decoding the others: the caller must still check the field."""
    return _select(records, [b"%s:%s" % (encode(field), encode(value)) for value in values])


def with_entries[R: msgspec.Struct](
    records: Mapping[str, R], *fields: str, single: str = ""
) -> Iterator[tuple[str, R]]:
    """Yield the records that may have a list of records in one of these fields, or one record in the field `single`, at
    any depth, like `candidates`. The caller can replace records meanwhile."""
    marks = [b"%s:[{" % encode(field) for field in fields] + ([b"%s:{" % encode(single)] if single else [])
    return _select(records, marks)


def _select[R: msgspec.Struct](records: Mapping[str, R], marks: list[bytes]) -> Iterator[tuple[str, R]]:
    if isinstance(records, PackedRecords):
        return records.select(marks)
    return ((identity, records[identity]) for identity in list(records))
