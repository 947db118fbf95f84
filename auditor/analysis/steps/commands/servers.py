"""Determine whether the commands that run on a server over SSH deploy a new version, and with which images."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, Literal

from msgspec.structs import replace

from auditor.analysis.production.first_party import is_well_known, official_images
from auditor.analysis.steps import manifests, options
from auditor.analysis.steps.commands import compose, dokku, inspections, server_checks
from auditor.analysis.steps.commands.cluster_options import ALIASES, HELM
from auditor.analysis.steps.commands.indirect_migrations import record_server_migrations
from auditor.analysis.steps.commands.nested import DETACHED, UNREAD, skip_options
from auditor.analysis.steps.context import Clues, JobContext
from auditor.analysis.steps.deployments import referenced_images, with_default_tag
from auditor.analysis.steps.leaked_secrets import BUILTINS, record_arguments
from auditor.analysis.steps.workspace import join_path
from auditor.model.facts.actions import ImageSetting
from auditor.model.place import At
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.images import split
from auditor.readers.text.references import mask_references
from auditor.readers.text.regex import compile_lazily

_IMAGE = compile_lazily(r"""(?m)(?:^[ \t]+|\{ ?)image:[ \t]*["']?([^\s"'#,]+)""")
_BUILD = compile_lazily(r"(?m)^[ \t]+build:")
_BUILDS = compile_lazily(r"docker[ -]compose(?: -\S+ \S+)* build(?: -\S+)*$")
_GETS_IMAGE = compile_lazily(r"(?:docker|podman)(?: image|[ -]compose(?: -\S+ \S+)*)? (load|pull)(?: |$)")
_CONTAINER_TOOLS = frozenset({"docker", "docker-compose", "podman"})
_WRITES_FILES = compile_lazily(
    r"(?:\[\[?|:|apt(?:-get)?|asdf|awk|cat|cd|chgrp|chmod|chown|cp|date|echo|export|false|find|git|grep|gzip|head|hugo|ln"
    r"|ls|mise|mkdir|mv|nvm|printf|pwd|rm|rsync|sed|set|sleep|tail|tar|tee|test|touch|true|unzip|whoami|xargs(?: -\S+)* rm"
    r"|(?:bun|bundle|composer|npm|pip3?|pnpm|poetry|uv|yarn) (?:ci|dump-autoload|i|install|sync|update"
    r"|(?:run )?(?:build\S*|generate|prod|production))|yarn$|(?:npx )?prisma|drush|wp"
    r"|php\S* (?:artisan|bin/console) (?:down|up|migrate|optimize|storage:link|\S+:(?:cache|clear|install|migrate|warmup))"
    r"|python\S* manage\.py (?:collectstatic|compilemessages|migrate))(?: |$)"
)
_RESTARTS = compile_lazily(r"(?:kill|killall|nginx|pkill|php\S* artisan \w+:(?:reload|restart|terminate))(?: |$)")
_STATE = compile_lazily(r"(?i)\b(?:is-active|status|inspect|health\w*|nc|wait\w*)\b|--wait")
_RECIPES = {
    "cap": ("config/deploy.rb", ("config/deploy", "lib/capistrano")),
    **dict.fromkeys(("dep", "deployphp/action"), ("deploy.php", ("deploy",))),
}
"""Program or action -> its main file, and the folders with further tasks."""
_WAITING_RECIPE = compile_lazily(
    r"(?i)\b(?:(?:curl|wget)(?!.*(?:POST|Authorization))|health|smoke|is-active|wait|Net::HTTP|fetch\(['\"]?(?:http|\$|\{))|\.sh\b"
)
_MAX_TASK_FILES = 200
SERVICE_MANAGERS = frozenset({"pm2", "service", "supervisorctl", "systemctl"})
_STARTS = frozenset({"reload", "reload-or-restart", "restart", "start", "startOrReload", "startOrRestart"})
_BACKING_SERVICE = compile_lazily(
    r"(?:\w{1,40}[-_])?(?:database|db|mariadb|memcached|migrate|migrations?|mongo(?:db?)?|mysqld?|postgres(?:ql)?"
    r"|rabbitmq|redis|valkey)(?:-server)?(?:\.service)?"
)
_PROXY = compile_lazily(r"(?:caddy|haproxy|nginx|traefik)(?:\.service)?")
_LOOPBACK = compile_lazily(r"\b(?:localhost|127\.0\.0\.1):(?!80\b|443\b)")
_ENDS_SWITCH = compile_lazily(
    r"(?:caddy|chmod|chown|mkdir|nginx|rm|sed|tee|(?:docker|podman|docker[ -]compose)(?: -\S+ \S+){0,4}"
    r"(?: builder| container| image)? (?:down|port|prune|rm|rmi|stop))(?: |$)"
    r"|.* (?:reload|restart) (?:caddy|haproxy|nginx)$|.* nginx (?:-t|(?:-s )?reload)$"
)
"""Commands that route requests to a version that already runs, or remove the previous one."""


def record_commands(commands: list[Command], at: At, context: JobContext, record: Callable[..., None]) -> None:
    """Record the commands on a server. `at`: the location of the command or action that runs them. `record` receives the
    arguments of `record_touch` if they start a new version or only inspect the server, and none otherwise."""
    commands = list(map(_shorten, commands))
    context.actions.clues.setdefault(at, Clues()).server_commands += commands
    for command in commands:
        if command.name not in BUILTINS and command.name != UNREAD:
            record_arguments(command.words, command.at, context)
    if inspections.only_inspects(commands):
        _record_inspection(commands, context, record)
        return
    details, end = _find_deployment(commands, context)
    if details.get("images") and _loads_archive(commands[:end], details["images"], context):
        details |= _describe([], details["waits"]) | {"builds_image": True, "command": "load"}
    if details and _proves_health(commands[end:]):
        details["waits"] = "deployment"
    elif details and any(map(_may_wait, commands[end:])) and not (details["waits"] and commands[end - 1].fails):
        details["waits"] = "unknown"
    elif details and details["waits"] == "deployment":
        details["why"] = commands[end - 1].why if not commands[end - 1].fails else ""
    before = next((index for index, command in enumerate(commands) if _starts_application(command)), len(commands))
    record_server_migrations(commands[:before], context)
    record(**details)
    record_server_migrations(commands[before:], context)
    server_checks.record_requests(commands, end, context)
    server_checks.record_unread_script(commands[end or (before if before < len(commands) else 0) :], context)


def note_containers(start: Command, earlier: list[Command], context: JobContext) -> None:
    """Note the images that a command starts on a self-hosted runner, which may be the server."""
    details, _ = _find_deployment([*(each for each in earlier if not _starts_application(each)), start], context)
    clues = context.actions.clues.setdefault(start.at, Clues())
    clues.images += [image for image in details.get("images", ()) if image.trace.kind != "unknown"]
    clues.has_dockerfile |= details.get("builds_image", False)


def _shorten(command: Command) -> Command:
    """Return `docker container run` as `docker run`."""
    is_long = command.name in _CONTAINER_TOOLS and command.words[1:3] == ["container", "run"]
    return replace(command, words=[command.words[0], *command.words[2:]]) if is_long else command


def _record_inspection(commands: list[Command], context: JobContext, record: Callable[..., None]) -> None:
    """Record a script that changes nothing. It can wait for an earlier deployment."""
    waits = inspections.requires_health(commands)
    record(verb="observe", waits="deployment" if waits else "")
    if not waits:
        inspections.record_possible_wait(commands, context)
    server_checks.record_requests(commands, 0, context)


def _loads_archive(commands: list[Command], images: list[ImageSetting], context: JobContext) -> bool:
    """Return whether a server loads the images that it starts from an archive, and no registry is involved."""
    verbs = {match[1] for command in commands if (match := _GETS_IMAGE.match(" ".join(command.words[:8])))}
    jobs = (context.actions, *context.earlier_jobs.values())
    if verbs != {"load"} or any(job.publishes or job.pushed_images for job in jobs):
        return False
    built = {build.image for job in jobs for build in job.builds}
    names = [split(image.trace.text)[0] for image in images if image.trace.kind != "unknown"]
    return all("/" not in name or name in built or _is_product(name) for name in names)


def _has_copied(context: JobContext) -> bool:
    return any(touch.tool in {"rsync", "scp"} for touch in context.actions.touches)


def find_waiting(commands: list[Command], *, serves_files: bool = True) -> Literal["", "deployment", "unknown"]:
    """Return what commands on a server wait for, as in `Touch.waits`. `serves_files`: files are assumed to be served
    as soon as they are written."""
    starts = [index for index, each in enumerate(commands) if _starts_application(each)]
    updates = [index for index, each in enumerate(commands) if _updates_code(each)]
    commands = commands[max([*starts[-1:], *updates[:1]], default=0) :]  # earlier commands cannot wait for this version
    if not commands or any(map(_may_wait, commands)):
        return "deployment" if starts and _proves_health(commands) else "unknown"
    if any(command.name in SERVICE_MANAGERS | _CONTAINER_TOOLS for command in commands):
        return ""
    others = [
        text for each in commands if not _WRITES_FILES.match(text := " ".join(each.words)) or each.why == DETACHED
    ]
    return "deployment" if serves_files and not others else "" if all(map(_RESTARTS.match, others)) else "unknown"


def _updates_code(command: Command) -> bool:
    return command.name == "git" and not {"checkout", "pull", "reset"}.isdisjoint(command.words)


def _proves_health(commands: list[Command]) -> bool:
    """Return whether the job fails unless the server responds after its last change."""
    requests = server_checks.list_requests(commands)
    handlers = {handler for request in requests for handler in request.on_failure}
    changes = [number for number, each in enumerate(commands, 1) if each not in handlers and _may_start(each)]
    if all(_LOOPBACK.search(" ".join(request.words)) for request in requests):  # they do not pass the proxy
        changes = [number for number in changes if not _ENDS_SWITCH.match(" ".join(commands[number - 1].words[:16]))]
    later = commands[max(changes, default=0) :]
    return any(map(server_checks.proves_health, server_checks.list_requests(later))) or inspections.requires_health(
        later
    )


def _may_start(command: Command) -> bool:
    if command.name == "systemctl" and len(command.words) == 3 and _BACKING_SERVICE.fullmatch(command.words[2]):
        return False
    return not server_checks.starts_nothing(command) and not server_checks.list_requests([command])


def _may_wait(command: Command) -> bool:
    """Return whether a command tests the state of a service, or is a script that may do so."""
    if command.name == UNREAD or command.name.endswith(".sh"):
        return True
    if command.name in {"echo", "git", "printf", "sleep"} or command.words[:2] == ["pm2", "status"]:
        return False
    has_effect = command.fails or command.stops or command.is_output_tested or command.output_use == "decisive"
    is_check = _STATE.search(" ".join(command.words)) is not None or bool(server_checks.list_requests([command]))
    return command.is_polled or (
        is_check and (has_effect or not all(map(server_checks.starts_nothing, command.on_failure)))
    )


def note_recipe(program: str, at: At, context: JobContext) -> None:
    """Note that Deployer or Capistrano does not wait, unless a task in the repository may do so."""
    if program not in _RECIPES:
        return
    file, folders = _RECIPES[program]
    try:
        paths = [join_path(folder, name) for folder in folders for name in context.workspace.files(folder)]
        texts = [context.workspace.text(path, {}) for path in [file, *paths[:_MAX_TASK_FILES]]]
    except Unreadable:
        return
    if texts[0] and len(paths) <= _MAX_TASK_FILES and not any(_WAITING_RECIPE.search(text or "") for text in texts):
        context.actions.clues.setdefault(at, Clues()).waits = ""


def _find_deployment(commands: list[Command], context: JobContext) -> tuple[dict[str, Any], int]:
    """Return the details of the deployment, and the position after it."""
    has_new_code = _has_copied(context)
    details, end = dict[str, Any](), 0
    for number, command in enumerate(commands, 1):
        words = command.words[1:]
        if release := dokku.describe_deployment(command, context):
            return release, number
        if rollout := _describe_rollout(command):
            details, end = rollout, number
            continue
        may_be_other = command.name in _CONTAINER_TOOLS or (details and command.name in SERVICE_MANAGERS)
        if may_be_other and not _starts_application(command):
            continue
        if command.name == "docker-compose" or (command.name in {"docker", "podman"} and words[:1] == ["compose"]):
            arguments = options.parse(words, compose.OPTIONS)
            if "up" in arguments.positional[:2]:
                is_built = arguments.has("--build") or any(
                    _BUILDS.match(" ".join(each.words)) for each in commands[:number]
                )
                images = _find_compose_images(arguments, commands[:number], context)
                images = [] if is_built and any(image.trace.kind == "unknown" for image in images) else images
                waits = "deployment" if arguments.has("--wait") else ""
                return _describe(images, waits) | {"builds_image": not images}, number
        elif command.name in {"docker", "podman"} and words[:1] == ["run"] and {"-d", "--detach"} & set(words):
            names = skip_options(words[1:])[:1]
            if any(_builds(each, name) for each in commands[:number] for name in names):
                return _describe([], "") | {"builds_image": True}, number
            return _describe(referenced_images(command, map(with_default_tag, names), context), ""), number
        elif _updates_code(command):
            has_new_code = True
        elif has_new_code and command.name in SERVICE_MANAGERS and {"restart", "reload"} & set(words):
            details, end = {"platform": "source", "waits": "unknown" if "--wait-ready" in words else ""}, number
    return details, end


def _describe_rollout(command: Command) -> dict[str, Any]:
    """Return the details of a deployment with Docker Swarm or Helm. The files that name its images are on the server."""
    words = command.words[1:]
    if command.name == "helm":
        arguments = options.parse(words, HELM, aliases=ALIASES)
        if arguments.verb not in {"install", "upgrade"} or arguments.has("--dry-run", "--help", "-h"):
            return {}
        may_wait = arguments.has("--atomic", "--rollback-on-failure", "--wait") or len(arguments.positional) > 3
        return {"platform": "other", "waits": "unknown" if may_wait else ""}
    if [command.name, *words[:2]] != ["docker", "stack", "deploy"]:
        return {}
    arguments = options.parse(words, frozenset({"--compose-file", "--resolve-image", "-c"}))
    may_wait = any(word.startswith(("--detach=", "-d=")) for word in words) or len(arguments.positional) > 3
    image = manifests.unknown_setting(arguments.last("--compose-file", "-c"), command)
    return _describe([image], "unknown" if may_wait else "")


def _builds(command: Command, image: str) -> bool:
    is_build = command.name in _CONTAINER_TOOLS and "build" in command.words[1:3]
    return is_build and with_default_tag(image) in map(with_default_tag, command.words)


def _starts_application(command: Command) -> bool:
    """Return whether a command starts or restarts a service that may be the application."""
    words = command.words[1:]
    if _describe_rollout(command):
        return True
    if command.name in SERVICE_MANAGERS:
        names = [word for word in words if word not in _STARTS and not word.startswith("-")]
        is_other = bool(names) and all(_BACKING_SERVICE.fullmatch(name) or _PROXY.fullmatch(name) for name in names)
        return not _STARTS.isdisjoint(words) and not is_other
    if command.name not in _CONTAINER_TOOLS:
        return False
    if words[:1] == ["run"] and command.name != "docker-compose":
        image = "".join(skip_options(words[1:])[:1]).partition(":")[0]
        is_official = image.isalpha() and _BACKING_SERVICE.fullmatch(image) is not None
        return not (is_official or {"-d", "--detach"}.isdisjoint(words))
    operands = options.parse(words, compose.OPTIONS).positional
    verb, *names = (operands[1:] if operands[:1] == ["compose"] else operands) or [""]
    return verb in {"restart", "up"} and not (names and all(map(_BACKING_SERVICE.fullmatch, names)))


def _describe(images: list[ImageSetting], waits: str) -> dict[str, Any]:
    return {"images": images, "platform": "containers" if images else "source", "waits": waits}


def _is_product(reference: str) -> bool:
    name = split(reference)[0]
    return name in official_images() or is_well_known(name)


def _is_tagged(reference: str) -> bool:
    """Return whether an image has no digest, and no variable can contain the whole reference or a digest."""
    has_tag = ":" in mask_references(reference).rpartition("/")[2]
    return "@" not in reference and "digest" not in reference.lower() and (has_tag or "$" not in reference)


def _find_compose_images(
    arguments: options.Options, commands: list[Command], context: JobContext
) -> list[ImageSetting]:
    """Return the images in the Compose file of the repository, if each one is referenced by a tag. The server has its own
    copy of the file, and its own variables. `commands` ends with that of Compose.

    The end of the path in the last `cd` can be a folder of the repository.
    """
    names = [path.rpartition("/")[2] for path in arguments.all("-f", "--file")] or list(compose.FILES)
    command = commands[-1]
    path = next((each.words[-1] for each in reversed(commands) if each.name == "cd"), "")
    parts = [part for part in path.split("/") if part not in {"", "..", "~"}][-4:]
    folders = ["/".join([*parts[start:], ""]) for start in range(len(parts) + 1)]
    try:
        texts = ("\n".join(context.read_text(folder + name, {}) or "" for name in names) for folder in folders)
        text = next(filter(str.strip, texts), "") or _read_copied_compose_file(context)
    except Unreadable:
        text = ""
    references = _IMAGE.findall(text)
    if _BUILD.search(text) and all(map(_is_product, references)):  # the server builds the images
        return []
    is_plain = not _BUILD.search(text) and all(map(_is_tagged, references))
    images = referenced_images(command, references, context) if is_plain else []
    return images or [manifests.unknown_setting(names[0], command)]


def _read_copied_compose_file(context: JobContext) -> str:
    """Return the only Compose file that the job has copied to a server, whatever its name is there."""
    paths = {copy.source for copy in context.actions.server_copies if "compose" in copy.source.rpartition("/")[2]}
    return context.workspace.text(paths.pop(), {}) or "" if len(paths) == 1 else ""
