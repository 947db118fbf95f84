"""Set variables in declarations (`export`), and from files or output that the script reads."""

from __future__ import annotations

import re

from auditor.readers.shell.constants import REPLACED, UNKNOWN, single
from auditor.readers.shell.expand import remove_start
from auditor.readers.shell.state import Context, Options, State
from auditor.readers.text.regex import compile_lazily

ASSIGN = compile_lazily(r"([A-Za-z_][A-Za-z0-9_]*)\+?=(.*)", re.DOTALL)
MAX_LINES = 1000
MAX_WORDS = 20
_NAMED = compile_lazily(r"(?<![A-Za-z0-9_$-])([A-Za-z_][A-Za-z0-9_]*)=")


def assign(name: str, values: tuple[str, ...], certain: Options, context: Context, state: State) -> None:
    """Evaluate `NAME=VALUE`. `values`: the texts of the value; `certain`: all values that it can have."""
    if context.conditional and name not in state.variables:
        state.note_variable(name)
        if name in state.constants.environment and single(state.constants.environment[name]) is None:
            state.inherited.add(name)
    if name in state.inherited:
        state.certain[REPLACED + name] = ("",)
    state.set(name, values, maybe=context.conditional)
    state.certain[name] = certain
    state.assigned_values += values


def declare(builtin: str, words: list[str], context: Context, state: State) -> None:
    """Evaluate `export`, `declare` and similar commands."""
    has_options = any(word.startswith("-") and word not in {"-r", "-x"} for word in words)
    for word in words:
        match = ASSIGN.fullmatch(word)
        name = match[1] if match is not None else word
        if builtin == "export" or "-x" in words:
            state.exported.add(name)
        if builtin == "local" and state.local_variables and name.isidentifier():
            state.local_variables[-1] = state.save([name]) | state.local_variables[-1]
            state.certain.pop(name, None)
        if match is not None and "-n" in words:  # a reference to another variable, which can be set through it
            state.unset(match[2])
        elif match is not None:
            certain = UNKNOWN if has_options or "+=" in word else remove_start(word, match.start(2)).certain
            assign(name, (match[2],), certain, context, state)
        elif word.startswith("$("):
            state.certain = {key: options for key, options in state.certain.items() if not key.isidentifier()}
            set_from_text(word, context, state)


def set_from_text(text: str, context: Context, state: State, *, printed: bool = True) -> None:
    """Set the variables in lines such as `NAME=VALUE`. `printed`: the text can also be a command whose output sets
    variables, or that contains the name of a file with them."""
    for line in text.splitlines()[:MAX_LINES]:
        match = ASSIGN.fullmatch(line.strip().removeprefix("export "))
        if match is not None:
            state.set(match[1], (match[2].strip("'\""),), maybe=context.conditional)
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
