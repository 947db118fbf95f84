"""Who can change production: the record in a report, and the document of `auditor access`."""

from typing import Literal

from auditor.model.facts.access import AccessAccount, AccountGroup, AccountType, Permission, ServiceAccess
from auditor.model.record import Record


class AccessRecord(Record, frozen=True, kw_only=True):
    """The facts about access that a report keeps."""

    accounts: dict[str, AccessAccount] = {}
    """Accounts, by their IDs."""
    groups: dict[str, AccountGroup] = {}
    """Groups of accounts, by their IDs."""
    services: dict[str, ServiceAccess] = {}
    """Permissions, by repository."""


class AccessEntry(Record, frozen=True, kw_only=True):
    """A person, machine account, App or deploy key that can change production."""

    name: str
    """Name of the person, or of the account."""
    type: AccountType
    """Who or what this is."""
    accounts: list[str]
    """IDs of the accounts."""
    holders: list[str] = []
    """For a machine account, App or deploy key, the people who can use it."""
    two_factor: Literal["on", "off", "unknown", ""] = ""
    """Whether all accounts on GitHub have a second factor. Empty if there is no such account."""


class AccessChange(Record, frozen=True, kw_only=True):
    """A permission that appeared or disappeared between stored runs."""

    name: str
    """Name of the person, or of the account."""
    account: str
    """ID of the account."""
    change: Literal["gained", "lost", "temporary", "unknown"]
    """`temporary`: gained and lost again; `unknown`: the list that contained the account can no longer be read."""
    permissions: list[Permission | Literal["alone"]]
    """What the account can or could do."""
    services: list[str]
    """Repositories for which it can or could do so."""
    first_seen: str = ""
    """Time of the first run with the permission (RFC 3339). Empty if the account had it from the start."""
    last_seen: str = ""
    """Time of the last run with the permission. Empty if the account still has it."""
    gone_in: int = 0
    """Number of the first run that proves the removal. 0 if there is none."""
    type: AccountType = "person"
    """Who or what uses the account."""
    still_holds: list[str] = []
    """After a removal, the IDs of the deploy keys, Apps and machine accounts that the person holds in the latest run."""


class AccessList(Record, frozen=True, kw_only=True):
    """Everyone who can change production."""

    schema_version: str = "1"
    """Version of this format."""
    organization: str
    """Name of the organization."""
    as_of: str
    """Time of the audit (RFC 3339)."""
    entries: list[AccessEntry] = []
    """One entry for each person, machine account, App and deploy key."""
    changes: list[AccessChange] = []
    """Changes in the requested period."""
    incomplete: list[str] = []
    """Reasons why the list can be incomplete."""
