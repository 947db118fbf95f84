"""Build hook that records the commit in wheels and source archives. An editable installation reads it from Git."""

import os
import runpy
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface


class CommitHook(BuildHookInterface):
    """Adds the file `auditor.version.COMMIT_FILE`, without changing the source folder."""

    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        self._folder = tempfile.TemporaryDirectory()
        sys.path.insert(0, self.root)
        try:
            module = runpy.run_path(str(Path(self.root, "auditor/version.py")))
        finally:
            sys.path.remove(self.root)
        name = module["COMMIT_FILE"]
        if version == "editable" or Path(self.root, name).exists():  # a source archive already contains the file
            return
        commit = module["find_commit"](self.root)
        if commit and _has_uncommitted_changes(Path(self.root)):
            commit += ".dirty"
        if commit := commit or module["format_commit"](os.environ.get("AUDITOR_BUILD_COMMIT", "")):
            file = Path(self._folder.name, "commit")
            file.write_text(f"{commit}\n", encoding="utf-8")
            build_data["force_include"][str(file)] = name

    def finalize(self, version: str, build_data: dict[str, Any], artifact_path: str) -> None:
        self._folder.cleanup()


def _has_uncommitted_changes(root: Path) -> bool:
    """Return whether packaged files differ from the commit. Return False if Git cannot compare them."""
    git = ["git", "--no-optional-locks", "--git-dir=.git", "--work-tree=."]  # never a repository around `root`
    command = [*git, "status", "--porcelain", "--", "auditor", "policies", "fixtures/demo", "pyproject.toml"]
    try:
        return bool(subprocess.run(command, cwd=root, capture_output=True, check=True).stdout)
    except OSError, subprocess.CalledProcessError:
        return False
