"""Keep the arguments and variables of commands, because they can name the target of a deployment."""

import re
from collections.abc import Iterable, Mapping
from itertools import takewhile

from auditor.analysis.steps.context import Clues, Invocation, JobContext, remove_marks
from auditor.analysis.tools.hooks.ssh.servers import note_containers
from auditor.analysis.vocabulary.purposes import stages_of_secret
from auditor.model.facts.actions import UnknownCommand
from auditor.readers.shell.state import Command
from auditor.readers.text.text_cache import cache_by_text

MAX_ARGUMENTS = 200
MAX_INVOCATIONS = 20
_EDITORS = frozenset({"cp", "ln", "mv", "perl", "sed", "yq"})
_BUILD_TOOLS = frozenset({"gradle", "gradlew", "mvn", "mvnw", "nix", "sbt", "turbo"})
_TARGET_VARIABLE = re.compile(
    r"(?i)(?!(?:NODE|RAILS|RACK|MIX|BABEL|GITHUB)_)(?:\w+_)?(?:ENV|ENVIRONMENT|STAGE|TARGET|DESTINATION|HOST|WORKSPACE|STACK|APP)"
    r"(?:_NAME)?"
)
_ALIAS = re.compile(r"(?im)^[ \t]*Host (\S+)\n(?:[ \t]*+(?!Host|Match).*\n){0,9}[ \t]*HostName (.+)")
_STARTS_CONTAINERS = re.compile(
    r"(?:docker|podman)(?:[ -]compose .*\bup\b| stack deploy| run .*(?<= )(?:-d|--detach|\S+/watchtower)\b)"
)
_CHANGES_SERVER = re.compile(
    r"(?:cp|ln|mv|rsync|tar|unzip) .* /(?:opt/[^/ ]+|srv|usr/share/nginx|var/www|www)/\S*$|robocopy |git (?:pull|reset --hard)"
    r"|(?:cp|rsync) .* /opt/[^/ ]+$"  # tools are usually unpacked there
    r"|(?i:dotnet publish .*(?:inetpub| /srv/| /var/www/)|(?:net|nssm|sc)(?:\.exe)? (?:re)?start (?!.*(?:docker|mongo|redis|sql)))"
)


def note_arguments(commands: Iterable[Command], context: JobContext) -> None:
    """Add the arguments and variables of the commands that changed something or are unknown to their clues."""
    actions = context.actions
    commands = list(commands)
    for number, command in enumerate(commands if not actions.has_temporary_machine else ()):
        text = " ".join(command.words)
        if name := "docker" if _STARTS_CONTAINERS.match(text) else _CHANGES_SERVER.match(text) and command.name:
            message = f"`{name}` may change what the runner serves"
            actions.local_changes.append(UnknownCommand(message=message, at=command.at, command=name))
            actions.clues.setdefault(command.at, Clues()).local_script = commands
            if name == "docker":
                note_containers(command, commands[max(number - MAX_ARGUMENTS, 0) : number], context)
    if not (actions.local_changes or actions.unknown_effects or actions.touches):
        return
    lines = {command.at.line for command in commands}  # most effects belong to earlier steps
    effects = [effect for effect in actions.unknown_effects if effect.at.line in lines]
    places = {effect.at for effect in (*actions.local_changes, *effects)}
    unknown = {(each.at, each.command.partition(" ")[0].rpartition("/")[2]) for each in effects}
    places.update(touch.at for touch in actions.touches if touch.at.line in lines)
    for command in (command for command in commands if command.at in places and command.name not in {"echo", "printf"}):
        clues = actions.clues.setdefault(command.at, Clues())
        if not command.fails and any((command.at, word.rpartition("/")[2]) in unknown for word in command.words[:4]):
            clues.why = command.why
        if len(clues.arguments) < MAX_ARGUMENTS:
            clues.variants.append(list(map(remove_marks, _skip_tasks(_resolve_aliases(command))[:MAX_ARGUMENTS])))
            clues.arguments += clues.variants[-1]
            prefix = {name: (value,) for name, value in command.prefix.items()}
            clues.settings += list_settings(context.variables | prefix if prefix else context.variables)
            clues.settings += map(remove_marks, command.launcher_arguments)


def note_invocation(command: Command, context: JobContext, *, has_effect: bool) -> None:
    """Keep a command with everything that can select its target. `has_effect`: whether it has just changed something, or
    is unknown. Other commands can edit the configuration of a later one."""
    actions = context.actions
    if not has_effect:
        if command.name in _EDITORS and len(actions.preparations) < MAX_ARGUMENTS:
            actions.preparations.append(" ".join(command.words))
    elif len(invocations := actions.clues.setdefault(command.at, Clues()).invocations) < MAX_INVOCATIONS:
        prefix = {name: (value,) for name, value in command.prefix.items()}
        words = [*command.launcher_arguments, *command.words]
        variables = {**context.variables, **command.variables, **prefix}
        invocations.append(Invocation(words, context.folder, variables, command.files, [*actions.preparations]))


def _resolve_aliases(command: Command) -> list[str]:
    """Return the words of `ssh` with the production hosts in place of the aliases that the job has defined for them."""
    if command.name != "ssh":
        return command.words
    aliases = (
        pair for name, text in command.files.items() if name.endswith(".ssh/config") for pair in _ALIAS.findall(text)
    )
    hosts = {alias: host for alias, host in aliases if stages_of_secret(remove_marks(host)) == {"production"}}
    return [hosts.get(word, word) for word in command.words]


def _skip_tasks(words: list[str]) -> list[str]:
    """Return the words without the tasks of a build tool that resemble environments, as in `nix develop`."""
    if _BUILD_TOOLS.isdisjoint(word.removeprefix("./") for word in words[:2]):
        return words
    tasks = list(takewhile(lambda word: not word.startswith("-") and "deploy" not in word.lower(), words))
    return [word for word in tasks if word not in {"develop", "stage", "test"}] + words[len(tasks) :]


def list_settings(variables: Mapping[str, tuple[str, ...]]) -> list[str]:
    """Return the values of the variables that select a target, such as `DEPLOY_ENV`."""
    return [value for name in filter(_selects_target, variables) for value in variables[name]]


@cache_by_text
def _selects_target(name: str) -> bool:
    return _TARGET_VARIABLE.fullmatch(name) is not None
