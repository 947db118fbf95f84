"""A GitHub on a free port of this machine, over one world of plain records that a test may change at any time.

    world = compliant.world()                                   # the demo organisation; history.py has what people do, world.py the records
    with GitHub(world, limit=5000) as github:                   # ghes="3.19.1": as Enterprise Server; checked=False: faster, for measuring
        run(api_url=github.url, token=compliant.AUDITOR)        # ADMINISTRATOR sees everything, READER little
        github.order("/repos/*", status=502, times=1)           # what goes wrong: wire.Fault
        assert github.spent() <= 18                             # github.log has each request: path, whether it carried the token, status, cost

What would GitHub let an actor do? gate.py decides, attacks.py tries every way to get unreviewed code in, generated.py
makes worlds to try it on.
"""

import hashlib
import json
import threading
import time
from collections.abc import Iterator
from fnmatch import fnmatchcase
from http.server import BaseHTTPRequestHandler
from types import TracebackType
from typing import Any, Self
from urllib.parse import parse_qsl, unquote, urlencode, urlsplit

from tests.servers import naming
from tests.servers.github import (
    archive,
    changes,
    checks,
    deployments,
    environments,
    owners,
    queries,
    received,
    releases,
    rest,
    rulesets,
    settings,
    shapes,
    writes,
)
from tests.servers.github.access import Call, Refused
from tests.servers.github.wire import SECONDARY, Answer, Fault, Quota, Request, listen, read_body, spoiled
from tests.servers.github.world import Token, World

ADDED = (changes, checks, deployments, environments, owners, received, releases, rulesets, settings, writes)
"""Modules that register their routes when they are imported."""


class GitHub:
    """A fake GitHub server.

    - `ghes`: version of GitHub Enterprise Server, which has the paths /api/v3 and /api/graphql.
    - `checked`: whether to validate responses with GitHub's own description.
    - `limit`: the number of requests and GraphQL points of each user and App; it is reset after `reset` seconds.
    - `entries`: queries for more entries are aborted.
    """

    def __init__(
        self,
        world: World,
        *,
        ghes: str = "",
        checked: bool = True,
        limit: int = 5000,
        reset: int = 3600,
        entries: int = 500_000,
    ) -> None:
        self.world, self.ghes, self.checked = world, ghes, checked
        self.limit, self.reset, self.entries = limit, reset, entries
        self.log: list[Request] = []
        self.faults: list[Fault] = []
        self.quotas: dict[tuple[str, str], Quota] = {}
        self._allowance: int | None = None
        self._refill = 0
        self.concurrent = self.most_concurrent = 0
        self.lock = threading.Lock()
        self.defects: list[Exception] = []
        """What went wrong in the fake itself; the first is raised at the end."""
        self._seen: set[tuple[str, str]] = set()
        self._server = listen(self.answer)
        self.archives = archive.Archives(self)
        self._archives = listen(self.archives.answer)

    @property
    def host(self) -> str:
        return f"http://127.0.0.1:{self._server.server_port}"

    @property
    def url(self) -> str:
        """Return the root of the REST API."""
        return f"{self.host}/api/v3" if self.ghes else self.host

    @property
    def archive_url(self) -> str:
        return f"http://127.0.0.1:{self._archives.server_port}"

    def __enter__(self) -> Self:
        for server in (self._server, self._archives):
            threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.02}, daemon=True).start()
        self._named_url = self.url  # a test can turn this into an Enterprise Server later
        naming.add_server("GITHUB_API_URL", self._named_url)
        return self

    def __exit__(
        self, kind: type[BaseException] | None, value: BaseException | None, trace: TracebackType | None
    ) -> None:
        naming.remove_server("GITHUB_API_URL", self._named_url)
        for server in (self._server, self._archives):
            server.shutdown()
            server.server_close()
        if self.defects and value is None:
            raise self.defects[0]

    def order(self, path: str, **what: Any) -> Fault:
        """Add an error. `path`: a glob for the path below the root of the API, without the query; for archives, such as
        `*/legacy.tar.gz/*`."""
        self.faults.append(Fault(path, **what))
        return self.faults[-1]

    def exhaust(self, after: int = 0, *, reset: int = 0) -> None:
        """Reach the primary rate limit of REST and GraphQL after `after` more requests.

        It ends with `refill`, or at `reset`, in seconds since 1970 (default: as for `limit`).
        """
        self._allowance, self._refill = after, reset or int(time.time()) + self.reset

    def refill(self) -> None:
        """End the rate limit."""
        self._allowance = None
        self.quotas.clear()

    def spent(self) -> int:
        """What all requests took from the quotas."""
        return sum(one.cost for one in self.log)

    def answer(self, handler: BaseHTTPRequestHandler) -> Answer:
        """Process a request: error, token, quota, endpoint, conditional request."""
        split = urlsplit(handler.path)
        entry = Request(handler.command, handler.path, "Authorization" in handler.headers)
        with self.lock:
            self.log.append(entry)
            self.concurrent += 1
            self.most_concurrent = max(self.most_concurrent, self.concurrent)
        try:
            path = (
                split.path.removeprefix("/api/v3" if split.path.startswith("/api/v3") else "/api")
                if self.ghes
                else split.path
            )
            answer = self._answer(handler, self._named(path), dict(parse_qsl(split.query)))
        except Exception as error:  # raised again where the test can see it
            self.defects.append(error)
            answer = Answer(500, {}, repr(error).encode())
        finally:
            with self.lock:
                self.concurrent -= 1
        entry.status, entry.cost = answer.status, answer.cost
        return answer

    def _answer(self, handler: BaseHTTPRequestHandler, path: str, query: dict[str, str]) -> Answer:
        fault = self.fault(path)
        secret = handler.headers.get("Authorization", "").partition(" ")[2]
        call = Call(
            self.world,
            None,
            {},
            query,
            accept=handler.headers.get("Accept", ""),
            secret=secret,
            endless=fault.endless,
            archives=self.archive_url,
        )
        sent = read_body(handler)
        headers = {
            "Content-Type": "application/json; charset=utf-8",
            "X-GitHub-Request-Id": "0:0:0:0:0",
            **({"X-GitHub-Enterprise-Version": self.ghes} if self.ghes else {}),
        }
        graphql = path.endswith("/graphql")
        quota, cost = self._quota(secret, "graphql" if graphql else "core"), 0
        try:
            if self.concurrent > 100:
                raise Refused(**SECONDARY)
            if fault.status or fault.redirect:
                raise Refused(
                    fault.status or 302,
                    fault.message,
                    {**fault.headers, **({"Location": fault.redirect} if fault.redirect else {})},
                )
            call.token = self._token(secret) if secret.count(".") != 2 else None
            call.body = json.loads(sent) if sent else None
            cost = 0 if path == "/rate_limit" else self._take(quota, graphql)
            if graphql:
                status, (body, points) = 200, self._query(call, quota)
                cost += self._correct(quota, points - 1)
                body |= {"errors": [*body.get("errors", []), *fault.errors]} if fault.errors else {}
            else:
                status, body = self._serve(handler, path, call, headers)
            body = body if fault.body is None else fault.body
        except Refused as refused:
            status, body = (
                refused.status,
                {
                    "message": refused.message,
                    "documentation_url": "https://docs.github.com/rest",
                    "status": str(refused.status),
                },
            )
            body = {"errors": [{"type": "RATE_LIMITED", "message": refused.message}]} if status == 200 else body
            headers |= refused.headers
        if call.token:
            classic, scopes = call.token.permissions is None, ", ".join(call.token.scopes)
            headers |= {"X-OAuth-Scopes": scopes} if classic else {"X-Accepted-GitHub-Permissions": call.accepted}
        data = body if isinstance(body, bytes) else json.dumps(body, separators=(",", ":")).encode()
        if status == 200 and handler.command == "GET":
            headers["ETag"] = f'W/"{hashlib.sha256(secret.encode() + data).hexdigest()}"'
            if handler.headers.get("If-None-Match") == headers["ETag"]:
                status, data, cost = 304, b"", cost + self._correct(quota, -cost)
                headers.pop("Link", None)  # the ETag covers only the body
        return spoiled(fault, Answer(status, headers | _limits(quota), data, cost))

    def _take(self, quota: Quota, graphql: bool) -> int:
        """Use one request or point, or raise an error if none is left."""
        with self.lock:
            if self._allowance is not None and time.time() >= self._refill:
                self._allowance = None
            if self._allowance == 0:
                quota.used, quota.reset = quota.limit, self._refill
            elif self._allowance:
                self._allowance -= 1
            if quota.used >= quota.limit:
                raise Refused(200 if graphql else 403, "API rate limit exceeded for user ID 1.")
            quota.used += 1
        return 1

    def _correct(self, quota: Quota, points: int) -> int:
        """Use the remaining points of the real cost."""
        with self.lock:
            quota.used += points
        return points

    def _query(self, call: Call, quota: Quota) -> tuple[Any, int]:
        if call.token is None:
            raise Refused(401, "This endpoint requires you to be authenticated.")
        body, cost = queries.answer(call, {"limit": quota.limit, "used": quota.used}, self.entries)
        return (
            json.loads(json.dumps(body).replace('"hasNextPage": false', '"hasNextPage": true'))
            if call.endless
            else body
        ), cost

    def _serve(
        self, handler: BaseHTTPRequestHandler, path: str, call: Call, headers: dict[str, str]
    ) -> tuple[int, Any]:
        if path == "/rate_limit":
            shown = {name: self._quota(call.secret, name).shown for name in ("core", "graphql", "search")}
            return 200, {"resources": shown, "rate": shown["core"]}
        if self.ghes and not handler.path.startswith("/api/"):
            raise Refused(404, "Not Found")
        self._moved(path, urlsplit(handler.path).query)
        found = rest.find(handler.command, path)
        if found is None:
            if path.split("/")[1] in ("repos", "orgs", "users", "app", "apps", "user"):
                raise NotImplementedError(f"the fake has no {handler.command} {path}")
            raise Refused(404, "Not Found")
        name, endpoint, names = found
        call.route = name
        call.names = {key: unquote(value) for key, value in names.items()}
        if error := shapes.find_request_error(name, call.body):
            raise Refused(422, f"Invalid request. {error}")
        body = endpoint(call)
        if body is None and handler.command in {"PUT", "DELETE"}:
            return 204, b""
        if not isinstance(body, bytes):
            body = self._checked(name, shapes.complete(name, body))
            if handler.headers.get("X-GitHub-Api-Version", "2022-11-28") >= "2026-03-10":
                body = _without(body, {"merge_commit_sha", "has_downloads", "use_squash_pr_title_as_default"})
        links = "".join(_links(call, self.url + self._numbered(path)))
        headers |= {"Link": links} if links else {}
        made = 202 if path.endswith("/sarifs") else 201
        return made if handler.command == "POST" else 200, body

    def _checked(self, name: str, body: Any) -> Any:
        if self.checked:
            key = (name, hashlib.sha256(json.dumps(body).encode()).hexdigest())
            if key not in self._seen:
                shapes.check(name, body)
                self._seen.add(key)
        return body

    def _numbered(self, path: str) -> str:
        """Convert a path to `/repositories/ID/...`, which GitHub uses in URLs of its responses."""
        parts = path.split("/")
        made = self.world.repositories.get("/".join(parts[2:4]))
        return "/".join(["", "repositories", str(made.id), *parts[4:]]) if parts[1] == "repos" and made else path

    def _named(self, path: str) -> str:
        """Convert `/repositories/ID/...` back to a path with the name."""
        parts = path.split("/")
        if parts[1] != "repositories":
            return path
        names = [one.full_name for one in self.world.repositories.values() if str(one.id) == parts[2]]
        return "/".join(["/repos", *(names or ["", ""]), *parts[3:]])

    def _moved(self, path: str, query: str) -> None:
        """Return 301 for a renamed or transferred repository."""
        parts = path.split("/")
        new = self.world.renamed.get("/".join(parts[2:4])) if parts[1] == "repos" else None
        if new:
            place = self._numbered("/".join(["/repos", new, *parts[4:]]))
            raise Refused(301, "Moved Permanently", {"Location": f"{self.url}{place}{'?' if query else ''}{query}"})

    def fault(self, path: str) -> Fault:
        """Return the error that was ordered for the path."""
        with self.lock:
            for one in self.faults:
                if fnmatchcase(path, one.path) and one.times != 0:
                    if one.after > 0:
                        one.after -= 1
                        continue
                    one.times = None if one.times is None else one.times - 1
                    return one
        return Fault(path)

    def _token(self, secret: str) -> Token | None:
        token = self.world.tokens.get(secret)
        if secret and (token is None or token.expired):
            raise Refused(401, "Bad credentials")
        return token

    def _quota(self, secret: str, name: str) -> Quota:
        """Return the quota of a token. All tokens of a user or of an installation share one."""
        token = self.world.tokens.get(secret)
        secret = secret if token is None else f"{token.user} {token.app}"
        with self.lock:
            held = self.quotas.get((secret, name))
            if held is None or time.time() >= held.reset:
                held = self.quotas[secret, name] = Quota(
                    self.limit if secret else 60, int(time.time()) + self.reset, name
                )
            return held


def _limits(quota: Quota) -> dict[str, str]:
    return {
        **{f"X-RateLimit-{name.title()}": str(value) for name, value in quota.shown.items()},
        "X-RateLimit-Resource": quota.resource,
    }


def _links(call: Call, url: str) -> Iterator[str]:
    """Return the Link header: `next`, and `last` if pages have numbers."""
    if call.cursors and call.cursors[0] < call.cursors[1]:
        yield f'<{url}?{urlencode({**call.query, "after": call.cursors[0]})}>; rel="next"'
    number = call.number("page", 1, 10**9)
    if call.pages and number < call.pages:
        yield (
            f'<{url}?{urlencode({**call.query, "page": number + 1})}>; rel="next", '
            f'<{url}?{urlencode({**call.query, "page": call.pages})}>; rel="last"'
        )


def _without(node: Any, names: set[str]) -> Any:
    if isinstance(node, list):
        return [_without(one, names) for one in node]
    return (
        {key: _without(value, names) for key, value in node.items() if key not in names}
        if isinstance(node, dict)
        else node
    )
