"""Read files from the checkouts of an audit, in the version that a reference such as `my-org/ci@v2` names."""

from collections.abc import Callable
from contextlib import closing
from functools import partial
from typing import TYPE_CHECKING
from urllib.parse import quote

from auditor.analysis.steps.files.workspace import Workspace
from auditor.collectors.github_actions.parsing.workflow import DEFAULT_REF
from auditor.evidence.context import CollectContext, HostedFile, RepositoryRoot
from auditor.readers.text.document import Document
from auditor.readers.text.files import Unreadable
from auditor.words import clip

if TYPE_CHECKING:
    from auditor.readers.git.commits import Files

type ReadFile = Callable[[str], Document | None]
"""Returns a file by its path in the repository, None if it does not exist. Raises Unreadable."""


def has_history(checkout: RepositoryRoot) -> bool:
    """Return whether a folder is the root of a Git repository. Otherwise, it contains only one version."""
    return (checkout.root / ".git").exists()


def open_checkout(checkout: RepositoryRoot, ref: str, context: CollectContext) -> ReadFile:
    """Return the files of a branch, tag or commit. Those of the current branch come from the work tree, as in the rest of
    the audit. Raises Unreadable if the clone does not contain the reference."""
    from auditor.readers.git.commits import Commits

    work_tree = Workspace((checkout.root,), context).document
    if not has_history(checkout):
        return work_tree
    ref = checkout.default_branch or ref if ref == DEFAULT_REF else ref
    with closing(Commits(checkout.root)) as commits:
        commit = commits.resolve(f"refs/tags/{ref}")  # GitHub prefers a tag to a branch with the same name
        if not commit and commits.current_branch() == ref:
            return work_tree
        commit = commit or commits.resolve(f"refs/remotes/origin/{ref}") or commits.resolve(ref)
        if not commit:
            folder = context.uri(checkout.root)
            raise Unreadable(
                f"the clone in `{folder}` does not contain `{clip(ref)}`",
                f"Run `git fetch --tags origin` in `{folder}`.",
            )
        return partial(_read_file, checkout, commit, commits.files(commit), work_tree, context)


def _read_file(
    checkout: RepositoryRoot, commit: str, files: Files, work_tree: ReadFile, context: CollectContext, path: str
) -> Document | None:
    """Return a file of a commit. If the work tree contains the same text, findings point to that file."""
    from auditor.readers.git.commits import FILE, Commits

    entry = files.get(path)
    if entry is None:
        return None
    if entry.kind != FILE:
        raise Unreadable(f"{path} is a symbolic link or a submodule")
    with closing(Commits(checkout.root)) as commits:
        data = commits.content(entry.id)
    try:
        current = work_tree(path)
    except Unreadable:
        current = None
    if current is not None and current.data == data:
        return current
    page = f"https://{checkout.remote}/blob/{commit}/{quote(path)}" if checkout.remote else ""
    return context.hosted_document(HostedFile(checkout.name, commit, path, data, page))
