"""Parse CODEOWNERS like GitHub: the last matching line applies, invalid lines are skipped, and a line without owners
removes them.

The rules are those in GitHub Docs, "About code owners". Lines whose meaning is not documented are `unspecified`: they
are kept with the widest possible meaning, and the owners of files that they match are unknown.
"""

import re
import string

from msgspec import Struct

from auditor.collectors.repository.patterns import MAX_LENGTH, Pattern, PatternError, code_owners_pattern
from auditor.readers.text.encoding import decode_text

MAX_BYTES = 3 * 1024 * 1024
"""GitHub does not load a larger file ("must be under 3 MB")."""

_PATTERN = re.compile(r"(?>[^\\ \t]++|\\.?)*+")
_WORD = re.compile(r"[^ \t]+")
_NAME_CHARACTERS = frozenset(string.ascii_letters + string.digits + "-_")
_TEAM_CHARACTERS = _NAME_CHARACTERS | {"."}
_LOCAL_PART_CHARACTERS = frozenset(string.ascii_letters + string.digits + "!#$%&'*+-/=?^_`{|}~.")
_DOMAIN_CHARACTERS = frozenset(string.ascii_letters + string.digits + "-.")


class Rule(Struct, frozen=True):
    """A line that assigns owners."""

    line: int
    pattern: Pattern
    owners: tuple[str, ...]
    certain: bool = True
    """False if its meaning is not documented."""


class Note(Struct, frozen=True):
    """A message about a line, without a period."""

    line: int
    column: int
    message: str


class Match(Struct, frozen=True):
    """The line that applies to a file. Without owners, the file explicitly has none."""

    line: int
    owners: tuple[str, ...]
    certain: bool = True


class CodeOwners(Struct):
    """The content of a CODEOWNERS file."""

    rules: list[Rule] = []
    """In the order of the lines."""
    invalid: list[Note] = []
    """Lines that GitHub skips."""
    unspecified: list[Note] = []
    """Lines whose meaning is not documented."""
    suspicious: list[Note] = []
    """Lines whose path looks like a mistake. They are reported only if no file matches."""
    garbled: list[Note] = []
    """Problems with the encoding or line breaks that prevent GitHub from separating the lines."""


def parse(data: bytes) -> CodeOwners:
    """Parse a file of at most MAX_BYTES. Errors become notes and never raise."""
    code_owners = CodeOwners()
    if decode_text(data).encoding == "utf_16" or b"\0" in data[:2]:
        code_owners.garbled.append(
            Note(1, 1, "The file is UTF-16. GitHub supports only UTF-8 and ignores all of its lines.")
        )
        return code_owners
    text = data.decode("utf-8-sig", errors="replace")
    for number, line in enumerate(text.split("\n"), 1):
        first_line, *further_lines = line.rstrip("\r").split("\r")
        rules_of_line = [
            part
            for part in (first_line, *further_lines)
            if part.strip(" \t") and not part.lstrip(" \t").startswith("#")
        ]
        if further_lines and rules_of_line:
            message = f"Only carriage returns separate these {len(further_lines) + 1} lines. GitHub reads them as one line and ignores it."
            code_owners.garbled.append(Note(number, len(first_line) + 1, message))
        elif rules_of_line:
            _parse_line(code_owners, number, first_line)
    return code_owners


def _parse_line(code_owners: CodeOwners, number: int, line: str) -> None:
    body = line.strip(" \t")
    column = len(line) - len(line.lstrip(" \t")) + 1
    pattern, rest, offset = _split_line(body)
    owners, invalid_owner, undocumented = _parse_owners(rest, column + offset)
    reason = _find_error(body, pattern)
    if reason or invalid_owner:
        code_owners.invalid.append(
            Note(number, column, reason)
            if reason or not invalid_owner
            else Note(number, invalid_owner.column, invalid_owner.message)
        )
        if invalid_owner or reason != _BRACKETS_ERROR:
            return
    undocumented_part = "" if reason else undocumented or _find_undocumented_part(pattern)
    if undocumented_part:
        code_owners.unspecified.append(Note(number, column, undocumented_part))
    if not reason and (mistake := _find_likely_mistake(pattern, has_no_owners=not owners)):
        code_owners.suspicious.append(Note(number, column, mistake))
    _add_rule(code_owners, number, pattern, owners, certain=not (reason or undocumented_part))


_BRACKETS_ERROR = "CODEOWNERS does not support `[ ]` ranges"


def _find_error(body: str, pattern: str) -> str:
    """Return why GitHub skips a line with this pattern, or ""."""
    if "\ufffd" in body:
        return "it is not UTF-8 text"
    if not body.isprintable() and any(ord(character) < 32 and character != "\t" for character in body):
        return "it contains a control character"
    if pattern.startswith("!"):
        return "CODEOWNERS does not support `!`"
    if pattern.startswith("\\#"):
        return "CODEOWNERS does not support `\\#`"
    if "***" in pattern:
        return "`***` is not a valid pattern"
    if "[" in pattern or "]" in pattern:
        return _BRACKETS_ERROR
    return ""


_UNSUPPORTED_CHARACTERS = {
    "{": "CODEOWNERS does not support alternatives in `{ }`",
    ",": "a comma does not separate paths",
    '"': "quotation marks are part of the path",
    "'": "quotation marks are part of the path",
}


def _find_likely_mistake(pattern: str, *, has_no_owners: bool) -> str:
    """Return why a valid pattern is probably a mistake, or ""."""
    before, at_sign, owner = pattern.rpartition("@")
    if is_owner(pattern) or (at_sign and is_owner(at_sign + owner) and (has_no_owners or not before.endswith("/"))):
        return "it begins with an owner instead of a path"
    if pattern == "-":
        return "it begins with the marker of a list instead of a path, such as `*` for all files"
    if pattern == "/" or not {"", ".", ".."}.isdisjoint(pattern.removeprefix("/").removesuffix("/").split("/")):
        return "the path must start at the root, such as `/docs/`, or be `*` for all files"
    return next((message for sign, message in _UNSUPPORTED_CHARACTERS.items() if sign in pattern), "")


def _find_undocumented_part(pattern: str) -> str:
    """Return which part of a pattern GitHub does not document, or ""."""
    if "**/**" in pattern or pattern.endswith("**/"):
        return "GitHub does not document what `**/` matches before another `**` or at the end"
    if "#" in pattern:
        return "GitHub does not document whether a `#` in a pattern starts a comment"
    if len(pattern) > MAX_LENGTH:
        return f"the pattern is longer than {MAX_LENGTH} characters"
    return ""


def _add_rule(code_owners: CodeOwners, number: int, pattern: str, owners: tuple[str, ...], *, certain: bool) -> None:
    interpretations = [pattern]
    if "#" in pattern:
        interpretations.append(pattern.partition("#")[0].removesuffix("\\"))
    for interpretation in interpretations:
        try:
            compiled = code_owners_pattern(interpretation)
        except PatternError:
            compiled = code_owners_pattern("**")
        code_owners.rules.append(Rule(number, compiled, owners, certain))


def _split_line(body: str) -> tuple[str, str, int]:
    """Return the pattern, the rest of the line, and the offset of the rest. A blank after a backslash belongs to the
    pattern."""
    end = match.end() if (match := _PATTERN.match(body)) else 0
    return body[:end], body[end:], end


def _parse_owners(rest: str, column: int) -> tuple[tuple[str, ...], Note | None, str]:
    """Return the owners, the first invalid one, and what is not documented about them. A word that starts with `#`
    starts a comment."""
    owners: list[str] = []
    for match in _WORD.finditer(rest):
        word, position = match[0], column + match.start()
        if word.startswith("#"):
            break
        if is_owner(word):
            owners.append(word)
            continue
        before, hash_sign, _ = word.partition("#")
        if hash_sign and is_owner(before):
            doubt = "GitHub does not document whether a `#` directly after an owner starts a comment"
            return (*owners, before), None, doubt
        message = f"`{word[:60]}` is not an owner (@user, @organization/team or an email address)"
        return (), Note(0, position, message), ""
    return tuple(owners), None, ""


def is_owner(word: str) -> bool:
    """Return whether the word has the form @user, @organization/team or an email address."""
    if word.startswith("@"):
        name, slash, team = word[1:].partition("/")
        return _contains_only(name, _NAME_CHARACTERS) and (not slash or _contains_only(team, _TEAM_CHARACTERS))
    local, _, domain = word.rpartition("@")
    return (
        _contains_only(local, _LOCAL_PART_CHARACTERS)
        and _contains_only(domain, _DOMAIN_CHARACTERS)
        and all(domain.split("."))
        and "." in domain
    )


def _contains_only(text: str, allowed: frozenset[str]) -> bool:
    return bool(text) and allowed.issuperset(text)
