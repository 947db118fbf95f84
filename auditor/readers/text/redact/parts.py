"""Find which of many fixed texts occur in a file. A pattern that starts with a rare character finds several at once."""

import re
from collections.abc import Iterable

_RARE_FIRST = "_qJzxw/SA.vkp"
"""Characters, roughly by their frequency in pipelines. They affect only the speed."""


def group_parts(parts: Iterable[str]) -> dict[str, list[str]]:
    """Return the texts in groups, each under a pattern that finds any text of the group."""
    groups: dict[str, list[str]] = {}
    for part in parts:
        groups.setdefault(next(filter(part.__contains__, _RARE_FIRST), part[0]), []).append(part)
    return {_build_pattern(character, group): group for character, group in groups.items()}


def _build_pattern(character: str, parts: list[str]) -> str:
    endings = (f"{re.escape(part.partition(character)[2])}(?<={re.escape(part)})" for part in parts)
    return f"{re.escape(character)}(?:{'|'.join(endings)})"


def find_parts(text: str, searches: Iterable[tuple[re.Pattern[str], list[str]]]) -> list[str]:
    """Return the parts that a text contains. `searches`: the result of `group_parts` with compiled patterns."""
    return [part for pattern, parts in searches if pattern.search(text) for part in parts if part in text]
