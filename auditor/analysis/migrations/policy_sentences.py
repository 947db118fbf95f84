"""Find the sentences that state a migration policy."""

import re
from collections.abc import Iterator

_TOPICS = ("migration", "schema", "database", "column", "table", "ddl")
_ABOUT = re.compile(r"\b(?:(?:migration|schema|database|column|table)s?|DDL)\b", re.IGNORECASE)
_SPECIAL_I = "\u0130\u0131"
"""Letters that match `i` in patterns, but not after `casefold`."""
_ITEM = re.compile(r"\s*(?:[-*+|]|\d+[.)])\s|\s*\|")
_OPEN = re.compile(
    r"\b(?:TODO|TBD|FIXME|tbc)\b|\bto be (?:written|done|decided|defined)\b|\bcoming soon\b|\blorem ipsum\b|\bplaceholder\b",
    re.IGNORECASE,
)
_NO = re.compile(
    r"\b(?:not|never|don['’]t|doesn['’]t|isn['’]t|aren['’]t|without|no longer|instead of|skip|ignore|unlike|optional)\b[^,;:.!?]{0,40}\Z",
    re.IGNORECASE,
)
_NO_AFTER = re.compile(
    r"\A[^,;:.!?]{0,12}\b(?:is|are|was)(?:\s+not\b|n['’]t\b|\s+optional\b|\s+overkill\b)", re.IGNORECASE
)
_SAYS = {
    "forward-only": re.compile(
        r"\bforward[- ]only\b|\b(?:roll|fix(?:es|ed)?|fixing|rolls|rolled)[- ]forward\b"
        r"|\bno\s+`?(?:goose\s+)?(?:down|undo|rollback)\b|\bno\s+\S+\s+(?:down|undo)\b"
        r"|\bcorrective migrations?\b"
        r"|\bcorrected by (?:another|a new) migration\b|\bnever\s+(?:run|use|roll|write)s?\b[^.\n]{0,40}\b(?:down|back|undo)\b",
        re.IGNORECASE,
    ),
    "expand/contract": re.compile(r"\bexpand\b[^.\n]{0,30}\bcontract\b|\bparallel change\b", re.IGNORECASE),
    "compatible": re.compile(
        r"\bbackwards?[- ]compatib|\b(?:previous|before it|prior|old|older|last)\b[^.\n]{0,30}"
        r"\b(?:code|deploy|release|version)|\bcode of the (?:deploy|release) before\b",
        re.IGNORECASE,
    ),
    "destructive gate": re.compile(r"\bdestructive\b", re.IGNORECASE),
}
_KEYWORDS = {
    "forward-only": ("forward", "down", "undo", "back", "correct"),
    "expand/contract": ("expand", "parallel change"),
    "compatible": ("compatib", "code", "deploy", "release", "version"),
    "destructive gate": ("destructive",),
}
"""Each match of a pattern in `_SAYS` contains one of these texts. Searching for them first is much faster."""
_STARTS = {
    "forward-only": ("forward", "roll", "fix", "no", "correct", "never"),
    "expand/contract": ("expand", "parallel change"),
    "compatible": ("backward", "previous", "before it", "prior", "old", "last", "code of the"),
    "destructive gate": ("destructive",),
}
"""Each match starts with one of these texts."""


def find_policies(text: str) -> tuple[list[str], int]:
    """Return the policies in a text without comments, and the line of the first, from 1 (0 without policies)."""
    if not _is_about_migrations(text):
        return [], 0
    joined = " ".join(map(str.strip, text.split("\n")))  # contains each sentence
    lower = joined.casefold()
    possible = {word: pattern for word, pattern in _SAYS.items() if _has_match(pattern, _STARTS[word], joined, lower)}
    lines: dict[str, int] = {}
    about = False
    for number, line, title in _sentences(text.split("\n")) if possible else ():
        about = about or _is_about_migrations(line)
        if title:
            continue
        lower = line.casefold()
        for word, pattern in possible.items():
            if (
                word not in lines
                and any(map(lower.__contains__, _KEYWORDS[word]))
                and _has_match(pattern, _STARTS[word], line, lower)
                and any(_is_requirement(line, match) for match in pattern.finditer(line))
                and not _OPEN.search(line)
            ):
                lines[word] = number
    if not about:
        return [], 0
    return [word for word in _SAYS if word in lines], min(lines.values(), default=0)


def _is_about_migrations(text: str) -> bool:
    lower = text.casefold()
    return any(map(lower.__contains__, _TOPICS)) and _has_match(_ABOUT, _TOPICS, text, lower)


def _has_match(pattern: re.Pattern[str], starts: tuple[str, ...], text: str, lower: str) -> bool:
    """Return whether a text contains a pattern that begins with one of `starts`. `lower`: the result of `casefold`."""
    if len(lower) != len(text) or any(letter in text for letter in _SPECIAL_I):  # `lower` does not show each position
        return pattern.search(text) is not None
    for start in starts:
        position = -1
        while (position := lower.find(start, position + 1)) >= 0:
            if pattern.match(text, position):
                return True
    return False


def _sentences(lines: list[str]) -> Iterator[tuple[int, str, bool]]:
    """Return each paragraph, list item and heading as (line from 1, text, whether it is a heading). Consecutive lines
    are joined, and code blocks are omitted."""
    paragraph: list[str] = []
    first = 0
    fenced = False
    for number, line in enumerate([*lines, ""], 1):
        fence = line.lstrip(" \t").startswith(("```", "~~~"))
        fenced = fenced != fence
        bare = line.strip()
        title = bare.startswith("#")
        under = bool(paragraph) and len(bare) > 2 and not bare.strip("=-")
        if paragraph and (fence or not bare or title or under or _ITEM.match(line) or len(paragraph) > 50):
            if under and len(paragraph) > 1:  # only its last line is the heading
                yield first, " ".join(paragraph[:-1]), False
                paragraph = paragraph[-1:]
            yield first, " ".join(paragraph), under
            paragraph = []
        if fence or fenced or under or not bare:
            continue
        if title:
            yield number, bare, True
            continue
        first = first if paragraph else number
        paragraph.append(bare)


def _is_requirement(line: str, match: re.Match[str]) -> bool:
    """Return whether a match is part of a sentence without words that negate it."""
    if len(re.findall(r"\w+", line)) < 4 and not re.match(r"\s*(?:[-*+]|\d+\.)\s", line):
        return False
    return _NO.search(line[: match.start()]) is None and _NO_AFTER.match(line[match.end() :]) is None
