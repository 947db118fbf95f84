"""Read the descriptions under `tools` in `auditor.yaml`. `analysis.tools.validation` checks their content."""

import hashlib
import json
import os
from collections.abc import Iterator
from pathlib import Path

from msgspec import Struct

from auditor.config.baseline import located_errors
from auditor.model.place import Source
from auditor.readers.text import files, globs
from auditor.readers.text.decode import Mismatch, did_you_mean
from auditor.readers.text.yaml import Node, decode_own_file, parse

MAX_BYTES = 256 * 1024
_EXAMPLE = 'Write a description such as `{programs: [./bin/ship], commands: {"*": deploy}}`.'


class ToolFile(Struct, frozen=True):
    """A file with descriptions of tools."""

    name: str
    """Its path relative to the folder of `auditor.yaml`."""
    path: Path
    """Its path for messages."""
    descriptions: list[Node]
    source: Source | None = None
    """The file as a source of the evidence. None for `auditor.yaml` itself."""

    def hash_content(self) -> str:
        """Return a hash of the descriptions that does not depend on comments and formatting."""
        text = json.dumps([node.plain() for node in self.descriptions], default=str)
        return hashlib.sha256(text.encode()).hexdigest()


def list_patterns(settings: Node | None) -> list[Node]:
    """Return the paths and globs under `tools`."""
    return [entry for entry in (settings.children("tools") if settings else ()) if entry.kind == "scalar"]


def find_files(pattern: str, root: Path) -> list[Path]:
    """Return the existing files that a path or glob names."""
    paths = (Path(os.path.normpath(path)) for path in globs.find(pattern, root, hidden=True, recursive=True))
    return [path for path in paths if not path.is_dir()]


def read_tools(settings: Node, path: Path, root: Path, *, alone: bool) -> list[ToolFile]:
    """Return the descriptions in `auditor.yaml` at `path`, and unless `alone`, those in the files that it lists. Raises
    Mismatch and ConfigurationError."""
    inline = [entry for entry in settings.children("tools") if entry.kind != "scalar"]
    names = dict.fromkeys(name for entry in list_patterns(settings) if not alone for name in _list_names(entry, root))
    listed = [_read_file(name, path.parent / name, root) for name in names]
    return [ToolFile(path.name, path, inline), *listed] if inline else listed


def _list_names(entry: Node, root: Path) -> Iterator[str]:
    pattern = entry.text_at()
    if not pattern:
        raise Mismatch("tools: an entry is empty", entry, "Write the path of a file, or remove the entry.")
    if not Path(os.path.normpath(root / pattern)).is_relative_to(root):
        message = f"tools: `{pattern}` is outside the folder of the configuration"
        raise Mismatch(message, entry, "Move the file into this folder, or into a folder below it.")
    paths = find_files(pattern, root)
    if not paths and (root / pattern).is_dir():
        raise Mismatch(f"tools: `{pattern}` is a folder", entry, f"Write `{pattern.rstrip('/')}/*.yaml`.")
    if not paths:
        others = (os.path.relpath(each, root) for each in find_files(str(Path(pattern).with_name("*.y*ml")), root))
        hint = did_you_mean(pattern, others) or "Correct the path, which is relative to this file, or remove the entry."
        raise Mismatch(f"tools: no file matches `{pattern}`", entry, hint)
    return (path.relative_to(root).as_posix() for path in paths)


def _read_file(name: str, path: Path, root: Path) -> ToolFile:
    with located_errors(path, "Correct the file, or remove it from `tools` in auditor.yaml."):
        data = files.read(root / name, root=root, limit=MAX_BYTES)
        documents = [node for node in parse(decode_own_file(data)) if not node.is_null]
        if not documents:
            raise Mismatch("the file is empty", Node(1, 1, "", "null"), _EXAMPLE)
        source = Source(uri=name, kind="file", sha256=hashlib.sha256(data).hexdigest(), size=len(data))
        file = ToolFile(name, path, documents, source)
        file.hash_content()  # raises TextError for too many values
        return file
