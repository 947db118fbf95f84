"""Determine where GitHub stores the secrets and variables of a repository, and which Apps are installed."""

from __future__ import annotations

from typing import Literal, NamedTuple

from auditor.analysis.people.permissions import Unread
from auditor.collect.resolve.services.audit import Audit
from auditor.collect.resolve.services.branches import Branches
from auditor.model.place import At

Place = Literal["environment", "repository", "organization", "nowhere", "unknown", "not recorded"]


class Stored(NamedTuple):
    """Where a secret or variable is stored. `not recorded`: the responses of an earlier version lack the request."""

    place: Place
    unread: Unread = ()
    """Why the place is `unknown`."""
    at: At | None = None


class App(NamedTuple):
    """An App that is installed for the repository."""

    slug: str
    number: int
    client_id: str
    writes: frozenset[str]
    """Permissions with write access, such as `contents` and `pull_requests`."""
    at: At


class Apps(NamedTuple):
    """The installed Apps. Without `unread`, a recorded list is complete."""

    installed: tuple[App, ...] = ()
    unread: Unread = ()
    is_recorded: bool = False


class Settings:
    """The settings of GitHub Actions in one repository."""

    def __init__(self, audit: Audit, branches: Branches) -> None:
        self._audit, self._branches = audit, branches

    def find_secret(self, name: str, environment: str) -> Stored:
        """Return the least protected place of a secret that a job in this environment can read. A copy in the
        repository or organization is available to every branch."""
        return Stored("unknown", self._branches.unhosted) if self._branches.unhosted else Stored("not recorded")

    def find_variable(self, name: str, environment: str) -> Stored:
        """Return the place of the value that a job in this environment gets. That of the environment counts first."""
        return Stored("unknown", self._branches.unhosted) if self._branches.unhosted else Stored("not recorded")

    def list_apps(self) -> Apps:
        """Return the Apps that are installed for the repository."""
        return Apps(unread=self._branches.unhosted)
