"""Compare names and paths that contain wildcards or references to unknown values."""

import fnmatch
import re

from auditor.readers.text.references import mask_references
from auditor.readers.text.text_cache import cache_by_text

MAX_PARTS = 40
_SPECIAL = re.compile(r"[$*?\[{]")
_CHOICE = re.compile(r"\{([^{}]*,[^{}]*)\}")


def find_references(text: str) -> list[tuple[int, int]]:
    """Return the start and end of each outermost reference in a text."""
    mask, spans = mask_references(text), list[tuple[int, int]]()
    for match in re.finditer(r"\$[{(]", text):
        start = match.start()
        if mask[start] == "x" and (not spans or start >= spans[-1][1]):
            opening, depth = text[start + 1], 0
            for end in range(start + 1, len(text)):
                depth += (text[end] == opening) - (text[end] == {"{": "}", "(": ")"}[opening])
                if depth == 0:
                    break
            spans.append((start, end + 1))
    return spans


@cache_by_text
def split_path(path: str) -> list[str]:
    """Return the parts of a path. A slash in a reference does not separate them."""
    return [path[match.start() : match.end()] for match in re.finditer(r"[^/]+", mask_references(path))]


@cache_by_text
def _with_wildcards(text: str) -> str:
    for start, end in reversed(find_references(text)):
        text = f"{text[:start]}*{text[end:]}"
    return text


def _have_common_ends(first: str, other: str) -> bool:
    """Return whether two patterns with wildcards start with the same text and can have the same end."""
    starts = sorted((first.partition("*")[0], other.partition("*")[0]), key=len)
    ends = sorted((first.rpartition("*")[2], other.rpartition("*")[2]), key=len)
    return bool(starts[0]) and starts[1].startswith(starts[0]) and ends[1].endswith(ends[0])


def matches(pattern: str, name: str) -> bool:
    """Return whether a name can match a pattern. References in both can have any value."""
    if pattern == name:
        return True
    if not _SPECIAL.search(pattern) and "$" not in name:
        return False
    first, other = _with_wildcards(pattern), _with_wildcards(name)
    if "*" in first and other != name and _have_common_ends(first, other):
        return True
    choice = _CHOICE.search(first)
    if choice and choice[0] == first and not _SPECIAL.search(choice[1]):  # a list of names
        is_match = other in choice[1].split(",")
    else:
        patterns = [first.replace(choice[0], item, 1) for item in choice[1].split(",")] if choice else [first]
        is_match = any(fnmatch.fnmatchcase(other, item) for item in patterns)
    return is_match or (other != name and fnmatch.fnmatchcase(first, other))


def matches_path(pattern: str, path: str, *, below: bool = False) -> bool:
    """Return whether a path can match a pattern, in which `**` stands for any folders. `below`: files in a matching
    folder also match."""
    if pattern.startswith("/") != path.startswith("/"):
        return False
    parts = split_path(path)[:MAX_PARTS]
    reached = {0}  # the numbers of parts that the pattern can have matched so far
    for item in split_path(pattern):
        if item == "**":
            reached = set(range(min(reached, default=len(parts) + 1), len(parts) + 1))
        elif item != ".":
            reached = {index + 1 for index in reached if index < len(parts) and matches(item, parts[index])}
    return bool(reached) if below else len(parts) in reached
