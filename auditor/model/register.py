"""The register of changes: one row for each change to a production branch, with its tests. All formats render it."""

from typing import Literal

from msgspec import UNSET, UnsetType

from auditor.model.assessment import Sample
from auditor.model.configuration import ServiceEntry, WaiverSpec
from auditor.model.control import Process
from auditor.model.readings import CheckResult, Contributor, Mismatch, Review, Topic
from auditor.model.record import Record

REGISTER_VERSION = "1"
TestName = Literal["requested", "approved", "approved_as_merged", "tested", "under_rule", "deployed_with_approval"]
TestStatus = Literal["pass", "fail", "waived", "unknown", "pending", "not_applicable"]
"""`fail`: a deviation; `pending`: the change is not deployed yet."""
RowStatus = Literal["fail", "waived", "unknown", "pass"]
ProgramRole = Literal["wrote", "approved", "any"]
LaterReview = Literal["none", "unknown", "waiver", "approved", "approved before", "commented"]
"""`approved`: another person approved the change afterwards; `commented`: another person reviewed it afterwards, and
GitHub recorded the review as a comment; `waiver`: only a waiver covers it; `approved before`: an emergency change
without a bypass, whose merged version another person had approved."""


class RegisterSettings(Record, frozen=True, kw_only=True):
    """The settings from `auditor.yaml` that the tests of a change depend on."""

    ticket: str = ""
    """`changes.ticket`."""
    standard: list[str] = []
    """`changes.standard`."""
    emergency: str = ""
    """`changes.emergency`."""
    waivers: list[WaiverSpec] = []
    waiver_days: int = 365
    """Maximum number of days until a waiver expires."""
    people: dict[str, list[str]] = {}
    """`scope.people`."""
    machine_accounts: list[str] = []
    """`scope.machine_accounts`."""
    renamed: dict[str, str] = {}
    """`store.renamed`."""
    services: dict[str, ServiceEntry] | UnsetType = UNSET
    """`services`."""
    process: Process | UnsetType = UNSET
    """`process`."""


class Origin(Record, frozen=True, kw_only=True):
    """How a value is known."""

    how: Literal["observed", "reconstructed"]
    """`observed`: a reading followed the event closely, and an earlier one preceded it. `reconstructed`: it was read
    later, from what the source still had."""
    on: str
    """Date of the reading (YYYY-MM-DD)."""
    source: str
    """Name of the source, such as "GitHub's pull requests"."""

    def __str__(self) -> str:
        return f"observed on {self.on}" if self.how == "observed" else f"reconstructed on {self.on} from {self.source}"


class TestResult(Record, frozen=True, kw_only=True):
    """The result of one test of a change."""

    status: TestStatus
    detail: str
    """What was found, as one or two sentences. For `unknown`, the reason with its date."""
    origin: Origin | None = None
    """How the values of this test are known. `null` if they are unknown."""
    waiver: str = ""
    """For `waived`: the reason, who requested the waiver, and who approved it."""
    cause: Literal["review", "outside", "standard"] | UnsetType = UNSET
    """For the test of the deployment. `review`: the result repeats that of `approved` or `approved_as_merged`, so lists
    of deviations omit it. `outside`: the deployed commit is on no production branch or protected release tag.
    For the test of the ticket, `standard`: it passes only because a standard change needs none."""
    is_imported: bool | UnsetType = UNSET
    """`true` if the test has another status without the readings in `Register.imports`."""


class RowRelease(Record, frozen=True, kw_only=True):
    """The first release that contains a change."""

    tag: str
    page: str
    origin: Origin


class RowDeployment(Record, frozen=True, kw_only=True):
    """The first successful deployment to a production environment that contains a change."""

    environment: str
    when: str
    approvers: list[str] | None
    """`null` if they are unknown."""
    page: str
    origin: Origin
    system: str | UnsetType = UNSET
    """`deployed_by`, if this system made the deployment. GitHub has no approvals for it."""


class Row(Record, frozen=True, kw_only=True):
    """A change. A value is `null` if it is unknown; the test that uses it states why."""

    id: str
    """`REPOSITORY#NUMBER`, or `REPOSITORY@BRANCH/COMMIT` for a push, followed by `/TIME` for a force push, or
    `REPOSITORY#deployments/NUMBER`. The sample is drawn from these IDs."""
    repository: str
    branch: str
    number: int
    """Number of the pull request. 0 for a push."""
    commit: str
    title: str | None
    page: str
    tickets: list[str] | None
    contributors: list[Contributor] | None
    reviews: list[Review] | None
    """Approvals, also those after the merge."""
    merged_by: str
    merged_at: str
    checks: list[CheckResult] | None
    """The required checks. Those that were not reported are `pending`."""
    rule: str | None
    """The rules in force at the merge, such as "`main`: 1 approval, check `test`". Empty if there were none."""
    release: RowRelease | None
    digest: str = ""
    deployments: list[RowDeployment]
    unknown: dict[Literal["release", "deployment"], str] = {}
    """Why it is unknown whether the change was released or deployed. Otherwise, a missing value means "not yet"."""
    tests: dict[TestName, TestResult]
    status: RowStatus
    """The worst status of the tests. A contradiction is a deviation."""
    origin: Origin
    """How the change itself is known."""
    sampled: bool = False
    process: Literal["reviewed"] | UnsetType = UNSET
    """`reviewed` if `deployed_with_approval` is the test "Deployed as reviewed". Missing for `gated`."""
    unrecorded_system: str | UnsetType = UNSET
    """`deployed_by`, if this system records no deployments and no job has deployed the change."""
    is_deployment: bool | UnsetType = UNSET
    """`true` for the deployment of a commit that is not known to be on a production branch. `merged_by` and `merged_at`
    are then the creator and the time of its record."""
    program_writers: list[str] | UnsetType = UNSET
    """Apps and machine accounts that opened the pull request, or wrote or pushed a commit. Missing if none did."""
    program_approvers: list[str] | UnsetType = UNSET
    """Apps and machine accounts that approved it before the merge, also without write access. Missing if none did."""


class MarkedChange(Record, frozen=True, kw_only=True):
    """A change with a bypass, or an emergency change. A mark does not change the result of a test."""

    row: str
    """ID of the change."""
    bypass: str = ""
    """Which rules or approval gates it bypassed, as sentences. Empty if no bypass is known."""
    emergency: str = ""
    """What shows that it is an emergency change, as a sentence. Empty if nothing does."""
    review: LaterReview
    review_detail: str
    """Who reviewed it later and when, as sentences."""


class Contradiction(Record, frozen=True, kw_only=True):
    """A stored value for which the source later returned another one. The register keeps the first."""

    row: str
    """ID of the change. Empty if it concerns none."""
    message: str
    """Both values with the dates of their readings, as a sentence."""
    found_on: str


class Completeness(Record, frozen=True, kw_only=True):
    """Whether three sources agree on the changes of a branch in the period."""

    repository: str
    branch: str
    changes: int
    in_commits: int | None
    """Changes that the commits of the branch contain. `null` if they could not be read."""
    in_activity: int | None
    in_pull_requests: int | None
    pushes: int
    """Changes without a pull request, which the merged pull requests cannot contain."""
    mismatches: list[Mismatch] = []
    unread: list[str] = []
    """Sources that could not be compared, each as a sentence."""
    not_read: list[tuple[str, str]] = []
    """Parts of the period that are not read yet, each with its first and last date."""


class SourceReach(Record, frozen=True, kw_only=True):
    """How far back the register has data about a topic."""

    repository: str
    topic: Topic
    source: str
    start: str
    """First date. Empty if there is no data."""
    missing: str = ""
    """What is missing in the period, and why. Empty if nothing is."""


class RegisterService(Record, frozen=True, kw_only=True):
    """What `auditor.yaml` declares about a repository, and how it affects the tests."""

    repository: str
    process: Process | None
    """`null` if none is declared, which means `gated`."""
    since: str
    """Date from which all readings record this process. Empty if the last one does not."""
    earlier_changes: int
    """Changes that were deployed without an approval before `reviewed` was declared, and are tested as `reviewed`."""
    other_changes: int
    """Changes that are tested under the other process, because it was declared at their merge."""
    entry: ServiceEntry | UnsetType = UNSET
    """The entry of `services`, if it names another system."""
    has_records: bool = False
    """Whether this system records its deployments on GitHub."""
    omitted_changes: int | UnsetType = UNSET
    """For a repository with `production: false`, the number of its changes, which are not tested. Missing for others."""


class RegisterImport(Record, frozen=True, kw_only=True):
    """A version of `auditor-readings.jsonl` from which the store took readings. They have no API responses."""

    sha256: str
    """SHA-256 of the file."""
    imported_on: str
    read_on: list[str]
    """Dates of the readings, according to the file."""


class Register(Record, frozen=True, kw_only=True):
    """The changes of an organization in a period."""

    format: str = REGISTER_VERSION
    organization: str
    start: str
    """First date of the period."""
    end: str
    """Last date of the period."""
    first_read_on: str
    last_read_on: str
    ticket_pattern: str = ""
    standard_authors: list[str] = []
    emergency_pattern: str = ""
    """`changes.emergency`. Empty for the default prefixes."""
    rows: list[Row]
    """Oldest first."""
    marked: list[MarkedChange] | None = None
    """Changes with a bypass and emergency changes, oldest first. `null` if the release that wrote the register did not
    look for them."""
    completeness: list[Completeness]
    sources: list[SourceReach]
    contradictions: list[Contradiction] = []
    notices: list[str] = []
    """Why the last reading of a repository stopped, each as a sentence."""
    sample: Sample | None = None
    services: list[RegisterService] | UnsetType = UNSET
    """The repositories with a declared process or another system. Missing if there are none."""
    program_filter: ProgramRole | UnsetType = UNSET
    """Value of `--program`, which omits other changes from `rows`. Missing if the register has all changes."""
    imports: list[RegisterImport] | UnsetType = UNSET
    """Missing if no reading was imported."""
