"""Errors of HTTP requests."""

from typing import Any

from msgspec import UNSET, UnsetType
from msgspec.structs import replace

from auditor.model.gap import Gap
from auditor.model.question import AnswerType
from auditor.words import list_cited

RETRY_HINT = "Run the command again later."


class TransportError(Exception):
    """A request had no response. `is_retryable`: the same request may succeed later. `too_large`: the response was
    above the size limit."""

    hint = ""

    def __init__(self, reason: str, *, is_retryable: bool = False, too_large: bool = False) -> None:
        super().__init__(reason)
        self.is_retryable, self.too_large = is_retryable, too_large


class CertificateError(TransportError):
    """A request was not sent, because the certificate of `host` is not trusted."""

    def __init__(self, host: str, cause: str, hint: str) -> None:
        super().__init__(f"the certificate of {host} is not trusted: {cause}")
        self.host, self.cause, self.hint = host, cause, hint


class RequestError(Exception):
    """There is no usable response.

    - `reason`: a sentence for a gap. It contains text of the server only if secrets were redacted.
    - `hint`: what the user can do.
    - `code`, `values`, `hint_type`: those of a gap. Only an error that is not a failed request has its own code.
    - `status`, `message`: those of the server, or 0 and "".
    - `source`: the ID of the source that shows the error, or "".
    - `too_large`: the response was too large. A request for fewer entries may succeed.
    - `is_unreachable`: the server was unreachable in all attempts, or its certificate is not trusted.
    - `is_stopped`: the client sends no more requests, because of a rate limit or rejected credentials.
    - `is_temporary`: the server reported an error that may not occur again.
    - `unrecorded`: the path of the request if a replay has no response for it, or "".
    - `permission`: the permission that the server may have missed, or "".
    - `role`: the role that the account needs to use this permission, if it may lack the role, or "".
    - `host`: the server that refused the permission, or "".
    """

    def __init__(
        self,
        reason: str,
        hint: str = "",
        *,
        code: str = "",
        values: tuple[str, ...] = (),
        hint_type: AnswerType | UnsetType = UNSET,
        status: int = 0,
        message: str = "",
        source: str = "",
        too_large: bool = False,
        is_unreachable: bool = False,
        is_stopped: bool = False,
        is_temporary: bool = False,
        unrecorded: str = "",
        permission: str = "",
        role: str = "",
        host: str = "",
    ) -> None:
        super().__init__(reason)
        self.reason, self.hint, self.hint_type = reason, hint, hint_type
        self.code, self.values = (code, values) if code else ("request.failed", list_cited(reason))
        self.status, self.message, self.source, self.too_large = status, message, source, too_large
        self.is_unreachable, self.is_stopped = is_unreachable, is_stopped
        self.is_temporary, self.unrecorded, self.permission = is_temporary, unrecorded, permission
        self.role, self.host = role, host

    @property
    def is_transient(self) -> bool:
        """Return whether the same request can succeed later, without a change of permissions or settings."""
        return self.is_unreachable or self.is_stopped or self.is_temporary or self.status >= 500

    def gap(self, kind: str, path: str, **fields: Any) -> Gap:
        """Return the gap that the error causes in a live system. `fields` replace its fields."""
        gap = Gap(kind, path, self.reason, self.code, values=self.values, origin="live")
        return replace(gap, **{"hint": self.hint, "hint_type": self.hint_type, **fields})
