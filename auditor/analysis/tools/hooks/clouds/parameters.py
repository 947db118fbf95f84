"""Find the images in the parameters of a template or stack."""

from __future__ import annotations

from auditor.analysis.steps.context import JobContext
from auditor.analysis.tools.hooks.terraform.terraform_variables import variable_setting
from auditor.model.facts.actions import ImageSetting
from auditor.readers.shell.state import Command
from auditor.readers.text.references import split_words
from auditor.readers.text.regex import compile_lazily

_PARAMETER = compile_lazily(r"ParameterKey=(\w+),ParameterValue=")


def find_images(command: Command, context: JobContext) -> list[ImageSetting]:
    settings = (variable_setting(*parameter, command, context) for parameter in _list_parameters(command))
    return [setting for setting in settings if setting is not None]


def _list_parameters(command: Command) -> list[tuple[str, str, str]]:
    """Return the name, value and argument of each parameter of a template, also from a file that `jq` writes."""
    parameters = []
    for word in command.words[1:]:
        written = command.files.get(word.removeprefix("file://").removeprefix("@"), "")
        if written.startswith("$(jq "):
            jq = split_words(written[2:].removesuffix(")"))
            parameters += [
                (jq[index + 1], jq[index + 2], word) for index, name in enumerate(jq[:-2]) if name == "--arg"
            ]
        text = word.partition("=")[2] if word.startswith("-") else word
        for assignment in split_words(_PARAMETER.sub(r"\1=", text)) if "=" in text else ():
            name, _, value = assignment.partition("=")
            parameters += [(name, value, word)] if value else []
    return parameters
