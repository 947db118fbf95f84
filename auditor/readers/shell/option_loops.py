"""Evaluate a loop once for each round if its rounds are known: `for` with a list, `while getopts`, and
`while [ $# -gt 0 ]` with `shift`."""

from collections.abc import Iterator, Sequence

from auditor.readers.shell import conditions, constants, outcome
from auditor.readers.shell.expand import certain_values, expand_arguments, list_arguments, remove_start
from auditor.readers.shell.state import State
from auditor.readers.shell.tree import Loop, SimpleCommand

MAX_ROUNDS = 20
MAX_STEPS = 600
"""After this number of commands, the body of a `for` is evaluated once for all values."""


def list_rounds(node: Loop, state: State) -> Iterator[bool] | None:
    """Set the variables of each round in turn, and yield True for it. Yield False if the remaining rounds are unknown.
    Return None for other loops."""
    has_arguments = constants.count_arguments(state) is not None
    if node.variable and [word.raw.strip('"') for word in node.words] in ([], ["$@"], ["${@}"]):
        return _set_each(node.variable, list_arguments(state), state) if has_arguments else None
    if outcome.leaves_outer_loop(node.body):
        return None
    if node.variable:
        words = _list_words(node, state)
        rounds = _set_each(node.variable, words or (), state)
        return None if words is None else (state.steps < MAX_STEPS for _ in rounds)
    if not has_arguments or node.until or len(node.condition) != 1:
        return None
    first = node.condition[0].pipes[0].parts[0].node
    if isinstance(first, SimpleCommand) and len(first.words) == 3 and first.words[0].raw == "getopts":
        letters = constants.single(constants.evaluate_word(first.words[1], state))
        return None if letters is None else _parse_options(letters, first.words[2].raw, state)
    return _shift_all(node, state) if outcome.calls_any(node.body, {"shift"}) else None


def _list_words(node: Loop, state: State) -> list[str] | None:
    """Return the values of a `for`. Return None if their number is unknown, or if the loop repeats an attempt."""
    for piece in (piece for word in node.words for piece in word.pieces):
        text = constants.single(constants.evaluate_piece(piece, state))
        is_one_word = piece.quoted and not piece.is_list
        if piece.kind == "command" or not (is_one_word or (text is not None and not set(text) & set("*?[{("))):
            return None
    words, *others = expand_arguments(node.words, state, lambda _: "$()")
    repeats = bool(words) and all(map(str.isdigit, words))
    return None if others or repeats or len(words) > MAX_ROUNDS or "$()" in "".join(words) else words


def _set_each(name: str, words: Sequence[str], state: State) -> Iterator[bool]:
    for word in words:
        state.set(name, (word,), certain_values(word))
        yield True


def _shift_all(node: Loop, state: State) -> Iterator[bool]:
    for _ in range(MAX_ROUNDS):
        is_endless = outcome.calls_any(node.condition, {":", "true"})
        result = True if is_endless else conditions.evaluate_item(node.condition[0], state).result
        if result is False:
            return
        if result is None or constants.count_arguments(state) is None:
            break
        yield True
    yield False


def _parse_options(letters: str, name: str, state: State) -> Iterator[bool]:
    words, index = list_arguments(state), 0
    while index < len(words):
        word = words[index]
        starts = {constants.known_parts(value)[0] for value in certain_values(word)}
        if len(starts) > 1 or not (start := starts.pop()):
            yield False
            return
        if not start.startswith("-") or word in {"-", "--"}:
            index += word == "--"
            break
        index += 1
        for position, letter in enumerate(word[1:], start=2):
            if position > len(start):
                yield False
                return
            has_value = f"{letter}:" in letters
            if has_value and position < len(word):
                value = remove_start(word, position)
                state.set("OPTARG", (value,), value.certain)
            elif has_value and index < len(words):
                state.set("OPTARG", (words[index],), certain_values(words[index]))
                index += 1
            state.set(name, (letter,), certain=(letter if letter in letters else "?",))
            yield True
            if has_value:
                break
    state.certain["OPTIND"] = (str(index + 1),)
