"""Minimal definitions of the kinds of Flux. The API server accepts any field in their objects."""

import contextlib
from collections.abc import Iterator
from typing import Any

from tests.cluster.server import Cluster

KINDS = (("helm.toolkit.fluxcd.io", "v2", "HelmRelease"), ("kustomize.toolkit.fluxcd.io", "v1", "Kustomization"))


@contextlib.contextmanager
def with_flux_kinds(cluster: Cluster) -> Iterator[None]:
    """Let the cluster serve KINDS for the duration of the block."""
    definitions = [_build_definition(*kind) for kind in KINDS]

    def count_served() -> int:
        names = {group["name"] for group in cluster.ask("GET", "/apis")["groups"]}
        served = (f"/apis/{group}/{version}" for group, version, _ in KINDS if group in names)
        return sum(bool(cluster.ask("GET", path)["resources"]) for path in served)

    with cluster.having(*definitions):
        cluster._until("serves the kinds of Flux", lambda: count_served() == len(KINDS))
        yield
    cluster._until("no longer serves the kinds of Flux", lambda: not count_served())


def _build_definition(group: str, version: str, kind: str) -> dict[str, Any]:
    plural = f"{kind.lower()}s"
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    return {
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {"name": f"{plural}.{group}"},
        "spec": {
            "group": group,
            "scope": "Namespaced",
            "names": {"kind": kind, "plural": plural},
            "versions": [{"name": version, "served": True, "storage": True, "schema": schema}],
        },
    }
