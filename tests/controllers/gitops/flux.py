"""The real Flagger, and Flux's controllers for sources, kustomizations and Helm."""

import re
from pathlib import Path
from typing import Any

import yaml

from tests.cluster.server import Cluster, definitions, find_free_port
from tests.controllers.gitops.cluster import PATIENCE, GitOpsCluster, has_condition, is_observed
from tests.controllers.gitops.git_server import serve_repository
from tests.controllers.waiting import wait_until
from tests.helpers.repositories import git

_SOURCES = "source.toolkit.fluxcd.io/v1"
_REPOSITORY = f"/apis/{_SOURCES}/namespaces/flux-system/gitrepositories/flux-system"
_BOOTSTRAP = "clusters/production/flux-system/gotk-sync.yaml"
_SHORTEST_INTERVAL = "10s"
"""Flagger raises shorter intervals to this one."""


class FluxCluster(GitOpsCluster):
    """Flux fetches the repository from a local server, and follows it from `clusters/production`."""

    def __init__(self, folder: Path) -> None:
        super().__init__(folder)
        self._definitions = {name: text for name, text in self._definitions.items() if name.endswith("kyverno.io")}
        self._definitions |= definitions("flux-crds")
        self._is_bootstrapped = False

    def convert(self, text: str) -> str:
        if "kind: Canary" in text:
            return re.sub(r"\b(interval: )\w+", rf"\g<1>{_SHORTEST_INTERVAL}", text)
        if re.search(r"(?m)^kind: GitRepository", text):
            return re.sub(r"url: .*", f"url: {self._url}", re.sub(r"  secretRef:\n.*\n", "", text))
        return text

    def sync(self) -> None:
        sha = git(self.repository, "rev-parse", "HEAD").strip()
        if not self._is_bootstrapped:
            self.apply([{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "flux-system"}}])
            self.apply(yaml.safe_load_all((self.repository / _BOOTSTRAP).read_text()))
            self._is_bootstrapped = True
        request = {"metadata": {"annotations": {"reconcile.fluxcd.io/requestedAt": sha}}}
        self.ask("PATCH", _REPOSITORY, request, sort="merge-patch+json")
        wait_until(f"Flux has applied {sha} (logs: {self.folder})", lambda: self._has_applied(sha), PATIENCE)

    def read_outcome(self, namespace: str) -> str:
        """The phase of a Canary can describe the previous release, so its Deployments are compared too."""
        deployments = {each["metadata"]["name"]: each for each in self.list_all("apps/v1", "deployments", namespace)}
        for canary in self.list_all("flagger.app/v1beta1", "canaries", namespace):
            name, phase = canary["spec"]["targetRef"]["name"], canary.get("status", {}).get("phase")
            if phase not in {"Initialized", "Succeeded", "Failed"} or deployments[name]["spec"]["replicas"]:
                return ""
            if f"{name}-primary" not in deployments:
                return ""
            if _list_images(deployments[name]) != _list_images(deployments[f"{name}-primary"]):
                return "rolled back" if phase == "Failed" else ""
        return "completed"

    def _has_applied(self, sha: str) -> bool:
        kustomizations = self.list_all("kustomize.toolkit.fluxcd.io/v1", "kustomizations")
        charts = self.list_all(_SOURCES, "helmcharts")
        releases = self.list_all("helm.toolkit.fluxcd.io/v2", "helmreleases")
        return (
            all(is_observed(each) and has_condition(each, "Ready") for each in (*kustomizations, *charts, *releases))
            and all(each["status"]["lastAppliedRevision"].endswith(sha) for each in kustomizations)
            and all(each["status"]["observedSourceArtifactRevision"].endswith(sha) for each in charts)
            and {each["status"]["lastAttemptedRevision"] for each in releases}
            == {each["status"]["artifact"]["revision"] for each in charts}
        )

    def _start_delivery(self, *_: str) -> None:
        self._url = self._servers.enter_context(serve_repository(self.repository))
        self._run(
            "flagger-loopback",
            f"-kubeconfig={self.admin_config}",
            f"-metrics-server=http://{self.prometheus}",
            f"-port={find_free_port()}",
            "-mesh-provider=nginx",
            "-control-loop-interval=1s",
            "-log-level=info",
            **self.proxy,
        )
        start_flux(self, self.admin_config, self.proxy)


def start_flux(cluster: Cluster, config: Path, proxy: dict[str, str]) -> None:
    """Start the controllers for sources, kustomizations and Helm. `config` is their kubeconfig."""
    options = "--metrics-addr=0", "--health-addr=0", "--requeue-dependency=2s"
    variables = {"KUBECONFIG": str(config), "TMPDIR": str(cluster.folder), **proxy}
    storage, address = cluster.folder / "artifacts", f"127.0.0.1:{find_free_port()}"
    storage.mkdir()
    server = f"--storage-path={storage}", f"--storage-addr={address}", f"--storage-adv-addr={address}"
    cluster._run("source-controller", *options, *server, **variables)
    cluster._run("kustomize-controller", *options, **variables)
    cluster._run("helm-controller", *options, **variables)


def _list_images(deployment: dict[str, Any]) -> list[str]:
    return [each["image"] for each in deployment["spec"]["template"]["spec"]["containers"]]
