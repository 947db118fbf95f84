"""Determine which migrations each release contained, and what each release removed from the schema of the previous
one."""

import posixpath
from bisect import bisect_left, bisect_right
from collections.abc import Iterable

from msgspec import Struct, field
from msgspec.structs import replace

from auditor.analysis.migrations import scripts
from auditor.analysis.migrations.comparing import Loss, losses
from auditor.analysis.migrations.encoding import text_of
from auditor.analysis.migrations.finding import belongs, is_changelog, may_be_marked, of_dialect
from auditor.analysis.migrations.liquibase.liquibase import ChangelogCache, Changelogs
from auditor.analysis.migrations.releases.releases import MADE_OF, TAG_HINT, Release, Releases, TooLarge
from auditor.analysis.migrations.repository_reader import object_of
from auditor.analysis.migrations.schema import Schema
from auditor.analysis.migrations.sql.reading import Readings
from auditor.analysis.migrations.steps import Folder, Key, Step
from auditor.readers.git.tags import ShallowClone
from auditor.readers.text.document import Document
from auditor.readers.text.files import Unreadable
from auditor.readers.text.yaml import TextError

_MISSES = 3
"""Releases without a folder after which it is taken for a new one."""
_NOWHERE = Document("", "", b"")


class Counts:
    """How often the migrations of each release perform an action, by key. Only changes between releases are stored."""

    def __init__(self) -> None:
        self._changes: dict[int, list[tuple[int, int]]] = {}

    def enter(self, number: int, keys: Iterable[int], schema: Schema) -> None:
        """Record the counts of a release. `keys` are the actions whose counts may differ from the previous release."""
        for key in keys:
            count, changes = schema.counts.get(key, 0), self._changes.setdefault(key, [])
            if count != (changes[-1][1] if changes else 0):
                changes.append((number, count))

    def at(self, number: int, key: int) -> int:
        """Return how often the migrations of a release perform an action."""
        changes = self._changes.get(key, [])
        position = bisect_right(changes, number, key=lambda change: change[0])
        return changes[position - 1][1] if position else 0


class Past(Struct, frozen=True):
    """A release and what it removed from the schema of the previous one."""

    release: Release
    losses: list[Loss]
    number: int
    counts: Counts

    def has(self, key: int, times: int = 1) -> bool:
        """Return whether the migrations of the release perform an action at least `times` times."""
        return self.counts.at(self.number, key) >= times


class Line(Struct):
    """The releases that contain migrations of a folder, from oldest to newest.

    `schema` is the schema of the newest release. `old` contains the migrations of the last release before the audit
    period.
    """

    schema: Schema
    releases: list[Past] = []
    old: list[Step] = []


class _Log(Struct):
    """A changelog in a release."""

    path: str
    steps: list[Step]
    changesets: frozenset[tuple[str, int]] = frozenset()
    """The author, ID and content hash of each changeset."""


class History(Struct):
    """The migration history of a repository.

    `since` is the start of the audit period, in seconds since 1970. `kept` contains the current changelogs.
    """

    releases: Releases
    readings: Readings
    since: int = 0
    kept: ChangelogCache = field(default_factory=ChangelogCache)
    _steps: dict[tuple[str, str, str, str], Step] = {}
    _logs: dict[tuple[str, ...], _Log] = {}
    _others: dict[tuple[str, str], list[_Log]] = {}
    _wanted: dict[str, frozenset[tuple[str, int]]] = {}
    _same: dict[tuple[str, int], frozenset[tuple[str, int]]] = {}
    _changes: dict[tuple[str, str, str], list[Step]] = {}
    _marked: dict[str, bool] = {}
    _files: dict[str, tuple[str, dict[str, str]]] = {}

    def read_folder(self, folder: Folder, present: Iterable[str]) -> Line:
        """Return the releases that contain migrations of a folder.

        `present` are the folders that exist today. A folder that no longer exists can be an earlier location of this
        one. Raises Unreadable.
        """
        line, counts = Line(Schema()), Counts()
        replay = _Replay(folder.database)
        release_files = _ReleaseFiles(folder, self)
        places = self._places(folder, frozenset(present))
        last = max((number for number, (release, _) in enumerate(places) if release.time < self.since), default=-1)
        previous_tree = ""
        for number, (release, (path, tree)) in enumerate(places):
            removed: list[Loss] = []
            if tree != previous_tree or not number:
                previous_tree = tree
                steps = (
                    self._changesets(folder, path, tree)
                    if folder.tool == "liquibase"
                    else release_files.switch_release(tree)
                )
                if release.first and steps:
                    raise Unreadable(
                        (
                            f"the git history has no release tags and begins with these migrations ({release.tag}), so it is "
                            "unknown whether they were released before"
                        ),
                        TAG_HINT,
                    )
                changed = replay.switch_release(steps)
                counts.enter(number, changed, replay.schema)
                removed = losses(line.schema, replay.schema) if number and replay.schema is not line.schema else []
                line.schema = replay.schema
            if number == last:
                line.old = replay.steps
            line.releases.append(Past(release, removed, number, counts))
        return line

    def _places(self, folder: Folder, present: frozenset[str]) -> list[tuple[Release, tuple[str, str]]]:
        """Return the releases that contain a folder, from oldest to newest, with the path and object ID of the
        folder.

        The search starts at the newest release. If the folder is missing in a release, it is searched for under
        another path.
        """
        paths = [_home(folder)]
        places: list[tuple[Release, tuple[str, str]]] = []
        misses = 0
        for release in reversed(self.releases.tags):
            place = self._locate_folder(folder, release, paths)
            if place is None and misses < _MISSES:
                paths += self._find_previous_folder(folder, release, present)
                place = self._locate_folder(folder, release, paths)
            if place is None and folder.tool == "liquibase" and (tree := self.releases.folder(release.tree, paths[0])):
                misses += 1  # its changelogs, if any, belong to other migrations
                place = paths[0], tree
            if place is None:
                misses += 1
                if places or misses == _MISSES:
                    break
                continue
            places.append((release, place))
        return places[::-1]

    def _locate_folder(self, folder: Folder, release: Release, paths: list[str]) -> tuple[str, str] | None:
        """Return the first of the paths at which a release contains the folder, with the object ID, or None."""
        for path in paths:
            tree = self.releases.folder(release.tree, path)
            if tree and (folder.tool != "liquibase" or self._changesets(folder, path, tree)):
                return path, tree
        return None

    def _find_previous_folder(self, folder: Folder, release: Release, present: frozenset[str]) -> list[str]:
        """Return the folder that contained most of these files in a release, unless it still exists as a separate
        folder.

        For a changelog, return the folder of the changelogs that contained its changesets. The list has at most one
        entry.
        """
        root = self.releases.folder(release.tree, "")
        if folder.tool == "liquibase":
            steps = self._changesets(folder, "", root) if root else []
            return [posixpath.commonpath({step.file.rpartition("/")[0] for step in steps})] if steps else []
        names = {step.file[len(folder.path) :].lstrip("/") for step in folder.steps}
        places: dict[str, int] = {}
        for file in self._list_files("", root) if root else ():
            parts = file.split("/")
            start = next((start for start in range(len(parts)) if "/".join(parts[start:]) in names), None)
            home = "/".join(parts[:start])
            if (
                start is not None
                and home not in present
                and not any(home.startswith(f"{existing}/") for existing in present if existing)
            ):
                places[home] = places.get(home, 0) + 1
        return [max(sorted(places), key=lambda home: places[home])] if places else []

    def _list_files(self, path: str, tree: str) -> dict[str, str]:
        """Return the object ID of each file in a folder that can contain migrations, by path.

        The next call with the same `path` changes the returned dictionary. Raises Unreadable.
        """
        before, files = self._files.pop(path, ("", {}))
        for name, blob in self.releases.diff_trees(before, tree):
            if name.endswith(MADE_OF):
                file = f"{path}/{name}" if path else name
                files.pop(file, None)
                if blob:
                    files[file] = blob
        self._files[path] = tree, files
        return files

    def step(self, folder: Folder, name: str, blob: str) -> Step:
        """Return the migration in a file of a release. `name` is the path of the file in the folder. Raises
        Unreadable."""
        if (folder.path, folder.suffix, "", folder.tool) not in self._steps:
            self._take_today(folder)
        key = (folder.path, folder.suffix, name, blob)
        if key not in self._steps:
            file = f"{folder.path}/{name}" if folder.path else name
            try:
                data = self.releases.content(blob)
            except TooLarge:  # a dump: what other migrations do is known without it
                data = b""
            try:
                text = text_of(file, data)
            except TextError as error:
                raise Unreadable(f"{file} cannot be read in an earlier release: {error.message}") from None
            step = scripts.step(folder, file, Document("", file, data), text, name)
            self.readings.take_in([step], folder.dialect)
            self._steps[key] = _without_details(step, name, step.key)
        return self._steps[key]

    def _take_today(self, folder: Folder) -> None:
        """Store the current migrations of a folder, because most files in releases are identical to them."""
        for step in folder.steps:
            name = step.file[len(folder.path) :].lstrip("/")
            key: Key | None = (0, (), step.names[0]) if folder.tool == "code" else step.place
            if step.read:
                blob = object_of(step.document.data)
                self._steps[folder.path, folder.suffix, name, blob] = _without_details(step, name, key)
        self._steps[folder.path, folder.suffix, "", folder.tool] = Step("", "", (), "", None, _NOWHERE)

    def _changesets(self, folder: Folder, path: str, tree: str) -> list[Step]:
        """Return the changesets of a changelog in a release. Raises Unreadable."""
        key = (folder.path, path, tree)
        if key not in self._changes:
            self._changes[key] = self._read_changesets(folder, path, tree)
        return self._changes[key]

    def _read_changesets(self, folder: Folder, path: str, tree: str) -> list[Step]:
        """Read the changesets of a changelog in a release. Raises Unreadable.

        If the changelog had another name, return the changesets of all changelogs that share changesets with it.
        """
        files = self._list_files(path, tree)
        home = _home(folder)
        current_files = dict.fromkeys([folder.path, *(step.file for step in folder.steps)])
        expected = [
            posixpath.normpath(posixpath.join(path, posixpath.relpath(file, home or "."))) for file in current_files
        ]
        roots = [file for file in expected if file in files]
        if roots[:1] != expected[:1]:
            if (path, tree) not in self._others:
                logs = sorted(file for file, blob in files.items() if self._is_changelog(file, blob))
                self._others[path, tree] = self._read(files, logs)
            roots = self._find_related_changelogs(folder, self._others[path, tree]) or roots
        changelogs = self._read(files, roots[:1] if roots[:1] == expected[:1] else roots) if roots else []
        return (
            changelogs[0].steps
            if len(changelogs) == 1
            else [step for changelog in changelogs for step in changelog.steps]
        )

    def _read(self, files: dict[str, str], changelogs: list[str]) -> list[_Log]:
        """Return the changelogs that no other changelog includes, with their changesets. Raises Unreadable."""

        def open_file(file: str) -> Document:
            return Document("", file, self.releases.content(files[file]))

        logs = Changelogs(files.keys(), open_file, lambda file: file, files.__getitem__, self.kept)
        results = []
        for root in logs.roots(changelogs):
            before = set(logs.used)
            steps = logs.steps(root)
            key = (root, *sorted(f"{file} {files[file]}" for file in logs.used - before))
            if key not in self._logs:
                unread = [step for step in steps if not step.read]
                self.readings.take_in(unread, "")
                for step in unread:
                    step.document, step.statements, step.comments, step.errors = _NOWHERE, [], [], []
                self._logs[key] = _Log(root, steps)
            results.append(self._logs[key])
        return results

    def _find_related_changelogs(self, folder: Folder, logs: list[_Log]) -> list[str]:
        """Return the changelogs that contain changesets of a folder, starting with the one that contains the most.

        Changelogs that only repeat the changesets of others are left out.
        """
        if folder.path not in self._wanted:
            self._wanted[folder.path] = _contents(folder.steps)
        remaining = self._wanted[folder.path]
        overlaps: list[tuple[str, frozenset[tuple[str, int]]]] = []
        for log in logs:
            if (folder.path, id(log)) not in self._same:
                log.changesets = log.changesets or _contents(log.steps)
                self._same[folder.path, id(log)] = log.changesets & remaining
            overlaps.append((log.path, self._same[folder.path, id(log)]))
        paths = []
        for path, shared in sorted(overlaps, key=lambda overlap: (-len(overlap[1]), overlap[0])):
            if shared & remaining:
                paths.append(path)
                remaining -= shared
        return paths

    def _is_changelog(self, file: str, blob: str) -> bool:
        if not may_be_marked(file):
            return False
        if blob not in self._marked:
            self._marked[blob] = is_changelog(self.releases.content(blob))
        return self._marked[blob]


def _contents(steps: Iterable[Step]) -> frozenset[tuple[str, int]]:
    """Return the author, ID and content hash of each changeset."""
    return frozenset((step.names[1], step.content) for step in steps)


def _without_details(step: Step, name: str, key: Key | None) -> Step:
    """Return a migration without the data that only reports on current migrations need, such as comments."""
    return replace(step, identity=name, key=key, document=_NOWHERE, statements=[], comments=[], timeouts=[], errors=[])


class FolderHistories(Struct):
    """The history of each folder, read on first use. `present` are the folders that exist today."""

    history: History
    present: list[str]
    _found: dict[tuple[str, ...], Line | Unreadable] = {}

    def read_history(self, folder: Folder) -> Line | Unreadable:
        """Return the history of a folder, or the error if it cannot be read."""
        key = (folder.path, folder.tool, folder.suffix, folder.database)
        if key not in self._found:
            try:
                self._found[key] = self.history.read_folder(folder, self.present)
            except Unreadable as error:
                self._found[key] = error
        return self._found[key]

    def has_history(self) -> bool:
        """Return whether any history was read so far."""
        return any(isinstance(past, Line) for past in self._found.values())

    def hashes_before_period(self, folder: Folder, *, older: bool) -> set[int]:
        """Return the content hashes of migrations that a release contained before the audit period.

        If `older` migrations are evaluated too, the set is empty. In a shallow clone, it contains all migrations,
        because new ones cannot be identified. That gap is reported once.
        """
        past = self.read_history(folder)
        if isinstance(past, Unreadable):
            return {step.content for step in folder.steps} if isinstance(past, ShallowClone) else set()
        return set() if older else {step.content for step in past.old}


def _home(folder: Folder) -> str:
    """Return the folder that contains all migration files. For a changelog, this covers the files that it includes."""
    if folder.tool != "liquibase":
        return folder.path
    homes = {file.rpartition("/")[0] for file in (folder.path, *(step.file for step in folder.steps))}
    return "" if "" in homes else posixpath.commonpath(homes)


class _ReleaseFiles:
    """The migration files of a folder in successive releases. Only files that differ from the previous release are
    read."""

    def __init__(self, folder: Folder, history: History) -> None:
        self.folder, self.history = folder, history
        self.depths = {step.file[len(folder.path) :].strip("/").count("/") for step in folder.steps}
        self._tree = ""
        self._files: dict[str, str] = {}
        self._steps: dict[str, Step] = {}
        self._ranks: list[tuple[bool, Key, str]] = []
        self._ordered: list[Step] = []

    def switch_release(self, tree: str) -> list[Step]:
        """Switch to another release and return its migrations in the order of execution. Raises Unreadable."""
        folder, flyway = self.folder, self.folder.tool == "flyway"
        touched = set()
        deepest = 64 if flyway else max(self.depths, default=0)
        for name, blob in self.history.releases.diff_trees(self._tree, tree, deepest):
            if name.endswith(MADE_OF) and (flyway or name.count("/") in self.depths) and self._belongs(name):
                touched.add(name)
                self._files.pop(name, None)
                if blob:
                    self._files[name] = blob
        self._tree = tree
        files = self._files
        if folder.suffix and touched:
            files = {name: files[name] for name in of_dialect(list(files), folder.suffix)}
            touched |= files.keys() ^ self._steps.keys()
        for name in sorted(touched):
            self._leave(name)
            if name in files:
                self._enter(name, self.history.step(folder, name, files[name]))
        return scripts.sort_steps(self._ordered) if any(step.after for step in self._ordered) else self._ordered

    def _belongs(self, name: str) -> bool:
        path = f"{self.folder.path}/{name}" if self.folder.path else name
        return belongs(self.folder.tool, self.folder.suffix, path)

    def _leave(self, name: str) -> None:
        if (step := self._steps.pop(name, None)) is not None:
            place = bisect_left(self._ranks, step.rank)
            del self._ranks[place], self._ordered[place]

    def _enter(self, name: str, step: Step) -> None:
        place = bisect_left(self._ranks, step.rank)
        self._steps[name] = step
        self._ranks.insert(place, step.rank)
        self._ordered.insert(place, step)


class _Replay:
    """The schema in successive releases. Migrations that two releases have in common at the start are applied only
    once."""

    def __init__(self, database: str) -> None:
        self.schema, self.database = Schema(), database
        self.steps: list[Step] = []
        self._marks = [(0, self.schema)]

    def switch_release(self, steps: list[Step]) -> set[int]:
        """Switch to the migrations of another release and return the keys of all actions after the first difference."""
        old, self.steps = self.steps, list(steps)
        pairs = enumerate(zip(old, steps, strict=False))
        start = next(
            (number for number, (old_step, new_step) in pairs if old_step is not new_step), min(len(old), len(steps))
        )
        while self._marks[-1][0] > start:
            self._marks.pop()
        position, self.schema = self._marks[-1]
        for end in self._ends(position):
            self.schema = self.schema.snapshot()
            self.schema.run(steps[position:end], self.database)
            self._marks.append((end, self.schema))
            position = end
        self._discard_schemas()
        return {
            statement_action.key
            for step in (*old[start:], *steps[start:])
            for statement_action in step.actions_for(self.database)
        }

    def _ends(self, start: int) -> list[int]:
        """Return the positions at which to keep the schema. Most are near the end, where migrations are usually
        inserted."""
        whole = len(self.steps)
        return [end for end in (*(whole - 4**power for power in range(7, 2, -1)), whole) if end > start]

    def _discard_schemas(self) -> None:
        """Discard schemas, so that fewer remain the further back they are."""
        marks = self._marks[-1:]
        for mark in reversed(self._marks[:-1]):
            if mark[0] == 0 or 2 * (marks[-1][0] - mark[0]) >= len(self.steps) - mark[0]:
                marks.append(mark)
        self._marks = marks[::-1]
