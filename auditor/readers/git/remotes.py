"""Convert the URL of a remote to `host/owner/name`, without credentials."""

import string
from urllib.parse import unquote, urlsplit

_SCHEMES = frozenset({"https", "http", "ssh", "git", "git+ssh", "ssh+git", "git+https"})
_PATH = frozenset(string.ascii_letters + string.digits + "._~-+/")
_HOST = frozenset(string.ascii_lowercase + string.digits + ".-_")
_ALIASES = {
    "ssh.github.com": "github.com",
    "www.github.com": "github.com",
    "altssh.gitlab.com": "gitlab.com",
    "altssh.bitbucket.org": "bitbucket.org",
}


def remote_name(url: str, *, is_own: bool = False) -> str:
    """Return `host/owner/name` for the URL of a remote, with the host in lower case. Return "" for a local path or an
    invalid URL.

    Subgroups are included (`gitlab.com/group/sub/name`). User names, passwords, ports, queries and `.git` are removed.
    `is_own`: whether this machine uses the URL, so that its SSH aliases apply.
    """
    url = url.strip()
    scheme, separator, _ = url.partition("://")
    if separator:
        if scheme.lower() not in _SCHEMES:
            return ""
        try:
            parts = urlsplit(url)
            host, path = parts.hostname or "", parts.path
        except ValueError:
            return ""
    else:
        host, path = _split_scp_url(url)
    host = host.lower().rstrip(".")
    if is_own and _may_be_alias(url, host):
        host = _resolve_alias(host)
    return _join_name(host, unquote(path))


def has_unknown_alias(url: str) -> bool:
    """Return whether a URL has an SSH alias for which this machine's configuration names no server."""
    host = remote_name(url).partition("/")[0]
    if not _may_be_alias(url, host):
        return False
    from auditor.readers.git.ssh_aliases import find_host_name, is_alias

    return is_alias(host) and not find_host_name(host)


def _may_be_alias(url: str, host: str) -> bool:
    """Return whether the SSH configuration can replace the host of a URL. Other protocols have no aliases."""
    scheme, separator, _ = url.partition("://")
    return host not in {"", "github.com"} and (not separator or "ssh" in scheme.lower())


def _resolve_alias(host: str) -> str:
    """Return the server behind an SSH host. A name in the DNS remains, unless it leads to github.com, because its
    `HostName` can be an address that only SSH uses."""
    from auditor.readers.git.ssh_aliases import find_host_name, is_alias

    name = find_host_name(host)
    is_better = is_alias(host) or _ALIASES.get(name, name) == "github.com"
    return name if name and is_better and _HOST.issuperset(name) else host


def repository_key(remote: str) -> str:
    """Return `owner/name` in lower case. One server can have several hosts, such as an SSH alias."""
    return remote.partition("/")[2].lower()


def _split_scp_url(url: str) -> tuple[str, str]:
    """Split `[user@]host:path`. With a slash before the colon, or with a drive letter, it is a local path."""
    server, colon, path = url.partition(":")
    host = server.rpartition("@")[2]
    if not colon or "/" in server or "\\" in url or len(host) < 2:
        return "", ""
    return host, path


def _join_name(host: str, path: str) -> str:
    parts = [step for step in path.split("/") if step]
    if parts:
        parts[-1] = parts[-1].removesuffix(".git")
    clean = "/".join(parts)
    is_valid = (
        _HOST.issuperset(host)
        and _PATH.issuperset(clean)
        and not any(step in {"", ".", ".."} or step.startswith("~") for step in parts)
    )
    if not host or len(parts) < 2 or not is_valid or len(clean) > 300:
        return ""
    return f"{_ALIASES.get(host, host)}/{clean}"
