"""Locate the context of an image build in the repository of the job."""

import re

from msgspec import UNSET, UnsetType

from auditor.analysis.steps.context import JobContext, remove_marks
from auditor.analysis.steps.files.workspace import join_path

GIT_CONTEXT = "{{defaultContext}}"
"""The repository of the run in `docker/build-push-action`, regardless of checkouts. `:FOLDER` can follow."""
_CURRENT = re.compile(r"^\$(?:PWD|\{PWD\}|\(pwd\))(?=/|$)")
_NO_FOLDER = re.compile(r"[$`*:{]|^(?:[-/~]|\.\.(?:/|$)|github\.com/)|\.(?:tar(?:\.\w+)?|tgz|zip)$")
"""A variable, pattern, URL, standard input, archive or path outside of the workspace."""


def locate_context(folder: str, start: str | None, context: JobContext) -> str | UnsetType:
    """Return the path of a build context in the repository, UNSET if it is unknown. `folder`: as the tool receives it.
    `start`: as `Command.folder`."""
    folder, mount = _CURRENT.sub(".", remove_marks(folder)), context.workspace.mount
    if folder.partition(":")[0] == GIT_CONTEXT:
        path = join_path("", folder.partition(":")[2])
        return UNSET if _NO_FOLDER.search(path) else path
    if f"{folder}/".startswith(f"{mount}/"):
        start, folder = ".", f".{folder.removeprefix(mount)}"
    if start is None or not folder or "$" in start + folder or _NO_FOLDER.search(folder.replace("..", ".")):
        return UNSET
    path = join_path(start or context.folder, folder)
    return UNSET if _NO_FOLDER.search(path) else context.find_own_path(path) or UNSET
