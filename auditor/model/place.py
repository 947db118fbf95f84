"""Sources, and locations in them."""

import hashlib
from typing import Literal

import msgspec


class At(msgspec.Struct, frozen=True, kw_only=True, forbid_unknown_fields=True, gc=False):
    """A location in a source."""

    source: str
    """ID of the source."""
    line: int = 0
    """Line, counted from 1. 0 stands for the complete source."""
    column: int = 0
    """Column, counted from 1. 0 stands for the complete line."""
    pointer: str = ""
    """JSON Pointer to the value (RFC 6901)."""


class Source(msgspec.Struct, frozen=True, kw_only=True, forbid_unknown_fields=True):
    """A source of facts, and how it was read."""

    uri: str
    """For a file, the path relative to the folder of the configuration. For a response, the request."""
    kind: Literal["file", "live", "configuration", "default", "rendered"]
    """Type of source."""
    collector: str = ""
    """Name of the collector that read it."""
    sha256: str = ""
    """SHA-256 of the original content. Empty if nothing was read."""
    size: int = 0
    """Size of the original content in bytes."""
    read_at: str = ""
    """Time when it was read (RFC 3339)."""
    status: str = "read"
    """`read`, or the reason why it was not read."""
    query: str = ""
    """Request to the server, or the command that rendered the file."""
    page: str = ""
    """URL where a person can see the same content. Empty if there is none."""


def source_id(uri: str) -> str:
    """Return the ID of the source with this URI: short, and always the same."""
    return "s" + hashlib.sha256(uri.encode()).hexdigest()[:12]
