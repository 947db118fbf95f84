"""Reports the deliveries that differ from their files, that are in no file, or that a cluster lacks."""

from collections.abc import Iterator, Mapping, Sequence

from msgspec import UNSET

from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.releases import deployed_sources
from auditor.collectors.kubernetes.synced.commits import SyncedCommits
from auditor.collectors.kubernetes.synced.comparison import describe_match
from auditor.collectors.kubernetes.synced.production import Production
from auditor.collectors.kubernetes.synced.releases import Releases
from auditor.collectors.kubernetes.synced.running import Running
from auditor.collectors.kubernetes.synced.written import WrittenDeliveries
from auditor.model.evidence import Assumed
from auditor.model.facts.kubernetes import Applied
from auditor.model.place import Source


class Differences:
    """The comparisons of the objects of Argo CD and Flux that production depends on."""

    def __init__(
        self, production: Production, written: Sequence[WrittenDeliveries], releases: Releases, commits: SyncedCommits
    ) -> None:
        self._production, self._written, self._releases, self._commits = production, written, releases, commits
        self._roots = {each.parent for each in production.matches}
        named = (files.cluster for files in written if any(map(files.is_production, files.objects)))
        self._clusters_with_files = {*named, *(each.cluster for each in production.matches)}

    def compare(self, running: Running, sources: Mapping[str, Source]) -> Applied | Assumed | None:
        """Return the comparison of an object with its file, a note for a root, or None if nothing is compared."""
        match, workloads = self._production.matches.get(running), sorted(self._production.workloads[running])
        if match is None:
            return self._describe_unlisted(running, workloads)
        fact = describe_match(running, match, workloads, sources)
        parent = running.parent.parent if running.parent and running.is_generated else running.parent
        is_pending = fact.differs and self._releases.explains(parent, fact)
        return None if match.differences is None or is_pending else fact

    def _describe_unlisted(self, running: Running, workloads: list[str]) -> Applied | Assumed | None:
        obj = running.obj
        can_deploy = running.deploys or obj.kind == "ApplicationSet"
        # A delivery with a parent is generated, or comes from files that were not read.
        if running.parent is not None or not can_deploy or running.cluster not in self._clusters_with_files:
            return None
        urls = [source.text_at("repoURL") for _, _, source in deployed_sources(obj)]
        urls += [each.obj.node.text_at("spec", "url") for each in running.sources]
        is_audited = any(map(self._commits.is_audited, urls))
        if is_audited and running in self._roots:
            return Assumed(
                code="delivery.bootstrap",
                subject=running.id,
                what=running.label,
                value="is in no file, because it was applied once to start the deliveries of the files",
                line="To compare it too, add its manifest to the repository",
                line_type="edit",
            )
        return Applied(
            at=obj.at(),
            kind=obj.kind,
            name=obj.name,
            there=True,
            differences=[],
            only_in_cluster=True,
            address=next(filter(None, urls), UNSET),
            skips_review=not is_audited or UNSET,
            workloads=workloads,
        )

    def list_missing(self) -> Iterator[tuple[str, Applied]]:
        """Yield the missing deliveries that no pending release explains."""
        for _, obj, neighbor in self._list_absent():
            at = obj.at(obj.node.get("metadata", "name"))
            fact = Applied(at=at, kind=obj.kind, name=obj.name, there=False, differences=[])
            if not self._releases.explains(neighbor.parent, fact):
                yield f"{neighbor.cluster}/deliveries/{obj.kind}/{obj.name}", fact

    def list_unapplied_files(self) -> set[str]:
        """Return the files of the missing deliveries. It follows that their objects are missing too."""
        return {uri for files, obj, _ in self._list_absent() for uri in files.list_files(obj, obj.name)}

    def _list_absent(self) -> Iterator[tuple[WrittenDeliveries, Object, Running]]:
        """Yield each production delivery that a cluster lacks, with one from the same folder that it has. Other folders
        can belong to clusters that were not read."""
        matches, production = self._production.matches, self._production.namespaces
        neighbors = {_find_group(match.obj): running for running, match in matches.items() if running in production}
        found = {(match.obj.kind, match.obj.name) for match in matches.values()}
        for files in self._written:
            for obj in (each for each in files.objects if (each.kind, each.name) not in found and _is_certain(each)):
                neighbor = neighbors.get(_find_group(obj))
                if neighbor is not None and files.is_production(obj):
                    yield files, obj, neighbor


def _find_group(obj: Object) -> tuple[str, str]:
    """Return the folder and the API group of an object."""
    return obj.document.uri.rpartition("/")[0], obj.group


def _is_certain(obj: Object) -> bool:
    """Return whether an object is applied with the name that its file shows."""
    return not (obj.altered or obj.unlisted or obj.omitted or obj.generated == "part" or "$" in obj.name)
