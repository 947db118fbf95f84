"""Convert the lines of a recipe to scripts for a shell."""

import re
from collections.abc import Sequence
from itertools import groupby, takewhile
from typing import NamedTuple

from auditor.model.place import At
from auditor.readers.shell.runners.make_parsing import Line
from auditor.readers.shell.runners.make_variables import UNKNOWN, Variables, make_relative
from auditor.readers.shell.state import Script

_FOLDER_CHANGE = re.compile(r"(?<![\w./-])(?:cd|pushd)\s")
_LINE_END = re.compile(r"(?<!\\)\n")


class RecipeCommand(NamedTuple):
    """A script for which `make` starts one shell."""

    script: Script
    ignores_failure: bool = False


def list_commands(recipe: Sequence[Line], variables: Variables) -> list[RecipeCommand]:
    """Return the commands of a recipe. Those that an unknown condition selects become the branches of one script."""
    commands: list[RecipeCommand] = []
    for block, lines in groupby(recipe, lambda line: line.block):
        branches: dict[int, list[RecipeCommand]] = {}
        for line in lines:
            choices = [_split_commands(text, line) for text in variables.expand_all(line.text)]
            branches.setdefault(line.branch, []).extend(_choose(choices))
        is_complete = block is None or len(branches) == block.count_branches()
        commands += _choose([*branches.values()] if is_complete else [*branches.values(), []])
    return commands


def concatenate(scripts: Sequence[Script]) -> Script:
    """Return one script with the lines of several."""
    places = [(script, number) for script in scripts for number in range(script.text.count("\n") + 1)]

    def locate(line: int) -> At:
        script, number = places[min(line, len(places) - 1)]
        return script.locate(number)

    return Script("\n".join(script.text for script in scripts), locate)


def _choose(choices: list[list[RecipeCommand]]) -> list[RecipeCommand]:
    """Return commands that run one of the choices. Those with which all choices begin or end are certain."""
    if len(choices) == 1:
        return choices[0]
    start = _count_shared(choices)
    end = _count_shared([choice[start:][::-1] for choice in choices])
    different = [choice[start : len(choice) - end] for choice in choices]
    return [*choices[0][:start], *_write_branches(different), *choices[0][len(choices[0]) - end :]]


def _count_shared(choices: list[list[RecipeCommand]]) -> int:
    """Return the number of commands with which all choices begin."""
    variants = ({(script.text.strip(), ignores) for script, ignores in each} for each in zip(*choices, strict=False))
    return sum(1 for _ in takewhile(lambda each: len(each) == 1, variants))


def _write_branches(choices: list[list[RecipeCommand]]) -> list[RecipeCommand]:
    """Return one script with a branch for each choice, [] if all are empty."""
    if not any(choices):
        return []
    first, parts = next(filter(None, choices))[0].script, list[Script]()
    for index, choice in enumerate(choices):
        head = "else" if index == len(choices) - 1 else f'{"elif" if index else "if"} [ "{UNKNOWN}" ]; then'
        parts.append(Script(head if choice else f"{head} :", first.locate))
        for number, (script, ignores_failure) in enumerate(choice, 1):
            wrapped = Script(f"( {script.text}\n) || {'true' if ignores_failure else 'exit 1'}", script.locate)
            is_plain = number == len(choice) and not ignores_failure
            parts.append(_isolate_folder(script) if is_plain else wrapped)
    return [RecipeCommand(concatenate([*parts, Script("fi", first.locate)]))]


def _isolate_folder(script: Script) -> Script:
    """Return a script whose change of the folder does not apply to the next branch."""
    return Script(f"( {script.text}\n)", script.locate) if _FOLDER_CHANGE.search(script.text) else script


def _split_commands(text: str, line: Line) -> list[RecipeCommand]:
    """Return the commands of an expanded line. Those of a macro have the location and the prefix of the line."""
    last = line.text.count("\n")

    def locate(number: int) -> At:
        return line.file.locate(line.number + min(number, last))

    return [
        RecipeCommand(Script(command.replace("\\\n\t", "\\\n"), locate), _has_dash(part) or _has_dash(line.text))
        for part in _LINE_END.split(make_relative(text))
        if (command := part.lstrip("-@+ \t")).strip() and not command.startswith("#")
    ]


def _has_dash(text: str) -> bool:
    return text.lstrip("@+ \t").startswith("-")
