"""Parse strings and heredocs, which are templates with `${ }`."""

import re
from typing import Protocol

from auditor.readers.text.hcl.cursor import Cursor
from auditor.readers.text.hcl.tree import Expr

_PLAIN_TEXT = re.compile(r'[^"\\$%\n]+')
_PLAIN_LINE = re.compile(r"[^$%\n]+")
_ESCAPES = {"n": "\n", "r": "\r", "t": "\t", '"': '"', "\\": "\\"}
_HEREDOC_START = re.compile(r"<<(-?)([^\W\d][\w-]*)[ \t\r]*\n")


class ExpressionParser(Protocol):
    def __call__(self, c: Cursor, *, lines: bool) -> Expr: ...


def parse_string(c: Cursor, expression: ExpressionParser) -> Expr:
    """Parse a string in quotes."""
    line, column = c.place()
    c.pos += 1
    parts: list[Expr] = []
    text: list[str] = []
    while True:
        if plain := c.take(_PLAIN_TEXT):
            text.append(plain)
        char = c.peek()
        if c.skip('"'):
            return _build_template(parts, text, line, column)
        if char in {"", "\n"}:
            raise c.fail("unclosed string")
        if char == "\\":
            text.append(_parse_escape(c))
        else:
            _parse_part(c, parts, text, expression)


def _parse_escape(c: Cursor) -> str:
    char = c.peek(2)[1:]
    if char in {"u", "U"}:
        length = 4 if char == "u" else 8
        digits = c.text[c.pos + 2 : c.pos + 2 + length]
        try:
            character = chr(int(digits, 16))
        except ValueError, OverflowError:
            raise c.fail("invalid escape sequence") from None
        c.pos += 2 + length
        return character
    if char not in _ESCAPES:
        raise c.fail("invalid escape sequence")
    c.pos += 2
    return _ESCAPES[char]


def _parse_part(c: Cursor, parts: list[Expr], text: list[str], expression: ExpressionParser) -> None:
    """Parse `${ }`, `%{ }`, their escaped forms, or a single `$` or `%`."""
    if c.peek(3) in {"$${", "%%{"}:
        text.append(c.peek() + "{")
        c.pos += 3
    elif c.peek(2) in {"${", "%{"}:
        line, column = c.place()
        _add_literal(parts, text, line, column)
        is_directive = c.peek() == "%"
        c.pos += 2
        c.skip("~")
        if is_directive:
            end = c.text.find("}", c.pos)
            if end < 0:
                raise c.fail("unclosed template directive")
            c.pos = end + 1
            parts.append(Expr("other", line, column, "directive"))
            return
        parts.append(expression(c, lines=True))
        c.skip("~")
        c.expect("}")
    else:
        text.append(c.peek())
        c.pos += 1


def _add_literal(parts: list[Expr], text: list[str], line: int, column: int) -> None:
    if text:
        parts.append(Expr("literal", line, column, "".join(text)))
        text.clear()


def _build_template(parts: list[Expr], text: list[str], line: int, column: int) -> Expr:
    if not parts:
        return Expr("literal", line, column, "".join(text))
    _add_literal(parts, text, line, column)
    return parts[0] if len(parts) == 1 and parts[0].kind != "literal" else Expr("template", line, column, items=parts)


def parse_template(text: str, expression: ExpressionParser, line: int, column: int) -> Expr:
    """Parse a text that is a template as a whole, as in JSON."""
    c = Cursor(text)
    parts: list[Expr] = []
    plain: list[str] = []
    while c.pos < len(c.text):
        if literal := c.take(_PLAIN_LINE):
            plain.append(literal)
        elif c.skip("\n"):
            plain.append("\n")
        else:
            _parse_part(c, parts, plain, expression)
    return _build_template(parts, plain, line, column)


def parse_heredoc(c: Cursor, expression: ExpressionParser) -> Expr:
    """Parse `<<EOT` or `<<-EOT`. The latter removes the common indentation. The position is that of the first line of
    text."""
    start = _HEREDOC_START.match(c.text, c.pos)
    if start is None:
        raise c.fail("missing heredoc marker after `<<`")
    c.pos = start.end()
    line, column = c.place()
    end = re.compile(rf"^[ \t]*{re.escape(start[2])}[ \t\r]*$", re.MULTILINE).search(c.text, c.pos)
    if end is None:
        raise c.fail("missing heredoc end marker")
    indent = _common_indentation(c.text[c.pos : end.start()]) if start[1] else 0
    parts: list[Expr] = []
    text: list[str] = []
    is_line_start = True
    while c.pos < end.start():
        if is_line_start:
            c.pos += min(indent, len(c.peek(indent)) - len(c.peek(indent).lstrip(" \t")))
            is_line_start = False
            continue
        if literal := c.take(_PLAIN_LINE):
            text.append(literal)
        elif c.skip("\n"):
            text.append("\n")
            is_line_start = True
        else:
            _parse_part(c, parts, text, expression)
    c.pos = end.end()
    return _build_template(parts, text, line, column)


def _common_indentation(text: str) -> int:
    lines = [line for line in text.split("\n") if line.strip()]
    return min((len(line) - len(line.lstrip(" \t")) for line in lines), default=0)
