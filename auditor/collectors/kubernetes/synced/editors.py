"""Finds the people who can edit an object of Argo CD or Flux that production depends on."""

from collections.abc import Iterator, Mapping

from auditor.analysis.kubernetes.objects import Manifests
from auditor.collectors import Yielded
from auditor.collectors.kubernetes.collecting import is_production
from auditor.collectors.kubernetes.live.delivery_fields import ARGO
from auditor.collectors.kubernetes.people.facts import people_in_cluster
from auditor.collectors.kubernetes.people.paths import EditedObject
from auditor.collectors.kubernetes.synced.production import Production
from auditor.model.configuration import Scope
from auditor.model.evidence import Assumed
from auditor.model.record import group_by


def list_editors(
    production: Production, clusters: Mapping[str, Manifests], scope: Scope
) -> Iterator[Yielded | Assumed]:
    """Yield the people of each cluster with deliveries again, together with the editors of these deliveries."""
    for cluster, same in group_by(production.namespaces, lambda each: each.cluster).items():
        objects = [EditedObject(each.obj, frozenset(production.namespaces[each])) for each in same]
        is_hub = not is_production(cluster, scope)
        found = people_in_cluster(cluster, scope, clusters[cluster], objects, is_hub=is_hub)
        yield from (item for item in found if is_hub or isinstance(item, tuple))  # other clusters have their gaps
        if any(each.obj.group == ARGO for each in same):
            what = f"roles of Argo CD in cluster {cluster}"
            value = "are not evaluated, and may allow changes to production"
            line = "In `argocd-rbac-cm`, check who has the permissions `sync`, `update` and `override`"
            yield Assumed(code="argocd.roles", subject=cluster, what=what, value=value, line=line, line_type="edit")
