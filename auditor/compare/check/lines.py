"""Find the lines that the change edits."""

from collections.abc import Mapping
from pathlib import Path

from msgspec.structs import replace

from auditor.compare.edits import EditedFile, find_edits
from auditor.model.report import Report
from auditor.readers.git.trees import hash_blob
from auditor.readers.text import files
from auditor.readers.text.encoding import decode_text
from auditor.readers.text.files import Unreadable


class Edits:
    """The edited lines of the files that are sources of the newer report."""

    def __init__(self, renamed: Mapping[str, str], old: Path, new: Path, root: Path, report: Report) -> None:
        """Compare the files of two repositories.

        - `renamed`: former path -> new path of renamed files
        - `old`, `new`: root folders of the repository before and after the change
        - `root`: folder of the newer side that source paths are relative to
        - `report`: newer report
        """
        self._old, self._new, self._root, self._report = old, new, root, report
        self._old_paths = {now: was for was, now in renamed.items()}
        self._by_source: dict[str, EditedFile | None] = {}

    def in_source(self, source: str) -> EditedFile | None:
        """Return the edits of a source. None if it is not a file or did not change."""
        if source not in self._by_source:
            line = self._report.sources.get(source)
            path = self._root / line.uri if line is not None and line.kind in {"file", "configuration"} else None
            inside = path is not None and path.resolve().is_relative_to(self._new.resolve())
            self._by_source[source] = self.in_file(path.relative_to(self._new).as_posix()) if path and inside else None
        return self._by_source[source]

    def in_file(self, path: str) -> EditedFile | None:
        """Return the edits of a file, by its path in the repository. None if it did not change."""
        after = _read(self._new / path)
        before = _read(self._old / self._old_paths.get(path, path))
        if after is None or after == before:
            return None
        old_text, text = decode_text(before or b"").text, decode_text(after).text
        if before is None:
            return find_edits("", text)
        return replace(find_edits(old_text, text), old_blob=hash_blob(before)) if old_text != text else None


def first_line(change: EditedFile | None) -> int:
    """Return the number of the first edited line, 0 if there is none."""
    return change.lines[0] if change is not None and change.lines else 0


def read_lines(path: Path) -> list[str]:
    """Return the lines of a file. There are none if it cannot be read."""
    return decode_text(_read(path) or b"").text.splitlines()


def _read(path: Path) -> bytes | None:
    """Return the content of a file, or None if it cannot be read."""
    try:
        return files.read(path) if path.is_file() else None
    except Unreadable:
        return None
