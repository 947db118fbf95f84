"""A company with one repository and one service, and the steps that its people take."""

import shutil
import time
from collections.abc import Callable
from contextlib import ExitStack
from functools import cached_property
from pathlib import Path
from typing import Any

import yaml

from tests.cluster.server import AUDITOR, now
from tests.controllers.deliveries import manifests
from tests.controllers.deliveries.clusters import ArgoCluster, FluxCluster, Object, WorkloadCluster
from tests.controllers.deliveries.manifests import RELEASED, UNMERGED
from tests.controllers.deliveries.recording import Recording
from tests.controllers.gitops.cluster import has_condition, is_observed
from tests.controllers.gitops.git_server import serve_repository
from tests.controllers.waiting import wait_until
from tests.helpers.repositories import git

PRODUCTION, HUB = "prod-us", "hub"
_REFRESH = "argocd.argoproj.io/refresh"


class Company(ExitStack):
    """Each cluster starts when a situation first needs it. `contexts`: the clusters of the current situation."""

    def __init__(self, folder: Path) -> None:
        super().__init__()
        self.folder, self.served = folder, folder / "served"
        self.repository = folder / "repository"
        self.contexts: dict[str, Any] = {}
        self._proxy = self.enter_context(serve_repository(self.served)).removesuffix("/.git")

    @cached_property
    def argocd(self) -> ArgoCluster:
        return self.enter_context(ArgoCluster(self.folder / "argocd", self._proxy))

    @cached_property
    def argocd_with_labels(self) -> ArgoCluster:
        return self.enter_context(ArgoCluster(self.folder / "labels", self._proxy, "label"))

    @cached_property
    def flux(self) -> FluxCluster:
        return self.enter_context(FluxCluster(self.folder / "flux", self._proxy))

    @cached_property
    def spoke(self) -> WorkloadCluster:
        spoke = self.enter_context(WorkloadCluster(self.folder / "spoke", self._proxy))
        self.argocd.register(PRODUCTION, spoke)
        return spoke

    @property
    def production(self) -> WorkloadCluster:
        return self.contexts[PRODUCTION]

    @property
    def controller(self) -> Any:
        """Return the cluster in which Argo CD or Flux runs."""
        return self.contexts.get(HUB) or self.production

    def reset(self) -> None:
        """Remove the last situation, and serve an empty repository."""
        while self.contexts:
            self.contexts.pop(next(iter(self.contexts))).clear()
        for folder in (self.served, self.repository):
            shutil.rmtree(folder, ignore_errors=True)
        git(self.folder, "init", "-q", "-b", "main", str(self.repository))
        (self.served / "my-org").mkdir(parents=True)
        (self.served / "my-org/shop").symlink_to(self.repository)

    def stop_serving(self) -> None:
        (self.served / "my-org/shop").unlink()

    def commit(self, files: dict[str, Any], branch: str = "main") -> None:
        """Commit files, each with one object or a list of objects."""
        git(self.repository, "checkout", "-q", "-B", branch)
        for name, content in files.items():
            (self.repository / name).parent.mkdir(parents=True, exist_ok=True)
            (self.repository / name).write_text(yaml.safe_dump_all(content if isinstance(content, list) else [content]))
        git(self.repository, "add", "--all")
        git(self.repository, "commit", "-q", "-m", f"Change {', '.join(files)}")
        git(self.repository, "checkout", "-q", "main")

    def describe(self, *deliveries: Object, files: dict[str, Any] | None = None) -> None:
        """Commit the service and its deliveries to `main`. By default, it uses Kustomize, and has a branch `hotfix`."""
        self.commit((files or manifests.create_kustomize_files(RELEASED)) | {"deliveries/shop.yaml": list(deliveries)})
        if files is None:
            self.commit(manifests.create_kustomize_files(UNMERGED), "hotfix")

    def deploy(self, *deliveries: Object, **contexts: WorkloadCluster) -> None:
        """Apply deliveries, and wait until the service runs. `contexts`: `production`, and optionally `hub`."""
        self.contexts = {HUB: contexts["hub"]} if "hub" in contexts else {}
        self.contexts[PRODUCTION] = contexts.get("production") or self.argocd
        self.controller.apply(deliveries)
        if deliveries[0]["kind"] == "Application" and "syncPolicy" not in deliveries[0]["spec"]:
            self.refresh()
            self.sync()
        self.wait_for(RELEASED)

    def sync(self, *options: str | Path) -> None:
        self.controller.run_argocd("app", "sync", "shop", *options)

    def set_image(self, image: str) -> None:
        """Edit the Deployment by hand."""
        workload = manifests.create_workload(image)
        self.production.patch(workload, {"spec": workload["spec"]})

    def wait_for(self, image: str) -> None:
        """Wait until only this image runs."""

        def is_running() -> bool:
            pods = self.production.list_all("api/v1/pods")
            return [(pod["spec"]["containers"][0]["image"], pod["status"]["phase"]) for pod in pods] == [
                (image, "Running")
            ]

        wait_until(f"{image} runs (logs: {self.folder})", is_running)

    def wait_for_status(self, condition: Callable[[Object], object], name: str = "shop") -> None:
        """Wait until an Application has no operation, and its status meets a condition."""

        def is_met() -> object:
            found = self.controller.get(manifests.create_application(name))
            is_busy = "operation" in found or _REFRESH in found["metadata"].get("annotations", {})
            return not is_busy and "status" in found and condition(found["status"])

        wait_until(f"the Application {name} has its status (logs: {self.folder})", is_met)

    def refresh(self, state: str = "", name: str = "shop") -> None:
        """Let Argo CD compare an Application with Git now, and wait for the sync status `state`."""
        self.wait_for_status(lambda _: True, name)
        self.controller.patch(manifests.create_application(name), {"metadata": {"annotations": {_REFRESH: "hard"}}})
        self.wait_for_status(lambda status: state in {"", status.get("sync", {}).get("status")}, name)

    def reconcile(self, manifest: Object, *, is_ready: bool = True) -> None:
        """Let Flux reconcile an object now."""
        token = str(time.time())
        self.flux.patch(manifest, {"metadata": {"annotations": {"reconcile.fluxcd.io/requestedAt": token}}})

        def is_done() -> bool:
            found = self.flux.get(manifest)
            is_handled = found.get("status", {}).get("lastHandledReconcileAt") == token
            return is_handled and is_observed(found) and has_condition(found, "Ready") == is_ready

        wait_until(f"Flux has reconciled the {manifest['kind']} (logs: {self.folder})", is_done)

    def record(self) -> Recording:
        clusters = {
            context: [_strip(each) for path in ("api/v1/namespaces", *cluster.lists) for each in cluster.list_all(path)]
            for context, cluster in self.contexts.items()
        }
        return Recording(now(), git(self.repository, "fast-export", "--all"), clusters)

    def write_kubeconfig(self) -> Path:
        """Return a kubeconfig with the contexts of the situation, for the account of `auditor init --kubernetes`."""
        merged: dict[str, Any] = {"apiVersion": "v1", "kind": "Config", "contexts": [], "clusters": [], "users": []}
        for name, cluster in self.contexts.items():
            single = yaml.safe_load(cluster.kubeconfig(AUDITOR).read_text())
            merged["contexts"].append({"name": name, "context": {"cluster": name, "user": name}})
            for key in ("clusters", "users"):
                merged[key].append(single[key][0] | {"name": name})
        (self.folder / "kubeconfig").write_text(yaml.safe_dump(merged))
        return self.folder / "kubeconfig"


def _strip(manifest: Object) -> Object:
    manifest["metadata"].pop("managedFields", None)
    return manifest
