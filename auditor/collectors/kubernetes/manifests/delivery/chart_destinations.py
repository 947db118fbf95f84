"""Determines the clusters in which a release installs its chart."""

from pathlib import Path
from typing import NamedTuple

from auditor.analysis.kubernetes.applied.sources import AppliedSource, read_sources
from auditor.analysis.kubernetes.objects import NOWHERE, Clusters, Object
from auditor.collectors.kubernetes.manifests.delivery.delivered_clusters import find_clusters
from auditor.evidence.context import CollectContext


class Destination(NamedTuple):
    """Where one source of a release is installed."""

    clusters: Clusters
    namespace: str
    source: AppliedSource | None = None
    folder: Path | None = None
    """The source, if it is a folder in the repository of the release."""


def list_destinations(obj: Object, context: CollectContext) -> list[Destination]:
    """Return a destination for each source of an object that installs charts, and for each generated Application."""
    file = context.root / obj.document.uri
    sources = (
        () if NOWHERE in obj.clusters else read_sources(obj, file.absolute(), context.place_of(file).root.absolute())
    )
    return [
        Destination(
            find_clusters(source, obj.clusters),
            source.namespace,
            source,
            source.folder if source.path and source.folder.is_dir() else None,
        )
        for source in sources
    ] or [Destination(obj.clusters, obj.namespace)]
