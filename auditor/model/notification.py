"""A message to the webhook in AUDITOR_NOTIFY_URL. It contains no messages of findings and no source lines."""

from typing import Literal, get_args

from msgspec import UNSET, UnsetType

from auditor.model.cause import CauseKind, Commit, UpgradeRole
from auditor.model.control import Aspect
from auditor.model.record import Record

Effect = Literal[
    "audit failed",
    "run overdue",
    "new store",
    "run missing",
    "rules weakened",
    "fewer people",
    "new access",
    "findings",
    "evidence lost",
    "expires soon",
    "resolved",
    "new build",
]
EFFECTS: tuple[Effect, ...] = get_args(Effect)
"""The most urgent first."""

Destination = Literal["github", "comment"]
"""Where a report is published on GitHub: as annotations, or as a pull request comment."""
DESTINATIONS: tuple[Destination, ...] = ("github", "comment")


class ResultLine(Record, frozen=True, kw_only=True):
    """A new or worse finding."""

    change: str
    """Type of change, such as `newly failing`."""
    severity: str
    """Severity of the control."""
    control: str
    """ID of the control."""
    title: str
    """Requirement of the control."""
    risk: str
    """Effect of the finding."""
    subject: str
    """ID of the resource."""
    link: str = ""
    """URL of the resource or source line. Empty if there is none."""
    aspect: Aspect | UnsetType = UNSET
    """Evidence of the finding; `operation` for a past event. Missing if unknown."""
    upgrade: UpgradeRole = UNSET
    """`only` or `possibly` if another version of `auditor` is or may be the cause. Missing otherwise."""


class ProblemChange(Record, frozen=True, kw_only=True):
    """A problem with new or worse findings."""

    id: str
    """ID of the problem, as in the report."""
    change: Literal["new", "worse"]
    """`worse` if the problem already had findings. A further past event is always `new`."""


class QuestionLine(Record, frozen=True, kw_only=True):
    """An open question that is new, or whose subject changed."""

    id: str
    """ID of the question, as in the report."""
    text: str
    """What is unknown."""


class CauseLine(Record, frozen=True, kw_only=True):
    """A reason for the message."""

    effect: Effect
    """Most urgent effect of the cause. `run overdue`: no run was saved in time; `run missing`: runs were skipped before
    this one; `fewer people`: a change to a service needs fewer people; `new access`: a further account can change a
    service alone;
    `findings`: findings are new or worse; `evidence lost`: results are unknown or no longer evaluated;
    `expires soon`: waivers or confirmations expire within 14 days."""
    kind: CauseKind | None = None
    """Type of cause, as in the report. null if the line is about the audit itself, or if the cause is unknown."""
    text: str
    """What happened, without a full stop. Names and values are in backticks. Empty if the cause of a problem or
    question is unknown."""
    impact: str = ""
    """Changed results as text, such as `2 new findings`. Empty if there are none."""
    worst: ResultLine | None = None
    """Most severe new or worse finding, also if a new waiver covers it. null if there is none."""
    file: str = ""
    """Changed file. Empty if the cause is not in a file."""
    line: int = 0
    """First changed line. 0 if unknown."""
    commit: Commit | None = None
    """Commit that made the change. null if unknown."""
    link: str = ""
    """URL of the line, the setting or the event. Empty if there is none."""
    fix: str = ""
    """Next step, or the change to `auditor.yaml`. Empty if there is none."""
    assumption: str | UnsetType = UNSET
    """What the number of people assumes about other systems that deploy. Missing if the line is not about such a
    number."""
    problem: ProblemChange | UnsetType = UNSET
    """The problem of a line with the effect `findings`. Each problem has one line."""
    question: QuestionLine | UnsetType = UNSET
    """The question of a line with the effect `evidence lost`. Missing if the line is not about one new question."""
    upgrade: UpgradeRole = UNSET
    """`only`: the line is about another version of `auditor`, and its results are no regressions. `possibly`: the
    version may be the cause instead. Missing otherwise."""


class Notification(Record, frozen=True, kw_only=True):
    """A message in the format `json`."""

    version: int = 1
    """Version of this format. It changes if a field is removed or changes its meaning."""
    text: str
    """Organization and headline, such as `my-org: 1 new problem`."""
    organization: str
    """Name of the organization."""
    as_of: str
    """Time of the audit or the check (RFC 3339)."""
    failing: int = 0
    """Number of new findings."""
    worse: int = 0
    """Number of worse findings."""
    fixed: int = 0
    """Number of fixed findings."""
    detected: int | UnsetType = UNSET
    """Number of findings that are new or worse only because of another version of `auditor`. The other numbers and
    `results` omit what such a version causes. Missing if there are none."""
    results: list[ResultLine] = []
    """New and worse findings: the 10 most severe ones."""
    run: str = ""
    """URL of the CI run. Empty if there is none."""
    causes: list[CauseLine] = []
    """Reasons for the message: the 10 most urgent ones, and at least one for each effect."""
    omitted: int = 0
    """Number of causes that `causes` does not contain."""
    delayed: bool = False
    """Whether the message is from an earlier run, which could not deliver it."""

    @property
    def headline(self) -> str:
        """Return the text without the organization."""
        return self.text.removeprefix(f"{self.organization}: ")
