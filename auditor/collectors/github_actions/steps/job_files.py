"""Find the actions and scripts that a job runs by their path: in its repository, or in another one that it checks out."""

import posixpath
from collections.abc import Callable

from msgspec import Struct

from auditor.analysis.steps.files.workspace import Workspace
from auditor.collectors.github_actions.calls.other_repositories import OtherRepositories
from auditor.collectors.github_actions.parsing.workflow import Action, Revision, Step, local_path, split_reference
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.readers.shell.state import Script
from auditor.readers.text.files import Unreadable

_SCRIPTS = (".sh", ".bash", ".mk", "akefile")
_ACTIONS_FOLDER = "/actions"
"""The folder into which the runner downloads actions."""
UNKNOWN_REVISION = Revision("", "")
"""A repository or version that the files do not show."""


def names_other_repository(checkout: Step, lookup: Lookup) -> bool:
    """Return whether a step with `actions/checkout` may select another repository than that of the run."""
    if "repository" not in checkout.inputs:
        return False
    name = lookup.fill(checkout.inputs["repository"].text).strip().lower()
    return name not in {"", "${{ github.repository }}", lookup.run.repository.lower()}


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

    def list_action_steps(self, step: Step) -> tuple[Step, ...]:
        """Return the steps of the composite action that a step uses, if a checkout of the audit contains it."""
        reference, action = step.uses.text if step.uses is not None else "", None
        if folder := local_path(reference):
            action = self.find_own_action(folder)
        elif (parts := split_reference(reference)) and self.others.is_checked_out(parts[0]):
            action = self.read_action(*parts)
        return action.steps if action is not None else ()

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
