"""Find migration policies in documentation."""

from __future__ import annotations

import re
from collections.abc import Iterator

from auditor.analysis.migrations.presence import may_document_policies
from auditor.analysis.migrations.repository_reader import HINT_READABLE, RepositoryReader, describe_read_error
from auditor.model import Fact, Gap
from auditor.model.facts.migrations import MigrationContract
from auditor.readers.folders import is_in_dependencies
from auditor.readers.git.placeholders import mark_search
from auditor.readers.text import memo
from auditor.readers.text.files import Unreadable
from auditor.readers.text.regex import compile_lazily
from auditor.readers.text.yaml import TextError, decode

_ITEM = compile_lazily(r"\s*(?:[-*+|]|\d+[.)])\s|\s*\|")
_ASIDE = compile_lazily(r"<!--.*?(?:-->|\Z)", re.DOTALL)
_OPEN = compile_lazily(
    r"\b(?:TODO|TBD|FIXME|tbc)\b|\bto be (?:written|done|decided|defined)\b|\bcoming soon\b|\blorem ipsum\b|\bplaceholder\b",
    re.IGNORECASE,
)
_TOPICS = ("migration", "schema", "database", "column", "table", "ddl")
_ABOUT = compile_lazily(r"\b(?:(?:migration|schema|database|column|table)s?|DDL)\b", re.IGNORECASE)
_NO = compile_lazily(
    r"\b(?:not|never|don['’]t|doesn['’]t|isn['’]t|aren['’]t|without|no longer|instead of|skip|ignore|unlike|optional)\b[^,;:.!?]{0,40}\Z",
    re.IGNORECASE,
)
_NO_AFTER = compile_lazily(
    r"\A[^,;:.!?]{0,12}\b(?:is|are|was)(?:\s+not\b|n['’]t\b|\s+optional\b|\s+overkill\b)", re.IGNORECASE
)
_SAYS = {
    "forward-only": compile_lazily(
        r"\bforward[- ]only\b|\b(?:roll|fix(?:es|ed)?|fixing|rolls|rolled)[- ]forward\b"
        r"|\bno\s+`?(?:goose\s+)?(?:down|undo|rollback)\b|\bno\s+\S+\s+(?:down|undo)\b"
        r"|\bcorrective migrations?\b"
        r"|\bcorrected by (?:another|a new) migration\b|\bnever\s+(?:run|use|roll|write)s?\b[^.\n]{0,40}\b(?:down|back|undo)\b",
        re.IGNORECASE,
    ),
    "expand/contract": compile_lazily(r"\bexpand\b[^.\n]{0,30}\bcontract\b|\bparallel change\b", re.IGNORECASE),
    "compatible": compile_lazily(
        r"\bbackwards?[- ]compatib|\b(?:previous|before it|prior|old|older|last)\b[^.\n]{0,30}"
        r"\b(?:code|deploy|release|version)|\bcode of the (?:deploy|release) before\b",
        re.IGNORECASE,
    ),
    "destructive gate": compile_lazily(r"\bdestructive\b", re.IGNORECASE),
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
_SPECIAL_I = "\u0130\u0131"
"""Letters that match `i` in patterns, but not after `casefold`."""


def documented_policies(text: str) -> tuple[list[str], int]:
    """Return the policies in a document about migrations, and the line of the first, from 1 (0 without policies).
    Headings, code blocks, comments and placeholders such as TODO are ignored."""
    text = _ASIDE.sub(lambda comment: "\n" * comment[0].count("\n"), text) if "<!--" in text else text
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


def read_contracts(reader: RepositoryReader, paths: list[str]) -> Iterator[tuple[str, Fact] | Gap]:
    """Yield a fact for each file that documents migration policies, and a gap for each unread document."""
    for path in dict.fromkeys(filter(may_document_policies, paths)):
        if is_in_dependencies(reader.place.root, path):
            continue
        identity = reader.identify(path)
        try:
            data = reader.peek(path)
            policies, line = _search_once(data)
            if policies:
                document = reader.open(path)
                yield identity, MigrationContract(at=document.at(line=line, column=1), says=policies)
        except Unreadable as error:
            mark_search(error, path, "migration_contract")
            source = reader.context.mention(reader.place.root / path, status=error.reason).source
            reason = describe_read_error(identity, error.reason)
            yield Gap(kind="migration_contract", path=identity, reason=reason, source=source, hint=HINT_READABLE)
        except TextError as error:
            source = reader.context.mention(reader.place.root / path).source
            reason = describe_read_error(identity, error.message)
            yield Gap(kind="migration_contract", path=identity, reason=reason, source=source, line=error.line)


def _search_once(data: bytes) -> tuple[list[str], int]:
    """Search a document once for both sides of a comparison."""
    return memo.remember(("migration policies", data), lambda: documented_policies(decode(data)), lambda _: 0)
