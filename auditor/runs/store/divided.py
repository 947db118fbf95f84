"""A document that is divided once, both to compare it with the previous run and to save it."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator
from functools import cached_property, partial
from typing import Any, NamedTuple

import msgspec

from auditor.evidence.chunks import Read, divide, hash_content
from auditor.model.evidence import Evidence
from auditor.model.report import Report
from auditor.model.run import Tree
from auditor.readers import deflate
from auditor.workers import Workers


class Parts(NamedTuple):
    """The result of `divide`."""

    contents: dict[str, bytes | None]
    """Hash -> compressed content, None if the previous run has the same one."""
    tree_name: str
    tree: Tree
    head: dict[str, Any]


class Divided:
    """Evidence or a report with its parts. `previous`: the same document in the previous run. With `workers`, another
    process can divide it until `parts` is used."""

    def __init__(self, document: Evidence | Report, previous: Tree, workers: Workers | None = None) -> None:
        self.document = document
        work = partial(_divide, document, {*previous.pieces.values(), *previous.members.values()})
        self._result = work if workers is None else workers.start(work, len(document.containers))

    @cached_property
    def parts(self) -> Parts:
        return self._result()

    def is_of(self, document: Evidence | Report) -> bool:
        """Return whether these are the parts of a document."""
        return self.document is document or (isinstance(document, Report) and self.document == document)

    def read(self, read_stored: Read, names: Iterable[str]) -> Iterator[bytes]:
        """Yield contents by their hashes. `read_stored` returns those that are not in memory."""
        wanted = [(name, self.parts.contents.get(name)) for name in names]
        stored = iter(read_stored([name for name, data in wanted if data is None]))
        for _, data in wanted:
            yield next(stored) if data is None else deflate.decompress(data)


def _divide(document: Evidence | Report, stored: Collection[str]) -> Parts:
    contents: dict[str, bytes | None] = {}
    last = b""

    def keep(data: bytes) -> str:
        nonlocal last
        last, name = data, hash_content(data)
        contents[name] = None if name in stored else deflate.compress(data)
        return name

    tree_name, head = divide(document, keep)
    return Parts(contents, tree_name, msgspec.json.decode(last, type=Tree), head)
