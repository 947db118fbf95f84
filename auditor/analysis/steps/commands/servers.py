"""Determine whether the commands that run on a server over SSH deploy a new version, and with which images."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from auditor.analysis.steps import manifests, messages, options
from auditor.analysis.steps.commands.nested import skip_options
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.deployments import referenced_images
from auditor.model.facts.actions import ImageSetting
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.regex import compile_lazily

_COMPOSE_OPTIONS = frozenset({"-f", "--file", "-p", "--project-name", "--env-file", "--profile", "--project-directory"})
_COMPOSE_FILES = ("compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml")
_IMAGE = compile_lazily(r"""(?m)(?:^[ \t]+|\{ ?)image:[ \t]*["']?([^\s"'#,]+)""")
_BUILD = compile_lazily(r"(?m)^[ \t]+build:")
_SERVICE_MANAGERS = frozenset({"pm2", "service", "supervisorctl", "systemctl"})


def describe_deployment(commands: Iterable[Command], context: JobContext) -> dict[str, Any]:
    """Return the arguments of `record_touch` for commands that start a new version, none for other commands. If a request
    follows, it is unknown whether the script waits for the new version and tests it."""
    details, remaining = _find_deployment(list(commands), context)
    request = next((command for command in remaining if options.HTTP_CLIENTS & set(command.words[:3])), None)
    if details and request is not None and not messages.is_message(request.words):
        reason = "a script on the server sends a request after the deployment, and its conditions are not evaluated"
        context.mark_unknown(("smokes",), reason, request.at, "Run the smoke test in a step of its own.")
        details["waits"] = details["waits"] or "unknown"
    return details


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
            details, end = {"platform": "source", "waits": "unknown"}, number
    return details, commands[end:]


def _describe(images: list[ImageSetting], waits: str) -> dict[str, Any]:
    return {"images": images, "platform": "containers" if images else "source", "waits": waits}


def _find_compose_images(arguments: options.Options, command: Command, context: JobContext) -> list[ImageSetting]:
    """Return the images in the Compose file of the repository, if none has a digest or a variable. The server has its
    own copy of the file, and its own variables."""
    names = [path.rpartition("/")[2] for path in arguments.all("-f", "--file")] or list(_COMPOSE_FILES)
    try:
        text = "\n".join(context.read_text(name, {}) or "" for name in names)
    except Unreadable:
        text = ""
    references = _IMAGE.findall(text)
    if not references and _BUILD.search(text):  # the server builds the images
        return []
    is_plain = not _BUILD.search(text) and not any("@" in name or "$" in name for name in references)
    images = referenced_images(command, references, context) if is_plain else []
    return images or [manifests.unknown_setting(names[0], command)]
