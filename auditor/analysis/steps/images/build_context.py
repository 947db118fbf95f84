"""Locate the context of an image build in the repository of the job."""

import re
from collections.abc import Iterable

from msgspec import UNSET, UnsetType

from auditor.analysis.steps.context import JobContext, remove_marks
from auditor.analysis.steps.files.workspace import join_path
from auditor.analysis.steps.inputs.sources import RUN_COMMIT, describe_address
from auditor.model.facts.actions import OtherCommit
from auditor.model.place import At

GIT_CONTEXT = "{{defaultContext}}"
"""The repository of the run in `docker/build-push-action`, regardless of checkouts. `:FOLDER` can follow."""
_CURRENT = re.compile(r"^\$(?:PWD|\{PWD\}|\(pwd\))(?=/|$)")
_NO_FOLDER = re.compile(r"[$`*:{]|^(?:[-/~]|\.\.(?:/|$)|github\.com/)|\.(?:tar(?:\.\w+)?|tgz|zip)$")
"""A variable, pattern, URL, standard input, archive or path outside of the workspace."""
_ADDRESS = re.compile(r"://|^[\w.-]+@[\w.-]+:|^github\.com/|[^/]\.git(?:#|$)")
_KNOWN_ADDRESS = re.compile(rf"(?:dir|docker|docker-image|oci-layout)://.*|.*#(?:{RUN_COMMIT.pattern})(?::.*)?")
"""A folder, a base image, or a Git repository at the commit of the run."""


def find_other_code(sources: Iterable[str], at: At) -> OtherCommit | UnsetType:
    """Return the first of the contexts of a build that the tool gets from a server or from standard input."""
    for source in map(remove_marks, sources):
        if source == "-" or (_ADDRESS.search(source) and not _KNOWN_ADDRESS.fullmatch(source)):
            name = "/dev/stdin" if source == "-" else describe_address("code", source, at).name
            return OtherCommit(name=name.replace("#", "@"), certain=False, at=at)  # `#` separates the parts of an ID
    return UNSET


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
