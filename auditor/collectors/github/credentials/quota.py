"""Track GitHub's two primary rate limits: requests for the REST API, and points for the GraphQL API."""

import contextlib
import threading
import time
from dataclasses import dataclass
from typing import Any

from auditor.readers.http.rate_limits import server_time
from auditor.readers.http.response_store import Response

REST, GRAPHQL = "core", "graphql"
"""GitHub's names of the limits."""


@dataclass(frozen=True)
class Cost:
    """An amount of both limits."""

    requests: float = 0
    points: float = 0

    def __add__(self, other: Cost) -> Cost:
        return Cost(self.requests + other.requests, self.points + other.points)

    def __mul__(self, factor: float) -> Cost:
        return Cost(self.requests * factor, self.points * factor)

    def __str__(self) -> str:
        return f"{self.requests:,.0f} requests and {self.points:,.0f} GraphQL points"

    def exceeds(self, other: Cost) -> bool:
        """Return whether one of the two amounts is larger."""
        return round(self.requests) > other.requests or round(self.points) > other.points


@dataclass(frozen=True)
class _Limit:
    size: int
    remaining: int
    window: int
    """When the limit resets, on the clock of the server."""
    reset: float
    """The same on the local clock."""


class Quota:
    """The limits of one user or installation, as the latest responses report them."""

    def __init__(self) -> None:
        self._limits: dict[str, _Limit] = {}
        self._lock = threading.Lock()

    def record(self, response: Response) -> Cost:
        """Record the limit in a response, and return what its request cost."""
        headers = response.headers
        resource, used = headers.get("x-ratelimit-resource", REST), 1
        with contextlib.suppress(KeyError, ValueError, OverflowError):
            values = {name: headers[f"x-ratelimit-{name}"] for name in ("limit", "remaining", "reset")}
            used = self._update(resource, values, server_time(headers))
        return Cost(points=used) if resource == GRAPHQL else Cost(requests=int(response.status != 304))

    def record_overview(self, overview: Any) -> None:
        """Record the response to `GET /rate_limit`, which is free."""
        for resource in (REST, GRAPHQL):
            with contextlib.suppress(LookupError, TypeError, ValueError, OverflowError):
                values = overview["resources"][resource]
                known = next(iter(self._limits.values()), None)
                self._update(resource, values, time.time() + (known.window - known.reset if known else 0))

    def _update(self, resource: str, values: dict[str, Any], now: float) -> int:
        """Return how much was used since the previous response. Responses can arrive in another order."""
        size, remaining, window = int(values["limit"]), int(values["remaining"]), int(values["reset"])
        reset = time.time() + min(max(window - now, 0), 86400)
        with self._lock:
            previous = self._limits.get(resource)
            before = previous.remaining if previous is not None and previous.window == window else remaining + 1
            self._limits[resource] = _Limit(size, min(before, remaining), window, reset)
        return max(0, before - remaining)

    @property
    def size(self) -> Cost | None:
        """Return the limits for one hour. None if the server reports none, as Enterprise Server does by default."""
        rest = self._limits.get(REST)
        return None if rest is None else Cost(rest.size, self._limits.get(GRAPHQL, rest).size)

    @property
    def left(self) -> Cost | None:
        """Return what is left now, or None. Before the first query, all points count as left."""
        size = self.size
        return None if size is None else Cost(self._left(REST, size.requests), self._left(GRAPHQL, size.points))

    def _left(self, resource: str, size: float) -> float:
        limit = self._limits.get(resource)
        return size if limit is None or limit.reset <= time.time() else limit.remaining

    def reset(self, resource: str) -> float:
        """Return when a limit resets, in seconds since 1970."""
        limit, now = self._limits.get(resource), time.time()
        return limit.reset if limit is not None and limit.reset > now else now + 3600
