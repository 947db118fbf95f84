"""Decide about deliveries as they are written. Discovery uses this, because it runs before kustomizations are built."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path

from auditor.analysis.kubernetes.applied.environments import Environments
from auditor.analysis.kubernetes.applied.flux_sources import SOURCE_MARK, FluxSources
from auditor.analysis.kubernetes.applied.rules import ProductionTable
from auditor.analysis.kubernetes.applied.sources import AppliedSource
from auditor.analysis.kubernetes.applied.walk import find_applied_parents, find_reachable
from auditor.analysis.kubernetes.definitions import parse_manifest
from auditor.analysis.kubernetes.names import listed_files
from auditor.analysis.kubernetes.objects import objects
from auditor.model.record import group_by
from auditor.readers.text.document import Document
from auditor.readers.text.yaml import TextError


def read_flux_sources(texts: Iterable[tuple[Path, bytes]]) -> FluxSources:
    """Return the sources in these files. The reader of the manifests reports invalid files."""
    found = []
    for path, data in texts:
        with suppress(TextError):
            nodes = parse_manifest(data) if SOURCE_MARK in data else []
            found += [obj for node in nodes for obj in objects(node, name_document(path))]
    return FluxSources(found)


def name_document(path: Path) -> Document:
    """Return a document that only names a file, for objects that do not become evidence."""
    return Document("", path.as_posix().lstrip("/"), b"")


class WrittenDeliveries:
    """The kustomizations and deliveries that apply each delivery."""

    def __init__(self, kustomizations: Mapping[Path, bytes], environments: Environments) -> None:
        self._environments = environments
        self._listing: dict[Path, list[Path]] = {}
        """File or folder -> the folders of the kustomizations that list it."""
        for path, data in kustomizations.items():
            listed = listed_files({path: data}, [path])
            environments.add_bases(path.parent, listed)
            for target in listed:
                self._listing.setdefault(target, []).append(path.parent)

    def build_table(self, sources: Sequence[AppliedSource]) -> ProductionTable:
        """Return the decisions for these deliveries."""
        by_folder = group_by((source for source in sources if source.path), lambda source: source.folder)

        def list_ends(source: AppliedSource) -> Iterator[bool]:
            """Yield for each way in which the object reaches a cluster whether this is another environment."""
            for root in self._list_roots(source):
                above = (each for folder in find_applied_parents(root, by_folder) for each in by_folder[folder])
                applying = [*by_folder.get(root, ()), *(each for each in above if each.is_recursive)]
                yield from (table.decide(each, root).is_other for each in applying)
                if not applying and root not in self._listing:
                    yield bool(self._environments.is_other(root))

        def is_elsewhere(source: AppliedSource) -> bool:
            ends = list(list_ends(source))
            return bool(ends) and all(ends)

        table = ProductionTable(sources, self._environments, is_elsewhere)
        return table

    def _list_roots(self, source: AppliedSource) -> set[Path]:
        """Return the folders through which the object of a delivery can be applied."""
        if source.applied_from != source.file.parent:
            return {source.applied_from}
        folders = self._listing.get(source.file) or [source.applied_from]
        return find_reachable(folders, lambda folder: self._listing.get(folder, ()))
