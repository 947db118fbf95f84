"""Read the members of an organization, and detect lists of people that GitHub has shortened.

GitHub omits the people that a token cannot see, and still returns status 200. A list is therefore complete only if the
token can read the members of the organization, and if no other response contradicts it.

A list of collaborators is incomplete if it has no administrator, lacks an owner of the organization or a member of a
team with write access, or has more than 10,000 writers. Its people can still prove a finding, but not a pass.
"""

import contextlib
from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Any

from auditor.collectors.github.accounts.collaborators import ADMIN, MAINTAIN, WRITE, Collaborators
from auditor.collectors.github.api import encode_path
from auditor.collectors.github.credentials.granting import MEMBERS
from auditor.collectors.github.repository import GithubRepository
from auditor.readers.http.errors import RequestError
from auditor.readers.text.json_locations import ResponseDocument

_HIDDEN = "GitHub does not show this token all members of the organization."
_REFUSALS = frozenset({401, 403, 404})
_WRITE_ROLES = frozenset({WRITE, "write", MAINTAIN, ADMIN})


@dataclass(frozen=True)
class Members:
    """The teams and members of the owner of a repository. Each list is requested once for all repositories."""

    repository: GithubRepository

    @property
    def owner(self) -> str:
        return self.repository.name.partition("/")[0]

    def teams(self) -> list[dict[str, Any]]:
        """Return the teams of the organization. Raises RequestError."""
        pages = self.repository.api.shared_pages(f"/orgs/{self.owner}/teams", needs=MEMBERS)
        return [team for page in pages for team in page.value]

    def members(self, team: str) -> list[str]:
        """Return the logins of a team's members. Raises RequestError."""
        return _list_logins(self.member_pages(team))

    def member_pages(self, team: str) -> list[ResponseDocument]:
        """Return the list of a team's members, including those of its child teams. Raises RequestError."""
        return self.repository.api.shared_pages(f"/orgs/{self.owner}/teams/{encode_path(team)}/members", needs=MEMBERS)

    def owner_pages(self) -> list[ResponseDocument]:
        """Return the list of the organization's owners. Raises RequestError."""
        return self.repository.api.shared_pages(f"/orgs/{self.owner}/members", needs=MEMBERS, role="admin")

    def find_refusal(self) -> RequestError | None:
        """Return the error if the token has no permission to read the teams of the organization."""
        try:
            self.teams()
        except RequestError as error:
            return error if error.status in _REFUSALS else None
        return None

    def explain_hidden(self) -> RequestError | None:
        """Return why lists of the organization's members may be incomplete. Every organization has an owner."""
        for check in (self.teams, self._require_owners):
            try:
                check()
            except RequestError as error:
                if error.status in _REFUSALS:
                    return RequestError(
                        _HIDDEN,
                        error.hint,
                        message=error.message,
                        source=error.source,
                        permission=error.permission,
                        role=error.role,
                        host=error.host,
                    )
                if not error.unrecorded:
                    return error
        return None

    def _require_owners(self) -> None:
        """Raise RequestError if the list of owners is empty or cannot be read."""
        first = self.owner_pages()[0]
        if not first.value:
            raise self._build_error(_HIDDEN, first.source)

    def collaborators(self) -> Collaborators:
        """Return the collaborators of the repository, with an error if GitHub may have omitted some. Raises
        RequestError."""
        listed = self.repository.collaborators
        if listed.administrators_error or not (error := self._explain_omitted(listed)):
            return listed
        return replace(listed, error=listed.error or error, administrators_error=error)

    def _explain_omitted(self, listed: Collaborators) -> RequestError | None:
        if not self.repository.is_personal:
            if error := self.explain_hidden():
                return error
            if not self.repository.api.can_read_members:
                return self._build_error(_HIDDEN, listed.at.source)
        missing = next(self._list_missing(listed), "")
        reason = f"GitHub's list of collaborators is incomplete: it lacks {missing}."
        return self._build_error(reason, listed.at.source) if missing else None

    def _list_missing(self, listed: Collaborators) -> Iterator[str]:
        """Yield descriptions of the people who have write access, but are not in the list."""
        administrators, writers = (
            {login.lower() for login in listed.with_permission(permission).values()} for permission in (ADMIN, WRITE)
        )
        if not administrators:
            yield "the administrators"
        if self.repository.is_personal:
            return
        with contextlib.suppress(RequestError):
            if not administrators.issuperset(map(str.lower, _list_logins(self.owner_pages()))):
                yield "owners of the organization"
        for slug in () if listed.error else self._list_writing_teams():
            with contextlib.suppress(RequestError):  # the team has its own gap
                if not writers.issuperset(map(str.lower, self.members(slug))):
                    yield "members of a team with write access"

    def _list_writing_teams(self) -> list[str]:
        """Return the teams with write access. To save requests, only if they are also read as possible code owners."""
        teams = self.repository.teams if self.repository.may_have_code_owners else []
        return [] if isinstance(teams, RequestError) else [team["slug"].lower() for team in teams if _can_write(team)]

    def _build_error(self, reason: str, source: str) -> RequestError:
        return RequestError(reason, self.repository.api.permission_hint(MEMBERS), source=source)


def _list_logins(pages: list[ResponseDocument]) -> list[str]:
    return [str(user["login"]) for page in pages for user in page.value]


def _can_write(team: dict[str, Any]) -> bool:
    """Return whether a team certainly has write access. For a custom role, only `permissions` shows this."""
    return team.get("permission") in _WRITE_ROLES or (team.get("permissions") or {}).get(WRITE) is True
