"""Set the positional parameters `$1`, `$2`, ..., `$#` and `$@`."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager

from auditor.readers.shell.constants import count_arguments
from auditor.readers.shell.expand import certain_values, has_certain_count, list_arguments
from auditor.readers.shell.parameters import create_array
from auditor.readers.shell.state import State

_NUMBERS = tuple(str(number) for number in range(1, 20))
PARAMETERS = frozenset({*_NUMBERS, "@", "#"})


def set_arguments(words: Sequence[str], state: State, *, is_complete: bool = True) -> None:
    """Set the parameters. `is_complete`: whether no unknown words precede these."""
    clear_arguments(state)
    for name, word in zip(_NUMBERS, words, strict=False):
        state.set(name, (word,), certain_values(word) if is_complete else None)
        is_complete = is_complete and has_certain_count(word)
    state.set("@", (create_array(map(str, words)),))
    if is_complete and len(words) <= len(_NUMBERS):
        state.certain["#"] = (str(len(words)),)


def clear_arguments(state: State) -> None:
    """Make the parameters unknown."""
    for name in PARAMETERS & (state.variables.keys() | state.certain.keys()):
        state.unset(name)


@contextmanager
def local_arguments(words: Sequence[str], state: State, *, is_complete: bool = True) -> Iterator[None]:
    """Set the parameters of a function or script, and restore those of its caller afterwards."""
    before = state.save(PARAMETERS)
    set_arguments(words, state, is_complete=is_complete)
    try:
        yield
    finally:
        state.restore(before)


def shift_arguments(words: Sequence[str], state: State, *, conditional: bool) -> None:
    """Evaluate `shift [N]`."""
    text = "".join(words[:1]) or "1"
    if "OPTIND" in text:
        text = str(int(state.certain["OPTIND"][0]) - 1) if state.certain.get("OPTIND", ("",))[0].isdigit() else ""
    is_complete = count_arguments(state) is not None
    if not text.isdecimal() or len(text) > 2 or (conditional and not is_complete):
        clear_arguments(state)
    else:
        set_arguments(list_arguments(state)[int(text) :], state, is_complete=is_complete)
