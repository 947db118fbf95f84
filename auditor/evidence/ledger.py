"""The sources that collectors have read."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import msgspec
from msgspec import Struct

from auditor.evidence.placeholders import Placeholder, find_placeholders
from auditor.model.place import Source


class SourceLedger(Struct):
    """Records each file and response with its hash, and without its text."""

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

    def add(self, identity: str, source: Source, text: bytes = b"") -> None:
        """Add a source, and the placeholders in its text. If it was not read, an existing source with the same ID
        remains."""
        existing = self.sources.get(identity)
        if existing is not None and not source.sha256:
            return
        self.sources[identity] = source
        is_new_text = existing is None or existing.sha256 != source.sha256
        if is_new_text and (placeholders := list(find_placeholders(text))):
            self.placeholders[identity] = placeholders

    def add_again(self, other: SourceLedger, *, collector: str, read_at: str) -> None:
        """Add the sources of another ledger, as if a collector read them now."""
        for identity, source in other.sources.items():
            self.add(identity, msgspec.structs.replace(source, collector=collector, read_at=read_at))
            if identity in other.placeholders:
                self.placeholders[identity] = other.placeholders[identity]

    @contextmanager
    def keep_collectors(self) -> Iterator[None]:
        """Keep the collector of each source that was read, even if another one reads it again within the context."""
        earlier = {identity: source.collector for identity, source in self.sources.items() if source.sha256}
        yield
        for identity, collector in earlier.items():
            if self.sources[identity].collector != collector:
                self.sources[identity] = msgspec.structs.replace(self.sources[identity], collector=collector)

    def merge(self, other: SourceLedger) -> None:
        """Add what was recorded in another process, or for an earlier folder, as if it had been read now."""
        for identity, source in other.sources.items():
            self.add(identity, source)
        self.placeholders |= other.placeholders

    def clear(self) -> None:
        """Remove all sources to free their memory."""
        self.sources, self.readings = {}, {}
