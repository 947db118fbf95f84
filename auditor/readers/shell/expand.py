"""Expand words: replace variables and substitutions with their known values."""

from __future__ import annotations

import itertools
import math
from collections.abc import Callable, Mapping

from auditor.readers.shell import constants
from auditor.readers.shell.own_folder import evaluate_folder
from auditor.readers.shell.state import MAX_VALUE, MAX_VALUES, Options, State
from auditor.readers.shell.tree import Piece, Word
from auditor.readers.text.references import mask_references, split_words
from auditor.readers.text.regex import compile_lazily

Substitute = Callable[[Piece], str]
_ARRAY = compile_lazily(r"\w+\+?=\(")
_ARGUMENTS = compile_lazily(r'"\$(?:@|\{@(?::([1-9]))?\})"')
_REF_PREFIX = compile_lazily(r"(?:(##?refs/(?:\*|heads|tags)/|##\*/|#\*/\*/|:1[01]$)|##?)([\w.-]*)")
"""The removal of `refs/tags/` or `refs/heads/`, and of the beginning of the name."""


class Field(str):
    """An argument with its line. `dynamic` contains only the parts that come from variables and substitutions."""

    __slots__ = ("certain", "dynamic", "has_certain_count", "line", "removed_suffix")
    line: int
    dynamic: str
    certain: Options
    """All values that the argument can have."""
    has_certain_count: bool
    """False if an unknown number of arguments follows this one directly."""
    removed_suffix: str
    """The pattern in `${NAME%pattern}` if the text is a reference, which still includes this suffix."""


def create_field(text: str, line: int, dynamic: str | None = None, certain: Options = constants.UNKNOWN) -> Field:
    """Return an argument with its line."""
    argument = Field(text)
    argument.line, argument.dynamic = line, text if dynamic is None else dynamic
    argument.certain, argument.has_certain_count = certain, True
    return argument


def certain_values(word: str) -> Options:
    """Return all values that an argument can have."""
    return word.certain if isinstance(word, Field) else constants.UNKNOWN


def removed_suffix(word: str) -> str:
    """Return the pattern that the script removes from the end of an unknown argument, "" if there is none."""
    return getattr(word, "removed_suffix", "")


def has_certain_count(word: str) -> bool:
    """Return False if an unknown number of arguments follows this one directly."""
    return word.has_certain_count if isinstance(word, Field) else True


def remove_start(word: str, length: int) -> Field:
    """Return an argument without its first characters, such as the value of `NAME=VALUE`."""
    start = word[:length]
    options = (value[length:] if value.startswith(start) else constants.ANY for value in certain_values(word))
    return create_field(word[length:], getattr(word, "line", 0), certain=constants.unite(options))


def list_arguments(state: State) -> list[str]:
    """Return `$1`, `$2`, ... as far as they are set."""
    names = itertools.takewhile(state.variables.__contains__, map(str, itertools.count(1)))
    values = ((state.variables[name][0], state.certain.get(name, constants.UNKNOWN)) for name in names)
    return [create_field(value, getattr(value, "line", 0), certain=options) for value, options in values]


def list_values(name: str, state: State) -> tuple[str, ...]:
    """Return the values of a variable, without those that it cannot have in the current branch."""
    values, options = state.variables.get(name, ()), state.certain.get(name)
    if len(values) < 2 or options is None or not all(map(constants.is_known, options)):
        return values
    return tuple(value for value in values if value in options or "$" in value) or values


def expand_arguments(words: tuple[Word, ...], state: State, substitute: Substitute) -> list[list[str]]:
    """Return the possible argument lists, one for each combination of variable values."""
    return [_expand_words(words, chosen, state, substitute) for chosen in choose_values(words, state)]


def _expand_words(
    words: tuple[Word, ...], chosen: Mapping[str, str], state: State, substitute: Substitute
) -> list[str]:
    """Return the arguments for one combination of variable values."""
    arguments: list[Field] = []
    for word in words:
        if len(word.pieces) == 1 and word.pieces[0].kind == "text":
            text = word.pieces[0].text
            arguments.append(create_field(text, word.line, "", constants.evaluate_text(text, state)))
        elif (match := _ARGUMENTS.fullmatch(word.raw)) and constants.count_arguments(state) is not None:
            selected = list_arguments(state)[int(match[1] or 1) - 1 :]
            arguments += [create_field(text, word.line, text, certain_values(text)) for text in selected]
        else:
            texts, options = split_word(word, chosen, state, substitute), constants.evaluate_word(word, state)
            dynamic = _dynamic(word, chosen, state, substitute)
            for text in texts:
                is_certain = text in options or (len(texts) > 1 and constants.single(options) is not None)
                certain = (text,) if is_certain and constants.ANY not in "".join(options) else options
                certain = certain if is_certain or len(texts) == 1 else constants.UNKNOWN
                arguments.append(create_field(text, word.line, dynamic, certain))
            last = word.pieces[-1] if texts and word.pieces and texts[-1].endswith(("}", ")")) else None
            if last is not None and last.operator in {"%", "%%"} and last.argument is not None:
                arguments[-1].removed_suffix = last.argument.raw_text()
            is_list = any(piece.text in {"@", "*"} or piece.operator == "[" for piece in word.pieces)
            if arguments and (is_list or len(texts) != 1) and constants.single(options) is None:
                arguments[-1].has_certain_count = False
    return list(arguments)


def _dynamic(word: Word, chosen: Mapping[str, str], state: State, substitute: Substitute) -> str:
    """Return the text that variables and substitutions add to a word."""
    parts = [_expand_piece(piece, chosen, state, substitute, 0) for piece in word.pieces if piece.kind != "text"]
    return " ".join(parts)[: MAX_VALUE * 2]


def expand_word(word: Word, state: State, substitute: Substitute) -> tuple[str, ...]:
    """Return the possible values of a word, without splitting it."""
    return tuple(dict.fromkeys(join_word(word, chosen, state, substitute) for chosen in choose_values((word,), state)))


def choose_values(words: tuple[Word, ...], state: State) -> list[dict[str, str]]:
    """Return all combinations of values for the variables with several values. If there are too many, the variables
    with the most values stay references."""
    names = [name for name in _find_variables(words, 0) if len(state.variables.get(name, ())) > 1]
    if not names:
        return [{}]
    names.sort()
    values = {name: list_values(name, state) for name in names}
    count = math.prod(map(len, values.values()))
    for name in sorted(names, key=lambda name: -len(values[name])):
        if count > MAX_VALUES:
            count //= len(values[name])
            values[name] = (f"${{{name}}}",)
    return [dict(zip(names, chosen, strict=True)) for chosen in itertools.product(*values.values())]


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
    if len(word.pieces) == 1:
        return _expand_piece(word.pieces[0], chosen, state, substitute, depth)[: MAX_VALUE * 2]
    return "".join(_expand_piece(piece, chosen, state, substitute, depth) for piece in word.pieces)[: MAX_VALUE * 2]


def split_word(word: Word, chosen: Mapping[str, str], state: State, substitute: Substitute) -> list[str]:
    """Return the arguments that a word becomes. Known values outside of quotes are split at whitespace."""
    if _ARRAY.match(word.raw):
        return [join_word(word, chosen, state, substitute)]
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
        if piece.kind != "variable" or piece.quoted or not _can_split(value):
            arguments[-1] += value
            continue
        parts = split_words(value)
        if value[:1].isspace() and arguments[-1]:
            arguments.append("")
        for index, part in enumerate(parts):
            if index:
                arguments.append("")
            arguments[-1] += part
    return arguments if arguments != [""] or quoted or not word.pieces else []


def _can_split(value: str) -> bool:
    """Return whether a value has whitespace outside of its references, and the end of each reference is known."""
    mask = mask_references(value)
    return bool(set(mask) & set(" \t\n")) and "$(" not in mask and "${{" not in mask


def _expand_piece(piece: Piece, chosen: Mapping[str, str], state: State, substitute: Substitute, depth: int) -> str:
    if piece.kind == "text":
        return piece.text
    if piece.kind == "command":
        printed = evaluate_folder(piece.text, state) or substitute(piece)
        return f"{piece.text[:2]}{printed})" if piece.text.startswith(("<(", ">(")) else printed
    if piece.kind == "other":
        return state.resolve_expression(piece.text) if piece.text.startswith("${{") else piece.text
    return _expand_variable(piece, chosen, state, substitute, depth)


def _expand_variable(piece: Piece, chosen: Mapping[str, str], state: State, substitute: Substitute, depth: int) -> str:
    name = piece.text
    state.note_variable(name)
    possible_values = state.variables.get(name, ())
    if piece.operator == "%" and state.started_script and name in {"0", "BASH_SOURCE"}:  # `${0%/*}` is the folder
        possible_values = (state.started_script if name == "0" else state.current_script,)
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
    if piece.operator and (short_ref := _shorten_ref(value or f"${{{name}}}", piece.operator + argument, state)):
        return short_ref
    if not is_set or (not value and name not in chosen and len(possible_values) != 1):
        return f"${{{name}}}"
    if piece.operator in {"#", "##", "%", "%%"}:
        return _trim_value(value, piece.operator, argument)
    if piece.operator == ":":
        return _cut_arguments(argument, state) if name == "@" else _cut_value(value, argument)
    return value


def _shorten_ref(reference: str, change: str, state: State) -> str:
    """Return the reference to a Git ref after a change such as `#refs/tags/v`, "" for other references and changes."""
    name = state.constants.short_refs.get(reference)
    match = _REF_PREFIX.fullmatch(change) if name else None
    if match is None or not (match[1] or "name" in reference.lower()):
        return ""
    return f"${{{name}#{match[2]}}}" if match[2] else f"${{{name}}}"


def _cut_arguments(argument: str, state: State) -> str:
    """Apply `${@:2}` or `${@:2:1}`. For other ranges, return all arguments."""
    start, _, length = argument.strip().partition(":")
    if start not in set("123456789") or length not in {"", *"123456789"}:
        return state.variables["@"][0]
    return " ".join(list_arguments(state)[int(start) - 1 :][: int(length) if length else None])


def _cut_value(value: str, argument: str) -> str:
    """Apply `${NAME:0:12}`. For the output of a command, add `cut` to its text. Other references stay unchanged."""
    start, _, length = argument.strip().partition(":")
    if value.startswith("$(") and value.endswith(")"):
        return f"{value[:-1]} | cut -c)"
    if "$" in value or not start.isdigit() or (length and not length.isdigit()):
        return value
    return value[int(start) : int(start) + int(length) if length else None]


def _trim_value(value: str, operator: str, pattern: str) -> str:
    """Apply `${NAME#pattern}` and similar operators to a known text. References in the text stay unchanged."""
    if len(value) > 256 or len(pattern) > 64:
        return value
    if "$" in value:
        if set(pattern) & set("$*?[{}()"):
            return value
        return value.removeprefix(pattern) if operator[0] == "#" else value.removesuffix(pattern)
    return constants.trim(value, operator, pattern)
