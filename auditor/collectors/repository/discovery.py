"""Find repositories in a folder without auditor.yaml: the folder itself, those that contain files of other
sources, and the checkouts in a folder without Git."""

import os
from pathlib import Path

from auditor.analysis.migrations.presence import needs_search
from auditor.discovery.base import Discovery, File, Tree
from auditor.readers.text.files import git_root

_SOURCE_SUFFIXES = frozenset({".yaml", ".yml", ".tf", ".sql"})
_DOCKERFILES = ("Dockerfile", "Containerfile")


def _is_marked(file: File) -> bool:
    from auditor.analysis.migrations.finding import is_marked, may_be_marked

    return may_be_marked(file.relative) and is_marked(file.relative, file.data or b"")


class Repositories(Discovery):
    """Finds CODEOWNERS, Dockerfiles and migrations. One of them is enough for a folder to be read."""

    def __init__(self, tree: Tree) -> None:
        super().__init__(tree)
        self.sql = False
        """Is there any SQL, which may be a migration or not?"""
        self._has_git = git_root(tree.root) is not None
        self._candidates: set[File] = set()
        """Files that may be migrations."""
        self._checkouts: dict[Path, Path] = {}
        """For each folder with possible sources: its checkout, or the searched folder if there is none."""

    @property
    def comments(self) -> tuple[str, ...]:  # type: ignore[override]
        comment = (
            "To add migrations that are not detected, use `migrations: [{path: db/steps, tool: goose}]`. "
            "`auditor audit -v` lists excluded SQL files."
        )
        return (comment,) if self.sql else ()

    def owns_file(self, file: File) -> bool:
        if not needs_search(file.relative):
            return file.name == "CODEOWNERS"
        self._candidates.add(file)
        from auditor.analysis.migrations.finding import looks_like_migration

        return file.name == "CODEOWNERS" or looks_like_migration(file.relative)

    def see(self, file: File) -> None:
        """Look for the first file that makes the folder a repository. Some migrations are recognized only by their
        content."""
        self.sql = self.sql or file.suffix == ".sql"
        is_known = file.owners or file.suffix in _SOURCE_SUFFIXES or file.name.startswith(_DOCKERFILES)
        may_be_source = is_known and not file.name.startswith("auditor")
        if may_be_source and not self._has_git and (folder := file.folder) not in self._checkouts:
            self._checkouts[folder] = self._find_checkout(folder)
        is_own = self in file.owners or file.name.startswith(_DOCKERFILES)
        if not self.found and (is_own or (file in self._candidates and _is_marked(file))):
            self.found.append(file.path)

    def _find_checkout(self, folder: Path) -> Path:
        """Return the outermost checkout that contains a folder, or the searched folder."""
        inside = [parent for parent in (folder, *folder.parents) if self.tree.root in parent.parents]
        return next((parent for parent in reversed(inside) if os.path.lexists(parent / ".git")), self.tree.root)

    def add_unlisted_folder(self, folder: File, *, bounded: bool) -> None:
        """Ignore folders that cannot be listed: their names do not show whether they contain migrations."""

    def settle(self) -> None:
        """Record the checkouts. Keep files in examples: they also show that the folder is a repository."""
        self.tree.checkouts = {folder for folder in self._checkouts.values() if self.tree.in_use(folder)}
        self.tree.checkouts.discard(self.tree.root)

    def sources(self) -> object:
        """Return the options for all repositories. A folder that only contains checkouts is not a repository itself."""
        if not self.tree.repositories:
            return None
        folders = {*self.tree.repositories, *self.tree.checkouts, self.tree.root}
        if self.tree.checkouts and self.tree.root not in self._checkouts.values():
            folders.remove(self.tree.root)
        return self.options(sorted(map(self.tree.relative, folders)))
