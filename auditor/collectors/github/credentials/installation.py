"""Create the tokens of a GitHub App's installation with PyGithub.

This module is only imported for an App, because importing PyGithub takes half a second.
"""

import functools
import threading
from typing import Any

import jwt
import requests
from github import Auth, GithubIntegration
from github.GithubException import GithubException, UnknownObjectException
from github.Requester import HTTPRequestsConnectionClass, HTTPSRequestsConnectionClass, Requester, RequestsResponse

from auditor.collectors.github.credentials.auth import Credentials
from auditor.errors import UsageError
from auditor.readers.http import transport
from auditor.readers.http.authentication import require_recipient
from auditor.readers.http.errors import TransportError
from auditor.readers.text import redact


class _Response(RequestsResponse):
    """A response with limits for size and time."""

    def read(self) -> str:
        return transport.read_body(self.response, transport.MAX_BYTES, transport.PATIENCE).decode(
            "utf-8", "surrogateescape"
        )


class _LimitedConnection:
    """The common part of both types of connections. It does not follow redirects."""

    def __init__(self: Any, *args: Any, **settings: Any) -> None:
        super().__init__(*args, **settings)
        self.session.get_redirect_target = lambda _: None
        self.session.mount("https://", transport.TlsAdapter())

    def getresponse(self: Any) -> RequestsResponse:
        url = f"{self.protocol}://{self.host}:{self.port}{self.url}"
        settings = {"headers": self.headers, "data": self.input, "timeout": self.timeout, "verify": self.verify}
        response = self.session.request(self.verb, url, allow_redirects=False, stream=True, **settings)
        if response.status_code == 202 and self.verb == "GET":  # PyGithub would repeat the request without end
            raise transport.ResponseLimitExceeded("the response is not ready yet")
        return _Response(response)


class _Http(_LimitedConnection, HTTPRequestsConnectionClass):
    pass


class _Https(_LimitedConnection, HTTPSRequestsConnectionClass):
    pass


Requester.injectConnectionClasses(_Http, _Https)


_CLIENT_SETTINGS: dict[str, Any] = {
    "seconds_between_requests": None,
    "seconds_between_writes": None,
    "retry": 0,
    "timeout": transport.TIMEOUT,
}
"""PyGithub must not repeat requests: the caller coordinates the limits of all threads."""
_authentication_lock = threading.Lock()


def installation_token(url: str, credentials: Credentials) -> str:
    """Return a valid token of the installation. Raises UsageError for invalid credentials, and TransportError."""
    require_recipient(url, credentials)  # PyGithub sends these requests itself
    with _authentication_lock:
        try:
            return _authenticate_installation(url, credentials).token
        except requests.RequestException as error:
            raise transport.to_transport_error(error, url) from None
        except (GithubException, RuntimeError, OSError) as error:
            raise TransportError(redact.remove_secrets(f"{type(error).__name__}: {str(error)[:200]}")) from None


@functools.cache
def _authenticate_installation(url: str, credentials: Credentials) -> Auth.AppInstallationAuth:
    """Return the authentication of an App's installation for an owner. The token is created now, renewed before it
    expires, and shared by all threads."""
    try:
        app = GithubIntegration(auth=Auth.AppAuth(credentials.app, credentials.key), base_url=url, **_CLIENT_SETTINGS)
        try:
            installation = app.get_org_installation(credentials.owner)
        except UnknownObjectException:
            installation = app.get_user_installation(credentials.owner)
        auth = Auth.AppInstallationAuth(
            Auth.AppAuth(credentials.app, credentials.key), installation.id, requester=app.requester
        )
        auth.token  # noqa: B018 - creates the token before several threads need it
    except UnknownObjectException:
        raise TransportError(f"the GitHub App {credentials.app} is not installed for {credentials.owner}") from None
    except jwt.PyJWTError, ValueError:
        raise UsageError(
            f"{credentials.name} is not a valid private key in PEM format.",
            "Create a private key on the settings page of the GitHub App.",
        ) from None
    except GithubException as error:
        if error.status != 401:
            raise TransportError(
                f"GitHub returned no token for the GitHub App {credentials.app} (status {error.status})"
            ) from None
        raise UsageError(
            f"GitHub rejected the credentials of the GitHub App {credentials.app}.",
            "Check that the key belongs to this App, and that the system clock is correct.",
        ) from None
    return auth
