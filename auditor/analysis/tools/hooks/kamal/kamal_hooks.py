"""Record the migrations in the hooks that Kamal runs before and after a deployment."""

from __future__ import annotations

from auditor.analysis.steps.commands import nested
from auditor.analysis.steps.commands.migrations import indirect_migrations, migrations
from auditor.analysis.steps.context import JobContext
from auditor.analysis.tools.hooks.kamal import kamal_settings
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.regex import compile_lazily

BEFORE = ("pre-connect", "pre-build", "pre-deploy", "pre-app-boot")
AFTER = ("post-app-boot", "post-deploy")
_OTHER_LANGUAGE = compile_lazily(r"#!(?!.*\b(?:ba|da|z)?sh\b)")
_MIGRATES = compile_lazily(r"(?im)^(?![ \t]*(?:echo|printf?|puts)\b)[^#\n]*(?:migrat|db:)")


def record_hooks(names: tuple[str, ...], command: Command, context: JobContext) -> None:
    """Record the migrations of hooks."""
    try:
        folder = kamal_settings.read_settings(command, context).hooks or ".kamal/hooks"
        texts = [context.read_text(f"{folder}/{name}", {}) for name in names]
    except Unreadable as trouble:
        context.mark_unknown(("touches",), trouble.reason, command.at)
        return
    for text in filter(None, texts):
        count = len(context.actions.touches)
        if _OTHER_LANGUAGE.match(text) is None:
            commands = nested.evaluate_script(command, text, context)
            indirect_migrations.record_server_migrations(commands, context)
        if len(context.actions.touches) == count and _MIGRATES.search(text):
            migrations.record_change("kamal", command, context, "", None)
