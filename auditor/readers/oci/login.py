"""Log in to a registry (Distribution, "Token Authentication Specification").

The registry returns status 401 and the URL of a token server. The credentials are sent to the token server, which
returns a token for one repository. Because a registry could name any host, credentials are sent only to the host of the
registry, to its well-known token server, and to the one in the configuration. Other token servers are asked for an
anonymous token, which is sufficient for public images.
"""

import re
import threading
import time
from contextlib import suppress
from typing import Any
from urllib.parse import urlencode, urlsplit

import msgspec

from auditor.readers.http import address, authentication
from auditor.readers.http.authentication import ANONYMOUS, FixedHeader, Recipient
from auditor.readers.http.errors import TransportError
from auditor.readers.oci.accounts import NO_ACCOUNT, Account
from auditor.readers.oci.strict_json import get_text, get_value
from auditor.words import clip

TOKEN_HOSTS = {"registry-1.docker.io": "auth.docker.io", "registry.gitlab.com": "gitlab.com"}
"""Registry -> host of its token server, if it has another host."""
CLIENT_ID = "auditor"
_DEFAULT_LIFETIME = 60.0
"""Lifetime in seconds of a token without `expires_in`."""
_RENEWAL_MARGIN = 10.0
"""Seconds before its end at which a token is renewed."""
_REPOSITORY = re.compile(r"/v2/(.+)/(?:manifests|blobs|referrers|tags)/[^/?]+(?:\?.*)?")
_CHALLENGE_PART = re.compile(r"""([^\s,="]+)(?:\s*=\s*(?:"((?:[^"\\]|\\.)*)"|([^\s,"]*)))?""")
"""A scheme or a parameter in `WWW-Authenticate`. Groups: name, quoted value, other value."""


class Host(msgspec.Struct, frozen=True):
    """How to connect to a registry, from the configuration."""

    url: str = ""
    """The URL of the registry. "" means https://NAME."""
    tokens: str = ""
    """The host of the token server. "" means the well-known one, or that of the registry."""
    insecure: bool = False
    """Whether HTTP is allowed."""


class Login:
    """Authentication for the registry at `url`, with the account that is stored for this URL."""

    name = ""

    def __init__(self, url: str, account: Account, configured: Host) -> None:
        host = urlsplit(url).hostname or ""
        self.recipient = Recipient(url)
        self._is_internal = address.is_internal(host)
        self._uses_https = url.startswith("https://")
        self._token_hosts = {host, TOKEN_HOSTS.get(host, host), configured.tokens or host}
        self._allow_http = configured.insecure
        self._account = account
        self._basic = authentication.basic(account.user, account.secret) if account.secret else ""
        self._tokens: dict[str, tuple[str, float]] = {}
        self._rejected_repositories: set[str] = set()
        self._lock = threading.Lock()
        self._last_sent = threading.local()
        self.unknown_token_server = ""
        """The host that the registry named, if it did not receive the credentials."""

    @property
    def audience(self) -> str:
        return f"{self._account.user}:{self._account.secret}" if self._account.secret else ""

    def authorization(self, path: str) -> str:
        """Return the header with the current token for the repository in this path, or ""."""
        header, until = self._tokens.get(_repository_in(path), ("", 0.0))
        self._last_sent.header = header if time.monotonic() < until else ""
        return str(self._last_sent.header)

    def renew(self, path: str, challenge: str) -> bool:
        """Request a new token after a 401. Raises TransportError if this fails although there are credentials."""
        repository = _repository_in(path)
        with self._lock:
            header, until = self._tokens.get(repository, ("", 0.0))
            if header != self._last_sent.header and time.monotonic() < until:
                return True  # another thread has already renewed it
            if repository in self._rejected_repositories:
                return False
            challenges = parse_challenges(challenge)
            if not challenges.keys() & {"basic", "bearer"}:
                return False
            header, lifetime = self._find_credentials(challenges, repository)
            if not header or header == self._last_sent.header:
                self._rejected_repositories.add(repository)
                return False
            self._tokens[repository] = header, time.monotonic() + lifetime
            return True

    def _find_credentials(self, challenges: dict[str, dict[str, str]], repository: str) -> tuple[str, float]:
        """Return the header for one of the offered schemes, or "", and its lifetime in seconds.

        A token is preferred, because it expires, but not an anonymous one. Raises TransportError.
        """
        problem: TransportError | None = None
        has_password = "basic" in challenges and self._basic != "" and not self._account.is_token
        if "bearer" in challenges and not (has_password and not self._is_trusted(challenges["bearer"])):
            try:
                header, lifetime = self._request_token(challenges["bearer"], repository)
                if header:
                    return header, lifetime
            except TransportError as error:
                problem = error
        if has_password:
            return self._basic, float("inf")
        if problem is not None:
            raise problem
        return "", 0.0

    def _is_trusted(self, challenge: dict[str, str]) -> bool:
        """Return whether credentials may be sent to the token server."""
        return urlsplit(challenge.get("realm", "")).hostname in self._token_hosts

    def _request_token(self, challenge: dict[str, str], repository: str) -> tuple[str, float]:
        """Return the header with a new token, or "" if the token server rejects the request, and the lifetime in
        seconds."""
        from auditor.readers.http.transport import Form, HttpTransport

        realm = challenge.get("realm", "")
        parts = urlsplit(realm)
        # The registry may have the login, so it can also pass it on to a token server that `_is_trusted` allows.
        account, login = self._account, FixedHeader(self._basic, recipient=Recipient(realm))
        if not self._is_trusted(challenge):
            if address.is_internal(parts.hostname or "") and not self._is_internal:
                raise TransportError(f"its token server {clip(str(parts.hostname))} is in an internal network")
            self.unknown_token_server = clip(str(parts.hostname)) if account.secret else ""
            account, login = NO_ACCOUNT, ANONYMOUS
        if error := address.find_url_problem(realm.partition("?")[0], insecure=self._allow_http):
            raise TransportError(f"the address of its token server is not allowed: {error}")
        if self._uses_https and parts.scheme != "https":
            raise TransportError("its token server does not use HTTPS")
        parameters = {"service": challenge.get("service", ""), "scope": f"repository:{repository}:pull"}
        server = f"{parts.scheme}://{parts.netloc}"
        if account.is_token:
            form = Form(
                parameters | {"grant_type": "refresh_token", "refresh_token": account.secret, "client_id": CLIENT_ID}
            )
            response = HttpTransport(server, ANONYMOUS).send("POST", parts.path, {}, form)
        else:
            query = "&".join(filter(None, (parts.query, urlencode(parameters))))
            response = HttpTransport(server, login).send("GET", f"{parts.path}?{query}", {})
        if response.status in {400, 401, 403, 404}:
            return "", 0.0
        answer: Any = None
        if response.status == 200:
            with suppress(msgspec.DecodeError, RecursionError):
                answer = msgspec.json.decode(response.body)
        token = get_text(answer, "token") or get_text(answer, "access_token")
        if not token or not token.isascii() or not token.isprintable() or " " in token:
            raise TransportError(
                f"the token server {parts.hostname} returned status {response.status} without a token",
                is_retryable=True,
            )
        lifetime = get_value(answer, "expires_in")
        lifetime = max(lifetime, _DEFAULT_LIFETIME) if isinstance(lifetime, int) else _DEFAULT_LIFETIME
        return authentication.bearer(token), lifetime - _RENEWAL_MARGIN


def parse_challenges(header: str) -> dict[str, dict[str, str]]:
    """Parse `WWW-Authenticate`, which can contain several challenges (RFC 9110, 11.6.1).

    Return the parameters by scheme, with schemes and names in lower case. If a scheme occurs twice, the first one counts.
    """
    challenges: dict[str, dict[str, str]] = {}
    parameters: dict[str, str] = {}
    for match in _CHALLENGE_PART.finditer(header):
        name, quoted, plain = match.groups()
        if quoted is None and plain is None:
            parameters = {}
            challenges.setdefault(name.lower(), parameters)
        else:
            value = plain if quoted is None else re.sub(r"\\(.)", r"\1", quoted)
            parameters.setdefault(name.lower(), value)
    return challenges


def _repository_in(path: str) -> str:
    match = _REPOSITORY.fullmatch(path)
    return match[1] if match else ""
