"""Mentions of the schema outside the migrations that can be parsed."""

import re
from collections.abc import Callable

from auditor.analysis.migrations.migration_files import MigrationFiles
from auditor.analysis.migrations.releases.releases import Release, Releases
from auditor.analysis.migrations.steps import Folder
from auditor.readers.text.encoding import decode_text
from auditor.readers.text.files import Unreadable

_WORD = re.compile(r"\w+")
_OF_TRIGGERS = re.compile(r"\bfunction\s+(\w+)\s*\([^)]*\)\s*returns\s+trigger\b")
"""Trigger functions, which code does not call."""
_DUMPS = ("schema.rb", "structure.sql")
_TABLE = re.compile(r"^\s*(?:create_table\s+\"|CREATE TABLE (?:public\.)?)(\w+)", re.MULTILINE)


class UnparsedMigrations:
    """Migrations that cannot be parsed. `texts`: their statements; `files`: files in unsupported languages; `read`:
    returns the content of a file or raises Unreadable."""

    def __init__(self, texts: list[str], files: list[str], read: Callable[[str], bytes], releases: Releases) -> None:
        self.texts, self.files, self.read, self.releases = texts, files, read, releases
        self._words: list[set[str]] = []
        self._dumped: dict[tuple[str, str], frozenset[str]] = {}

    def names(self, thing: str) -> bool:
        """Return whether a migration that cannot be parsed mentions an object, such as `users` or `users.mail`."""
        if not self._words:
            texts = [text.lower() for text in (*self.texts, *map(self._text, self.files))]
            self._words = [set(_WORD.findall(text)) - set(_OF_TRIGGERS.findall(text)) for text in texts]
        parts = _WORD.findall(thing)
        return any(words.issuperset(parts) for words in self._words)

    def _text(self, file: str) -> str:
        try:
            return decode_text(self.read(file)).text
        except Unreadable:
            return ""  # reported when the file is evaluated

    def _list_released(self, folder: str, since: int) -> dict[str, str]:
        """Return the object ID of each file of a folder in the last release before `since`. Raises Unreadable."""
        earlier = [tag for tag in self.releases.tags if tag.time < since]
        tree = self.releases.folder(earlier[-1].tree, folder) if earlier else ""
        return dict(self.releases.walk_tree(tree)) if tree else {}

    def find_newer_file(self, folder: str, file: str, since: int) -> str:
        """Return the first file in a folder, with the extension of `file`, that is not in the last release before
        `since` (in seconds since 1970). Returns "" if there is none, and `file` if the releases are unreadable."""
        kind = file.rpartition(".")[2]
        files = [path for path in self.files if path.rpartition("/")[0] == folder and path.endswith(f".{kind}")]
        files = [path for path in files if not path.endswith(".Designer.cs")]  # the generated model of a migration
        try:
            released = {f"{folder}/{name}" for name in self._list_released(folder, since)}
            numbered = [path for path in files if re.search(r"\d", path.rpartition("/")[2])] or files
            return next((path for path in numbered if path not in released), "")
        except Unreadable:
            return file

    def find_changed_file(self, folder: str, files: list[str], since: int) -> str:
        """Return the first of the files in a folder that the last release before `since` does not contain, "" if there
        is none. A file in Go can be a list of migrations, so it must also have the same content."""
        try:
            released = self._list_released(folder, since)
            for path in files:
                blob = released.get(path.rpartition("/")[2])
                if blob is None or (
                    path.endswith(".go") and self.releases.content(blob).split() != self.read(path).split()
                ):
                    return path
        except Unreadable:
            return files[0]
        return ""

    def tables_in_dump(self, release: Release, folder: str) -> frozenset[str]:
        """Return the tables of a release from the schema dump that Rails writes beside the migrations."""
        home = folder.rpartition("/")[0]
        if (release.tree, home) not in self._dumped:
            self._dumped[release.tree, home] = frozenset(self._dump(release, home))
        return self._dumped[release.tree, home]

    def _dump(self, release: Release, home: str) -> set[str]:
        tables: set[str] = set()
        try:
            tree = self.releases.folder(release.tree, home)
            for path, blob in self.releases.walk_tree(tree) if tree else ():
                if path in _DUMPS:
                    tables |= {name.lower() for name in _TABLE.findall(decode_text(self.releases.content(blob)).text)}
        except Unreadable:
            return set()  # reported when the migrations of the release are read
        return tables


def collect_unparsed(
    folders: list[Folder],
    locations: MigrationFiles,
    paths: list[str],
    read: Callable[[str], bytes],
    releases: Releases,
) -> UnparsedMigrations:
    """Collect the statements and files that cannot be parsed."""
    texts = [
        statement.text
        for folder in folders
        for step in folder.steps
        for statement in step.statements
        if any(line == statement.line for _, line in step.errors)
    ]
    kinds = {
        (folder, file.rpartition(".")[2])
        for folder, (_, file) in locations.code.items()
        if folder not in locations.marked
    }
    files = [path for path in paths if (path.rpartition("/")[0], path.rpartition(".")[2]) in kinds]
    files += [path for marked in locations.marked.values() for path in marked]
    files += [step.file for folder in folders for step in folder.steps if step.converted and step.unread_code]
    return UnparsedMigrations(texts, files, read, releases)
