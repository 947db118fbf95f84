"""Combines the sources of Argo CD that apply plain manifests: which of them apply a file, and why others do not."""

from collections.abc import Collection
from functools import cached_property
from pathlib import Path

from auditor.analysis.kubernetes.applied.sources import AppliedSource
from auditor.collectors.kubernetes.manifests.delivery.file_selection import FileSelection, Omission, read_selection
from auditor.evidence.context import CollectContext
from auditor.readers.folders import parents_of


class DirectorySources:
    """The sources that use neither Helm, kustomize nor a plugin. `declaring`: the files with objects of Argo CD or
    Flux. All paths are absolute."""

    def __init__(
        self, sources: Collection[AppliedSource], declaring: Collection[Path], context: CollectContext
    ) -> None:
        self._declaring, self._context = declaring, context
        self._selections: dict[Path, dict[AppliedSource, FileSelection]] = {}
        self._omissions: dict[Path, dict[AppliedSource, Omission | None]] = {}
        for source in sources:
            if (selection := read_selection(source)) is not None:
                self._selections.setdefault(source.folder, {})[source] = selection

    def __contains__(self, source: AppliedSource) -> bool:
        return source in self._selections.get(source.folder, ())

    def list_applying(self, file: Path) -> list[AppliedSource]:
        """Return the sources that may apply a file."""
        return [source for source, omission in self._evaluate(file).items() if not (omission and omission.is_certain)]

    def list_omitting(self, file: Path) -> list[AppliedSource]:
        """Return the sources that omit a file in their folder, the nearest first.

        The first Application is applied by hand. So only an app of apps can omit an Application, and not the one that
        creates it.
        """
        omitting = [source for source, omission in self._evaluate(file).items() if omission and omission.is_certain]
        if file not in self._declaring:
            return omitting
        return [source for source in omitting if source in self._apps_of_apps and not self._creates(file, source)]

    def describe_omission(self, source: AppliedSource, file: Path) -> str:
        """Return why a source may not apply a file in its folder, "" if it does."""
        if (omission := self._evaluate(file).get(source)) is None:
            return ""
        subject, verb = f"{source.by.kind} `{source.by.name}`", "does" if omission.is_certain else "may"
        return f"{subject} {verb} not apply {self._context.uri(file)}, because {omission.cause}"

    def _evaluate(self, file: Path) -> dict[AppliedSource, Omission | None]:
        if self._selections and file not in self._omissions:
            self._omissions[file] = {
                source: selection.find_omission(file)
                for folder in parents_of(file)
                for source, selection in self._selections.get(folder, {}).items()
            }
        return self._omissions.get(file, {})

    @cached_property
    def _apps_of_apps(self) -> set[AppliedSource]:
        """Return the sources that apply an Application, or have one directly in their folder."""
        return {
            source
            for file in self._declaring
            for source in self._evaluate(file)
            if source.folder == file.parent or source in self.list_applying(file)
        }

    def _creates(self, file: Path, source: AppliedSource) -> bool:
        """Return whether a file contains the Application of a source, or one that applies this Application."""
        creators = self.list_applying(self._context.root.absolute() / source.by.document.uri)
        return self._context.uri(file) in {other.by.document.uri for other in (source, *creators)}
