"""Determine the commit of a work tree and of its default branch from the files in `.git`."""

import os
import re
from pathlib import Path

from auditor.model.evidence import Checkout
from auditor.readers.git.repository import (
    find_common_folder,
    find_git_folder,
    git_info,
    git_root,
    read_packed_refs,
    read_text,
)
from auditor.readers.text.files import Unreadable

_HASH = re.compile(r"[0-9a-f]{40}(?:[0-9a-f]{24})?")
_REF = re.compile(r"ref: (refs/[A-Za-z0-9._/+@-]{1,250})")


def find_checkout(folder: Path) -> Checkout | None:
    """Return the commit of the work tree that contains `folder`.

    Return None outside of a work tree, without a remote, or if the commit is unknown.
    """
    root = git_root(folder)
    if root is None:
        return None
    remote = git_info(root).remote
    try:
        revision, branch = _read_head(find_git_folder(root))
    except Unreadable:
        return None
    if not remote or not revision:
        return None
    relative_path = Path(os.path.relpath(folder, root)).as_posix()
    return Checkout(
        uri=f"https://{remote}", revision=revision, branch=branch, path="" if relative_path == "." else relative_path
    )


def _read_head(git_folder: Path) -> tuple[str, str]:
    """Return (commit, branch). The branch is "" for a detached HEAD. The commit is "" if the branch has no commit
    yet."""
    text = read_text(git_folder / "HEAD", 4096).strip()
    if _HASH.fullmatch(text):
        return text, ""
    match = _REF.fullmatch(text)
    if match is None or ".." in match[1]:
        return "", ""
    name = match[1]
    branch = name.removeprefix("refs/heads/")
    return _resolve_reference(find_common_folder(git_folder), name), branch


def _resolve_reference(common: Path, name: str) -> str:
    """Return the commit of a reference, or "" if it does not exist."""
    if (common / name).is_file():
        commit_id = read_text(common / name, 4096).strip()
        return commit_id if _HASH.fullmatch(commit_id) else ""
    return next((commit for commit, ref in read_packed_refs(common) if ref == name and _HASH.fullmatch(commit)), "")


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
    common = find_common_folder(find_git_folder(root))
    for prefix in ("refs/remotes/origin", "refs/heads"):
        if ".." not in branch and (commit := _resolve_reference(common, f"{prefix}/{branch}")):
            return commit
    return ""


def list_branches(root: Path) -> set[str]:
    """Return the names of the branches that `find_branch` finds. Raises Unreadable."""
    common = find_common_folder(find_git_folder(root))
    prefixes = ("refs/remotes/origin/", "refs/heads/")
    files = (path for prefix in prefixes for path in (common / prefix).rglob("*") if path.is_file())
    refs = [*(name for _, name in read_packed_refs(common)), *(path.relative_to(common).as_posix() for path in files)]
    return {ref.removeprefix(prefix) for ref in refs for prefix in prefixes if ref.startswith(prefix)} - {"HEAD"}
