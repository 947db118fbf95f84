"""Decide by its words whether a text may document a migration policy."""

import re

_TOPICS = ("migration", "schema", "database", "column", "table", "ddl")
_ABOUT = re.compile(r"\b(?:(?:migration|schema|database|column|table)s?|DDL)\b", re.IGNORECASE)
_SPECIAL_I = "\u0130\u0131"
"""Letters that match `i` in patterns, but not after `casefold`."""


def is_about_migrations(text: str) -> bool:
    lower = text.casefold()
    return any(map(lower.__contains__, _TOPICS)) and has_match(_ABOUT, _TOPICS, text, lower)


def has_match(pattern: re.Pattern[str], starts: tuple[str, ...], text: str, lower: str) -> bool:
    """Return whether a text contains a pattern that begins with one of `starts`. `lower`: the result of `casefold`."""
    if len(lower) != len(text) or any(letter in text for letter in _SPECIAL_I):  # `lower` does not show each position
        return pattern.search(text) is not None
    for start in starts:
        position = -1
        while (position := lower.find(start, position + 1)) >= 0:
            if pattern.match(text, position):
                return True
    return False
