"""Check the text of a module before it is parsed.

The embedded engine needs exponential time for nested literals and rejects long lines. Modules that exceed these limits
are not parsed.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass

from auditor.errors import LintError, StyleError

MAX_BYTES = 256 * 1024
MAX_COLUMNS = 110
MAX_LITERALS = 8
MAX_PARENTHESES = 64
SAFE_COLUMNS = 1000  # the limit of the embedded engine is 1,024
_TOKEN = re.compile(
    r"""(?P<space>[ \t\r\n]+)|(?P<comment>\#[^\n]*)|(?P<string>"(?:[^"\\\n]|\\[^\n])*")|(?P<raw>`[^`]*`)
      |(?P<number>[0-9]+(?:\.[0-9]+)?(?:[eE][+-]?[0-9]+)?)|(?P<name>[A-Za-z_][A-Za-z0-9_]*)|(?P<open>[\[{(])
      |(?P<close>[\]})])|(?P<other>.)""",
    re.VERBOSE | re.ASCII | re.DOTALL,
)


@dataclass(frozen=True, slots=True)
class Token:
    kind: str
    text: str
    line: int
    column: int


type _Problem = tuple[Token, str, str]
"""A token, the rule that it violates, and a message."""


def tokens(source: str) -> Iterator[Token]:
    """Yield all tokens with their location, without spaces and comments. A string without an end has the kind
    `other`."""
    line, start = 1, 0
    for match in _TOKEN.finditer(source):
        kind, text = match.lastgroup or "other", match[0]
        if kind not in {"space", "comment"}:
            yield Token(kind, text, line, match.start() - start + 1)
        if "\n" in text:
            line += text.count("\n")
            start = match.start() + text.rindex("\n") + 1


def check_text(path: str, source: str) -> tuple[list[LintError], bool]:
    """Return the findings, and whether the module can be parsed."""
    if len(source) > MAX_BYTES:
        return [LintError(path, 1, 1, "S19", f"the file is larger than {MAX_BYTES // 1024} KiB")], False
    findings = list(_long_lines(path, source))
    has_safe_lines = all(isinstance(finding, StyleError) for finding in findings)
    all_tokens = list(tokens(source))
    too_deep = list(_depth(all_tokens))
    problems = [*too_deep, *_syntax(all_tokens), *_numbers(all_tokens), *_imports(all_tokens)]
    findings += [LintError(path, token.line, token.column, rule, message) for token, rule, message in problems]
    return findings, has_safe_lines and not too_deep


def _long_lines(path: str, source: str) -> Iterator[LintError]:
    """Report lines that are too long. A comment can end with a long word, because a URL cannot be split."""
    for number, line in enumerate(source.split("\n"), 1):
        if (width := len(line.rstrip("\r"))) <= MAX_COLUMNS:
            continue
        message = f"the line has {width} columns; the maximum is {MAX_COLUMNS}"
        if len(line.encode("utf-8", "replace").replace(b"\t", b"    ")) > SAFE_COLUMNS:
            yield LintError(path, number, MAX_COLUMNS + 1, "S19", message)
        elif not line.lstrip().startswith("#") or " " in line[MAX_COLUMNS // 2 :].strip():
            yield StyleError(path, number, MAX_COLUMNS + 1, "S19", message)


def _depth(all_tokens: list[Token]) -> Iterator[_Problem]:
    """Report brackets that are nested too deeply, once where the limit is exceeded. The braces of a rule body are not a
    literal."""
    stack: list[str] = []
    literals = parentheses = 0
    previous = ""
    for token in all_tokens:
        if token.kind == "open":
            bracket = "(" if token.text == "(" else "body" if token.text == "{" and previous in {"if", "else"} else "["
            stack.append(bracket)
            literals += bracket == "["
            parentheses += bracket != "["
            if bracket == "[" and literals == MAX_LITERALS + 1:
                yield token, "S19", f"more than {MAX_LITERALS} nested brackets. Assign the inner value to a variable"
            elif bracket != "[" and parentheses == MAX_PARENTHESES + 1:
                yield token, "S19", f"more than {MAX_PARENTHESES} nested parentheses"
        elif token.kind == "close" and stack:
            bracket = stack.pop()
            literals -= bracket == "["
            parentheses -= bracket != "["
        previous = token.text


def _syntax(all_tokens: list[Token]) -> Iterator[_Problem]:
    for token, following in zip(all_tokens, [*all_tokens[1:], Token("end", "", 0, 0)], strict=False):
        if token.text == "$" and following.kind in {"string", "raw"}:
            yield token, "S20", "template strings are not supported. Use `sprintf`"
        elif token.kind == "other" and token.text in {'"', "`"}:
            yield token, "S20", "the string does not end on this line"
        elif token.text == "not" and following.text == "{":
            yield token, "S3", "a block after `not` is not supported. Move it to a rule, and use `not _name`"


def _numbers(all_tokens: list[Token]) -> Iterator[_Problem]:
    for token in all_tokens:
        if token.kind == "number" and (not token.text.isdigit() or len(token.text) > 16 or int(token.text) > 2**53):
            yield token, "S6", "numbers must be integers below 2^53, such as whole seconds"


def _imports(all_tokens: list[Token]) -> Iterator[_Problem]:
    """Report imports below the first rule."""
    depth = line = 0
    has_rules = False
    for token in all_tokens:
        if depth == 0 and token.line != line and token.column == 1:
            if token.text == "import" and has_rules:
                yield token, "S20", "the import must be directly below the package"
            has_rules = has_rules or token.text not in {"package", "import"}
        depth += (token.kind == "open") - (token.kind == "close")
        line = token.line
