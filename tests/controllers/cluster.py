"""A cluster with the real Kyverno, Argo Rollouts, Prometheus and a registry, as processes on free loopback ports."""

from contextlib import ExitStack
from pathlib import Path
from typing import Any, Self

import yaml

from tests import real
from tests.cluster.server import ADMIN, Cluster, Refused, find_free_port
from tests.controllers.kubelet import Kubelet
from tests.controllers.serving import serve
from tests.controllers.sigstore import server as sigstore
from tests.controllers.waiting import wait_until
from tests.readers.oci import real_registry

REGISTRY = "registry.localhost"
"""The registry in image names. `auditor` does not count a push to 127.0.0.1 as a release. With this suffix, clients
fall back to HTTP, and the registry receives their requests as their proxy."""
_KYVERNO = "kyverno-admission-controller"
_WEBHOOKS = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations"


class ReleaseCluster(Cluster):
    """`proxy`: variables that keep all requests on loopback. `blocked_requests`: other hosts that HTTPS requests named."""

    service_addresses = "127.0.1.0/24"  # so that Kyverno can listen on the address of its Service
    controllers = ("deployment", "replicaset", "serviceaccount", "clusterrole-aggregation")
    controller_options: tuple[str, ...] = ()

    def __init__(self, folder: Path) -> None:
        super().__init__(folder)
        self._definitions = {
            name: text for name, text in self._definitions.items() if name.endswith(("kyverno.io", "argoproj.io"))
        }
        self._servers = ExitStack()
        self.blocked_requests: list[str] = []
        self.prometheus = f"127.0.0.1:{find_free_port()}"
        self.kubelet = Kubelet(self, self.prometheus)

    def __enter__(self) -> Self:
        try:
            proxy = self._servers.enter_context(serve(self._block))
            self.registry = self._servers.enter_context(real_registry.running(self.folder))
            self.sigstore = self._servers.enter_context(sigstore.running(self.folder / "sigstore"))
            self.proxy = {
                "HTTP_PROXY": f"http://{self.registry}",
                "HTTPS_PROXY": f"http://{proxy}",
                "NO_PROXY": "127.0.0.1",
            }
            self._start_prometheus()
            super().__enter__()
            self._servers.enter_context(self.kubelet.running())
            self.admin_config = self.kubeconfig(ADMIN)
            self._start_controllers()
            self._start_kyverno(*self._install_kyverno())
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        super().__exit__()
        self._servers.close()

    def list_objects(self, namespace: str, plural: str) -> list[dict[str, Any]]:
        """Return Pods, or objects of Argo Rollouts."""
        api = "api/v1" if plural == "pods" else "apis/argoproj.io/v1alpha1"
        return self.ask("GET", f"/{api}/namespaces/{namespace}/{plural}")["items"]

    def find_rejection(self, namespace: str, image: str) -> str:
        """Return the error of a dry run that creates a Pod, "" if the Pod is admitted."""
        pod = {"metadata": {"name": "test"}, "spec": {"containers": [{"name": "test", "image": image}]}}
        try:
            self.ask("POST", f"/api/v1/namespaces/{namespace}/pods?dryRun=All", pod)
        except Refused as error:
            return str(error)
        return ""

    def _block(self, target: str) -> tuple[int, str]:
        if target != f"{REGISTRY}:443":
            self.blocked_requests.append(target)
        return 403, "This test is offline."

    def _start_prometheus(self) -> None:
        target = self._servers.enter_context(serve(lambda _: (200, self.kubelet.format_metrics())))
        job = {"job_name": "pods", "scrape_interval": "500ms", "static_configs": [{"targets": [target]}]}
        (self.folder / "prometheus.yml").write_text(yaml.safe_dump({"scrape_configs": [job]}))
        self._run("prometheus", f"--web.listen-address={self.prometheus}", **self.proxy)

    def _start_controllers(self) -> None:
        options = f"--kubeconfig={self.admin_config}", "--leader-elect=false"
        self._run(
            "kube-controller-manager",
            *options,
            "--secure-port=0",
            "--use-service-account-credentials",
            f"--controllers={','.join(self.controllers)}",
            *self.controller_options,
        )
        self._start_delivery(*options)

    def _start_delivery(self, *options: str) -> None:
        """Start the controllers that release a new version."""
        without_servers = "--metricsPort=-1", "--healthzPort=-1"  # with a valid port, they listen on all interfaces
        self._run("rollouts-controller", *options, *without_servers, AWS_EC2_METADATA_DISABLED="true", **self.proxy)

    def _install_kyverno(self) -> tuple[str, int]:
        """Apply Kyverno's manifest, and return the address and port of its Service."""
        documents = (real.folder("kyverno-manifest") / "install.yaml").read_text().split("\n---\n")
        for text in documents:
            is_defined = any(f"\n  name: {name}\n" in text for name in self._definitions)
            if not is_defined and (manifest := yaml.load(text, yaml.CSafeLoader)):
                self.apply([manifest])
        account = f"/api/v1/namespaces/kyverno/serviceaccounts/{_KYVERNO}/token"
        self._tokens[_KYVERNO] = self.ask("POST", account, {"spec": {}})["status"]["token"]
        wait_until("Kyverno has its roles", lambda: self._allowed(_KYVERNO, "/apis/kyverno.io/v1/clusterpolicies"))
        port = find_free_port()  # only root can listen on 443
        patch = [{"op": "replace", "path": "/spec/ports/0/port", "value": port}]
        service = self.ask("PATCH", "/api/v1/namespaces/kyverno/services/kyverno-svc", patch, sort="json-patch+json")
        return service["spec"]["clusterIP"], port

    def _start_kyverno(self, address: str, port: int) -> None:
        """Start Kyverno without the arguments of its Deployment, which enable the credential helpers of clouds."""
        self._run(
            "kyverno-admission",
            f"--kubeconfig={self.kubeconfig(_KYVERNO)}",
            f"--webhookServerHost={address}",
            f"--webhookServerPort={port}",
            f"--servicePort={port}",
            "--caSecretName=kyverno-svc.kyverno.svc.kyverno-tls-ca",
            "--tlsSecretName=kyverno-svc.kyverno.svc.kyverno-tls-pair",
            "--backgroundServiceAccountName=system:serviceaccount:kyverno:kyverno-background-controller",
            "--reportsServiceAccountName=system:serviceaccount:kyverno:kyverno-reports-controller",
            "--registryCredentialHelpers=",
            "--enableTuf=true",
            f"--tufMirror={self.sigstore.mirror}",
            f"--tufRoot={self.sigstore.mirror_root}",
            "--enableTracing=false",
            "--disableMetrics",
            "--metricsHost=127.0.0.1",  # it listens even without metrics
            "--metricsPort=0",
            "--controllerRuntimeMetricsAddress=0",
            "--admissionReports=false",
            "--disableLogColor",
            KYVERNO_NAMESPACE="kyverno",
            KYVERNO_DEPLOYMENT=_KYVERNO,
            KYVERNO_SERVICEACCOUNT_NAME=_KYVERNO,
            KYVERNO_POD_NAME=_KYVERNO,
            KYVERNO_ROLE_NAME="kyverno:admission-controller",
            INIT_CONFIG="kyverno",
            METRICS_CONFIG="kyverno-metrics",
            **self.proxy,
        )
        paths = [f"{_WEBHOOKS}/kyverno-{name}-validating-webhook-cfg" for name in ("policy", "resource")]
        paths.append("/apis/coordination.k8s.io/v1/namespaces/kyverno/leases/kyverno-health")
        wait_until(f"Kyverno runs (logs: {self.folder})", lambda: all(self.ask("GET", path) for path in paths))
