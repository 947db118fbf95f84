"""Select the groups of `.ci/run` for a change."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Iterable, Mapping
from fnmatch import fnmatch
from pathlib import Path, PurePosixPath

ALWAYS = ("lint", "wheel", "readme", "misconfigurations", "cheap")
PATHS = {
    "expensive": "pyproject.toml",
    "lowest": "pyproject.toml uv.lock auditor/model/* auditor/schemas/* fixtures/formats/*",
    "cluster": "uv.lock *kubernetes* *cluster* auditor/programs/* auditor/readers/http/*",
    "kyverno": "*kyverno* *kubernetes* *schedul* *cronjob*",
    "rollouts": "*rollouts*",
    "browser": "uv.lock *browser* *bundle* auditor/evidence/* auditor/model/* auditor/policy/* auditor/programs/* "
    "auditor/readers/oci/* auditor/reports/* auditor/runs/* tests/reports/* tests/project/test_real.py",
}
"""Group -> patterns of the changed paths that select it. `*` also matches `/`."""
SHARED_PATHS = ".ci/* tests/conftest.py tests/groups.py tests/real.py tests/recorder.py"
"""Patterns of the changed paths that select all groups."""
OTHER_AREAS = {
    "api": "cli checking notifying publishing python_api register store",
    "check": "checking",
    "collect": "checkouts dividing pipeline reuse workers",
    "compare": "comparison checking",
    "notify": "notifying",
    "oci": "registry",
    "policies": "policy mutations remediations",
    "publish": "publishing",
    "trace": "tracing",
}
"""Name of a folder -> the folders and files of its tests that have another name."""
GROUPS = (*ALWAYS, *PATHS)
PASSED = "tests/passed.txt"
"""The file with the last commit for which each group in PATHS has passed."""
_HEADER = "# Written by `CI_RECORD=1 .ci/run`: GROUP, and the last commit for which it has passed.\n"


def git(folder: Path, *arguments: str) -> str:
    """Return the output of Git, or an empty text if it fails."""
    done = subprocess.run(["git", *arguments], cwd=folder, capture_output=True, text=True, check=False)
    return "" if done.returncode else done.stdout.strip()


def read_passed(folder: Path) -> dict[str, str]:
    """Return group -> the last commit for which it has passed."""
    file = folder / PASSED
    lines = file.read_text(encoding="utf-8").splitlines() if file.exists() else []
    return {words[0]: words[1] for words in map(str.split, lines) if len(words) == 2 and words[0] in PATHS}


def record_passed(folder: Path, groups: Iterable[str], commit: str) -> None:
    """Record that the groups have passed for a commit."""
    passed = read_passed(folder) | dict.fromkeys(groups, commit)
    lines = [f"{group} {passed[group]}\n" for group in PATHS if group in passed]
    (folder / PASSED).write_text("".join([_HEADER, *lines]), encoding="utf-8")


def find_changes(folder: Path) -> dict[str, list[str]]:
    """Return group -> the paths that have changed since its base. A group is missing if this is unknown.

    The base is CI_BASE, `origin/main` or `main`. If it already contains HEAD, as in a new clone, the base of each group
    is the last commit for which the group has passed.
    """
    for base in [os.environ["CI_BASE"]] if os.environ.get("CI_BASE") else ["origin/main", "main"]:
        if changes := _list_changes(folder, git(folder, "merge-base", base, "HEAD")):
            return dict.fromkeys(PATHS, changes)
        if changes is not None:
            break
    found = {group: _list_changes(folder, commit) for group, commit in read_passed(folder).items()}
    return {group: changes for group, changes in found.items() if changes is not None}


def _list_changes(folder: Path, commit: str) -> list[str] | None:
    """Return the paths that differ between a commit and HEAD, or None unless the history of HEAD contains the commit."""
    if not commit or git(folder, "merge-base", commit, "HEAD") != commit:
        return None
    return [
        path for path in git(folder, "diff", "--name-only", "--no-renames", "-z", commit, "HEAD").split("\0") if path
    ]


def select(changes: Mapping[str, list[str]]) -> tuple[list[str], list[str]]:
    """Return the groups for the result of `find_changes`, and the lines that explain the selection."""
    groups, lines = list(ALWAYS), []
    for group, own in PATHS.items():
        patterns = f"{own} {SHARED_PATHS}".split()
        if group not in changes:
            groups.append(group)
            lines.append(f"Selected: {group}, because the change is unknown. Set CI_BASE to the commit before it.")
        elif path := next((path for path in changes[group] if any(fnmatch(path, each) for each in patterns)), None):
            groups.append(group)
            lines.append(f"Selected: {group}, because {path} changed.")
        else:
            lines.append(f"Left out: {group}, because no changed path matches: {' '.join(patterns)}")
    if "expensive" not in groups:
        parts = {part for path in changes["expensive"] for part in PurePosixPath(path).parts}
        parts |= {area for part in parts for area in OTHER_AREAS.get(part, "").split()}
        areas = sorted(filter(str.isidentifier, {part.removeprefix("test_").removesuffix(".py") for part in parts}))
        groups += [f"expensive:{area}" for area in areas]
        lines.append(
            f"Expensive tests still run in the folders and files with these names: {' '.join(areas) or 'none'}"
        )
    return groups, lines
