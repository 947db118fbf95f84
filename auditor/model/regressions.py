"""How a run with `fail_for: regressions` differs from its starting point. Each run passes this record to the next."""

from typing import Literal

from msgspec import UNSET, UnsetType

from auditor.model.configuration import KnownFailure
from auditor.model.control import Aspect, Key
from auditor.model.history import Seen
from auditor.model.record import Record

Completeness = Literal["complete", "incomplete"]
"""`incomplete`: the run has an outage, an error, no starting point or nothing to evaluate. Later runs are not compared with it."""


class Unread(Record, frozen=True, kw_only=True):
    """Evidence for a result that an earlier run has read, and this run has not."""

    type: Literal["repository", "server", "file"]
    """What was not read."""
    name: str
    """ID of the repository, name of the source for the server, or the reason of the gap for the file."""


class Existing(KnownFailure, frozen=True, kw_only=True):
    """A finding or unknown result of the starting point. It is removed when it is fixed or accepted."""

    state: Literal["fail", "unknown", "unread"] = "fail"
    """`unread` comes from a run of format 1: the result passed or was waived until a weaker token made it unknown."""
    unread: list[Unread] | UnsetType = UNSET
    """The entry is kept as it is until this evidence is read again. Missing if there is none."""


class Regression(Record, frozen=True, kw_only=True):
    """A finding or unknown result that is new or worse."""

    control: str
    """ID of the control."""
    aspect: Aspect
    """Evidence that was evaluated."""
    subject: str
    """ID of the resource."""
    since: str
    """Date of the run that found it (YYYY-MM-DD)."""
    questions: list[str] = []
    """IDs of the new open questions, if only they make the result a regression."""
    hidden: bool = False
    """Whether this run could not read the evidence of the regression."""
    unread: list[Unread] | UnsetType = UNSET
    """The regression fails each run until this evidence is read again, even without a result. Missing if there is none."""

    @property
    def key(self) -> Key:
        """Return what identifies the result in every report: control, aspect and resource."""
        return self.control, self.aspect, self.subject


class Regressions(Record, frozen=True, kw_only=True):
    """The results that can fail a run with `fail_for: regressions`, and those that cannot."""

    start: Seen | None
    """The starting point: the first complete run with this setting that a person started. null if there is none.
    Each problem then fails the run."""
    run: Completeness
    """Whether later runs are compared with this one."""
    results: list[Regression] = []
    """The regressions, also those of advised and less severe controls. Only they can give the exit code 1."""
    existing: list[Existing] = []
    """What remains of the starting point, and what another version or other rules have shown for the first time."""
    taken_from: int | UnsetType = UNSET
    """Number of the run whose starting point this run took over from another job or account. Missing otherwise."""
    replaces: int | UnsetType = UNSET
    """If this run begins another starting point, the number of the last run with the former one, which was pruned.
    Missing otherwise."""
