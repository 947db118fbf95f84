"""Record the commands of Kamal, the image that it builds and deploys, and the migrations in its hooks."""

import re

from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.analysis.steps.commands import nested
from auditor.analysis.steps.commands.migrations import indirect_migrations, migrations
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.images.images import (
    SKIPPED_PUSH,
    UNNAMED_IMAGE,
    record_build,
)
from auditor.analysis.tools.effects import Deployment
from auditor.analysis.tools.hooks.clouds import client
from auditor.analysis.tools.hooks.docker.build_inputs import record_build_inputs
from auditor.analysis.tools.hooks.kamal import kamal_settings
from auditor.model.facts.actions import ImageSetting, Trace
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable

_DEPLOYS = frozenset({"deploy", "redeploy", "setup"})
_BEFORE = ("pre-connect", "pre-build", "pre-deploy", "pre-app-boot")
_AFTER = ("post-app-boot", "post-deploy")
_OTHER_LANGUAGE = re.compile(r"#!(?!.*\b(?:ba|da|z)?sh\b)")
_MIGRATES = re.compile(r"(?im)^(?![ \t]*(?:echo|printf?|puts)\b)[^#\n]*(?:migrat|db:)")


def record_command(command: Command, context: JobContext) -> None:
    """Record a command between the hooks that it runs."""
    arguments = options.parse(command.words[1:], kamal_settings.OPTIONS)
    has_hooks = arguments.verb in _DEPLOYS and not arguments.is_on("--skip-hooks", "-H")
    if has_hooks:
        _record_hooks(_BEFORE, command, context)
    client.record_command(command, context)
    if has_hooks:
        _record_hooks(_AFTER, command, context)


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
    if settings.build_context:
        record_build_inputs(settings.build_context, settings.dockerfile, settings.build_args, (), command.at, context)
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


def _record_hooks(names: tuple[str, ...], command: Command, context: JobContext) -> None:
    """Record the migrations of hooks."""
    try:
        folder = kamal_settings.read_settings(command, context).hooks or ".kamal/hooks"
        texts = [context.read_text(f"{folder}/{name}", {}) for name in names]
    except Unreadable as error:
        context.mark_unknown(("touches",), error.reason, command.at)
        return
    for text in filter(None, texts):
        count = len(context.actions.touches)
        if _OTHER_LANGUAGE.match(text) is None:
            commands = nested.evaluate_script(command, text, context)
            indirect_migrations.record_server_migrations(commands, context)
        if len(context.actions.touches) == count and _MIGRATES.search(text):
            migrations.record_change("kamal", command, context, "", None)
