"""The running cluster of the demo: its manifests and what its pipelines deployed, with what controllers made of them,
and what people changed by hand (demo.yaml)."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml

from auditor import package_data
from tests import auditing
from tests.cluster import recording
from tests.cluster.server import Cluster

DEMO = auditing.FIXTURES / "demo"
ANSWERS = Path(__file__).with_name("demo-answers.yaml")
"""What is recorded: `python -m tests.regenerate answers` lays it beside what GitHub and the registry answer."""
_RELEASED = {"pay": "prod", "shop": "prod-shop", "orders": "prod-orders"}
"""Chart -> the namespace that a pipeline installs it in."""
_DIGESTS = {
    "ghcr.io/my-org/pay:v1.4.0": "sha256:b9545ff7f3c9244af4c18e9d6e91903120330cab582b85bde69f3644dede527c",
    "ghcr.io/my-org/shop:v1.4.0": "sha256:a5d20211f223515b4182da4a83b98fc0a6a35e5b6375a3853a8f266bb317e9bf",
    "docker.io/envoyproxy/envoy:v1.31.0": "sha256:5c5c3d1e6a8f2b7d9e0f1a2b3c4d5e6f708192a3b4c5d6e7f8091a2b3c4d5e6f",
}
"""Tag -> what it named when its Pods began."""
_SINCE = "2026-11-02T09:00:00Z"


def objects() -> list[dict[str, Any]]:
    """What is applied."""
    paths = sorted([*DEMO.glob("prod-cluster/*.yaml"), *DEMO.glob("my-org/orders/cluster/*.yaml")])
    written = [manifest for path in paths for manifest in recording.read(path)]
    added = recording.read(recording.HERE / "installed.yaml")
    found = recording.changed([*written, *_released(), *added], recording.read(recording.HERE / "demo.yaml"))
    running = (
        manifest
        for manifest in found
        if manifest["metadata"].get("namespace") in _RELEASED.values() and "template" in manifest.get("spec", ())
    )
    return recording.founded([*found, *(made for manifest in running for made in _made(manifest))])


def record(cluster: Cluster) -> dict[str, Any]:
    """The answers to what an audit of the demo asks its cluster."""
    cluster.apply(objects())
    with package_data.unpacked_demo() as folder:
        return recording.record(cluster, folder)


def _released() -> Iterator[dict[str, Any]]:
    """The charts' objects, each in the namespace that Helm was told."""
    for chart, namespace in _RELEASED.items():
        text = (DEMO / f"rendered/{chart}.yaml").read_text(encoding="utf-8")
        for manifest in yaml.safe_load_all(text.replace('namespace="default"', f'namespace="{namespace}"')):
            if manifest is not None:
                yield manifest | {"metadata": manifest["metadata"] | {"namespace": namespace}}


def _made(workload: dict[str, Any]) -> Iterator[dict[str, Any]]:
    """The ReplicaSet of a workload and its Pods, as controllers make them."""
    spec, name, namespace = workload["spec"], workload["metadata"]["name"], workload["metadata"]["namespace"]
    pod_hash = workload["status"].get("stableRS") or "5d8f7c9b64"
    labels = spec["template"]["metadata"]["labels"] | {"pod-template-hash": pod_hash}
    template = spec["template"] | {"metadata": {"labels": labels}}
    number = spec["replicas"]
    counts = {"replicas": number, "readyReplicas": number, "availableReplicas": number, "observedGeneration": 1}
    replicas = {
        "apiVersion": "apps/v1",
        "kind": "ReplicaSet",
        "metadata": _owned(workload, f"{name}-{pod_hash}", namespace, labels),
        "spec": {"replicas": number, "selector": {"matchLabels": labels}, "template": template},
        "status": counts,
    }
    yield replicas
    statuses = [_status(container) for container in template["spec"]["containers"]]
    for letter in "abcdefgh"[:number]:
        yield {
            "apiVersion": "v1",
            "kind": "Pod",
            "metadata": _owned(replicas, f"{name}-{pod_hash}-{letter * 5}", namespace, labels),
            "spec": template["spec"],
            "status": {"phase": "Running", "containerStatuses": statuses},
        }


def _owned(owner: dict[str, Any], name: str, namespace: str, labels: dict[str, str]) -> dict[str, Any]:
    """Of an object that another one made."""
    by = {"apiVersion": owner["apiVersion"], "kind": owner["kind"], "name": owner["metadata"]["name"]}
    reference = by | {"uid": "00000000-0000-0000-0000-000000000000", "controller": True}
    return {"name": name, "namespace": namespace, "labels": labels, "ownerReferences": [reference]}


def _status(container: dict[str, Any]) -> dict[str, Any]:
    image = container["image"]
    repository, at, digest = image.partition("@")
    repository = repository if at else repository.rpartition(":")[0]
    return {
        "name": container["name"],
        "image": image,
        "imageID": f"{repository}@{digest or _DIGESTS[image]}",
        "ready": True,
        "restartCount": 0,
        "started": True,
        "state": {"running": {"startedAt": _SINCE}},
    }
