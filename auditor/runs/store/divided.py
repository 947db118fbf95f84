"""A document that is divided once, both to compare it with the previous run and to save it."""

from __future__ import annotations

import zlib
from collections.abc import Collection, Iterable, Iterator
from typing import Any

import msgspec

from auditor.evidence.chunks import Read, divide, hash_content
from auditor.model.evidence import Evidence
from auditor.model.report import Report
from auditor.model.run import Tree


class Divided:
    """The parts of evidence or of a report. `stored`: hashes of the contents that need not be kept in memory."""

    def __init__(self, document: Evidence | Report, stored: Collection[str]) -> None:
        self.document = document
        self.contents: dict[str, bytes | None] = {}
        """Hash -> compressed content, None if it is in `stored`."""
        last = b""

        def keep(data: bytes) -> str:
            nonlocal last
            last, name = data, hash_content(data)
            self.contents[name] = None if name in stored else zlib.compress(data)
            return name

        self.head: dict[str, Any]
        self.tree_name, self.head = divide(document, keep)
        self.tree = msgspec.json.decode(last, type=Tree)

    def is_of(self, document: Evidence | Report) -> bool:
        """Return whether these are the parts of a document."""
        return self.document is document or (isinstance(document, Report) and self.document == document)

    def read(self, read_stored: Read, names: Iterable[str]) -> Iterator[bytes]:
        """Yield contents by their hashes. `read_stored` returns those that are not in memory."""
        wanted = [(name, self.contents.get(name)) for name in names]
        stored = iter(read_stored([name for name, data in wanted if data is None]))
        for _, data in wanted:
            yield next(stored) if data is None else zlib.decompress(data)
