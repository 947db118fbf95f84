"""Parts of sentences."""

from __future__ import annotations

from collections.abc import Sequence


def quote(name: str) -> str:
    """Return a name in backticks, unless it is a description that already has some."""
    return name if "`" in name else f"`{name}`"


def join_words(words: Sequence[str]) -> str:
    """Return "a", "a and b" or "a, b and c"."""
    return words[0] if len(words) == 1 else f"{', '.join(words[:-1])} and {words[-1]}"


def join_alternatives(names: Sequence[str]) -> str:
    """Return "a member of `a`, `b` or `c`". Names in backticks share the words before them, if these are the same."""
    prefixes = {name.partition("`")[0] for name in names}
    if len(prefixes) == 1 and all("`" in name for name in names):
        names = [names[0], *(name[name.index("`") :] for name in names[1:])]
    return names[0] if len(names) == 1 else f"{', '.join(names[:-1])} or {names[-1]}"


def capitalize(text: str) -> str:
    """Return the text with a capital first letter."""
    return text[:1].upper() + text[1:]


def count_noun(number: int, noun: str) -> str:
    """Return "1 approval" or "2 approvals"."""
    return f"{number} {noun}{'' if number == 1 else 's'}"
