"""Lines of a text report. They are wrapped to the width of the terminal and adapted to its encoding."""

import re
from collections.abc import Iterable, Iterator
from typing import TYPE_CHECKING, NamedTuple, TextIO, cast

from msgspec import Struct
from rich.cells import cell_len, set_cell_size
from rich.text import Text

from auditor.reports.common.words import CONFIRMED, KNOWN, encoding_for, replace_unencodable

if TYPE_CHECKING:
    from rich.console import Console

NARROWEST, WIDEST = 30, 140
COLORS = {
    "fail": "red",
    "error": "red",
    "unknown": "yellow",
    KNOWN: "magenta",
    "waived": "magenta",
    CONFIRMED: "green",
    "pass": "green",
    "not_applicable": "dim",
}
"""Status -> color."""

_CODE = re.compile(r"`[^`]*`")
_WORD_WITH_CODE = re.compile(r"(?<!\S)[^\s`]*`\S*`\S*")
_SHELL_WORD = re.compile(r"""(?:auditor |--[a-z-]+ (?!-|&&))?(?:'[^']*'|"[^"]*"|\$\([^)]*\)|\S)+""")
"""Matches a word of a command, `auditor` with its subcommand, or an option with its value."""
_SPACE_IN_CODE = "\u2420"
_WRAPPER = cast("Console", None)
"""`Text.wrap` uses its console only for justified text."""


class PlainOutput(Struct, frozen=True):
    """A pipe or file without styles. It replaces a console, which is slow to import."""

    file: TextIO
    width: int

    @property
    def encoding(self) -> str:
        return (self.file.encoding or "utf-8").lower()


class Line(NamedTuple):
    """A line of a report."""

    text: Text
    """Text with its styles. With `no_wrap`, it is neither wrapped nor shortened, for example because people copy it."""
    indent: int = 0
    """Indentation in columns."""
    hang: int = 0
    """Additional indentation of continuation lines."""
    keeps_code: bool = False
    """Whether code in backticks stays on one row, even if it is longer, so that people can copy it."""


EMPTY = Line(Text())


def unbroken(text: str, indent: int, style: str = "") -> Line:
    """Return a line that people copy. It is never wrapped."""
    return Line(Text(text, style, no_wrap=True), indent)


def labeled(label: str, text: str) -> Line:
    """Return the first line of a part, such as `Problems: none`."""
    return Line(Text.assemble((f"{label}:", "bold"), f" {text}"), 0, 3)


def command(label: str, text: str, width: int) -> Iterator[Line]:
    """Yield a shell command after a label. It continues after a backslash, so that people can paste it."""
    row = Text(f"{label}:", "bold", no_wrap=True)
    for word in _SHELL_WORD.findall(text):
        is_last = text.endswith(word)
        if row.plain != f"{label}:" and row.cell_len + cell_len(f" {word}" if is_last else f" {word} \\") > width:
            yield Line(row.append(" \\"))
            row = Text("  ", "bold", no_wrap=True)
        row.append(f" {word}")
    yield Line(row)


def as_printed(rows: Iterable[Text]) -> list[Line]:
    """Return the rows of `lay_out` as lines that are not wrapped again."""
    lines = [Line(row) for row in rows]
    for line in lines:
        line.text.no_wrap = True
    return lines


def cut(text: Text, width: int) -> Text:
    """Return the text with at most `width` columns, and with an ellipsis if it is longer."""
    text.truncate(max(width, 1), overflow="ellipsis")
    return text


def elide(name: str, width: int) -> str:
    """Return a name or a source line with at most `width` columns. If it is longer, it ends with three dots."""
    return name if cell_len(name) <= width else set_cell_size(name, max(width - 3, 1)).rstrip() + "..."


def elide_middle(name: str, width: int) -> str:
    """Return a name with at most `width` columns. Its end stays, because similar names differ there."""
    if cell_len(name) <= width:
        return name
    start = set_cell_size(name, max(width, 3) // 3).rstrip()
    return start + keep_end(name, max(width, 3) - cell_len(start))


def keep_end(path: str, width: int) -> str:
    """Return a path with at most `width` columns. If it is longer, it begins with an ellipsis."""
    return path if cell_len(path) <= width else "…" + set_cell_size(path[::-1], max(width - 1, 1))[::-1].lstrip()


def height(lines: Iterable[Line], width: int) -> int:
    """Return the number of rows that the lines fill on a terminal."""
    return sum(max(-(-line.cell_len // width), 1) for line in lay_out(lines, width))


def lay_out(lines: Iterable[Line], width: int) -> Iterator[Text]:
    """Yield the lines as they are printed: wrapped and indented. A backslash is inserted before text that a CI system
    would interpret as a command."""
    for line, indent, hang, keeps_code in lines:
        for number, part in enumerate((_wrap_around_code if keeps_code else _wrap)(line, width - indent, hang)):
            part.rstrip()
            output = Text(" " * (indent + (hang if number else 0)) if part.plain else "")
            yield output.append("\\" if part.plain.lstrip().startswith("::") else "").append_text(part)


def _wrap(line: Text, width: int, hang: int) -> list[Text]:
    """Return the parts of a line. The first has at most `width` columns, and the others `hang` columns less."""
    if line.no_wrap or _fits(line.plain, width):
        return [line]
    first_part = line.wrap(_WRAPPER, width)[0]
    remaining = line[len(first_part.plain) :]
    remaining = remaining[len(remaining.plain) - len(remaining.plain.lstrip()) :]
    return [first_part, *remaining.wrap(_WRAPPER, width - hang)]


def _wrap_around_code(line: Text, width: int, hang: int) -> list[Text]:
    """Return the parts of a line like `_wrap`, without a break in code. Code that is longer than a row gets its own."""
    joined = Text(_CODE.sub(lambda code: code[0].replace(" ", _SPACE_IN_CODE), line.plain), line.style)
    joined.spans = list(line.spans)
    long = (word for word in _WORD_WITH_CODE.finditer(joined.plain) if cell_len(word[0]) > width - hang)
    parts: list[Text] = []
    for number, piece in enumerate(joined.divide([offset for word in long for offset in word.span()])):
        text = piece[len(piece.plain) - len(piece.plain.lstrip()) :] if parts else piece
        if number % 2:
            parts.append(text)
        elif text.plain.strip() or len(text) == len(line):
            parts += _wrap(text, width - hang, 0) if parts else _wrap(text, width, hang)
    for part in parts:
        part.plain = part.plain.replace(_SPACE_IN_CODE, " ")
    return parts


def _fits(text: str, width: int) -> bool:
    """Return whether the text has at most `width` columns. The fast check is correct because no character before Hangul
    has two columns."""
    return (len(text) if max(text, default="") < "\u1100" else cell_len(text)) <= width


def width_of(console: Console | PlainOutput) -> int:
    """Return the width to fill. For a terminal that calls itself dumb, rich would only guess."""
    columns = console.width
    if not isinstance(console, PlainOutput) and console.is_dumb_terminal:
        import shutil

        columns = shutil.get_terminal_size((columns, 25)).columns
    return min(max(columns, NARROWEST), WIDEST)


def show(lines: Iterable[Line], console: Console | PlainOutput, width: int) -> None:
    """Print the lines to the console. Raises OSError if this is not possible."""
    encoding = encoding_for(console.encoding)
    is_unicode = encoding.lower().startswith("utf")
    for laid_out in lay_out(lines, width):
        line = laid_out if is_unicode else _encode(encoding, laid_out)
        if isinstance(console, PlainOutput) or console.color_system is None:
            line.expand_tabs(8)  # without styles, rich would do nothing else
            console.file.write(line.plain + "\n")
            continue
        console.print(
            line,
            no_wrap=True,
            overflow="ignore",
            crop=False,
            highlight=False,
            markup=False,
            emoji=False,
            soft_wrap=True,
        )
    console.file.flush()


def _encode(encoding: str, line: Text) -> Text:
    """Return a line with replacements for characters that the encoding does not support. Its styles are kept if the
    length stays the same."""
    plain = replace_unencodable(line.plain, encoding)
    return Text(plain, spans=line.spans if len(plain) == len(line.plain) else [])
