"""Replace the macros of a Makefile by their text: `$(call NAME,ARGUMENT)`, and variables with several lines."""

from __future__ import annotations

from collections.abc import Callable

from auditor.readers.text.regex import compile_lazily

MAX_LENGTH = 8192
_MAX_ROUNDS = 6
_MAX_INSERTED = 64 * MAX_LENGTH
"""Characters of the arguments in the text of one macro."""
_MACRO = compile_lazily(r"\$\$|\$\(([a-z-]+)[ \t]+|\$[({]([\w.-]+)[)}]")
_PARAMETER = compile_lazily(r"\$\$|\$(\d)|\$[({](\d)[)}]")
_ONLY_FUNCTIONS = compile_lazily(r"\s*\$\((?:foreach|if|strip)[ \t]")
_UNKNOWN = "${call}"

FindValue = Callable[[str], str | None]


def expand_macros(text: str, find_value: FindValue) -> str:
    """Return a line of a recipe with the text of its macros. An undefined or endless macro becomes an unknown variable."""
    for rounds_left in reversed(range(_MAX_ROUNDS + 1)):
        expanded = _expand_once(text, find_value if rounds_left else lambda _: None)
        if expanded == text:
            break
        text = expanded
    return text


def _expand_once(text: str, find_value: FindValue) -> str:
    parts, position, room = list[str](), 0, MAX_LENGTH - len(text)
    while (match := _MACRO.search(text, position)) is not None:
        parts.append(text[position : match.start()])
        arguments, position = _split_arguments(text, match.end()) if match[1] else ([], match.end())
        value = _call(arguments, find_value) if match[1] == "call" else (match[2] and find_value(match[2])) or ""
        if match[1] == "call" or "\n" in value:
            parts.append(value if len(value) <= room else _UNKNOWN)
            room -= len(value)
        else:  # another function can print a macro, as `$(info $(HELP))` does
            parts.append(text[match.start() : position])
    return "".join(parts) + text[position:]


def _split_arguments(text: str, start: int) -> tuple[list[str], int]:
    """Return the arguments of a function that begin at `start`, and the position after its parenthesis."""
    arguments, depth = list[str](), 1
    for position in range(start, len(text)):
        depth += {"(": 1, ")": -1}.get(text[position], 0)
        if not depth or (depth == 1 and text[position] == ","):
            arguments.append(text[start:position])
            start = position + 1
            if not depth:
                return arguments, start
    return [*arguments, text[start:]], len(text)


def _call(arguments: list[str], find_value: FindValue) -> str:
    """Return the text of a macro for its name and arguments."""
    body = find_value(arguments[0].strip())
    if body is None or body.count("$") * max(map(len, arguments)) > _MAX_INSERTED:
        return _UNKNOWN
    if _is_guard(body, find_value):
        return ""
    values = dict(enumerate(arguments))
    return _PARAMETER.sub(lambda each: each[0] if each[0] == "$$" else values.get(int(each[1] or each[2]), ""), body)


def _is_guard(body: str, find_value: FindValue) -> bool:
    """Return whether a macro consists of functions that stop `make` if a variable is missing."""
    called = (find_value(part.partition(",")[0].strip()) or "" for part in body.split("$(call ")[1:])
    is_single = _ONLY_FUNCTIONS.match(body) and _split_arguments(body.strip(), 2)[1] == len(body.strip())
    return bool(is_single) and any("$(error " in text for text in (body, *called))
