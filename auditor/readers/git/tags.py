"""List the tags of a git repository from its files, without running git."""

import os
import re
from pathlib import Path

from auditor.readers.git.repository import (
    find_common_folder,
    find_git_folder,
    read_packed_refs,
    read_settings,
    read_text,
)
from auditor.readers.text.files import Unreadable

MAX_TAGS = 100_000
_HASH = re.compile(r"[0-9a-f]{40}")


class ShallowClone(Unreadable):
    """The clone contains only the newest commits."""


def list_tags(root: Path) -> tuple[Path, dict[str, str]]:
    """Return (object folder, tag -> object ID) for the work tree `root`.

    Raises Unreadable if tags can be missing: in a shallow clone, in a clone without tags, and with another storage
    format than files.
    """
    git_folder = find_git_folder(root)
    common = find_common_folder(git_folder)
    settings = read_settings(common)
    if (common / "shallow").exists():
        raise ShallowClone(
            "this is a shallow clone or a copy of one commit, so tags can be missing",
            "Audit a full clone (`git fetch --unshallow --tags`). The files that `files: true` downloads have no history.",
        )
    tags_by_name = read_fetched_tags(common)
    if any(
        key == "tagopt" and value == "--no-tags" for section, key, value in settings if section.startswith("remote.")
    ):
        raise Unreadable("the repository was cloned without tags", "Run `git fetch --tags` before the audit.")
    return common / "objects", tags_by_name


def read_fetched_tags(common: Path) -> dict[str, str]:
    """Return tag -> object ID for the tags that a Git folder has, which may not be all. Raises Unreadable."""
    return _read_packed_tags(common) | _read_loose_tags(common / "refs/tags")


def _read_packed_tags(common: Path) -> dict[str, str]:
    tags: dict[str, str] = {}
    for commit, name in read_packed_refs(common):
        if name.startswith("refs/tags/") and _HASH.fullmatch(commit):
            tags[name.removeprefix("refs/tags/")] = commit
    return _check_number(tags)


def _read_loose_tags(folder: Path) -> dict[str, str]:
    tags: dict[str, str] = {}
    if not folder.is_dir():
        return tags

    def fail(error: OSError) -> None:
        raise Unreadable(f"the tags could not be listed: {(error.strerror or str(error)).lower()}")

    for parent, folders, names in os.walk(folder, onerror=fail):
        if len(Path(parent).relative_to(folder).parts) > 8:
            folders.clear()
        for name in names:
            commit = read_text(Path(parent) / name, 256).strip()
            if _HASH.fullmatch(commit):
                tags[(Path(parent) / name).relative_to(folder).as_posix()] = commit
        if len(tags) > MAX_TAGS:
            break
    return _check_number(tags)


def _check_number(tags: dict[str, str]) -> dict[str, str]:
    if len(tags) > MAX_TAGS:
        raise Unreadable(
            f"the repository has more than {MAX_TAGS} tags", "Delete tags that are not releases from this clone."
        )
    return tags
