"""Find pipelines in a folder without auditor.yaml."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from pathlib import Path

from auditor.collectors.gocdnext import PIPELINES
from auditor.discovery.base import Discovery, File


class Pipelines(Discovery):
    """Finds the folders with pipelines. Each of them belongs to a repository of its own."""

    comments = (
        "Files are evaluated as gocdnext 0.93 reads them. It rejects or ignores some documented keys (exclude_pr_author, oidc,",
        "require-digest-match). If your server is newer and supports them, set `version: documented`.",
        "To evaluate who approved deployments, add `url: https://HOST` and set GOCDNEXT_TOKEN (docs/sources/gocdnext.md).",
    )
    defaults: Mapping[str, str] = {"version": "0.93"}

    def owns_file(self, file: File) -> bool:
        return file.name == PIPELINES or (file.suffix in {".yaml", ".yml"} and file.folder.name == PIPELINES)

    def see(self, file: File) -> None:
        if self in file.owners and file.folder not in self.found:
            self.found.append(file.folder)

    def repositories(self) -> Iterable[Path]:
        return [path.parent for path in self.found]
