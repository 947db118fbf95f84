"""The source lines that the terminal quotes.

A report contains only locations, because any line can contain a secret. The terminal reads the lines from the checkout
when it prints them, within `read_from`. Outside of it, nothing is quoted, so a report in a file has no source text.
"""

import hashlib
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from functools import cached_property, lru_cache
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

from auditor.model.place import At, Source
from auditor.model.report import Report
from auditor.readers.text import files
from auditor.readers.text.encoding import decode_text
from auditor.readers.text.redact import remove_secrets
from auditor.readers.text.yaml import split_lines

if TYPE_CHECKING:
    from auditor.readers.git.commits import Commits, Files

CONTEXT = 2
"""Number of lines that an excerpt contains before and after the line of a location."""
_LONGEST_LINE = 400
_CACHED_FILES = 64
_YAML = (".yaml", ".yml", ".json")


class Excerpt(NamedTuple):
    """Adjacent lines of a file."""

    start: int = 0
    """Number of the first line."""
    lines: Sequence[str] = ()

    @property
    def end(self) -> int:
        """Return the number of the line after the last one."""
        return self.start + len(self.lines)

    def line(self, number: int) -> str:
        """Return a line by its number in the file, "" if the excerpt does not contain it."""
        return self.lines[number - self.start] if self.start <= number < self.end else ""


class AuditedFiles:
    """The audited files on this machine. Their lines have no recognized secrets, because a CI log is an output too."""

    def __init__(self, folder: Path, revision: str = "") -> None:
        """`folder`: the folder that paths in the report are relative to. `revision`: the commit that was audited instead
        of the work tree."""
        self._folder, self._revision = folder.resolve(), revision
        self._read_cached = lru_cache(_CACHED_FILES)(self._read)

    def read_lines(self, source: Source) -> Sequence[str]:
        """Return the lines of a source. There are none for a response, and for a file that changed since the audit."""
        is_file = source.kind in {"file", "configuration"} and source.sha256
        return self._read_cached(source.uri, source.sha256) if is_file else ()

    def read_earlier_lines(self, blob: str, uri: str) -> Sequence[str]:
        """Return the lines of an earlier version of a file by its ID in Git. There are none if the clone lacks it."""
        with suppress(files.Unreadable):
            if self._commits is not None:
                return _split_masked(self._commits.content(blob), uri)
        return ()

    def _read(self, uri: str, sha256: str) -> Sequence[str]:
        try:
            data = self._read_committed(uri) if self._revision else self._read_checked_out(uri)
        except files.Unreadable, ValueError:  # a path in a report can contain a NUL character
            return ()
        return _split_masked(data, uri) if hashlib.sha256(data).hexdigest() == sha256 else ()

    def _read_checked_out(self, uri: str) -> bytes:
        root = files.git_root(self._folder) or self._folder  # a report can name any path
        return files.read(self._folder / uri, root=root, is_tracked=False)

    def _read_committed(self, uri: str) -> bytes:
        if self._commits is None:
            return b""
        path = (self._folder / uri).resolve().relative_to(self._commits.root).as_posix()
        entry = self._committed_files.get(path)
        return self._commits.content(entry.id) if entry is not None else b""

    @cached_property
    def _commits(self) -> Commits | None:
        from auditor.readers.git.commits import Commits

        top = files.git_root(self._folder)
        return Commits(top) if top is not None else None

    @cached_property
    def _committed_files(self) -> Files:
        commits = self._commits
        return commits.files(commits.resolve(self._revision)) if commits is not None else {}

    def close(self) -> None:
        """Close the Git repository, if it was opened."""
        if (commits := vars(self).get("_commits")) is not None:
            commits.close()


_current: ContextVar[AuditedFiles | None] = ContextVar("audited_files", default=None)


@contextmanager
def read_from(audited: AuditedFiles) -> Iterator[None]:
    """Quote these files within the context. Write no report to a file within it."""
    token = _current.set(audited)
    try:
        yield
    finally:
        _current.reset(token)
        audited.close()


def read_excerpt(report: Report, at: At) -> Excerpt:
    """Return the line at a location, with up to `CONTEXT` lines on each side. It is empty if the line cannot be read."""
    audited, source = _current.get(), report.sources.get(at.source)
    lines = audited.read_lines(source) if audited is not None and source is not None and at.line > 0 else ()
    if not 0 < at.line <= len(lines):
        return Excerpt()
    start = max(at.line - CONTEXT, 1)
    return Excerpt(start, lines[start - 1 : at.line + CONTEXT])


def read_line(report: Report, at: At) -> str:
    """Return the line at a location, "" if it cannot be read."""
    return read_excerpt(report, at).line(at.line)


def read_earlier_line(report: Report, at: At, blob: str) -> str:
    """Return a line of the version of a source that has this ID in Git, "" if it cannot be read."""
    audited, source = _current.get(), report.sources.get(at.source)
    if audited is None or source is None or not blob:
        return ""
    return Excerpt(1, audited.read_earlier_lines(blob, source.uri)).line(at.line)


def _split_masked(data: bytes, uri: str) -> list[str]:
    """Return the lines of a file without secrets, as the parser of this file type counts them.

    YAML has more line breaks than other formats, and database servers accept a single carriage return.
    """
    text = decode_text(data).text
    if "\0" in text:  # as in damaged UTF-16, where it would hide secrets from the search
        return []
    text = remove_secrets(text)  # in the whole text, because a private key has many lines
    if uri.endswith(".sql"):
        text = text.replace("\r\n", "\n").replace("\r", "\n")
    lines = split_lines(text) if uri.endswith(_YAML) else text.removesuffix("\n").split("\n")
    return [line.rstrip("\r")[:_LONGEST_LINE] for line in lines]
