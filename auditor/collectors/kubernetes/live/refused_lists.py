"""Describes the lists that a cluster refuses to the account, as one question."""

from collections.abc import Mapping, Sequence

from msgspec.structs import replace

from auditor.analysis.kubernetes.objects import ManifestGap, Manifests
from auditor.analysis.questions.identities import build_role_id
from auditor.analysis.rollouts import is_rollout
from auditor.collectors.kubernetes.live import analysis_runs
from auditor.collectors.kubernetes.live.api import ROLE
from auditor.collectors.kubernetes.resources import Resource
from auditor.model.question import Answer, Topic
from auditor.words import inflect, join_quoted, plural

Refused = Mapping[Resource, Sequence[str]]
"""Resource that the account cannot list in the whole cluster -> the namespaces in which it was read instead."""


def explain_refusals(cluster: str, refused: Refused, manifests: Manifests) -> None:
    """Assign the refused lists in `manifests` to the question about the account's role."""
    topic = _build_topic(cluster, refused)
    resources = {(resource.group, resource.kind): resource for resource in refused}
    is_limited = any(refused.values())
    released = (obj for obj in manifests.objects if obj.kind == "Deployment" or is_rollout(obj.group, obj.kind))
    namespaces = frozenset(obj.namespace for obj in released)

    def explain(manifest_gap: ManifestGap) -> ManifestGap:
        resource = resources.get(manifest_gap.unlisted_resource)
        if resource is None or not is_limited:
            return replace(manifest_gap, topic=topic) if resource else manifest_gap
        # The objects of other namespaces neither control nor scale a workload that was read.
        listed_in = frozenset(refused[resource])
        unread = namespaces - listed_in if resource.is_read_by_namespace else frozenset()
        controlled = unread if is_rollout(resource.group, resource.kind) else frozenset()
        return replace(
            manifest_gap, topic=topic, listed_in=listed_in, controlled_namespaces=controlled, spares_rollouts=not unread
        )

    manifests.unread = list(map(explain, manifests.unread))
    if any(resource.kind == analysis_runs.KIND for resource in refused):
        manifests.past = replace(manifests.past, topic=topic)


def _build_topic(cluster: str, refused: Refused) -> Topic:
    """Return a topic without an ID, so that each list keeps the ID that its confirmations name."""
    names = sorted(resource.qualified_name for resource in refused)
    namespaces = sorted({name for read in refused.values() for name in read})
    count = plural(len(names), "resource type")
    text = f"The account lacks the permission to list {count} in cluster `{cluster}`: {join_quoted(names)}."
    if namespaces:
        place = f"{inflect(len(namespaces), 'namespace')} {join_quoted(namespaces)}"
        text = f"Workloads were read only in the {place}. {text}"
    return Topic(id="", text=text, answers=(Answer(type="permission", text=ROLE),), part_of=build_role_id(cluster))
