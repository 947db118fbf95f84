"""List the collaborators of a repository with few requests.

The list contains everyone who can read the repository, which is often the whole organization. If it fills a page, only
the accounts with write access are requested.
"""

from collections.abc import Iterable
from dataclasses import dataclass
from itertools import chain
from typing import Any

from auditor.collectors.github.api import Api
from auditor.model.place import At
from auditor.readers.http.errors import RequestError
from auditor.readers.text.json_locations import ResponseDocument

WRITE, MAINTAIN, ADMIN = "push", "maintain", "admin"
"""GitHub's names for the permissions. A custom role has those of its base role."""
MAX_PAGES = 100
_RECORDED_USERS = 500
"""A recording can end after this number of users."""
_PAGE_SIZE = 100
_PERMISSIONS = ("pull", "triage", WRITE, MAINTAIN, ADMIN)
"""Each one includes the previous ones."""
_ROLES = ("read", "triage", "write", "maintain", "admin")
_NEEDS = "Metadata: read"


@dataclass(frozen=True)
class Collaborators:
    """The collaborators that were read. Those without write access can be missing."""

    users: list[dict[str, Any]]
    at: At
    error: RequestError | None = None
    """Why accounts with write access may be missing."""
    administrators_error: RequestError | None = None
    """Why administrators may be missing."""

    def with_permission(self, permission: str) -> dict[str, str]:
        """Return the ID and the login of each user who has at least this permission."""
        rank = _PERMISSIONS.index(permission)
        return {str(user.get("id", user["login"])): str(user["login"]) for user in self.users if _rank(user) >= rank}

    def with_custom_role(self) -> list[dict[str, Any]]:
        """Return the users who have write access through a custom role."""
        writers = (user for user in self.users if _rank(user) >= _PERMISSIONS.index(WRITE))
        return [user for user in writers if user.get("role_name") and user["role_name"] not in _ROLES]


def read(api: Api, path: str, page: str) -> Collaborators:
    """Return the collaborators of the repository at `path`. `page` is the web page with the same data. Raises
    RequestError."""

    def request(**parameters: str) -> Iterable[ResponseDocument]:
        return api.pages(f"{path}/collaborators", needs=_NEEDS, page=page, max_pages=MAX_PAGES, **parameters)

    pages = iter(request())
    first = next(pages)
    if len(first.value) < _PAGE_SIZE:
        users, error = _read_users(chain([first], pages))
        return Collaborators(users, first.at(), error, error)
    writers, error = _read_users(request(permission=WRITE))
    if not writers:  # such as recorded responses without this request
        users, error = _read_users(chain([first], pages))
        return Collaborators(users, first.at(), error, error)
    # GitHub does not document that the filter includes higher roles. An administrator in the list proves it.
    if not error and any(_rank(user) == _PERMISSIONS.index(ADMIN) for user in writers):
        return Collaborators(writers, first.at())
    administrators, administrators_error = _read_users(request(permission=ADMIN))
    error = error or RequestError("GitHub's list of accounts with write access lacks the administrators.")
    return Collaborators([*first.value, *writers, *administrators], first.at(), error, administrators_error)


def _read_users(pages: Iterable[ResponseDocument]) -> tuple[list[dict[str, Any]], RequestError | None]:
    """Return the users on the pages that can be read, and why there may be more."""
    users: list[dict[str, Any]] = []
    try:
        for page in pages:
            users += page.value
    except RequestError as error:
        if len(users) >= MAX_PAGES * _PAGE_SIZE or (error.unrecorded and len(users) == _RECORDED_USERS):
            return users, RequestError(f"Only the first {len(users)} collaborators of the repository were read.")
        return users, error
    return users, None


def _rank(user: dict[str, Any]) -> int:
    """Return the index of a user's highest permission. Raises ValueError if the response shows none."""
    permissions = user.get("permissions") or {}
    ranks = [rank for rank, name in enumerate(_PERMISSIONS) if permissions.get(name) is True]
    if user.get("role_name") in _ROLES:
        ranks.append(_ROLES.index(user["role_name"]))
    return max(ranks, default=0) if permissions else max(ranks)
