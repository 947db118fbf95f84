"""Find the actions and scripts that a job runs by their path: in its repository, or in another one that it checks out."""

from __future__ import annotations

import posixpath
from collections.abc import Callable

from msgspec import Struct

from auditor.analysis.steps.files.workspace import Workspace
from auditor.collectors.github_actions.calls.other_repositories import OtherRepositories
from auditor.collectors.github_actions.parsing.workflow import Action, Revision
from auditor.readers.shell.state import Script
from auditor.readers.text.files import Unreadable

_SCRIPTS = (".sh", ".bash", ".mk", "akefile")
_ACTIONS_FOLDER = "/actions"
"""The folder into which the runner downloads actions."""
UNKNOWN_REVISION = Revision("", "")
"""A repository or version that the files do not show."""


class JobFiles(Struct, kw_only=True):
    """The file system of one job."""

    workspace: Workspace
    find_own_action: Callable[[str], Action | None]
    """Returns an action of the job's repository by its folder, None if it cannot be read."""
    others: OtherRepositories
    _folders: dict[str, Revision | None] = {}
    """Absolute path -> the repository in it. None for the job's own repository."""

    def clear(self) -> None:
        """Remove all checkouts and actions."""
        self._folders = {}

    def add_checkout(self, folder: str, revision: Revision | None) -> None:
        """Record that a folder of the workspace contains a repository. None: the job's own."""
        self._folders[self._absolute(folder)] = revision

    def add_action(self, action: Action) -> str:
        """Record the files of an action that starts, and return its folder, which is `github.action_path`."""
        root = self.workspace.mount if action.origin is None else f"{_ACTIONS_FOLDER}/{action.origin.repository}"
        if action.origin is not None:
            self._folders[root] = action.origin
        return posixpath.dirname(f"{root}/{action.path}")

    def find_action(self, folder: str) -> Action | None:
        """Return the action in a folder of the workspace, None if it cannot be read."""
        return self.read_action(*self._locate(folder))

    def read_action(self, revision: Revision | None, folder: str) -> Action | None:
        """Return the action in a folder of a repository, None if it cannot be read."""
        if revision is None:
            return self.find_own_action(folder)
        try:
            return self.others.action(revision, folder) if revision != UNKNOWN_REVISION else None
        except Unreadable:
            return None

    def find_script(self, name: str) -> Script | None:
        """Return a shell script or Makefile, None if there is none. Raises Unreadable."""
        revision, path = self._locate(name)
        if revision is None:
            return self.workspace.script(path)
        if revision == UNKNOWN_REVISION:
            return None
        may_be_script = path.endswith(_SCRIPTS) or name.startswith(f"{_ACTIONS_FOLDER}/")  # saves requests
        return self.others.script(revision, path) if may_be_script and "$" not in path else None

    def find_own_path(self, name: str) -> str | None:
        """Return the path of a file in the job's repository, None if it belongs to another repository."""
        revision, path = self._locate(name)
        return path if revision is None else None

    def _locate(self, name: str) -> tuple[Revision | None, str]:
        """Return the innermost repository that contains a path, and the path in it."""
        path = self._absolute(name)
        folders = [folder for folder in self._folders if f"{path}/".startswith(f"{folder}/")]
        if not folders:
            return None, name
        folder = max(folders, key=len)
        return self._folders[folder], path[len(folder) + 1 :] or "."

    def _absolute(self, name: str) -> str:
        return posixpath.normpath(name if name.startswith("/") else f"{self.workspace.mount}/{name}")
