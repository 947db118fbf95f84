"""Record the migrations that a Dockerfile adds to a build."""

import re

from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.analysis.steps.commands import nested
from auditor.analysis.steps.commands.migrations import indirect_migrations
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.files.workspace import join_path
from auditor.analysis.tools.hooks.docker import dockerfiles
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable

_VALUES = ("--build-arg", "--build-secret", "--secret")
_FILES, _TARGETS = ("--dockerfile", "--file", "-f"), ("--build-target", "--target")
_OPTIONS = frozenset({*_VALUES, *_FILES, *_TARGETS, "--app", "--config", "--platform", "--tag", "-a", "-c", "-t"})
_DATABASE = re.compile(r"(?i)(?<![a-z])(?:database|db|dsn|mysql|postgres)(?![a-z])")
_BUILD_SECRET = re.compile(r" --(?:build-arg[ =]\w+=\$|(?:build-)?secret)")


def record_build_migrations(command: Command, context: JobContext) -> None:
    """Record the migrations of `docker build` or `flyctl deploy`."""
    try:
        if _BUILD_SECRET.search(" ".join(command.words)):
            _record_dockerfile(command, context)
    except Unreadable as error:
        context.mark_unknown(("touches",), error.reason, command.at)


def _record_dockerfile(command: Command, context: JobContext) -> None:
    """Record the migrations of a build. Without the secret of a database, it can only migrate a temporary one."""
    arguments = options.parse(command.words[1:], _OPTIONS)
    given = " ".join(arguments.all(*_VALUES)).replace("id=", "$").replace("env=", "$")
    secrets = [name for name in context.secrets_in(given) if _DATABASE.search(name)]
    if not secrets or arguments.verb not in {"build", "buildx", "deploy"}:
        return
    folder = "".join(arguments.positional[1:][-1:])
    text = context.read_text(arguments.last(*_FILES) or join_path(folder, "Dockerfile"), command.files) or ""
    touches, first = context.actions.touches, len(context.actions.touches)
    for script in dockerfiles.list_scripts(text, arguments.last(*_TARGETS)):
        indirect_migrations.record_server_migrations(nested.evaluate_script(command, script, context), context)
    touches[first:] = [replace(each, credential=secrets[0]) for each in touches[first:]]
