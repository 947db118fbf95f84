"""Read the credentials for GitHub, tokens or keys of GitHub Apps, from the environment."""

import os
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

from auditor.errors import UsageError
from auditor.readers.github_servers import find_recipient
from auditor.readers.http.authentication import Recipient, read_secret
from auditor.readers.text import files
from auditor.readers.text.encoding import decode_text

TOKENS = ("GITHUB_TOKEN", "GH_TOKEN")
APP, KEY = "GITHUB_APP_ID", "GITHUB_APP_PRIVATE_KEY"
NUMBERS = range(1, 21)
"""Further credentials are in variables with a number, such as GITHUB_TOKEN_2."""
_MAX_KEY = 64 * 1024
_INSTALLATION_TOKEN = "ghs_"  # noqa: S105 - only the prefix
"""The beginning of a workflow's own token, and of each other token that GitHub creates for one job."""


@dataclass(frozen=True)
class Credentials:
    """Credentials for GitHub. Without a token and an App, only public data can be read."""

    token: str = field(default="", repr=False)
    app: str = ""
    """The ID or client ID of a GitHub App."""
    key: str = field(default="", repr=False)
    """The private key of the App in PEM format."""
    owner: str = ""
    """The owner whose installation of the App is used."""
    name: str = ""
    """The environment variable that contains the credentials."""
    number: int = 1
    """The number at the end of this variable; 1 if it has none."""

    @property
    def label(self) -> str:
        """Return the name of the credentials in messages."""
        return f"the GitHub App {self.app}" if self.app else self.name or "anonymous access"

    @property
    def audience(self) -> str:
        """Return the key under which responses are kept. The tokens of an App change every hour, but their permissions
        do not."""
        return f"app {self.app} on {self.owner}" if self.app else self.token

    @property
    def recipient(self) -> Recipient:
        """Return the server that the environment names."""
        return find_recipient()


def read_credentials(owner: str) -> Credentials:
    """Return the first credentials for repositories of `owner`. Raises UsageError if they are invalid; the message never
    contains them."""
    return next(_read_numbered(owner), Credentials())


def read_all_credentials(owner: str) -> list[Credentials]:
    """Return all different credentials for repositories of `owner`, or anonymous access. Raises UsageError."""
    by_audience: dict[str, Credentials] = {}
    for credentials in _read_numbered(owner):
        by_audience.setdefault(credentials.audience, credentials)
    return list(by_audience.values()) or [Credentials()]


def read_stored_secrets() -> bytes:
    """Return the private keys and tokens that the next run also has. Empty if there are none."""
    try:
        secrets = {credentials.key or credentials.token for credentials in _read_numbered("")}
    except UsageError:  # the collector reports it, if GitHub is read
        return b""
    return "\0".join(sorted(each for each in secrets if not each.startswith(_INSTALLATION_TOKEN))).encode()


def is_set(*names: str) -> bool:
    """Return whether one of these variables is set, with or without a number."""
    return any(_read_variable(_numbered(name, number)) for name in names for number in NUMBERS)


def _read_numbered(owner: str) -> Iterator[Credentials]:
    """Yield the credentials of each number. An App has priority over a token with the same number."""
    for number in NUMBERS:
        app, key, *tokens = (_numbered(name, number) for name in (APP, KEY, *TOKENS))
        if _read_variable(app) or _read_variable(key):
            if missing := next((name for name in (app, key) if not _read_variable(name)), ""):
                raise UsageError(
                    f"{missing} is not set. A GitHub App requires {app} and {key}.",
                    f"Set both variables, or set only {tokens[0]}.",
                )
            yield Credentials(app=read_secret(app), key=_read_key(key), owner=owner, name=key, number=number)
        elif name := next((name for name in tokens if _read_variable(name)), ""):
            yield Credentials(read_secret(name), name=name, number=number)


def _numbered(name: str, number: int) -> str:
    return name if number == 1 else f"{name}_{number}"


def _read_variable(name: str) -> str:
    return os.environ.get(name, "").strip()


def _read_key(name: str) -> str:
    """Return the private key from a variable or from the file that it names. Line breaks can be written as a backslash
    and an n."""
    value = _read_variable(name)
    if "-----BEGIN" in value:
        return value.replace("\\n", "\n")
    try:
        return decode_text(files.read(Path(value).expanduser(), limit=_MAX_KEY)).text
    except files.Unreadable as error:
        raise UsageError(
            f"{name} is neither a PEM key nor a readable file: {error.reason}.",
            "Set it to the path or the content of the .pem file.",
        ) from None
