"""Reports the deliveries that may be missing, because a list was refused or Argo CD runs in another cluster.

These gaps do not affect the exit code, because a role or configuration can predate the controls that need deliveries.
"""

from collections.abc import Iterator, Mapping

from msgspec.structs import replace

from auditor.analysis.kubernetes.objects import Manifests
from auditor.analysis.questions.identities import build_id
from auditor.collectors.kubernetes.synced.running import RunningDeliveries, find_unread
from auditor.collectors.kubernetes.tracking import read_application
from auditor.model.gap import Gap, gap_at
from auditor.model.question import Topic

_ADD_HUB = "Add the cluster in which Argo CD runs, with `--context` or under `sources.kubernetes`."


def list_gaps(clusters: Mapping[str, Manifests], running: RunningDeliveries) -> list[Gap]:
    """Return the gaps for refused lists, or else those for the clusters whose Applications were not found."""
    refused = [
        replace(manifest_gap.gap("delivery_sync", name), unconfigured=True)
        for name, manifests in clusters.items()
        for is_argo in (True, False)
        if (manifest_gap := find_unread(manifests, is_argo=is_argo))
    ]
    return refused or list(_ask_for_hubs(clusters, running))


def describe_skipped_comparison(gap: Gap) -> Gap:
    """Return the same gap for the comparison of the deliveries with their files."""
    return replace(gap, kind="applied", path=f"{gap.path}/deliveries")


def _ask_for_hubs(clusters: Mapping[str, Manifests], running: RunningDeliveries) -> Iterator[Gap]:
    known = {"", *(name.partition("/")[2] for each in running.all for name in each.tracking_names)}
    for cluster, manifests in clusters.items():
        production = (obj for obj in manifests.objects if running.is_production(cluster, obj.namespace))
        if (obj := next((each for each in production if read_application(each) not in known), None)) is not None:
            missing = f"no cluster that was read has the Application `{read_application(obj)}`"
            topic = Topic(id=build_id(cluster, "hub"), is_hidden=True)
            reason = f"Argo CD deploys to cluster `{cluster}`, but {missing}."
            yield gap_at(
                obj.at(),
                "delivery_sync",
                cluster,
                reason,
                "argocd.unread-hub",
                hint=_ADD_HUB,
                hint_type="source",
                unconfigured=True,
                topic=topic,
            )
