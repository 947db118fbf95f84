"""The output of collectors as the cache contains it, and the object in the cache that contains all entries."""

from __future__ import annotations

import hashlib
import os
import sys
import zlib
from contextlib import suppress
from typing import Any

import msgspec
from msgspec import Struct
from msgspec.structs import replace

from auditor import package_data
from auditor.collect.reuse.outcomes import Folder
from auditor.collect.reuse.recording import Inputs
from auditor.collect.runner import EvidenceBuilder
from auditor.collect.unread_files import UnreadFiles
from auditor.evidence.collected import Search
from auditor.evidence.compressed import PackedRecords
from auditor.evidence.ledger import Excerpt
from auditor.evidence.reuse import RunCache
from auditor.model.evidence import KINDS, Assumed
from auditor.model.gap import Gap
from auditor.readers import deflate

NAME = "files"


class Entry(Struct, omit_defaults=True):
    """The output for one part. It contains only what the evidence can contain, and never the text of a file."""

    inputs: Inputs | None = None
    """None if the output cannot be reused."""
    facts: dict[str, tuple[dict[str, int], list[bytes]]] = {}
    """Type -> the blocks of `PackedRecords`."""
    gaps: list[Gap] = []
    assumed: list[Assumed] = []
    searches: list[Search] = []
    repositories: set[str] = set()
    sources: dict[str, Excerpt] = {}
    unread: UnreadFiles | None = None
    extra: bytes = b""
    """JSON that only the code for archives uses."""

    @classmethod
    def of(cls, gathered: EvidenceBuilder, inputs: Inputs | None, sources: dict[str, Excerpt]) -> Entry | None:
        """Return the entry, or None if the output contains more than an entry can, or a collector has failed."""
        if gathered.stopped or gathered.observed or gathered.tags or gathered.archives or any(gathered.live.values()):
            return None
        return cls(
            inputs,
            {kind: records.blocks() for kind, records in gathered.facts.items() if records},
            gathered.gaps,
            gathered.assumed,
            gathered.searches,
            gathered.hosted_repositories,
            sources,
        )

    def add_to(self, gathered: EvidenceBuilder) -> bool:
        """Add everything except the sources. Return False if other facts about the same resource exist."""
        gathered.gaps += self.gaps
        gathered.assumed += self.assumed
        gathered.searches += self.searches
        gathered.hosted_repositories |= self.repositories
        if self.unread is not None:
            gathered.unread.merge(self.unread)
        return all(
            gathered.facts[kind].join(PackedRecords(KINDS[kind], *blocks)) for kind, blocks in self.facts.items()
        )


class _File(Struct, frozen=True):
    version: bytes
    """Hash of the build, the libraries and the layout of the folder."""
    entries: dict[bytes, bytes]
    commits: list[str]
    """`OWNER/NAME@COMMIT` of the archives that have an entry."""


_decode_entry = msgspec.msgpack.Decoder(Entry).decode
_decode_blocks = msgspec.msgpack.Decoder(dict[str, list[bytes]]).decode


def _pack(entry: Entry) -> bytes:
    """Compress an entry. The blocks of its facts follow as they are, because the large ones are already compressed."""
    rest = replace(entry, facts={kind: (numbers, []) for kind, (numbers, _) in entry.facts.items()})
    blocks = {kind: own for kind, (_, own) in entry.facts.items()}
    return deflate.compress(msgspec.msgpack.encode(rest)) + msgspec.msgpack.encode(blocks)


def _unpack(data: bytes) -> Entry:
    start, rest = deflate.decompress_start(data)
    entry, blocks = _decode_entry(start), _decode_blocks(rest)
    entry.facts = {kind: (numbers, blocks[kind]) for kind, (numbers, _) in entry.facts.items()}
    return entry


class Entries:
    """The entries of the previous audit. Those that this audit does not keep or add are dropped."""

    def __init__(self, cache: RunCache, folder: Folder) -> None:
        self._cache, self._folder = cache, folder
        self._old = _File(_version(folder), {}, [])
        with suppress(msgspec.MsgspecError, UnicodeDecodeError):
            file = msgspec.msgpack.decode(cache.load(NAME) or b"", type=_File)
            self._old = file if file.version == self._old.version else self._old
        self._new: dict[bytes, bytes] = {}
        self.old_commits = frozenset(self._old.commits)
        self.commits: list[str] = []

    def key(self, *parts: Any) -> bytes:
        """Return the key of an entry, b"" if it cannot have one."""
        try:
            data = self._folder.encode(parts)
        except (TypeError, ValueError):
            return b""
        return hashlib.sha256(
            data + (os.fsencode(self._folder.base) if self._folder.is_named_in(data) else b"")
        ).digest()

    def find(self, key: bytes) -> Entry | None:
        """Return the entry of the previous audit, None if there is none or it is damaged."""
        try:
            return _unpack(self._old.entries[key]) if key in self._old.entries else None
        except (zlib.error, KeyError, msgspec.MsgspecError, UnicodeDecodeError):
            return None

    def keep(self, key: bytes) -> None:
        """Keep an entry of the previous audit."""
        self._new[key] = self._old.entries[key]

    def add(self, key: bytes, entry: Entry) -> bool:
        """Add an entry if it can be reused, and return whether it can."""
        if not key or entry.inputs is None:
            return False
        try:
            self._new[key] = _pack(entry)
        except UnicodeEncodeError:  # a file name that is not UTF-8
            return False
        return True

    def save(self) -> None:
        """Write the entries, unless they are unchanged."""
        if self._new != self._old.entries:
            self._cache.save(NAME, msgspec.msgpack.encode(_File(self._old.version, self._new, self.commits)))


def _version(folder: Folder) -> bytes:
    """Return the hash of everything that affects all entries. Installed packages include parsers and the Helm SDK."""
    packages: set[str] = set()
    for path in filter(None, sys.path):
        with suppress(OSError):
            packages.update(name for name in os.listdir(path) if name.endswith((".dist-info", ".egg-info")))  # noqa: PTH208
    parts = (package_data.build_hash(), sys.version_info[:3], sys.platform, sorted(packages), folder.layout())
    return hashlib.sha256(ascii(parts).encode()).digest()
