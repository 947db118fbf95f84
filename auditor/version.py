"""The version of this installation with its commit, such as `1.2.0+g1a2b3c4`.

`auditor --version` imports only this module, so it starts no process and uses only modules that Python has already
loaded. `hatch_build.py` uses it, too, and records the commit in wheels and source archives.
"""

# ruff: noqa: PTH112, PTH118, PTH120, PTH123 - importing pathlib would slow down `--version`

import functools
import os

from auditor import __version__

COMMIT_FILE = "auditor/_commit.txt"
"""File of a wheel or source archive with its commit: `g1a2b3c4`, or `g1a2b3c4.dirty` for uncommitted changes."""
ARCHIVE_FILE = ".git_archival.txt"
"""File in which `git archive` records the commit."""


@functools.cache
def full_version() -> str:
    """Return the version with the commit as a local version (PEP 440), or only the version if the commit is unknown."""
    commit = find_commit(os.path.dirname(os.path.dirname(os.path.realpath(__file__))))
    return f"{__version__}+{commit}" if commit else __version__


def is_same_version(first: str, second: str) -> bool:
    """Return whether two full versions are the same. Their commits count only if both are known."""
    return first == second or second.partition("+")[0] == first or first.partition("+")[0] == second


def parse_version(version: str) -> tuple[int, ...]:
    """Return a version as numbers, so that 0.10.0 follows 0.9.1. A suffix such as `.dev0` is ignored."""
    return tuple(int(part) if part.isdecimal() else 0 for part in version.partition("+")[0].split(".")[:3])


def find_commit(root: str) -> str:
    """Return the commit of the package in the folder `root`, such as `g1a2b3c4`, or "".

    Git is read only if `root` is the root of a checkout of `auditor`, because a package can be installed or copied into
    any other repository.
    """
    if recorded := _read(root, COMMIT_FILE):
        return recorded
    if 'name = "auditor"' not in _read(root, "pyproject.toml").splitlines():
        return ""
    if os.path.isdir(os.path.join(root, "auditor", "_data")):  # installed from a wheel
        return ""
    return format_commit(_read(root, ARCHIVE_FILE)) or format_commit(_read_head(root))


def format_commit(commit: str) -> str:
    """Return the local version for a commit hash, or "" for any other text."""
    return f"g{commit[:7]}" if len(commit) >= 7 and set(commit) <= set("0123456789abcdef") else ""


def _read_head(root: str) -> str:
    """Return the commit of a work tree, which can be a linked one, or ""."""
    folder = os.path.join(root, _read(root, ".git").removeprefix("gitdir: ") or ".git")
    head = _read(folder, "HEAD")
    if not head.startswith("ref: "):
        return head
    name, common = head.removeprefix("ref: "), os.path.join(folder, _read(folder, "commondir"))
    if commit := _read(common, name):
        return commit
    packed = (line.partition(" ") for line in _read(common, "packed-refs").splitlines())
    return next((commit for commit, _, reference in packed if reference == name), "")


def _read(folder: str, name: str) -> str:
    try:
        with open(os.path.join(folder, name), encoding="utf-8") as file:
            return file.read().strip()
    except OSError, ValueError:
        return ""
