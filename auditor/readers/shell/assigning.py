"""Set variables in declarations (`export`), and from files or output that the script reads."""

import re
from collections.abc import Iterable
from itertools import zip_longest

from auditor.readers.shell.constants import REPLACED, UNKNOWN, single
from auditor.readers.shell.expand import certain_values, remove_start
from auditor.readers.shell.parameters import create_array
from auditor.readers.shell.state import Context, Options, State

ASSIGN = re.compile(r"([A-Za-z_][A-Za-z0-9_]*)\+?=(.*)", re.DOTALL)
MAX_LINES = 1000
MAX_WORDS = 20
_NAMED = re.compile(r"(?<![A-Za-z0-9_$-])([A-Za-z_][A-Za-z0-9_]*)=")


def assign(name: str, values: tuple[str, ...], certain: Options, context: Context, state: State) -> None:
    """Evaluate `NAME=VALUE`. `values`: the texts of the value; `certain`: all values that it can have."""
    if context.conditional and name not in state.variables:
        state.note_variable(name)
        if name in state.constants.environment and single(state.constants.environment[name]) is None:
            state.inherited.add(name)
    if name in state.inherited:
        state.certain[REPLACED + name] = ("",)
    state.set(name, values, certain)
    state.assigned_values += values


def declare(builtin: str, words: list[str], context: Context, state: State) -> None:
    """Evaluate `export`, `declare` and similar commands."""
    letters = {letter for word in words if word.startswith("-") for letter in word[1:]}
    if letters & set("fFp"):  # it prints variables, or refers to functions
        return
    is_local = builtin not in {"export", "readonly"} and "g" not in letters and state.local_variables
    for word in words:
        match = ASSIGN.fullmatch(word)
        name = match[1] if match is not None else word
        if builtin == "export" or "-x" in words:
            state.exported.add(name)
        if is_local and name.isidentifier() and name not in state.local_variables[-1]:
            state.local_variables[-1] |= state.save([name])
            state.unset(name)
        if match is not None and "-n" in words:  # a reference to another variable, which can be set through it
            forget([match[2]], state)
        elif (array := getattr(word, "array", None)) is not None:
            assign(name, array[:1], array[1], context, state)
        elif match is None and letters & set("aA") and name.isidentifier() and name not in state.variables:
            state.set(name, (create_array(()),))
        elif match is not None:
            certain = UNKNOWN if letters - set("grx") or "+=" in word else remove_start(word, match.start(2)).certain
            assign(name, (match[2],), certain, context, state)
        elif word.startswith("$("):
            state.certain = {key: options for key, options in state.certain.items() if not key.isidentifier()}
            set_from_text(word, state)


def forget(names: Iterable[str], state: State) -> None:
    """Make variables unknown, also those that the CI product sets."""
    for name in names:
        if name in state.variables or name in state.constants.variables:
            state.set(name, (f"${{{name}}}",))
        state.certain.pop(name, None)


def read_line(words: list[str], stdin: str, separator: str | None, state: State) -> None:
    """Evaluate `read`. `separator`: the value of `IFS` for this command."""
    names = [word for word in words if word not in {"-r", "-a", "-ra"}]
    forget(names, state)
    line = single(certain_values(stdin))
    if not line or not names or not all(map(str.isidentifier, names)) or set(line) & set("$\\\n"):
        return
    if ("IFS" in state.variables) if separator is None else (len(separator) != 1 or line.endswith(separator)):
        return
    separator = (separator or "").strip(" ") or None
    line = line if separator else line.strip()
    is_array = "-a" in words or "-ra" in words
    values = [create_array(line.split(separator))] if is_array else line.split(separator, len(names) - 1)
    for name, value in zip_longest(names, values, fillvalue=""):
        state.set(name, (value,), certain=(value,))


def set_from_text(text: str, state: State, *, printed: bool = True) -> None:
    """Set the variables in lines such as `NAME=VALUE`. `printed`: the text can also be a command whose output sets
    variables, or that contains the name of a file with them."""
    for line in text.splitlines()[:MAX_LINES]:
        match = ASSIGN.fullmatch(line.strip().removeprefix("export "))
        if match is not None:
            state.set(match[1], (match[2].strip("'\""),))
            continue
        forget(_NAMED.findall(line), state)
        for word in line.strip("$()").split()[:MAX_WORDS] if printed else ():
            set_from_text(read_file(word, state), state, printed=False)


def read_file(path: str, state: State) -> str:
    """Return the text of a file that the script wrote or that is in the repository, "" if there is none."""
    name = path.strip("'\"").removeprefix("./")
    script = state.find_script(name) if "." in name and "$" not in name else None
    return state.files.get(name) or state.files.get(f"./{name}") or (script.text if script is not None else "")
