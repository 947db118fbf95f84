"""Extract commands and text to paste from the output of `auditor`, as a reader would."""

import re
from collections.abc import Iterator
from textwrap import dedent

from tests.journeys.terminal import Output

STEP = r"(?m)^[\d.]+\. .*\n(?:(?: .*)?\n)*"
"""A numbered step of a list, with its indented lines."""


def list_blocks(text: str) -> Iterator[tuple[str, str]]:
    """Yield each block that is indented further than the line before it, as the text since the last block and the block.

    The continuation of a list item or of a numbered title is no block.
    """
    lines, start, number = text.splitlines(), 0, 1
    while number < len(lines):
        margin, end = _margin(lines[number - 1]), number
        while end < len(lines) and lines[number - 1].strip() and len(lines[end]) - len(lines[end].lstrip()) > margin:
            end += 1
        if end > number:
            yield "\n".join(lines[start:number]), dedent("\n".join(lines[number:end]))
            start = end
        number = end + 1


def find_block(output: Output, first_words: str) -> str:
    """Return the line that begins with these words, and the following lines that are indented at least as far."""
    match = re.search(rf"(?m)^( *){re.escape(first_words)}.*\n(?:\1.*\S.*\n)*", output.text)
    assert match, f"No line begins with {first_words}"
    return dedent(match[0])


def find_block_after(output: Output, sentence: str) -> str:
    """Return the first block after a sentence, which can be wrapped."""
    match = re.search(r"(?m)^.*" + r"\s+".join(map(re.escape, sentence.split())) + r".*\n(?:.+\n)*", output.text)
    assert match, f"The output does not contain: {sentence}"
    return next(list_blocks(match[0]))[1]


def find_command(output: Output, start: str) -> str:
    """Return a command that begins with these words, and stands in backticks or at the end of a line."""
    quoted = re.search(rf"`({re.escape(start)}[^`]*)`", output.words)
    match = quoted or re.search(rf"(?m)({re.escape(start)}.*)$", output.text)
    assert match, f"The output names no command {start}"
    return match[1]


def _margin(line: str) -> int:
    line = re.sub(r"^\d\.\d+\. ", "1. ", line)  # the steps of a part are indented like other steps
    return re.match(r" *(?:(?:- |\d+\. |Q\d+ )(?=[A-Z`]))?", line).end() + 2 * line.startswith("  Fix")
