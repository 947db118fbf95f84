"""Recognize common mistakes in text: invisible or similar characters, merge conflicts, code fences and template
actions."""

import re
import unicodedata

_NAMES = {
    "\t": "a tab",
    "\u00a0": "a no-break space",
    "\u00ad": "a soft hyphen",
    "\u200b": "a zero-width space",
    "\u200c": "a zero-width non-joiner",
    "\u200d": "a zero-width joiner",
    "\u2060": "a word joiner",
    "\ufeff": "a byte order mark",
    "\u2028": "a line separator",
    "\u2029": "a paragraph separator",
    "\x85": "a next-line character",
}
QUOTES = "\u201c\u201d\u201e\u201f\u2018\u2019\u201a\u201b\u00ab\u00bb\u2033\u2032"
_INVISIBLE = "\u00a0\u00ad\u1680\u180e\u2000-\u200f\u2028-\u202f\u205f-\u2064\u3000\ufeff"
_CONFLICT = re.compile(r"(?:<{7}|>{7}|={7}|\|{7})(?: |$)")
_FENCE = re.compile("```|~~~")
_ODD_START = re.compile(
    f"(?:^|[-:,?\\[{{(])[ \\t]*([{_INVISIBLE}{QUOTES}])"
)  # at the beginning of a value, a key or the indentation
_TEMPLATE = re.compile(r"""^(?:[^'"#]|"[^"]*"|'[^']*')*?(\{\{)""")
_BRACKETS = re.compile(r"""[^\s\[\]{},:'"#]{1,99}(\[)[^\s\[\]{},:'"#]{0,99}\]""")
_INVISIBLE_CHARACTER = re.compile(f"[{_INVISIBLE}]")
_FORBIDDEN = re.compile("[\0-\x08\x0b\x0c\x0e-\x1f\x7f-\x84\x86-\x9f\ud800-\udfff\ufffe\uffff]")
"""The characters that YAML forbids. A negated class of the permitted ones compiles much more slowly."""


def describe_character(symbol: str) -> str:
    """Return the name and number of a character, such as `a tab (U+0009)`."""
    name = _NAMES.get(symbol) or (
        "a curly quote" if symbol in QUOTES else unicodedata.name(symbol, "").lower() or "a control character"
    )
    return f"{name} (U+{ord(symbol):04X})"


def find_odd_character(text: str) -> str:
    """Return a curly quote or invisible character at the beginning or end of a word, or "".

    With such a character, the word looks like another one.
    """
    for edge in (text[:1], text[-1:]):
        if not edge.isascii() and (edge in QUOTES or _INVISIBLE_CHARACTER.match(edge)):
            return edge
    return ""


def odd_character_hint(text: str) -> str:
    """Return what to add to a message about an unknown word: ", which begins or ends with a no-break space (U+00A0),",
    or ""."""
    odd = find_odd_character(text)
    return f", which begins or ends with {describe_character(odd)}," if odd else ""


def find_mistyped_character(text: str) -> str:
    """Return a curly quote or invisible character at the beginning or end of a value, or "". A sentence may begin or
    end with a quotation."""
    odd = find_odd_character(text)
    return "" if odd in QUOTES and " " in text and not (text[0] in QUOTES and text[-1] in QUOTES) else odd


def explain_error(lines: list[str], problem: str, places: list[tuple[int, int]]) -> tuple[str, int, int] | None:
    """Return (mistake and fix, line, column) for text that the parser rejected, or None if the mistake is not a common
    one.

    `problem` is the message of the parser. `places` are the positions where it stopped and where the current value
    began, with lines and columns from 1. The mistake can be in the previous line that is not empty.
    """
    tabs = "a tab" in problem or "cannot start" in problem  # otherwise, tabs are allowed, as in JSON
    last = max((line for line, _ in places), default=0)
    for number, line in enumerate(lines[:last], 1):
        if _CONFLICT.match(line):
            return f"unresolved merge conflict (`{line[:7]}`)", number, 1
    for number in [line for line, _ in places if 0 < line <= len(lines)]:
        mistake = _find_line_mistake(lines[number - 1], tabs=tabs) or _find_odd_start(lines[number - 1])
        if mistake is not None:
            return mistake[0], number, mistake[1]
        previous = next((earlier for earlier in range(number - 1, 0, -1) if lines[earlier - 1].strip()), 0)
        mistake = _find_odd_start(lines[previous - 1]) if previous else None
        if mistake is not None:
            return mistake[0], previous, mistake[1]
        for name in _BRACKETS.finditer(lines[number - 1]) if "expected ','" in problem else ():
            if (number, name.start(1) + 1) == places[0]:
                return f'`[` starts a list here; quote the whole value: "{name[0]}"', *places[0]
    return None


def find_forbidden_character(text: str) -> tuple[str, int] | None:
    """Return (mistake and fix, index) for the first character that YAML forbids everywhere, or None."""
    match = _FORBIDDEN.search(text)
    if match is None:
        return None
    if "\0" in text[:2]:
        return "the file seems to be UTF-16 without a byte order mark; save it as UTF-8", 0
    return f"{describe_character(match[0])} is not allowed in YAML; remove it", match.start()


def _find_line_mistake(line: str, *, tabs: bool) -> tuple[str, int] | None:
    indentation = len(line) - len(line.lstrip(" \t"))
    if _FENCE.match(line, indentation):
        return "unexpected Markdown code fence; remove it", indentation + 1
    tab = line.find("\t", 0, len(line) - len(line.lstrip(" \t-")))
    if tabs and tab >= 0:
        return "this line is indented with a tab; use spaces", tab + 1
    template = _TEMPLATE.match(line)
    if template is not None:
        return "unquoted `{{`; quote the value, or render the template first", template.start(1) + 1
    return None


def _find_odd_start(line: str) -> tuple[str, int] | None:
    if line.lstrip().startswith(("// ", "/*")):
        return "invalid comment; YAML comments begin with `#`, and JSON has no comments", len(line) - len(
            line.lstrip()
        ) + 1
    match = _ODD_START.search(line)
    if match is None:
        return None
    if match[1] in QUOTES:
        return f"a curly quote (U+{ord(match[1]):04X}) does not quote text in YAML; use a straight quote", match.start(
            1
        ) + 1
    return f"{describe_character(match[1])} is used here; replace it with a space, or remove it", match.start(1) + 1
