"""Record the migrations in the Kubernetes Jobs that a pipeline applies."""

from __future__ import annotations

from msgspec.structs import replace

from auditor.analysis.steps import manifests
from auditor.analysis.steps.commands import indirect_migrations, migration_names, migrations, nested
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.options import Options
from auditor.readers.shell.state import Command

_NOT_AWAITED = "no `kubectl wait --for=condition=complete` follows the Job"


def record_jobs(names: list[str], command: Command, context: JobContext) -> None:
    """Record each Job in these files whose command or name shows a migration."""
    if context.actions.has_own_cluster:
        return
    touches = context.actions.touches
    client = replace(command, fails=False, why=_NOT_AWAITED)
    for job in (job for name in names for job in manifests.list_jobs(name, command, context)):
        count, title = len(touches), job.text_at("metadata", "name")
        for container in job.children("spec", "template", "spec", "containers"):
            words = [*container.texts_at("command"), *container.texts_at("args")]
            indirect_migrations.record_server_migrations(nested.unwrap_command(client, words, context), context)
        if len(touches) == count and migration_names.names_migration(title):
            migrations.record_change(command.name, client, context, "", None)
        touches[count:] = [replace(touch, name=title) for touch in touches[count:]]


def note_waiting(arguments: Options, command: Command, context: JobContext) -> None:
    """Record whether a command that reads Jobs stops the pipeline after a failed migration, before it deploys."""
    words = [part for word in arguments.positional[1:] for part in word.split("/")]
    if {"job", "job.batch", "jobs", "pod", "pods"}.isdisjoint(words) and not arguments.has("-f", "--filename"):
        return
    waits = arguments.last("--for").lower() == "condition=complete" and not command.weakness
    touches = context.actions.touches
    for index, touch in reversed(list(enumerate(touches))):
        waits = waits and (touch.verb != "deploy" or touch.platform == "task")
        if touch.why == _NOT_AWAITED or (touch.fails is None and touch.name in words):
            touches[index] = replace(touch, fails=True if waits and touch.name in words else None, why="")
