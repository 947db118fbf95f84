"""Reviews of access, the removals that they order, and people who have left."""

from typing import Literal

import msgspec

from auditor.model.place import At
from auditor.model.record import Fact, Record, Remark

REVIEW_KINDS = frozenset({"access_review", "access_removal", "leaver"})
"""Fact types that exist only if reviews or leavers are configured."""
REVIEWS = "organization/access-review"
"""Path that contains all reviews."""


class Decision(Record, frozen=True, kw_only=True):
    """What a reviewer decided about one entry of the access list."""

    name: str
    """Name of the person, or of the account."""
    decision: Literal["keep", "remove", ""]
    """Empty if the reviewer has not decided."""
    by: str
    """Name of the reviewer."""
    services: list[str] = []
    """Repositories to which a removal is limited. Empty for all."""
    reason: str = ""
    """Reason that the reviewer gave."""
    at: At


class AccessReview(Fact, frozen=True, kw_only=True):
    """A file in the folder `access-reviews`.

    ID: `organization/access-review/FILE`. If reviews are required and there is no file, `organization/access-review`.
    """

    file: str
    """Path of the file, relative to `auditor.yaml`. Empty if there is no file."""
    state: Literal["complete", "incomplete", "not accepted"] | None
    """`incomplete`: a decision or the date is missing, or a reviewer is not accepted; `not accepted`: the file is
    invalid, or does not match a stored run. `null` if the reviewed run, its writers or the leavers could not be read."""
    run: int = 0
    """Number of the reviewed run. 0 if the file is invalid."""
    access_sha256: str = ""
    """SHA-256 of the reviewed list, according to the file."""
    reviewed_on: str = ""
    """Date of the review (YYYY-MM-DD). Empty if the review is a draft."""
    age_days: int = 0
    """Days since the review. They count from the 30th day after the reviewed run if the review is later than that."""
    problems: list[Remark] = []
    """Reasons why the review is not complete."""
    decisions: list[Decision] = []
    """Decisions, in the order of the file."""
    unknown_reviewers: list[str] | msgspec.UnsetType = msgspec.UNSET
    """Values of `by` that are neither in the reviewed list nor in `scope.people`. Missing if there is none."""


class HeldAccount(Record, frozen=True, kw_only=True):
    """An account or key of a person, with the services that it can or could change."""

    account: str
    """ID of the `access_account`."""
    number: int = 0
    """Numeric ID on GitHub. 0 if there is none, or if it was not read."""
    services: list[str]
    """Repositories, sorted. For a leaver, only those for which no run has proven the removal yet."""


class AccessRemoval(Fact, frozen=True, kw_only=True):
    """A removal that a review ordered. It ends with a later complete review that does not order it again.

    ID: `organization/access-removal/FILE/NAME`.
    """

    review: str
    """ID of the `access_review`."""
    name: str
    """Name of the person, or of the account."""
    ordered_on: str
    """Date of the review (YYYY-MM-DD)."""
    age_days: int
    """Days since this date."""
    services: list[str] = []
    """Repositories to which the removal is limited. Empty for all."""
    accounts: list[HeldAccount]
    """Access to remove, as the reviewed run recorded it."""
    remaining: list[Remark] = []
    """Permissions that still exist."""
    complete: bool | None = True
    """`true` if all lists that can contain these permissions were read, otherwise `null`."""
    gone_at: str = ""
    """Time of the first run since which the removal is proven (RFC 3339). Empty if it is not proven."""


class SecretAccess(Record, frozen=True, kw_only=True):
    """The last time when a person could read secrets of a service."""

    service: str
    """Repository."""
    level: Literal["repository", "environment"]
    """`repository`: the secrets of the repository and organization; `environment`: those of its environments."""
    last_seen: str
    """Time of the last run in which the person could read them (RFC 3339)."""
    gone_at: str = ""
    """Time of the first later run that proves the end of this access. Empty if there is none."""


class Leaver(Fact, frozen=True, kw_only=True):
    """A person in `scope.leavers` or `scope.leavers_file` whose last day has passed.

    ID: `organization/leaver/NAME` in lower case.
    """

    name: str
    """Name as it is configured."""
    left_on: str
    """Last day of the person (YYYY-MM-DD)."""
    names: list[str] = []
    """Names, logins and addresses under which the person was searched, in lower case."""
    accounts: list[HeldAccount] = []
    """Accounts and keys that the person had in this run or in a stored one."""
    secret_access: list[SecretAccess] = []
    """Secrets that the person could read."""
    searched: bool = False
    """Whether all stored runs were searched."""
    remaining: list[Remark] = []
    """Permissions that still exist."""
    secrets: list[Remark] = []
    """Production secrets that the person could read, and that were not changed since."""
    complete: bool | None = True
    """`true` if an account of the person is known, and all lists that can contain it were read, otherwise `null`."""
    last_seen: str = ""
    """Time of the last run in which the person had a permission (RFC 3339). Empty if there is none."""
    gone_at: str = ""
    """Time of the first run since which all permissions are proven to be gone. Empty if this is not proven."""
