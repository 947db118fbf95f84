"""Record the migrations in the hooks that Kamal runs before and after a deployment."""

from __future__ import annotations

from collections.abc import Callable

from auditor.analysis.steps import options
from auditor.analysis.steps.commands import nested
from auditor.analysis.steps.commands.migrations import indirect_migrations, migrations
from auditor.analysis.steps.context import JobContext
from auditor.analysis.tools.hooks.kamal import kamal_settings
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.regex import compile_lazily

_BEFORE = ("pre-connect", "pre-build", "pre-deploy", "pre-app-boot")
_AFTER = ("post-app-boot", "post-deploy")
_OTHER_LANGUAGE = compile_lazily(r"#!(?!.*\b(?:ba|da|z)?sh\b)")
_MIGRATES = compile_lazily(r"(?im)^(?![ \t]*(?:echo|printf?|puts)\b)[^#\n]*(?:migrat|db:)")


def run_with_hooks(command: Command, context: JobContext, record: Callable[[Command, JobContext], None]) -> None:
    """Record a command of Kamal with `record`, between the hooks that it runs."""
    arguments = options.parse(command.words[1:], kamal_settings.OPTIONS)
    deploys = arguments.positional[:1] in (["deploy"], ["redeploy"], ["setup"])
    has_hooks = deploys and not arguments.is_on("--skip-hooks", "-H")
    if has_hooks:
        _record_hooks(_BEFORE, command, context)
    record(command, context)
    if has_hooks:
        _record_hooks(_AFTER, command, context)


def _record_hooks(names: tuple[str, ...], command: Command, context: JobContext) -> None:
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
