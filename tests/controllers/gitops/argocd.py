"""The real Argo Rollouts, and `kubectl apply` as a substitute for Argo CD."""

import subprocess
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import Any

import yaml

from tests import real
from tests.cluster.server import Refused
from tests.controllers import durations
from tests.controllers.gitops.cluster import PATIENCE, GitOpsCluster, has_condition, is_observed
from tests.controllers.waiting import wait_until

_HOOK = "argocd.argoproj.io/hook"


class ArgoCluster(GitOpsCluster):
    """Syncs the Applications that deploy a folder of the repository, except to staging."""

    def __init__(self, folder: Path) -> None:
        super().__init__(folder)
        self._synced: set[str] = set()

    def convert(self, text: str) -> str:
        return durations.shorten_manifest(text)

    def sync(self) -> None:
        """Run the hooks, apply, and then prune. Policies come first, so that they judge the rest of their commit."""
        previous, self._synced = self._synced, set()
        for path, namespace in sorted(self._list_applications(), key=lambda each: each[0].startswith("apps/")):
            self.apply([{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": namespace}}])
            objects = [each for each in self._render(self.repository / path) if each]
            for each in objects:
                each["metadata"].setdefault("namespace", namespace)
                if _read_hook(each) == "PreSync":
                    self._run_hook(each)
            if objects := [each for each in objects if not _read_hook(each)]:
                self._run_kubectl_apply(objects)
                self._synced |= {self._place(each) for each in objects}
            wait_until("Kyverno enforces the policies", self._are_policies_enforced)
        for place in previous - self._synced:
            self.ask("DELETE", place)

    def read_outcome(self, namespace: str) -> str:
        """Autoscalers come first, because a new Rollout is also healthy with its one Pod before it is scaled."""
        autoscalers = self.list_all("autoscaling/v2", "horizontalpodautoscalers", namespace)
        if any(self._read_replicas(each) < each["spec"]["minReplicas"] for each in autoscalers):
            return ""
        for rollout in self.list_objects(namespace, "rollouts"):
            status = rollout.get("status", {})
            if not is_observed(rollout) or not self._has_seen_workload(rollout):
                return ""
            if not status.get("replicas") == status.get("availableReplicas") == rollout["spec"].get("replicas", 1):
                return ""
            if status.get("abort"):
                return "" if status.get("updatedReplicas") else "rolled back"
            if status["phase"] != "Healthy":
                return ""
        return "completed"

    def _are_policies_enforced(self) -> bool:
        return all(
            has_condition({"status": policy.get("status", {}).get("conditionStatus", {})}, "WebhookConfigured")
            for plural in ("validatingpolicies", "imagevalidatingpolicies")
            for policy in self.list_all("policies.kyverno.io/v1", plural)
        )

    def _has_seen_workload(self, rollout: dict[str, Any]) -> bool:
        if not (reference := rollout["spec"].get("workloadRef")):
            return True
        generation = self._follow(reference, rollout)["metadata"]["generation"]
        return rollout["status"].get("workloadObservedGeneration") == str(generation)

    def _read_replicas(self, autoscaler: dict[str, Any]) -> int:
        return self._follow(autoscaler["spec"]["scaleTargetRef"], autoscaler)["spec"].get("replicas", 1)

    def _follow(self, reference: dict[str, str], owner: dict[str, Any]) -> dict[str, Any]:
        metadata = {"namespace": owner["metadata"]["namespace"], "name": reference["name"]}
        return self.ask("GET", self._place(reference | {"metadata": metadata}))

    def _list_applications(self) -> Iterator[tuple[str, str]]:
        for each in self._render(self.repository / "argocd"):
            if each and each["kind"] == "Application" and "path" in each["spec"]["source"]:
                namespace = each["spec"]["destination"].get("namespace", "default")
                if "staging" not in namespace:
                    yield each["spec"]["source"]["path"], namespace

    def _render(self, folder: Path) -> list[dict[str, Any]]:
        if (folder / "kustomization.yaml").exists():
            texts = [subprocess.check_output([real.tool("kustomize"), "build", folder], text=True)]
        else:
            texts = [path.read_text() for path in sorted(folder.glob("*.yaml"))]
        return [each for text in texts for each in yaml.safe_load_all(text)]

    def _run_hook(self, job: dict[str, Any]) -> None:
        with suppress(Refused):
            self.ask("DELETE", f"{self._place(job)}?propagationPolicy=Background")
        self.apply([job])
        wait_until("the hook succeeds", lambda: has_condition(self.ask("GET", self._place(job)), "Complete"), PATIENCE)

    def _run_kubectl_apply(self, objects: list[dict[str, Any]]) -> None:
        subprocess.run(
            [real.tool("kubectl"), "apply", "--validate=false", "--filename=-"],
            input=yaml.safe_dump_all(objects),
            env={"HOME": str(self.folder), "KUBECONFIG": str(self.admin_config)},
            text=True,
            check=True,
        )


def _read_hook(manifest: dict[str, Any]) -> str:
    return manifest["metadata"].get("annotations", {}).get(_HOOK, "")
