"""One attempt to read a repository with one credential: what it costs, and which stored responses it reuses."""

import contextlib
from collections.abc import Iterator
from contextvars import ContextVar
from dataclasses import dataclass, field

import msgspec

from auditor.collectors.github.credentials import limits
from auditor.collectors.github.credentials.granting import is_permission_error
from auditor.collectors.github.credentials.quota import Cost
from auditor.readers.http.errors import RequestError
from auditor.readers.http.response_store import StoredResponse


class _Version(msgspec.Struct):
    """The fields of a repository that change with its content or its settings."""

    id: int | None = None
    pushed_at: str | None = None
    updated_at: str | None = None
    default_branch: str | None = None


@dataclass
class Attempt:
    """An `Observer` for the requests of a repository.

    To resume, it reuses the responses that were received from `since` on, unless it is free to check them. The first
    request, for the settings of the repository, is always sent. After any change, nothing more is reused.
    """

    since: str = ""
    has_free_checks: bool = True
    """Whether conditional requests are free. The ETags of an App become invalid with each new token."""
    cost: Cost = field(default_factory=Cost)
    reused: dict[str, str] = field(default_factory=dict)
    """Request -> when its reused response was received."""
    requested: list[str] = field(default_factory=list)
    is_visible: bool = True
    """Whether the credential can read the settings of the repository."""
    is_stopped: bool = False
    """Whether the credential reached its limit or was rejected."""
    lacks_organization: bool = False
    """Whether the same happened to the credentials that read the organization."""

    def may_reuse(self, stored: StoredResponse) -> bool:
        """See Observer."""
        is_free = self.has_free_checks and "etag" in stored.headers and stored.request.startswith("GET ")
        if not (self.since and self.requested) or stored.given < self.since or is_free:
            return False
        if stored.request.startswith("POST ") and not all(map(is_permission_error, limits.errors(stored.body))):
            return False
        self.reused[stored.request] = stored.given
        return True

    def record_response(self, answer: StoredResponse, stored: StoredResponse | None) -> None:
        """See Observer."""
        if not self.requested:
            self.is_visible = answer.status == 200
            is_same = bool(self.since) and stored is not None and _version(stored) == _version(answer)
        else:
            is_same = stored is None or (stored.status, stored.body) == (answer.status, answer.body)
        self.since = self.since if is_same else ""
        self.requested.append(answer.request)

    def record_error(self, error: RequestError) -> None:
        """See Observer."""
        self.is_stopped |= error.is_stopped
        self.is_visible &= error.is_stopped or bool(self.requested)


def _version(settings: StoredResponse) -> _Version | bytes:
    try:
        return msgspec.json.decode(settings.body, type=_Version)
    except msgspec.MsgspecError, RecursionError:
        return settings.body


_current: ContextVar[Attempt | None] = ContextVar("attempt", default=None)


def current() -> Attempt | None:
    """Return the attempt of this thread."""
    return _current.get()


@contextlib.contextmanager
def observing(attempt: Attempt | None) -> Iterator[None]:
    """Assign the requests of this thread to an attempt, or to none."""
    with _current.set(attempt):
        yield
