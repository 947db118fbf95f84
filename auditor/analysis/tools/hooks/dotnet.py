"""Recognize the images that .NET builds without a registry."""

from __future__ import annotations

import re

from auditor.analysis.steps.context import JobContext
from auditor.readers.shell.state import Command
from auditor.words import clip


def record_local_image(command: Command, context: JobContext) -> bool:
    """Record a build in a job that has neither a registry nor the credentials for one. Return False for other commands."""
    actions, text = context.actions, " ".join([*command.words, *command.variables, *context.variables])
    has_access = actions.logins or context.identity_tokens or context.secrets - {"GITHUB_TOKEN"}
    is_local = actions.has_temporary_machine and not has_access and not re.search("(?i)container_?re", text)
    if not (is_local and any(word.endswith(("PublishContainer", "DefaultContainer")) for word in command.words)):
        return False
    context.add_unknown_command(clip(" ".join(command.words)), command.at)
    return True
