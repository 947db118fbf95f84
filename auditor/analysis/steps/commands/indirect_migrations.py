"""Record migrations that run through a script of the project, a job of a cloud, or a script on a server."""

from __future__ import annotations

from collections.abc import Iterable

from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.analysis.steps.commands import launchers, local_databases, migrations, nested
from auditor.analysis.steps.commands.migration_libraries import only_migrates_forward
from auditor.analysis.steps.context import JobContext, remove_marks
from auditor.readers.shell.state import Command
from auditor.readers.text.regex import compile_lazily
from auditor.readers.text.word_lists import WordLists
from auditor.words import clip

_LISTS = WordLists(__file__, "migrations.yaml")
_RUNNERS = _LISTS.words("script_runners")
_FORWARD = _LISTS.words("forward_words")
_MIGRATE = frozenset({"migrate", "migration", "migrations"})
_WORD = compile_lazily(r"[a-z]+")
_SUFFIX = compile_lazily(r"\.(?:[cm]?[jt]s|py|rb|php|go|sh)\Z|/main\.go\Z")
_JOB_OPTIONS = frozenset({"--image", "--project", "--region"})
_SENT = "`aws ssm send-command` does not wait for the script"


def record_named_migration(command: Command, context: JobContext, *, is_local: bool = True) -> None:
    """Record a script or cloud job whose name says that it migrates. Its other effects stay unknown. `is_local`: it runs
    in the checkout of the job."""
    if command.is_expanded:
        return
    if command.name == "gcloud":
        _record_cloud_job(command, context)
    elif _names_migration(command) and not context.actions.is_migration_task:
        context.actions.migration_scripts.add(remove_marks(clip(" ".join(command.words))))
        is_forward = is_local and only_migrates_forward(command.words[-1], context)
        migrations.record_change(command.name, command, context, " ".join(command.words), "up" if is_forward else None)


def _names_migration(command: Command) -> bool:
    """Return whether the name and the arguments of a script say only that it applies migrations."""
    words = command.words
    if command.name in _RUNNERS:
        words = [word for word in launchers.own_arguments(command) if word != "run"]
    elif not (len(words) == 1 if command.name == "migrate" else "/" in words[0]):  # golang-migrate has arguments
        return False
    operands = [word for word in words if not word.startswith("-")]
    if not operands or not migrations.REPORTS_ONLY.isdisjoint(words):
        return False
    name = set(_WORD.findall(_SUFFIX.sub("", operands[0]).rpartition("/")[2].lower()))
    others = {*name, *operands[1:]} - _MIGRATE
    return bool(name & _MIGRATE) and others <= _FORWARD


def find_cloud_job(command: Command) -> str:
    """Return the name of the job in a command `gcloud run jobs`, "" for other commands."""
    words = [word for word in options.parse(command.words, _JOB_OPTIONS).positional if word not in {"alpha", "beta"}]
    return "".join(words[4:5]) if words[1:3] == ["run", "jobs"] else ""


def _record_cloud_job(command: Command, context: JobContext) -> None:
    """Record the start of a job of Cloud Run whose name says that it migrates."""
    arguments = options.parse(command.words[1:], _JOB_OPTIONS)
    words = [word for word in arguments.positional if word not in {"alpha", "beta"}]
    waits = arguments.is_on("--wait")
    starts = words[2:3] == ["execute"] or waits or arguments.is_on("--execute-now")
    if starts and _MIGRATE.intersection(_WORD.findall(find_cloud_job(command).lower())):
        if not waits and command.fails:
            command = replace(command, fails=False, why="`gcloud run jobs` does not wait without `--wait`")
        migrations.record_change(command.name, command, context, " ".join(command.words), None)


def record_server_migrations(commands: Iterable[Command], context: JobContext) -> None:
    """Record the migrations among commands on a server, including those in its containers."""
    for outer in commands:
        migrations.forget_local_database(context)
        local_databases.note_server(context)
        recorded: list[str] = []
        for inner in (outer, *nested.nested_commands(outer, context)):
            if len(inner.words) < len(recorded) and recorded[-len(inner.words) :] == inner.words:
                continue  # the arguments of the previous command
            command = launchers.started_program(inner) or inner
            is_tool = migrations.record_migration(command, context)
            record_named_migration(command, context, is_local=False)
            recorded = inner.words if is_tool or _names_migration(command) else recorded


def mark_sent_migrations(first: int, context: JobContext) -> None:
    """Mark the migrations from the position `first` in `Actions.touches` as sent with `aws ssm send-command`."""
    touches = context.actions.touches
    for index, touch in enumerate(touches[first:], first):
        if touch.verb == "migrate" and touch.fails:
            touches[index] = replace(touch, fails=False, why=_SENT)


def mark_awaited_migrations(context: JobContext, why: str = _SENT) -> None:
    """Mark it as unknown whether the sent migrations fail the job, because a command reads their result."""
    touches = context.actions.touches
    touches[:] = [replace(touch, fails=None, why="") if touch.why == why else touch for touch in touches]
