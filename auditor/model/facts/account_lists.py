"""Lists on GitHub that complete the list of who can change production. The number of people does not depend on them,
and a list that cannot be read does not affect the exit code."""

from auditor.model.facts.settings import Installation
from auditor.model.place import At
from auditor.model.record import Fact, Record

ORGANIZATION_LISTS = ("organization_accounts", "second_factors", "writing_apps")
LIST_KINDS = (*ORGANIZATION_LISTS, "writing_keys", "invitations")


class OrganizationAccounts(Fact, frozen=True, kw_only=True):
    """The members and outside collaborators of an organization.

    ID: `organization/accounts/OWNER` in lower case.
    """

    numbers: dict[str, int]
    """Login in lower case -> numeric ID."""


class SecondFactors(Fact, frozen=True, kw_only=True):
    """Which accounts of an organization use two-factor authentication.

    ID: `organization/accounts/OWNER` in lower case.
    """

    required: bool
    """Whether the organization is known to require it."""
    disabled: int = 0
    """Number of members and outside collaborators without it."""
    logins: list[str] = []
    """Their logins in lower case. Comparisons of reports omit this field."""


class WritingApps(Fact, frozen=True, kw_only=True):
    """The GitHub Apps of an organization that can write contents or change settings.

    ID: `organization/accounts/OWNER` in lower case.
    """

    apps: list[Installation]
    """The installations, except suspended ones."""


class WritingKey(Record, frozen=True, kw_only=True):
    """A deploy key with write access."""

    title: str
    """Title of the key."""
    added_by: str
    """Login of the person who added the key. Empty if GitHub does not name one."""
    last_used: str = ""
    """Date of the last use. Empty if GitHub shows none."""
    at: At


class WritingKeys(Fact, frozen=True, kw_only=True):
    """The deploy keys with write access to a repository on a path to production.

    ID: `REPOSITORY#access`.
    """

    keys: list[WritingKey]
    """The enabled keys."""


class Invitations(Fact, frozen=True, kw_only=True):
    """The open invitations to a repository on a path to production.

    ID: `REPOSITORY#access`.
    """

    writers: list[str]
    """Logins that are invited with a role other than `read` and `triage`."""
    administrators: list[str] = []
    """Logins that are invited with the role `admin`."""


def accounts_id(repository: str) -> str:
    """Return the ID of the facts in ORGANIZATION_LISTS for the owner of a repository."""
    return f"organization/accounts/{repository.partition('/')[0].lower()}"
