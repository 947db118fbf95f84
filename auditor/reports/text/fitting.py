"""Fits a screen into a number of rows. No text is cut: a part that is too long is replaced by a shorter version."""

from collections.abc import Iterable, Iterator, Sequence
from enum import IntEnum, auto
from itertools import pairwise

from rich.cells import cell_len

from auditor.reports.text.lines import EMPTY, Line, lay_out


class Need(IntEnum):
    """How much the reader needs a version of a part. Rows are assigned in this order."""

    ALWAYS = auto()
    """The version has a small, fixed size in every report."""
    PROBLEMS = auto()
    """The first problems, each with its location and fix."""
    SETUP = auto()
    """An error in auditor.yaml, and how to add a token or a cluster."""
    CONTEXT = auto()
    """Lines that the answer needs to be understood, such as the title, and who can change the service."""
    ANSWER = auto()
    """The last need for which a short screen grows."""
    FIXES = auto()
    PATHS = auto()
    SOURCE = auto()
    LIMITS = auto()
    SPACE = auto()
    CAUSE = auto()
    HINT = auto()
    WHOLE_FIX = auto()
    DETAIL = auto()
    OTHER_FINDINGS = auto()
    EXTRA = auto()


Part = list[tuple[Need, list[Line]]]
"""The versions of a part of the screen, from the shortest to the most complete. At most one of them is shown."""

SPACE: Part = [(Need.SPACE, [EMPTY])]
"""An empty line, if there is room."""


def always(*lines: Line) -> Part:
    """Return a part that is on every screen."""
    return [(Need.ALWAYS, list(lines))]


def height(lines: Iterable[Line], width: int) -> int:
    """Return the number of rows that the lines fill on a terminal."""
    return sum(count_rows(line.plain, width) for line in lay_out(lines, width))


def count_rows(text: str, width: int) -> int:
    """Return the number of rows into which a terminal breaks one line."""
    return max(-(-cell_len(text) // width), 1)


def fit(parts: Sequence[Part], width: int, rows: int, spare_rows: int = 0) -> Iterator[Line]:
    """Yield the most complete version of each part for which there is room. Only the needs up to `ANSWER` can use the
    `spare_rows`."""
    versions = sorted((need, index, level) for index, part in enumerate(parts) for level, (need, _) in enumerate(part))
    chosen: dict[int, tuple[int, int]] = {}  # part -> version and its height
    for need, index, level in versions:
        current, used = chosen.get(index, (-1, 0))
        lines = parts[index][level][1]
        room = rows + spare_rows if need <= Need.ANSWER else rows
        is_hopeless = sum(len(line.text) for line in lines) > (room + used) * width
        if level < current or (is_hopeless and need != Need.ALWAYS):
            continue
        size = height(lines, width)
        if need == Need.ALWAYS or size - used <= max(room, 0):
            chosen[index] = level, size
            rows -= size - used
    shown = [line for index, (level, _) in sorted(chosen.items()) for line in parts[index][level][1]]
    yield from (line for previous, line in pairwise([EMPTY, *shown]) if line.text or previous.text)


def complete(parts: Iterable[Part]) -> Iterator[Line]:
    """Yield the most complete version of each part, without repeated or final empty lines."""
    shown = [line for part in parts if part for line in part[-1][1]]
    yield from (line for line, following in pairwise([*shown, EMPTY]) if line.text or following.text)


def first_that_fits(texts: Iterable[str], room: int) -> str:
    """Return the first text with at most `room` columns, or "" if there is none."""
    return next((text for text in texts if text and cell_len(text) <= room), "")
