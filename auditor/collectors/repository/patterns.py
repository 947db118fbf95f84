"""Match patterns of CODEOWNERS and of risk paths without regular expressions.

A pattern is a state machine that reads a path folder by folder. A state is a position in the segments of the pattern. A
set of states is an integer with one bit for each, so that the set of a folder can be reused for everything below it.
The time is at most the product of the lengths of pattern and path.
"""

from msgspec import Struct

from auditor.readers.text.globs import matches_pieces
from auditor.readers.text.text_cache import cache_syntax_trees

MAX_LENGTH = 4096
"""Longer patterns are rejected: systems that git supports have no longer paths."""

_ONE, _MANY = 1, 2  # `?` and `*` within a segment; anything else in a segment is a literal character


class PatternError(Exception):
    """The pattern is invalid. `reason` is a clause without a period."""

    def __init__(self, reason: str) -> None:
        super().__init__(reason)
        self.reason = reason


class Segment(Struct, frozen=True):
    """The part of a pattern between two slashes. Exactly one of the first three fields is set."""

    literal: str | None = None
    """The text, if there is no wildcard."""
    chunks: tuple[str, ...] = ()
    """The texts between each `*`, if there is no `?`."""
    tokens: tuple[str | int, ...] = ()
    """Characters and wildcards."""
    mark: str = ""
    """A text that each matching name contains. Searching for it first is much faster."""

    def matches(self, name: str) -> bool:
        """Return whether the segment matches a complete file or folder name."""
        if self.literal is not None:
            return self.literal == name
        return matches_pieces(self.chunks, name) if self.chunks else _matches_tokens(self.tokens, name)

    def cost(self, name: str) -> int:
        """Return the maximum number of steps of `matches`, in units of one fast comparison."""
        return 1 + len(self.chunks) // 8 + len(self.tokens) * len(name) // 4


ANY_NAME = Segment(chunks=("", ""))
ANY_DEPTH = Segment()
"""`**`: any number of folders. It is compared by identity."""


def _matches_tokens(tokens: tuple[str | int, ...], name: str) -> bool:
    """Match greedily, and return to the last `*` after a mismatch. It takes at most len(tokens) * len(name) steps."""
    index = after_star = 0
    resume = -1
    token_count, length, position = len(tokens), len(name), 0
    while position < length:
        token = tokens[index] if index < token_count else None
        if token == _MANY:
            index += 1
            after_star, resume = index, position
        elif token == _ONE or (token is not None and token == name[position]):
            index += 1
            position += 1
        elif resume >= 0:
            resume += 1
            index, position = after_star, resume
        else:
            return False
    while index < token_count and tokens[index] == _MANY:
        index += 1
    return index == token_count


def parse_segment(text: str) -> Segment:
    """Parse a segment: `*` matches any characters, `?` one character, and a backslash escapes the next character."""
    if not ("*" in text or "?" in text or "\\" in text):
        return Segment(literal=text, mark=text)
    tokens: list[str | int] = []
    escaped = False
    for character in text:
        if escaped:
            tokens.append(character)
            escaped = False
        elif character == "\\":
            escaped = True
        elif character == "*":
            if not (tokens and tokens[-1] == _MANY):
                tokens.append(_MANY)
        else:
            tokens.append(_ONE if character == "?" else character)
    if escaped:
        tokens.append("\\")
    if _ONE in tokens:
        texts = "".join(token if isinstance(token, str) else "/" for token in tokens).split("/")
        return Segment(tokens=tuple(tokens), mark=max(texts, key=len))
    chunks = [""]
    for token in tokens:
        if isinstance(token, str):
            chunks[-1] += token
        else:
            chunks.append("")
    mark = max(chunks, key=len)
    return Segment(literal=mark, mark=mark) if len(chunks) == 1 else Segment(chunks=tuple(chunks), mark=mark)


class Pattern(Struct, frozen=True):
    """A pattern as a state machine, starting at the root."""

    segments: tuple[Segment, ...]
    includes_content: bool
    """Whether a pattern that matches a folder also matches everything in it."""
    reach: tuple[int, ...]
    """For each position, the set of positions that are active there, because `**` can match nothing."""

    @property
    def final(self) -> int:
        """Return the bit of the position after the last segment."""
        return 1 << len(self.segments)

    def start(self) -> int:
        """Return the set of positions at the root."""
        return self.reach[0]

    def step(self, state: int, name: str) -> int:
        """Return the set of positions after entering `name`; 0 if nothing below can match."""
        next_state, position, count = 0, 0, len(self.segments)
        while state:
            if state & 1:
                if position == count:
                    next_state |= self.final if self.includes_content else 0
                elif self.segments[position] is ANY_DEPTH:
                    next_state |= self.reach[position] | (self.final if position == count - 1 else 0)
                elif self.segments[position].matches(name):
                    next_state |= self.reach[position + 1]
            state >>= 1
            position += 1
        return next_state

    def matches(self, path: str) -> bool:
        """Return whether the pattern matches a file, relative to the root."""
        state = self.start()
        for name in path.split("/"):
            state = self.step(state, name)
            if not state:
                return False
        return bool(state & self.final)


def _build_pattern(segments: list[Segment], *, includes_content: bool) -> Pattern:
    """Build a pattern. Consecutive `**` are merged, because they match the same as one."""
    merged = [
        part
        for index, part in enumerate(segments)
        if not (index and part is ANY_DEPTH and segments[index - 1] is ANY_DEPTH)
    ]
    reach = [1 << len(merged)]
    for index in range(len(merged) - 1, -1, -1):
        can_skip = merged[index] is ANY_DEPTH and index < len(merged) - 1
        reach.append(1 << index | (reach[-1] if can_skip else 0))
    return Pattern(tuple(merged), includes_content, tuple(reversed(reach)))


def _parse_segments(text: str) -> list[Segment]:
    return [ANY_DEPTH if part == "**" else ANY_NAME if part == "*" else parse_segment(part) for part in text.split("/")]


def code_owners_pattern(text: str) -> Pattern:
    """Parse a pattern of CODEOWNERS (GitHub Docs, "About code owners", and the rules of gitignore).

    - A single name matches at any depth.
    - A slash before the end anchors the pattern to the root.
    - A trailing slash matches the content of a folder.
    - `*` as the last of several segments matches only direct children.
    - Other patterns that match a folder also match everything below it.
    - `/` matches nothing.
    """
    if len(text) > MAX_LENGTH:
        raise PatternError(f"the pattern is longer than {MAX_LENGTH} characters")
    if "***" in text:
        raise PatternError("`***` is not a valid pattern")
    if text in {"", "/"}:
        return Pattern((), includes_content=False, reach=(0,))
    body = text.removeprefix("/")
    parts = _parse_segments(body)
    if not text.startswith("/") and "/" not in body.removesuffix("/") and parts[0] is not ANY_DEPTH:
        parts.insert(0, ANY_DEPTH)
    if body.endswith("/"):
        parts[-1] = ANY_DEPTH
    return _build_pattern(parts, includes_content=parts[-1] is not ANY_NAME)


@cache_syntax_trees
def tree_pattern(text: str) -> Pattern:
    """Parse a glob for files and folders, relative to the root: `charts`, `**/migrations`. It matches the entry itself,
    not its content."""
    if len(text) > MAX_LENGTH:
        raise PatternError(f"the pattern is longer than {MAX_LENGTH} characters")
    parts = _parse_segments(text.removeprefix("./").strip("/"))
    return _build_pattern(parts, includes_content=False)
