"""Clusters with the real Argo CD or Flux, as processes on free loopback ports."""

import base64
import json
import socket
import subprocess
from contextlib import ExitStack
from pathlib import Path
from typing import Any, Self

import yaml

from tests import real
from tests.cluster.server import ADMIN, CONTEXT, PATIENCE, Cluster, definitions, find_free_port, kubeconfig
from tests.controllers.gitops.flux import start_flux
from tests.controllers.laws.cluster import PullingKubelet
from tests.controllers.waiting import wait_until

ARGO = "argoproj.io/v1alpha1"
Object = dict[str, Any]


class WorkloadCluster(Cluster):
    """Runs Deployments in `prod`. `proxy`: the Git server, which receives each request for another host."""

    namespaces: tuple[str, ...] = ("prod",)
    lists: tuple[str, ...] = ("apis/apps/v1/deployments", "apis/apps/v1/replicasets", "api/v1/pods")
    """The resource types that a situation creates, owners first."""

    def __init__(self, folder: Path, proxy: str) -> None:
        folder.mkdir()
        super().__init__(folder)
        self._definitions = {}
        self._servers = ExitStack()
        self.variables = {"HTTP_PROXY": proxy, "http_proxy": proxy, "HTTPS_PROXY": proxy, "NO_PROXY": "127.0.0.1"}

    def __enter__(self) -> Self:
        super().__enter__()
        try:
            self.apply(
                {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name}} for name in self.namespaces
            )
            self._servers.enter_context(PullingKubelet(self).running())
            self.admin_config = self.kubeconfig(ADMIN)
            options = f"--kubeconfig={self.admin_config}", "--leader-elect=false", "--secure-port=0"
            controllers = "deployment,replicaset,garbagecollector,horizontalpodautoscaling"
            self._run("kube-controller-manager", *options, f"--controllers={controllers}")
            self._start_delivery()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        self._servers.close()
        super().__exit__()

    def get(self, manifest: Object) -> Object:
        """Return the current state of an object."""
        return self.ask("GET", self._place(manifest))

    def patch(self, manifest: Object, change: Object) -> None:
        self.ask("PATCH", self._place(manifest), change, sort="merge-patch+json")

    def list_all(self, path: str) -> list[Object]:
        response = self.ask("GET", f"/{path}")
        kind = {"apiVersion": response["apiVersion"], "kind": response["kind"].removesuffix("List")}
        return [kind | each for each in response["items"]]

    def clear(self) -> None:
        """Delete the objects of the last situation."""

        def delete_all(path: str) -> bool:
            found = self.list_all(path)
            for each in found:
                self.ask("DELETE", self._place(each))
            return not found

        for path in (*self.lists, "api/v1/namespaces/prod/secrets", "apis/autoscaling/v2/horizontalpodautoscalers"):
            wait_until(f"{path} is empty", lambda path=path: delete_all(path))

    def _start_delivery(self) -> None:
        """Start nothing."""


class FluxCluster(WorkloadCluster):
    namespaces = ("prod", "flux-system")
    lists = (
        "apis/kustomize.toolkit.fluxcd.io/v1/kustomizations",
        "apis/helm.toolkit.fluxcd.io/v2/helmreleases",
        "apis/source.toolkit.fluxcd.io/v1/helmcharts",
        "apis/source.toolkit.fluxcd.io/v1/gitrepositories",
        *WorkloadCluster.lists,
    )

    def __init__(self, folder: Path, proxy: str) -> None:
        super().__init__(folder, proxy)
        self._definitions = {name: text for name, text in definitions("flux-crds").items() if "fluxcd.io" in name}

    def _start_delivery(self) -> None:
        start_flux(self, self.admin_config, self.variables)


class ArgoCluster(WorkloadCluster):
    """`tracking`: how Argo CD marks the objects of an Application, `annotation` or `label`."""

    namespaces = ("prod", "argocd", "sandbox")
    lists = (f"apis/{ARGO}/applicationsets", f"apis/{ARGO}/applications", *WorkloadCluster.lists)

    def __init__(self, folder: Path, proxy: str, tracking: str = "annotation") -> None:
        super().__init__(folder, proxy)
        self._definitions = definitions("argocd-manifest")
        self._tracking, self._cache_port = tracking, find_free_port()

    def run_argocd(self, *arguments: str | Path, check: bool = True) -> bool:
        """Run Argo CD's command line as its administrator, and return whether it succeeded."""
        command = [real.tool("argocd"), f"--config={self.folder / 'cli.yaml'}", *arguments]
        variables = {"HOME": str(self.folder), "PATH": real.search_path(), **self.variables}
        done = subprocess.run(command, env=variables, capture_output=True, text=True, timeout=PATIENCE, check=False)
        assert not (check and done.returncode), done.stdout + done.stderr
        return not done.returncode

    def register(self, name: str, spoke: Cluster) -> None:
        """Let Argo CD deploy to another cluster."""
        authority = base64.b64encode((spoke.folder / "apiserver.crt").read_bytes()).decode()
        config = {"bearerToken": spoke._tokens[ADMIN], "tlsClientConfig": {"caData": authority}}
        metadata = {"name": name, "namespace": "argocd", "labels": {"argocd.argoproj.io/secret-type": "cluster"}}
        data = {"name": name, "server": spoke.url, "config": json.dumps(config)}
        self.apply([{"apiVersion": "v1", "kind": "Secret", "metadata": metadata, "stringData": data}])
        wait_until(f"Argo CD has the cluster {name}", lambda: self.run_argocd("cluster", "get", name, check=False))

    def clear(self) -> None:
        """Also empty the cache, because the next situation has another repository at the same address."""
        super().clear()
        with socket.create_connection(("127.0.0.1", self._cache_port)) as connection:
            connection.sendall(b"FLUSHALL\r\n")
            assert connection.recv(16) == b"+OK\r\n"

    def _start_delivery(self) -> None:
        self._configure()
        self._run("valkey-server", "--bind", "127.0.0.1", "--port", str(self._cache_port), "--save", "")
        repository_port, api_port, health_port = find_free_port(), find_free_port(), find_free_port()
        cache, repositories = f"--redis=127.0.0.1:{self._cache_port}", f"127.0.0.1:{repository_port}"
        loopback = "--address=127.0.0.1", "--metrics-address=127.0.0.1"
        peers = cache, f"--repo-server={repositories}", "--repo-server-plaintext"
        self._run_part(
            "repo-server",
            *(cache, *loopback, f"--port={repository_port}", f"--metrics-port={find_free_port()}"),
            *("--disable-tls", "--client-ca-path="),
        )
        _wait_for_port(repository_port)
        self._run_part("server", *peers, *loopback, f"--port={api_port}", f"--metrics-port={health_port}", "--insecure")
        _wait_for_port(api_port)  # it writes the key that the controllers need
        self._run_part("application-controller", *peers, f"--metrics-port={find_free_port()}")
        self._run_part(
            "applicationset-controller",
            *(f"--argocd-repo-server={repositories}", "--repo-server-plaintext"),
            *("--metrics-addr=0", "--probe-addr=0", f"--webhook-addr=127.0.0.1:{find_free_port()}"),
        )
        secret = self.ask("GET", "/api/v1/namespaces/argocd/secrets/argocd-initial-admin-secret")
        account = "--username=admin", f"--password={base64.b64decode(secret['data']['password']).decode()}"
        login = "login", f"127.0.0.1:{api_port}", "--plaintext", "--skip-test-tls", *account
        wait_until(f"Argo CD runs (logs: {self.folder})", lambda: self.run_argocd(*login, check=False))

    def _configure(self) -> None:
        """Apply the settings of Argo CD's manifest, and the project `default`."""
        for text in (real.folder("argocd-manifest") / "core-install.yaml").read_text().split("\n---\n"):
            if "\nkind: ConfigMap\n" in text or "\nkind: Secret\n" in text:
                manifest = yaml.safe_load(text)
                manifest["metadata"]["namespace"] = "argocd"
                if manifest["metadata"]["name"] == "argocd-cm":
                    manifest["data"]["application.resourceTrackingMethod"] = self._tracking
                self.apply([manifest])
        spec = {"sourceRepos": ["*"], "destinations": [{"server": "*", "namespace": "*"}]}
        metadata = {"name": "default", "namespace": "argocd"}
        self.apply([{"apiVersion": ARGO, "kind": "AppProject", "metadata": metadata, "spec": spec}])
        server = {"server": self.url, "certificate-authority": str(self._session.verify)}
        kubeconfig(self.folder / "argocd.kubeconfig", CONTEXT, {"token": self._tokens[ADMIN]}, server, "argocd")

    def _run_part(self, name: str, *options: str) -> None:
        self._run(
            "argocd",
            *options,
            ARGOCD_BINARY_NAME=f"argocd-{name}",
            ARGOCD_FAKE_IN_CLUSTER="true",  # the destination https://kubernetes.default.svc is then the kubeconfig's
            ARGOCD_GPG_ENABLED="false",
            ARGOCD_ASK_PASS_SOCK=str(self.folder / "askpass"),
            **dict.fromkeys(("ARGOCD_TLS_DATA_PATH", "ARGOCD_SSH_DATA_PATH", "TMPDIR"), str(self.folder)),
            ARGOCD_PLUGINSOCKFILEPATH=str(self.folder),
            KUBECONFIG=str(self.folder / "argocd.kubeconfig"),
            PATH=real.search_path(),
            **self.variables,
        )


def _wait_for_port(port: int) -> None:
    wait_until(f"port {port} is open", lambda: socket.create_connection(("127.0.0.1", port)).close() is None)
