"""Find the position of each line in a block scalar, such as a script in a pipeline file."""

from collections.abc import Callable

from msgspec import Struct

from auditor.readers.text.encoding import decode_text
from auditor.readers.text.yaml import split_lines

Position = tuple[int, int]
"""Line and column, counted from 1."""


class _Lines(Struct, frozen=True):
    """Returns the position of a line in a scalar. Unlike a function, it can be compared."""

    first: int
    last: int
    column: int = 1

    def __call__(self, number: int) -> Position:
        return min(self.first + number, self.last), self.column


def line_finder(data: bytes) -> Callable[[int, int], Callable[[int], Position]]:
    """Return a function for the scalars of a YAML file. It takes the line and column of a scalar, and returns a function
    that returns the position of each line of its text, counted from 0. It is exact only for literal blocks (`|`)."""
    lines = split_lines(decode_text(data).text)

    def find_lines(line: int, column: int) -> Callable[[int], Position]:
        start = lines[line - 1][column - 1 :] if 0 < line <= len(lines) else ""
        while start[:1] in {"&", "!"}:
            start = start.partition(" ")[2].lstrip()
        if start[:1] not in {"|", ">"}:
            return _Lines(line, line, column)
        first = min(line + 1, len(lines))
        return _Lines(first, len(lines) if start[0] == "|" else first)

    return find_lines
