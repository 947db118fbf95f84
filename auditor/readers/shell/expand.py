"""Expand words: replace variables and substitutions with their known values."""

import itertools
import math
import re
from collections.abc import Callable, Iterator, Mapping

from auditor.readers.shell import constants
from auditor.readers.shell.own_folder import evaluate_folder
from auditor.readers.shell.parameters import Array, create_array, select, transform
from auditor.readers.shell.state import MAX_VALUE, MAX_VALUES, Options, State
from auditor.readers.shell.tree import Piece, Word
from auditor.readers.text.references import mask_references, split_words
from auditor.readers.text.text_cache import cache_syntax_trees

type Substitute = Callable[[Piece], str]
_DEFAULTS = frozenset({":-", "-", ":=", "="})
_KEY = re.compile(r"(?s)\[([^]]*)\](\+?)=(.*)")
_ARGUMENTS = re.compile(r'"\$(?:@|\{@(?::([1-9]))?\})"')
_REF_PREFIX = re.compile(r"(?:(##?refs/(?:\*|heads|tags)/|##\*/|#\*/\*/|:1[01]$)|##?)([\w.-]*)")
"""The removal of `refs/tags/` or `refs/heads/`, and of the beginning of the name."""


class Field(str):
    """An argument with its line. `dynamic` contains only the parts that come from variables and substitutions."""

    __slots__ = ("array", "certain", "dynamic", "has_certain_count", "line", "removed_suffix")
    array: tuple[Array, Options]
    """For `NAME=(...)` in a declaration, the result of `expand_array`."""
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
    texts = ((name, state.variables[name]) for name in names)
    values = (
        (each[0] if len(each) == 1 else f"${{{name}}}", state.certain.get(name, constants.UNKNOWN))
        for name, each in texts
    )
    return [create_field(value, getattr(value, "line", 0), certain=options) for value, options in values]


def list_values(name: str, state: State) -> tuple[str, ...]:
    """Return the values of a variable, without those that it cannot have in the current branch."""
    values, options = state.variables.get(name, ()), state.certain.get(name)
    if len(values) < 2 or options is None or not all(map(constants.is_known, options)):
        return values
    return tuple(value for value in values if value in options or "$" in value) or values


def expand_arguments(words: tuple[Word, ...], state: State, substitute: Substitute) -> list[list[str]]:
    """Return the possible argument lists, one for each combination of variable values."""
    variants = [_expand_words(words, chosen, state, substitute) for chosen in choose_values(words, state)]
    return list({tuple(each): each for each in variants}.values()) if "IFS" in state.variables else variants


def _expand_words(
    words: tuple[Word, ...], chosen: Mapping[str, str], state: State, substitute: Substitute
) -> list[str]:
    """Return the arguments for one combination of variable values."""
    arguments: list[Field] = []
    for word in words:
        if word.elements is not None:
            name = word.raw.partition("=")[0]
            array = expand_array(name, word, chosen, state, substitute)
            arguments.append(create_field(f"{name}={array[0]}", word.line))
            arguments[-1].array = array
        elif len(word.pieces) == 1 and word.pieces[0].kind == "text":
            text = word.pieces[0].text
            arguments.append(create_field(text, word.line, "", constants.evaluate_text(text, state)))
        elif (match := _ARGUMENTS.fullmatch(word.raw)) and constants.count_arguments(state) is not None:
            selected = list_arguments(state)[int(match[1] or 1) - 1 :]
            arguments += [create_field(text, word.line, text, certain_values(text)) for text in selected]
        else:
            texts, dynamic = _split_word(word, chosen, state, substitute)
            options = constants.evaluate_word(word, state)
            is_single = constants.single(options) is not None
            for text in texts:
                is_certain = text in options or (is_single and len(texts) > 1)
                certain = (text,) if is_certain and constants.ANY not in "".join(options) else options
                certain = certain if is_certain or len(texts) == 1 else constants.UNKNOWN
                arguments.append(create_field(text, word.line, dynamic, certain))
            last = word.pieces[-1] if texts and word.pieces and texts[-1].endswith(("}", ")")) else None
            if last is not None and last.operator in {"%", "%%"} and last.argument is not None:
                arguments[-1].removed_suffix = last.argument.raw_text()
            if (
                arguments
                and not is_single
                and (len(texts) != 1 or any(each.text == "*" or each.is_list for each in word.pieces))
            ):
                arguments[-1].has_certain_count = False
    return list(arguments)


def expand_array(
    name: str, word: Word, chosen: Mapping[str, str], state: State, substitute: Substitute
) -> tuple[Array, Options]:
    """Return the array after `NAME=(...)` or `NAME+=(...)`, and its certain values."""
    earlier = _find_value(name, chosen, state) if word.appends else create_array(())
    is_certain = not word.appends or all(map(constants.is_known, constants.evaluate_variable(name, state)))
    if not isinstance(earlier, Array):
        earlier = create_array(split_words(f"${{{name}}}" if earlier is None else earlier), is_exact=False)
    elements, is_exact = dict(earlier.elements), earlier.is_exact
    for element in word.elements or ():
        if len(elements) > MAX_VALUE:
            join_word(word, chosen, state, substitute)  # it can run commands
            return create_array([f"${{{name}}}"], is_exact=False), constants.UNKNOWN
        is_certain &= constants.single(constants.evaluate_word(element, state)) is not None
        if element.raw[0] == "[" and (match := _KEY.fullmatch(join_word(element, chosen, state, substitute))):
            is_exact &= "$" not in match[1] and (match[1] in elements or not ("0" in elements or match[1].isdigit()))
            elements[match[1]] = (elements.get(match[1], "") if match[2] else "") + match[3]
            continue
        is_one_word = all(piece.quoted and not piece.is_list for piece in element.pieces)
        for text in _split_word(element, chosen, state, substitute)[0]:
            is_exact &= is_one_word or not set(text) & set("$*?{(")
            elements[next(key for key in map(str, itertools.count(len(elements))) if key not in elements)] = str(text)
    array = create_array(elements, is_exact=is_exact)
    return array, (array,) if is_certain and is_exact and "$" not in array else constants.UNKNOWN


def expand_word(word: Word, state: State, substitute: Substitute) -> tuple[str, ...]:
    """Return the possible values of a word, without splitting it."""
    return tuple(dict.fromkeys(join_word(word, chosen, state, substitute) for chosen in choose_values((word,), state)))


def choose_values(words: tuple[Word, ...], state: State) -> list[dict[str, str]]:
    """Return all combinations of values for the variables with several values. If there are too many, the variables
    with the most values stay references."""
    values: dict[str, tuple[str, ...]] = {}
    for piece in _find_variables(words, 0):
        name = piece.text
        if "IFS" in state.variables and not piece.quoted:
            values["IFS"] = list_values("IFS", state) + (" ",) * _may_be_unset("IFS", state)
        if piece.operator in _DEFAULTS and _may_be_unset(name, state):
            values[name] = (*list_values(name, state), "")
        elif len(state.variables.get(name, ())) > 1:
            values.setdefault(name, list_values(name, state))
        elif piece.operator == ":+" and _may_be_filled(name, state):
            values[name] = (f"${{{name}}}", "")
    if not values:
        return [{}]
    values = dict(sorted(values.items()))
    names = list(values)
    count = math.prod(map(len, values.values()))
    for name in sorted(names, key=lambda name: -len(values[name])):
        if count > MAX_VALUES:
            count //= len(values[name])
            values[name] = (f"${{{name}}}",)
    return [dict(zip(names, chosen, strict=True)) for chosen in itertools.product(*values.values())]


def _may_be_unset(name: str, state: State) -> bool:
    """Return whether only some branches have set a variable."""
    values, options = state.variables.get(name, ()), state.certain.get(name, ())
    return bool(values) and constants.ANY in options and all(value and value in options for value in values)


def _may_be_filled(name: str, state: State) -> bool:
    """Return whether a variable without a text can have an unknown value, as after `NAME=${OTHER:-}`."""
    if name not in state.variables:
        return name not in state.certain
    return state.variables[name] == ("",) and state.certain.get(name) != ("",)


def _find_variables(words: tuple[Word, ...], depth: int) -> Iterator[Piece]:
    for word in words:
        if word.elements:
            yield from _find_variables(word.elements, depth)
        for piece in word.pieces:
            if piece.kind == "variable":
                yield piece
                if (piece.argument or piece.index) and depth < 10:
                    yield from _find_variables(tuple(filter(None, (piece.argument, piece.index))), depth + 1)


def join_word(word: Word, chosen: Mapping[str, str], state: State, substitute: Substitute, depth: int = 0) -> str:
    """Return a word as one text."""
    if len(word.pieces) == 1:
        return _expand_piece(word.pieces[0], chosen, state, substitute, depth)[: MAX_VALUE * 2]
    return "".join(_expand_piece(piece, chosen, state, substitute, depth) for piece in word.pieces)[: MAX_VALUE * 2]


def _split_word(word: Word, chosen: Mapping[str, str], state: State, substitute: Substitute) -> tuple[list[str], str]:
    """Return the arguments that a word becomes, and the text that its variables and substitutions add. Known values
    outside of quotes are split at whitespace."""
    arguments, dynamic, quoted = [""], [], False
    for piece in word.pieces:
        if piece.kind == "text":
            arguments[-1] += piece.text
            quoted = True
            continue
        value = _expand_piece(piece, chosen, state, substitute, 0)
        dynamic.append(value)
        if piece.is_list:
            parts = list(value.elements.values()) if isinstance(value, Array) and piece.quoted else split_words(value)
            arguments[-1:] = [arguments[-1] + part for part in parts[:1]] + parts[1:] if parts else arguments[-1:]
            continue
        quoted = quoted or piece.quoted
        is_split = not piece.quoted and (piece.kind == "variable" or (piece.kind == "command" and "$(" not in value))
        if is_split and "$" not in value and len(separators := _list_separators(chosen, state)) == 1:
            value = value.replace(separators[0], " ") if len(separators[0]) == 1 else value
        if not is_split or (words := _split_value(value)) is None:
            arguments[-1] += value
            continue
        if value[:1].isspace() and arguments[-1]:
            arguments.append("")
        if words:
            arguments[-1] += words[0]
            arguments += words[1:]
    return arguments if arguments != [""] or quoted or not word.pieces else [], " ".join(dynamic)[: MAX_VALUE * 2]


def _list_separators(chosen: Mapping[str, str], state: State) -> tuple[str, ...]:
    return (chosen["IFS"],) if "IFS" in chosen else state.variables.get("IFS", ())


@cache_syntax_trees
def _split_value(value: str) -> list[str] | None:
    """Return the words of a value. None if it has no whitespace outside of its references, or the end of one is unknown."""
    mask = mask_references(value)
    return split_words(value) if set(mask) & set(" \t\n") and "$(" not in mask and "${{" not in mask else None


def _expand_piece(piece: Piece, chosen: Mapping[str, str], state: State, substitute: Substitute, depth: int) -> str:
    if piece.kind == "text":
        return piece.text
    if piece.kind == "command":
        printed = evaluate_folder(piece.text, state) or substitute(piece)
        return f"{piece.text[:2]}{printed})" if piece.text.startswith(("<(", ">(")) else printed
    if piece.operator == "length" or piece.text == "#":
        return constants.single(constants.evaluate_piece(piece, state)) or ("${#}" if piece.text == "#" else piece.text)
    if piece.kind == "other":
        return state.resolve_expression(piece.text) if piece.text.startswith("${{") else piece.text
    return _expand_variable(piece, chosen, state, substitute, depth)


def _find_value(name: str, chosen: Mapping[str, str], state: State) -> str | None:
    """Return the text of a variable, None if it is unknown."""
    state.note_variable(name)
    values = state.variables.get("@" if name == "*" else name, ())
    if not values and name.isdigit() and constants.evaluate_variable(name, state) == ("",):
        return None if "$" in "".join(state.variables.get("@", "$")) else ""
    return chosen.get(name, values[0] if len(values) == 1 else None)


def _expand_variable(piece: Piece, chosen: Mapping[str, str], state: State, substitute: Substitute, depth: int) -> str:
    def expand(word: Word | None) -> str:
        return join_word(word, chosen, state, substitute, depth + 1) if word is not None and depth < 10 else ""

    name, operator = piece.text, piece.operator
    value, reference = _find_value(name, chosen, state), f"${{{name}}}"
    if not (operator or piece.index or piece.argument) and not isinstance(value, Array):
        return reference if value is None else value
    if operator == "%" and state.started_script and name in {"0", "BASH_SOURCE"}:  # `${0%/*}` is the folder
        value = state.started_script if name == "0" else state.current_script
    index = expand(piece.index) or "0"
    if isinstance(value, Array) and name.isidentifier():
        element = None if index.isdigit() and _is_counter(piece.index, chosen, state) else select(value, index)
        value = element if element is not None else str(value) if "$" in value else reference
    elif isinstance(value, Array) and operator == ":":
        value = create_array(["${0}", *value.elements.values()])
    if operator in _DEFAULTS:
        is_filled = all(any(constants.known_parts(each)) for each in state.certain.get(name, ("",)))
        default = "" if value and is_filled else expand(piece.argument)  # it can run commands
        is_given = value is None and name in state.constants.environment and state.certain.get(name, ("",)) != ("",)
        return value or default or (reference if is_given else "")  # a secret has no text
    if operator in {":+", "+"}:
        is_empty = constants.evaluate_variable(name, state) == ("",) if value is None else not value
        return "" if is_empty and (operator == ":+" or piece.is_list) else expand(piece.argument)
    argument = expand(piece.argument)
    if operator and (short_ref := _shorten_ref(value or reference, operator + argument, state)):
        return short_ref
    if value is None or operator in {"", ":?", "?", "@"}:
        return reference if value is None else _join_elements(value, piece, state)
    if operator == "indirect" and piece.index is None and value.isidentifier():
        return _find_value(value, chosen, state) or f"${{{value}}}"
    if (result := transform(value, operator, argument)) is not None:
        return result
    if operator == ":" and value.startswith("$(") and value.endswith(")"):
        return f"{value[:-1]} | cut -c)"
    return value if "$" in value or len(value) > 256 else reference  # a reference still shows where the value is from


def _is_counter(index: Word | None, chosen: Mapping[str, str], state: State) -> bool:
    """Return whether a subscript can have other values than its text, such as in later rounds of a loop."""
    pieces = index.pieces if index is not None else ()
    return any(
        each.text not in chosen and not constants.single(constants.evaluate_piece(each, state)) for each in pieces
    )


def _join_elements(value: str, piece: Piece, state: State) -> str:
    """Return a value. In `"${NAME[*]}"`, the first character of `IFS` separates the elements."""
    if not isinstance(value, Array) or piece.is_list:
        return value
    separator = state.variables.get("IFS", " ")[0][:1] if piece.quoted else " "
    return separator.replace("$", " ").join(value.elements.values())


def _shorten_ref(reference: str, change: str, state: State) -> str:
    """Return the reference to a Git ref after a change such as `#refs/tags/v`, "" for other references and changes."""
    name = state.constants.short_refs.get(reference)
    match = _REF_PREFIX.fullmatch(change) if name else None
    if match is None or not (match[1] or "name" in reference.lower()):
        return ""
    return f"${{{name}#{match[2]}}}" if match[2] else f"${{{name}}}"
