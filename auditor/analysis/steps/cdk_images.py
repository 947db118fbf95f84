"""Determine whether an application of the AWS CDK builds an image when it is deployed."""

from __future__ import annotations

from collections.abc import Iterator

from auditor.analysis.steps.workspace import Workspace, join_path
from auditor.readers.text.files import Unreadable
from auditor.readers.text.regex import compile_lazily

MAX_FILES = 300
_FOLDER = compile_lazily(r"(?i)cdk|infra|^(?:constructs|deploy\w*|iac|stacks?)$")
_UNUSED = compile_lazily(r"(?:^|/)(?:cdk\.out|examples?|samples?|tests?)/")
_SUFFIXES = (".cs", ".go", ".java", ".js", ".py", ".ts")
_ASSET = compile_lazily(
    r"(?im)^[^#/*\n]{0,200}(?:DockerImageAsset|ContainerImage[._]from_?Asset|from_?Image_?Asset|from_?Asset_?Image)\("
)


def builds_image(workspace: Workspace, folder: str) -> bool:
    """Return whether the infrastructure code of a repository with a Dockerfile defines an image asset. `folder`: where
    the command runs. Raises Unreadable."""
    for number, name in enumerate(_list_sources(workspace, folder) if workspace.has_dockerfile() else ()):
        if number == MAX_FILES:
            raise Unreadable(f"the application has more than {MAX_FILES} source files")
        text = workspace.text(name, {}) or ""
        if "asset" in text.lower() and _ASSET.search(text):
            return True
    return False


def _list_sources(workspace: Workspace, start: str) -> Iterator[str]:
    """Yield the source files below a folder. In the root, only the usual folders count. Raises Unreadable."""
    folders = [start]
    if start == ".":
        folders = list(filter(_FOLDER.search, workspace.list_folders(".") or ()))
        folders += ["lib"] if workspace.path("cdk.json") else []
    for folder in folders:
        names = (name for name in workspace.files(folder) if name.endswith(_SUFFIXES))
        yield from (join_path(folder, name) for name in names if not _UNUSED.search(name))
