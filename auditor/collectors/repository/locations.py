"""Find CODEOWNERS, and files that look like it. GitHub uses the first that exists of `.github/`, the root and `docs/`
(GitHub Docs, "About code owners")."""

import os
import re
from collections.abc import Iterable
from pathlib import Path
from typing import Literal

from auditor.readers.git.missing import NOT_IN_SPARSE_CHECKOUT, omitted_files
from auditor.readers.text.files import Unreadable, list_folder

type Standing = Literal["in force", "shadowed", "misplaced"]

PATHS = (".github/CODEOWNERS", "CODEOWNERS", "docs/CODEOWNERS")
"""The paths that GitHub supports, in this order. They are case-sensitive."""

SEARCHED_FOLDERS = frozenset({"", ".github", "docs", ".gitlab", "src", ".gitea", ".forgejo", ".bitbucket"})
_UNSUPPORTED_HOST = re.compile(r"(?:^|[.-])(?:gitlab|bitbucket|codeberg|gitea|forgejo|dev\.azure|visualstudio)[.-]")


def is_unsupported_host(host: str) -> bool:
    """Return whether the host belongs to a product whose rules for code owners differ from GitHub's."""
    return _UNSUPPORTED_HOST.search(host) is not None


def list_candidates(root: Path) -> list[str]:
    """Return the files named CODEOWNERS, in any letter case, in the root and in the folders where they are commonly
    placed. Raises Unreadable.

    Links to folders are skipped, because git stores them as files.
    """
    paths: list[str] = []
    try:
        root_entries = list_folder(root)
        folders = [
            entry
            for entry in root_entries
            if entry.is_dir(follow_symlinks=False) and entry.name.lower() in SEARCHED_FOLDERS
        ]
        paths.extend(entry.name for entry in root_entries if _is_candidate(entry))
        for folder in folders:
            entries = list_folder(folder.path)
            paths.extend(f"{folder.name}/{entry.name}" for entry in entries if _is_candidate(entry))
    except OSError as error:
        raise Unreadable((error.strerror or "cannot be listed").lower()) from None
    for omitted in omitted_files(root):
        parent, _, name = omitted.rpartition("/")
        if parent.lower() in SEARCHED_FOLDERS and name.lower() in {"", "codeowners"}:
            raise Unreadable(f"{omitted} is {NOT_IN_SPARSE_CHECKOUT}")
    return sorted(paths)


def _is_candidate(entry: os.DirEntry[str]) -> bool:
    return entry.name.lower() == "codeowners" and not entry.is_dir(follow_symlinks=False)


def classify_candidates(files: Iterable[str]) -> list[tuple[str, Standing]]:
    """Return each candidate with its standing. The file that applies comes first."""
    names = list(files)
    present = set(names)
    valid_paths = [path_ for path_ in PATHS if path_ in present]
    result: list[tuple[str, Standing]] = [
        (path_, "shadowed" if index else "in force") for index, path_ in enumerate(valid_paths)
    ]
    for path in sorted(names):
        folder, _, name = path.rpartition("/")
        if path not in PATHS and name.lower() == "codeowners" and folder.lower() in SEARCHED_FOLDERS:
            result.append((path, "misplaced"))
    return result
