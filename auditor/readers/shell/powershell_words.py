"""Split PowerShell into statements and words. Strings and brackets are nested tokens."""

import re
from typing import NamedTuple

_MAX_DEPTH = 20
_SHARED = (
    r"(?P<expression>\$\{\{(?:(?!\$\{\{).)*?\}\})|(?P<variable>\$(?:\{[\w:]+\}|\w+(?::\w+)?|\?))|(?P<escape>`[^\r\n])"
)
_CODE = re.compile(
    rf"""(?s){_SHARED}|(?P<blank>[ \t\r]+|`\r?\n|<#.*?(?:#>|\Z)|(?<![^\s;{{}}])#[^\n]*)|(?P<end>[\n;])"""
    r"""|(?P<quoted>'(?>\$\{\{[^{}]*\}\}|[^']|'')*+')|(?P<open>[$@]?\(|@?\{|@"\r?\n|")|(?P<close>[)}])"""
    r"""|(?P<text>\|\|?\s*|[-+*/]?=|,|[^\s;'"`$(){}|=,@]+?(?=[\s;'"`$(){}|,@]|[-+*/]?=|\Z)|@(?!['"]))"""
)
_STRING = re.compile(rf'(?s){_SHARED}|(?P<open>\$\()|(?P<close>"(?!"))|(?P<text>""|[^"`$]+|\$)')
_HERE_STRING = re.compile(rf'(?s){_SHARED}|(?P<open>\$\()|(?P<close>\n"@)|(?P<text>[^\n`$]+|[\n$])')


class Unsupported(ValueError):
    """The script is invalid, or uses a part of PowerShell that is not translated."""


class Token(NamedTuple):
    kind: str
    """A group of the patterns, `string`, or the opening bracket."""
    text: str
    line: int
    inner: list[Token]


def read_tokens(script: str) -> list[Token]:
    """Return the tokens of a script. Raises Unsupported."""
    stack, position, line = [Token("", "", 0, [])], 0, 0
    while position < len(script):
        outer = stack[-1]
        match = {'"': _STRING, '@"': _HERE_STRING}.get(outer.text, _CODE).match(script, position)
        if match is None or len(stack) > _MAX_DEPTH:
            raise Unsupported
        kind, text = match.lastgroup or "", match[0]
        if kind == "close":
            if stack.pop().text[-1:] != {")": "(", "}": "{"}.get(text, '"'):
                raise Unsupported
        elif kind == "open":
            stack.append(Token("string" if '"' in text else text, text.strip(), line, []))
            outer.inner.append(stack[-1])
        else:
            is_quote = text == '""' and outer.text == '"'
            outer.inner.append(Token(kind, '"' if is_quote else text, line, []))
        position, line = match.end(), line + text.count("\n")
    if len(stack) > 1:
        raise Unsupported
    return stack[0].inner


def split(tokens: list[Token], *separators: str) -> list[list[Token]]:
    """Return the parts between tokens of these kinds or operators such as `" | "`, without blanks at their ends."""
    parts: list[list[Token]] = [[]]
    for token in tokens:
        if (f" {token.text.lower().strip()} " if token.kind == "text" else token.kind) in separators:
            parts.append([])
        elif token.kind != "blank" or (parts[-1] and parts[-1][-1].kind != "blank"):
            parts[-1].append(token)
    return [part[:-1] if part[-1].kind == "blank" else part for part in parts if part]


def list_statements(tokens: list[Token]) -> list[list[Token]]:
    """Return the statements of a block. Braces and keywords such as `else` can start a new line."""
    statements: list[list[Token]] = []
    for part in split(tokens, "end"):
        if statements and (
            part[0].text.lower() in {"{", "catch", "else", "elseif", "finally"} or statements[-1][-1].text == ","
        ):
            statements[-1] += part
        else:
            statements.append(part)
    return statements


def compact(tokens: list[Token]) -> list[Token]:
    """Return tokens without blanks and line breaks."""
    return [token for token in tokens if token.kind not in {"blank", "end"}]


def outline(tokens: list[Token]) -> str:
    """Return tokens as text in lowercase, without blanks and without the content of strings and brackets."""
    return "".join(token.text for token in compact(tokens)).lower()
