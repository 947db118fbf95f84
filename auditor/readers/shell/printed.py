"""Determine the output of a command from its arguments."""

import re
from itertools import takewhile

from auditor.readers.shell.state import MAX_VALUE, State

# Replaces spaces in the arguments of `sed`, so that the text of the command can be split again.
BLANK = "\ue001"
# Added to a command that reads a registry, once for each earlier run of the same command.
AGAIN = "\ue003"
_ESCAPES = {"%%": "%", "\\n": "\n"}
_REGISTRY_CLIENTS = frozenset({"crane", "gcrane", "skopeo", "regctl", "oras"})


def find_output(words: list[str], stdin: str, state: State) -> str:
    """Return the output of a command. For most programs, it is a reference to the command."""
    name = words[0]
    arguments = words[1:]
    if name == "cat":
        arguments = [word for word in arguments if not (word.startswith("-") and len(word) < 4 and word != "-")]
    if name == "echo":
        first = 1 + len(list(takewhile({"-n", "-e", "-E", "-ne", "-en"}.__contains__, arguments)))
        text = " ".join(words[first:])
        return text.replace("\\n", "\n") if "e" in "".join(words[1:first]) and "$(" not in text else text
    if name == "printf" and arguments:
        return _printf(arguments)
    if name in {"cat", "tee"} and stdin and (not arguments or arguments == ["-"] or name == "tee"):
        return stdin
    if words[:-1] in (["command", "-v"], ["which"]):  # the path of a program
        return words[-1]
    if name == "cat" and len(arguments) == 1 and arguments[0] in state.files:
        return state.files[arguments[0]]
    inner = " ".join(word.replace(" ", BLANK) for word in words) if name == "sed" else " ".join(words)
    if stdin.startswith("$(") and stdin.endswith(")"):
        inner = f"{stdin[2:-1]} | {inner}"
    elif stdin and "\n" not in stdin:
        inner = f"echo {stdin} | {inner}"
    if name in _REGISTRY_CLIENTS:
        times = state.lookup_counts.get(inner, 0)
        state.lookup_counts[inner] = times + 1
        inner += f" {AGAIN * min(times, 20)}" if times else ""
    return f"$({inner})"[:4000]


def _printf(words: list[str]) -> str:
    template, *arguments = words[1:] if words[0] == "--" and words[1:] else words
    result, values, segments = "", iter(arguments), re.split(r"(%[-\d.]{0,9}[sqbdf]|%%|\\n)", template)
    count = sum(segment not in _ESCAPES for segment in segments[1::2])
    for _ in range(0, len(arguments) or 1, count) if count else (0,):  # the template repeats for further arguments
        for index, segment in enumerate(segments if len(result) <= MAX_VALUE * 4 else ()):
            result += _ESCAPES.get(segment) or next(values, "") if index % 2 else segment
    return result.rstrip("\n")
