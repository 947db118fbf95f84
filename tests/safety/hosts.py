"""Servers on this machine that record what they receive, and the user's files with credentials for them."""

import base64
import json
import threading

from tests.servers.github.wire import Answer, listen, read_body

PASSWORD, CLUSTER_TOKEN = "invented-registry-Qx71", "invented-cluster-Lp20"
LOGIN = base64.b64encode(f"bo:{PASSWORD}".encode()).decode()


class Host:
    """Answers each request with `status`. With `asks_for_login`, it first demands a password, as a registry does."""

    def __init__(self, status=404, *, asks_for_login=False):
        self.requests = []
        """The path and the headers of each request, as one text."""
        self._status, self._asks_for_login = status, asks_for_login
        self._server = listen(self._answer)
        self.name = f"127.0.0.1:{self._server.server_port}"
        self.url = f"http://{self.name}"
        threading.Thread(target=self._server.serve_forever, kwargs={"poll_interval": 0.02}, daemon=True).start()

    def _answer(self, handler):
        read_body(handler)
        self.requests.append(f"{handler.path}\n{handler.headers}")
        if self._asks_for_login and "Authorization" not in handler.headers:
            return Answer(401, {"WWW-Authenticate": 'Basic realm="registry"'}, b"{}")
        return Answer(self._status, {"Content-Type": "application/json"}, b"{}")

    def has_received(self, text):
        return any(text in request for request in self.requests)

    def close(self):
        self._server.shutdown()
        self._server.server_close()


def write_docker_login(home, host):
    (home / ".docker").mkdir(exist_ok=True)
    (home / ".docker/config.json").write_text(json.dumps({"auths": {host.name: {"auth": LOGIN}}}))


def write_kubeconfig(path, cluster):
    """Write a kubeconfig with the context `prod`. Return the file that its login program creates."""
    mark, version = path.with_name(f"{path.name}-login"), "client.authentication.k8s.io/v1beta1"
    credential = json.dumps({"apiVersion": version, "kind": "ExecCredential", "status": {"token": CLUSTER_TOKEN}})
    program = {"apiVersion": version, "command": "/bin/sh", "args": ["-c", f"touch {mark}; echo '{credential}'"]}
    document = {
        "apiVersion": "v1",
        "kind": "Config",
        "current-context": "prod",
        "clusters": [{"name": "prod", "cluster": {"server": cluster.url}}],
        "users": [{"name": "bo", "user": {"exec": program}}],
        "contexts": [{"name": "prod", "context": {"cluster": "prod", "user": "bo"}}],
    }
    path.parent.mkdir(exist_ok=True)
    path.write_text(json.dumps(document))
    return mark
