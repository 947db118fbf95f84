"""Reduce the address of a download to what is stored of it.

Its path can be a secret, as in `https://get.example.com/TOKEN/install.sh`. Controls evaluate only who can change the
download, so the host remains, and on GitHub the repository. A hash replaces the rest, so that a waiver or a confirmation
covers no other download from the same host.
"""

import re
from collections.abc import Iterable

from auditor.analysis.scope.declared import matches_any
from auditor.readers.text.references import mask_references
from auditor.words import OMITTED, clip, tag_omitted

GITHUB_HOSTS = frozenset({"codeload.github.com", "github.com", "raw.githubusercontent.com"})
_ADDRESS = re.compile(
    r"(?P<scheme>(?:\w+::)?(?:(?:git\+)?(?:https?|ssh)|ftp|git)://)?(?P<host>[^/\s]+)/(?P<path>(?(scheme)|(?!/)).+)",
    re.DOTALL | re.IGNORECASE,
)
"""An address with a path. Registries and buckets have other schemes: their paths are the names of resources."""
_DOMAIN = re.compile(r"[\w@-]+(?:\.[\w-]+)+(?::\d+)?")
_DIGITS = 16
"""With a shorter hash, the author of a change could search for a path that an existing waiver covers."""


def outline_address(address: str, trusted_owners: Iterable[str] = ()) -> str:
    """Return an address without its path. Other names, such as `OWNER/NAME@REF`, remain."""
    match = _ADDRESS.fullmatch(mask_references(address))
    if match is None:
        return address
    scheme, host, path = match["scheme"] or "", address[slice(*match.span("host"))], address[match.start("path") :]
    if not (scheme or _DOMAIN.fullmatch(host) or "$" in host):
        return address
    if host in GITHUB_HOSTS:
        *repository, path = path.split("/", 2)
        if len(repository) < 2:
            return address
        host = "/".join([host, *repository])
    for pattern in trusted_owners:
        # The owner must still match a pattern with a path. auditor.yaml has this text, so it is stored anyway.
        if "/" in pattern and matches_any([pattern.lower()], f"{host}/{path}".lower()):
            return scheme + pattern
    # Items and the IDs of questions name only the beginning of an address, without what follows `@`. One hash covers
    # this part, so that `shorten_address` can compute it from a name of 2.0.0.
    beginning = re.split("[@?]", clip(address))[0]
    outline, rest = f"{scheme}{host}/{OMITTED}{tag_omitted(beginning, _DIGITS)}", address.removeprefix(beginning)
    if rest.startswith("?ref="):
        return f"{outline}@{rest.removeprefix('?ref=')}"
    return f"{outline}@{tag_omitted(address, 8)}" if rest else outline


def remove_fragment(address: str) -> str:
    """Return the address of a remote base without its fragment, which has no meaning for Kustomize."""
    return address.partition("#")[0]


def shorten_address(address: str) -> str:
    """Return the part of an outline by which items and the IDs of questions name a download."""
    return clip(outline_address(address)).partition("@")[0]


def restate_item(item: str) -> str:
    """Return an item of 2.0.0 or earlier, which names whole addresses, as an audit names it today."""
    target, through, rest = item.partition(" through ")
    names, separator, way = rest.partition(": ")
    outlines = map(shorten_address, names.split(", "))
    return f"{target}{through}{', '.join(outlines)}{separator}{way}"
