"""Measure an audit of a large running cluster, and of a tenth of it: `python -m tests.benchmarks.bench_live_cluster`.

The command prints the section of reports/bench.md, and fails if a limit is exceeded. A simulated API server in this
process lists the objects, so its processor time is not counted.
"""

import hashlib
import os
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any, NamedTuple
from unittest import mock

from auditor.version import full_version
from tests.cluster import recording, server
from tests.collectors.kubernetes.api_server import server_of, serving_objects

TITLE = "## A running cluster"
WORKLOADS, PODS_EACH, WORKLOADS_IN_NAMESPACE, RUNS = 2_000, 5, 10, 3
MAX_RATIO, MAX_MEGABYTES = 12, 500
COMMAND = f"audit --context {server.CONTEXT}"
_RBAC = "rbac.authorization.k8s.io"


def build_objects(workloads: int) -> list[dict[str, Any]]:
    """Return the objects of `fixtures/base/cluster-live`, and this number of further workloads with their Pods."""
    objects = recording.objects()
    for number in range(workloads):
        namespace = f"team-{number // WORKLOADS_IN_NAMESPACE:03}"
        if number % WORKLOADS_IN_NAMESPACE == 0:
            objects += _build_namespace(namespace)
        objects += _build_workload(f"service-{number:04}", namespace, number)
    return objects


def _build_namespace(name: str) -> Iterator[dict[str, Any]]:
    """Yield a namespace with an account that deploys to it, and an AnalysisTemplate."""
    metadata = {"name": "deployer", "namespace": name}
    yield {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name, "labels": {"team": name}}}
    yield {"apiVersion": "v1", "kind": "ServiceAccount", "metadata": metadata}
    rule = {"apiGroups": ["apps"], "resources": ["deployments"], "verbs": ["patch"]}
    yield {"apiVersion": f"{_RBAC}/v1", "kind": "Role", "metadata": metadata, "rules": [rule]}
    binding = {"roleRef": {"kind": "Role", "name": "deployer"}, "subjects": [{"kind": "ServiceAccount", **metadata}]}
    yield {"apiVersion": f"{_RBAC}/v1", "kind": "RoleBinding", "metadata": metadata, **binding}
    provider = {"prometheus": {"address": "http://prometheus:9090", "query": f"errors{{namespace='{name}'}}"}}
    metric = {"name": "errors", "successCondition": "result[0] < 0.01", "provider": provider}
    template = {"metadata": {"name": "errors", "namespace": name}, "spec": {"metrics": [metric]}}
    yield {"apiVersion": "argoproj.io/v1alpha1", "kind": "AnalysisTemplate", **template}


def _build_workload(name: str, namespace: str, number: int) -> Iterator[dict[str, Any]]:
    """Yield a workload with its own image, its account, autoscaler, ReplicaSet and Pods. Every fourth is a Rollout, and
    every third uses a tag."""
    repository, digest = f"ghcr.io/my-org/{name}", f"sha256:{hashlib.sha256(name.encode()).hexdigest()}"
    container = {
        "name": "app",
        "image": f"{repository}@{digest}" if number % 3 else f"{repository}:v1",
        "args": ["serve", f"--name={name}"],
        "env": [{"name": f"SETTING_{index}", "value": f"{name}-{index}"} for index in range(20)],
    }
    labels, pod = {"app": name}, {"serviceAccountName": name, "containers": [container]}
    metadata = {"name": name, "namespace": namespace, "labels": labels}
    spec = {
        "replicas": PODS_EACH,
        "selector": {"matchLabels": labels},
        "template": {"metadata": {"labels": labels}, "spec": pod},
    }
    steps = [{"setWeight": 20}, {"analysis": {"templates": [{"templateName": "errors"}]}}]
    version, kind = ("apps/v1", "Deployment") if number % 4 else ("argoproj.io/v1alpha1", "Rollout")
    strategy = {"strategy": {"canary": {"steps": steps}}} if kind == "Rollout" else {}
    yield {"apiVersion": version, "kind": kind, "metadata": metadata, "spec": spec | strategy}
    yield {"apiVersion": "v1", "kind": "ServiceAccount", "metadata": metadata}
    scaling = {"scaleTargetRef": {"kind": kind, "name": name}, "minReplicas": PODS_EACH}
    yield {"apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": metadata, "spec": scaling}

    def owned(own_name: str, owner_kind: str, owner: str) -> dict[str, Any]:
        return metadata | {
            "name": own_name,
            "ownerReferences": [{"kind": owner_kind, "name": owner, "controller": True}],
        }

    yield {"apiVersion": "apps/v1", "kind": "ReplicaSet", "metadata": owned(f"{name}-1", kind, name), "spec": spec}
    running = {"name": "app", "imageID": f"{repository}@{digest}", "state": {"running": {}}}
    for index in range(PODS_EACH):
        yield {
            "apiVersion": "v1",
            "kind": "Pod",
            "metadata": owned(f"{name}-1-{index}", "ReplicaSet", f"{name}-1"),
            "spec": pod,
            "status": {"phase": "Running", "containerStatuses": [running]},
        }


class Figures(NamedTuple):
    """The run with the lowest processor time."""

    processor: float
    elapsed: float
    megabytes: float
    requests: int


def measure(workloads: int) -> Figures:
    """Return the figures of COMMAND. Each run has an empty cache."""
    from tests.benchmarks.run import TODAY, run_once  # `tests.benchmarks.run` imports this module

    runs = []
    with server_of(serving_objects(build_objects(workloads))) as cluster:
        for _ in range(RUNS):
            with tempfile.TemporaryDirectory() as scratch:
                folder = Path(scratch, "project")
                folder.mkdir()
                path = server.kubeconfig(Path(scratch, "kubeconfig"), server.CONTEXT, {}, {"server": cluster.url})
                with mock.patch.dict(os.environ, KUBECONFIG=str(path), XDG_CACHE_HOME=scratch):
                    runs.append(run_once(COMMAND, folder, TODAY))
        assert cluster.asked, "the audit did not read the cluster"
        return Figures(*min(runs), requests=len(cluster.asked) // RUNS)


def build_section() -> Iterator[str]:
    """Yield the lines of the section. Raises AssertionError after the last line if a limit is exceeded."""
    yield f"""
{TITLE}

`python -m tests.benchmarks.bench_live_cluster` runs `auditor {COMMAND}` against a simulated API server, whose own
time is not counted. Each workload has its own first-party image, account and autoscaler, and {PODS_EACH} Pods. A quarter are Rollouts.
Each namespace has {WORKLOADS_IN_NAMESPACE} workloads and no policy that verifies their images. No registry is read.
Each row is the fastest of {RUNS} runs with an empty cache, measured with `auditor` {full_version()}.

| workloads | Pods | requests | elapsed time | processor time | peak memory |
|---|---|---|---|---|---|"""
    small, large = (measure(count) for count in (WORKLOADS // 10, WORKLOADS))
    for count, each in ((WORKLOADS // 10, small), (WORKLOADS, large)):
        times = f"{each.elapsed:.1f} s | {each.processor:.1f} s"
        yield f"| {count:,} | {count * PODS_EACH:,} | {each.requests} | {times} | {each.megabytes:.0f} MB |"
    ratio = large.processor / small.processor
    yield f"\nThe larger cluster takes {ratio:.1f} times the processor time. The limits are {MAX_RATIO} times and {MAX_MEGABYTES} MB."
    assert ratio <= MAX_RATIO
    assert large.megabytes < MAX_MEGABYTES


if __name__ == "__main__":
    for line in build_section():
        print(line, flush=True)
