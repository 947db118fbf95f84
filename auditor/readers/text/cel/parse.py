"""Parse CEL expressions into trees, according to the language definition. Bytes and messages are not supported."""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

MAX_LENGTH = 20_000
MAX_DEPTH = 40
"""Maximum nesting of brackets, calls and conditional operators."""
MAX_HEIGHT = 160
"""Maximum height of the tree. Members and operators in sequence also count, except `&&`, `||` and `+`."""

_TOKEN = re.compile(
    r"(?P<blank>[ \t\r\n\f]+|//[^\n]*)"
    r"""|(?P<text>[rR](?:'''(?s:.*?)'''|\"""(?s:.*?)\"""|'[^'\r\n]*'|"[^"\r\n]*")"""
    r"""|'''(?s:[^\\]|\\.)*?'''|\"""(?s:[^\\]|\\.)*?\"""|'(?:[^'\\\r\n]|\\.)*'|"(?:[^"\\\r\n]|\\.)*")"""
    r"|(?P<number>0x[0-9a-fA-F]+[uU]?|[0-9]*\.[0-9]+(?:[eE][-+]?[0-9]+)?|[0-9]+[eE][-+]?[0-9]+|[0-9]+[uU]?)"
    r"|(?P<sign>in\b|&&|\|\||==|!=|<=|>=|[-+*/%<>!?:.,()\[\]{}])|(?P<name>[A-Za-z_][A-Za-z0-9_]*)"
)
_ESCAPE = re.compile(r"\\([xX][0-9a-fA-F]{2}|u[0-9a-fA-F]{4}|U[0-9a-fA-F]{8}|[0-3][0-7]{2}|.)", re.DOTALL)
_ESCAPES = dict(zip("abfnrtv\\'\"`?", "\a\b\f\n\r\t\v\\'\"`?", strict=True))
_CONSTANTS = {"true": True, "false": False, "null": None}
_LEVELS = {
    "||": 1,
    "&&": 2,
    "==": 3,
    "!=": 3,
    "<": 3,
    "<=": 3,
    ">": 3,
    ">=": 3,
    "in": 3,
    "+": 4,
    "-": 4,
    "*": 5,
    "/": 5,
    "%": 5,
}
_VARIADIC = {"&&", "||", "+"}
"""Operators with any number of parts."""


class CelError(Exception):
    """The text is not valid CEL or exceeds a limit. `line` begins at 0."""

    def __init__(self, message: str, line: int) -> None:
        super().__init__(message)
        self.message, self.line = message, line


@dataclass(frozen=True, slots=True)
class Term:
    """A node of the tree. Terms that differ only in their line are equal.

    Values of `kind`:

    - `literal`, `name`: the value is in `value`
    - `member`: the member `value` of parts[0]
    - `index`: parts[0] at parts[1]
    - `call`: the function `value` with its arguments in `parts`
    - `method`: the method `value` of parts[0] with the other parts as arguments
    - `list`, `map` (of `pair`s)
    - `choice`: condition, then, else
    - `negative`, or an operator. `&&`, `||` and `+` have any number of parts.
    """

    kind: str
    parts: tuple[Term, ...] = ()
    value: Any = None
    line: int = field(default=0, compare=False)
    """Begins at 0."""

    def walk(self) -> Iterator[Term]:
        """Yield the term and all terms in it."""
        yield self
        for part in self.parts:
            yield from part.walk()

    @property
    def path(self) -> str:
        """The members as one text, such as `object.metadata.name`. "" for other terms."""
        if self.kind == "name":
            return str(self.value)
        above = self.parts[0].path if self.kind == "member" else ""
        return f"{above}.{self.value}" if above else ""


def parse(text: str) -> Term:
    """Parse an expression. Raises CelError."""
    reader = _Parser(tokenize(text))
    term = reader.expression()
    if reader.kind != "end":
        raise reader.fail(f"unexpected `{reader.text[:40]}` after the end of the expression")
    level = [term]
    for _ in range(MAX_HEIGHT):
        level = [part for term in level for part in term.parts]
    if level:
        raise CelError(f"more than {MAX_HEIGHT} nested steps and operators", level[0].line)
    return term


def tokenize(text: str, *, strict: bool = True) -> list[tuple[str, str, int]]:
    """Return (kind, text, line) of each token. Raises CelError for invalid text, or ends there if not `strict`."""
    if len(text) > MAX_LENGTH:
        raise CelError(f"longer than {MAX_LENGTH} characters", 0)
    result, pos, line = [], 0, 0
    while pos < len(text):
        match = _TOKEN.match(text, pos)
        if match is None:
            if not strict:
                break
            raise CelError(f"`{text[pos : pos + 20]}` is not valid CEL", line)
        if match.lastgroup != "blank":
            result.append((match.lastgroup or "", match[0], line))
        line += match[0].count("\n")
        pos = match.end()
    return [*result, ("end", "", line)]


class _Parser:
    def __init__(self, tokens: list[tuple[str, str, int]]) -> None:
        self.tokens, self.position, self.depth = tokens, 0, 0

    @property
    def kind(self) -> str:
        return self.tokens[self.position][0]

    @property
    def text(self) -> str:
        return self.tokens[self.position][1]

    @property
    def line(self) -> int:
        return self.tokens[self.position][2]

    def fail(self, message: str) -> CelError:
        return CelError(message, self.line)

    def skip(self, text: str) -> bool:
        """Skip an operator or bracket. Return False if it is not next."""
        if self.kind != "sign" or self.text != text:
            return False
        self.position += 1
        return True

    def expect(self, text: str) -> None:
        if not self.skip(text):
            raise self.fail(f"missing `{text}`")

    def expression(self) -> Term:
        self.depth += 1
        if self.depth > MAX_DEPTH:
            raise self.fail(f"nested deeper than {MAX_DEPTH} levels")
        line, term = self.line, self.binary(1)
        if self.skip("?"):
            then = self.binary(1)
            self.expect(":")
            term = Term("choice", (term, then, self.expression()), line=line)
        self.depth -= 1
        return term

    def binary(self, min_level: int) -> Term:
        """Parse operators with at least the precedence `min_level`."""
        term = self.unary()
        while self.kind == "sign" and (level := _LEVELS.get(self.text, 0)) >= min_level:
            operator, line, parts = self.text, self.line, [term]
            while (len(parts) == 1 or operator in _VARIADIC) and self.skip(operator):
                parts.append(self.binary(level + 1))
            term = Term(operator, tuple(parts), line=line)
        return term

    def unary(self) -> Term:
        operator, line, count = self.text, self.line, 0
        while operator in {"!", "-"} and self.skip(operator):
            count += 1
        term = self.member()
        return Term("!" if operator == "!" else "negative", (term,), line=line) if count % 2 else term

    def member(self) -> Term:
        term = self.primary()
        while True:
            line = self.line
            if self.skip("."):
                optional, name = self.skip("?"), self.text
                if self.kind != "name":
                    raise self.fail("missing name after `.`")
                self.position += 1
                is_call = not optional and self.skip("(")
                term = (
                    Term("method", (term, *self.items(")")), name, line)
                    if is_call
                    else Term("member", (term,), name, line)
                )
            elif self.skip("["):
                self.skip("?")
                key = self.expression()
                self.expect("]")
                is_name = key.kind == "literal" and isinstance(key.value, str)
                term = Term("member", (term,), key.value, line) if is_name else Term("index", (term, key), line=line)
            else:
                return term

    def items(self, close: str) -> Iterator[Term]:
        while not self.skip(close):
            term = self.expression()
            if close == "}":
                self.expect(":")
                term = Term("pair", (term, self.expression()), line=term.line)
            yield term
            if not self.skip(","):
                self.expect(close)
                return

    def primary(self) -> Term:
        kind, text, line = self.tokens[self.position]
        if kind == "end":
            raise self.fail("unexpected end of the expression")
        self.position += 1
        if kind == "text":
            return Term("literal", (), parse_string(text, line), line)
        if kind == "number":
            return Term("literal", (), _parse_number(text, line), line)
        if kind == "name":
            if text in _CONSTANTS:
                return Term("literal", (), _CONSTANTS[text], line)
            return Term("call", tuple(self.items(")")), text, line) if self.skip("(") else Term("name", (), text, line)
        if text == "(":
            term = self.expression()
            self.expect(")")
            return term
        if text in {"[", "{"}:
            return (
                Term("list", tuple(self.items("]")), line=line)
                if text == "["
                else Term("map", tuple(self.items("}")), line=line)
            )
        raise CelError(f"expected a value, not `{text}`", line)


def _parse_number(text: str, line: int) -> float:
    """Return an int if the number is written as one, or a float."""
    digits = text.rstrip("uU")
    try:
        return int(digits, 16) if digits.startswith("0x") else int(digits) if digits.isdigit() else float(digits)
    except ValueError:  # too many digits
        raise CelError(f"the number `{text[:40]}` is out of range", line) from None


def parse_string(text: str, line: int) -> str:
    """Return the value of a string literal."""
    is_raw = text[0] in "rR"
    quoted = text[1:] if is_raw else text
    width = 3 if quoted[:3] in {"'''", '"""'} else 1
    inner = quoted[width:-width]
    if is_raw or "\\" not in inner:
        return inner

    def unescape(match: re.Match[str]) -> str:
        code = match[1]
        if len(code) == 1 and code in _ESCAPES:
            return _ESCAPES[code]
        number = int(code, 8) if code.isdigit() and len(code) == 3 else int(code[1:], 16) if len(code) > 1 else -1
        if not 0 <= number < 0x110000:
            raise CelError(f"invalid escape sequence `{match[0]}`", line)
        return chr(number)

    return (
        _ESCAPE.sub(unescape, inner).encode("utf-16", "surrogatepass").decode("utf-16", "replace")
    )  # combines surrogate pairs
