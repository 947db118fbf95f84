"""Read the files on both sides of a change. Paths are relative to the root of the repository."""

from contextlib import suppress

from msgspec import Struct

from auditor.readers.git.placeholders import mark_searches
from auditor.readers.git.trees import Tree
from auditor.readers.text import files
from auditor.readers.text.encoding import decode_text
from auditor.readers.text.yaml import Node, TextError, parse


class ChangedFiles(Struct, frozen=True):
    """The files before and after a change."""

    old: Tree
    new: Tree
    changed: set[str]

    def differs(self, path: str, keys: list[str]) -> bool:
        """Return whether the change may affect these top-level keys of a YAML or JSON file."""
        before, after = read_keys(self.old, path, keys), read_keys(self.new, path, keys)
        if before is not None and after is not None:
            with suppress(TextError):
                old, new = ([None if node is None else [node.plain()] for node in side] for side in (before, after))
                return old != new
        return True


def read_file(tree: Tree, path: str) -> bytes | None:
    """Return the content of a file, None if it cannot be read. A partial clone does not have to contain it."""
    with mark_searches("unsupported"), suppress(files.Unreadable):
        return files.read(tree.folder / path, root=tree.folder)
    return None


def read_keys(tree: Tree, path: str, keys: list[str]) -> list[Node | None] | None:
    """Return the values of top-level keys, None if the file cannot be read."""
    if (data := read_file(tree, path)) is not None:
        with suppress(TextError):
            return [document.get(key) for document in parse(decode_text(data).text) for key in keys]
    return None
