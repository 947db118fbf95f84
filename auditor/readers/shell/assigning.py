"""Set variables in declarations (`export`), and from files or output that the script reads."""

from __future__ import annotations

import re

from auditor.readers.shell.state import Context, State
from auditor.readers.text.regex import compile_lazily

ASSIGN = compile_lazily(r"([A-Za-z_][A-Za-z0-9_]*)\+?=(.*)", re.DOTALL)
MAX_LINES = 1000
MAX_WORDS = 20
_NAMED = compile_lazily(r"(?<![A-Za-z0-9_$-])([A-Za-z_][A-Za-z0-9_]*)=")


def declare(words: list[str], context: Context, state: State) -> None:
    """Evaluate `export`, `declare` and similar commands."""
    for word in words:
        assign = ASSIGN.fullmatch(word)
        if assign is not None and "-n" in words:  # a reference to another variable, which can be set through it
            state.unset(assign[2])
        elif assign is not None:
            state.set(assign[1], (assign[2],), maybe=context.conditional)
        elif word.startswith("$("):
            set_from_text(word, context, state)


def set_from_text(text: str, context: Context, state: State, *, printed: bool = True) -> None:
    """Set the variables in lines such as `NAME=VALUE`. `printed`: the text can also be a command whose output sets
    variables, or that contains the name of a file with them."""
    for line in text.splitlines()[:MAX_LINES]:
        assign = ASSIGN.fullmatch(line.strip().removeprefix("export "))
        if assign is not None:
            state.set(assign[1], (assign[2].strip("'\""),), maybe=context.conditional)
            continue
        for name in _NAMED.findall(line):
            state.unset(name)
        for word in line.strip("$()").split()[:MAX_WORDS] if printed else ():
            set_from_text(read_file(word, state), context, state, printed=False)


def read_file(path: str, state: State) -> str:
    """Return the text of a file that the script wrote or that is in the repository, "" if there is none."""
    name = path.strip("'\"").removeprefix("./")
    script = state.find_script(name) if "." in name and "$" not in name else None
    return state.files.get(name) or state.files.get(f"./{name}") or (script.text if script is not None else "")
