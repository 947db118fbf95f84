"""Determine all values that a word can have when the script runs. Only these values decide which branch runs.

`State.variables` contains the most useful text of a variable, such as the default in `${NAME:-default}`. `State.certain`
contains no such guess: each unknown part of a value is marked with `ANY` or `OPEN`.
"""

import itertools
import re
from collections.abc import Iterable, Mapping

from auditor.readers.shell.parameters import Array, select, transform
from auditor.readers.shell.state import MAX_VALUE, MAX_VALUES, Options, State
from auditor.readers.shell.tree import REPLACEMENT, Piece, Word

ANY = "\ue004"
"""Stands for a text that the files do not show."""
OPEN = "\ue005"
"""Stands for a text that differs between runs, such as the name of a branch. Each value can occur."""
UNKNOWN: Options = (ANY,)
UNSET = "\ue006"
"""The value of a line `NAME=VALUE` that the script does not print."""
PRINTED = "="
"""In `State.certain`, the beginning of the keys for the lines `NAME=VALUE` that the script prints."""
REPLACED = "<"
"""In `State.certain`, the beginning of the keys for the variables in `State.inherited` that a branch has replaced."""
_EXPRESSION = re.compile(r"(\$\{\{.*?\}\})")
_MARKS = re.compile(f"[{ANY}{OPEN}]")


class Excluding(str):
    """A value with an unknown part that differs from certain texts. `others`: these texts in lowercase."""

    __slots__ = ("others",)
    others: frozenset[str]

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Excluding) and str.__eq__(self, other) and self.others == other.others

    def __ne__(self, other: object) -> bool:
        return not self == other

    __hash__ = str.__hash__


def exclude(value: str, others: Iterable[str]) -> str:
    """Return a value that differs from other texts, which are in lowercase."""
    marked = Excluding(value)
    marked.others = frozenset(others)
    return marked if marked.others else value


def list_excluded(value: str) -> frozenset[str]:
    """Return the texts from which a value differs, in lowercase."""
    return value.others if isinstance(value, Excluding) else frozenset()


def is_known(value: str) -> bool:
    """Return whether a value has no unknown part."""
    return ANY not in value and OPEN not in value


def known_parts(value: str) -> list[str]:
    """Return the texts before, between and after the unknown parts of a value."""
    return _MARKS.split(value)


def single(options: Options | None) -> str | None:
    """Return the only value, None if there are several or it is not fully known."""
    return options[0] if options is not None and len(options) == 1 and is_known(options[0]) else None


def unite(values: Iterable[str]) -> Options:
    """Return values without duplicates. Too many values are unknown."""
    options = tuple(dict.fromkeys(values))
    return options if 0 < len(options) <= MAX_VALUES and max(map(len, options)) <= MAX_VALUE else UNKNOWN


def merge(paths: list[dict[str, Options]]) -> dict[str, Options]:
    """Return the certain values after one of several branches ran."""
    first = paths[0]
    merged, changed = dict(first), set[str]()
    for path in paths[1:]:
        if path != first:
            merged.update(path)
            changed.update(name for name in merged if path.get(name) is not first.get(name))
    for name in changed:
        missing = (UNSET,) if name.startswith(PRINTED) else UNKNOWN
        values: Options = ()
        for path in paths:
            options = path.get(name, missing)
            values = values if options is values else values + options
        merged[name] = values if len(values) == 1 and len(values[0]) <= MAX_VALUE else unite(values)
    return merged


def select_printed(certain: Mapping[str, Options]) -> dict[str, Options]:
    """Return the lines `NAME=VALUE` that were printed. They outlast the shell that prints them."""
    return {name: options for name, options in certain.items() if name.startswith(PRINTED)}


def count_arguments(state: State) -> int | None:
    """Return `$#`, None if it is unknown."""
    count = single(state.certain.get("#"))
    return None if count is None else int(count)


def evaluate_variable(name: str, state: State) -> Options:
    """Return the values of a variable."""
    state.note_variable(name)
    if name in state.certain:
        return state.certain[name]
    if name.isdigit() and name != "0" and count_arguments(state) is not None:
        return ("",) if name not in state.variables else UNKNOWN
    if name in state.constants.variables and name not in state.variables:
        return state.constants.variables[name]
    return UNKNOWN


def evaluate_word(word: Word, state: State) -> Options:
    """Return the values of a word, without splitting it."""
    if len(word.pieces) == 1 and word.pieces[0].index is None:
        return evaluate_piece(word.pieces[0], state)
    options = _concatenate([evaluate_piece(piece, state) for piece in word.pieces])
    if Array not in map(type, options):
        return options
    separator = state.variables.get("IFS")
    return tuple((ANY if separator else str(value)) if isinstance(value, Array) else value for value in options)


def _concatenate(parts: Iterable[Options]) -> Options:
    options: Options = ("",)
    for part in parts:
        if options == ("",):
            options = part
        elif len(options) == 1 == len(part) and len(text := f"{options[0]}{part[0]}") <= MAX_VALUE:
            options = (text,)
        else:
            options = unite(map("".join, itertools.product(options, part)))
    return options


def evaluate_piece(piece: Piece, state: State) -> Options:
    """Return the values of a part of a word."""
    if piece.kind == "text":
        return evaluate_text(piece.text, state)
    if piece.kind == "command":
        return state.certain_outputs.get(id(piece), UNKNOWN)
    if piece.kind == "other" and piece.argument is not None:
        return evaluate_word(piece.argument, state)
    if piece.kind == "other":
        return state.constants.expressions.get(piece.text, UNKNOWN)
    options = evaluate_variable(piece.text, state)
    if piece.index is not None or Array in map(type, options):
        keys = evaluate_word(piece.index, state) if piece.index is not None else ("0",)
        found = (select(value, key) if isinstance(value, Array) else None for value in options for key in keys)
        options = unite(ANY if value is None else value for value in found)
    if piece.operator == "indirect" and piece.index is None:
        name = single(options) if piece.argument is None else None
        return evaluate_piece(Piece("variable", name), state) if name else UNKNOWN
    if not piece.operator or piece.operator in {":?", "?"}:
        return options
    argument = evaluate_word(piece.argument, state) if piece.argument is not None else ("",)
    return unite(result for value in options for result in _apply(piece.operator, value, argument))


def evaluate_text(text: str, state: State) -> Options:
    """Return the values of literal text, into which the CI product or a runner may have inserted others."""
    if state.guesses and any(guess in text for guess in state.guesses):
        return UNKNOWN
    if "${{" not in text:
        return (text,)
    parts = enumerate(_EXPRESSION.split(text))
    return _concatenate(
        state.constants.expressions.get(part, UNKNOWN) if index % 2 else (part,) for index, part in parts
    )


def _apply(operator: str, value: str, argument: Options) -> Options:
    """Return the values of `${NAME:-argument}` and similar expansions for one value of the variable."""
    is_filled = any(known_parts(value))
    if operator in {":-", ":="}:
        return (value,) if is_filled else (value, *argument) if value else argument
    if operator in {"-", "="}:
        return (value,) if is_filled else (value, *argument)
    if operator == ":+":
        return argument if is_filled else ("", *argument) if value else ("",)
    if operator in {",,", "^^"} and argument == ("",) and not is_known(value):
        return (value.lower() if operator == ",," else value.upper(),)
    pattern = single(argument)
    if pattern is None or len(value) > 256 or len(pattern) > 64:
        return UNKNOWN
    if is_known(value):
        result = None if "$" in value else transform(value, operator, pattern)
        return UNKNOWN if result is None else (result,)
    pattern = pattern.removesuffix(REPLACEMENT)
    if operator in {"#", "##", "/"} and value.startswith(pattern) and not set(pattern) & set("*?["):
        others = (other[len(pattern) :] for other in list_excluded(value) if other.startswith(pattern.lower()))
        return (exclude(value.removeprefix(pattern), others),)
    return (ANY if ANY in value else OPEN,)
