"""Define the syntax tree of a script. Lines are counted from 0."""

import msgspec
from msgspec import Struct

REPLACEMENT = "\ue007"
"""Stands for the second slash in `${NAME/pattern/replacement}`."""


class ShellError(Exception):
    """A script cannot be parsed, or exceeds a limit. `line` is counted from 0."""

    def __init__(self, reason: str, line: int) -> None:
        super().__init__(reason)
        self.reason, self.line = reason, line


class Piece(msgspec.Struct, frozen=True, gc=False):
    """A part of a word."""

    kind: str
    """`text`, `variable`, `command` (a substitution), or `other` for arithmetic and expressions of the CI product,
    which stay unchanged."""
    text: str
    quoted: bool = False
    operator: str = ""
    """The operator of a variable, such as `:-` in `${NAME:-argument}`."""
    argument: Word | None = None
    body: tuple[Item, ...] = ()
    """The commands of a substitution."""
    index: Word | None = None
    """The subscript in `${NAME[index]}`."""

    @property
    def is_list(self) -> bool:
        """Whether it becomes one argument for each element, also in quotes."""
        return self.kind == "variable" and (self.index.raw if self.index else self.text) == "@"


class Word(msgspec.Struct, frozen=True, gc=False):
    pieces: tuple[Piece, ...]
    raw: str
    line: int
    elements: tuple[Word, ...] | None = None
    """The words in `NAME=(...)`. `NAME[KEY]=VALUE` has the element `[KEY]=VALUE`."""
    appends: bool = False
    """Whether the array keeps its earlier elements."""

    def raw_text(self) -> str:
        return "".join(piece.text for piece in self.pieces)


class Redirect(Struct):
    """A redirection. `operator` is `>`, `>>`, `<`, `<<`, `<<<`, or `>&` for `>&N`. For a here-document (`<<`),
    `target` is replaced by its text at the end of the line."""

    operator: str
    target: Word


class SimpleCommand(Struct, frozen=True):
    assigns: tuple[tuple[str, Word], ...]
    words: tuple[Word, ...]
    line: int


class If(Struct, frozen=True):
    branches: tuple[tuple[tuple[Item, ...], tuple[Item, ...]], ...]
    otherwise: tuple[Item, ...]


class Loop(Struct, frozen=True):
    """A loop. `variable` is "" for `while` and `until`, which have a `condition`. With `until`, the loop repeats
    while the condition fails."""

    variable: str
    words: tuple[Word, ...]
    condition: tuple[Item, ...]
    body: tuple[Item, ...]
    until: bool = False


class Case(Struct, frozen=True):
    """A `case` command, with the patterns of each arm."""

    word: Word
    arms: tuple[tuple[Item, ...], ...]
    patterns: tuple[tuple[Word, ...], ...] = ()
    falls_through: bool = False
    """Whether an arm ends with `;&` or `;;&`, so that several arms can run."""


class Group(Struct, frozen=True):
    body: tuple[Item, ...]
    subshell: bool = False


class Function(Struct, frozen=True):
    name: str
    body: tuple[Item, ...]


Node = SimpleCommand | If | Loop | Case | Group | Function


class Part(Struct, frozen=True):
    """One command of a pipe, with its redirections."""

    node: Node
    redirects: tuple[Redirect, ...] = ()


class Pipe(Struct, frozen=True):
    parts: tuple[Part, ...]
    negated: bool = False


class Item(Struct, frozen=True):
    """Pipes that `&&` and `||` connect. `operators` contains these operators."""

    pipes: tuple[Pipe, ...]
    operators: tuple[str, ...] = ()
    background: bool = False
