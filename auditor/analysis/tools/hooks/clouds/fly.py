"""Read the app and the image of Fly.io from its options and `fly.toml`."""

from __future__ import annotations

from contextlib import suppress

from auditor.analysis.steps import options
from auditor.analysis.steps.commands.migrations import configured_migrations
from auditor.analysis.steps.context import Clues, JobContext
from auditor.analysis.steps.images.images import (
    record_builds,
)
from auditor.analysis.tools.hooks.docker.dockerfiles import record_fly_checks
from auditor.analysis.tools.unread import CLIENT_OPTIONS, Invocation
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.regex import compile_lazily

_IMAGE = compile_lazily(r"(?m)^[ \t]*image[ \t]*=")
_APP = compile_lazily(r"""(?m)^app[ \t]*=[ \t]*["']([\w-]+)""")


def record_build(command: Command, context: JobContext) -> bool:
    """Record the checks and migrations of the Dockerfile, and the image of `--build-only`. Return False for other
    commands, and add the app in the configuration to their clues."""
    arguments = options.parse(command.words[1:], CLIENT_OPTIONS | {"--image-label"})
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


def builds_image(deployment: Invocation, context: JobContext) -> bool:
    """Return whether a deployment builds its image, which is the default."""
    if deployment.verb not in {"deploy", "launch"} or deployment.arguments.has("--build-only", "--image", "-i"):
        return False
    return not _IMAGE.search(_read_settings(deployment.arguments, context))


def _read_settings(arguments: options.Options, context: JobContext) -> str:
    with suppress(Unreadable):
        return context.read_text(arguments.last("--config", "-c") or "fly.toml", {}) or ""
    return ""
