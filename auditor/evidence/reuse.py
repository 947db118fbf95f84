"""The cache in which an audit keeps intermediate results for the next audit."""

from __future__ import annotations

from typing import Protocol


class RunCache(Protocol):
    """A few large objects by name, such as `files`. A name consists of lowercase letters, digits and hyphens.

    Neither method raises an error: without the cache, an audit only takes longer. The cache detects damaged objects,
    but it does not compress them, and it does not know which build or which input they belong to.
    """

    def load(self, name: str) -> bytes | None:
        """Return the data that was saved last, or None if it is missing, damaged or unreadable."""

    def save(self, name: str, data: bytes) -> None:
        """Replace an object atomically. Do nothing if it cannot be written."""
