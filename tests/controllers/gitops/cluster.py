"""The cluster of a GitOps company, which deploys what is committed in one repository."""

from abc import ABC, abstractmethod
from pathlib import Path
from typing import Any

from tests.controllers.cluster import ReleaseCluster
from tests.controllers.gitops.traffic import Traffic
from tests.controllers.waiting import wait_until
from tests.helpers.repositories import git

PATIENCE = 600.0
"""Seconds for one commit. A release with Flagger takes 80 seconds on an idle machine."""


class GitOpsCluster(ReleaseCluster, ABC):
    """`repository`: the folder in which the manifests are committed."""

    controllers = (*ReleaseCluster.controllers, "job", "horizontalpodautoscaling", "garbagecollector")
    kubelet: Traffic

    def __init__(self, folder: Path) -> None:
        super().__init__(folder)
        self.kubelet = Traffic(self, self.prometheus)
        self.repository = folder / "manifests"
        git(folder, "init", "-q", "-b", "main", str(self.repository))

    @abstractmethod
    def convert(self, text: str) -> str:
        """Return a file of the repository with the changes that this cluster's controllers need."""

    @abstractmethod
    def sync(self) -> None:
        """Apply the last commit to production."""

    @abstractmethod
    def read_outcome(self, namespace: str) -> str:
        """Return "completed" or "rolled back" for the applied version, or "" while its release runs."""

    def list_all(self, api: str, plural: str, namespace: str = "") -> list[dict[str, Any]]:
        scope = f"namespaces/{namespace}/" if namespace else ""
        return self.ask("GET", f"/apis/{api}/{scope}{plural}")["items"]

    def wait_for_outcome(self, namespace: str) -> str:
        """Wait until the release has ended, and no Pod is left to start or to stop."""
        outcome = ""

        def has_ended() -> bool:
            nonlocal outcome
            outcome = self.read_outcome(namespace)
            return bool(outcome) and all(
                is_observed(each)
                and {each["status"].get(key, 0) for key in ("replicas", "updatedReplicas", "availableReplicas")}
                == {each["spec"]["replicas"]}
                for each in self.list_all("apps/v1", "deployments", namespace)
            )

        wait_until(f"the release ends (logs: {self.folder})", has_ended, PATIENCE)
        return outcome

    def _start_kyverno(self, address: str, port: int) -> None:
        """Also wait for its certificate, without which the first sync fails."""
        super()._start_kyverno(address, port)
        policy, path = {"apiVersion": "kyverno.io/v1", "kind": "ClusterPolicy"}, "/apis/kyverno.io/v1/clusterpolicies"
        policy |= {"metadata": {"name": "empty"}, "spec": {}}
        wait_until("Kyverno accepts policies", lambda: self.ask("POST", f"{path}?dryRun=All", policy))


def is_observed(manifest: dict[str, Any]) -> bool:
    """Return whether the status describes the current specification."""
    return str(manifest.get("status", {}).get("observedGeneration")) == str(manifest["metadata"]["generation"])


def has_condition(manifest: dict[str, Any], name: str) -> bool:
    conditions = manifest.get("status", {}).get("conditions", ())
    return any(each["type"] == name and each["status"] == "True" for each in conditions)
