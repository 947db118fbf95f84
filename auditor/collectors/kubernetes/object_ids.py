"""Assigns IDs to objects."""

from pathlib import PurePosixPath

from auditor.analysis import rollouts
from auditor.analysis.kubernetes.objects import Manifests, Object
from auditor.collectors.kubernetes.namespaces import CLUSTER_WIDE
from auditor.collectors.kubernetes.policy_kinds import NAMESPACED
from auditor.collectors.kubernetes.workloads import is_workload


def object_ids(cluster: str, manifests: Manifests) -> dict[int, str]:
    """Return `id(object)` -> CLUSTER/[NAMESPACE/]KIND/NAME. If several objects have the same ID, each also gets its
    file name."""
    by_id: dict[str, list[Object]] = {}
    for obj in (*manifests.objects, *manifests.with_unknown_images, *manifests.unlisted):
        namespaced = (
            obj.kind in NAMESPACED
            or is_workload(obj)
            or (rollouts.is_supported(obj.group, obj.kind) and obj.kind != "ClusterAnalysisTemplate")
        )
        namespace = obj.namespace or ("default" if namespaced else "")
        middle = f"{namespace}/" if namespace and obj.kind not in CLUSTER_WIDE else ""
        by_id.setdefault(f"{cluster}/{middle}{obj.kind}/{obj.name}", []).append(obj)
    names: dict[int, str] = {}
    for base, objects in by_id.items():
        used: set[str] = set()
        for obj in objects:
            name = base if len(objects) == 1 else f"{base} ({PurePosixPath(obj.document.uri)})"
            names[id(obj)] = claim_id(name, used)
    return names


def claim_id(name: str, used: set[str]) -> str:
    """Return an ID that is not in `used` yet, and add it there."""
    while name in used:
        name += " again"
    used.add(name)
    return name
