"""Find the GitHub server that the environment names, and derive the addresses of a server.

A remote never selects the server that gets a token, because anyone can offer a repository to clone.
"""

import os
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from urllib.parse import urlsplit

from auditor.model.place import Source
from auditor.readers.git.ssh_aliases import is_alias
from auditor.readers.http.address import find_origin
from auditor.readers.http.authentication import Recipient

PUBLIC_HOST = "github.com"
PUBLIC_API = "https://api.github.com"
OPTION_VARIABLE = "AUDITOR_API_URL"
"""The variable of `--api-url`. It comes first, because a workflow cannot change GITHUB_API_URL."""
_OTHER_PRODUCTS = ("gitlab", "bitbucket", "codeberg", "gitea", "dev.azure.com")


def find_recipient() -> Recipient:
    """Return the API that gets GitHub's tokens and the keys of Apps, and the variable that can name another one."""
    is_workflow = os.environ.get("GITHUB_ACTIONS") == "true"
    name = find_server_variable()
    url = _parse_api_url(os.environ[name].strip(), is_host=name == "GH_HOST") if name else PUBLIC_API
    return Recipient(url, OPTION_VARIABLE if is_workflow or name == OPTION_VARIABLE else "GITHUB_API_URL")


def find_server_variable() -> str:
    """Return the variable that names the GitHub server, or "" if none does."""
    names = (OPTION_VARIABLE, "GITHUB_API_URL", "GH_HOST")
    return next((name for name in names if os.environ.get(name, "").strip()), "")


@contextmanager
def trust_server(api_url: str) -> Iterator[None]:
    """Make the server of `--api-url` the recipient, also in worker processes."""
    previous = os.environ.get(OPTION_VARIABLE)
    os.environ[OPTION_VARIABLE] = api_url
    try:
        yield
    finally:
        del os.environ[OPTION_VARIABLE]
        os.environ.update({OPTION_VARIABLE: previous} if previous else {})


def describe_missing_variable(api_url: str) -> str:
    """Return the variable to set so that a server gets the credentials, or "" if the environment already names it."""
    named, variable = find_recipient()
    if find_origin(named) == find_origin(api_url):
        return ""
    return f"to send your credentials to this server, set {variable} to {api_url}."


def _parse_api_url(value: str, *, is_host: bool) -> str:
    """Return the URL of the API in a variable, without a user and password. Return "" if it is invalid."""
    url = value if "://" in value else f"https://{value}"
    origin = find_origin(url)
    host = origin.partition("://")[2]
    if not host:
        return ""
    if _is_public(host):
        return PUBLIC_API
    return build_api_url(host) if is_host else origin + urlsplit(url).path.rstrip("/")


def may_be_github(host: str) -> bool:
    """Return whether the host of a remote can be a GitHub server."""
    return bool(host) and not any(word in host for word in _OTHER_PRODUCTS)


def is_enterprise(host: str) -> bool:
    """Return whether the host of a remote can be a GitHub server, and looks like neither github.com nor an SSH alias.
    This is for advice, where the protocol is unknown."""
    return may_be_github(host) and not _is_public(host) and not is_alias(host)


def build_api_url(host: str) -> str:
    """Return the URL of the API of a GitHub Enterprise host."""
    return f"https://api.{host}" if host.endswith(".ghe.com") else f"https://{host}/api/v3"


def build_site(api_url: str) -> str:
    """Return the address of the pages of a server."""
    return api_url.removesuffix("/api/v3") if api_url.endswith("/api/v3") else api_url.replace("://api.", "://", 1)


def find_github_site(sources: Iterable[Source]) -> str:
    """Return the address of the pages of the server that an audit has read. Empty if it has read no repository."""
    uris = (source.uri for source in sources if source.kind == "live" and source.collector == "github")
    return next((build_site(uri.partition("/repos/")[0]) for uri in uris if "/repos/" in uri), "")


def format_source(remote: str) -> str:
    """Return the entry of `sources` that reads a repository, given as `HOST/OWNER/NAME`."""
    host, _, name = remote.partition("/")
    address = f", api_url: {build_api_url(host)}" if is_enterprise(host) else ""
    return f"github: {{repositories: [{name}]{address}}}"


def find_other_host(remote_hosts: Iterable[str]) -> str:
    """Return the host of a remote that may be another GitHub server, or "" if a remote is on github.com. `remote_hosts`
    must not contain SSH aliases."""
    hosts = sorted(remote_hosts)
    return "" if any(map(_is_public, hosts)) else next(filter(may_be_github, hosts), "")


def _is_public(host: str) -> bool:
    return f".{host}".endswith(f".{PUBLIC_HOST}")
