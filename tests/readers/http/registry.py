"""An image registry for tests of the HTTP client, because it differs from GitHub.

It requires tokens from another host, returns lists in pages, and redirects to another host for blobs (OCI Distribution
Specification; Distribution, "Token Authentication Specification").
"""

import hashlib
import json
import re
import threading
import time
from http.server import BaseHTTPRequestHandler
from urllib.parse import parse_qsl, urlsplit

from auditor.readers.http import authentication
from auditor.readers.http.client import Client, Server
from auditor.readers.http.response_store import ResponseStore
from auditor.readers.http.transport import HttpTransport
from tests.servers.github.wire import Answer, listen

USER, PASSWORD = "auditor", "correct-horse"
TAGS = "/v2/my-org/app/tags/list"
BLOB = b"layer" * 100
HANG_UP = Answer(0, {}, b"")
"""In `ordered`: close the connection without a response."""


class Registry:
    """A registry, a token server and a storage server on this machine.

    - `log`: (method, path, Authorization) of each request
    - `ordered`: responses to return first, whatever the request
    - `tags`: the tags of the repository
    """

    def __init__(self) -> None:
        self.tags = ["v1", "v2", "v3", "v4", "v5"]
        self.log: list[tuple[str, str, str]] = []
        self.ordered: list[Answer] = []
        self.slow = 0.0
        self.concurrent = self.most_concurrent = 0
        self._lock = threading.Lock()
        self._servers = [listen(self._registry), listen(self._tokens), listen(self._storage)]
        self.url, self.realm, self.storage = (f"http://127.0.0.1:{server.server_port}" for server in self._servers)
        for server in self._servers:
            threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()

    def close(self) -> None:
        for server in self._servers:
            server.shutdown()
            server.server_close()

    def asked(self, host: str) -> list[str]:
        """Return the requested paths of one host in their order."""
        return [path.removeprefix(host) for _, path, _ in self.log if path.startswith(host)]

    def _enter(self, handler: BaseHTTPRequestHandler, host: str) -> str:
        authorization = handler.headers.get("Authorization", "")
        handler.rfile.read(int(handler.headers.get("Content-Length", 0)))
        with self._lock:
            self.log.append((handler.command, host + handler.path, authorization))
        return authorization

    def _registry(self, handler: BaseHTTPRequestHandler) -> Answer:
        authorization = self._enter(handler, self.url)
        with self._lock:
            self.concurrent += 1
            self.most_concurrent = max(self.most_concurrent, self.concurrent)
            ordered = self.ordered.pop(0) if self.ordered else None
        time.sleep(self.slow)
        with self._lock:
            self.concurrent -= 1
        if ordered is HANG_UP:
            raise ConnectionAbortedError
        if ordered is not None:
            return ordered
        name = re.match("/v2/(.+)/(?:tags|blobs)/", handler.path)[1]
        if authorization != f"Bearer {_token(name)}":
            said = f'Bearer realm="{self.realm}/token",service="registry",scope="repository:{name}:pull"'
            return _json({"errors": [{"code": "UNAUTHORIZED"}]}, 401, {"WWW-Authenticate": said})
        if "/blobs/" in handler.path:
            return Answer(307, {"Location": f"{self.storage}/signed?by=registry"}, b"")
        return self._list(name, dict(parse_qsl(urlsplit(handler.path).query)))

    def _list(self, name: str, query: dict[str, str]) -> Answer:
        size, last = int(query.get("n", 100)), query.get("last", "")
        left = [tag for tag in self.tags if tag > last]
        more = {"Link": f'</v2/{name}/tags/list?last={left[size - 1]}&n={size}>; rel="next"'} if left[size:] else {}
        return _json({"name": name, "tags": left[:size]}, headers=more)

    def _tokens(self, handler: BaseHTTPRequestHandler) -> Answer:
        if self._enter(handler, self.realm) != authentication.basic(USER, PASSWORD):
            return _json({"details": "incorrect username or password"}, 401)
        scope = dict(parse_qsl(urlsplit(handler.path).query))["scope"]
        return _json({"token": _token(scope.split(":")[1]), "expires_in": 300})

    def _storage(self, handler: BaseHTTPRequestHandler) -> Answer:
        self._enter(handler, self.storage)
        return Answer(200, {}, BLOB)


class Exchange:
    """Exchanges a password for a token for each repository, like the registry collector."""

    name = ""

    def __init__(self, password: str = PASSWORD) -> None:
        self.recipient = authentication.Recipient()
        self.audience = f"{USER}:{password}"
        self._login = authentication.basic(USER, password)
        self._tokens: dict[str, str] = {}

    def authorization(self, path: str) -> str:
        return self._tokens.get(_repository(path), "")

    def renew(self, path: str, challenge: str) -> bool:
        said = dict(re.findall(r'(\w+)="([^"]*)"', challenge))
        realm = urlsplit(said["realm"])
        login = authentication.FixedHeader(self._login, recipient=authentication.Recipient(said["realm"]))
        transport = HttpTransport(f"{realm.scheme}://{realm.netloc}", login)
        got = transport.send("GET", f"{realm.path}?service={said['service']}&scope={said['scope']}", {})
        if got.status != 200:
            return False
        self._tokens[_repository(path)] = f"Bearer {json.loads(got.body)['token']}"
        return True


def token_for(registry: Registry) -> authentication.FixedHeader:
    return authentication.FixedHeader("Bearer secret-token", "REGISTRY_TOKEN", authentication.Recipient(registry.url))


def client(registry: Registry, folder, login=None, **settings) -> Client:
    """Return a client with the settings of a collector."""
    login = login or Exchange()
    if isinstance(login, Exchange):
        login.recipient = authentication.Recipient(registry.url)
    server = Server(registry.url, "the registry", option="sources.registry.url")
    return Client(server, login, ResponseStore(folder, **settings), lambda: HttpTransport(registry.url, login))


def _repository(path: str) -> str:
    return "/".join(path.split("/")[2:4])


def _token(name: str) -> str:
    return hashlib.sha256(name.encode()).hexdigest()


def _json(body: object, status: int = 200, headers: dict[str, str] | None = None) -> Answer:
    return Answer(status, {"Content-Type": "application/json", **(headers or {})}, json.dumps(body).encode())
