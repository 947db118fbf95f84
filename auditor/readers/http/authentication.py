"""Create the header `Authorization` of requests, and decide which server may receive it.

Anyone who can offer a branch or a clone can write an address into `auditor.yaml`. A credential therefore has one
*recipient*, which comes from the same place as the credential: a variable, the kubeconfig or Docker's configuration.
"""

import base64
import os
from dataclasses import dataclass, field
from typing import NamedTuple, Protocol

from auditor.errors import UsageError
from auditor.readers.http.address import find_origin


class Recipient(NamedTuple):
    """The only server that may receive a credential."""

    url: str = ""
    """Its URL, of which the scheme, the host and the port count. "" if no server may receive the credential."""
    variable: str = ""
    """The environment variable with which users name this server."""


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

    @property
    def recipient(self) -> Recipient:
        """The server to which the credentials belong."""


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
    recipient: Recipient = field(default_factory=Recipient)

    @property
    def audience(self) -> str:
        return self.header

    def authorization(self, path: str) -> str:
        return self.header

    def renew(self, path: str, challenge: str) -> bool:
        return False


ANONYMOUS = FixedHeader()


def require_recipient(url: str, credentials: Credentials) -> None:
    """Raise UsageError unless the credentials belong to the server at `url`. Anonymous requests can go to any server."""
    requested, (own_url, variable) = find_origin(url), credentials.recipient
    own = find_origin(own_url)
    if not credentials.audience or (own and own == requested):
        return
    if own:
        reason = f"it belongs to {own}"
    else:
        reason = f"{variable} is not a valid URL" if own_url else f"{variable} names no server"
    raise UsageError(
        f"{credentials.name or 'The credential'} was not sent to {requested}, because {reason}.",
        f"If you trust this server and the credential is for it, set {variable} to {url}." if variable else "",
    )


def bearer(token: str) -> str:
    """Return the header for a token (RFC 6750)."""
    return f"Bearer {token}"


def basic(user: str, password: str) -> str:
    """Return the header for a user name and password (RFC 7617)."""
    return f"Basic {base64.b64encode(f'{user}:{password}'.encode()).decode()}"


def read_token(variable: str, server_variable: str) -> FixedHeader:
    """Return the authentication with the token in one variable, for the server in another. Without a token, the access
    is anonymous. Raises UsageError like `read_secret`."""
    token = read_secret(variable)
    recipient = Recipient(os.environ.get(server_variable, "").strip(), server_variable)
    return FixedHeader(bearer(token), variable, recipient) if token else ANONYMOUS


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
