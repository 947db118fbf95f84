"""Write a description for an unknown command or action, which the user completes and adds to `tools` in auditor.yaml."""

import json
import posixpath
import re
from collections.abc import Iterable, Mapping, Sequence
from itertools import pairwise, takewhile

from auditor.analysis.steps.commands import launchers
from auditor.analysis.steps.context import Clues, JobContext
from auditor.analysis.steps.options import HTTP_CLIENTS
from auditor.analysis.tools.declared import DeclaredTools, UserTool, skip_interpreter
from auditor.model.facts.actions import UnknownCommand
from auditor.readers.shell.runners import RUNNERS
from auditor.readers.shell.simple import SHELLS

TARGET_INPUTS = ("environment", "environment_name", "environment-name", "env", "deploy_env", "target", "stage")
"""Inputs of called workflows that usually contain the target, the most specific first. They do not make a job wait for
an approval, as `environment` of the job does."""
_OMITTED_SUBCOMMAND = re.compile(r"[\w:-]*…[\w:…-]*#[0-9a-f]+")
_NAMES_OF_FIELD = {
    "environment": TARGET_INPUTS,
    "cluster": ("cluster", "cluster_name"),
    "namespace": ("namespace",),
    "images": ("image", "image_ref", "image_digest", "digest"),
}
PLACEHOLDER = "SUBCOMMAND"
"""Stands for a subcommand that is not stored. `*` would also describe the other subcommands of its program."""
OTHERWISE = "If it changes nothing, replace `{effect: ...}` with `none`."


def suggest_action(name: str, inputs: Iterable[str], variables: Iterable[str], tools: DeclaredTools) -> str:
    """Return how to describe an action or called workflow, with the inputs that seem to contain its target."""
    fields = _select_fields([*inputs, *(f"${each}" for each in variables)])
    entry = f"{json.dumps(name[:200])}: {_format_row(fields)}"
    if (found := tools.find_action(name)) is not None:
        return f"No row in {found[0].locate(found[1])} applies to this step. Add a row without `when`."
    return _format_hint(f"{{actions: {{{entry}}}}}", tools)


def describe_step(name: str, effect: str, *, is_action: bool, with_waits: bool = False) -> str:
    """Return a description of an action or command with placeholders, "" if a description cannot identify it."""
    target = 'images: "REGISTRY/NAME:TAG", pushes: always' if effect == "build" else "environment: ENVIRONMENT"
    row = f"{{effect: {effect}, {target}{', waits: ALWAYS_OR_NEVER' * with_waits}}}"
    if is_action:
        return f"{{actions: {{{json.dumps(name)}: {row}}}}}"
    program, key, _ = _split_command([name_subcommand(word) for word in name.split()])
    return f"{{programs: [{json.dumps(program)}], commands: {{{json.dumps(key)}: {row}}}}}" if program else ""


def name_subcommand(word: str) -> str:
    """Return a word of an outline for a description, with a placeholder for an omitted subcommand."""
    return PLACEHOLDER if _OMITTED_SUBCOMMAND.fullmatch(word) else word


def note_command_hint(effect: UnknownCommand, context: JobContext) -> None:
    """Add a description to the hint of an unknown command, if the command has a name that can be described."""
    clues, words = context.actions.clues.get(effect.at, Clues()), effect.command.split()
    if not clues.hint and (not effect.runs or words[0] in SHELLS):
        whole = (
            each for each in clues.variants if each[:1] == words[:1] and " ".join(each).startswith(effect.command[:40])
        )
        shell = words[0].partition("@")[0]  # `bash@NAME` is the shell of a container
        program = shell if shell in SHELLS else posixpath.basename(words[0])
        started = (each for each in clues.variants if program in map(posixpath.basename, each))
        clues.hint = _suggest_command(next(whole, next(started, words if effect.runs else [])), context)


def _suggest_command(words: Sequence[str], context: JobContext) -> str:
    """Return how to describe a command, "" if a description cannot identify it."""
    program, key, arguments = _split_command(words)
    if not program:
        return ""
    tools, call = context.workspace.tools, f"{program} {key}"
    if context.outline(call) != call:
        key = PLACEHOLDER
    if (found := next(tools.list_programs(posixpath.basename(program)), None)) is not None and not found[0][1:]:
        return f"No row in {found[1].locate('')} applies to this command. {_suggest_row(key, arguments, found[1])}"
    fields = _select_fields([word.partition("=")[0] for word in arguments if word.startswith("--")])
    commands = f"{{{json.dumps(key)}: {_format_row(fields)}}}"
    return _format_hint(f"{{programs: [{json.dumps(program)}], commands: {commands}}}", tools)


def _split_command(words: Sequence[str]) -> tuple[str, str, Sequence[str]]:
    """Return the program, the key of its row and its arguments. All are empty if a description cannot identify it."""
    while words and (started := launchers.list_started_words(list(words)) or skip_interpreter(words)):
        words = started
    if not words or not _is_plain(words[0], "/.") or words[0] in SHELLS | HTTP_CLIENTS:
        return "", "", ()
    program, arguments = words[0].removeprefix("/workspace/"), words[1:]
    length = 2 if program in RUNNERS and arguments[:1] == ["run"] else 1
    subcommand = arguments[:length] if all(_is_plain(word, ":") for word in arguments[:length]) else []
    if not subcommand and (program in RUNNERS or skip_interpreter([program, "./script"])):
        return "", "", ()  # a description for all arguments would match unrelated commands
    return program, " ".join(subcommand) or "*", arguments


def _suggest_row(key: str, arguments: Sequence[str], tool: UserTool) -> str:
    """Return how to complete a description. The value of an unlisted option can hide a listed subcommand."""
    subcommands = {phrase[0] for phrase, _ in tool.commands}
    for option, value in pairwise(takewhile(lambda word: word not in subcommands, arguments)):
        is_unlisted = option.startswith("-") and option not in tool.options and _is_plain(option.lstrip("-"), "")
        if is_unlisted and not value.startswith("-") and subcommands.intersection(arguments):
            return f"If the option `{option}` takes a value, add it to `values`, as in `values: {{other: {option}}}`."
    return f"If it deploys, add `{json.dumps(key)}: deploy` to `commands`."


def _is_plain(word: str, others: str) -> bool:
    """Return whether a word is a short name. `others`: the characters that it can contain besides `-` and `_`."""
    is_name = all(character.isalnum() or character in f"-_{others}" for character in word)
    return is_name and 0 < len(word) <= (200 if "/" in word else 40) and not word.startswith("-")


def _select_fields(names: Sequence[str]) -> dict[str, str]:
    """Return the fields of a row with the options, inputs or variables that are named like them."""
    by_name = {name.lstrip("-$").lower().replace("-", "_"): name for name in reversed(names)}
    found = ((field, [by_name[each] for each in usual if each in by_name]) for field, usual in _NAMES_OF_FIELD.items())
    return {field: matching[0] for field, matching in found if matching}


def _format_row(fields: Mapping[str, str]) -> str:
    return "{" + ", ".join(["effect: deploy", *(f'{field}: "{{{name}}}"' for field, name in fields.items())]) + "}"


def _format_hint(description: str, tools: DeclaredTools) -> str:
    has_key = any(tool.line for tool in tools.tools)
    setting = f"`{description}` to `tools` in" if has_key else f"`tools: [{description}]` to"
    return f"If this step deploys, add {setting} auditor.yaml. {OTHERWISE}"
