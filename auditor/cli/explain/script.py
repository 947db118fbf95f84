"""`auditor explain --command`: print the descriptions that apply to a command, and its effects."""

from collections.abc import Iterator

from auditor import config
from auditor.analysis.tools.explanation import Explanation, explain_command, format_fields
from auditor.analysis.tools.validation import check_tools
from auditor.api.runtime import Runtime, current_folder
from auditor.cli import common, terminal
from auditor.errors import UsageError
from auditor.readers.text import redact
from auditor.reports.common.words import one_line

_UNEVALUATED = " (no control evaluates this)"
_REMARKS = {"installs": _UNEVALUATED, "stores": _UNEVALUATED, "hook": " (code in `auditor` that evaluates the command)"}


def print_explanation(script: str, runtime: Runtime) -> int:
    """Print how a step with this command is evaluated in the current folder. Raises UsageError and ConfigurationError."""
    if not script.strip():
        raise UsageError(
            "--command is empty.", 'Write a command in quotes, such as --command "helm upgrade web chart".'
        )
    path = runtime.find_config()
    tools = check_tools(config.load(path).tools) if path is not None else []
    secrets = sorted({script[start:end] for start, end in redact.find_secrets(script)}, key=len, reverse=True)
    text = "".join(f"{line}\n" for line in _list_lines(explain_command(script, current_folder().absolute(), tools)))
    for secret in secrets:  # an effect can contain a secret without the option that identifies it
        text = text.replace(secret, redact.MARK)
    common.print_document([terminal.encode_for_stdout(redact.remove_secrets(text)).encode()])
    return 0


def _list_lines(explanation: Explanation) -> Iterator[str]:
    for row in explanation.rows:
        yield f"Command: {one_line(row.command)}"
        yield f"  {'Built-in' if row.is_built_in else 'Your'} description: {one_line(row.location)}"
        if row.key:
            yield f"  Row: {one_line(row.key)}"
        elif "hook" not in row.fields and any(effect["effect"] == "unknown" for effect in explanation.effects):
            yield "  No row matches."
        for name, value in row.fields.items():
            yield f"  {name.capitalize()}: {one_line(value)}{_REMARKS.get(name, '')}"
        if row.note:
            yield f"  {row.note}"
    if not explanation.rows:
        yield "No row of a description matches."
    yield "Effects:"
    yield from (f"  {one_line(format_fields(effect))}" for effect in explanation.effects)
    yield from map(one_line, explanation.hints)
