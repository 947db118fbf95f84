"""Record the uploads of rclone, like those of a cloud client."""

import re
from itertools import dropwhile

from auditor.analysis.steps import options
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.effects.deployments import record_touch
from auditor.analysis.tools.loading import find_options
from auditor.analysis.vocabulary.secrets import is_confidential
from auditor.readers.shell.state import Command
from auditor.readers.text.references import mask_references

_COPIES = frozenset({"copy", "copyto", "move", "moveto", "sync"})
_REMOTE = re.compile(r"[^/\s]{2,}:")
"""A single letter is a drive of Windows."""


def record_upload(command: Command, context: JobContext) -> bool:
    """Record a copy to a remote whose secrets are known. Return False for other commands."""
    arguments = options.parse(command.words[1:], find_options("rclone"))
    paths = list(dropwhile(lambda word: word not in _COPIES, arguments.positional))[1:]
    if len(paths) != 2 or not _REMOTE.match(mask_references(paths[1])) or arguments.is_on("--dry-run", "-n"):
        return False
    names = (name for name in (*context.variables, *command.variables, *command.prefix) if name.startswith("RCLONE_"))
    settings = [command.variable(name) or f"${name}" for name in names]
    settings += [text for name, text in command.files.items() if name.endswith("rclone.conf")]
    if secrets := list(filter(is_confidential, context.secrets_in(" ".join([*command.words, *settings])))):
        record_touch(context, command.at, "change", command.name, credentials=secrets, why=command.why)
    return bool(secrets)
