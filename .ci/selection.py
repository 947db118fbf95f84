"""Select the groups of `.ci/run` for a change."""

from __future__ import annotations

import os
import subprocess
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
    "auditor/readers/oci/* auditor/reports/* auditor/runs/* tests/reports/* tests/test_real.py",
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


def git(folder: Path, *arguments: str) -> str:
    """Return the output of Git, or an empty text if it fails."""
    done = subprocess.run(["git", *arguments], cwd=folder, capture_output=True, text=True, check=False)
    return "" if done.returncode else done.stdout.strip()


def find_changes(folder: Path) -> list[str]:
    """Return the paths that all commits since the base change. An empty list means that the change is unknown.

    The base is CI_BASE, `origin/main` or `main`. If it already contains HEAD, as in a new clone, the change is unknown.
    """
    for base in [os.environ["CI_BASE"]] if os.environ.get("CI_BASE") else ["origin/main", "main"]:
        if start := git(folder, "merge-base", base, "HEAD"):
            changed = git(folder, "diff", "--name-only", "--no-renames", "-z", start, "HEAD")
            return [path for path in changed.split("\0") if path]
    return []


def select(changes: list[str]) -> tuple[list[str], list[str]]:
    """Return the groups for the changed paths, and the lines that explain the selection."""
    if not changes:
        return list(GROUPS), ["Running all groups, because the change is unknown. Set CI_BASE to the commit before it."]
    groups, lines = list(ALWAYS), []
    for group, own in PATHS.items():
        patterns = f"{own} {SHARED_PATHS}".split()
        if path := next((path for path in changes if any(fnmatch(path, pattern) for pattern in patterns)), None):
            groups.append(group)
            lines.append(f"Selected: {group}, because {path} changed.")
        else:
            lines.append(f"Left out: {group}, because no changed path matches: {' '.join(patterns)}")
    if "expensive" not in groups:
        parts = {part for path in changes for part in PurePosixPath(path).parts}
        parts |= {area for part in parts for area in OTHER_AREAS.get(part, "").split()}
        areas = sorted(filter(str.isidentifier, {part.removeprefix("test_").removesuffix(".py") for part in parts}))
        groups += [f"expensive:{area}" for area in areas]
        lines.append(
            f"Expensive tests still run in the folders and files with these names: {' '.join(areas) or 'none'}"
        )
    return groups, lines
