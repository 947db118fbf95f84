"""What an audit of a running cluster costs: 5,000 Pods of 250 Deployments, and 300 policies that verify images.

Everything runs here: a real API server with etcd, and the account that `auditor init --kubernetes` prints. `python -m
tests.bench_live` puts the figures into reports/bench.md."""

import os
import shutil
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from tests import auditing, bench, bench_page
from tests.cluster import recording, server

TITLE = "## A running cluster"
PODS, DEPLOYMENTS, POLICIES = 5000, 250, 300
POD = {"containers": [{"name": "app", "env": [{"name": f"SETTING_{n}", "value": "x" * 40} for n in range(15)]}]}


def _image(number: int) -> dict[str, Any]:
    """A Pod's specification, with an image by digest."""
    image = f"ghcr.io/my-org/app-{number}@sha256:{'a' * 64}"
    return POD | {"containers": [container | {"image": image} for container in POD["containers"]]}


def fill(cluster: server.Cluster) -> None:
    """What an audit reads there."""
    described = list(recording.objects())
    webhooks = [
        container for container in described if container["kind"].endswith("WebhookConfiguration")
    ]  # nobody answers them here
    cluster.apply(container for container in described if container not in webhooks)
    policies, apps, pods = (
        "/apis/kyverno.io/v1/clusterpolicies",
        "/apis/apps/v1/namespaces/prod/deployments",
        "/api/v1/namespaces/prod/pods",
    )
    signed = cluster.ask("GET", f"{policies}/require-signed-images")

    def policy(number: int) -> None:
        kind = {"apiVersion": "kyverno.io/v1", "kind": "ClusterPolicy"}
        cluster.ask("POST", policies, kind | {"metadata": {"name": f"signed-{number}"}, "spec": signed["spec"]})

    def deployment(number: int) -> str:
        labels = {"app": str(number)}
        spec = {
            "selector": {"matchLabels": labels},
            "template": {"metadata": {"labels": labels}, "spec": _image(number)},
        }
        kind = {"apiVersion": "apps/v1", "kind": "Deployment"}
        made = cluster.ask("POST", apps, kind | {"metadata": {"name": f"app-{number}"}, "spec": spec})
        return made["metadata"]["uid"]

    with ThreadPoolExecutor(os.cpu_count()) as pool:
        list(pool.map(policy, range(POLICIES)))
        makers = list(pool.map(deployment, range(DEPLOYMENTS)))

        def pod(number: int) -> None:
            app = number % DEPLOYMENTS
            maker = {"apiVersion": "apps/v1", "kind": "Deployment", "name": f"app-{app}", "uid": makers[app]}
            metadata = {"name": f"app-{app}-{number}", "ownerReferences": [maker | {"controller": True}]}
            spec = _image(app) | {"automountServiceAccountToken": False}
            cluster.ask("POST", pods, {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec})

        list(pool.map(pod, range(PODS)))
    cluster.apply(webhooks)


def table(folder: Path) -> str:
    with server.running() as cluster:
        fill(cluster)
        tree = auditing.lay(auditing.FIXTURES / "base/cluster-live", None, folder / "tree")
        (tree / "answers.yaml").unlink(missing_ok=True)
        shutil.rmtree(tree / ".answers", ignore_errors=True)
        where = {"KUBECONFIG": str(cluster.kubeconfig(server.AUDITOR)), "XDG_CACHE_HOME": str(folder / "cache")}
        rows = [
            bench.run(["audit", "-q"], tree, **where).row(f"`auditor audit`, {when}")
            for when in ("the first time", "again")
        ]
    return "\n".join(
        [
            f"{TITLE}\n",
            (
                f"{PODS:,} Pods of {DEPLOYMENTS} Deployments and {POLICIES} policies, in a real API server on the "
                f"same {os.cpu_count()} processors.\n"
            ),
            "| | time | processor time | memory |",
            "|---|---|---|---|",
            *rows,
            "\n`python -m tests.bench_live` measures it.\n",
        ]
    )


def main() -> None:
    with tempfile.TemporaryDirectory() as folder:
        bench_page.write(table(Path(folder)).splitlines())


if __name__ == "__main__":
    main()
