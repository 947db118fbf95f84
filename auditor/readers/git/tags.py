"""List the tags of a git repository from its files, without running git."""

import os
import re
from pathlib import Path

from auditor.readers.git.repository import find_common_folder, find_git_folder, open_references, read_settings
from auditor.readers.text.files import Unreadable

MAX_TAGS = 100_000
_HASH = re.compile(rb"[0-9a-f]{40}")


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
    tags_by_name = read_fetched_tags(root)
    if any(
        key == "tagopt" and value == "--no-tags" for section, key, value in settings if section.startswith("remote.")
    ):
        raise Unreadable("the repository was cloned without tags", "Run `git fetch --tags` before the audit.")
    return common / "objects", tags_by_name


def read_fetched_tags(root: Path) -> dict[str, str]:
    """Return tag -> object ID for the tags of the work tree `root`, which may not be all. Raises Unreadable."""
    from dulwich.refs import Ref

    references, prefix = open_references(root), Ref(b"refs/tags/")
    _check_folders(Path(os.fsdecode(references.path), "refs/tags"))
    if len(references.subkeys(prefix)) > MAX_TAGS:
        raise Unreadable(
            f"the repository has more than {MAX_TAGS} tags", "Delete tags that are not releases from this clone."
        )
    tags = sorted(references.as_dict(prefix).items())
    return {name.decode(errors="replace"): identity.decode() for name, identity in tags if _HASH.fullmatch(identity)}


def _check_folders(folder: Path) -> None:
    """Raise Unreadable if a folder of tags cannot be listed, because dulwich would omit its tags."""

    def fail(error: OSError) -> None:
        raise Unreadable(f"the tags could not be listed: {(error.strerror or str(error)).lower()}")

    if folder.is_dir():
        list(os.walk(folder, onerror=fail))
