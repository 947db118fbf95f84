"""Settings and activity of repositories on GitHub. Each rule is recorded as configured. A change must meet the
requirements of all rules, so a rule that could not be read can only add requirements."""

from typing import Literal

from msgspec import UNSET, UnsetType

from auditor.model.place import At
from auditor.model.plans import GithubPlan
from auditor.model.record import Fact, Record, Remark

Requirement = Literal[
    "pull request", "approvals", "further approvals", "code owner review", "fresh approvals", "last push approved",
    "checks", "linear history", "no force push", "no deletion", "no new tags", "no moved tags", "no deleted tags",
]  # fmt: skip
"""Requirements that the rules of a branch or tag can have, as named in messages."""
GHOST = "ghost"
"""The login that GitHub shows for a deleted account."""
DELETED_REVIEWER = "a deleted account"
UNKNOWN_ACTOR = "a deploy key or a deleted account"
"""The actor of a push or merge if GitHub names none."""
UNKNOWN_ACCOUNT = "?"
"""Placeholder in lists of accounts for a contributor whom GitHub cannot identify."""
Way = Literal["always", "pull requests", "unseen"]
"""When an actor can bypass requirements: always, only when merging a pull request, or always and without a record on
GitHub."""
ConfirmedWay = Literal["always", "pull requests", "unseen", "possibly"]
"""How an actor can bypass rules, as a confirmation states it. `possibly`: the list has no other actors, but need not
have this one."""


class MergeMethod(Record, frozen=True, kw_only=True):
    """A merge method that the repository allows."""

    name: str
    """`merge`, `squash` or `rebase`."""
    title: str = ""
    """Default title of squash commits, such as `PR_TITLE` or `COMMIT_OR_PR_TITLE`. Empty for other methods."""
    at: At


class HostedRepository(Fact, frozen=True, kw_only=True):
    """The settings of a repository on GitHub.

    ID: `REPOSITORY`.
    """

    default_branch: str
    """Name of the default branch."""
    named: bool = True
    """Whether the configuration contains the name of the repository, not only a glob."""
    merge_methods: list[MergeMethod] | None = []
    """Allowed merge methods."""
    code_owners_enforced: bool | None = True
    """Whether the GitHub plan supports required reviews by code owners."""
    release_tags: list[str] | None = []
    """Latest release tag in each format, such as `v1.4.0` and `charts/v0.9.1`. `v1.0.0` if there is none."""
    visibility: Literal["", "public", "private", "internal"] = ""
    """Who can read the repository. Empty if it was not read."""
    closed_to: list[Literal["forks", "pull requests", "issues", "discussions"]] = []
    """What the settings deny to people without write access."""
    plan: GithubPlan | UnsetType = UNSET
    """Plan of the owner. Missing if it was not recorded, and for public repositories, which have all features."""
    server: Literal["Enterprise Server", "ghe.com"] | UnsetType = UNSET
    """Product that hosts the repository. Missing for github.com, and if it was not recorded."""
    personal: bool | UnsetType = UNSET
    """`true` if the owner is a user. Missing for organizations, and if it was not recorded."""


class DeployKey(Record, frozen=True, kw_only=True):
    """A deploy key with write access."""

    title: str
    """Title of the key. In `scope.people`, the key is `deploy-key:TITLE`."""
    added_by: str
    """Login of the person who added the key. Empty if GitHub does not name one."""
    at: At


class RepositoryAccess(Fact, frozen=True, kw_only=True):
    """The accounts that can write to a repository, directly or through a team or the organization.

    ID: `REPOSITORY#access`.
    """

    writers: list[str]
    """Logins with at least the role `write`."""
    maintainers: list[str] = []
    """Logins with at least the role `maintain`."""
    administrators: list[str] = []
    """Logins with the role `admin`."""
    complete: bool | None = True
    """`true` if no other account has one of these roles, `null` if this is unknown."""
    administrators_complete: bool | None = True
    """`true` if there are no other administrators, `null` if this is unknown. It is `true` if `complete` is."""
    deploy_keys: list[DeployKey] | None = []
    """Deploy keys with write access. Read only if deploy keys can bypass a rule."""


class Team(Fact, frozen=True, kw_only=True):
    """A team on GitHub that owns files, reviews deployments or can bypass rules, or the owners of an organization.

    ID: `organization/teams/OWNER/SLUG` in lower case, or `organization/owners/OWNER`.
    """

    members: list[str]
    """Logins of the members, including those of child teams."""
    complete: bool | None = True
    """`true` if there are no other members, `null` if this is unknown."""
    number: int = 0
    """GitHub's ID of the team, as in the actor `team 301`. 0 if it is unknown, and for the owners."""


class HostedCodeOwners(Fact, frozen=True, kw_only=True):
    """The errors that GitHub reports for the CODEOWNERS file.

    ID: `REPOSITORY/CODEOWNERS`, regardless of the folder of the file.
    """

    errors: list[Remark] | None
    """Lines that GitHub ignores, and owners without write access."""
    invalid_lines: list[int] | UnsetType = UNSET
    """Numbers of the lines in `errors`. Missing if there are none."""


class PossibleBypass(Record, frozen=True, kw_only=True):
    """An actor that may be able to bypass classic branch protection. GitHub does not show whether it can."""

    actor: str
    """The actor, written as in `bypass.actor`."""
    requirements: list[Requirement]
    """Requirements that may not apply to the actor. All rules are combined."""
    at: At


class RuleQuestion(Record, frozen=True, kw_only=True):
    """The question about a bypass list or a classic rule, which only administrators can read."""

    id: str
    """ID of the question."""
    known: str = ""
    """What every reader can see of the rule. A confirmation lapses if it changes."""
    answer: str = ""
    """What an administrator's token has read. Empty for other tokens."""
    is_safe: bool = False
    """Whether the answer cannot cause a finding, such as an empty bypass list."""
    declared_actors: dict[str, Way] | UnsetType = UNSET
    """Each actor that can bypass this rule of a production branch -> when. Missing if the rule was not read, if
    `scope.bypass_actors` is empty, or if it lacks one of the actors."""
    hidden_actors: int | UnsetType = UNSET
    """Number of actors on a hidden bypass list, 0 if GitHub shows none. Missing if the list was read, if it belongs to
    a classic rule, or if `scope.bypass_actors` is empty."""


class Branch(Fact, frozen=True, kw_only=True):
    """A branch.

    ID: `REPOSITORY@BRANCH`.
    """

    name: str
    """Name of the branch."""
    production: bool
    """Whether it is a production branch: the default branch, or one in `scope.production.branches` or `services`."""
    created: str | None = ""
    """Time when the branch was created (RFC 3339). Empty if it was created before the audit period and more than a
    month ago, and for production branches."""
    changed: str | None = ""
    """Date of the last commit, according to the commit. Empty for production branches."""
    reports: list[str] | None = []
    """Status checks that reported a result for the latest merged pull requests. With `reports_expired`, the required
    checks if the workflows report all of them for each pull request, and otherwise `null`."""
    reports_expired: bool | UnsetType = UNSET
    """`true` if GitHub has deleted the check results of the latest merged pull requests. Missing otherwise."""
    team_approvals: bool | None = False
    """Whether every change needs the approval of a certain team, although no number of approvals is required. `null` if
    this is possible, but not certain."""
    last_push_approvals: bool | None = False
    """Whether the last push needs an approval, although no number of approvals is required. `null` if this is possible,
    but not certain."""
    possible_bypasses: list[PossibleBypass] = []
    """Users with a custom role if the rule does not apply to administrators, and the actors that can bypass pull
    requests if it does. Includes those in `scope.bypass_actors`."""
    read_only_token: bool | UnsetType = UNSET
    """Whether workflows without `permissions` can only read. Missing if the branch requires no approval, or the setting
    was not read."""
    questions: list[RuleQuestion] | UnsetType = UNSET
    """Questions that the rules raise for tokens that cannot read them. Missing if there are none."""
    pushing_jobs: list[str] | UnsetType = UNSET
    """Up to three jobs that may push to this production branch. Missing if there are none."""
    writers: int | UnsetType = UNSET
    """Number of accounts with write access, for a production branch. Missing if it is unknown or above 10."""


class Reviews(Record, frozen=True, kw_only=True):
    """The requirements for pull requests in a branch rule."""

    approvals: int
    """Number of required approvals."""
    code_owners: bool = False
    """Whether an owner of the changed files must approve."""
    dismisses_stale: bool = False
    """Whether a new push dismisses earlier approvals."""
    last_push: bool = False
    """Whether someone other than the last pusher must approve."""
    dismissal_restricted: bool = False
    """Whether only certain people can dismiss reviews."""
    merge_methods: list[str] = []
    """Allowed merge methods. Empty if all methods of the repository are allowed."""
    at: At


class RequiredCheck(Record, frozen=True, kw_only=True):
    """A status check that must pass."""

    name: str
    """Name of the status check."""
    app: str = ""
    """ID of the GitHub App that must report the check. Empty if any source is accepted."""
    at: At


class BranchRule(Fact, frozen=True, kw_only=True):
    """A rule that applies to a branch: classic branch protection or a ruleset.

    ID: `REPOSITORY@BRANCH#RULE`.
    """

    branch: str
    """ID of the `branch`."""
    name: str
    """`classic protection` or the name of the ruleset."""
    inherited_from: Literal["Organization", "Enterprise"] | UnsetType = UNSET
    """Owner of the ruleset. Missing if the rule belongs to the repository."""
    saved: str | UnsetType = UNSET
    """Time of the last change of the ruleset (RFC 3339). Missing if it is unknown, as for classic protection."""
    reviews: list[Reviews] = []
    """Requirements for pull requests. Empty if no pull request is required."""
    required_teams: bool = False
    """Whether certain teams must approve changes to some or all files."""
    checks: list[RequiredCheck] = []
    """Required status checks."""
    workflows: list[str] = []
    """Paths of GitHub Actions workflows that must pass."""
    merge_queue: str = ""
    """Merge method of the merge queue. Empty if there is none."""
    linear_history: bool = False
    """Whether merge commits are blocked."""
    blocks_force_push: bool = False
    """Whether force pushes are blocked."""
    blocks_deletion: bool = False
    """Whether deletion of the branch is blocked."""
    force_pushers: list[str] | None = []
    """Actors that can force-push although the rule blocks it for others."""
    restricts_pushes: bool = False
    """Whether only `pushers` can push to the branch or merge into it."""
    pushers: list[str] | None = []
    """Actors that can push or merge if `restricts_pushes` is `true`, written as in `bypass.actor`, and custom roles
    that may allow it. A control that uses this field must name it: `branch_rule` does not include its gaps."""


class TagRule(Fact, frozen=True, kw_only=True):
    """A ruleset that applies to release tags.

    ID: `REPOSITORY#tags/NUMBER`, with the number of the ruleset.
    """

    repository: str
    """ID of the `hosted_repository`."""
    name: str
    """Name of the ruleset."""
    tags: list[str] = []
    """Tags in `hosted_repository.release_tags` that the ruleset applies to."""
    blocks_creation: bool = False
    """Whether the creation of tags is blocked."""
    blocks_update: bool = False
    """Whether existing tags cannot be moved."""
    blocks_deletion: bool = False
    """Whether the deletion of tags is blocked."""


class Bypass(Fact, frozen=True, kw_only=True):
    """An actor that can bypass requirements of a branch. All rules are combined: a requirement counts as bypassed only
    if no rule imposes it on the actor.

    ID: `REPOSITORY@BRANCH#ACTOR`.
    """

    target: str
    """ID of the `branch`, or of the `hosted_repository` for release tags."""
    actor: str
    """Type and name of the actor: `role admin`, `team my-org/ops`, `app release-bot`, `user dana`, `deploy keys`,
    `organization owners` or `workflows`."""
    name: str | None
    """Name of the actor without its type, as in `scope.bypass_actors` and `scope.releasers`. `null` if only a number is
    known."""
    way: Way
    """When the actor can bypass the requirements. `pull requests`: only when merging a pull request; `unseen`: always,
    and GitHub does not record it."""
    lets_off: list[str]
    """Requirements that do not apply to the actor."""


class TagBypass(Bypass, frozen=True, kw_only=True):
    """An actor that can bypass the rules for release tags.

    ID: `REPOSITORY#tags/ACTOR`.
    """


class DeploymentReview(Record, frozen=True, kw_only=True):
    """The required reviewers of a deployment environment."""

    reviewers: list[str]
    """Reviewers, such as `team sre-team` or `user dana`. One approval is enough."""
    machine_accounts: list[str] = []
    """Reviewers that are in `scope.machine_accounts`, and teams that consist of such accounts."""
    self_review: bool
    """Whether the person who started the deployment can approve it."""
    at: At


class Environment(Fact, frozen=True, kw_only=True):
    """An environment on GitHub, with the rules for workflow jobs that use it. Environments other than production are only
    listed if they have required reviewers.

    ID: `REPOSITORY#environments/NAME`.
    """

    name: str
    """Name of the environment."""
    production: bool | None = True
    """Whether it is a production environment. `null` if only its name suggests it."""
    reviews: list[DeploymentReview] = []
    """Required reviewers. Empty if no approval is required."""
    unrestricted: list[Remark] | None = []
    """Settings that let any branch or tag deploy. Empty if only selected ones can, and for other environments than
    production."""
    refs: list[str] | None = []
    """Patterns of the branches and tags that can deploy, such as `branch main` and `tag v*`, or `protected branches`.
    Empty if there is no such list, and for other environments than production."""
    administrators_bypass: bool | None = False
    """Whether administrators can bypass these rules."""
    other_system: bool | UnsetType = UNSET
    """`true` if an App or the system in `deployed_by` deploys to it, and no record of a job was read. The rules do not
    apply to that system. Missing otherwise."""


class Approval(Record, frozen=True, kw_only=True):
    """An approval that was valid when the pull request was merged."""

    by: str
    """Login of the reviewer."""
    independent: bool
    """Whether the reviewer is a person who did not contribute to the change."""
    current: bool
    """Whether the approval is for the merged version, not for an earlier one."""
    left: bool = False
    """Whether the reviewer had write access then, but no longer has it."""
    cause: Literal["other account", "requester"] | UnsetType = UNSET
    """Why a person who is not in `people` is not independent: they contributed with another account in `scope.people`,
    or the description names them as the requester of an agent's change. Missing in other cases."""


class Change(Fact, frozen=True, kw_only=True):
    """A commit that was added to a production branch in the audit period.

    ID: `REPOSITORY@BRANCH/COMMIT`, with the first 12 digits of the commit hash.
    """

    branch: str
    """ID of the `branch`."""
    commit: str
    """Commit hash."""
    when: str
    """Time when the commit was added, according to GitHub (RFC 3339)."""
    entered: Literal["pull request", "push", "force push"] | None
    """How the commit was added. `null` if GitHub's records are contradictory."""
    entered_with: str = ""
    """ID of the last commit in the same pull request or push. Empty if it is this commit."""
    number: int = 0
    """Number of the pull request. 0 if there is none."""
    title: str | None = ""
    """First line of the commit message. For a merge commit, the title of the pull request. Only its type is kept, as in
    `fix: …`, unless a custom control reads `change` or `change.title`."""
    people: list[str] | None = []
    """Contributors to the change: their login, or their name if they have no known account."""
    accounts: list[str] = []
    """Accounts of all contributors according to GitHub, such as `dana` or `renovate[bot]`. `?` stands for a contributor
    whom GitHub cannot identify. Empty if the contributors are unknown."""
    merged_by: str | None = ""
    """Login of the account that merged the pull request or pushed the commit."""
    keys: list[str] | None = []
    """Deploy keys that may have been used for the push. For these pushes, GitHub reports the person who added the
    key."""
    approvals: list[Approval] | None = []
    """Approvals that were valid when the pull request was merged."""
    approvals_from_run: int | UnsetType = UNSET
    """Number of the stored run that read `approvals` before the account of an approver was deleted. Missing if this
    audit read them."""
    size: int | None = 0
    """Number of lines that the pull request added and removed."""
    page: str = ""
    """URL of the pull request, or of the commit."""
    program_writers: list[str] | UnsetType = UNSET
    """Apps and machine accounts that opened the pull request, or wrote or pushed a commit of it. Missing if none did."""
    program_approvers: list[str] | UnsetType = UNSET
    """Apps and machine accounts that approved it before the merge, also without write access. Missing if none did."""
    agents: list[str] | UnsetType = UNSET
    """The entries of `program_writers` that a person can direct: all except update and release bots. Missing if there
    are none."""
    unknown_requester: bool | UnsetType = UNSET
    """`true` if an agent wrote the change, and no contributor is a known person. Two people must then approve it. If
    only one did, `approvals` is `null`."""

    @property
    def is_update(self) -> bool:
        """Return whether only update and release bots contributed to the change."""
        return bool(self.accounts) and not self.agents and set(self.accounts) <= set(self.program_writers or ())

    @property
    def is_approved(self) -> bool | None:
        """Return whether another person approved the merged version. None if this is unknown."""
        return None if self.approvals is None else any(each.independent and each.current for each in self.approvals)


BYPASS_DAYS = 28
"""For how many days GitHub returns uses of bypasses: one month, and no month is shorter."""


class BypassUse(Fact, frozen=True, kw_only=True):
    """A use of a bypass, as recorded by GitHub.

    ID: the ID of the `change` that was added this way.
    """

    branch: str
    """ID of the `branch`."""
    actor: str
    """Login of the account that bypassed the rules."""
    when: str
    """Time of the push or merge (RFC 3339)."""
