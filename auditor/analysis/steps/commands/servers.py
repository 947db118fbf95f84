"""Determine whether the commands that run on a server over SSH deploy a new version, and with which images."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, Literal

from auditor.analysis.steps import manifests, messages, options
from auditor.analysis.steps.commands.nested import skip_options
from auditor.analysis.steps.commands.smoke_tests import mark_remote_script
from auditor.analysis.steps.context import Clues, JobContext
from auditor.analysis.steps.deployments import referenced_images
from auditor.analysis.steps.workspace import join_path
from auditor.model.facts.actions import ImageSetting
from auditor.model.place import At
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.references import mask_references
from auditor.readers.text.regex import compile_lazily

_COMPOSE_OPTIONS = frozenset({"-f", "--file", "-p", "--project-name", "--env-file", "--profile", "--project-directory"})
_COMPOSE_FILES = ("compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml")
_IMAGE = compile_lazily(r"""(?m)(?:^[ \t]+|\{ ?)image:[ \t]*["']?([^\s"'#,]+)""")
_BUILD = compile_lazily(r"(?m)^[ \t]+build:")
_CONTAINER_TOOLS = frozenset({"docker", "docker-compose", "podman"})
_WRITES_FILES = compile_lazily(
    r"(?:cd|chmod|chown|cp|echo|export|git|ln|ls|mkdir|mv|rm|rsync|set|tar|unzip)\b"
    r"|(?:composer|npm|pnpm|yarn) (?:ci|install|(?:run )?build)\b"
)
_STATE = compile_lazily(r"(?i)\b(?:is-active|status|inspect|health\w*|nc|until|while|wait\w*)\b|--wait|\.sh\b")
_WAITING_TASK = compile_lazily(r"\b(?:uri|wait\w*|until):|--wait|\b(?:curl|wget|is-active|rollout status)\b")
_MAX_TASK_FILES = 200
_SERVICE_MANAGERS = frozenset({"pm2", "service", "supervisorctl", "systemctl"})


def describe_deployment(commands: Iterable[Command], at: At, context: JobContext) -> dict[str, Any]:
    """Return the arguments of `record_touch` for commands that start a new version, none for other commands. `at`: the
    location of the command or action that runs them."""
    commands = list(commands)
    context.actions.clues.setdefault(at, Clues()).server_commands += commands
    details, remaining = _find_deployment(commands, context)
    if details and any(map(_may_wait, remaining)):
        details["waits"] = details["waits"] or "unknown"
    if details:
        mark_requests(remaining, context)
    return details


def find_waiting(commands: list[Command]) -> Literal["", "deployment", "unknown"]:
    """Return what commands on a server wait for, as in `Touch.waits`. Files are served as soon as they are written."""
    if not commands or any(map(_may_wait, commands)):
        return "unknown"
    if any(command.name in _SERVICE_MANAGERS | _CONTAINER_TOOLS for command in commands):
        return ""
    return "deployment" if all(_WRITES_FILES.match(" ".join(command.words)) for command in commands) else "unknown"


def mark_requests(commands: list[Command], context: JobContext) -> None:
    """Mark the smoke tests as unknown if one of the commands on a server sends a request."""
    if (request := next(filter(_is_request, commands), None)) is not None:
        mark_remote_script(request, context)


def _is_request(command: Command) -> bool:
    is_client = not options.HTTP_CLIENTS.isdisjoint(word.rpartition("(")[2] for word in command.words[:3])
    return is_client and not messages.is_message(command.words)


def _may_wait(command: Command) -> bool:
    """Return whether a command tests the state of a service, or is a script that may do so."""
    if command.name in {"echo", "printf"}:
        return False
    return _is_request(command) or _STATE.search(" ".join(command.words)) is not None


def may_playbooks_wait(playbooks: list[str], context: JobContext) -> bool:
    """Return whether a task in the folders of the playbooks may wait for a service, or these tasks are unknown."""
    paths = [context.resolve_path(path) for path in playbooks if "$" not in path]
    try:
        folders = {path.rpartition("/")[0] or "." for path in paths if context.workspace.text(path, {})}
        files = [join_path(folder, name) for folder in folders for name in context.workspace.files(folder)]
        files = [name for name in files if name.endswith((".yml", ".yaml", ".sh")) and not name.startswith(".github/")]
        if not files or len(files) > _MAX_TASK_FILES or any("requirements.y" in name for name in files):
            return True
        texts = [context.workspace.text(name, {}) or "" for name in files]
        has_roles = any("roles/" in name for name in files)
        return any(_WAITING_TASK.search(text) or "../" in text or (not has_roles and "role" in text) for text in texts)
    except Unreadable:
        return True


def _find_deployment(commands: list[Command], context: JobContext) -> tuple[dict[str, Any], list[Command]]:
    """Return the details of the deployment, and the commands after it."""
    has_new_code = any(touch.tool in {"rsync", "scp"} for touch in context.actions.touches)
    details, end = dict[str, Any](), 0
    for number, command in enumerate(commands, 1):
        words = command.words[1:]
        if command.name == "docker-compose" or (command.name in {"docker", "podman"} and words[:1] == ["compose"]):
            arguments = options.parse(words, _COMPOSE_OPTIONS)
            if "up" in arguments.positional[:2]:
                images = [] if arguments.has("--build") else _find_compose_images(arguments, command, context)
                return _describe(images, "deployment" if arguments.has("--wait") else ""), commands[number:]
        elif command.name in {"docker", "podman"} and words[:1] == ["run"] and {"-d", "--detach"} & set(words):
            return _describe(referenced_images(command, skip_options(words[1:])[:1], context), ""), commands[number:]
        elif command.name == "git" and {"pull", "checkout", "reset"} & set(words):
            has_new_code = True
        elif has_new_code and command.name in _SERVICE_MANAGERS and {"restart", "reload"} & set(words):
            details, end = {"platform": "source", "waits": "unknown" if "--wait-ready" in words else ""}, number
    return details, commands[end:]


def _describe(images: list[ImageSetting], waits: str) -> dict[str, Any]:
    return {"images": images, "platform": "containers" if images else "source", "waits": waits}


def _is_tagged(reference: str) -> bool:
    """Return whether an image has no digest, and no variable can contain the whole reference or a digest."""
    has_tag = ":" in mask_references(reference).rpartition("/")[2]
    return "@" not in reference and "digest" not in reference.lower() and (has_tag or "$" not in reference)


def _find_compose_images(arguments: options.Options, command: Command, context: JobContext) -> list[ImageSetting]:
    """Return the images in the Compose file of the repository, if each one is referenced by a tag. The server has its own
    copy of the file, and its own variables."""
    names = [path.rpartition("/")[2] for path in arguments.all("-f", "--file")] or list(_COMPOSE_FILES)
    try:
        text = "\n".join(context.read_text(name, {}) or "" for name in names)
    except Unreadable:
        text = ""
    references = _IMAGE.findall(text)
    if not references and _BUILD.search(text):  # the server builds the images
        return []
    is_plain = not _BUILD.search(text) and all(map(_is_tagged, references))
    images = referenced_images(command, references, context) if is_plain else []
    return images or [manifests.unknown_setting(names[0], command)]
