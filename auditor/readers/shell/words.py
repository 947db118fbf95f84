"""Parse words with quotes, variables and substitutions. Each function moves the cursor forward, so parsing takes
linear time."""

import re
from bisect import bisect_right
from collections.abc import Callable

from msgspec import Struct

from auditor.readers.shell.tree import REPLACEMENT, Item, Piece, Redirect, ShellError, Word

MAX_DEPTH = 40
MAX_TEXT = 512 * 1024
MAX_STEPS = 20_000
MAX_ARITHMETIC = 4096

BREAKS = frozenset(" \t\n;&|<>()")
_NAME = re.compile(r"[A-Za-z_][A-Za-z0-9_]*|[0-9]+|[@*#?$!-]")
_PLAIN_WORD = re.compile(r"""[^ \t\n;&|<>()\\'"$`]++(?![\\'"$`(])""")
_PLAIN_TEXT = re.compile(r"""[^ \t\n;&|<>()\\'"$`]++""")
_QUOTED_VARIABLE = re.compile(r'"\$([A-Za-z_][A-Za-z0-9_]*+)"(?![^ \t\n;&|<>()])')
_QUOTED_TEXT = re.compile(r"""[^\\'"$`}]+""")
_PARENTHESIS = re.compile(r"""[()]|\\.|'[^']*+'|"(?:[^"\\]|\\.)*+\"""", re.DOTALL)
"""A parenthesis, or quoted text in which parentheses do not count."""
_LEVELS = {"(": 1, ")": -1}
_LINE_END = re.compile("\n")
_OPERATORS = frozenset({":-", ":=", ":?", ":+", "##", "%%", "//", "^^", ",,", *"-=?+#%/:^,@"})
_ESCAPES = {"n": "\n", "t": "\t", "r": "\r", "\\": "\\", "'": "'", '"': '"'}


class HereDocument(Struct):
    """A here-document whose text starts on the next line."""

    redirect: Redirect
    delimiter: str
    indented: bool
    literal: bool


class Cursor(Struct):
    """A position in a script. `first` is the line number of the first character."""

    text: str
    parse_items: Callable[[Cursor, frozenset[str]], list[Item]]
    """Parses the commands of a command substitution. Commands contain words, and words contain commands."""
    pos: int = 0
    depth: int = 0
    steps: int = 0
    first: int = 0
    pending: list[HereDocument] = []
    _lines: list[int] = []

    def __post_init__(self) -> None:
        if len(self.text) > MAX_TEXT:
            raise ShellError(f"the script is larger than {MAX_TEXT // 1024} KiB", 0)
        self._lines = [match.end() for match in _LINE_END.finditer(self.text)]

    def line(self, pos: int | None = None) -> int:
        return self.first + bisect_right(self._lines, self.pos if pos is None else pos)

    def peek(self, length: int = 1) -> str:
        return self.text[self.pos : self.pos + length]

    def skip(self, text: str) -> bool:
        """Move behind the text if it is next, and return whether it is."""
        is_next = self.text.startswith(text, self.pos)
        if is_next:
            self.pos += len(text)
        return is_next

    def fail(self, reason: str) -> ShellError:
        return ShellError(reason, self.line())

    def enter(self) -> None:
        self.depth += 1
        if self.depth > MAX_DEPTH:
            raise self.fail(f"the script has more than {MAX_DEPTH} nested levels")

    def step(self) -> None:
        self.steps += 1
        if self.steps > MAX_STEPS:
            raise self.fail(f"the script has more than {MAX_STEPS} commands")


def parse_word(cursor: Cursor, *, breaks: frozenset[str] = BREAKS) -> Word | None:
    """Return the word at the cursor, None if there is none."""
    start = cursor.pos
    if breaks is BREAKS and (word := _PLAIN_WORD.match(cursor.text, start)):
        cursor.pos = word.end()
        return Word((Piece("text", word[0]),), word[0], cursor.line(start))
    if breaks is BREAKS and (word := _QUOTED_VARIABLE.match(cursor.text, start)):
        cursor.pos = word.end()
        return Word((Piece("variable", word[1], quoted=True),), word[0], cursor.line(start))
    pieces: list[Piece] = []
    plain: list[str] = []
    while cursor.pos < len(cursor.text):
        char = cursor.text[cursor.pos]
        if char in "<>" and cursor.peek(2)[1:] == "(" and cursor.pos == start and breaks is BREAKS:
            cursor.pos += 2
            _end_text(plain, pieces)
            pieces.append(_parse_substitution(cursor, cursor.pos - 2, quoted=True))
            continue
        if char == "(" and breaks is BREAKS and plain and plain[-1][-1] in "?*+@!" and cursor.peek(2) != "()":
            _parse_pattern_list(cursor, plain, pieces)
            continue
        if char in breaks:
            break
        if breaks is BREAKS and (text := _PLAIN_TEXT.match(cursor.text, cursor.pos)):
            plain.append(text[0])
            cursor.pos = text.end()
        elif not _parse_special(cursor, char, plain, pieces):
            plain.append(char)
            cursor.pos += 1
    _end_text(plain, pieces)
    raw = cursor.text[start : cursor.pos]
    if not raw:
        return None
    return Word(tuple(pieces) or (Piece("text", "", quoted=True),), raw, cursor.line(start))


def _parse_pattern_list(cursor: Cursor, plain: list[str], pieces: list[Piece]) -> None:
    """Parse the parentheses of an extended pattern such as `!(a|b)`, in which no character ends the word."""
    level = 0
    while char := cursor.peek():
        if _parse_special(cursor, char, plain, pieces):
            continue
        plain.append(char)
        cursor.pos += 1
        level += _LEVELS.get(char, 0)
        if level == 0:
            return
    raise cursor.fail("unclosed pattern")


def _parse_special(cursor: Cursor, char: str, plain: list[str], pieces: list[Piece]) -> bool:
    """Parse a quote, an escape or `$` at the cursor. Returns False for an ordinary character."""
    if char == "\\":
        following = cursor.peek(2)[1:]
        if following != "\n":
            _end_text(plain, pieces)
            pieces.append(Piece("text", following, quoted=True))
        cursor.pos += 2
    elif char == "'":
        end = cursor.text.find("'", cursor.pos + 1)
        if end < 0:
            raise cursor.fail("unclosed quote")
        _end_text(plain, pieces)
        pieces.append(Piece("text", cursor.text[cursor.pos + 1 : end], quoted=True))
        cursor.pos = end + 1
    elif char == '"':
        _end_text(plain, pieces)
        cursor.pos += 1
        quoted_pieces = parse_quoted(cursor, '"')
        pieces.extend(quoted_pieces or [Piece("text", "", quoted=True)])
    elif char in "$`":
        if (piece := _parse_expansion(cursor, quoted=False)) is None:
            return False
        _end_text(plain, pieces)
        pieces.append(piece)
    else:
        return False
    return True


def _end_text(plain: list[str], pieces: list[Piece], *, quoted: bool = False) -> None:
    """Add the literal text so far as a piece."""
    if plain:
        pieces.append(Piece("text", "".join(plain), quoted=quoted))
        plain.clear()


def parse_quoted(cursor: Cursor, close: str, *, replaces: bool = False) -> list[Piece]:
    """Parse text up to `close`, and move the cursor behind it. `close` is `"`, the `}` of a parameter, or "" for the
    end of the text. `replaces`: the text is `pattern/replacement`."""
    is_pattern = replaces
    pieces: list[Piece] = []
    plain: list[str] = []
    while cursor.pos < len(cursor.text):
        if text := _QUOTED_TEXT.match(cursor.text, cursor.pos):
            plain.append(text[0].replace("/", REPLACEMENT, 1) if is_pattern else text[0])
            cursor.pos, is_pattern = text.end(), is_pattern and "/" not in text[0]
            continue
        char = cursor.text[cursor.pos]
        if char == close:
            cursor.pos += 1
            _end_text(plain, pieces, quoted=True)
            return pieces
        if char == "\\" and cursor.peek(2)[1:] in set('$`"\\\n}' + "/.-" * replaces):
            plain.append(cursor.peek(2)[1:].strip("\n"))
            cursor.pos += 2
        elif close == "}" and char in "'\"":
            _end_text(plain, pieces, quoted=True)
            _parse_special(cursor, char, plain, pieces)
        elif char in "$`" and (piece := _parse_expansion(cursor, quoted=True)) is not None:
            _end_text(plain, pieces, quoted=True)
            pieces.append(piece)
        else:
            plain.append(char)
            cursor.pos += 1
    if close:
        raise cursor.fail("unclosed quote" if close == '"' else "unclosed brace")
    _end_text(plain, pieces, quoted=True)
    return pieces


def _parse_expansion(cursor: Cursor, *, quoted: bool) -> Piece | None:
    """Parse the variable, substitution or expression at the cursor. Returns None if `$` is an ordinary character."""
    start = cursor.pos
    opening = cursor.peek(3)
    if opening[:1] == "`":
        return _parse_backquoted(cursor, quoted=quoted)
    if opening == "${{":
        end = cursor.text.find("}}", start)
        if end >= 0:
            cursor.pos = end + 2
            return Piece("other", cursor.text[start : cursor.pos], quoted)
    if opening == "$((" and (end := find_arithmetic_end(cursor.text, start + 3)) >= 0:
        cursor.pos = end
        return Piece("other", cursor.text[start:end], quoted)
    if opening[:2] == "$(":
        cursor.pos += 2
        return _parse_substitution(cursor, start, quoted=quoted)
    if opening[:2] == "${":
        return _parse_parameter(cursor, quoted)
    if opening[:2] == "$'" and not quoted:
        return _parse_ansi_string(cursor)
    name = _NAME.match(cursor.text, start + 1)
    if name is None:
        return None
    length = 1 if name[0][0].isdigit() else len(name[0])
    cursor.pos = start + 1 + length
    return Piece("variable", name[0][:length], quoted)


def find_arithmetic_end(text: str, start: int) -> int:
    """Return the position behind the `))` that closes the `((` before `start`. Return -1 if the two parentheses are
    closed separately, because they start subshells."""
    level = 1
    for match in _PARENTHESIS.finditer(text, start, start + MAX_ARITHMETIC):
        level += _LEVELS.get(match[0], 0)
        if level == 0:
            return match.end() + 1 if text.startswith(")", match.end()) else -1
    return -1


def _parse_substitution(cursor: Cursor, start: int, *, quoted: bool) -> Piece:
    body = cursor.parse_items(cursor, frozenset({")"}))
    if not cursor.skip(")"):
        raise cursor.fail("unclosed substitution")
    return Piece("command", cursor.text[start : cursor.pos], quoted, body=tuple(body))


def _find_closing_quote(cursor: Cursor, start: int, quote: str) -> int:
    """Return the position of the next quote that is not escaped. Raises ShellError."""
    while start < len(cursor.text) and cursor.text[start] != quote:
        start += 2 if cursor.text[start] == "\\" else 1
    if start >= len(cursor.text):
        raise cursor.fail("unclosed backquote" if quote == "`" else "unclosed quote")
    return start


def _parse_backquoted(cursor: Cursor, *, quoted: bool) -> Piece:
    end = _find_closing_quote(cursor, cursor.pos + 1, "`")
    inner = Cursor(
        re.sub(r"\\([`\\$])", r"\1", cursor.text[cursor.pos + 1 : end]),
        cursor.parse_items,
        depth=cursor.depth,
        steps=cursor.steps,
        first=cursor.line(),
    )
    inner.enter()
    body: list[Item] = cursor.parse_items(inner, frozenset())
    raw = cursor.text[cursor.pos : end + 1]
    cursor.pos, cursor.steps = end + 1, inner.steps
    return Piece("command", raw, quoted, body=tuple(body))


def _parse_parameter(cursor: Cursor, quoted: bool) -> Piece:
    start = cursor.pos
    cursor.pos += 2
    operator = {"#": "length", "!": "indirect"}.get(cursor.peek(), "")
    if operator and cursor.peek(2)[1:] not in {"}", ":", "-", ""}:
        cursor.pos += 1
    else:
        operator = ""
    name = _NAME.match(cursor.text, cursor.pos)
    if name is None:
        raise cursor.fail("missing name in `${`")
    cursor.pos = name.end()
    if not operator and cursor.depth < MAX_DEPTH and cursor.skip("}"):
        return Piece("variable", name[0], quoted)
    index = None
    if cursor.skip("["):
        cursor.enter()
        index = parse_word(cursor, breaks=frozenset("]}"))
        cursor.depth -= 1
        while cursor.skip("]"):
            pass
    modifier = next((text for text in (cursor.peek(2), cursor.peek()) if text in _OPERATORS), "")
    cursor.pos += len(modifier)
    line = cursor.line()
    cursor.enter()
    argument = parse_quoted(cursor, "}", replaces=modifier in {"/", "//"})
    cursor.depth -= 1
    words = Word(tuple(argument), "", line) if modifier else None
    if not modifier and argument and index is None:
        raise cursor.fail("unclosed `${`")
    if operator == "length":
        measured = Word((Piece("variable", name[0], quoted, operator, index=index),), "", line)
        return Piece("other", cursor.text[start : cursor.pos], quoted, operator, measured)
    return Piece("variable", name[0], quoted, operator or modifier, words, index=index)


def _parse_ansi_string(cursor: Cursor) -> Piece:
    end = _find_closing_quote(cursor, cursor.pos + 2, "'")
    text = re.sub(r"\\(.)", lambda m: _ESCAPES.get(m[1], m[0]), cursor.text[cursor.pos + 2 : end])
    cursor.pos = end + 1
    return Piece("text", text, quoted=True)
