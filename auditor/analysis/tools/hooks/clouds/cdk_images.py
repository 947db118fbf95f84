"""Determine whether an application of the AWS CDK builds or runs an image when it is deployed."""

import re
from collections.abc import Iterator

from auditor.analysis.steps.context import JobContext, Services
from auditor.analysis.steps.files.workspace import Workspace, join_path
from auditor.analysis.steps.images.digest_access import names_digest
from auditor.analysis.steps.images.images import UNNAMED_IMAGE
from auditor.analysis.tools.unread import Invocation
from auditor.readers.text.files import Unreadable

MAX_FILES = 300
_FOLDER = re.compile(r"(?i)cdk|infra|^(?:constructs|deploy\w*|iac|stacks?)$")
_UNUSED = re.compile(r"(?:^|/)(?:cdk\.out|examples?|samples?|tests?)/")
_SUFFIXES = (".cs", ".go", ".java", ".js", ".py", ".ts")
_ASSET = re.compile(
    r"(?im)^[^#/*\n]{0,200}(?:DockerImageAsset|ContainerImage[._]from_?Asset|from_?Image_?Asset|from_?Asset_?Image)\("
)
_STORED = re.compile(
    r"(?im)^[^#/*\n]{0,200}\b(?:(?:ContainerImage|DockerImageCode|EcrImage|Source)[._]from_?Ecr(?:_?Repository)?"
    r"|Code[._]from_?Ecr_?Image|EcrImage)\("
)
_LOOKUP = re.compile(
    r"(?i)sha256|CfnParameter|(?:image|tag)\b.{0,80}StringParameter|StringParameter[._][^;)]{0,200}(?:image|tag)"
)
"""Code that can provide a digest in place of the tag."""


def builds_image(deployment: Invocation, context: JobContext) -> bool:
    """Return whether the code of a repository with a Dockerfile defines an image asset. Otherwise, note whether it runs
    an image from Amazon ECR. Raises Unreadable."""
    workspace, texts = context.workspace, list[str]()
    for name in _list_sources(workspace, context.resolve_path(".")) if workspace.has_dockerfile() else ():
        if len(texts) == MAX_FILES:
            raise Unreadable(f"the application has more than {MAX_FILES} source files")
        texts.append(workspace.text(name, {}) or "")
        if "asset" in texts[-1].lower() and _ASSET.search(texts[-1]):
            return True
    if any("ecr" in text.lower() and _STORED.search(text) for text in texts):
        has_digest = names_digest(texts) or any(map(_LOOKUP.search, texts))
        context.actions.services[deployment.at] = Services(
            [("image", UNNAMED_IMAGE)], has_digest=has_digest, needs_image=True
        )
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
