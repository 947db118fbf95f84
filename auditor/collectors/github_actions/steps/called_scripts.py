"""Add the lines of script files to the step that runs them, so that their keys and messages count in the same way."""

import re
from collections.abc import Sequence

from msgspec.structs import replace

from auditor.collectors.github_actions.parsing.workflow import Step
from auditor.readers.text.references import split_words

_PARAMETER = re.compile(r"\$(?:([1-9])|\{([1-9])(?::?[-?][^{}]*)?\})")


def include_scripts(step: Step, scripts: Sequence[tuple[str, str]]) -> Step:
    """Return a step whose script ends with the lines of the files that it runs. `scripts`: their paths and texts."""
    if step.run is None or not scripts:
        return step
    text = step.run.text
    for path, script in scripts:
        lines = (line for line in script.replace("${{", "${ {").splitlines() if not line.lstrip().startswith("#"))
        text += "\n" + _insert_arguments("\n".join(lines), _list_arguments(path, text))
    return replace(step, run=replace(step.run, text=text))


def _list_arguments(path: str, caller: str) -> list[str]:
    """Return the words after the first call of a script, without quotes."""
    name = path.rpartition("/")[2]
    for line in (line for line in caller.replace("\\\n", " ").splitlines() if name in line):
        words = [word.strip("\"'") for word in split_words(line)]
        position = next((index for index, word in enumerate(words) if word.rpartition("/")[2] == name), None)
        if position is not None and words[0] != "chmod":
            return words[position + 1 :]
    return []


def _insert_arguments(script: str, arguments: list[str]) -> str:
    values = {str(number): word for number, word in enumerate(arguments, 1)}
    return _PARAMETER.sub(lambda found: values.get(found[1] or found[2], found[0]), script) if values else script
