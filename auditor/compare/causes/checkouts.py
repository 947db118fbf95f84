"""Find the commits behind causes in the Git checkouts of the audited folder. Without a checkout, they stay unknown."""

import hashlib
import os
import posixpath
from collections.abc import Collection, Sequence
from contextlib import suppress
from difflib import SequenceMatcher
from itertools import islice
from pathlib import Path
from urllib.parse import quote

from msgspec import Struct
from msgspec.structs import replace

from auditor.compare.edits import MAX_LINES, block_lines
from auditor.model.cause import Cause, Commit
from auditor.model.report import Report
from auditor.readers.git.blame import Blame, Probe
from auditor.readers.git.commits import FILE
from auditor.readers.text.files import Unreadable, git_root, read

MAX_EDITS = 50
"""Maximum number of edits in a file whose commits are searched."""


class Edit(Struct, frozen=True):
    """Adjacent changed lines."""

    lines: range
    """Numbers of the new lines. If lines were only removed: the number of the line before them."""
    commit: Commit | None
    text: str = ""
    """The removed and the new lines."""

    @property
    def is_comment(self) -> bool:
        """Return whether only YAML comments and empty lines changed."""
        return all(line.lstrip()[:1] in {"", "#"} for line in self.text.splitlines())


class Checkouts:
    """The repositories that contain the audited files. Paths are relative to the folder of `auditor.yaml`."""

    def __init__(self, root: Path | None, old: Report, new: Report, *, current: bool) -> None:
        """`current`: whether the newer audit has just read `root`."""
        self.root, self._current, self._as_of = root, current, new.as_of
        self._revisions = [report.checkout.revision if report.checkout else "" for report in (old, new)]
        self._repositories: dict[Path, Blame | None] = {}
        self._edits: dict[str, tuple[list[str], list[Edit]]] = {}

    def close(self) -> None:
        for repository in filter(None, self._repositories.values()):
            repository.close()

    def _open(self, file: str) -> tuple[Blame, str]:
        """Return the repository of a file, and its path there. Raises Unreadable."""
        path = Path(os.path.normpath(self.root.resolve() / file)) if self.root is not None and file else None
        top = git_root(next(folder for folder in path.parents if folder.is_dir())) if path and path.parents else None
        if path is not None and top is not None and path.is_relative_to(top):
            if top not in self._repositories:
                self._repositories[top] = None
                self._repositories[top] = Blame(top, *self._revisions)
            if (repository := self._repositories[top]) is not None and repository.new:
                return repository, path.relative_to(top).as_posix()
        raise Unreadable("the file is not in a Git repository")

    def older_hash(self, file: str) -> str | None:
        """Return the SHA-256 of a file in the commit of the older audit, "" if it is not in it. None if the file is
        not in a clone with this commit."""
        with suppress(Unreadable):
            repository, path = self._open(file)
            if repository.contains(repository.old):
                return content_hash(next(repository.versions(path)))
        return None

    def is_unchanged(self, file: str, before: str, after: str, since: str) -> bool:
        """Return whether a file is the same, although only one audit read it. `before` and `after` are its SHA-256, ""
        for the other audit. `since`: the time that stands for an unknown older commit, "" if none does."""
        if after and (older := self.older_hash(file)) is not None:
            return older == after
        with suppress(Unreadable):
            if after:
                repository, path = self._open(file)
                return bool(since) and content_hash(repository.read_at(path, since)) == after
            if self.root is None or content_hash(read(self.root / file, is_tracked=False)) != before:
                return False  # Git does not show whether the file was deleted without a commit
            if self._current:
                return True
            repository, path = self._open(file)
            return repository.is_audited_commit and content_hash(repository.read(path)) == before
        return False

    def list_deleted(self, folder: str, since: str) -> dict[str, str]:
        """Return path -> SHA-256 of the files that commits deleted from a folder after a time. Empty for the clone with
        the commit of the older audit, because its commits are evaluated."""
        with suppress(Unreadable):
            repository, path = self._open(f"{folder}/.git")
            older = "" if repository.contains(repository.old) else repository.find_head(since)
            newer = repository.new if self._current else repository.find_head(self._as_of)
            if older and newer and older != newer:
                prefix, remaining = path.removesuffix(".git"), repository.files(newer)
                return {
                    posixpath.normpath(f"{folder}/{name.removeprefix(prefix)}"): _hash_blob(repository, entry.id)
                    for name, entry in repository.files(older).items()
                    if entry.kind == FILE and name.startswith(prefix) and name not in remaining
                }
        return {}

    def find(self, file: str, probe: Probe, before: object, after: object) -> Commit | None:
        """Return the commit that changed a value in a file. None unless it is certain."""
        try:
            repository, path = self._open(file)
            commit = repository.find(path, probe, before, after)
        except Unreadable:
            return None
        is_later = commit is not None and commit.time > self._as_of
        return None if is_later and not (self._current or repository.is_audited_commit) else commit

    def find_last(self, file: str, probe: Probe, before: object, after: object) -> Commit | None:
        """Like `find`, but if a value changed in several steps, return the commit that set its final value."""
        commit = self.find(file, probe, before, after)
        if commit is not None or before == after:
            return commit
        commit = self.find(file, lambda data: probe(data) == after, before=False, after=True)
        with suppress(Unreadable):
            repository, path = self._open(file)
            ancestors = islice(repository.versions(path), int(repository.contains(repository.old)), None)
            return commit if commit is not None and any(probe(data) == before for data in ancestors) else None
        return None

    def locate(self, cause: Cause, file: str, line: int, commit: Commit | None) -> Cause:
        """Return the cause with its location. A committed change also gets the link to its line."""
        link = cause.link
        if commit is not None:
            repository, path = self._open(file)
            if repository.page and repository.read(path):
                link = f"{repository.page}/blob/{repository.new}/{quote(os.fsencode(path))}" + (
                    f"#L{line}" if line else ""
                )
        return replace(cause, file=file, line=line, commit=commit, link=link)

    def find_edit(
        self, file: str, before: str, after: str, lines: Sequence[int] = (), words: Collection[str] = ()
    ) -> tuple[int, Commit | None]:
        """Return the first changed line and the commit. The line is 0 if it is unknown.

        `before` and `after` are the SHA-256 of the file, "" if it does not exist. If the file has several edits, those
        in the blocks that start at `lines` decide, and among these, those that contain one of `words`.
        """
        if file not in self._edits:
            self._edits[file] = [], []
            with suppress(Unreadable):
                self._edits[file] = self._read_edits(file, before, after)
        text, edits = self._edits[file]
        for line in lines:
            block = set(block_lines(text, line))
            if near := [edit for edit in edits if not block.isdisjoint(edit.lines)]:
                edits = near
                break
        if file.endswith((".yaml", ".yml")):
            edits = [edit for edit in edits if not edit.is_comment] or edits
        edits = [edit for edit in edits if any(word in edit.text for word in words)] or edits
        commits = {edit.commit for edit in edits}
        return edits[0].lines.start if edits else 0, commits.pop() if len(commits) == 1 else None

    def _read_edits(self, file: str, before: str, after: str) -> tuple[list[str], list[Edit]]:
        repository, path = self._open(file)
        new = repository.read(path)
        if content_hash(new) != after:
            return [], []
        text = new.decode(errors="replace").splitlines()
        only_commit = self.find(file, content_hash, before, after)
        if not before or not after:
            if only_commit is None and repository.contains(repository.old):  # other commits also edited the file
                only_commit = self.find(file, bool, bool(before), bool(after))
            return text, [Edit(range(0), only_commit)]
        old = next((data for data in repository.versions(path) if content_hash(data) == before), None)
        was, now = (old or b"").splitlines(), new.splitlines()
        if old is None or len(was) + len(now) > MAX_LINES:
            return text, [Edit(range(0), only_commit)]
        blocks = [code for code in SequenceMatcher(None, was, now, autojunk=False).get_opcodes() if code[0] != "equal"]
        edits = []
        for _, start, end, first, last in blocks:
            commit, changed = only_commit, [*was[start:end], *now[first:last]]
            if commit is None and len(blocks) <= MAX_EDITS:
                probe = _count_lines(changed)
                find = self.find_last if max(end - start, last - first) == 1 else self.find
                commit = find(file, probe, probe(old), probe(new))
            numbers = range(first + 1, last + 1) or range(max(first, 1), first + 2)
            edits.append(Edit(numbers, commit, b"\n".join(changed).decode(errors="replace")))
        return text, edits


def content_hash(data: bytes) -> str:
    """Return the SHA-256 of a file, "" if it is empty or does not exist."""
    return hashlib.sha256(data).hexdigest() if data else ""


def _hash_blob(repository: Blame, blob: str) -> str:
    """Return the SHA-256 of a file in Git. If a partial clone lacks the content, return its ID instead."""
    with suppress(Unreadable):
        return hashlib.sha256(repository.content(blob)).hexdigest()
    return blob


def _count_lines(lines: list[bytes]) -> Probe:
    """Return a probe that counts how often a file contains each of these lines."""
    wanted = set(filter(bytes.strip, lines))
    return lambda data: sorted(line for line in data.splitlines() if line in wanted)
