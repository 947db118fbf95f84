"""A cluster for teams with several images, of which some serve no requests."""

import re
from collections import Counter
from pathlib import Path
from typing import Any

import requests

from tests.controllers.cluster import REGISTRY
from tests.controllers.gitops.argocd import ArgoCluster
from tests.controllers.gitops.traffic import Traffic
from tests.controllers.waiting import wait_until
from tests.readers.oci.writing import MANIFEST

PATIENCE = 240.0
"""Seconds for one deployment. A release takes 40 seconds on an idle machine."""
_OWN_IMAGE = re.compile(rf"{REGISTRY}/(?P<name>[^:@]+)(?::[^@]+(?=@))?[:@](?P<reference>.+)")


class Node(Traffic):
    """Starts only images that exist, and replaces kube-state-metrics: the container of a faulty image has restarted."""

    _cluster: StarterCluster

    def format_metrics(self) -> str:
        lines = [super().format_metrics()]
        for pod in self._pods:
            labels = 'namespace="{namespace}",pod="{name}"'.format(**pod["metadata"])
            restarts = int(pod["spec"]["containers"][0]["image"] in self.faulty_images)
            lines.append(f"kube_pod_container_status_restarts_total{{{labels}}} {restarts}\n")
        return "".join(lines)

    def _serves_requests(self, pod: dict[str, Any]) -> bool:
        return "ports" in pod["spec"]["containers"][0]

    def _pull(self, image: str) -> str:
        if not (match := _OWN_IMAGE.fullmatch(image)):
            return image
        url = f"http://{self._cluster.registry}/v2/{match['name']}/manifests/{match['reference']}"
        response = requests.head(url, headers={"Accept": MANIFEST}, timeout=30)
        response.raise_for_status()
        return f"{REGISTRY}/{match['name']}@{response.headers['Docker-Content-Digest']}"


class StarterCluster(ArgoCluster):
    """Applies one folder at a time, so that a test can stop between the policies and the workloads of a commit."""

    controller_options = ("--horizontal-pod-autoscaler-sync-period=2s",)

    def __init__(self, folder: Path) -> None:
        super().__init__(folder)
        self.kubelet = Node(self, self.prometheus)

    def apply_folder(self, folder: Path) -> None:
        """Apply a Kustomization, or else the files of the folder."""
        self._run_kubectl_apply([each for each in self._render(folder) if each])
        wait_until("Kyverno enforces the policies", self._are_policies_enforced)

    def count_pods(self, namespace: str) -> Counter[str]:
        """Return the number of Pods for each image, by digest. Pods that have not started count as `Pending`."""
        return Counter(
            pod["status"]["containerStatuses"][0]["imageID"] if pod["status"]["phase"] == "Running" else "Pending"
            for pod in self.list_objects(namespace, "pods")
        )

    def wait_for_pods(self, namespace: str, expected: Counter[str]) -> None:
        """Wait until the rollouts have ended, and exactly these Pods run."""
        try:
            wait_until(
                f"these Pods run: {expected}",
                lambda: self.read_outcome(namespace) and self.count_pods(namespace) == expected,
                PATIENCE,
            )
        finally:
            print(f"Pods in {namespace}: {dict(self.count_pods(namespace))}")
            for rollout in self.list_objects(namespace, "rollouts"):
                print(rollout["metadata"]["name"], *map(rollout.get("status", {}).get, ("phase", "message")))

    def list_failed_metrics(self, namespace: str) -> set[tuple[str, str]]:
        """Return the Rollout and the metric of each failed analysis."""
        return {
            (run["metadata"]["ownerReferences"][0]["name"], result["name"])
            for run in self.list_objects(namespace, "analysisruns")
            for result in run["status"]["metricResults"]
            if result["phase"] == "Failed"
        }
