"""Sets of Git references, written as in `environment.refs`: `branch main`, `tag v*`."""

from __future__ import annotations

from fnmatch import fnmatchcase

ANY_REF = "*"
"""Every branch and tag, and the code of every pull request."""
ANY_TAG = "tag *"


def is_pattern(ref: str) -> bool:
    """Return whether a text can stand for several references."""
    return any(character in ref for character in "*?[")


def intersect(first: str, second: str) -> str | None:
    """Return the references that both sets contain, None if there are none. For patterns that only overlap, return the
    first one."""
    if first == second or fnmatchcase(first, second):
        return first
    if fnmatchcase(second, first):
        return second
    starts = sorted((ref.partition("*")[0] for ref in (first, second)), key=len)
    return first if is_pattern(first) and is_pattern(second) and starts[1].startswith(starts[0]) else None
