"""Configuration and previous runs of the audit itself."""

from msgspec import UNSET, UnsetType

from auditor.model.place import At
from auditor.model.record import Fact, Record

CONFIRMATIONS = "organization/confirmation/"
"""Start of the ID of a confirmation, before the ID of its question."""


class Signer(Fact, frozen=True, kw_only=True):
    """A trusted signer in `scope.signers`: a key or a keyless identity.

    ID: `organization/signer/NAME`.
    """

    name: str
    """Name of the signer."""
    fingerprint: str | None = ""
    """SHA-256 fingerprint (hexadecimal) of the public key in DER format. Empty for a keyless identity."""
    issuer: str = ""
    """Issuer of a keyless identity."""
    identity: str = ""
    """Keyless identity as configured."""
    identities: list[str] = []
    """All identities that match `identity`, if it is a regular expression with a limited number of matches."""


class Confirmed(Record, frozen=True, kw_only=True):
    """The question of a confirmation."""

    question: str
    """ID of the question, as the confirmation names it."""
    fingerprint: str
    """Fingerprint in the confirmation."""
    current_fingerprint: str = ""
    """Fingerprint of the question. Empty if it does not exist, or cannot be confirmed."""
    max_days: int
    """Number of days that the confirmation can last."""
    similar: str = ""
    """ID of the most similar question, if this one does not exist. Empty if there is none."""
    needs_administrator: bool | UnsetType = UNSET
    """`true` if only an administrator's audit can renew it, because the rule can have declared bypass actors."""


class Waiver(Fact, frozen=True, kw_only=True):
    """A waiver or a confirmation in `auditor.yaml`. Both are evaluated after all other controls.

    ID: `organization/waiver/CONTROL:SUBJECT`. If the waiver has authors, ` by AUTHORS` follows, and for approvers
    ` approved by APPROVERS`. A confirmation has the ID `organization/confirmation/QUESTION`.
    """

    control: str
    """ID of the control. Empty for a confirmation."""
    subjects: list[str]
    """Resources that the waiver names, or globs. Empty if it has only authors or approvers."""
    authors: list[str] = []
    """Accounts whose changes are covered. A change is covered only if all its contributors are listed. Empty if the
    waiver is not limited to certain authors."""
    approvers: list[str] | UnsetType = UNSET
    """Programs of which one must have approved the merged version of a change. Missing if the waiver names none."""
    reason: str
    """Why the findings are accepted."""
    requested_by: str
    """Person who requested the waiver."""
    approved_by: str
    """Person who approved the waiver."""
    expires: str
    """Expiry date (YYYY-MM-DD)."""
    state: str
    """`in force`, `expires soon`, `expired`, `matches nothing`, `approved by its requester`, `names a leaver`,
    `names an unknown person`, `incomplete`, `too long` or `not judged`. The last one means that the waiver may match
    results that are unknown, or a control that was not evaluated. A waiver is `for the register` if it names only changes
    without a result, such as those before the audit period.
    A confirmation can also be `lapsed`, `contradicted`, `duplicate` or `not confirmable`."""
    matched: list[str] | None
    """Resources that the waiver covers. `null` if its `state` is `not judged`. Empty for a confirmation."""
    confirms: Confirmed | UnsetType = UNSET
    """What a confirmation is about. Missing for a waiver."""


class Schedule(Fact, frozen=True, kw_only=True):
    """The previous run of a scheduled audit. Available only if `store.every` is set in `auditor.yaml`.

    ID: `organization/schedule`.
    """

    every: int
    """Seconds between two runs: the longer one of the intervals that are configured now and were configured for the
    previous run. 0 if none was configured then."""
    number: int
    """Number of the previous run."""
    ran_at: str
    """Time of the previous run (RFC 3339)."""
    missed: int | None
    """Number of runs that were due since then and did not take place. `null` if the previous run is dated later than
    this one."""
    broken: bool
    """Whether the previous run could not evaluate the controls (exit code 2)."""
    broken_at: At
    """Location of the exit code."""
    lost: int
    """Number of results that became unknown, or were missing, in the previous run."""
    lost_at: At
    """Location of this number."""
