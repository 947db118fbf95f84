"""Record the migrations in the Kubernetes Jobs that a pipeline applies."""

from __future__ import annotations

from msgspec.structs import replace

from auditor.analysis.steps import manifests
from auditor.analysis.steps.commands import indirect_migrations, migration_names, migrations, nested
from auditor.analysis.steps.context import JobContext
from auditor.readers.shell.state import Command


def record_jobs(names: list[str], command: Command, context: JobContext) -> None:
    """Record each Job in these files whose command or name shows a migration."""
    if context.actions.has_own_cluster:
        return
    touches = context.actions.touches
    client = replace(command, fails=False, why=indirect_migrations.APPLIED_JOB)
    for job in (job for name in names for job in manifests.list_jobs(name, command, context)):
        count = len(touches)
        for container in job.children("spec", "template", "spec", "containers"):
            words = [*container.texts_at("command"), *container.texts_at("args")]
            indirect_migrations.record_server_migrations(nested.unwrap_command(client, words, context), context)
        if len(touches) == count and migration_names.names_migration(job.text_at("metadata", "name")):
            migrations.record_change(command.name, client, context, "", None)
