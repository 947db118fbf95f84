"""Recognize a commit that a release adds only to set its version.

A tag alone proves nothing, because everyone who can push can tag any commit. The content of the commit decides.
"""

import re
from typing import TYPE_CHECKING

from auditor.readers.git.commits import Commits
from auditor.readers.git.tags import read_fetched_tags

if TYPE_CHECKING:
    from auditor.readers.git.commits import ChangedFile

_VERSION = re.compile(r"(?<!\d)\d+(?:\.\d+){2}[\w.+-]*$")
_EARLIER_VERSION = re.compile(r"v?\d+(?:\.\d+)+[\w.+-]*|HEAD")
_NOTES = re.compile(
    r"(?i)changelog|changes|news|(?:.*/)?(?:(?:changelog|changes|history|news)\.(?:md|rst|txt)|\.changeset/[^/]+\.md)"
)


def find_release_base(commits: Commits, commit: str) -> str:
    """Return the parent of a commit that has a version tag, and changes only this version and the release notes. Return
    "" for other commits. Raises Unreadable."""
    parents = commits.list_parents(commit)
    if len(parents) != 1:
        return ""
    versions = {
        match[0]
        for tag in read_fetched_tags(commits.root)
        if (match := _VERSION.search(tag)) and commits.resolve(f"refs/tags/{tag}") == commit
    }
    files = commits.list_changed_files(parents[0], commit) if versions else []
    is_release = versions and all(_NOTES.fullmatch(it.path) or _sets_version(commits, it, versions) for it in files)
    return parents[0] if is_release else ""


def _sets_version(commits: Commits, file: ChangedFile, versions: set[str]) -> bool:
    """Return whether each changed line of a file only replaces a word with one of the versions."""
    if not file.is_edited:
        return False
    before, after = (commits.content(each).decode("latin-1").split("\n") for each in (file.before, file.after))
    return len(before) == len(after) and all(
        old == new or any(_replaces_word(old, new, version) for version in versions)
        for old, new in zip(before, after, strict=True)
    )


def _replaces_word(old: str, new: str, version: str) -> bool:
    start, found, end = new.partition(version)
    start = start if old.startswith(start) else start.removesuffix("v")  # Maven replaces `HEAD` with the tag
    rest = old.removeprefix(start)
    is_same = bool(found) and old.startswith(start) and rest.endswith(end)
    return is_same and _EARLIER_VERSION.fullmatch(rest.removesuffix(end)) is not None
