"""Record the migrations in the hooks that Kamal runs before and after a deployment."""

from __future__ import annotations

from collections.abc import Callable

from auditor.analysis.steps import options
from auditor.analysis.steps.commands import indirect_migrations, migrations, nested
from auditor.analysis.steps.context import JobContext
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.regex import compile_lazily

_OPTIONS = frozenset({"--config-file", "--destination", "--version", "-c", "-d"})
_BEFORE = ("pre-connect", "pre-build", "pre-deploy", "pre-app-boot")
_AFTER = ("post-app-boot", "post-deploy")
_FOLDER = compile_lazily(r"""(?m)^hooks_path:[ \t]*["']?([\w./-]+)""")
_OTHER_LANGUAGE = compile_lazily(r"#!(?!.*\b(?:ba|da|z)?sh\b)")
_MIGRATES = compile_lazily(r"(?im)^(?![ \t]*(?:echo|printf?|puts)\b)[^#\n]*(?:migrat|db:)")


def run_with_hooks(command: Command, context: JobContext, record: Callable[[Command, JobContext], None]) -> None:
    """Record a command of Kamal with `record`, between the hooks that it runs."""
    arguments = options.parse(command.words[1:], _OPTIONS)
    deploys = arguments.positional[:1] in (["deploy"], ["redeploy"], ["setup"])
    has_hooks = deploys and not arguments.is_on("--skip-hooks", "-H")
    settings = arguments.last("-c", "--config-file") or "config/deploy.yml"
    if has_hooks:
        _record_hooks(_BEFORE, settings, command, context)
    record(command, context)
    if has_hooks:
        _record_hooks(_AFTER, settings, command, context)


def _record_hooks(names: tuple[str, ...], settings: str, command: Command, context: JobContext) -> None:
    """Record the migrations of hooks. `settings`: the path of the configuration file."""
    try:
        folder = _FOLDER.search(context.read_text(settings, command.files) or "") if "$" not in settings else None
        texts = [context.read_text(f"{folder[1] if folder else '.kamal/hooks'}/{name}", {}) for name in names]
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
