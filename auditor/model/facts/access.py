"""Who can change production. These facts are derived from the same permissions as the number of people."""

import hashlib
from collections.abc import Sequence
from typing import Literal

from msgspec import UNSET, UnsetType

from auditor.model.place import At
from auditor.model.record import Fact, Record

Permission = Literal[
    "write", "merge", "code owner", "bypass rules", "start", "approve", "skip a gate", "change directly", "change the rules"
]  # fmt: skip
TwoFactor = Literal["on", "off", "unknown", ""]
GrantState = Literal["granted", "possible", "invited"]
AccountType = Literal["person", "machine", "app", "deploy key", "group"]
MAX_UNREAD = 10
"""Maximum number of entries in `service_access.unread`."""


class AccessAccount(Fact, frozen=True, kw_only=True):
    """An account that has a permission for a service.

    ID: `SYSTEM:NAME` in lower case, such as `github:ana` or `key:my-org/pay/ci`.
    """

    name: str
    """Name of the account in its system."""
    system: str
    """Such as `github`, `gocdnext`, `cluster` or `key`. `person`: a person in `scope.people` who has only shared accounts."""
    type: AccountType = "person"
    """Who or what uses the account. `group`: a group whose members no source lists."""
    number: int = 0
    """Numeric ID on GitHub, which stays the same if the login changes. 0 if there is none, or if it was not read."""
    holders: list[str] = []
    """Names of the people who can use the account. Empty if no person is known to hold it."""
    two_factor: TwoFactor = ""
    """Whether the account has a second factor on GitHub. Empty for other systems, and for Apps."""
    last_used: str = ""
    """For a deploy key, the date of its last use. Empty if GitHub shows none."""
    owns: list[str] | UnsetType = UNSET
    """Organizations on GitHub that it is an owner of, in lower case. Missing if there are none, or if not all owners
    were read."""


class AccountGroup(Fact, frozen=True, kw_only=True):
    """A distinct set of accounts. Services with the same accounts share one group.

    ID: a hash of the accounts and of `incomplete`.
    """

    accounts: list[str]
    """IDs of the accounts that are known to be members, sorted."""
    incomplete: str = ""
    """Reason why the group can have more members. Empty if it is complete."""


class Grant(Record, frozen=True, kw_only=True):
    """A permission of a group."""

    permission: Permission
    """What the members can do."""
    group: str
    """ID of the `account_group`."""
    name: str
    """Description of one member, such as "a member of `my-org/sre`"."""
    state: GrantState = "granted"
    """`possible`: it depends on evidence that was not read; `invited`: the invitation was not accepted yet."""
    through: str = ""
    """ID of the machine account, App or deploy key as which the members can act, because a workflow has its key. Empty
    if they use their own accounts."""
    at: At
    """Location of the line or setting that grants the permission."""


class ServiceAccess(Fact, frozen=True, kw_only=True):
    """Who can change one service.

    ID: `REPOSITORY`.
    """

    grants: list[Grant] = []
    """All permissions."""
    alone: str = ""
    """ID of the group of accounts that are proven to change production without another person. Empty if there is none."""
    possibly_alone: str = ""
    """ID of the group of further accounts that can do so if unread evidence permits it. Empty if there is none."""
    unread: list[str] = []
    """Lists and systems that were not read. A missing account then proves nothing."""
    unread_systems: list[str] = []
    """Systems whose accounts can be missing because of `unread`: values of `access_account.system`, or `app` for the
    Apps on GitHub. The accounts of all other systems are complete."""
    listed_systems: list[str] = []
    """Those of `unread_systems` in which only bypass lists are unread. A bypass needs write access, so an account
    without a grant has no permission."""


class TwoFactorCoverage(Fact, frozen=True, kw_only=True):
    """Whether the accounts that can change the services of an organization have a second factor. It contains no names,
    because findings are published.

    ID: `organization/accounts/OWNER` in lower case.
    """

    organization: str
    """Name of the organization."""
    without: int
    """Number of such accounts that are known to have no second factor."""
    complete: bool | None = True
    """`true` if all other such accounts have a second factor, `null` if this is unknown."""


def group_id(accounts: Sequence[str], incomplete: str) -> str:
    """Return the ID of an `account_group`."""
    return hashlib.sha256("\n".join([incomplete, *accounts]).encode(errors="replace")).hexdigest()[:16]
