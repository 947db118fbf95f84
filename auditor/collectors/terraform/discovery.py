"""Discover Terraform folders with external trust policies, for projects without auditor.yaml."""

from pathlib import Path

from auditor.discovery.base import Discovery, File
from auditor.readers.text.files import TERRAFORM


class TrustDiscovery(Discovery):
    """Finds folders with external trust policies."""

    def owns_file(self, file: File) -> bool:
        return file.name.endswith(TERRAFORM)

    def see(self, file: File) -> None:
        if self not in file.owners or (folder := file.folder) in self.found:
            return
        from auditor.readers.text.hcl.trusts import has_external_trust

        if file.skipped_folder:
            self.skipped.append(file)
        elif file.data is None or has_external_trust(file.data):
            self.found.append(folder)

    def add_unlisted_folder(self, folder: File, *, bounded: bool) -> None:
        """Ignore folders that cannot be listed, because their names do not indicate trust policies."""

    def in_use(self, path: Path) -> bool:
        """Return whether a folder is in use, judging by a file in it, so that the name of the folder counts."""
        return self.tree.in_use(path / "main.tf")

    def settle(self) -> None:
        super().settle()
        self.list_skipped_folders()

    def sources(self) -> object:
        """Return the outermost folders, because their subfolders are read with them."""
        outer = [folder for folder in sorted(self.found) if set(self.found).isdisjoint(folder.parents)]
        return self.options([self.tree.relative(path) for path in outer]) if outer else None

    def options(self, paths: list[str]) -> object:
        return {"paths": paths}
