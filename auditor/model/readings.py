"""What was read from GitHub and gocdnext for the register of changes. The run store keeps these records unchanged.

They state what happened. `auditor.model.register` contains the tests of each change. Times are RFC 3339 in UTC.
"""

from typing import Literal

from msgspec import UNSET, UnsetType

from auditor.model.control import Process
from auditor.model.formats import FORMAT
from auditor.model.record import Record

READING_VERSION = "1"


class Unread(Record, frozen=True, kw_only=True):
    """Why a value is unknown."""

    reason: str
    """Reason as a sentence, with a date if the value was deleted: "GitHub deleted the checks on 2026-09-29, after 90
    days."."""
    hint: str = ""
    """What to do about it. Empty if there is nothing to do."""
    deleted: bool = False
    """Whether the value no longer exists, so that reading again does not help."""


class Request(Record, frozen=True, kw_only=True):
    """What a change is called, and why it was made."""

    title: str
    """Title of the pull request, or the first line of the commit message."""
    text: str = ""
    """The trailers of the description or the commit body. For a push, also the titles of its earlier commits."""
    tickets: dict[str, list[str]] | UnsetType = UNSET
    """Each value of `changes.ticket` with which the description was read -> its matches. Missing if `text` has all that
    can be searched, such as for an empty description."""
    head_branch: str = ""
    """Name of the branch that was merged. Empty for a push."""
    edited: str = ""
    """Time when the title or the description was last edited, if that was after the merge."""
    title_kept: bool = False
    """Whether the title is known not to have been edited after the merge, so that `edited` concerns the description."""


class Contributor(Record, frozen=True, kw_only=True):
    """A person or program that contributed to a change."""

    name: str
    """Login, such as `dana` or `renovate[bot]`, or the name in a commit if GitHub knows no account."""
    roles: list[Literal["author", "commit author", "co-author", "pusher"]]
    """`author`: opened the pull request; `pusher`: pushed to its branch, also commits that were replaced later."""
    has_account: bool = True


class Review(Record, frozen=True, kw_only=True):
    """An approval of a pull request, or in `late_comments` a review without one."""

    by: str
    """Login of the reviewer."""
    when: str
    machine: bool = False
    """Whether the reviewer is an app or in `scope.machine_accounts`."""
    contributor: bool = False
    """Whether the reviewer contributed to the change."""
    current: bool = True
    """Whether it is for the merged version."""
    authorized: bool | None = True
    """Whether the reviewer had write access at that time. `null` if nothing proves it."""
    proof: str = ""
    """What proves the access, as a clause: "pushed on 2026-02-03"."""


class Approvals(Record, frozen=True, kw_only=True):
    """Who wrote and approved a change."""

    contributors: list[Contributor]
    reviews: list[Review]
    """Approvals that were valid at the merge."""


class CheckResult(Record, frozen=True, kw_only=True):
    """The state of a check or commit status of the merged version at the time of the merge. Later reruns do not count."""

    name: str
    state: Literal["passed", "failed", "skipped", "pending"]
    finished: str = ""
    app: int = 0
    """ID of the app that reported it. 0 for a commit status whose app is unknown, or that a person set."""
    page: str = ""


class ChangeRecord(Record, frozen=True, kw_only=True):
    """A merged pull request or a push that changed a production branch."""

    commit: str
    """The last commit that it added. With the repository and the branch, it identifies the change."""
    commits: list[str]
    """All commits that it added to the first-parent history, newest first."""
    number: int = 0
    """Number of the pull request. 0 if there is none."""
    entered: Literal["pull request", "push", "force push", "unknown"]
    merged_at: str
    merged_by: str
    page: str
    """URL of the pull request or the commit."""
    request: Request | None = None
    approvals: Approvals | None = None
    late_reviews: list[Review] = []
    """Approvals after the merge. More can follow, which is no contradiction."""
    late_comments: list[Review] | UnsetType = UNSET
    """Reviews after the merge that GitHub recorded as comments. They are no approvals. Missing if none was read."""
    deleted_reviewers: list[str] | UnsetType = UNSET
    """Times of the reviews by deleted accounts. GitHub does not distinguish these accounts, so `approvals` has at most
    the last of their reviews. Missing if there are none."""
    checks: list[CheckResult] | None = None
    """Empty only if GitHub would still have checks, and there were none."""
    unread: dict[Literal["request", "approvals", "checks"], Unread] = {}
    """The reason for each of these fields that is `null`."""


class Mismatch(Record, frozen=True, kw_only=True):
    """A change on which the commits of the branch, the activity log and the merged pull requests disagree."""

    when: str
    commit: str
    message: str
    """What does not match, as a sentence."""
    page: str = ""


class Span(Record, frozen=True, kw_only=True):
    """All changes of a branch from `start` to before `end`. It lies within one calendar month."""

    branch: str
    start: str
    end: str
    changes: list[ChangeRecord]
    missing_from: dict[str, list[Literal["commits", "activity", "pull requests"]]] = {}
    """Commit of a change -> the sources that should contain it, but do not. A push needs no pull request."""
    mismatches: list[Mismatch] = []
    unread: dict[Literal["commits", "activity", "pull requests"], Unread] = {}
    """Sources that could not be compared for this time."""


class RequiredCheck(Record, frozen=True, kw_only=True):
    """A check that a rule requires."""

    name: str
    app: int = 0
    """ID of the app that must report it. 0 for any."""


class Rule(Record, frozen=True, kw_only=True):
    """What one ruleset, or the classic protection, required of a branch."""

    id: str
    """`ruleset/ID` or `classic`."""
    name: str
    active: bool
    """Whether it was enforced and applied to the branch."""
    pull_request: bool = False
    approvals: int = 0
    checks: list[RequiredCheck] = []
    page: str = ""


class RuleVersion(Record, frozen=True, kw_only=True):
    """A version in the history of a ruleset. It applies until the next one."""

    rule: Rule
    since: str
    by: str = ""
    """Who saved it. Empty if GitHub does not name them."""


class RuleEvaluation(Record, frozen=True, kw_only=True):
    """What GitHub recorded when it applied the active rules to a change."""

    commit: str
    pull_request: bool
    """Whether a rule required a pull request."""
    checks_passed: bool
    """Whether a rule required checks, and the change met all such rules. GitHub does not name the checks."""


class BranchRules(Record, frozen=True, kw_only=True):
    """The rules of a branch today, and their history."""

    branch: str
    current: list[Rule] | None
    versions: list[RuleVersion] = []
    """Versions of the rulesets, oldest first. The rule is known from the first version of a ruleset on. A ruleset that
    has not changed since a known time has a version for that time."""
    created: dict[str, str] = {}
    """ID of a rule -> when it was created, if that is known. Before this time, it required nothing."""
    unread: Unread | None = None
    """Why `current` is `null`, or why earlier versions are missing."""
    evaluations: list[RuleEvaluation] | UnsetType = UNSET
    """For changes of the last month that precede the known versions. Missing if none was read."""


class BypassRecord(Record, frozen=True, kw_only=True):
    """A use of a bypass that GitHub recorded."""

    branch: str
    commit: str
    actor: str
    when: str


class ReleaseRecord(Record, frozen=True, kw_only=True):
    """A published release."""

    tag: str
    commit: str
    published: str
    digest: str = ""
    """Digest of its image, if the release or a deployment names exactly one."""
    page: str = ""


class DeploymentApprover(Record, frozen=True, kw_only=True):
    """An approval of a deployment."""

    by: str
    """Login on GitHub. For gocdnext, the name in `scope.people` or an e-mail address."""
    when: str = ""
    """Empty if the server does not record it."""
    machine: bool = False
    author: bool | None = False
    """Whether the approver wrote one of the deployed commits. `null` if unknown."""
    started: bool = False
    """Whether the approver also started the run."""
    gate: str = ""
    """Name of the approval gate in `gates`. Empty for GitHub Actions."""


class Base(Record, frozen=True, kw_only=True):
    """How much of a branch a deployed commit contains."""

    commit: str
    """The newest commit of the branch's first-parent history that it contains. Empty if none was found."""
    since: str = ""
    """If the search ended early: the time before which it can contain further changes."""


class DeploymentRecord(Record, frozen=True, kw_only=True):
    """A deployment to production."""

    id: str
    """ID of the fact `deployment`, which waivers name."""
    product: Literal["GitHub Actions", "gocdnext"]
    environment: str
    commit: str
    """The deployed commit. It contains the changes up to this one."""
    bases: dict[str, Base] = {}
    """Production branch -> how much of it the commit contains, if that is known."""
    when: str
    outcome: Literal["succeeded", "failed", "running"]
    digest: str = ""
    required: int = 0
    """Number of required approvals. 0 if there is no gate."""
    gates: dict[str, int] = {}
    """Name of each approval gate of gocdnext -> its required approvals."""
    approvers: list[DeploymentApprover] | None
    one_of: bool = False
    """Whether only one of `approvers` approved this deployment, and it is unknown who."""
    bypass: str = ""
    """How it passed its gate without an approval, as a predicate: "started although ben had rejected it"."""
    unread: Unread | None = None
    """Why `approvers` is `null`, or why it is unknown whether the gate was bypassed, a label reduced the required
    approvals correctly, or an approver is an author."""
    page: str = ""
    creator: str | UnsetType | None = UNSET
    """The account that recorded it, if no job did. `null` if it is unknown whether a job did."""
    unknown_workflow: str | UnsetType = UNSET
    """File name of the workflow, if a job deployed without an approval, and the default branch does not contain it."""
    ancestry: Literal["branch", "tag", "none"] | Unread | UnsetType = UNSET
    """Whether the commit is on a production branch, only on a protected release tag, or on none of them. Missing if
    the reading did not check it."""


Topic = Literal["changes", "checks", "rules", "bypasses", "releases", "deployments", "deployment approvals"]


class Coverage(Record, frozen=True, kw_only=True):
    """How far back a source had data when it was read."""

    topic: Topic
    source: str
    """Name for reports, such as "GitHub's check runs"."""
    start: str
    """From when the data is complete. Empty if it could not be read at all."""
    unread: Unread | None = None
    """Why earlier data, or all data, is missing."""
    omitted: dict[str, Unread] = {}
    """Time of each deployment after `start` that could not be read -> the reason."""
    has_earlier: bool = False
    """Whether the source lists a deployment to production before `start`."""


class Imported(Record, frozen=True, kw_only=True):
    """When a reading was added to the store from `auditor-readings.jsonl`."""

    at: str
    sha256: str
    """SHA-256 of the file."""


class Reading(Record, frozen=True, kw_only=True):
    """One part of what was read about a repository. Each part is complete and is stored at once."""

    format: str = READING_VERSION
    repository: str
    """`OWNER/NAME`."""
    repository_id: int | UnsetType = UNSET
    """GitHub's ID of the repository, which remains if it is renamed or transferred. Missing if it was not read."""
    former_names: list[str] | UnsetType = UNSET
    """Names in `auditor.yaml` or in Git remotes that GitHub redirected to the repository. Missing if there are none."""
    renamed_branches: dict[str, str] | UnsetType = UNSET
    """Former name of a production branch -> its name in this reading. Missing if the activity log shows none."""
    account_ids: dict[str, int] | UnsetType = UNSET
    """Login -> GitHub's ID of the account, which remains if it is renamed. Missing if none was read."""
    read_at: str
    spans: list[Span] = []
    rules: list[BranchRules] = []
    bypasses: list[BypassRecord] = []
    releases: list[ReleaseRecord] = []
    deployments: list[DeploymentRecord] = []
    coverage: list[Coverage] = []
    """For each topic that this part contains."""
    process: Process | UnsetType = UNSET
    """The process that `auditor.yaml` declared for the repository. Missing if it declared none."""
    production: bool | UnsetType = UNSET
    """`false` if `auditor.yaml` declared this for the repository. Missing otherwise."""
    imported: Imported | UnsetType = UNSET
    """Missing if a writer of the store read it from the source."""


class Interruption(Record, frozen=True, kw_only=True):
    """Why a repository was not read completely. Reading again continues after the stored parts."""

    repository: str
    unread: Unread
    resumes_at: str = ""
    """When the rate limit ends. Empty for other errors."""


class Wanted(Record, frozen=True, kw_only=True):
    """What to read for the register."""

    start: str
    stored: dict[str, list[tuple[str, str]]] = {}
    """`REPOSITORY@BRANCH` -> the times whose changes need not be read again, each from its start to before its end."""
    settled_deployments: frozenset[str] = frozenset()
    """IDs of the deployments whose approvals need not be read again."""
    evaluated: dict[str, frozenset[str]] = {}
    """`REPOSITORY@BRANCH` -> the commits whose `RuleEvaluation` need not be read again."""


class StoredReading(Record, frozen=True, kw_only=True):
    """A reading for the register of changes. Its record is never changed or removed. Its lists are divided into
    contents, each named by its SHA-256, so that readings share what has not changed."""

    format: str = FORMAT
    """Version of the store format."""
    number: int
    """Number of the reading."""
    previous: str
    """SHA-256 of the previous record. Empty for the first reading."""
    written_at: str
    """Time when the reading was stored, according to the clock of the machine."""
    writer: str
    """Random value by which a writer recognizes its own record."""
    reading: Reading
    """The reading without the following lists."""
    changes: list[list[str]] = []
    """For each span, the contents with its changes."""
    rules: list[str] = []
    """Contents with the rules."""
    bypasses: list[str] = []
    """Contents with the bypasses."""
    releases: list[str] = []
    """Contents with the releases."""
    deployments: list[str] = []
    """Contents with the deployments."""
    answers: str = ""
    """SHA-256 of the API responses, as in `Run`."""
    left_out: int = 0
    """Number of responses that are not kept."""
