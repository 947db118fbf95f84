"""Read the app and the image of Fly.io from its options and `fly.toml`."""

import posixpath
import re
import tomllib
from contextlib import suppress

from msgspec import Struct, ValidationError, convert

from auditor.analysis.steps import options
from auditor.analysis.steps.commands.migrations import configured_migrations
from auditor.analysis.steps.context import Clues, JobContext
from auditor.analysis.steps.files.workspace import join_path
from auditor.analysis.steps.images.images import (
    record_builds,
)
from auditor.analysis.tools.hooks.docker.build_inputs import record_build_inputs
from auditor.analysis.tools.hooks.docker.dockerfiles import record_fly_checks
from auditor.analysis.tools.loading import find_options
from auditor.analysis.tools.unread import CLIENT_OPTIONS, Invocation
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable

_IMAGE = re.compile(r"(?m)^[ \t]*image[ \t]*=")
_APP = re.compile(r"""(?m)^app[ \t]*=[ \t]*["']([\w-]+)""")


class _BuildSettings(Struct):
    """The section `build` of `fly.toml`."""

    image: str = ""
    builder: str = ""
    dockerfile: str = ""
    args: dict[str, object] = {}


def record_build(command: Command, context: JobContext) -> bool:
    """Record the checks and migrations of the Dockerfile, and the image of `--build-only`. Return False for other
    commands, and add the app in the configuration to their clues."""
    arguments = options.parse(command.words[1:], CLIENT_OPTIONS | {"--image-label"})
    _record_dockerfile(command, context)
    if "--build-only" in command.words:
        record_fly_checks(command, context)
    configured_migrations.record_build_migrations(command, context)
    apps = _APP.findall(_read_settings(arguments, context)) if not arguments.last("--app", "-a") else []
    if not arguments.is_on("--build-only"):
        if not arguments.has("--app", "-a"):
            context.actions.clues.setdefault(command.at, Clues()).settings += apps
        return False
    app = arguments.last("--app", "-a") or "".join(apps[:1]) or "${FLY_APP}"
    tag = arguments.last("--image-label") or "deployment-${ID}"
    record_builds(command, [f"registry.fly.io/{app}:{tag}"], context, pushes=arguments.is_on("--push"))
    return True


def _record_dockerfile(command: Command, context: JobContext) -> None:
    """Record the inputs of the Dockerfile that the options or the section `build` select."""
    arguments = options.parse(command.words[1:], CLIENT_OPTIONS | find_options("fly", "deploy"))
    if arguments.verb != "deploy" or arguments.has("--image", "-i"):
        return
    folder = "".join(arguments.positional[1:2]) or "."
    path = join_path(folder, arguments.last("--config", "-c") or "fly.toml")
    try:
        build = tomllib.loads(context.read_text(path, command.files) or "").get("build", {})
        settings = convert(build, _BuildSettings) if "$" not in path else None
    except RecursionError, Unreadable, ValidationError, ValueError:
        settings = None
    if settings is None:
        context.actions.fetched.unlocated_builds.append(command.at)
    elif settings.image or settings.builder:
        context.actions.fetched.located_builds.add(command.at)
    else:
        configured = settings.dockerfile and join_path(posixpath.dirname(path), settings.dockerfile)
        values = [*(f"{name}={value}" for name, value in settings.args.items()), *arguments.all("--build-arg")]
        for file in [each for each in (configured, arguments.last("--dockerfile")) if each] or [""]:
            record_build_inputs(folder, file, values, (), command.at, context)


def builds_image(deployment: Invocation, context: JobContext) -> bool:
    """Return whether a deployment builds its image, which is the default."""
    if deployment.verb not in {"deploy", "launch"} or deployment.arguments.has("--build-only", "--image", "-i"):
        return False
    return not _IMAGE.search(_read_settings(deployment.arguments, context))


def _read_settings(arguments: options.Options, context: JobContext) -> str:
    with suppress(Unreadable):
        return context.read_text(arguments.last("--config", "-c") or "fly.toml", {}) or ""
    return ""
