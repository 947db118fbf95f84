"""Audits with a cache, each compared with an audit without one."""

from __future__ import annotations

from pathlib import Path

from auditor import evidence
from auditor.model.evidence import Evidence
from tests import auditing


class Audits:
    """A `RunCache` in memory, and the audits that use it."""

    def __init__(self) -> None:
        self.objects: dict[str, bytes] = {}
        self.note = ""

    def load(self, name: str) -> bytes | None:
        return self.objects.get(name)

    def save(self, name: str, data: bytes) -> None:
        self.objects[name] = data

    def collect(self, folder: Path, jobs: int = 0, **settings: object) -> Evidence:
        """Return the evidence that was collected with the cache."""
        notes: list[str] = []
        collected = auditing.collect(folder, jobs=jobs, cache=self, notes=notes, **settings)
        self.note = "".join(notes)
        return collected

    def compare(self, folder: Path, **settings: object) -> int:
        """Assert that the evidence is the same without the cache. Return the number of reused repositories."""
        reused = evidence.encode(self.collect(folder, **settings))
        assert reused.split(b",") == evidence.encode(auditing.collect(folder, **settings)).split(b",")
        return int(self.note.split()[1]) if self.note else 0
