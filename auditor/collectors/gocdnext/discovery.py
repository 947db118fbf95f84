"""Find pipelines in a folder without auditor.yaml."""

from collections.abc import Iterable, Mapping
from pathlib import Path

from auditor.collectors.gocdnext import NEWEST, PIPELINES
from auditor.discovery.base import Discovery, File


class Pipelines(Discovery):
    """Finds the folders with pipelines. Each of them belongs to a repository of its own."""

    comments = (
        f"Files are evaluated as gocdnext {NEWEST} reads them. Syntax that a later version may have added gives a question.",
        'If your server runs gocdnext 0.93, set `version: "0.93"`.',
        "To evaluate who approved deployments, add `url: https://HOST`, and set GOCDNEXT_TOKEN and GOCDNEXT_SERVER_URL.",
    )
    defaults: Mapping[str, str] = {"version": NEWEST}

    def owns_file(self, file: File) -> bool:
        return file.name == PIPELINES or (file.suffix in {".yaml", ".yml"} and file.folder.name == PIPELINES)

    def see(self, file: File) -> None:
        if self in file.owners and file.folder not in self.found:
            self.found.append(file.folder)

    def repositories(self) -> Iterable[Path]:
        return [path.parent for path in self.found]
