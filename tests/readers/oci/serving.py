"""A registry on this machine that serves the images of a `Shelf` (writing.py), optionally with tokens and with
errors."""

import hashlib
import io
import json
import re
import threading
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qs, parse_qsl, urlsplit

from auditor.readers.http import authentication
from tests.readers.oci.writing import INDEX, Shelf, digest_of, encoded
from tests.servers.github.wire import Answer, listen

USER, PASSWORD = "auditor", "correct-horse"
IDENTITY = "identity-token-of-a-year"
_ASKED = re.compile(r"/v2/(.+)/(manifests|blobs|referrers)/([^/?]+)(?:\?.*)?")


class Served:
    """A registry server.

    - `shelves`: the repositories by name (`my-org/my-app`)
    - `private`: require a token
    - `moved`: redirect to another host for blobs
    - `faults`: text in a path -> response to return instead
    - `respond`: returns the response to each request, instead of the registry
    - `log`: (path, Authorization) of each request
    - `tokens`: the same for the token server
    - `grants_anonymous`: whether the token server also returns tokens without credentials
    """

    def __init__(self, *, private: bool = False, moved: bool = False) -> None:
        self.shelves: dict[str, Shelf] = {}
        self.private, self.moved = private, moved
        self.faults: dict[str, Callable[[], Answer]] = {}
        self.log: list[tuple[str, str]] = []
        self.tokens: list[tuple[str, str]] = []
        self.realm = ""
        self.grants_anonymous = False
        self.respond = self._registry
        self._servers = [listen(self._respond), listen(self._tokens), listen(self._storage)]
        self._uploads: dict[str, bytes] = {}
        _takes_more(self._servers[0])
        self.name, self.giver, self.storage = (f"127.0.0.1:{server.server_port}" for server in self._servers)
        for server in self._servers:
            threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()

    def shelf(self, name: str = "my-org/my-app", *, lists: bool = True) -> Shelf:
        self.shelves[name] = Shelf(f"{self.name}/{name}", lists=lists)
        return self.shelves[name]

    def close(self) -> None:
        for server in self._servers:
            server.shutdown()
            server.server_close()

    def asked(self) -> list[str]:
        """Return the requested paths since the last call."""
        found = [path for path, _ in self.log]
        self.log.clear()
        return found

    def _respond(self, handler: BaseHTTPRequestHandler) -> Answer:
        return self.respond(handler)

    def _registry(self, handler: BaseHTTPRequestHandler) -> Answer:
        sent = handler.headers.get("Authorization", "")
        self.log.append((handler.path, sent))
        for part, fault in self.faults.items():
            if part in handler.path:
                return fault()
        if handler.command in {"POST", "PUT", "PATCH"}:
            return self._taken(handler)
        if handler.path == "/v2/":
            return Answer(200, {}, b"{}")
        found = _ASKED.fullmatch(handler.path)
        name, what, reference = found.groups() if found else ("", "", "")
        if self.private and sent != f"Bearer {_token(name)}":
            realm = self.realm or f"http://{self.giver}/token"
            said = f'Bearer realm="{realm}",service="toy",scope="repository:{name}:pull,push"'
            return Answer(401, {"WWW-Authenticate": said}, b"{}")
        shelf = self.shelves.get(name)
        if shelf is None:
            return Answer(404, {}, b'{"errors":[{"code":"NAME_UNKNOWN"}]}')
        if what == "referrers":
            if not shelf.lists:
                return Answer(404, {}, b"404 page not found")
            listed = {"schemaVersion": 2, "mediaType": INDEX, "manifests": shelf.referring.get(reference)}
            return Answer(200, {"Content-Type": INDEX}, encoded(listed))
        if what == "blobs" and self.moved and reference in shelf.blobs:
            return Answer(307, {"Location": f"http://{self.storage}/{name}/{reference}?signed"}, b"")
        if what == "blobs":
            data, media_type = shelf.blobs.get(reference), "application/octet-stream"
        else:
            reference = shelf.tags.get(reference, reference)
            media_type, data = shelf.manifests.get(reference, ("", None))
        if data is None:
            return Answer(404, {}, b"{}")
        headers = {"Content-Type": media_type, "ETag": f'"{reference}"', "Docker-Content-Digest": reference}
        unchanged = handler.headers.get("If-None-Match") == headers["ETag"]
        return Answer(304, headers, b"") if unchanged else Answer(200, headers, data)

    def _taken(self, handler: BaseHTTPRequestHandler) -> Answer:
        """Store what a client pushes: blobs in one or two steps, then manifests, and what they refer to."""
        body = _body(handler)
        path, _, query = handler.path.partition("?")
        name, _, what = path.removeprefix("/v2/").partition("/blobs/uploads/")
        if handler.command == "PUT" and not what:
            name, _, reference = name.partition("/manifests/")
            return self.shelves[name].push(reference, handler.headers["Content-Type"], body)
        place = what or str(len(self._uploads))
        self._uploads[place] = self._uploads.get(place, b"") + body
        headers = {"Location": f"/v2/{name}/blobs/uploads/{place}", "Docker-Upload-UUID": place}
        if handler.command != "PUT":
            return Answer(202, headers | {"Range": f"0-{max(0, len(self._uploads[place]) - 1)}"}, b"")
        digest = dict(parse_qsl(query))["digest"]
        self.shelves[name].blobs[digest] = self._uploads[place]
        assert digest == digest_of(self._uploads[place])
        return Answer(201, {"Location": f"/v2/{name}/blobs/{digest}", "Docker-Content-Digest": digest}, b"")

    def _tokens(self, handler: BaseHTTPRequestHandler) -> Answer:
        sent = handler.headers.get("Authorization", "")
        body = handler.rfile.read(int(handler.headers.get("Content-Length", 0))).decode()
        self.tokens.append((handler.path, sent))
        form = {name: values[0] for name, values in parse_qs(body).items()}
        asked = form or dict(parse_qsl(urlsplit(handler.path).query))
        is_anonymous = self.grants_anonymous and not sent and not form
        is_member = sent == authentication.basic(USER, PASSWORD) or form.get("refresh_token") == IDENTITY
        if not is_anonymous and not is_member:
            return Answer(401, {}, b"{}")
        assert asked["scope"].endswith(":pull")  # nobody asks for more
        given = {"access_token" if form else "token": _token(asked["scope"].split(":")[1]), "expires_in": 300}
        return Answer(200, {}, json.dumps(given).encode())

    def _storage(self, handler: BaseHTTPRequestHandler) -> Answer:
        assert "Authorization" not in handler.headers
        name, _, digest = urlsplit(handler.path).path.strip("/").rpartition("/")
        return Answer(200, {}, self.shelves[name].blobs[digest])


def _takes_more(server: ThreadingHTTPServer) -> None:
    """Accept PUT and HEAD requests, too."""
    handler = server.RequestHandlerClass

    def do_HEAD(self: BaseHTTPRequestHandler) -> None:  # noqa: N802 - as the module has it
        writes, self.wfile = self.wfile, io.BytesIO()
        self.do_GET()  # type: ignore[attr-defined]
        head, end, _ = self.wfile.getvalue().partition(b"\r\n\r\n")
        self.wfile = writes
        self.wfile.write(head + end)

    handler.do_PUT, handler.do_HEAD = handler.do_GET, do_HEAD  # type: ignore[attr-defined]


def _body(handler: BaseHTTPRequestHandler) -> bytes:
    if "chunked" not in handler.headers.get("Transfer-Encoding", ""):
        return handler.rfile.read(int(handler.headers.get("Content-Length", 0)))
    found = b""
    while size := int(handler.rfile.readline(), 16):
        found += handler.rfile.read(size)
        handler.rfile.readline()
    handler.rfile.readline()
    return found


def _token(name: str) -> str:
    return hashlib.sha256(name.encode()).hexdigest()
