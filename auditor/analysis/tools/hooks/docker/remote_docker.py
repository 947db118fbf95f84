"""Record the commands of Docker that change another machine, through `DOCKER_HOST`, a context or a forwarded socket."""

import re

from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.effects.deployments import record_touch
from auditor.analysis.tools.hooks.docker import compose
from auditor.analysis.tools.hooks.ssh import servers
from auditor.analysis.tools.loading import list_words
from auditor.readers.shell.state import Command

CLIENTS = frozenset({"docker", "docker-compose", "nerdctl", "podman"})
_GLOBAL = re.compile(
    r"(?:--(?:config|context|host|log-level|tls(?:cacert|cert|key))|-[Hcl])(=.*)?|(-D|--debug|--tls\w*)"
)
_OPTIONS = compose.OPTIONS | {"--description", "--docker"}
_REMOTE = re.compile(r"ssh:|(?:tcp://)?\$\{\{ *secrets\.")
_CHANGES = frozenset(list_words("docker", "changing"))
_CONTEXT = "docker context "
"""Key in `Actions.current` for the selected context. Followed by a name, it is the key for the host of this context."""


def record_command(command: Command, context: JobContext) -> bool:
    """Record a command if it changes the containers of another machine. Return whether it does."""
    actions, words, settings = context.actions, [word for word in command.words[1:] if word], dict[str, str]()
    first = 0
    while first < len(words) - 1 and (option := _GLOBAL.fullmatch(words[first])):
        settings[words[first].partition("=")[0]] = option[1][1:] if option[1] else words[first + 1]
        first += 1 if any(option.groups()) else 2
    arguments = options.parse(words[first:], _OPTIONS)
    match arguments.positional:
        case ["context", "create" | "update", name]:
            actions.current[_CONTEXT + name] = arguments.last("--docker").partition("host=")[2]
        case ["context", "use", name]:
            actions.current[_CONTEXT] = name
    if arguments.verb in {"buildx", "context"} or not _is_remote(settings, command, context):
        return False
    plain = replace(command, words=[command.name, *words[first:]])
    actions.remote_commands.append(plain)
    if _CHANGES.isdisjoint(arguments.positional[:2]) or arguments.has("--dry-run"):
        return False
    is_rollback = (
        command in actions.rollback_commands
        or arguments.has("--rollback")
        or words[first:][:2] == ["service", "rollback"]
    )
    details = {} if is_rollback else servers.describe_start(plain, actions.remote_commands, context)
    verb, why = "rollback" if is_rollback else "deploy" if details else "change", "" if command.fails else command.why
    record_touch(context, command.at, verb, "docker", credentials=context.production_credentials(), why=why, **details)
    return True


def _is_remote(settings: dict[str, str], command: Command, context: JobContext) -> bool:
    """Return whether a command connects to another machine. Its options take precedence over variables."""
    current = context.actions.current
    name, host = settings.get("--context") or settings.get("-c"), settings.get("--host") or settings.get("-H")
    host = host or ("" if name else command.variable("DOCKER_HOST"))
    name = name or command.variable("DOCKER_CONTEXT") or current.get(_CONTEXT, "default")
    host = host or current.get(_CONTEXT + name, "")
    return bool(_REMOTE.match(host)) or host.rpartition(":")[2].removeprefix("//") in context.actions.forwarded
