"""Determine the commits for which a baseline was written, and what was removed from it since then."""

import os
import shlex
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import closing, contextmanager
from itertools import pairwise
from pathlib import Path

from msgspec import Struct

from auditor.config import Configuration, baseline
from auditor.config.baseline import Baseline, Origin
from auditor.errors import UsageError
from auditor.model.configuration import Known
from auditor.model.control import Key
from auditor.readers.git.file_versions import FileVersions
from auditor.readers.text.decode import Mismatch
from auditor.readers.text.files import Unreadable, git_root
from auditor.readers.text.yaml import TextError
from auditor.reports.common.words import one_line


class Revision(Struct, frozen=True):
    """The baseline in a commit that changed it. `commit` is empty for the work tree."""

    commit: str
    path: Path
    origin: Origin
    known: list[Known]


class Start(Struct, frozen=True):
    """The commit of a clone for which the baseline was written."""

    folder: str
    """Key in `commits` of the baseline."""
    commit: str
    reason: str
    """Why it is this commit, as a clause."""


class BaselineHistory:
    """The versions of the baseline. All methods raise UsageError if Git cannot provide them."""

    def __init__(self, configuration: Configuration, current: Baseline) -> None:
        self._root, self._file = configuration.root.resolve(), configuration.baseline.resolve()
        self._name, self._origin = configuration.baseline, current.origin or Origin()
        self.top = git_root(self._file.parent)
        """Root of the clone that contains the baseline. None if there is none."""
        self.revisions = [Revision("", self._file, self._origin, current.known), *self._read_revisions()]
        """The work tree, and then the commits back to the one that added the file."""

    def _read_revisions(self) -> Iterator[Revision]:
        if self.top is None:
            return
        with open_clone(self.top) as clone:
            for version in clone.follow(self._file.relative_to(self.top).as_posix(), _is_renamed):
                content = _decode(version.content)
                yield Revision(version.commit, self.top / version.path, content.origin or Origin(), content.known)

    def find_starts(self, options: Sequence[str]) -> dict[Path, Start]:
        """Return the commit for the root of each clone that has one. `options`: the values of `--commit`."""
        starts = dict(map(self._resolve_option, options))
        is_uncommitted = self._origin.uncommitted
        missing = ""
        for folder, commit in self._origin.commits.items():
            top = git_root(self._root / folder) if (self._root / folder).is_dir() else None
            if top is None or top in starts or (top == self.top and is_uncommitted):
                continue
            with open_clone(top) as clone:
                if clone.contains(commit):
                    starts[top] = Start(folder, commit, "the baseline records it")
                elif top == self.top and folder == self._name_clone(top):
                    missing = commit
        if self.top is not None and self.top not in starts and (start := self._find_addition(self.top, missing)):
            starts[self.top] = start
        return starts

    def _find_addition(self, top: Path, missing: str) -> Start | None:
        """Return the commit that added the file. None if the clone has no commit yet. `missing`: the recorded commit,
        if the clone lacks it."""
        committed = self.revisions[1:]
        reason = f"it added the baseline, and the recorded commit {missing[:12]} is not in this clone"
        reason = reason if missing else "it added the baseline"
        if self._origin.uncommitted:
            committed = [each for each in committed if each.origin.commits == self._origin.commits]
            reason = "it added the baseline, which was written with uncommitted changes"
        if committed:
            return Start(self._name_clone(top), committed[-1].commit, reason)
        with open_clone(top) as clone:
            if not clone.new:
                return None
        raise UsageError(
            f"{self._name} is not committed, so it is unknown for which commit it was written.",
            "Name this commit with `auditor baseline --upgrade --commit REF`.",
        )

    def _resolve_option(self, option: str) -> tuple[Path, Start]:
        name, separator, ref = option.partition("=")
        folder, ref = (Path(name), ref) if separator and Path(name).is_dir() else (self._root, option)
        if (top := git_root(folder)) is None:
            raise UsageError(
                f"--commit {one_line(option)}: {os.path.relpath(folder)} is not in a Git repository",
                "For a folder with several clones, repeat `--commit FOLDER=REF` for each clone.",
            )
        with open_clone(top) as clone:
            try:
                commit = clone.resolve(ref)
            except Unreadable:  # a full hash that the clone lacks
                commit = ""
        if not commit:
            raise UsageError(
                f"--commit {one_line(option)}: there is no such commit in this clone",
                "Use a branch, a tag or a hash. To list the commits of the baseline, run "
                f"`git log -- {shlex.quote(str(self._name))}`.",
            )
        return top, Start(self._name_clone(top), commit, "--commit names it")

    def _name_clone(self, top: Path) -> str:
        return "." if top == git_root(self._root) else Path(os.path.relpath(top, self._root)).as_posix()

    def find_path(self, commits: Mapping[Path, str]) -> Path:
        """Return the path of the baseline at these commits of the clones, or else its first path."""
        commit = commits.get(self.top) if self.top else None
        return next((each.path for each in self.revisions if each.commit == commit), self.revisions[-1].path)

    def list_removals(self, translate: Callable[[list[Known]], list[Known]]) -> Iterator[tuple[str, Key]]:
        """Yield the commit and the key of each entry that was removed or lost messages. The commit is "" for an
        uncommitted change. `translate` returns entries with their current IDs."""

        def count_messages(entries: list[Known]) -> dict[Key, Counter[str]]:
            messages: dict[Key, Counter[str]] = {}
            for entry in translate(entries):
                messages[entry.key] = messages.get(entry.key, Counter()) | Counter(entry.findings)
            return messages

        for control, subjects in self._origin.fixed.items():
            fixed = [Known(control=control, subject=name, since="", findings=[]) for name in subjects]
            yield from (("", entry.key) for entry in translate(fixed))
        versions = ((revision.commit, count_messages(revision.known)) for revision in self.revisions)
        for (commit, newer), (_, older) in pairwise(versions):
            yield from ((commit, key) for key in older if key not in newer or newer[key] < older[key])

    def list_milestones(self, start: str) -> Iterator[str]:
        """Yield the commits since `start` that added or upgraded the file. Findings that were fixed there can be in
        none of its versions."""
        assert self.top is not None
        committed = self.revisions[1:]
        upgrades = [new for new, old in pairwise(committed) if new.origin.version != old.origin.version]
        with open_clone(self.top) as clone:
            for revision in (*upgrades, *committed[-1:]):
                path = revision.path.relative_to(self.top).as_posix()
                if clone.resolve(f"{revision.commit}^") != start or not clone.changes_only(revision.commit, path):
                    yield revision.commit

    def select_later(self, commits: Sequence[str], start: str) -> set[str]:
        """Return those commits that are neither `start` nor one of its ancestors."""
        assert self.top is not None
        with open_clone(self.top) as clone:
            return {each.id for each in clone.between(clone.new, [start])}.intersection(commits) if commits else set()

    def find_rewrite(self) -> str:
        """Return the latest commit that replaced the dates of all entries, "" if there is none. This suggests that the
        file was written again, but `--problem` can have the same effect."""
        for newer, older in pairwise(self.revisions[1:]):
            new, old = ([entry.since for entry in each.known] for each in (newer, older))
            if new and old and min(new) > max(old):
                return newer.commit
        return ""


@contextmanager
def open_clone(top: Path) -> Iterator[FileVersions]:
    """Open a clone with its whole history. Raises UsageError, also for what is unreadable within the context."""
    path = os.path.relpath(top)
    try:
        with closing(FileVersions(top)) as clone:
            if clone.shallow:
                git = "git" if top == git_root(Path()) else f"git -C {shlex.quote(path)}"
                raise UsageError(
                    "The baseline cannot be upgraded in a shallow clone, because earlier commits are missing.",
                    f"Run `{git} fetch --unshallow`, or add `fetch-depth: 0` to actions/checkout.",
                )
            yield clone
    except Unreadable as error:
        place = "" if path == "." else f" in `{path}`"
        raise UsageError(f"Cannot read the Git history{place}: {error.reason}", error.hint) from None


def _decode(data: bytes) -> Baseline:
    """Return the content of an earlier file. It is empty if the file is invalid."""
    try:
        return baseline.decode(data)
    except TextError, Mismatch:
        return Baseline()


def _is_renamed(old: bytes, new: bytes) -> bool:
    """Return whether a deleted file is the same baseline as an added one: it has the same content or a common entry."""
    before, after = ({(*entry.key, entry.since) for entry in _decode(data).known} for data in (old, new))
    return old == new or not before.isdisjoint(after)
