"""Reduce the titles of pull requests and commits to what the controls evaluate: whether they state a type of change.

A run reads the changes of the past weeks, and cannot be shortened without losing its proof. With whole titles, a bundle
would disclose work from before its period. Only the register keeps them, because an export can cut it to the period.
"""

import re
from typing import Any

from auditor.words import OMITTED

_TYPE = r"([A-Za-z]+)(?:\([^()]+\))?!?: *[^ ]"
"""As in the control `branches.conventional_titles`. It is not compiled here, because each audit imports this module."""
_USUAL_TYPES = frozenset({"build", "chore", "ci", "docs", "feat", "fix", "perf", "refactor", "revert", "style", "test"})
_BEGINNINGS_OF_GIT = ('Revert "', "Merge ")


def outline_title(title: str) -> str:
    """Return `fix: …` for `fix(cart): round prices`. The outline of an outline is the same."""
    if typed := re.match(_TYPE, title):
        # Any other word can be a name, as in `Acme: prepare the purchase`.
        kind = typed[1] if typed[1] in _USUAL_TYPES else "other"
        return f"{kind}: {OMITTED}"
    for beginning in _BEGINNINGS_OF_GIT:
        if title.startswith(beginning):
            return beginning + OMITTED
    return OMITTED if title else ""


def is_outline(title: str | None) -> bool:
    """Return whether the words of a title were omitted."""
    return bool(title) and title == outline_title(title or "")


def outline_titles(value: dict[str, Any], *fields: str) -> None:
    """Replace these fields of an object in a response with their outlines."""
    for name in fields:
        if isinstance(value.get(name), str):
            value[name] = outline_title(value[name])
