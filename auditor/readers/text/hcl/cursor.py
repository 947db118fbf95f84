"""A position in HCL text, and the tokens at it."""

import re
from bisect import bisect_right

MAX_DEPTH = 60

_NAME = re.compile(r"[^\W\d][\w-]*")
_NUMBER = re.compile(r"[0-9]+(?:\.[0-9]+)?(?:[eE][+-]?[0-9]+)?")
_DIGITS = re.compile(r"[0-9]+")
_SPACES = re.compile(r"[ \t\r]+")
_SPACES_AND_BREAKS = re.compile(r"[ \t\r\n]+")


class HclError(Exception):
    """The text is not valid HCL or exceeds a limit. `line` begins at 1, and 0 means unknown."""

    def __init__(self, message: str, line: int) -> None:
        super().__init__(message)
        self.message, self.line = message, line


class Cursor:
    """A position in a text. `pos` is the offset."""

    __slots__ = ("_lines", "depth", "pos", "text")

    def __init__(self, text: str) -> None:
        self.text, self.pos, self.depth = text, 0, 0
        self._lines = [match.end() for match in re.finditer("\n", text)]

    def place(self, pos: int | None = None) -> tuple[int, int]:
        """Return line and column."""
        offset = self.pos if pos is None else pos
        line = bisect_right(self._lines, offset)
        return line + 1, offset - (self._lines[line - 1] if line else 0) + 1

    def fail(self, message: str) -> HclError:
        return HclError(message, self.place()[0])

    def peek(self, length: int = 1) -> str:
        return self.text[self.pos : self.pos + length]

    def skip(self, text: str) -> bool:
        """Move behind the text if it is next, and return whether it is."""
        is_next = self.text.startswith(text, self.pos)
        if is_next:
            self.pos += len(text)
        return is_next

    def expect(self, text: str) -> None:
        if not self.skip(text):
            raise self.fail(f"missing `{text}`")

    def enter(self) -> None:
        self.depth += 1
        if self.depth > MAX_DEPTH:
            raise self.fail(f"nested deeper than {MAX_DEPTH} levels")

    def leave(self) -> None:
        self.depth -= 1

    def space(self, *, lines: bool = False) -> None:
        """Skip whitespace and comments, and with `lines` also line breaks."""
        while True:
            spaces = self.take(_SPACES_AND_BREAKS if lines else _SPACES)
            if self.peek() == "#" or self.peek(2) == "//":
                end = self.text.find("\n", self.pos)
                self.pos = len(self.text) if end < 0 else end
            elif self.peek(2) == "/*":
                end = self.text.find("*/", self.pos + 2)
                if end < 0:
                    raise self.fail("unclosed comment")
                self.pos = end + 2
            elif not spaces:
                return

    def name(self) -> str:
        """Read a name. Return "" if there is none."""
        return self.take(_NAME)

    def digits(self) -> str:
        return self.take(_DIGITS)

    def take(self, pattern: re.Pattern[str]) -> str:
        """Read the match of a pattern. Return "" if there is none."""
        match = pattern.match(self.text, self.pos)
        if match is None:
            return ""
        self.pos = match.end()
        return match[0]

    def number(self) -> float | int:
        match = _NUMBER.match(self.text, self.pos)
        if match is None or len(match[0]) > 40:
            raise self.fail("invalid number")
        self.pos = match.end()
        return int(match[0]) if match[0].isdigit() else float(match[0])
