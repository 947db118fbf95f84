"""Find workflows in a folder without auditor.yaml."""

from collections.abc import Iterable
from pathlib import Path

from auditor.collectors.github_actions import PIPELINES, SUFFIXES, repository_folder
from auditor.discovery.base import Discovery, File
from auditor.readers.text import files


class Workflows(Discovery):
    """Finds the folders with workflows. Each of them belongs to a repository of its own."""

    def owns_file(self, file: File) -> bool:
        if file.suffix in SUFFIXES:
            return "/".join(file.folder.parts[-2:]) == PIPELINES
        return file.name in PIPELINES and f"{file.folder.name}/{file.name}" == PIPELINES

    def see(self, file: File) -> None:
        if self in file.owners and file.folder not in self.found:
            self.found.append(file.folder)

    def in_use(self, path: Path) -> bool:
        """Return whether GitHub reads the folder: a repository has only one, in its root. Others are templates or copies
        of other projects."""
        repository = repository_folder(path)
        parents = {repository_folder(other) for other in self.found} & set(repository.parents)
        git_root = files.git_root(repository)
        if git_root != repository and (parents or (git_root is not None and git_root.is_relative_to(self.tree.root))):
            return False
        return super().in_use(path)

    def repositories(self) -> Iterable[Path]:
        return [repository_folder(path) for path in self.found]
