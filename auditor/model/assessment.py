"""The evidence for an assessor: what the runs in a period show about the controls that are related to a framework.

For each criterion, an assessor needs to know what was tested, on which population, and which deviations were found.
Whether a criterion is met is the assessor's decision, and is not part of these records.
"""

from datetime import date
from typing import Any, Literal, get_args

from auditor.model.cause import Cause
from auditor.model.configuration import CompanyControl
from auditor.model.control import Aspect, Severity, Status
from auditor.model.facts.services import Administrators
from auditor.model.framework import Relationship
from auditor.model.history import Days, Irregular, Redefined, Seen
from auditor.model.layout import THIS_BUILD, Layout
from auditor.model.readiness import ContainerRow, Readiness
from auditor.model.record import Record
from auditor.model.report import ConfirmationLine
from auditor.model.run import RunOrigin

Outcome = Literal["deviated", "not determined", "partly determined", "waived", "conformed"]
"""Outcome for one item of a population over the period. `partly determined`: there is no deviation in the runs that
could evaluate the item, but others could not. `waived`: the item deviated only while a waiver covered it."""
OUTCOMES: tuple[Outcome, ...] = get_args(Outcome)
"""The most severe first."""
End = Literal["lasts", "in order", "not determined", "not evaluated", "not there"]
"""State in the run after a deviation. `lasts`: there is no later run in the period."""
CorrectionKind = Literal["corrected", "not corrected", "rules changed", "removed", "unknown", "past event"]
"""How a deviation ended. Only `corrected` means that the resource passes under the same rules. `rules changed`: a
change of the rules can explain why it no longer fails; `removed`: the resource no longer exists, or the control no
longer applies to it; `unknown`: no later run could evaluate it; `past event`: it is about past activity, which
cannot be undone."""
DeployedState = Literal["yes", "possibly", "unknown", "no"]
"""Whether something was deployed to production during a deviation. `possibly`: only between two runs, when the
deviation may have existed, or it is unknown whether the deployments concern the resource."""
Standing = Literal["deviation", "advised", "below threshold", "upkeep"]
"""How a finding counts. `advised` and `below threshold` are observations: the control was only advised, or its severity
did not reach `fail_on`. `upkeep`: a finding about a waiver or a confirmation that is no deviation."""
Signature = Literal["none", "key", "keyless", "example key"]
"""How `auditor export` signs a bundle. `example key`: with the key of `--demo`, which is no secret."""


class Event(Record, frozen=True, kw_only=True):
    """An event in the population: a change that was merged or pushed, a used bypass, or a deployment."""

    when: str
    """Time according to GitHub (RFC 3339). Empty if it could not be read."""
    what: str = ""
    """Description, such as `#7 Rename customers`."""
    authors: list[str] | None = []
    """Authors of the change. null if they could not be read."""
    approvers: list[str] | None = []
    """People whose approval was valid when the change was merged, even if it does not count. null if not all of them
    could be read."""
    merged_by: str = ""
    """Account that merged or pushed the change, or used the bypass. Empty for a deployment."""
    change: str = ""
    """ID of the change in the register of changes. Empty for other events."""


class Item(Record, frozen=True, kw_only=True):
    """An item in the population of a control."""

    subject: str
    """Current or last ID."""
    formerly: list[str] = []
    """Former IDs."""
    outcome: Outcome
    """Outcome over the period."""
    first: Seen
    """First run in the period that contains the item."""
    last: Seen
    """Last run in the period that contains the item."""
    event: Event | None = None
    """Event. null for items that exist for some time, such as a branch."""
    found: list[str] = []
    """Deviations, or reasons why the item could not be evaluated."""
    place: str = ""
    """File and line, or the request to a server."""
    page: str = ""
    """URL where a person can see the same."""
    deviations: list[int] = []
    """Numbers of its deviations, the oldest first. They are counted from 1 over all controls."""
    sampled: bool = False
    """Whether the item is part of the sample."""
    limits: str = ""
    """What the outcome does not cover, as sentences."""


class ResourceLocation(Record, frozen=True, kw_only=True):
    """A resource that deviated, and its location."""

    subject: str
    """ID of the resource."""
    container: str = ""
    """Current ID of its repository or cluster, or `organization`."""
    place: str = ""
    """File and line, or the request to a server."""
    page: str = ""
    """URL where a person can see the same."""
    problem: str = ""
    """ID of the problem that the report lists the finding under."""
    unconfirmed: int = 0
    """Number of runs during the deviation that could not evaluate the resource."""


class Exemption(Record, frozen=True, kw_only=True):
    """A waiver that covered a deviation."""

    reason: str
    """Why the finding was accepted."""
    requested_by: str
    """Person who requested the waiver."""
    approved_by: str
    """Person who approved the waiver."""
    expires: str
    """Expiry date (YYYY-MM-DD)."""
    first: Seen
    """First run in which the waiver was effective."""
    last: Seen
    """Last run in which the waiver was effective."""


class Correction(Record, frozen=True, kw_only=True):
    """How a deviation ended."""

    kind: CorrectionKind
    """Type of ending."""
    run: Seen | None = None
    """First run in which the resource passed, or no longer existed. null if there is none."""
    causes: list[Cause] = []
    """Changes that ended it. Empty if none are recorded."""


class DeploymentEvent(Record, frozen=True, kw_only=True):
    """A deployment to production during a deviation."""

    repository: str
    """Repository that was deployed."""
    when: str
    """Time when it started (RFC 3339)."""
    environment: str
    """Name of the environment."""
    commit: str = ""
    """Deployed commit. Empty if unknown."""
    outcome: Literal["succeeded", "failed", "running"] = "succeeded"
    """Result of the deployment."""
    page: str = ""
    """URL of the deployment."""
    certain: bool = True
    """Whether it started between the first and the last run that found the deviation."""


class Deployed(Record, frozen=True, kw_only=True):
    """Whether something was deployed during a deviation, for one of its repositories or clusters."""

    container: str
    """ID of the repository or cluster, or `organization`."""
    state: DeployedState
    """Whether something was deployed."""
    during: tuple[str, str] | None = None
    """First and last moment that was searched (RFC 3339). null for an event, whose own deployments are listed."""
    deployments: list[DeploymentEvent] = []
    """Deployments, the oldest first."""
    why: str = ""
    """Why deployments can be missing, as a sentence. Empty if none can."""


class Response(Record, frozen=True, kw_only=True):
    """Management's response to a deviation."""

    text: str
    """What management states. Empty if names are replaced."""
    by: str
    """Person who responds, according to `auditor.yaml`. Empty if names are replaced."""
    date: str
    """Date of the response (YYYY-MM-DD)."""
    line: int
    """Line in `auditor.yaml`."""
    subjects: list[str]
    """Resources of the deviation that it is about."""


class RuleChange(Record, frozen=True, kw_only=True):
    """A change of the rules in the period."""

    cause: Cause
    """What changed. If `weakens` is `false`, the run did not record whether it weakens the rules."""
    run: Seen
    """First run with the changed rule."""


class Deviation(Record, frozen=True, kw_only=True):
    """A deviation from a control. It is listed once, even if several runs found it. Resources with the same deviation
    are grouped."""

    number: int
    """Number, counted from 1 over all controls and the register. The findings with one cause share it."""
    standing: Standing = "deviation"
    """Whether the finding counts as a deviation, or why it does not."""
    subjects: list[ResourceLocation]
    """Resources with their locations."""
    event: Event | None = None
    """Event. null for deviations that existed for some time."""
    requirement: str = ""
    """Title of the control in the runs that found it. It contains the parameters of that time."""
    found: list[str]
    """Messages of the findings."""
    first: Seen
    """First run in the period that found it."""
    last: Seen
    """Last run in the period that found it."""
    earlier: Seen | None = None
    """Last run before `first` that evaluated the resource without a deviation. null if there is none, or if it
    passed only under other rules."""
    preceding: Seen | None = None
    """Run directly before `first`. null if there is none in the period."""
    later: Seen | None = None
    """Run after `last`. null if there is none in the period."""
    end: End
    """State in the run after `last`."""
    unwaived: int
    """Number of runs in which no waiver covered it."""
    waivers: list[Exemption] = []
    """Waivers that covered it."""
    causes: list[Cause] = []
    """Changes that began it. Empty if none are recorded."""
    correction: Correction
    """How it ended."""
    deployed: list[Deployed] = []
    """Deployments during the deviation."""
    responses: list[Response] = []
    """Management's responses."""


class DeviatingChange(Record, frozen=True, kw_only=True):
    """A change in a deviation of the register."""

    id: str
    """ID of the change. The name of the organization for a contradiction that concerns no change."""
    date: str
    """Date of the merge, or the date on which a contradiction was found (YYYY-MM-DD)."""
    page: str = ""
    """URL of the change."""
    title: str = ""
    """Title of the change."""
    authors: list[str] = []
    """Contributors of the change. Empty if they are unknown."""
    merged_by: str = ""
    """Account that merged or pushed the change."""
    is_deployed: bool = False
    """Whether the register has a successful deployment of the change. Otherwise, it is unknown."""


class ChangeDeviation(Record, frozen=True, kw_only=True):
    """A deviation that only the register of changes contains."""

    number: int
    """Number, counted from 1 over all controls and the register. The findings with one cause share it."""
    event: str = ""
    """ID of the change whose merge or push failed the test. Empty for a deployment and for a contradiction."""
    found_on: str = ""
    """Date of the reading that found it (YYYY-MM-DD)."""
    controls: tuple[str, ...] = ()
    """Controls with the same purpose as the test. They determine the position in the list."""
    test: str
    """Letter and title of the test, such as `D Tested`, or `Contradiction`."""
    failure: str
    """Name of the deviation, such as `A change was not tested`."""
    changes: list[DeviatingChange]
    """The changes, oldest first. One deployment can contain several."""
    found: str
    """What was found, as sentences."""
    origin: str = ""
    """How it is known, such as `observed on 2026-11-24`."""
    waiver: str = ""
    """Waiver that covers it. Empty if there is none."""
    responses: list[Response] = []
    """Management's responses."""


class ChangeTotals(Record, frozen=True, kw_only=True):
    """The numbers of the register of changes."""

    deployed: int
    """Changes with a successful deployment to production."""
    not_deployed: int
    """Changes that no deployment contains, according to the records. For the remaining ones, this is unknown."""
    other_commits: int
    """Deployments of a commit that is on no production branch. All other numbers count each as a change."""
    passed: int
    """Changes that passed all tests that apply to them."""
    deviating: int
    """Changes with a deviation, also a waived one."""
    unknown: int
    """Changes with an unknown result and no deviation."""
    tested: dict[str, int]
    """Name of a test -> changes that it applies to, also those whose result is unknown."""
    standard: int
    """Standard changes without a ticket. The test for a ticket does not apply to them."""
    outside_runs: int
    """Changes from a time for which no run read past activity. The populations of the controls lack them."""
    imported: int
    """Changes with a result from a file of readings."""
    is_whole: bool
    """Whether the changes of the whole period were read."""
    has_all_evidence: bool
    """Whether each source, such as checks and deployments, covers the whole period."""

    @property
    def count(self) -> int:
        """Return the number of rows in the register."""
        return self.passed + self.deviating + self.unknown


class Statement(Record, frozen=True, kw_only=True):
    """A confirmation that the number of people of a service rests on."""

    question: str
    """ID of the question, as the confirmation spells it."""
    requested_by: str
    """Person who made the statement, according to `auditor.yaml`."""
    approved_by: str
    """Person who approved it."""
    expires: str
    """Expiry date (YYYY-MM-DD)."""


class ServiceState(Record, frozen=True, kw_only=True):
    """What it took to change a service in consecutive runs."""

    service: str
    """Current ID of the repository."""
    status: Status | None
    """Result of the control that counts the people. null if it was not evaluated."""
    number: str = "unknown"
    """Number of people as text, as the reports of these runs state it, such as `2 people`."""
    by_evidence: str = "unknown"
    """The same without confirmations, such as `1 or 2 people`."""
    people: int = 0
    """The smallest number in `number`. 0 if it is unknown."""
    statements: list[Statement] = []
    """The confirmations of its questions."""
    least: int = 0
    """Number of people that all evaluated paths need at least. 0 if it is unknown."""
    most: int = 0
    """Number of people that is proven to be enough. 0 if no path is proven."""
    is_open: bool = False
    """Whether a person without write access can change the service."""
    path: str = ""
    """The path that needs the fewest people, as sentences."""
    not_evaluated: list[str] = []
    """Paths that no configured source covers."""
    assumptions: list[str] = []
    """What the number assumes, as sentences. They include `not_evaluated`."""
    other_systems: list[str] = []
    """What is assumed or known about each other system that deploys the service, as sentences."""
    unread: list[str] = []
    """Why the result is unknown."""
    administrators: list[Administrators] = []
    """People who can change the rules, for each system."""
    first: Seen
    """First run with this state."""
    last: Seen
    """Last run with this state."""


class ConfirmedPeriod(Record, frozen=True, kw_only=True):
    """Consecutive runs in which a confirmation was valid. It is a statement of management, and was not tested."""

    confirmation: ConfirmationLine
    """The confirmation in the first run."""
    text: str
    """The question that it confirms."""
    first: Seen
    """First run in which it was valid."""
    last: Seen
    """Last run in which it was valid."""


class Unsettled(Record, frozen=True, kw_only=True):
    """An open question or an assumption."""

    id: str
    """ID of the question."""
    is_open: bool
    """`true` for an open question, `false` for an assumption."""
    text: str
    """What is unknown or assumed."""
    place: str = ""
    """File and line, or the request to a server."""
    services: list[str] = []
    """Services whose number of people depends on it."""
    controls: list[str] = []
    """Controls whose results depend on it."""


class UndeterminedPart(Record, frozen=True, kw_only=True):
    """A part of the population that could not be evaluated, or not even listed."""

    path: str
    """ID of the resource, or of its repository or cluster."""
    listed: bool
    """Whether the resource is known. If `false`, it is unknown which part of the population is missing."""
    why: list[str]
    """Reasons."""
    first: Seen
    """First run with this problem."""
    last: Seen
    """Last run with this problem."""
    runs: int
    """Number of runs with this problem."""


class Sample(Record, frozen=True, kw_only=True):
    """How a sample was selected."""

    size: int
    """Requested number of items."""
    seed: int
    """Seed of the random selection."""


class AspectTest(Record, frozen=True, kw_only=True):
    """The test of one aspect of a control: its design, its implementation or its operation."""

    aspect: Aspect
    """Aspect that was tested."""
    why_not: str = ""
    """Reason why the last run did not evaluate it. Empty if it did."""
    missing: list[str] = []
    """Sources or options of which it requires one, if this is the reason."""
    is_excluded: bool = False
    """Whether the reason is that the configuration excludes the control."""
    items: list[Item] = []
    """Population."""
    outside: int = 0
    """Number of events outside the period."""
    deviations: list[Deviation] = []
    """Deviations."""
    undetermined: list[UndeterminedPart] = []
    """Parts of the population that could not be evaluated."""
    sample: Sample | None = None
    """Sample. null for the complete population."""
    register_sample: bool = False
    """Whether the sample is that of the register of changes, instead of a draw from this population."""

    @property
    def asked(self) -> bool:
        """Return whether any run in the period evaluated this aspect."""
        return not self.why_not or bool(self.items or self.undetermined)


class CoveredPeriod(Record, frozen=True, kw_only=True):
    """A time for which the activity records of a server were read (RFC 3339)."""

    start: str
    """First moment."""
    end: str
    """Last moment."""


class AdvisedPeriod(Record, frozen=True, kw_only=True):
    """Consecutive runs in which a control was only advised."""

    first: Seen
    """First of these runs."""
    last: Seen | None
    """Last of these runs. null if the control is still advised at the end of the period."""
    is_start_known: bool
    """Whether the bundle contains the run before `first`."""


class Threshold(Record, frozen=True, kw_only=True):
    """The lowest severity of a deviation in consecutive runs."""

    fail_on: Severity
    """Value of `fail_on`."""
    first: Seen
    """First of these runs."""


class ControlEvidence(Record, frozen=True, kw_only=True):
    """The evidence for one control."""

    title: str
    """What is true if the control passes."""
    risk: str = ""
    """What can happen if the control fails."""
    description: str
    """How the control is evaluated."""
    limits: str = ""
    """What the results do not cover, as sentences."""
    severity: Severity
    """Severity of a finding."""
    enforced: bool
    """Whether findings affect the exit code. `false` if the control only gives advice."""
    advised: list[AdvisedPeriod] = []
    """Times in which it was only advised, the oldest first."""
    clauses: list[str]
    """Related clauses of the framework."""
    population: str
    """How the population is determined."""
    values: dict[str, Any] = {}
    """Parameter -> configured value."""
    file: str
    """Path of the policy, which contains the exact requirement."""
    days: list[Days] = []
    """State of the control on each day of the period, for all resources together."""
    runs: int = 0
    """Number of runs in the period that evaluated the control."""
    tests: list[AspectTest] = []
    """Tests of its aspects."""
    redefined: list[Redefined] = []
    """Changes of the control during the period."""
    covered: list[CoveredPeriod] = []
    """Times for which its activity records were read, if they are shorter than those of the assessment."""


class Criterion(Record, frozen=True, kw_only=True):
    """A clause of the framework, with the controls that provide relevant evidence."""

    text: str
    """Content of the clause, in our own words."""
    controls: dict[str, Relationship] = {}
    """Control ID -> relationship with the clause."""


AccessRow = tuple[str | int | date, ...]


type Removal = Literal["proven", "still has access", "secrets not changed", "unknown"]


class LeaverState(Record, frozen=True, kw_only=True):
    """A person who has left, in the last run that names them."""

    name: str
    left_on: str
    days_kept: int
    """Days from `left_on` to the last run in which they had access, at least 0."""
    removal: Removal
    removed_by: str
    """Day by which their known access was removed. Empty if no run shows this."""


class RunReadiness(Record, frozen=True, kw_only=True):
    """The table of services of one run."""

    run: Seen
    """The run that recorded the table."""
    table: Readiness
    """The rows, with the current names of the services."""
    people: dict[str, str]
    """Service -> number of people, as text."""
    containers: list[ContainerRow] = []
    """The containers that ran in production."""


class Assessment(Record, frozen=True, kw_only=True):
    """Everything that the HTML page, the workbook and the CSV files show."""

    organization: str
    """Name of the organization."""
    tool: str
    """Name and version of the program that created it."""
    framework: str
    """ID of the edition."""
    title: str
    """Name of the framework."""
    edition: str
    """Edition or version."""
    url: str
    """URL of the publisher."""
    asked: str
    """Requested period. Empty for all available runs."""
    first: str
    """First day of the period (YYYY-MM-DD). Empty if no period was requested and there are no runs."""
    last: str
    """Last day of the period."""
    kept: tuple[str, str] | None = None
    """First and last day of all runs in the store."""
    runs: list[Seen] = []
    """Runs in the period, in their order."""
    origins: dict[int, RunOrigin] = {}
    """Number of a run -> when, by whom and from what it was written."""
    late: list[Days] = []
    """Days whose state is known from a run that was not written at its date."""
    rule_changes: list[RuleChange] = []
    """Changes that weakened the rules of these controls, or may have done so."""
    thresholds: list[Threshold] = []
    """Values of `fail_on` in the period, the oldest first."""
    earlier_runs: int = 0
    """Number of runs without a threshold, in which each finding of an enforced control is a deviation."""
    bare: list[int] = []
    """Numbers of the runs whose contents the store has removed. Only their records are left."""
    unofficial: list[int] = []
    """Numbers of the runs that do not count, because they are not official and can show unmerged files."""
    covered: list[CoveredPeriod] = []
    """Times in the period for which activity records were read."""
    unobserved: list[Days] = []
    """Days without an audit."""
    irregular: list[Irregular] = []
    """Problems with the runs."""
    redefined: list[Redefined] = []
    """Changes of what is evaluated, except those that affect only one control."""
    containers: dict[str, str] = {}
    """Repositories and clusters in the last run."""
    repositories: list[str] = []
    """Names or globs of the repositories that are evaluated. Empty for all."""
    production: str = ""
    """What counts as production."""
    other_namespaces: str = ""
    """Namespaces that are not production."""
    unsupported: str = ""
    """Files of products that are not supported."""
    questions: list[Unsettled] = []
    """Open questions and assumptions of the last run."""
    confirmations: list[ConfirmedPeriod] = []
    """Confirmations that were valid in the period, the oldest first."""
    renamed: dict[str, str] = {}
    """Former name -> current name of the resources and controls that the organization declares to be the same."""
    pseudonyms: bool = False
    """Whether the names of people are replaced."""
    signature: Signature | None = "none"
    """How the bundle is signed. None if its inputs do not record this."""
    access: list[tuple[str, str]] = []
    """Statements about who can change production, each with its label."""
    access_count: str = ""
    """How many people and accounts can change production in the last run that recorded it, such as `6 people`."""
    leavers: list[LeaverState] = []
    """The people who have left."""
    access_tables: dict[str, list[AccessRow]] = {}
    """Name of a table about access -> its rows. Empty if no run recorded access."""
    register: list[tuple[str, str]] = []
    """Statements about the register of changes, each with its label. Empty if the bundle contains no register."""
    change_totals: ChangeTotals | None = None
    """The numbers of the register. None if the bundle contains no register."""
    waiver_days: dict[str, list[str]] = {}
    """Text of a waiver -> the days on which runs first contained one with this text."""
    register_limits: list[str] = []
    """What the register could not read or confirm, as short statements."""
    change_deviations: list[ChangeDeviation] = []
    """Deviations of the register that no control reports."""
    later_reviews: dict[str, str] = {}
    """ID of each change with a bypass and of each emergency change -> why it is marked, and its later review."""
    answer: str = ""
    """How many people a change needs, as the report of the last run states it. Empty if this run has no services."""
    services: list[ServiceState] = []
    """States of each service, the oldest first. The services that needed the fewest people are first."""
    readiness: RunReadiness | None = None
    """The table of services of the last run. None if this run has none."""
    processes: list[str] = []
    """Statements about the process of the services, and about its changes. Empty if it is not recorded."""
    register_omitted: bool = False
    """Whether the store has a register that the bundle does not contain, because names are replaced."""
    criteria: dict[str, Criterion] = {}
    """Clauses, by their IDs."""
    controls: dict[str, ControlEvidence] = {}
    """Evidence for each control."""
    company_controls: list[CompanyControl] = []
    """The company's own controls, which determine the order."""
    others: list[str] = []
    """IDs of the controls that are not relevant to this framework."""
    assumed: list[str] = []
    """What the last run excluded or assumed, in a layout without questions."""
    layout: Layout = THIS_BUILD

    @property
    def has_assumptions(self) -> bool:
        """Return whether the last run excluded or assumed something."""
        if "questions" in self.layout.lacks:
            return bool(self.assumed)
        return not all(question.is_open for question in self.questions)

    @property
    def changes_outside_runs(self) -> int:
        """Return the number of changes that the pages report as missing from the tables of the controls."""
        if self.change_totals is None or "deployed_counts" in self.layout.lacks:
            return 0
        return self.change_totals.outside_runs


DEVIATING: frozenset[Status] = frozenset({"fail", "waived"})
OPEN: frozenset[Status] = frozenset({"unknown", "error"})
