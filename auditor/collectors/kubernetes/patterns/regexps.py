"""Converts regular expressions for identities to globs, with `*` for each variable part.

An unescaped dot is treated as a literal dot. The difference does not matter, because it never results in an identity of
another owner.
"""

import re

MOST = 64
_NESTED = 10
_BEGIN, _END, _OPEN = "\x02", "\x03", "*"
_MARKS = {"^": _BEGIN, "$": _END, r"\A": _BEGIN, r"\z": _END, r"\Z": _END}
_CLASSES = set("dDwWsS")


def globs(expression: str) -> list[str]:
    """Return the globs that an expression matches. [] if it is not anchored at both ends, or not supported."""
    texts = _parse(expression)
    inner = {text.removeprefix(_BEGIN).removesuffix(_END) for text in texts}
    is_anchored = all(text.startswith(_BEGIN) and text.endswith(_END) for text in texts)
    if not is_anchored or any(_BEGIN in text or _END in text for text in inner):
        return []
    return sorted({re.sub(r"\*+", _OPEN, text) for text in inner})


def search_globs(expression: str) -> list[str]:
    """Return the globs of the texts in which an expression finds a match. [] if it is not supported."""
    padded = {re.sub(f"^.*{_BEGIN}|{_END}.*$", "", f"{_OPEN}{text}{_OPEN}") for text in _parse(expression)}
    return sorted({re.sub(r"\*+", _OPEN, text) for text in padded})


def _parse(expression: str) -> set[str]:
    """Return the alternatives of an expression with marks for its anchors, none if it is not supported."""
    try:
        texts, end = _choice(expression, 0, 0)
    except ValueError, IndexError:
        return set()
    return texts if end == len(expression) else set()


def is_unanchored(expression: str) -> bool:
    """Return whether an expression is certainly not anchored at both ends."""
    try:
        return _choice(expression, 0, 0)[1] == len(expression)
    except ValueError, IndexError:
        return not expression.startswith(("^", r"\A", "(")) or not expression.endswith(("$", r"\z", r"\Z", ")"))


def _choice(text: str, at: int, depth: int) -> tuple[set[str], int]:
    """Parse alternatives up to a closing parenthesis or the end. Raises ValueError or IndexError."""
    alternatives: set[str] = set()
    parts = {""}
    while at < len(text) and text[at] != ")":
        if text[at] == "|":
            alternatives, parts, at = alternatives | parts, {""}, at + 1
            continue
        atom, at = _atom(text, at, depth)
        if text[at : at + 1] in {"*", "+", "{"}:
            atom, at = {_OPEN}, (text.index("}", at) if text[at] == "{" else at) + 1
            at += text[at : at + 1] == "?"
        elif text[at : at + 1] == "?":
            atom, at = atom | {""}, at + 1
        parts = {head + tail for head in parts for tail in atom}
        if len(parts) + len(alternatives) > MOST:
            raise ValueError
    return alternatives | parts, at


def _atom(text: str, at: int, depth: int) -> tuple[set[str], int]:
    char = text[at]
    if char == "(":
        begin = at + 3 if text.startswith("(?:", at) else at + 1
        if depth == _NESTED or text[begin] == "?":
            raise ValueError
        texts, end = _choice(text, begin, depth + 1)
        if text[end] != ")":
            raise ValueError
        return texts, end + 1
    if char == "[":
        end = text.index("]", at + 2)
        return {text[at + 1] if end == at + 2 else _OPEN}, end + 1
    if char == "\\":
        escaped = text[at + 1]
        if escaped in _CLASSES:
            return {_OPEN}, at + 2
        if escaped.isalnum() and text[at : at + 2] not in _MARKS:
            raise ValueError
        return {_MARKS.get(text[at : at + 2], escaped)}, at + 2
    return {_MARKS.get(char, char)}, at + 1
