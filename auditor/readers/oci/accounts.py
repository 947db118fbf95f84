"""Find the credentials for a registry that `docker login` or `podman login` stored, or that a CI job provides.

Nothing is written, and messages contain no secrets. The sources are, in this order:

1. the environment variable `DOCKER_AUTH_CONFIG`
2. the file in the environment variable `REGISTRY_AUTH_FILE`
3. Docker's configuration file
4. the files of Podman, Buildah and Skopeo

Within a source, the order is that of Docker: `credHelpers`, `credsStore`, `auths`. An entry in `auths` belongs to a
registry (`quay.io`), to some of its repositories (`quay.io/my-org`) or to a single one.

Credentials belong to the host that is contacted, which can be a mirror of the host in the name of an image. Another
machine gets them over HTTP only if they are stored for `http://HOST`.
"""

import base64
import binascii
import contextlib
import os
import re
from collections.abc import Iterator, Mapping
from functools import cached_property
from pathlib import Path
from typing import Any

import msgspec

from auditor import programs
from auditor.readers.http import address
from auditor.readers.oci.strict_json import get_text, get_value
from auditor.readers.text import files
from auditor.readers.text.images import DEFAULT_REGISTRY
from auditor.words import capitalize

_HUB_HOSTS = frozenset({"index.docker.io", "registry-1.docker.io"})
_PLAIN = "http://"
IDENTITY_USER = "<token>"
"""The user name that marks the secret as an identity token instead of a password."""
HELPER_TIMEOUT = 30.0
"""Seconds to wait for a credential helper."""
_PROGRAM = re.compile(r"[A-Za-z0-9._-]+")
_MAX_BYTES = 1024 * 1024


class Account(msgspec.Struct, frozen=True):
    """The credentials for a registry. Without a secret, the access is anonymous."""

    user: str = ""
    secret: str = ""
    is_token: bool = False
    """Whether the secret is an identity token instead of a password."""
    problem: str = ""
    """Why existing credentials could not be read, as a sentence. "" if there was no error."""

    def __repr__(self) -> str:
        return f"Account({self.user!r}, problem={self.problem!r})"


NO_ACCOUNT = Account()


class _Source(msgspec.Struct, frozen=True):
    """A configuration with credentials."""

    name: str
    """Its name in messages, in the middle of a sentence."""
    value: Any = None
    """The decoded JSON."""
    problem: str = ""
    """Why it could not be read, as a sentence."""


class Accounts:
    """The user's credentials. Each configuration is read once, and each credential helper runs once for a registry."""

    def __init__(self, environment: Mapping[str, str] = os.environ) -> None:
        self._environment = environment
        self._helper_results: dict[tuple[str, str], Account] = {}

    def find(self, url: str, repository: str = "") -> Account:
        """Return the credentials for a repository, such as `my-org/my-app`, of the registry at `url`."""
        registry, problem = name_login(url), NO_ACCOUNT
        for source in self._sources:
            account = Account(problem=source.problem) if source.problem else self._search(source, registry, repository)
            if account.secret:
                return account
            problem = problem if problem.problem else account
        if registry.startswith(_PLAIN) and not problem.problem:
            return Account(
                problem=f"HTTP is not encrypted. To send a login, store it for `{registry}` in `DOCKER_AUTH_CONFIG`."
            )
        return problem

    @cached_property
    def _sources(self) -> list[_Source]:
        sources = []
        if configured := self._environment.get("DOCKER_AUTH_CONFIG", "").strip():
            sources.append(_parse_source("`DOCKER_AUTH_CONFIG`", configured.encode()))
        return sources + [_read_source(name, path) for name, path in self._list_files() if os.path.lexists(path)]

    def _list_files(self) -> Iterator[tuple[str, Path]]:
        environment = self._environment
        home = Path(environment.get("HOME") or Path.home())
        if configured := environment.get("REGISTRY_AUTH_FILE"):
            yield "the file in `REGISTRY_AUTH_FILE`", Path(configured)
        yield "the Docker configuration", Path(environment.get("DOCKER_CONFIG") or home / ".docker") / "config.json"
        user_id = os.getuid() if hasattr(os, "getuid") else 0
        runtime_folder = Path(environment.get("XDG_RUNTIME_DIR") or f"/run/containers/{user_id}")
        is_default = not environment.get("XDG_RUNTIME_DIR")
        for folder in (
            runtime_folder if is_default else runtime_folder / "containers",
            Path(environment.get("XDG_CONFIG_HOME") or home / ".config") / "containers",
        ):
            yield "the Podman configuration", folder / "auth.json"

    def _search(self, source: _Source, registry: str, repository: str) -> Account:
        names = _list_registry_names(registry)
        for name in names:
            if program := get_text(source.value, "credHelpers", name):
                return self._run_helper_once(program, name)
        if program := get_text(source.value, "credsStore"):
            accounts = (self._run_helper_once(program, name) for name in names)
            return next((account for account in accounts if account != NO_ACCOUNT), NO_ACCOUNT)
        entries = get_value(source.value, "auths")
        return _find_entry(entries, registry, repository, source.name) if isinstance(entries, dict) else NO_ACCOUNT

    def _run_helper_once(self, program: str, name: str) -> Account:
        if (program, name) not in self._helper_results:
            self._helper_results[program, name] = _run_helper(program, name)
        return self._helper_results[program, name]


def name_login(url: str) -> str:
    """Return the name under which the credentials for the registry at `url` are stored."""
    origin = address.find_origin(url)
    is_exposed = bool(address.find_url_problem(origin))
    return origin if is_exposed else _normalize_name(origin)


def _read_source(name: str, path: Path) -> _Source:
    try:
        return _parse_source(name, files.read(path, limit=_MAX_BYTES))
    except files.Unreadable as error:
        return _Source(name, problem=f"{capitalize(name)} could not be read: {error.reason}.")


def _parse_source(name: str, data: bytes) -> _Source:
    try:
        return _Source(name, msgspec.json.decode(data or b"{}"))
    except msgspec.DecodeError, RecursionError:
        return _Source(name, problem=f"{capitalize(name)} is not valid JSON.")


def _list_registry_names(registry: str) -> list[str]:
    """Return the names by which credential helpers can know a registry."""
    if registry.startswith(_PLAIN):
        return [registry]
    names = [registry, f"https://{registry}", f"https://{registry}/v1/", f"https://{registry}/v2/"]
    return ["https://index.docker.io/v1/", *names, "index.docker.io"] if registry == DEFAULT_REGISTRY else names


def _find_entry(entries: dict[str, Any], registry: str, repository: str, source: str) -> Account:
    """Return the credentials in the most specific entry for a repository."""
    if registry.startswith(_PLAIN):
        entries = {key: entry for key, entry in entries.items() if key.startswith(_PLAIN)}
    entries_by_name: dict[str, Any] = {}
    for key in sorted(entries, key=lambda key: "://" in key):  # a name counts more than a URL
        entries_by_name.setdefault(_normalize_name(key), entries[key])
    steps = [registry.removeprefix(_PLAIN), *filter(None, repository.split("/"))]
    for length in range(len(steps), 0, -1):
        account = _read_entry(entries_by_name.get("/".join(steps[:length])), source)
        if account != NO_ACCOUNT:
            return account
    return NO_ACCOUNT


def _normalize_name(key: str) -> str:
    """Convert a key in `auths` to the name of a registry or repository."""
    name = key.rpartition("://")[2].rstrip("/")
    if "://" in key:
        name = name.removesuffix("/v1").removesuffix("/v2")
    host, slash, path = name.partition("/")
    host = host.lower().removesuffix(":443")
    return (DEFAULT_REGISTRY if host in _HUB_HOSTS else host) + slash + path


def _read_entry(entry: Any, source: str) -> Account:
    """Read credentials from an entry in `auths`."""
    if identity := get_text(entry, "identitytoken"):
        return Account(IDENTITY_USER, identity, is_token=True)
    user, secret = get_text(entry, "username"), get_text(entry, "password")
    if encoded := get_text(entry, "auth"):
        try:
            user, _, secret = base64.b64decode(encoded, validate=True).decode().partition(":")
        except binascii.Error, ValueError:
            return Account(problem=f"The credentials in {source} are invalid.")
    return Account(user, secret.rstrip("\0")) if secret else NO_ACCOUNT


def _run_helper(program: str, name: str) -> Account:
    """Run a credential helper with the protocol of Docker. A helper without credentials fails with a certain
    message."""
    if not _PROGRAM.fullmatch(program):
        return Account(problem="The Docker configuration contains an invalid name for a credential helper.")
    command = f"docker-credential-{program}"
    try:
        process = programs.run(
            [command, "get"], programs.Limits(seconds=HELPER_TIMEOUT), name.encode(), interactive=True
        )
    except programs.TimedOut:
        return Account(problem=f"{command} returned no credentials within {HELPER_TIMEOUT:.0f} seconds.")
    except programs.TooMuchOutput:
        return Account(problem=f"{command} returned no credentials.")
    except programs.NotStarted:
        return Account(problem=f"{command}, the credential helper in the Docker configuration, could not be started.")
    if process.code != 0:
        has_none = b"credentials not found" in (process.stdout + process.stderr).lower()
        return NO_ACCOUNT if has_none else Account(problem=f"{command} failed with exit code {process.code}.")
    output: Any = None
    with contextlib.suppress(msgspec.DecodeError, RecursionError):
        output = msgspec.json.decode(process.stdout)
    user, secret = get_text(output, "Username"), get_text(output, "Secret")
    if not secret:
        return Account(problem=f"{command} returned no credentials.")
    return Account(user, secret, is_token=user == IDENTITY_USER)
