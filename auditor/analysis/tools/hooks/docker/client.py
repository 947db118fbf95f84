"""Record the commands of Docker, and the tools that its containers run."""

import re

from msgspec.structs import replace

from auditor.analysis.steps.commands import nested
from auditor.analysis.steps.commands.interpreting import HARMLESS, RUNS_CODE, interpret, started_tool
from auditor.analysis.steps.commands.migrations import configured_migrations, migrations
from auditor.analysis.steps.context import JobContext
from auditor.analysis.tools.hooks.docker import compose, images
from auditor.analysis.tools.loading import is_evaluated
from auditor.readers.shell.simple import SHELLS
from auditor.readers.shell.state import Command

_PREPARES = re.compile(r"(?:cd|set|(?:bun|bundle|npm|pip3?|pnpm|poetry|uv|yarn) (?:ci|install|sync))(?: |$)")


def record_command(command: Command, context: JobContext) -> None:
    configured_migrations.record_build_migrations(command, context)
    images.docker(command, context, _run_image_tool)


def record_compose(command: Command, context: JobContext) -> bool:
    """Record the images and containers of `docker-compose`. Return False for its other commands."""
    words = nested.skip_options(command.words[1:])
    return compose.record_images(command, context) or images.run_service(command, words, context, _run_image_tool)


def _run_image_tool(command: Command, image_name: str, context: JobContext) -> bool:
    """Record the effects of the tool that a container runs, as `containers.RunTool` describes."""
    inner = started_tool(command) or command
    is_tool_image = is_evaluated(image_name) or migrations.list_changes(image_name)
    if inner.name in SHELLS:
        return _run_migration_script(inner, context)
    if is_tool_image and inner.name != image_name:
        interpret(replace(command, words=[image_name, *command.words]), context)
    elif is_evaluated(inner.name) or migrations.is_tool(inner.name):
        interpret(inner, context)
    else:
        return not image_name and inner.name in HARMLESS and inner.name not in RUNS_CODE
    return True


def _run_migration_script(shell: Command, context: JobContext) -> bool:
    """Record `sh -c` if it only installs packages and runs one migration tool. Return whether it does."""
    commands = [started_tool(each) or each for each in nested.unwrap_command(shell, shell.words, context)]
    others = [each for each in commands if not _PREPARES.match(" ".join(each.words))]
    return len(others) == 1 and migrations.is_tool(others[0].name) and migrations.record_migration(others[0], context)
