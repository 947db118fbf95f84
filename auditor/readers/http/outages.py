"""The requests of a run that failed for a transient reason (`RequestError.is_transient`)."""

from typing import NamedTuple

from msgspec import Struct

from auditor.readers.http.errors import RequestError


class Outage(NamedTuple):
    """A request that never got a usable response."""

    place: str
    """The repository that the request is about, or `organization`."""
    reason: str
    hint: str


class Outages(Struct, frozen=True):
    """What failed in a run. Collectors reword errors or continue without a response, so the client keeps this record."""

    reasons: set[str] = set()
    """Reasons of all transient errors. They identify the resulting gaps."""
    unanswered: dict[str, Outage] = {}
    """Request -> its failure. A later response, such as one for other credentials, removes the entry."""

    def add(self, error: RequestError, request: str = "", place: str = "") -> None:
        """Record an error if it is transient. With `place`, the request counts as unanswered, unless the caller can
        ask for fewer entries."""
        if error.is_transient:
            self.reasons.add(error.reason)
            if place and not error.too_large:
                self.unanswered[request] = Outage(place, error.reason, error.hint)
