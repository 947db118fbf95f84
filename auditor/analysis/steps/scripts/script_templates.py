"""Read the shell scripts that `envsubst` creates from templates. They often run in a container or on a server."""

import re
from collections.abc import Callable, Iterable

from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.files.file_text import resolve_output
from auditor.analysis.steps.options import READS_INPUT
from auditor.model.place import At
from auditor.readers.shell.run import run
from auditor.readers.shell.state import Command, State
from auditor.readers.shell.tree import ShellError
from auditor.readers.text.files import Unreadable

_SHEBANG = re.compile(r"#!.{0,40}\b(?:ba|da|k|z)?sh\b")
_SCRIPT_NAME = re.compile(r"\.(?:ba)?sh(?:\.\w+)?\)?$")
_VARIABLE = re.compile(r"\$\{([A-Za-z_]\w*)\}|\$([A-Za-z_]\w*)")
_MARK = "\ue005"
_INSERTED = re.compile(f"{_MARK}(\\w+){_MARK}")


def list_template_programs(
    command: Command, script: State, context: JobContext, mentions_secret: Callable[[Iterable[str], JobContext], bool]
) -> list[tuple[list[str], At]]:
    """Return the commands in whose arguments `envsubst` inserts a secret, if its template is a shell script."""
    is_script = _creates_script(command, script)
    selected = {braced or plain for braced, plain in _VARIABLE.findall(" ".join(command.words[1:]))}
    secrets = dict[str, str]()

    def mark(match: re.Match[str]) -> str:  # the quotes of the script have no effect on `envsubst`
        name = match[1] or match[2]
        value = command.variable(name) or f"${{{name}}}"
        if (selected and name not in selected) or not context.secrets_in(value):
            return match[0]
        secrets[name] = value
        return f"{_MARK}{name}{_MARK}"

    state = State(lambda _: command.at, lambda _: None, str, errexit=False)
    state.steps = context.actions.evaluated_commands
    try:
        text = resolve_output(command.stdin, command, context)
        if text is None:
            exported = context.secrets if context.exports_secrets else ()
            names = selected or {*exported, *context.variables, *command.variables, *command.prefix}
            if is_script and mentions_secret((command.variable(name) or f"${{{name}}}" for name in names), context):
                reason = "`envsubst` can insert a secret into a script whose template was not read"
                context.mark_unknown(("disclosures",), reason, command.at, "Use a template from the repository.")
            return []
        is_script = is_script or _SHEBANG.match(text) is not None
        text = _VARIABLE.sub(mark, text) if is_script else ""
        run(text if secrets else "", state)
    except (ShellError, Unreadable) as error:
        if is_script:
            reason = f"the script template of `envsubst` could not be read: {error.reason}"
            context.mark_unknown(("disclosures",), reason, command.at)
    context.actions.evaluated_commands = state.steps
    return [
        ([_INSERTED.sub(lambda match: secrets.get(match[1], ""), word) for word in words], at)
        for words, at in (*((each.words, each.at) for each in state.commands), *state.started_programs)
        if any(_MARK in word for word in words)
    ]


def _creates_script(command: Command, script: State) -> bool:
    """Return whether a file of `envsubst` is named like a script, or a shell runs its output, also on a server."""
    written = {path for path in command.writes if path not in script.sourced_files}
    readers = (other for other in script.commands if command.output and other.stdin == command.output)
    return (
        command.is_output_installed
        or any(map(_SCRIPT_NAME.search, [command.stdin, *command.writes]))
        or any(written.intersection(texts) for _, texts in script.unread_code)
        or any(READS_INPUT.search(" ".join(other.words)) for other in readers)
    )
