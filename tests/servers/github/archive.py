"""Serve archives of repositories from a separate host, like GitHub's codeload: it requires no token, because the URL is
signed."""

import gzip
import io
import tarfile
from http.server import BaseHTTPRequestHandler
from typing import TYPE_CHECKING, Any
from urllib.parse import quote

from tests.servers.github.access import Call, Refused, need
from tests.servers.github.rest import REPO, route, tip
from tests.servers.github.wire import Answer, Request, spoiled
from tests.servers.github.world import Repository

if TYPE_CHECKING:
    from tests.servers.github.server import GitHub


def packed(made: Repository, sha: str) -> bytes:
    """Return a tar.gz archive with one top-level folder, OWNER-NAME-SHA7."""
    held = io.BytesIO()
    with tarfile.open(fileobj=held, mode="w") as tar:
        for path, data in made.commits[sha].files.items():
            entry = tarfile.TarInfo(f"{made.owner}-{made.name}-{sha[:7]}/{path}")
            entry.size = len(data)
            tar.addfile(entry, io.BytesIO(data))
    return gzip.compress(held.getvalue(), 1, mtime=0)


class Archives:
    """The host for archives."""

    def __init__(self, github: GitHub) -> None:
        self.github = github

    def answer(self, handler: BaseHTTPRequestHandler) -> Answer:
        fault = self.github.fault(handler.path.partition("?")[0])
        entry = Request(handler.command, handler.path, "Authorization" in handler.headers)
        self.github.log.append(entry)
        entry.status, body = (
            (fault.status, b"") if fault.status else (302, b"") if fault.redirect else self._answer(handler)
        )
        headers = {
            "Content-Type": "application/x-gzip",
            **fault.headers,
            **({"Location": fault.redirect} if fault.redirect else {}),
        }
        return spoiled(fault, Answer(entry.status, headers, body if fault.body is None else fault.body))

    def _answer(self, handler: BaseHTTPRequestHandler) -> tuple[int, bytes]:
        _, owner, name, _, sha, *_ = [*handler.path.partition("?")[0].split("/"), "", "", "", ""]
        made = self.github.world.repositories.get(f"{owner}/{name}")
        if "Authorization" in handler.headers:
            return 400, b"a token was sent to another host"
        if made is None or sha not in made.commits or not handler.path.endswith("?token=signed"):
            return 404, b"404: Not Found"
        return 200, packed(made, sha)


@route(f"GET {REPO}/tarball/{{ref}}")
def _tarball(call: Call) -> Any:
    made = call.repository()
    need(call, made, "contents")
    sha = tip(call, made, call.names["ref"]).sha
    raise Refused(
        302, "Found", {"Location": f"{call.archives}/{quote(made.full_name)}/legacy.tar.gz/{sha}?token=signed"}
    )
