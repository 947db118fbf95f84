"""Decides whether a pending release or a rollback explains why the cluster differs from a file."""

from collections.abc import Iterable, Iterator, Mapping
from contextlib import closing
from functools import cache
from itertools import product
from os.path import relpath
from pathlib import Path

from msgspec.structs import replace

from auditor.analysis.kubernetes.objects import Manifests
from auditor.collectors.kubernetes.gitops.commit_paths import CommitPaths
from auditor.collectors.kubernetes.live.delivery_fields import ARGO
from auditor.collectors.kubernetes.synced import argo_status, flux_status
from auditor.collectors.kubernetes.synced.commits import SyncedCommits
from auditor.collectors.kubernetes.synced.production import Production
from auditor.collectors.kubernetes.synced.running import Running
from auditor.collectors.kubernetes.synced.status import Status
from auditor.evidence.context import CollectContext
from auditor.model.evidence import Assumed
from auditor.model.facts.kubernetes import Applied
from auditor.readers.text.files import Unreadable


class Releases:
    """The status of each delivery, and the differences that it explains."""

    def __init__(self, clusters: Mapping[str, Manifests], commits: SyncedCommits, context: CollectContext) -> None:
        self._clusters, self._commits, self._context = clusters, commits, context
        self._charts = {
            name: {f"{obj.namespace}/{obj.name}": obj for obj in manifests.deliveries if obj.kind == "HelmChart"}
            for name, manifests in clusters.items()
        }
        self.get_status = cache(self._read_status)
        self._behind: set[Running] = set()
        """The deliveries that have explained a difference."""
        self._skips_unmerged = False

    def _read_status(self, running: Running) -> Status:
        if running.obj.group != ARGO:
            return flux_status.read_status(running, self._charts[running.cluster])
        times = self._clusters[running.cluster].response_times
        return argo_status.read_status(running.obj, times.get(running.obj.document.source, self._context.as_of))

    def explains(self, delivery: Running | None, fact: Applied, more_files: Iterable[str] = ()) -> bool:
        """Return whether the cluster may differ only because it runs another revision of the files that a comparison
        names. This is a pending release or a rollback, or else a finding about the commit."""
        return self.is_behind(delivery, {*self._list_files(fact), *more_files})

    def is_behind(self, delivery: Running | None, files: Iterable[str]) -> bool:
        """Return whether a delivery may have applied another revision of these files than the checkout has."""
        paths = [(self._context.root / uri).absolute() for uri in files]
        if any(_differs(root, commit, paths) for root, commit in self._commits.unmerged_checkouts):
            self._skips_unmerged = True
            return True
        if delivery is None or not delivery.deploys:
            return False
        checkouts = self.find_applied(delivery)
        if checkouts is None or any(_differs(root, commit, paths) for root, commit in checkouts):
            self._behind.add(delivery)
            return True
        return False

    def is_unreviewed(self, delivery: Running) -> bool:
        """Return whether a delivery has applied a local folder, or a commit that is not merged."""
        return self._commits.is_unreviewed(self.get_status(delivery))

    def keeps_removed(self, delivery: Running) -> bool:
        """Return whether the objects that have left Git stay, because no pending sync can delete them."""
        state, automated = self.get_status(delivery).state, delivery.obj.node.get("spec", "syncPolicy", "automated")
        if state == "pending" and automated is not None and automated.text_at("enabled") != "false":
            return automated.text_at("prune") != "true"  # a removal alone then starts no sync
        return state in {"synced", "edited"}

    def find_applied(self, delivery: Running) -> list[tuple[Path, str]] | None:
        """Return the checkouts and commits that a delivery has applied, None if they do not determine what runs."""
        status = self.get_status(delivery)
        revisions = status.matched or status.revisions
        if status.state is None and self._commits.is_unreviewed(replace(status, revisions=revisions)):
            return []  # no other finding reports this commit, so it explains no difference
        checkouts = self._commits.list_checkouts(revisions)
        has_other_sources = not checkouts or len(checkouts) < len(revisions)  # such as a new version of a chart
        is_open = status.is_changing or (status.state == "pending" and has_other_sources)
        return None if is_open or self._commits.is_unreviewed(status) else checkouts

    def list_notes(self, deliveries: Iterable[Running]) -> Iterator[Assumed]:
        """Yield a note for each reason why differences were not reported."""
        for each in deliveries:
            status = self.get_status(each)
            is_pending = status.state == "pending" or (status.state == "synced" and each in self._behind)
            if is_pending and not self._commits.is_unreviewed(status):
                what = f"sync of {each.label}"
                value = "can differ from Git because a release or rollback is pending"
                line = f"If none is in progress, sync {each.label}, and run the audit again"
                yield Assumed(
                    code="delivery.pending-sync", subject=each.id, what=what, value=value, line=line, line_type="edit"
                )
        if self._skips_unmerged:
            what = "running cluster"
            value = "can differ from some files because your checkout has unmerged changes"
            line = "To compare these files too, run the audit on the default branch"
            yield Assumed(code="delivery.unmerged-changes", what=what, value=value, line=line, line_type="edit")

    def list_explained(
        self, compared: Mapping[str, Applied], production: Production, unapplied: set[str]
    ) -> Iterator[str]:
        """Yield the IDs of the manifests whose differences the deliveries that apply them explain.

        `unapplied`: the files of the deliveries that are missing.
        """
        applying = {
            ("" if running.is_remote else running.cluster, uri): running
            for running in production.objects
            if running.deploys
            for uri in production.list_files(running)
        }
        for identity, fact in compared.items():
            clusters = identity.partition("/")[0], ""
            files = self._list_files(fact)
            deliveries = [applying[key] for key in product(clusters, files) if key in applying]
            lacks_delivery = not deliveries and not fact.there and files <= unapplied
            if lacks_delivery or (fact.differs and self._explains_any(deliveries, fact, production)):
                yield identity

    def _explains_any(self, deliveries: list[Running], fact: Applied, production: Production) -> bool:
        """Return whether a pending change of the files, or of the deliveries that apply them, explains a comparison."""
        changed = (
            (it.parent, match) for it in deliveries if (match := production.matches.get(it)) and match.differences
        )
        return any(self.explains(each, fact) for each in (*deliveries, None)) or any(
            self.explains(parent, fact, [match.obj.document.uri]) for parent, match in changed
        )

    def _list_files(self, fact: Applied) -> set[str]:
        sources, places = self._context.sources, (fact.at, *(each.at for each in fact.differences))
        return {sources[at.source].uri for at in places if at.source in sources}


def list_names(root: Path, paths: Iterable[Path]) -> list[str]:
    """Return the names of the paths that are inside of a checkout."""
    return [name for path in paths if not (name := Path(relpath(path, root)).as_posix()).startswith("../")]


def _differs(root: Path, commit: str, paths: list[Path]) -> bool:
    """Return whether these files may differ between a commit and the checkout."""
    if not (names := list_names(root, paths)):
        return False
    try:
        with closing(CommitPaths(root)) as commits:
            return not commits.is_same(commit, commits.resolve("HEAD"), names)
    except Unreadable:
        return True
