"""A real API server of Kubernetes with its etcd, on free ports of this machine, and the kinds of object that Kyverno,
Argo Rollouts, Flagger and Sigstore's policy-controller add. No controller runs: what one would make or say of an
object, a test applies."""

import contextlib
import json
import re
import socket
import subprocess
import tempfile
import time
from collections.abc import Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, Self

import requests
import yaml
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import rsa

from auditor.collectors import kubernetes
from tests import real

CONTEXT = "production"
"""What the cluster is called in each kubeconfig."""
ADMIN, READER, AUDITOR = "admin", "reader", "auditor"
PATIENCE = 120.0
_READS = [{"apiGroups": ["", "apps"], "resources": ["namespaces", "deployments"], "verbs": ["list"]}]
_DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
_NAME = re.compile(rb"\nkind: CustomResourceDefinition\n(?:.*\n)*?  name: (\S+)\n")
_RBAC = "rbac.authorization.k8s.io"
READER_ROLE = [
    {"apiVersion": f"{_RBAC}/v1", "kind": "ClusterRole", "metadata": {"name": READER}, "rules": _READS},
    {
        "apiVersion": f"{_RBAC}/v1",
        "kind": "ClusterRoleBinding",
        "metadata": {"name": READER},
        "roleRef": {"apiGroup": _RBAC, "kind": "ClusterRole", "name": READER},
        "subjects": [{"apiGroup": _RBAC, "kind": "User", "name": READER}],
    },
]


class Refused(Exception):
    """The server's answer to what it does not take."""


class Cluster:
    """Three may log in: an administrator, the account that `auditor init --kubernetes --with-secrets` prints, and one
    that may list namespaces and Deployments alone."""

    service_addresses = "10.0.0.0/24"

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self._definitions = definitions()
        self._processes: list[subprocess.Popen[bytes]] = []
        self._etcd, self._port = f"http://127.0.0.1:{find_free_port()}", find_free_port()
        self.url = f"https://127.0.0.1:{self._port}"
        self._tokens = {ADMIN: "of-admin", READER: "of-reader"}
        self._session = requests.Session()
        self._session.trust_env = False
        self._session.verify = str(folder / "apiserver.crt")
        self.began = now()
        self.applied: set[tuple[str, str, str]] = set()
        """What was applied since the start, as `called` names it."""
        self._places: dict[tuple[str, str], tuple[str, bool]] = {}

    def __enter__(self) -> Self:
        try:
            self._prepare()
            self._start_etcd()
            self.start()
            self._define()
            self.apply([*yaml.safe_load_all(kubernetes.grants(secrets=True)), *READER_ROLE])
            self.applied.clear()
            account = "/api/v1/namespaces/auditor/serviceaccounts/auditor/token"
            self._tokens[AUDITOR] = self.ask("POST", account, {"spec": {}})["status"]["token"]
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        while self._processes:
            _end(self._processes.pop())

    def ask(self, method: str, path: str, body: Any = None, *, user: str = ADMIN, sort: str = "json") -> Any:
        """What is answered, as a value. `body` is a value, or YAML as it stands. Raises Refused."""
        data = body if isinstance(body, bytes | None) else json.dumps(body)
        headers = {"Authorization": f"Bearer {self._tokens[user]}", "Content-Type": f"application/{sort}"}
        answer = self._session.request(method, self.url + path, data=data, headers=headers, timeout=PATIENCE)
        if not answer.ok:
            raise Refused(f"{answer.status_code} to {method} {path}: {answer.text[:2000]}")
        return answer.json()

    def apply(self, objects: Iterable[dict[str, Any]]) -> None:
        """As `kubectl apply --server-side`, and the status of an object as its controller sets it. One that has
        nothing but a status is there already."""
        for manifest in objects:
            self.applied.add(called(manifest))
            place = f"{self._place(manifest)}?fieldManager=tests&force=true&fieldValidation=Strict"
            if manifest.keys() - {"apiVersion", "kind", "metadata", "status"} or "status" not in manifest:
                self.ask("PATCH", place, {k: v for k, v in manifest.items() if k != "status"}, sort="apply-patch+yaml")
            if "status" in manifest:
                told = {key: manifest[key] for key in ("apiVersion", "kind", "status")}
                told["metadata"] = {k: v for k, v in manifest["metadata"].items() if k in {"name", "namespace"}}
                self.ask("PATCH", place.replace("?", "/status?"), told, sort="apply-patch+yaml")

    @contextlib.contextmanager
    def having(self, *objects: dict[str, Any]) -> Iterator[None]:
        """The cluster while it has these objects too."""
        try:
            self.apply(objects)
            yield
        finally:
            for manifest in reversed(objects):
                self.applied.discard(called(manifest))
                with contextlib.suppress(Refused):
                    self.ask("DELETE", self._place(manifest))

    @contextlib.contextmanager
    def unbound(self, binding: dict[str, Any], user: str, path: str) -> Iterator[None]:
        """The cluster without a binding that lets a user read a path. A change takes a moment."""
        self.ask("DELETE", self._place(binding))
        try:
            self._until(f"refuses {path}", lambda: not self._allowed(user, path))
            yield
        finally:
            self.apply([binding])
            self.applied.discard(called(binding))
            self._until(f"shows {path}", lambda: self._allowed(user, path))

    def _allowed(self, user: str, path: str) -> bool:
        try:
            self.ask("GET", path, user=user)
        except Refused as refused:
            if "403" not in str(refused):
                raise
            return False
        return True

    def kubeconfig(self, user: str) -> Path:
        """A file by which somebody logs in."""
        at = {"server": self.url, "certificate-authority": str(self._session.verify)}
        return kubeconfig(self.folder / f"{user}.kubeconfig", CONTEXT, {"token": self._tokens[user]}, at)

    @contextlib.contextmanager
    def without(self, kind: str) -> Iterator[None]:
        """The cluster while it does not know a kind of object (`rollouts.argoproj.io`). Its objects are lost."""
        self.ask("DELETE", f"{_DEFINITIONS}/{kind}")
        self._until(f"has no {kind}", lambda: kind not in self._served())
        try:
            yield
        finally:
            self.ask("POST", _DEFINITIONS, self._definitions[kind], sort="yaml")
            self._until(f"has {kind}", lambda: kind in self._served())

    def stop(self) -> None:
        """Ends the API server at once, as a crash would."""
        _end(self._processes.pop())

    def start(self) -> None:
        """Starts it again, with all that it had."""
        self._run(
            "kube-apiserver",
            f"--etcd-servers={self._etcd}",
            "--bind-address=127.0.0.1",
            "--advertise-address=127.0.0.1",
            f"--secure-port={self._port}",
            f"--cert-dir={self.folder}",
            f"--token-auth-file={self.folder / 'tokens.csv'}",
            "--authorization-mode=RBAC",
            f"--service-cluster-ip-range={self.service_addresses}",
            "--service-account-issuer=https://kubernetes.default.svc",
            f"--service-account-key-file={self.folder / 'accounts.key'}",
            f"--service-account-signing-key-file={self.folder / 'accounts.key'}",
            "--endpoint-reconciler-type=none",
            "--disable-admission-plugins=ServiceAccount",
        )
        self._until("answers", lambda: self._session.get(f"{self.url}/readyz", timeout=5).ok)

    def _prepare(self) -> None:
        key = rsa.generate_private_key(public_exponent=65537, key_size=2048)
        private = key.private_bytes(
            serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
        )
        (self.folder / "accounts.key").write_bytes(private)
        (self.folder / "tokens.csv").write_text(f"of-admin,{ADMIN},1,system:masters\nof-reader,{READER},2\n")

    def _start_etcd(self) -> None:
        peers = f"http://127.0.0.1:{find_free_port()}"
        self._run(
            "etcd",
            f"--data-dir={self.folder / 'etcd'}",
            f"--listen-client-urls={self._etcd}",
            f"--advertise-client-urls={self._etcd}",
            f"--listen-peer-urls={peers}",
            f"--initial-advertise-peer-urls={peers}",
            f"--initial-cluster=default={peers}",
            "--unsafe-no-fsync",
        )

    def _run(self, name: str, *options: str, **variables: str) -> None:
        with (self.folder / f"{name}.log").open("ab") as log:
            command = [real.tool(name), *options]
            environment = {"HOME": str(self.folder), **variables}
            environment["GOGC"] = "400"  # half of the time would go into collecting garbage
            self._processes.append(
                subprocess.Popen(
                    command, cwd=self.folder, env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log
                )
            )

    def _until(self, what: str, holds: Any) -> None:
        begun = time.monotonic()
        while time.monotonic() - begun < PATIENCE and self._processes[-1].poll() is None:
            with contextlib.suppress(requests.RequestException, OSError, Refused):
                if holds():
                    return
            time.sleep(0.05)
        said = (self.folder / "kube-apiserver.log").read_text(errors="replace")[-2000:]
        raise AssertionError(f"not so within {PATIENCE:.0f} s: the API server {what}\n{said}")

    def _define(self) -> None:
        with ThreadPoolExecutor(4) as together:
            list(
                together.map(lambda text: self.ask("POST", _DEFINITIONS, text, sort="yaml"), self._definitions.values())
            )
        self._until("has every kind", lambda: self._served() >= self._definitions.keys())

    def _served(self) -> set[str]:
        """The kinds that products added and that can be asked for."""
        added = {kind.partition(".")[2] for kind in self._definitions}
        return {
            f"{resource['name']}.{group['name']}"
            for group in self.ask("GET", "/apis")["groups"]
            for version in (group["versions"] if group["name"] in added else ())
            for resource in self.ask("GET", f"/apis/{version['groupVersion']}")["resources"]
        }

    def _place(self, resource: dict[str, Any]) -> str:
        """The path of an object."""
        version, kind = resource["apiVersion"], resource["kind"]
        if (version, kind) not in self._places:
            start = f"/apis/{version}" if "/" in version else f"/api/{version}"
            for it in self.ask("GET", start)["resources"]:
                if "/" not in it["name"]:
                    self._places[version, it["kind"]] = f"{start}/NAMESPACE{it['name']}", it["namespaced"]
        place, inside = self._places[version, kind]
        namespace = f"namespaces/{resource['metadata'].get('namespace', 'default')}/" if inside else ""
        return f"{place.replace('NAMESPACE', namespace)}/{resource['metadata']['name']}"


def kubeconfig(path: Path, context: str, user: dict[str, Any], cluster: dict[str, Any], namespace: str = "") -> Path:
    """Written, with one context."""
    text = {
        "apiVersion": "v1",
        "kind": "Config",
        "current-context": context,
        "contexts": [{"name": context, "context": {"cluster": "c", "user": "u", "namespace": namespace}}],
        "clusters": [{"name": "c", "cluster": cluster}],
        "users": [{"name": "u", "user": user}],
    }
    path.write_text(yaml.safe_dump(text), encoding="utf-8")
    return path


def now() -> str:
    """As the server notes times."""
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())


def called(item: dict[str, Any]) -> tuple[str, str, str]:
    """Kind, namespace and name of an object."""
    return item["kind"], item["metadata"].get("namespace", ""), item["metadata"]["name"]


def definitions(name: str = "crds") -> dict[str, bytes]:
    """The kinds of object that products add (`rollouts.argoproj.io`), each as the YAML of its product. Without them
    the test is skipped, as without a program."""
    folder = real.folder(name)
    texts = (text for path in sorted(folder.glob("*.yaml")) for text in path.read_bytes().split(b"\n---\n"))
    return {found[1].decode(): text for text in texts if (found := _NAME.search(text))}


@contextlib.contextmanager
def running() -> Iterator[Cluster]:
    """Such a server, ended with all that it wrote."""
    with tempfile.TemporaryDirectory() as folder, Cluster(Path(folder)) as cluster:
        yield cluster


def find_free_port() -> int:
    with socket.socket() as free:
        free.bind(("127.0.0.1", 0))
        return int(free.getsockname()[1])


def _end(process: subprocess.Popen[bytes]) -> None:
    process.kill()
    process.wait()
