"""Follow redirects without sending credentials to other hosts."""

from collections.abc import Mapping
from typing import Any, Protocol
from urllib.parse import urljoin

from auditor.readers.http.address import path_on_server
from auditor.readers.http.errors import TransportError
from auditor.readers.http.response_store import Response

MAX_REDIRECTS = 5
TO_CONTENT = frozenset({302, 303, 307, 308})
"""Status codes of redirects to immutable content."""
TO_SAME_RESOURCE = frozenset({301, 302, 307, 308})
"""Status codes of redirects to another URL of a resource. 303 leads to another resource."""


class _Transport(Protocol):
    def send(self, method: str, path: str, headers: Mapping[str, str], body: Any = None) -> Response: ...


def follow_redirects(
    response: Response,
    server: str,
    path: str,
    transport: _Transport,
    headers: Mapping[str, str],
    statuses: frozenset[int],
) -> Response:
    """Return the response at the end of the redirects that begin with the response for a path on a server.

    `transport` sends credentials. It is used only if a redirect stays within the API of the server. Raises
    TransportError.
    """
    address = server + path
    for _ in range(MAX_REDIRECTS):
        location = response.headers.get("location", "")
        if response.status not in statuses or not location:
            return response
        address = urljoin(address, location)
        target = path_on_server(address, server)
        if target and target.split("/")[1] == path.split("/")[1]:
            response = transport.send("GET", target, headers)
        elif address.startswith("https://") or server.startswith("http://"):
            from auditor.readers.http.transport import download  # slow to import, and rarely needed

            response = download(address, headers)
        else:
            raise TransportError("the redirect leads to an address without encryption")
    raise TransportError("it redirects too many times")
