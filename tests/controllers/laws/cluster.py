"""A cluster with the real Kyverno and a registry, in which accounts have real roles."""

from pathlib import Path
from typing import Any

from auditor.collectors.kubernetes.resources import RESOURCES
from tests.cluster.accounts import RBAC
from tests.cluster.server import CONTEXT, Cluster, kubeconfig
from tests.controllers.cluster import ReleaseCluster
from tests.controllers.kubelet import Kubelet
from tests.controllers.waiting import wait_until


class PullingKubelet(Kubelet):
    """Starts each Pod at once. `digests`: image with a tag -> the digest that it pulls."""

    def __init__(self, cluster: Cluster) -> None:
        super().__init__(cluster, "")
        self.digests: dict[str, str] = {}

    def _select_ready(self, pending: list[dict[str, Any]]) -> list[dict[str, Any]]:
        return pending

    def _pull(self, image: str) -> str:
        return f"{image.rpartition(':')[0]}@{self.digests[image]}" if image in self.digests else image


class AdmissionCluster(ReleaseCluster):
    """Nothing is released in steps, so it needs neither Prometheus nor the controller of Argo Rollouts."""

    kubelet: PullingKubelet

    def __init__(self, folder: Path) -> None:
        super().__init__(folder)
        self._definitions = Cluster(folder)._definitions  # also the kinds of other products, which a role can lack
        self.kubelet = PullingKubelet(self)

    def create_account(self, name: str, role: str | list[dict[str, Any]], namespace: str = "") -> Path:
        """Return the kubeconfig of a new account. `role`: the name of a ClusterRole, or its rules. With `namespace`, the
        account has the role only there, and its context names this namespace."""
        reference = {"apiGroup": RBAC, "kind": "ClusterRole", "name": role if isinstance(role, str) else name}
        objects = [
            {"apiVersion": "v1", "kind": "ServiceAccount", "metadata": {"name": name, "namespace": "auditor"}},
            {
                "apiVersion": f"{RBAC}/v1",
                "kind": "RoleBinding" if namespace else "ClusterRoleBinding",
                "metadata": {"name": name} | ({"namespace": namespace} if namespace else {}),
                "roleRef": reference,
                "subjects": [{"kind": "ServiceAccount", "name": name, "namespace": "auditor"}],
            },
        ]
        if not isinstance(role, str):
            objects += [{"apiVersion": f"{RBAC}/v1", "kind": "ClusterRole", "metadata": {"name": name}, "rules": role}]
        self.apply(objects)
        response = self.ask("POST", f"/api/v1/namespaces/auditor/serviceaccounts/{name}/token", {"spec": {}})
        self._tokens[name] = response["status"]["token"]
        place = f"namespaces/{namespace}/" if namespace else ""
        paths = f"/api/v1/{place}pods", f"/apis/apps/v1/{place}deployments"
        wait_until(f"{name} has its role", lambda: any(self._allowed(name, path) for path in paths))
        server = {"server": self.url, "certificate-authority": str(self._session.verify)}
        return kubeconfig(self.folder / f"{name}.kubeconfig", CONTEXT, {"token": self._tokens[name]}, server, namespace)

    def list_resources(self) -> set[str]:
        """Return the resource types that the cluster has, as `kubectl` names them."""
        built_in = (each for each in RESOURCES if "." not in each.group or each.group.endswith(".k8s.io"))
        return {*self._definitions, *(each.qualified_name for each in built_in)}

    def _start_prometheus(self) -> None:
        """Start nothing."""

    def _start_delivery(self, *options: str) -> None:
        """Start nothing."""
