"""Read the actions of the repository."""

from auditor.analysis.steps.files.workspace import Workspace, join_path
from auditor.collectors.github_actions.parsing.build import Builder
from auditor.collectors.github_actions.parsing.workflow import Action
from auditor.readers.text.document import Document
from auditor.readers.text.files import Unreadable
from auditor.readers.text.located import Text
from auditor.readers.text.yaml import TextError, parse

FILES = ("action.yml", "action.yaml")
DOCKERFILES = ("Dockerfile", "dockerfile")
MAX_LEVELS = 10
"""Composite actions can call each other to this depth."""


def read_action(workspace: Workspace, folder: str) -> Action | None:
    """Return the action in a folder of the repository, None if there is none.

    Like GitHub, it also accepts a folder that contains only a Dockerfile. Raises Unreadable if the file cannot be read
    or is not an action.
    """
    for name in (*FILES, *DOCKERFILES):
        path = join_path(folder, name)
        if (document := workspace.document(path)) is None:
            continue
        if name in FILES:
            return decode_action(document, path)
        return Action(path=path, at=document.at(), using="docker", image=Text(name, document.at()))
    return None


def decode_action(document: Document, path: str) -> Action:
    """Parse an `action.yml` file. Raises Unreadable if it is not an action."""
    try:
        root = next(iter(parse(document.data)), None)
    except TextError as error:
        raise Unreadable(f"{path} is not valid YAML (line {error.line}): {error.message}") from None
    builder = Builder(document)
    using = builder.text(root.get("runs", "using")) if root is not None else None
    if root is None or using is None or not using.text:
        raise Unreadable(f"{path} is not an action: it has no `runs.using`")
    return Action(
        path=path,
        at=document.at(root),
        using=using.text,
        inputs=builder.inputs(root),
        outputs=builder.outputs(root),
        steps=builder.steps(root.get("runs", "steps")),
        image=builder.text(root.get("runs", "image")),
    )
