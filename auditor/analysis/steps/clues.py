"""Keep the arguments and variables of commands, because they can name the target of a deployment."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from auditor.analysis.steps.context import Clues, JobContext, remove_marks
from auditor.readers.shell.state import Command
from auditor.readers.text.regex import compile_lazily

MAX_ARGUMENTS = 200
_TARGET_VARIABLE = compile_lazily(
    r"(?i)(?!(?:NODE|RAILS|RACK|MIX|BABEL|GITHUB)_)(?:\w+_)?(?:ENV|ENVIRONMENT|STAGE|TARGET|DESTINATION|HOST|WORKSPACE|STACK|APP)"
    r"(?:_NAME)?"
)


_STARTS_CONTAINERS = compile_lazily(
    r"(?:docker|podman)(?:[ -]compose .*\bup\b| stack deploy| run .*(?<= )(?:-d|--detach)\b)"
)


def note_arguments(commands: Iterable[Command], context: JobContext) -> None:
    """Add the arguments and variables of the commands that changed something or are unknown to their clues."""
    actions = context.actions
    commands = list(commands)
    actions.started_containers += [each.at for each in commands if _STARTS_CONTAINERS.match(" ".join(each.words))]
    places = (
        {*actions.started_containers}
        | {effect.at for effect in actions.touches}
        | {effect.at for effect in actions.unknown_effects}
    )
    for command in (command for command in commands if command.at in places and command.name not in {"echo", "printf"}):
        clues = actions.clues.setdefault(command.at, Clues())
        if len(clues.arguments) < MAX_ARGUMENTS:
            clues.arguments += map(remove_marks, _skip_nix(command.words)[:MAX_ARGUMENTS])
            prefix = {name: (value,) for name, value in command.prefix.items()}
            clues.settings += list_settings(context.variables | prefix)
            clues.settings += map(remove_marks, command.launcher_arguments)


def _skip_nix(words: list[str]) -> list[str]:
    """Return the words without `nix develop`, which names no environment."""
    return words[2:] if words[:2] == ["nix", "develop"] else words


def list_settings(variables: Mapping[str, tuple[str, ...]]) -> list[str]:
    """Return the values of the variables that select a target, such as `DEPLOY_ENV`."""
    return [value for name, values in variables.items() if _TARGET_VARIABLE.fullmatch(name) for value in values]
