"""Record the migrations that a Capfile adds to a deployment."""

import re

from auditor.analysis.steps.commands.migrations import migrations
from auditor.analysis.steps.context import JobContext
from auditor.analysis.tools.hooks.ssh import servers
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable

_RAILS = re.compile(r"""(?m)^require[ (]["']capistrano/rails(?:/migrations)?["']""")
_OTHER_TASK = re.compile(
    r"(?m)^[^#\n]*(?:migration_command|migrat\w+\W{1,4}clear"
    r"|db:(?:migrate:)?(?:down|drop|purge|redo|reset|rollback|setup|truncate_all|\w+:load)\b)"
)


def record_migrations(command: Command, context: JobContext) -> bool:
    deploys = "deploy" in command.words and {"--dry-run", "-n"}.isdisjoint(command.words)
    try:
        if deploys and _RAILS.search(capfile := context.read_text("Capfile", {}) or ""):
            recipe = servers.read_recipe("cap", context)
            is_default = recipe and not _OTHER_TASK.search("\n".join([capfile, recipe, *command.words]))
            migrations.record_change("cap", command, context, "", "db:migrate" if is_default else None)
    except Unreadable as error:
        context.mark_unknown(("touches",), error.reason, command.at)
    return False
