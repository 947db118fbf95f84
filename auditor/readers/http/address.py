"""Check URLs before secrets are sent to them: only over TLS, or to this machine."""

import ipaddress
from urllib.parse import urlsplit

_PORTS = {"http": 80, "https": 443}


def find_url_problem(url: str, *, insecure: bool = False, secret: bool = False) -> str:
    """Return why nothing may be sent to this URL, or "" if it may be used.

    `insecure` allows HTTP to other machines. `secret` means that the URL itself is a credential, so it may contain a
    query string.
    """
    try:
        parts = urlsplit(url)
        host, _ = parts.hostname, parts.port
    except ValueError:
        return "the URL is invalid"
    if parts.scheme not in {"http", "https"} or not host or not url.isprintable():
        return "the URL must begin with https://"
    if parts.username is not None or parts.password is not None:
        return (
            "the URL must not contain a user name or password"
            if secret
            else "the URL must not contain credentials; set them as environment variables"
        )
    if parts.fragment or (parts.query and not secret):
        return f"the URL must not contain a {'fragment' if parts.fragment else 'query'}"
    if parts.scheme == "http" and not insecure and not _is_loopback(host):
        return "the URL must begin with https://, because HTTP would expose the credentials"
    return ""


def find_origin(url: str) -> str:
    """Return `SCHEME://HOST` in lowercase, with the port unless it is the default. Return "" for an invalid URL."""
    try:
        parts = urlsplit(url)
        host, port = parts.hostname, parts.port
    except ValueError:
        return ""
    if not host or parts.scheme not in _PORTS:
        return ""
    host = f"[{host}]" if ":" in host else host
    return f"{parts.scheme}://{host}" if port in {None, _PORTS[parts.scheme]} else f"{parts.scheme}://{host}:{port}"


def path_on_server(url: str, server: str) -> str:
    """Return the path and query of a URL relative to the URL of a server, or "" if it belongs to another server.

    The scheme is ignored, because servers behind a proxy can return `http://` for their own URLs.
    """
    try:
        target, own = urlsplit(url), urlsplit(server)
        is_other = target.hostname != own.hostname or target.port not in {None, own.port or _PORTS.get(target.scheme)}
    except ValueError:
        return ""
    if is_other or not target.path.startswith(f"{own.path}/"):
        return ""
    return target.path.removeprefix(own.path) + (f"?{target.query}" if target.query else "")


def is_internal(host: str) -> bool:
    """Return whether this is the address of this machine or of an internal network. Names are not resolved."""
    try:
        return not ipaddress.ip_address(host).is_global
    except ValueError:
        return host == "localhost"


def _is_loopback(host: str) -> bool:
    try:
        return ipaddress.ip_address(host).is_loopback
    except ValueError:
        return host == "localhost"
