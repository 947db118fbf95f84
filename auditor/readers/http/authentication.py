"""Create the header `Authorization` of requests."""

from __future__ import annotations

import base64
import os
from dataclasses import dataclass, field
from typing import Protocol

from auditor.errors import UsageError


class Credentials(Protocol):
    """Properties of credentials that the client needs."""

    @property
    def name(self) -> str:
        """Where the credentials come from, for messages, such as `GITHUB_TOKEN`.

        "" if a 401 is a normal response, because the access is anonymous or each path has its own token.
        """

    @property
    def audience(self) -> str:
        """Identifies what the credentials can read. A stored response is reused only for the same audience. "" means
        everyone."""


class Authentication(Credentials, Protocol):
    """Credentials that the transport can send. Several threads share one object."""

    def authorization(self, path: str) -> str:
        """Return the header for a request to this path, or "" to send none."""

    def renew(self, path: str, challenge: str) -> bool:
        """Renew the credentials after a 401. Return whether it is worth repeating the request once.

        `challenge` is the header `WWW-Authenticate`.
        """


@dataclass(frozen=True)
class FixedHeader:
    """Sends the same header with every request."""

    header: str = field(default="", repr=False)
    name: str = ""

    @property
    def audience(self) -> str:
        return self.header

    def authorization(self, path: str) -> str:
        return self.header

    def renew(self, path: str, challenge: str) -> bool:
        return False


ANONYMOUS = FixedHeader()


def bearer(token: str, name: str = "") -> FixedHeader:
    """Return the authentication for a token (RFC 6750)."""
    return FixedHeader(f"Bearer {token}", name)


def basic(user: str, password: str) -> FixedHeader:
    """Return the authentication for a user name and password (RFC 7617)."""
    return FixedHeader(f"Basic {base64.b64encode(f'{user}:{password}'.encode()).decode()}")


def read_secret(name: str) -> str:
    """Read a secret from an environment variable. Return "" if it is not set.

    Raises UsageError, without the secret, for characters that a header cannot contain.
    """
    value = os.environ.get(name, "").strip()
    if not value.isascii() or not value.isprintable() or " " in value:
        raise UsageError(
            f"{name} contains a character that tokens cannot contain, such as a space or a line break.",
            "Copy the token again.",
        )
    return value
