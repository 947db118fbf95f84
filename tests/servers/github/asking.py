"""A client that neither follows redirects nor repeats requests."""

import http.client
import json
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any
from urllib.parse import urlsplit

from tests.servers.github.compliant import ADMINISTRATOR
from tests.servers.github.server import GitHub


@dataclass
class Got:
    """A response."""

    status: int
    headers: Any
    data: bytes

    @property
    def body(self) -> Any:
        return json.loads(self.data)


def ask(
    github: GitHub, path: str, token: str | None = ADMINISTRATOR, *, url: str = "", body: Any = None, **headers: str
) -> Got:
    """Send a GET request, or a POST request with a body. Keyword arguments are headers, such as `If_None_Match=...`."""
    split = urlsplit((url or github.url) + path)
    connection = http.client.HTTPConnection(split.netloc, timeout=10)
    sent = {name.replace("_", "-"): value for name, value in headers.items()} | (
        {"Authorization": f"Bearer {token}"} if token else {}
    )
    data = None if body is None else json.dumps(body)
    connection.request("GET" if data is None else "POST", f"{split.path}?{split.query}".rstrip("?"), data, sent)
    answer = connection.getresponse()
    got = Got(answer.status, answer.headers, answer.read())
    connection.close()
    return got


def follow(github: GitHub, path: str, token: str = ADMINISTRATOR) -> Iterator[Any]:
    """Return the bodies of all pages by following the `next` links."""
    while path:
        got = ask(github, path, token)
        yield got.body
        link = got.headers.get("Link", "")
        path = link.partition(">")[0].partition(github.url)[2] if 'rel="next"' in link else ""


def query(github: GitHub, text: str, token: str = ADMINISTRATOR, **variables: Any) -> Any:
    """Return the body of a GraphQL response. Its status is 200 even for errors."""
    got = ask(
        github,
        "/api/graphql" if github.ghes else "/graphql",
        token,
        url=github.host,
        body={"query": text, "variables": variables},
    )
    assert got.status == 200, got.data
    return got.body
