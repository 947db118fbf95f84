"""Record the commands of Kamal, and the image that it builds and deploys."""

from __future__ import annotations

from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.images.images import (
    SKIPPED_PUSH,
    UNNAMED_IMAGE,
    record_build,
)
from auditor.analysis.tools.effects import Deployment
from auditor.analysis.tools.hooks.clouds import client
from auditor.analysis.tools.hooks.kamal import kamal_hooks, kamal_settings
from auditor.model.facts.actions import ImageSetting, Trace
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable

_DEPLOYS = frozenset({"deploy", "redeploy", "setup"})


def record_command(command: Command, context: JobContext) -> None:
    """Record a command between the hooks that it runs."""
    arguments = options.parse(command.words[1:], kamal_settings.OPTIONS)
    has_hooks = arguments.verb in _DEPLOYS and not arguments.is_on("--skip-hooks", "-H")
    if has_hooks:
        kamal_hooks.record_hooks(kamal_hooks.BEFORE, command, context)
    client.record_command(command, context)
    if has_hooks:
        kamal_hooks.record_hooks(kamal_hooks.AFTER, command, context)


def record_push(command: Command, context: JobContext) -> bool:
    """Record the image that a command builds and pushes."""
    arguments = options.parse(command.words[1:], kamal_settings.OPTIONS)
    words, skips_push = arguments.positional, arguments.has("--skip-push", "--skip_push", "-P")
    builds = arguments.verb in _DEPLOYS and not skips_push
    pushes = builds or arguments.verb == "push" or words[:2] in (["build", "push"], ["build", "deliver"])
    if skips_push or (pushes and any("$" in word for word in words)):
        context.actions.current[SKIPPED_PUSH] = command.name
    if not pushes:
        return False
    try:
        settings = kamal_settings.read_settings(command, context)
    except Unreadable:
        settings = kamal_settings.Settings()
    if settings.problem:
        context.mark_unknown(("publishes",), settings.problem, command.at, "Correct the YAML syntax of the file.")
    tag = arguments.last("--version") or command.variable("VERSION")
    tag = tag or ("${{ github.sha }}" if "github.sha" in context.tag_variables else "")
    count = len(context.actions.publishes)
    record_build(context, settings.image or UNNAMED_IMAGE, [tag] if tag else [], command.at, pushes=True)
    if password := kamal_settings.find_password(settings, command, context):
        context.actions.publishes[count:] = [
            replace(each, credential=password) for each in context.actions.publishes[count:]
        ]
    return False


def add_image(deployment: Deployment, command: Command, context: JobContext) -> None:
    """Add the tag of a deployment, which is the commit by default."""
    trace = Trace(kind="tag", text=options.parse(command.words[1:], kamal_settings.OPTIONS).last("--version")[:300])
    image = ImageSetting(key="--version" if trace.text else "kamal deploy", form="tag", trace=trace, at=command.at)
    deployment.images = deployment.images or [image]
