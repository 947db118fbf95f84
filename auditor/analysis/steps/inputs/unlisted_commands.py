"""Record the commands of `git` and `gh` that are not known to be safe. They can bring in code of unknown origin."""

from auditor.analysis.reconciliation.shapes.people import CLIENTS, find_unlisted_command
from auditor.analysis.steps import options
from auditor.analysis.steps.context import JobContext, remove_marks
from auditor.analysis.vocabulary.unknown_inputs import explain_input
from auditor.model.facts.inputs import Input
from auditor.readers.shell.state import Command

_WITH_VALUE = frozenset(
    {"--directory", "--exclude", "--git-dir", "--namespace", "--repo", "--work-tree", "-C", "-R", "-c"}
)


def record_unlisted_command(command: Command, context: JobContext) -> None:
    """Record such a command as an input. In a pipe, only the first one counts."""
    name = _find_name(command, context)
    if name and not any(_find_name(source, context) for source in command.sources):
        reason = explain_input("unlisted-command")
        context.actions.inputs.append(
            Input(type="code", name=context.outline(name), origin="unknown", source=reason, at=command.at)
        )


def _find_name(command: Command, context: JobContext) -> str:
    def is_own(path: str) -> bool:
        return path not in command.files and context.workspace.contains(context.resolve_path(path))

    if command.name not in CLIENTS:
        return ""
    operands = options.parse(command.words[1:], _WITH_VALUE).positional
    return remove_marks(find_unlisted_command(command.name, operands, command.words, is_own))
