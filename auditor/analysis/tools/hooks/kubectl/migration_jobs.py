"""Record the migrations in the Kubernetes Jobs that a pipeline applies."""

from msgspec.structs import replace

from auditor.analysis.steps.commands import nested
from auditor.analysis.steps.commands.migrations import indirect_migrations, migration_names, migrations
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.files import manifests
from auditor.analysis.steps.options import Options
from auditor.readers.shell.state import Command


def record_jobs(names: list[str], command: Command, context: JobContext) -> None:
    """Record each Job in these files whose command or name shows a migration. `kubectl` does not wait for it, so
    only a later command can stop the pipeline."""
    if context.actions.has_own_cluster:
        return
    touches, cluster = context.actions.touches, context.actions.current.get("cluster", "")
    client = replace(command, fails=True, why="")
    for job in (job for name in names for job in manifests.list_jobs(name, command, context)):
        count, title = len(touches), job.text_at("metadata", "name")
        containers, words = list(job.children("spec", "template", "spec", "containers")), list[str]()
        for container in containers:
            words = [*container.texts_at("command"), *container.texts_at("args")]
            indirect_migrations.record_server_migrations(nested.unwrap_command(client, words, context), context)
        titles = [title, *(each.text_at("name") for each in containers if migration_names.mentions_migration(title))]
        if len(touches) == count and any(map(migration_names.names_migration, titles)):
            from auditor.analysis.steps.commands.migrations.migration_sources import find_image_direction

            image = containers[0].text_at("image") if len(containers) == 1 and not words else ""
            verbs = find_image_direction(image, client, context)
            migrations.record_change(command.name, client, context, "", verbs)
        touches[count:] = [
            replace(touch, name=title, cluster=touch.cluster or cluster, fails=None if touch.fails else False)
            for touch in touches[count:]
        ]


def note_waiting(arguments: Options, command: Command, context: JobContext) -> None:
    """Record that `kubectl wait` stops the step of a failed migration, before anything is deployed."""
    if arguments.last("--for").lower() != "condition=complete" or command.weakness:
        return
    names, touches = {word.rpartition("/")[2] for word in arguments.positional[1:]}, context.actions.touches
    for index, touch in reversed(list(enumerate(touches))):
        if touch.verb == "deploy" and touch.platform != "task":
            return
        is_same_step = (touch.at.source, touch.at.pointer) == (command.at.source, command.at.pointer)
        if touch.fails is None and touch.name in names and is_same_step:
            touches[index] = replace(touch, fails=True)
