"""The results of all runs in a store over time: when each control passed or failed, and when no audit took place.

A run shows the state at one moment. This state is assumed to last until the next run is due, but not longer.
"""

from datetime import date, timedelta
from typing import Literal, get_args

from msgspec import UNSET, UnsetType

from auditor.model.cause import Cause, UpgradeRole
from auditor.model.control import Aspect, Severity, Status
from auditor.model.record import Record

HISTORY_VERSION = "1"
State = Literal[Status, "not asked", "no longer kept", "not observed"]
"""State of a control on one day or in one run. `not asked`: the control did not exist or was not evaluated; `no longer
kept`: there was a run, but the store has removed its contents; `not observed`: there was no run, and the previous one
is too old."""
IN_FORCE: frozenset[State] = frozenset({"pass", "not_applicable"})


Turn = Literal[
    "newly failing", "worse", "newly unknown", "fails otherwise", "no result", "accepted", "fixed", "waived",
    "now known",
]  # fmt: skip
"""Change of a result since the previous run, the most severe first. `no result`: the result did not pass, and no longer
exists. `auditor diff` shows the reason. `accepted`: nothing was fixed, but the finding ended with a change of
`services`, `process` or `tools`."""
CHANGES: tuple[Turn, ...] = get_args(Turn)


class Seen(Record, frozen=True, kw_only=True):
    """A run."""

    run: int
    """Number of the run in the store."""
    as_of: str
    """Time of the audit (RFC 3339)."""


class Days(Record, frozen=True, kw_only=True):
    """Consecutive days with the same state. If there were several runs on a day, the most severe state counts."""

    state: State
    """State on each of these days."""
    first: str
    """First day in UTC (YYYY-MM-DD)."""
    count: int
    """Number of days."""
    confirmed: bool | UnsetType = UNSET
    """`true` if the state is `unknown`, and all unknown results rest on confirmations. Missing otherwise."""

    @property
    def last(self) -> str:
        """Return the last day."""
        return (date.fromisoformat(self.first) + timedelta(days=self.count - 1)).isoformat()


class Waived(Record, frozen=True, kw_only=True):
    """The waiver that covered a result."""

    reason: str
    """Why the finding was accepted."""
    approved_by: str
    """Person who approved the waiver, according to `auditor.yaml`."""
    expires: str
    """Expiry date (YYYY-MM-DD)."""


class Stretch(Record, frozen=True, kw_only=True):
    """Consecutive runs with the same status of a resource. What happened between two runs is unknown."""

    status: Status
    """Status in each of these runs."""
    first: Seen
    """First run with this status."""
    last: Seen
    """Last run with this status so far."""
    before: Status | None = None
    """Status in the run before `first`. null if it did not contain the resource."""
    earlier: Seen | None = None
    """Run before `first`. null if there is none, or if its contents were removed."""
    after: Status | None = None
    """Status in the run after `last`. null if it does not contain the resource."""
    later: Seen | None = None
    """Run after `last`. null if the status has not changed since."""
    found: list[str] = []
    """Messages of the findings and gaps in all these runs."""
    waivers: list[Waived] = []
    """Waivers that covered the result. Several if a waiver was extended or replaced."""
    upgrade: UpgradeRole = UNSET
    """`only`: the status began only because `first` has another version of `auditor`. `possibly`: the version or
    another change began it. Missing otherwise."""
    accepted_bypass: str | UnsetType = UNSET
    """The number of people with its accepted exception, as text. If only the exception remains, the status is `waived`,
    also in runs that rest on a confirmation. Missing if there is no accepted bypass."""
    confirmed: bool | UnsetType = UNSET
    """`true` if the status is `unknown`, and rests on confirmations. Missing otherwise."""


class SubjectHistory(Record, frozen=True, kw_only=True):
    """A resource that did not always pass."""

    aspect: Aspect
    """Evidence that was evaluated."""
    subject: str
    """Current or last ID of the resource."""
    formerly: list[str] = []
    """Former IDs, the oldest first."""
    stretches: list[Stretch]
    """Periods with the same status, the oldest first, including those in which it passed."""


class ControlHistory(Record, frozen=True, kw_only=True):
    """A control in all runs."""

    title: str
    """What is true if the control passes."""
    severity: Severity
    """Current severity."""
    enforced: bool = True
    """Whether findings currently affect the exit code."""
    state: State
    """State in the last run."""
    confirmed: bool | UnsetType = UNSET
    """`true` if this state is `unknown`, and all unknown results rest on confirmations. Missing otherwise."""
    since: str
    """First day since when all runs had this state. Passed and not applicable count as the same state. In this case, it
    is the day of the first run that evaluated a resource."""
    days: list[Days]
    """States over time, the oldest first, without gaps."""
    subjects: list[SubjectHistory] = []
    """Resources that did not always pass."""


class News(Record, frozen=True, kw_only=True):
    """A result that changed in the last run."""

    control: str
    """ID of the control."""
    aspect: Aspect
    """Evidence that was evaluated."""
    subject: str
    """ID of the resource."""
    change: Turn
    """Type of change."""
    before: Status | None = None
    """Status in the previous run. null if there was no such result."""
    after: Status | None = None
    """Status in the last run. null if there is no such result."""
    found: list[str] = []
    """Messages of the findings, or reasons why the result is unknown. For a result that no longer exists, its former
    messages."""
    upgrade: UpgradeRole = UNSET
    """`only`: the result differs only because of another version of `auditor`, so it is neither a regression nor a fix.
    `possibly`: the version or another change is the cause. Missing otherwise."""


class Irregular(Record, frozen=True, kw_only=True):
    """A problem with the runs themselves."""

    what: Literal["missed", "could not judge", "incomplete", "out of order", "still to come"]
    """`missed`: runs were due between `earlier` and `run`, but did not take place; `could not judge`: the evaluation
    failed; `incomplete`: results of the previous run are unknown or missing; `out of order`: the run is dated before an
    earlier run; `still to come`: the run is dated in the future, and is ignored."""
    run: Seen | None
    """Affected run, or the first run after the missing ones. null if runs are missing until now."""
    earlier: Seen | None = None
    """Last run before the missing ones, or the earlier run with a later date."""
    count: int = 0
    """Number of missing runs, or of results that are not known."""


class Redefined(Record, frozen=True, kw_only=True):
    """A change of what is evaluated, or of the rules. Results before and after it cannot be compared directly."""

    what: Literal["container", "scope", "parameter", "policy", "asked", "enforced", "waiver", "setting"]
    """Type of change. `container`: a repository or cluster was added, removed or renamed; `asked`: the aspects that are
    evaluated; `waiver`: the values are expiry dates; `setting`: `fail_on`, `fail_for`, `allow_unknown` or the
    baseline."""
    name: str
    """Repository or cluster, path of the setting, or control, with the parameter after a colon. For a policy that
    several controls use, its file."""
    before: str = ""
    """Former value. Empty if there was none."""
    after: str = ""
    """New value. Empty if there is none."""
    run: Seen
    """First run with the new value."""


class RunCause(Record, frozen=True, kw_only=True):
    """Why a run differs from the previous one."""

    run: Seen
    """First run with the change."""
    cause: Cause
    """The change, with its file and commit."""


class Untimely(Record, frozen=True, kw_only=True):
    """A run that may not show the state at its date."""

    run: Seen
    """Affected run."""
    reason: str
    """Reason, such as `written 31 days after its date`."""


class RegisterMonth(Record, frozen=True, kw_only=True):
    """A month in the register of changes."""

    month: str
    """Month in UTC (YYYY-MM)."""
    observed: int
    """Number of changes that were read soon after their merge."""
    reconstructed: int
    """Number of changes that were read later."""
    deviations: int
    """Number of changes with a deviation that no waiver covers."""
    waived: int
    """Number of changes with only waived deviations."""
    unknown: int
    """Number of changes with at least one unknown result. They can also have a deviation."""
    before_first_reading: bool
    """Whether the month ended before the register was started."""
    not_read: bool
    """Whether the month, or a part of it, is not read yet."""


class History(Record, frozen=True, kw_only=True):
    """The output of `auditor history`."""

    schema_version: str = HISTORY_VERSION
    """Version of this format."""
    organization: str
    """Name of the organization."""
    first: str
    """First day in the document."""
    last: str
    """Last day in the document: today, or the day of the last run."""
    runs: int
    """Number of runs in this time."""
    latest: Seen | None
    """Last run. null if the store contains only a register of changes."""
    news: list[News] = []
    """Results that changed in the last run, the most severe first."""
    irregular: list[Irregular] = []
    """Problems with the runs, the oldest first."""
    redefined: list[Redefined] = []
    """Changes of what is evaluated, the oldest first."""
    causes: list[RunCause] = []
    """Causes that were stored with the runs, the oldest first."""
    untimely: list[Untimely] = []
    """Runs that were written or timestamped long before or after their dates, the oldest first."""
    controls: dict[str, ControlHistory]
    """Controls, by their current IDs."""
    register: list[RegisterMonth] | UnsetType = UNSET
    """Months of the register of changes, the oldest first. Missing if the store has no register."""


class Line(Record, frozen=True, kw_only=True):
    """The days of a control, as a report shows them."""

    since: str
    """Day since when the control has its current state, as in `ControlHistory`."""
    days: list[tuple[State, int]]
    """State and number of consecutive days, the latest last."""
    confirmed: list[int] | UnsetType = UNSET
    """Indexes of the entries of `days` whose unknown results all rest on confirmations. Missing if there are none."""


class RunTotals(Record, frozen=True, kw_only=True):
    """The totals of one run, for the trend in a report."""

    as_of: str
    """Time of the audit (RFC 3339)."""
    findings: int
    """Number of findings, including existing ones."""
    least: int = 0
    """Number of people that a change to any service needs at least. 0 if the run has no services."""
    most: int = 0
    """Number of people that is proven to be enough for some service. 0 if no path is proven."""


class Past(Record, frozen=True, kw_only=True):
    """The results of previous runs, including this one, as a report shows them."""

    first: str
    """First day (YYYY-MM-DD)."""
    runs: int
    """Number of runs in the store."""
    irregular: list[Irregular] = []
    """Problems with the runs in this time."""
    controls: dict[str, Line]
    """Days of each evaluated control."""
    trend: list[RunTotals] | UnsetType = UNSET
    """Runs of the last 30 days, the oldest first. If there are more than 30, the last one of each day. Missing if
    the report has no trend."""
    register: list[RegisterMonth] | UnsetType = UNSET
    """Months of the register of changes, the oldest first. Missing if the store has no register."""
