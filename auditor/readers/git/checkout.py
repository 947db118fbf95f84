"""Determine the commit of a work tree and of its default branch from the files in `.git`."""

import os
import re
from pathlib import Path
from typing import NamedTuple

from auditor.model.evidence import Checkout
from auditor.readers.git.repository import git_info, git_root, open_references
from auditor.readers.text.files import Unreadable

_USUAL_BRANCH = re.compile(r"[A-Za-z0-9._/+@-]{0,244}")


class RecentHeads(NamedTuple):
    """The default branch of a repository, according to its server."""

    branch: str
    commits: list[str]
    """Each commit that has been its head since this job started, the latest first."""


def find_checkout(folder: Path) -> Checkout | None:
    """Return the commit of the work tree that contains `folder`.

    Return None outside of a work tree, without a remote, or if the commit is unknown.
    """
    root = git_root(folder)
    if root is None:
        return None
    remote = git_info(root).remote
    try:
        references = open_references(root)
        revision, branch = references.resolve("HEAD"), references.read_target("HEAD").removeprefix("refs/heads/")
    except Unreadable:
        return None
    if not remote or not revision or not _USUAL_BRANCH.fullmatch(branch):
        return None
    relative_path = Path(os.path.relpath(folder, root)).as_posix()
    return Checkout(
        uri=f"https://{remote}", revision=revision, branch=branch, path="" if relative_path == "." else relative_path
    )


def find_default_branch(root: Path) -> tuple[str, str]:
    """Return (name, commit) of the default branch, as of the last fetch. `root` is the root of the work tree. Raises
    Unreadable."""
    info = git_info(root)
    if not info.branch:
        reason = info.reasons.get("default_branch", "the default branch is unknown")
        raise Unreadable(reason, "Run `git remote set-head origin --auto` to set it.")
    if commit := find_branch(root, info.branch):
        return info.branch, commit
    raise Unreadable(f"the default branch {info.branch} is not in this clone", f"Run `git fetch origin {info.branch}`.")


def find_branch(root: Path, branch: str) -> str:
    """Return the commit of a branch as of the last fetch, "" if the clone does not have it. Raises Unreadable."""
    references = open_references(root)
    return references.resolve(f"refs/remotes/origin/{branch}") or references.resolve(f"refs/heads/{branch}")
