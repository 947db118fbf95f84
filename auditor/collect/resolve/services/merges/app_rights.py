"""Determine what Apps can do with the pull requests of a repository, from the catalog and from its merged changes."""

from collections.abc import Iterable

from auditor.analysis.people.permissions import Right
from auditor.analysis.tools.loading import load_tool
from auditor.collect.resolve.services.settings import Apps
from auditor.model.accounts import APP_SUFFIX
from auditor.model.facts.hosting import Change

WORKFLOWS_APP = "github-actions"
_NEEDS: dict[Right, str] = {"push": "contents", "approve": "pull_requests", "merge": "contents"}


def to_slug(login: str) -> str:
    """Return the name of the App with this login."""
    return login.lower().removesuffix(APP_SUFFIX)


def list_app_actions(slug: str) -> list[Right]:
    """Return what an App can do with the pull requests of other people, according to the catalog."""
    return [right for right in _NEEDS if slug in load_tool("apps").words(f"apps of {right}")]


def is_public_app(slug: str) -> bool:
    """Return whether only the maker of an App has its key."""
    return bool(list_app_actions(slug)) or slug in load_tool("apps").words("apps")


def _excludes_requester(slug: str) -> bool:
    return slug in load_tool("apps").words("agents of github")


class AppRights:
    """The Apps of one repository. `merges`: its merged pull requests, oldest first."""

    def __init__(self, apps: Apps, merges: Iterable[Change]) -> None:
        self.installed = {app.slug: app for app in apps.installed}
        self._is_complete = apps.is_recorded and not apps.unread
        self.used: dict[str, dict[Right, Change]] = {}
        """App -> right -> the latest change for which the App used it."""
        self.approved: dict[str, list[Change]] = {}
        """App -> the changes that it approved."""
        for change in merges:
            for slug in _list_slugs(change.agents or ()):
                if change.unknown_requester or not _excludes_requester(slug):
                    self._note(slug, "push", change)
            for slug in _list_slugs(change.program_approvers or ()):
                if slug != WORKFLOWS_APP:  # `Branch.workflows_approve` counts it, from today's setting
                    self._note(slug, "approve", change)
                    self.approved.setdefault(slug, []).append(change)

    def _note(self, slug: str, right: Right, change: Change) -> None:
        if not self.has_lost(slug, right):
            self.used.setdefault(slug, {})[right] = change

    def has_lost(self, slug: str, right: Right) -> bool:
        """Return whether an App is known to lack a right today. One that is neither installed nor in the catalog can
        be a part of GitHub."""
        if app := self.installed.get(slug):
            return _NEEDS[right] not in app.writes
        return self._is_complete and is_public_app(slug) and not _excludes_requester(slug)

    def list_rights(self) -> dict[str, list[Right]]:
        """Return the rights of each App that has any."""
        found = {}
        for slug in dict.fromkeys((*self.installed, *sorted(self.used))):
            listed = list_app_actions(slug) if slug in self.installed and not _excludes_requester(slug) else ()
            known = {*listed, *self.used.get(slug, ())}
            if rights := [right for right in _NEEDS if right in known and not self.has_lost(slug, right)]:
                found[slug] = rights
        return found


def _list_slugs(logins: Iterable[str]) -> list[str]:
    return [to_slug(login) for login in logins if login.endswith(APP_SUFFIX)]
