"""The sources that collectors have read, with the lines that facts refer to."""

import hashlib
import zlib
from array import array
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from typing import Any, NamedTuple

import msgspec
from msgspec import Struct

from auditor.evidence.placeholders import Placeholder, find_placeholders
from auditor.model.place import At, Source
from auditor.readers.text import memo, redact
from auditor.readers.text.encoding import decode_text
from auditor.readers.text.yaml import split_lines

CONTEXT = 2
"""Number of lines that an excerpt contains before and after each line that a fact refers to."""
_SPAN_BYTES = 120
_PLAIN = b"\0"
"""Precedes a text that is not compressed. No output of zlib starts with it."""
_PLAIN_FILES, _PLAIN_BYTES = 16, 32 * 1024
"""The first small files are not compressed. Many ledgers exist only while one repository is read."""
_OFFSETS = tuple(range(-CONTEXT, CONTEXT + 1))
_YAML = (".yaml", ".yml", ".json")


class _Content(NamedTuple):
    """A compressed file, with the positions and the lines of its secrets."""

    packed: bytes
    spans: list[tuple[int, int]]
    secrets: set[str]


class SourceLedger(Struct):
    """Records each file and response with its hash. Reports quote lines from here."""

    sources: dict[str, Source] = {}
    """Source by ID."""
    clusters: dict[str, str] = {}
    """Identity of a running cluster -> the name under which it was read first."""
    early_readings: dict[str, Any] = {}
    """Name of a running cluster -> what was read to find its production namespaces, until its collector takes it."""
    readings: dict[str, Any] = {}
    """Name of a running cluster -> what its collector read, until the deliveries of all clusters are connected."""
    placeholders: dict[str, list[Placeholder]] = {}
    """File -> the placeholders of fixes that it contains."""
    _texts: dict[str, bytes] = {}
    _quoted_lines: dict[str, array[int]] = {}
    _secrets: dict[str, set[str]] = {}
    """File -> the secrets in its text."""
    _hidden: dict[str, set[str]] = {}
    """File -> the secrets that it repeats without their keys."""
    _new_secrets: list[tuple[str, set[str]]] = []

    def add(self, identity: str, source: Source, text: bytes | None = None) -> None:
        """Add a source. Without `text`, an existing source with the same ID remains."""
        if text is None:
            self.sources.setdefault(identity, source)
            return
        is_plain = len(self._texts) < _PLAIN_FILES and len(text) <= _PLAIN_BYTES
        packed, _, secrets = (
            _Content(zlib.compress(text, zlib.Z_BEST_SPEED), [], set())
            if source.kind == "live"
            else _prepare(text, is_plain=is_plain)
        )
        if source.kind != "live" and self._texts.get(identity) != packed:
            self._secrets[identity] = secrets
            if placeholders := list(find_placeholders(text)):
                self.placeholders[identity] = placeholders
        self.sources[identity], self._texts[identity] = source, packed
        if self._secrets.get(identity):
            self._new_secrets.append((identity, self._secrets[identity]))

    def add_again(self, other: SourceLedger, *, collector: str, read_at: str) -> None:
        """Add the sources of another ledger, as if a collector read them now."""
        for identity, source in other.sources.items():
            packed = other._texts.get(identity)
            text = None if packed is None else _unpack(packed)
            self.add(identity, msgspec.structs.replace(source, collector=collector, read_at=read_at), text)

    @contextmanager
    def keep_collectors(self) -> Iterator[None]:
        """Keep the collector of each source that was read, even if another one reads it again within the context."""
        earlier = {identity: source.collector for identity, source in self.sources.items() if source.sha256}
        yield
        for identity, collector in earlier.items():
            if self.sources[identity].collector != collector:
                self.sources[identity] = msgspec.structs.replace(self.sources[identity], collector=collector)

    def take_secrets(self) -> list[tuple[str, set[str]]]:
        """Return the files with secrets that were added since the last call, and these secrets."""
        new, self._new_secrets = self._new_secrets, []
        return new

    def hide(self, identity: str, known: redact.KnownValues) -> None:
        """Remove these secrets from the quoted lines of a file too."""
        if identity in self._secrets:
            text = decode_text(_unpack(self._texts[identity])).text
            self._hidden.setdefault(identity, set()).update(text[start:end] for start, end in known.find(text))

    def merge(self, other: SourceLedger) -> None:
        """Add what was recorded in another process, or for an earlier folder, as if it had been read now."""
        for identity, source in other.sources.items():
            if identity in other._texts:
                self.sources[identity] = source
            else:
                self.sources.setdefault(identity, source)
        self._texts |= other._texts
        self._secrets |= other._secrets
        self.placeholders |= other.placeholders
        for identity, values in other._hidden.items():
            self._hidden.setdefault(identity, set()).update(values)
        for identity, numbers in other._quoted_lines.items():
            self._quoted_lines.setdefault(identity, array("Q")).extend(numbers)

    def quote(self, locations: Iterable[At]) -> None:
        """Include these lines in the excerpts of their sources."""
        for at in locations:
            if at.line > 0:
                if at.source not in self._quoted_lines:
                    self._quoted_lines[at.source] = array("Q")
                self._quoted_lines[at.source].append(at.line)

    def clear(self) -> None:
        """Remove all sources to free their memory."""
        self.sources, self._texts, self._quoted_lines, self.readings = {}, {}, {}, {}

    def excerpts(self) -> Iterator[tuple[str, Source]]:
        """Yield the sources by ID, with their quoted lines and the lines around them. Secrets are
        redacted."""
        for identity in sorted(self.sources):
            source, quoted, packed = self.sources[identity], self._quoted_lines.get(identity), self._texts.get(identity)
            if source.kind == "rendered":
                source = msgspec.structs.replace(
                    source, query=self._redact(identity, source.query, redact.find_secrets(source.query))
                )
            data = _unpack(packed) if quoted and packed is not None else None
            # NUL characters, as in damaged UTF-16, would hide secrets from the search.
            if not quoted or data is None or "\0" in (text := decode_text(data).text):
                yield identity, source
                continue
            if identity in self._secrets:
                spans = _prepare(data).spans if self._secrets[identity] else []
            else:
                spans = redact.find_secrets(text)
            content = _split(self._redact(identity, text, spans), source)
            numbers = {line + offset for line in set(quoted) for offset in _OFFSETS}
            last = len(content)
            excerpt = {
                f"{number}": content[number - 1].rstrip("\r")[:400] for number in sorted(numbers) if 0 < number <= last
            }
            yield identity, msgspec.structs.replace(source, lines=excerpt)

    def _redact(self, identity: str, text: str, spans: list[tuple[int, int]]) -> str:
        """Return a text of a source without secrets. `spans`: the result of `find_secrets`."""
        if not spans and identity not in self._hidden:
            return text
        known = redact.KnownValues([*_lines_of(text, spans), *self._hidden.get(identity, ())])
        return redact.remove_values(redact.replace_spans(text, spans), [known] if known.count else [])


def _prepare(data: bytes, *, is_plain: bool = False) -> _Content:
    """Compress a file and search it for secrets, once for all of its readers."""

    def search() -> _Content:
        text = decode_text(data).text
        spans = redact.find_secrets(text)
        return _Content(
            _PLAIN + data if is_plain else zlib.compress(data, zlib.Z_BEST_SPEED), spans, _lines_of(text, spans)
        )

    def measure(content: _Content) -> int:
        return len(content.packed) + _SPAN_BYTES * len(content.spans) + sum(map(len, content.secrets))

    return memo.remember(("secrets", hashlib.sha256(data).digest()), search, measure)


def _unpack(packed: bytes) -> bytes:
    return packed[1:] if packed.startswith(_PLAIN) else zlib.decompress(packed)


def _lines_of(text: str, secrets: Iterable[tuple[int, int]]) -> set[str]:
    """Return the lines of the secrets in a text."""
    return {line.strip() for start, end in secrets for line in text[start:end].splitlines()}


def _split(text: str, source: Source) -> list[str]:
    """Return the lines as the parser of this file type counts them.

    YAML has more line breaks than other formats, and database servers accept a single carriage return.
    """
    if source.kind == "rendered" or source.uri.endswith(_YAML):
        return split_lines(text)
    text = text.replace("\r\n", "\n").replace("\r", "\n") if source.uri.endswith(".sql") else text
    return text.removesuffix("\n").split("\n")
