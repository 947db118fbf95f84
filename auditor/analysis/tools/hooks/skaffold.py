"""Record the images that Skaffold builds."""

from __future__ import annotations

from auditor.analysis.steps import options
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.images.images import (
    record_possible_push,
    record_unnamed_push,
)
from auditor.readers.shell.state import Command


def record_build(command: Command, context: JobContext) -> bool:
    """Record `skaffold build`. Without `--push`, its configuration and the current cluster decide whether it pushes."""
    arguments = options.parse(command.words[1:], frozenset())
    if arguments.is_on("--dry-run") or "--push=false" in command.words:
        return True
    context.actions.may_have_digest |= arguments.has("--file-output", "--quiet", "-q")
    if arguments.is_on("--push"):
        record_unnamed_push(command, context)
    elif not context.actions.has_own_cluster:
        record_possible_push(command, context)
    return True
