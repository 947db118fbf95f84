"""Reads the files that a kustomization names: patches, and the settings of generators and transformers."""

from collections.abc import Iterator
from pathlib import Path

from auditor.analysis.kubernetes.names import KUSTOMIZATIONS
from auditor.evidence.context import CollectContext
from auditor.readers.folders import parents_of
from auditor.readers.text.document import Document
from auditor.readers.text.files import Unreadable
from auditor.readers.text.kustomization_keys import parse_kustomization_file, respell_keys
from auditor.readers.text.node_builder import parse_embedded, with_source
from auditor.readers.text.yaml import Node, TextError

_LISTING_KEYS = frozenset({"apiVersion", "kind", "metadata", "resources"})


class ListedFiles:
    """The files that one kustomization names. A file that cannot be read counts as an empty mapping."""

    def __init__(self, path: Path, document: Document, context: CollectContext) -> None:
        self.path, self.document, self.context = path, document, context
        self.patches: set[Path] = set()
        """Files that are patches, not objects."""
        self.inputs: set[Path] = set()
        """Files that generators and transformers read."""

    def read(self, entry: Node) -> Iterator[Node]:
        """Yield the documents of an entry: inline, in a file, or in the files that a kustomization in a folder lists."""
        if "\n" in entry.text:
            try:
                nodes = map(respell_keys, parse_embedded(entry, self.document))
                yield from (with_source(node, self.document.source) for node in nodes)
            except TextError:
                yield _empty_mapping(entry)
            return
        target = join(self.path, entry.text)
        kustomization = next((target / name for name in KUSTOMIZATIONS if (target / name).exists()), None)
        if kustomization is None:
            yield from self._read_file(target, entry)
            return
        for listing in self._read_file(kustomization, entry):
            if not listing.entries or not _LISTING_KEYS.issuperset(listing.entries):  # it may change the settings
                yield _empty_mapping(entry)
            for listed_file in listing.children("resources"):
                yield from self._read_file(join(kustomization, listed_file.text), entry)

    def _read_file(self, path: Path, entry: Node) -> list[Node]:
        self.inputs.add(path)
        try:
            document = self.context.document(path)
            contents = parse_kustomization_file(document.data)
            return [with_source(content, document.source) for content in contents if not content.is_null]
        except Unreadable, TextError:
            return [_empty_mapping(entry)]


def _empty_mapping(at: Node) -> Node:
    return Node(at.line, at.column, "", "map", entries={})


def join(path: Path, name: str) -> Path:
    """Return the path of a name that is relative to the folder of a file."""
    if ".." not in name and ".." not in path.parts:
        return parents_of(path)[0] / name
    parts: list[str] = []
    for part in (path.parent / name).parts:
        if part == ".." and parts and parts[-1] not in {"..", "/"}:
            parts.pop()
        elif part != ".":
            parts.append(part)
    return Path(*parts) if parts else path.parent
