"""Expand words: replace variables and substitutions with their known values."""

from __future__ import annotations

import fnmatch
import itertools
from collections.abc import Callable, Mapping

from auditor.readers.shell.state import MAX_VALUE, MAX_VALUES, State
from auditor.readers.shell.tree import Piece, Word
from auditor.readers.text.references import split_words

Substitute = Callable[[Piece], str]


class Field(str):
    """An argument with its line. `dynamic` contains only the parts that come from variables and substitutions."""

    __slots__ = ("dynamic", "line")
    line: int
    dynamic: str


def create_field(text: str, line: int, dynamic: str | None = None) -> Field:
    """Return an argument with its line."""
    argument = Field(text)
    argument.line, argument.dynamic = line, text if dynamic is None else dynamic
    return argument


def expand_arguments(words: tuple[Word, ...], state: State, substitute: Substitute) -> list[list[str]]:
    """Return the possible argument lists, one for each combination of variable values."""
    return [_expand_words(words, chosen, state, substitute) for chosen in choose_values(words, state)]


def _expand_words(
    words: tuple[Word, ...], chosen: Mapping[str, str], state: State, substitute: Substitute
) -> list[str]:
    """Return the arguments for one combination of variable values."""
    arguments: list[str] = []
    for word in words:
        if len(word.pieces) == 1 and word.pieces[0].kind == "text":
            arguments.append(create_field(word.pieces[0].text, word.line, ""))
            continue
        for argument in split_word(word, chosen, state, substitute):
            arguments.append(create_field(argument, word.line, _dynamic(word, chosen, state, substitute)))
    return arguments


def _dynamic(word: Word, chosen: Mapping[str, str], state: State, substitute: Substitute) -> str:
    """Return the text that variables and substitutions add to a word."""
    parts = [_expand_piece(piece, chosen, state, substitute, 0) for piece in word.pieces if piece.kind != "text"]
    return " ".join(parts)[: MAX_VALUE * 2]


def expand_word(word: Word, state: State, substitute: Substitute) -> tuple[str, ...]:
    """Return the possible values of a word, without splitting it."""
    return tuple(dict.fromkeys(join_word(word, chosen, state, substitute) for chosen in choose_values((word,), state)))


def choose_values(words: tuple[Word, ...], state: State) -> list[dict[str, str]]:
    """Return all combinations of values for the variables with several values. If there are too many, each variable
    stays a reference."""
    names = sorted({name for name in _find_variables(words, 0) if len(state.variables.get(name, ())) > 1})
    if not names:
        return [{}]
    count = 1
    for name in names:
        count *= len(state.variables[name])
    if count > MAX_VALUES:
        return [{name: f"${{{name}}}" for name in names}]
    return [
        dict(zip(names, chosen, strict=True))
        for chosen in itertools.product(*(state.variables[name] for name in names))
    ]


def _find_variables(words: tuple[Word, ...], depth: int) -> set[str]:
    names = set()
    for word in words:
        for piece in word.pieces:
            if piece.kind == "variable":
                names.add(piece.text)
                if piece.argument is not None and depth < 10:
                    names |= _find_variables((piece.argument,), depth + 1)
    return names


def join_word(word: Word, chosen: Mapping[str, str], state: State, substitute: Substitute, depth: int = 0) -> str:
    """Return a word as one text."""
    return "".join(_expand_piece(piece, chosen, state, substitute, depth) for piece in word.pieces)[: MAX_VALUE * 2]


def split_word(word: Word, chosen: Mapping[str, str], state: State, substitute: Substitute) -> list[str]:
    """Return the arguments that a word becomes. Known values outside of quotes are split at whitespace."""
    arguments = [""]
    quoted = False
    for piece in word.pieces:
        value = _expand_piece(piece, chosen, state, substitute, 0)
        if piece.kind == "variable" and (
            piece.text == "@"
            or (piece.operator == "[" and piece.argument is not None and piece.argument.raw_text() == "@]")
        ):
            parts = split_words(value)
            arguments[-1:] = [arguments[-1] + part for part in parts[:1]] + parts[1:] if parts else arguments[-1:]
            continue
        quoted = quoted or piece.quoted or piece.kind == "text"
        if (
            piece.kind != "variable"
            or piece.quoted
            or not (set(value) & set(" \t\n"))
            or "$(" in value
            or "${{" in value
        ):
            arguments[-1] += value
            continue
        parts = value.split()
        if value[:1].isspace() and arguments[-1]:
            arguments.append("")
        for index, part in enumerate(parts):
            if index:
                arguments.append("")
            arguments[-1] += part
    return arguments if arguments != [""] or quoted or not word.pieces else []


def _expand_piece(piece: Piece, chosen: Mapping[str, str], state: State, substitute: Substitute, depth: int) -> str:
    if piece.kind == "text":
        return piece.text
    if piece.kind == "command":
        printed = substitute(piece)
        return f"{piece.text[:2]}{printed})" if piece.text.startswith(("<(", ">(")) else printed
    if piece.kind == "other":
        return state.resolve_expression(piece.text) if piece.text.startswith("${{") else piece.text
    return _expand_variable(piece, chosen, state, substitute, depth)


def _expand_variable(piece: Piece, chosen: Mapping[str, str], state: State, substitute: Substitute, depth: int) -> str:
    name = piece.text
    possible_values = state.variables.get(name, ())
    value = chosen.get(name) or (possible_values[0] if len(possible_values) == 1 else "")
    is_set = bool(possible_values)
    argument = (
        join_word(piece.argument, chosen, state, substitute, depth + 1)
        if piece.argument is not None and depth < 10
        else ""
    )
    if piece.operator in {":-", "-", ":=", "="}:
        return value or argument
    if piece.operator in {":+", "+"}:
        return argument
    if not is_set or (not value and name not in chosen and len(possible_values) != 1):
        return f"${{{name}}}"
    if piece.operator in {"#", "##", "%", "%%"}:
        return _trim_value(value, piece.operator, argument)
    if piece.operator == ":":
        return _cut_value(value, argument)
    return value


def _cut_value(value: str, argument: str) -> str:
    """Apply `${NAME:0:12}`. For the output of a command, add `cut` to its text. Other references stay unchanged."""
    start, _, length = argument.strip().partition(":")
    if value.startswith("$(") and value.endswith(")"):
        return f"{value[:-1]} | cut -c)"
    if "$" in value or not start.isdigit() or (length and not length.isdigit()):
        return value
    return value[int(start) : int(start) + int(length) if length else None]


def _trim_value(value: str, operator: str, pattern: str) -> str:
    """Apply `${NAME#pattern}` and similar operators to a known text. A text with references stays unchanged."""
    if "$" in value or len(value) > 256 or len(pattern) > 64:
        return value
    ends = range(len(value) + 1)
    if operator == "#":
        return next((value[end:] for end in ends if fnmatch.fnmatchcase(value[:end], pattern)), value)
    if operator == "##":
        return next((value[end:] for end in reversed(ends) if fnmatch.fnmatchcase(value[:end], pattern)), value)
    if operator == "%":
        return next((value[:end] for end in reversed(ends) if fnmatch.fnmatchcase(value[end:], pattern)), value)
    return next((value[:end] for end in ends if fnmatch.fnmatchcase(value[end:], pattern)), value)
