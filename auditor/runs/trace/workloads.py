"""Find the workloads in the evidence, by the names that `kubectl` uses, or by the name of a Pod."""

import re
from collections.abc import Iterator, Mapping

from auditor.model.evidence import Evidence
from auditor.model.facts.kubernetes import Workload

_KIND_ALIASES = {
    "po": "pod", "deploy": "deployment", "sts": "statefulset", "ds": "daemonset", "rs": "replicaset",
    "rc": "replicationcontroller", "cj": "cronjob", "ro": "rollout",
}  # fmt: skip
"""Short names in `kubectl` -> kind."""
# upstream: kubernetes/kubernetes staging/src/k8s.io/apimachinery/pkg/util/rand/rand.go, since 1.20
_POD_SUFFIX = "[bcdfghjklmnpqrstvwxz2456789]"
_POD_NAMES = {
    "Deployment": rf"-{_POD_SUFFIX}{{1,10}}-{_POD_SUFFIX}{{5}}",
    "Rollout": rf"-{_POD_SUFFIX}{{1,10}}-{_POD_SUFFIX}{{5}}",
    "StatefulSet": r"-\d+",
    "CronJob": rf"-\d+(-\d+)?-{_POD_SUFFIX}{{5}}",
    "Job": rf"(-\d+)?-{_POD_SUFFIX}{{5}}",
}
"""Kind -> end of the names of its Pods. Other kinds use `_OTHER_POD_NAMES`."""
_OTHER_POD_NAMES = rf"-{_POD_SUFFIX}{{5}}"


def find_workloads(evidence: Evidence) -> dict[str, Workload]:
    """Return the workloads by their IDs. Those of the running cluster replace those in manifests."""
    return {**evidence.workload, **evidence.live.workload}


def match_workloads(workloads: Mapping[str, Workload], wanted: str) -> list[str]:
    """Return the IDs of the workloads that match [CLUSTER/][NAMESPACE/][KIND/]NAME."""
    *parents, name = wanted.split("/")
    candidates = {identity: workload for identity, workload in workloads.items() if _is_in(identity, workload, parents)}
    same_name = [identity for identity, workload in candidates.items() if workload.name == name]
    if same_name:  # a workload that refers to the template of another one has no containers
        return [identity for identity in same_name if candidates[identity].containers] or same_name
    is_pod = parents and _normalize_kind(parents[-1]) == "pod"
    candidates = (
        {identity: workload for identity, workload in workloads.items() if _is_in(identity, workload, parents[:-1])}
        if is_pod
        else candidates
    )
    return [
        identity
        for identity, workload in candidates.items()
        if workload.containers
        and name.startswith(workload.name)
        and re.fullmatch(_POD_NAMES.get(workload.kind, _OTHER_POD_NAMES), name[len(workload.name) :])
    ]


def suggest_workloads(workloads: Mapping[str, Workload], wanted: str) -> list[str]:
    """Return suggestions if no workload matches: those with the same name, else those in the same namespace, preferably
    with a similar name. Return an empty list if the text does not contain the location of a workload."""
    *parents, name = wanted.split("/")
    locations = {*_POD_NAMES, *_KIND_ALIASES, *_KIND_ALIASES.values()}
    for identity, workload in workloads.items():
        locations |= {find_cluster(identity, workload), workload.namespace, workload.kind}
    if not parents or any(
        place not in locations and _normalize_kind(place) not in map(_normalize_kind, locations) for place in parents
    ):
        return []
    candidates = [identity for identity, workload in workloads.items() if _is_in(identity, workload, parents)]
    same_name = [identity for identity, workload in workloads.items() if workload.name == name]
    return (
        same_name
        or [
            candidate
            for candidate in candidates
            if name in workloads[candidate].name or workloads[candidate].name in name
        ]
        or candidates
    )


def find_cluster(identity: str, workload: Workload) -> str:
    """Return the cluster of a workload."""
    return identity.partition(f"/{workload.namespace}/{workload.kind}/")[0]


def _is_in(identity: str, workload: Workload, parents: list[str]) -> bool:
    """Return whether a workload is in these locations: its cluster, namespace and kind, in this order. Each can be
    missing."""
    locations: Iterator[str] = iter(
        [find_cluster(identity, workload), workload.namespace, _normalize_kind(workload.kind)]
    )
    return all(
        any(parent == location or _normalize_kind(parent) == location for location in locations) for parent in parents
    )


def _normalize_kind(text: str) -> str:
    """Return a kind as kubectl normalizes it: `deployment` for `Deployment`, `deployments`, `deployment.apps` and
    `deploy`."""
    word = text.lower().partition(".")[0]
    return _KIND_ALIASES.get(word, word.removesuffix("s"))
