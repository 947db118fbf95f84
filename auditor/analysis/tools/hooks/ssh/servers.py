"""Determine whether the commands that run on a server over SSH deploy a new version, and with which images."""

import re
from collections.abc import Callable, Container, Iterable, Sequence
from itertools import dropwhile, islice, takewhile
from typing import Any, Literal

from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.analysis.steps.commands.migrations.indirect_migrations import record_server_migrations
from auditor.analysis.steps.commands.nested import DETACHED, UNREAD, follow_logins, skip_options
from auditor.analysis.steps.context import Clues, JobContext
from auditor.analysis.steps.credentials.leaked_secrets import BUILTINS, record_arguments
from auditor.analysis.steps.effects.deployments import referenced_images, with_default_tag
from auditor.analysis.steps.files.workspace import join_path
from auditor.analysis.steps.options import HTTP_CLIENTS
from auditor.analysis.tools.hooks.docker import compose
from auditor.analysis.tools.hooks.kubectl.progressive_delivery import may_have_rollouts
from auditor.analysis.tools.hooks.ssh import dokku, inspections, server_checks, server_effects, server_images
from auditor.analysis.tools.hooks.ssh.server_effects import (
    CONTAINER_TOOLS,
    WRITES_FILES,
    starts_application,
)
from auditor.analysis.tools.hooks.ssh.server_rollouts import (
    awaits_workloads,
    describe_rollout,
    list_awaited,
    waits_for_rollout,
)
from auditor.analysis.vocabulary.purposes import names_deployment
from auditor.model.facts.actions import ImageSetting
from auditor.model.place import At
from auditor.readers.shell.state import BACKGROUND, UNCHECKED, Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.images import split

_BUILDS = re.compile(r"docker[ -]compose(?: -\S+ \S+)* build(?: -\S+)*$")
_GETS_IMAGE = re.compile(r"(?:docker|podman)(?: image|[ -]compose(?: -\S+ \S+)*)? (load|pull)(?: |$)")
_LISTS_CONTAINERS = re.compile(r"(?:docker|podman|docker[ -]compose)(?: -\S+ \S+){0,4} ps(?: |$)")
_RESTARTS = re.compile(
    r"(?:(?:xargs(?: -\S+)* )?kill|killall|nginx|pkill|fuser -k|php\S* artisan \w+:(?:reload|restart|terminate)"
    r"|(?:apache2?ctl|caddy|forever|passenger-config|/etc/init\.d/\S+|rc-service \S+) (?:graceful|reload|restart\S*|start|stop\S*)"
    r"|screen(?: -S \S+)? -(?:d\w*|X)|tmux (?:kill-\w+|new(?:-session)?|send-keys))(?: |$)"
)
"""Commands that stop or start a process, and return without testing it."""
_NEVER_WAITS = frozenset({"chmod", "chown", "cp", "echo", "git", "ln", "mkdir", "mv", "printf", "rm", "sleep", "touch"})
_STATE = re.compile(r"(?i)\b(?:is-active|status|(?<!network )(?<!volume )inspect|health\w*|nc|wait\w*)\b|--wait")
_RECIPES = {
    "cap": ("config/deploy.rb", ("config/deploy", "lib/capistrano")),
    **dict.fromkeys(("dep", "deployphp/action"), ("deploy.php", ("deploy",))),
}
"""Program or action -> its main file, and the folders with further tasks."""
_WAITING_RECIPE = re.compile(
    r"(?i)\b(?:(?:curl|wget)(?!.*(?:POST|Authorization|/download/))|health|smoke|wait(?!: \d)"
    r"|Net::HTTP|fetch\(['\"]?(?:http|\$|\{))|\.sh\b"
)
_PM2_FILES = ("ecosystem.config.cjs", "ecosystem.config.js", "ecosystem.json", "pm2.config.js", "pm2.json")
_WATCHES_FILES = re.compile(r"""(?m)^[ \t]*"?watch"? *: *(?:true|(?:\[\s*)?["'])""")
_PAUSE = re.compile(r"sleep|\b(?:loop|retry|times|until|while)\b")
_MAX_TASK_FILES = 200
_MAX_EARLIER = 200


def record_commands(
    commands: list[Command], at: At, context: JobContext, record: Callable[..., None], host: str = ""
) -> None:
    """Record the commands on a server. `at`: the location of the command or action that runs them. `record` receives the
    arguments of `record_touch` if they start a new version or only inspect the server, and none otherwise."""
    written = follow_logins(commands, context)
    commands = list(map(_shorten, written))
    hosts = {each.rpartition("@")[2].strip() for each in host.split(",")}
    has_service = any(each.name in server_effects.SERVICE_MANAGERS for each in commands)
    earlier = _list_preparations(hosts, context) if has_service else []
    context.actions.clues.setdefault(at, Clues()).server_commands += commands
    context.actions.clues[at].hosts.append(hosts)
    for command in written:
        if command.name not in BUILTINS and command.name != UNREAD:
            record_arguments(command.words, command.at, context)
    if inspections.only_inspects(commands):
        _record_inspection(commands, context, record)
        return
    handlers = server_checks.list_handlers(commands)
    if not any(touch.verb == "deploy" for touch in context.actions.touches):
        server_checks.ignore_shared_conditions(commands, handlers)
    details, end = _find_deployment(commands, context, handlers, earlier)
    if details.get("images") and _loads_archive(commands[:end], details["images"], context):
        details |= _describe([], details["waits"]) | {"builds_image": True, "command": "load"}
    if details and server_effects.stops_started([each for each in commands if each not in handlers]):
        details["waits"] = "unknown"
    elif details and _proves_health(commands[end - 1 :], handlers) and awaits_workloads(details, commands):
        is_unclear = details.get("command") == "rollout" and may_have_rollouts(context.workspace)
        details["waits"] = "unknown" if is_unclear else "deployment"
    elif details and _may_any_wait(commands[end - 1 :], 1) and not (details["waits"] and commands[end - 1].fails):
        details["waits"] = "unknown"
    elif details and details["waits"] == "deployment":
        details["why"] = commands[end - 1].why if not commands[end - 1].fails else ""
    before = next((index for index, command in enumerate(commands) if starts_application(command)), len(commands))
    record_server_migrations(commands[:before], context)
    is_rollback = (
        not details
        and context.actions.probes
        and server_effects.restores_version([each for each in commands if each not in handlers])
    )
    record(**({"verb": "rollback"} if is_rollback else details))
    if not is_rollback and inspections.may_test_after_pause(commands[end:]):
        _mark_possible_wait(context)
    follows_rollout = not (details or is_rollback) and any(
        each.command == "rollout" for each in context.actions.touches
    )
    if follows_rollout and any(map(waits_for_rollout, commands)) and not may_have_rollouts(context.workspace):
        record(verb="observe", waits="deployment", workloads=list_awaited(commands))
    record_server_migrations(commands[before:], context)
    server_checks.record_requests(commands, end, context)
    is_started = before < len(commands)
    is_deployed = is_started or any(each.verb == "deploy" for each in context.actions.touches)
    server_checks.record_unread_script(
        commands[end or (before if is_started else 0) :], context, is_deployed=is_deployed
    )


def _list_preparations(hosts: set[str], context: JobContext) -> list[Command]:
    """Return the commands that the job has run on the same servers since it last started the application."""
    scripts = (clues.server_commands for clues in reversed(context.actions.clues.values()) if hosts in clues.hosts)
    latest = islice((each for script in scripts for each in reversed(script)), _MAX_EARLIER)
    return list(takewhile(lambda each: not starts_application(each), latest))[::-1]


def _mark_possible_wait(context: JobContext) -> None:
    """Mark it as unknown whether the job waits for its deployments to the server of its latest command."""
    touches = context.actions.touches
    for index, touch in enumerate(touches):
        is_same_server = (touch.tool, touch.cluster) == (touches[-1].tool, touches[-1].cluster)
        if touch.verb == "deploy" and not touch.waits and is_same_server:
            touches[index] = replace(touch, waits="unknown")


def describe_start(start: Command, earlier: list[Command], context: JobContext) -> dict[str, Any]:
    """Return the arguments of `record_touch` for one command of Docker, {} if it does not deploy."""
    preparations = [each for each in earlier[-_MAX_EARLIER:] if not starts_application(each)]
    return _find_deployment([*preparations, _shorten(start)], context)[0]


def note_containers(start: Command, earlier: list[Command], context: JobContext) -> None:
    """Note the images that a command starts on a self-hosted runner, which may be the server."""
    details = describe_start(start, earlier, context)
    clues = context.actions.clues.setdefault(start.at, Clues())
    clues.images += [image for image in details.get("images", ()) if image.trace.kind != "unknown"]
    clues.has_dockerfile |= details.get("builds_image", False)


def _shorten(command: Command) -> Command:
    """Return `docker container run` as `docker run`, `k3s kubectl` as `kubectl`, and `LAUNCHER -- SCRIPT` as the script."""
    if command.words[-2:-1] == ["--"] and command.words[-1].endswith(".sh") and not WRITES_FILES.match(command.name):
        return replace(command, words=command.words[-1:])
    if command.name in {"k0s", "k3s", "microk8s"} and command.words[1:2] in (["helm"], ["kubectl"]):
        return replace(command, words=command.words[1:])
    is_long = command.name in CONTAINER_TOOLS and command.words[1:3] == ["container", "run"]
    return replace(command, words=[command.words[0], *command.words[2:]]) if is_long else command


def _record_inspection(commands: list[Command], context: JobContext, record: Callable[..., None]) -> None:
    """Record a script that changes nothing. It can wait for an earlier deployment."""
    waits = inspections.requires_health(commands)
    waits |= any(map(waits_for_rollout, commands)) and not may_have_rollouts(context.workspace)
    record(verb="observe", waits="deployment" if waits else "", workloads=list_awaited(commands))
    if not waits:
        inspections.record_possible_wait(commands, context)
    server_checks.record_requests(commands, 0, context)


def _loads_archive(commands: list[Command], images: list[ImageSetting], context: JobContext) -> bool:
    """Return whether a server loads the images that it starts from an archive, and no registry is involved."""

    def list_verbs(script: Iterable[Command]) -> set[str]:
        return {match[1] for command in script if (match := _GETS_IMAGE.match(" ".join(command.words[:8])))}

    earlier = (each for job in context.jobs for clues in reversed(job.clues.values()) for each in clues.server_commands)
    verbs = list_verbs(commands) or list_verbs(islice(earlier, _MAX_EARLIER))
    if verbs != {"load"} or any(job.publishes or job.pushed_images for job in context.jobs):
        return False
    built = {build.image for job in context.jobs for build in job.builds}
    names = [split(image.trace.text)[0] for image in images if image.trace.kind != "unknown"]
    return all("/" not in name or name in built or server_images.is_product(name) for name in names)


def find_waiting(commands: list[Command], *, serves_files: bool = True) -> Literal["", "deployment", "unknown"]:
    """Return what commands on a server wait for, as in `Touch.waits`. `serves_files`: files are assumed to be served
    as soon as they are written."""
    handlers = server_checks.list_handlers(commands)
    commands = [each for each in commands if each not in handlers or _may_wait(each)]
    starts = [index for index, each in enumerate(commands) if starts_application(each)]
    updates = [index for index, each in enumerate(commands) if server_effects.updates_code(each)]
    commands = commands[max([*starts[-1:], *updates[:1]], default=0) :]  # earlier commands cannot wait for this version
    if not commands or _may_any_wait(commands):
        return "deployment" if starts and _proves_health(commands, handlers) else "unknown"
    if commands[0].words[:3] == ["docker", "service", "update"]:
        is_detached = options.parse(commands[0].words, frozenset()).is_on("--detach", "-d")
        return "deployment" if commands[0].fails and not is_detached else ""
    if starts or any(command.name in server_effects.SERVICE_MANAGERS | CONTAINER_TOOLS for command in commands):
        return ""
    others = {
        each for each in commands if not _keeps_processes(each) or each.why == DETACHED or each.name.endswith(".sh")
    }
    if serves_files and not others:
        return "deployment"
    ignored = {each for each in _list_ignored_scripts(commands) if names_deployment(each.name) or not updates}
    only_restarts = all(each.why == BACKGROUND or _RESTARTS.match(" ".join(each.words)) for each in others - ignored)
    return "" if only_restarts else "unknown"


def _list_ignored_scripts(commands: list[Command]) -> set[Command]:
    """Return the unread scripts whose exit code is lost, and whose result no later command can test."""
    last = takewhile(lambda each: each.name in _NEVER_WAITS or not (each.fails or each.stops), reversed(commands))
    return {each for each in last if each.name.endswith(".sh") and each.why == UNCHECKED and not each.precedes_failure}


def restarts_on_pull(commands: list[Command], context: JobContext) -> bool:
    """Return whether commands update a clone whose configuration lets PM2 restart the application after each change."""
    texts = (context.workspace.text(name, {}) or "" for name in _PM2_FILES)
    try:
        return any(map(server_effects.updates_code, commands)) and any(map(_WATCHES_FILES.search, texts))
    except Unreadable as error:
        context.mark_unknown(("touches",), error.reason, commands[0].at)
        return False


def _keeps_processes(command: Command) -> bool:
    """Return whether a command only reads or writes files, or leaves the waiting to Dokku."""
    is_reading = server_effects.starts_nothing(command) and command.name not in HTTP_CLIENTS
    if command.name == "awk" and "system" in " ".join(command.words):
        return False
    return is_reading or server_effects.only_writes_files(command) or dokku.keeps_checks(command)


def _may_any_wait(commands: list[Command], first: int = 0) -> bool:
    """Return whether a command from the position `first` may wait for the start that the commands begin with. Directly
    after `systemctl restart`, the state of a unit shows nothing new."""
    if commands[0].name in {"service", "systemctl"} and starts_application(commands[0]):
        rest = dropwhile(lambda each: inspections.reads_unit(each) or each.name in {"echo", "printf"}, commands[1:])
        return any(map(_may_wait, set(rest) - _list_ignored_scripts(commands)))
    return any(map(_may_wait, set(commands[first:]) - _list_ignored_scripts(commands)))


def _proves_health(commands: list[Command], handlers: Container[Command]) -> bool:
    """Return whether the job fails unless the server responds after its last change."""
    own = [each for each in commands if each not in handlers]
    last = max((index for index, each in enumerate(own) if starts_application(each)), default=0)
    if own and server_effects.starts_rollout(own[last]):  # the previous version also responds
        return any(map(waits_for_rollout, own[last:]))
    if server_effects.stops_started(own):
        return False
    if inspections.requires_active_unit(own[last:]):
        return True
    later = [each for each in commands[server_checks.find_last_change(commands, handlers) :] if each not in handlers]
    return any(map(server_checks.proves_health, server_checks.list_requests(later))) or inspections.requires_health(
        later
    )


def _may_wait(command: Command) -> bool:
    """Return whether a command tests the state of a service, or is a script that may do so."""
    if command.name == UNREAD or command.name.endswith(".sh") or command.words[0].startswith("$(cat "):
        return True
    if command.name in _NEVER_WAITS or command.words[:2] == ["pm2", "status"]:
        return False
    if _LISTS_CONTAINERS.match(" ".join(command.words)) and not (command.output_use or command.is_output_tested):
        return False
    has_effect = command.fails or command.stops or command.is_output_tested or command.output_use == "decisive"
    is_check = _STATE.search(" ".join(command.words)) is not None or bool(server_checks.list_requests([command]))
    if not (has_effect or command.precedes_failure):
        return False
    return (command.is_polled and command.precedes_failure) or (
        is_check and (has_effect or not all(map(server_effects.starts_nothing, command.on_failure)))
    )


def note_recipe(program: str, at: At, context: JobContext) -> None:
    """Note that Deployer or Capistrano does not wait, unless a task in the repository may do so."""
    program = "cap" if "capistrano" in program.partition("/")[2] else program
    text = read_recipe(program, context) if program in _RECIPES else ""
    if text and not (_WAITING_RECIPE.search(text) or ("is-active" in text and _PAUSE.search(text))):
        context.actions.clues.setdefault(at, Clues()).waits = ""


def read_recipe(program: str, context: JobContext) -> str:
    """Return the text of all tasks of Deployer or Capistrano, "" if it cannot be read."""
    file, folders = _RECIPES[program]
    try:
        paths = [join_path(folder, name) for folder in folders for name in context.workspace.files(folder)]
        texts = [context.workspace.text(path, {}) for path in [file, *paths[:_MAX_TASK_FILES]]]
    except Unreadable:
        return ""
    return "\n".join(filter(None, texts)) if texts[0] and len(paths) <= _MAX_TASK_FILES else ""


def _find_deployment(
    commands: list[Command], context: JobContext, handlers: Container[Command] = (), earlier: Sequence[Command] = ()
) -> tuple[dict[str, Any], int]:
    """Return the details of the deployment, and the position after it. `handlers`: the commands after failed tests.
    `earlier`: the commands of earlier steps that can fetch the new version."""
    has_new_code = any(touch.tool in {"rsync", "scp"} for touch in context.actions.touches)
    details, end = dict[str, Any](), 0
    for number, command in enumerate(commands, 1):
        words = command.words[1:]
        if command in handlers:
            continue
        if release := dokku.describe_deployment(command, context):
            return release, number
        if server_effects.starts_rollout(command):
            rollout = describe_rollout(commands[max(number - _MAX_EARLIER, 0) : number], details, context)
            details, end = rollout, end if rollout is details else number
            continue
        may_be_other = command.name in CONTAINER_TOOLS or (details and command.name in server_effects.SERVICE_MANAGERS)
        if may_be_other and not starts_application(command):
            continue
        if command.name in server_effects.SERVICE_MANAGERS and starts_application(command):
            has_new_code = has_new_code or any(map(server_effects.updates_code, earlier))
            if images := _find_unit_images([*earlier, *commands[max(number - _MAX_EARLIER, 0) : number]], context):
                details, end = _describe(images, ""), number
                continue
        if _is_compose(command):
            arguments = options.parse(words, compose.OPTIONS)
            if "up" in arguments.positional[:2]:
                services = " ".join(arguments.positional[arguments.positional.index("up") + 1 :])
                is_built = arguments.has("--build") or any(
                    _BUILDS.match(" ".join(each.words).removesuffix(f" {services}")) for each in commands[:number]
                )
                images = server_images.find_images(arguments, commands[:number], context, is_built=is_built)
                images = server_images.prefer_pulled(images, commands[:number], context)
                images = [
                    each if each.trace.kind == "unknown" else replace(each, in_compose_file=True) for each in images
                ]
                waits = "deployment" if arguments.is_on("--wait") else ""
                return _describe(images, waits) | {"builds_image": not images}, number
        elif command.name in {"docker", "podman"} and words[:1] == ["run"] and {"-d", "--detach"} & set(words):
            names = skip_options(words[1:])[:1]
            if any(_builds(each, name) for each in commands[:number] for name in names):
                return _describe([], "") | {"builds_image": True}, number
            return _describe(referenced_images(command, names, context), ""), number
        elif server_effects.updates_code(command):
            has_new_code = True
        elif has_new_code and command.name in server_effects.SERVICE_MANAGERS and {"restart", "reload"} & set(words):
            details, end = {"platform": "source", "waits": "unknown" if "--wait-ready" in words else ""}, number
    return details, end


def _is_compose(command: Command) -> bool:
    return command.name == "docker-compose" or (command.name in CONTAINER_TOOLS and command.words[1:2] == ["compose"])


def _find_unit_images(commands: list[Command], context: JobContext) -> list[ImageSetting]:
    """Return the tags that Compose has pulled before the last command starts a service. The definition of the service
    is not read, so a pulled digest proves nothing."""
    pulls = [index for index, each in enumerate(commands) if _is_compose(each) and "pull" in each.words]
    if not pulls or not {"docker", "docker.service", "pm2"}.isdisjoint(commands[-1].words):
        return []
    up = options.parse(["up" if word == "pull" else word for word in commands[pulls[-1]].words[1:]], compose.OPTIONS)
    if "up" not in up.positional[:2]:
        return []
    images = server_images.find_images(up, commands[: pulls[-1] + 1], context, is_built=False)
    tags = (each for each in images if each.trace.kind == "tag" and not server_images.is_product(each.trace.text))
    return [replace(each, in_compose_file=True) for each in tags]


def _builds(command: Command, image: str) -> bool:
    is_build = command.name in CONTAINER_TOOLS and "build" in command.words[1:3]
    return is_build and with_default_tag(image) in map(with_default_tag, command.words)


def _describe(images: list[ImageSetting], waits: str) -> dict[str, Any]:
    return {"images": images, "platform": "containers" if images else "source", "waits": waits}
