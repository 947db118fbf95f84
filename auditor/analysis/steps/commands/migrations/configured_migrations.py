"""Record the migrations that a Capfile or Dockerfile adds to a deployment or build."""

from __future__ import annotations

from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.analysis.steps.commands import nested
from auditor.analysis.steps.commands.migrations import indirect_migrations, migrations
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.files.workspace import join_path
from auditor.analysis.tools.hooks.docker import dockerfiles
from auditor.analysis.tools.hooks.ssh import servers
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.regex import compile_lazily

_RAILS = compile_lazily(r"""(?m)^require[ (]["']capistrano/rails(?:/migrations)?["']""")
_OTHER_TASK = compile_lazily(
    r"(?m)^[^#\n]*(?:migration_command|migrat\w+\W{1,4}clear"
    r"|db:(?:migrate:)?(?:down|drop|purge|redo|reset|rollback|setup|truncate_all|\w+:load)\b)"
)
_VALUES = ("--build-arg", "--build-secret", "--secret")
_FILES, _TARGETS = ("--dockerfile", "--file", "-f"), ("--build-target", "--target")
_OPTIONS = frozenset({*_VALUES, *_FILES, *_TARGETS, "--app", "--config", "--platform", "--tag", "-a", "-c", "-t"})
_DATABASE = compile_lazily(r"(?i)(?<![a-z])(?:database|db|dsn|mysql|postgres)(?![a-z])")


def record_migrations(command: Command, context: JobContext) -> None:
    """Record the migrations of `cap`, `docker build` or `flyctl deploy`."""
    try:
        (_record_capfile if command.name == "cap" else _record_dockerfile)(command, context)
    except Unreadable as trouble:
        context.mark_unknown(("touches",), trouble.reason, command.at)


def _record_capfile(command: Command, context: JobContext) -> None:
    if "deploy" not in command.words or not {"--dry-run", "-n"}.isdisjoint(command.words):
        return
    if _RAILS.search(capfile := context.read_text("Capfile", {}) or ""):
        recipe = servers.read_recipe("cap", context)
        is_default = recipe and not _OTHER_TASK.search("\n".join([capfile, recipe, *command.words]))
        migrations.record_change("cap", command, context, "", "db:migrate" if is_default else None)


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
