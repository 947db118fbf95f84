"""Compare two versions of a file line by line."""

from bisect import bisect_right
from collections.abc import Iterator
from difflib import SequenceMatcher
from itertools import pairwise

from msgspec import Struct

MAX_LINES = 3000
"""Maximum number of changed lines to compare. In a larger change, all lines count as edited."""


class Hunk(Struct, frozen=True):
    """Adjacent lines that the change edits, by their numbers."""

    removed: range
    added: range

    @property
    def lines(self) -> range:
        """Return the added lines. If there are none, return the line before the removed ones."""
        previous = max(self.added.start - 1, 1)
        return self.added or range(previous, previous + 1)


class EditedFile(Struct, frozen=True):
    """A file that the change edits."""

    text: list[str]
    """Lines of the file."""
    old_text: list[str]
    """Lines before the change."""
    hunks: list[Hunk]
    old_blob: str = ""
    """ID of the file before the change in Git. Empty if it is unknown."""

    @property
    def lines(self) -> list[int]:
        """Return the numbers of the lines that are new, or that precede removed lines."""
        return list(dict.fromkeys(line for hunk in self.hunks for line in hunk.lines))

    def hunk_at(self, line: int) -> Hunk | None:
        """Return the hunk that has a line in its `lines`."""
        index = bisect_right(self.hunks, line, key=lambda hunk: hunk.lines.start)
        return self.hunks[index - 1] if index and line in self.hunks[index - 1].lines else None


def find_edits(before: str, after: str) -> EditedFile:
    """Compare two versions of a file. In a new file, all lines are edited."""
    old, new = before.splitlines(), after.splitlines()
    start = 0
    while start < min(len(old), len(new)) and old[start] == new[start]:
        start += 1
    end = 0
    while end < min(len(old), len(new)) - start and old[-1 - end] == new[-1 - end]:
        end += 1
    was, now = old[start : len(old) - end], new[start : len(new) - end]
    blocks = (
        [(0, len(was), 0, len(now))]
        if len(was) + len(now) > MAX_LINES
        else [code[1:] for code in SequenceMatcher(None, was, now, autojunk=False).get_opcodes() if code[0] != "equal"]
    )
    parts, first = set(_first_lines_of_parts(new)), start + 1
    hunks = []
    for old_start, old_end, new_start, new_end in blocks:
        removed, added = range(first + old_start, first + old_end), range(first + new_start, first + new_end)
        cuts = [line for line in added if line in parts][0 if old else 1 :]  # the events belong to the first job
        limits = [added.start, *(line for line in cuts if line > added.start), added.stop]
        hunks += [Hunk(range(0) if low > added.start else removed, range(low, high)) for low, high in pairwise(limits)]
    return EditedFile(new, old, hunks)


def _first_lines_of_parts(text: list[str]) -> Iterator[int]:
    """Yield the first line of each job and of each YAML document."""
    in_jobs, depth, has_content = False, 0, False
    for number, line in enumerate(text, 1):
        if not line.strip() or line.lstrip().startswith("#"):
            continue
        if line.startswith("---") or (not has_content and line.startswith(("apiVersion:", "kind:"))):
            yield number
        has_content = True
        if not _indentation(line):
            in_jobs, depth = line.startswith("jobs:"), 0
        elif in_jobs and _indentation(line) == (depth := depth or _indentation(line)):
            yield number


def block_lines(text: list[str], line: int) -> Iterator[int]:
    """Yield the number of a line and of the lines indented below it. Yield all numbers if the line is unknown."""
    if not 0 < line <= len(text):
        yield from range(1, len(text) + 1)
        return
    yield line
    first = text[line - 1]
    indentation = _indentation(first)
    for number in range(line + 1, len(text) + 1):
        text_below = text[number - 1]
        # the entries of a list can have the same indentation as its key
        is_list_entry = text_below.lstrip().startswith("- ") and not first.lstrip().startswith("- ")
        if text_below.strip() and _indentation(text_below) <= indentation - is_list_entry:
            return
        yield number


def _indentation(line: str) -> int:
    return len(line) - len(line.lstrip())
