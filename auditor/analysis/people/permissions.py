"""The input of the count: who can do what to one service, independent of the products.

The count runs twice. In the open run, everything that could not be read permits as much as possible. In the closed
run, it permits nothing.
"""

from collections.abc import Mapping
from typing import Literal

from msgspec import UNSET, Struct, UnsetType

from auditor.model.control import Process
from auditor.model.facts.services import FileEdit, FixOrder, PathActor
from auditor.model.gap import Gap
from auditor.model.place import At
from auditor.model.plans import Feature
from auditor.model.question import Answer, Statement
from auditor.model.setting_change import GithubSetting

Account = str
"""`SYSTEM:NAME` in lower case, such as `github:ana`, `key:my-org/pay/ci`, `gocdnext:ana@example.com` or `cluster:ana`. A
name that starts with `?` stands for a person who is known to exist, but not by name: `github:?1`."""
Unread = tuple[Gap, ...]
"""Reasons why something is not fully known. Empty if it is."""
Requirement = Literal["pull request", "approvals", "code owner review", "fresh approvals", "last push approved"]
Right = Literal["push", "approve", "merge", "start", "account", "any account"]
"""What a person can do as a machine account. `push`: to a pull request; `approve`: also open one; `merge`: unless pushes
are restricted; `start`: the job; `account`: everything that its groups permit; `any account`: the same for all groups
of its system, because the account is unknown."""
Program = Literal["", "agent", "token", "app"]
"""A program that fixes keep if they can. `agent`: it acts for its holders; `token`: the `GITHUB_TOKEN` of a coding agent,
whose fix makes it read-only; `app`: its `unread` is the question whether it acts for them."""
OUTSIDER: Account = "github:?outsider"
"""The account of a person without write access."""
ADMINISTRATOR = "an administrator"
"""`Group.name` for the administrators of a repository."""


class People(Struct, frozen=True, eq=False):
    """Who uses which account. All services share one instance."""

    holders: Mapping[Account, frozenset[str]] = {}
    """Account -> names of the people who can use it; empty for a machine account whose key no person holds. Any other
    account belongs to one person, who has no other account in the same system. In the open run, this person can also
    have one such account in each other system. To name this person as a holder, such as of a deploy key, use the
    account as the name: `github:ana`."""
    only_in: Mapping[str, str] = {}
    """Name of a person -> the only system for which the person's accounts are declared. In the open run, this person
    can also have one undeclared account in each other system."""
    undeclared: frozenset[Account] = frozenset()
    """The other accounts of all services. With them, the people that a path names do not depend on which services were
    counted before."""


class Group(Struct, frozen=True, kw_only=True, cache_hash=True):
    """The accounts in one system that have a permission."""

    name: str
    """Description of one member, such as "a member of `my-org/sre`" or "an administrator"."""
    system: str
    accounts: frozenset[Account]
    """Accounts that are known to have the permission. Services share equal sets, so their hashes are computed once."""
    unread: Unread = ()
    """If not empty, every account of the system can have the permission in the open run, including unnamed ones."""
    repository: str = ""
    """For a role on GitHub, the repository."""
    at: At


class Fix(Struct, frozen=True, kw_only=True):
    """A change of a file or setting."""

    control: str
    """ID of the control that requires it. Empty if there is none."""
    text: str
    """What to change, as an instruction."""
    at: At
    needs: Feature | UnsetType = UNSET
    """Feature of GitHub's plan that the instruction uses. Missing if there is none."""
    settings: tuple[GithubSetting, ...] = ()
    """The settings on GitHub that it changes."""
    edits: tuple[FileEdit, ...] = ()
    target: str = ""
    """See `ProvenFix.target`."""
    order: FixOrder | UnsetType = UNSET


class Machine(Struct, frozen=True, kw_only=True, cache_hash=True):
    """A machine account that acts for a group of people: they can read its key, or cause a workflow that uses it."""

    account: Account
    """It must be in `People.holders`, unless it is the account of a person."""
    holders: Group
    rights: frozenset[Right]
    action: str
    """What a holder can do, such as "can read the secret `KEY` and act as the App `release`"."""
    unread: Unread = ()
    """If not empty, the account acts for the holders only in the open run."""
    fix: Fix
    """How to take the account from the holders."""
    entry: JobInput | None = None
    """If the holders are outsiders, the input with which they control the job that has the key."""
    program: Program = ""
    approvals_off: Statement | None = None
    """For an App that may approve, the statement that it does not approve the changes of people."""
    best_answer: Answer | None = None
    """For an App, the answer to its question that comes before the proven ones."""
    not_installed: Statement | None = None
    """For an App of selected repositories that has not acted in this one, the statement that it has no access."""
    bypasses: tuple[KeyBypass, ...] = ()
    """If not empty, the holders can read the key only with one of these."""
    at: At


class Bypass(Struct, frozen=True, kw_only=True):
    """A permission to ignore rules of a branch."""

    group: Group
    """Accounts that can push to the repository and have the permission. Apps and keys need not be `writers`."""
    requirements: frozenset[Requirement]
    """Requirements that do not apply to the group."""
    approvals: int | None = None
    """Approvals that the remaining rules require of the group. None for those of the branch."""
    unread: Unread = ()
    """If not empty, the group has the permission only in the open run."""
    settings: tuple[GithubSetting, ...] = ()
    """The changes that remove it."""
    merged_with: int | None = None
    """If it stands for unexplained merges by one person, the most approvals that one of them had."""
    actor: str = ""
    """The actor of the rule. Empty if it is unknown."""
    declared_actor: str = ""
    """The actor of the rule, if it is in `scope.bypass_actors`."""
    at: At


class KeyBypass(Struct, frozen=True):
    """A bypass of a branch whose jobs get the key of a machine account."""

    repository: str
    bypass: Bypass


class Branch(Struct, frozen=True, kw_only=True, cache_hash=True):
    """A branch with all its rules combined, or other Git references that a job runs: any branch, or tags."""

    name: str
    """Description, such as "`main`", "any branch" or "a tag `v*`"."""
    type: Literal["branch", "branches", "tags"] = "branch"
    """`branches`: any branch, or those that match a pattern."""
    writers: Group
    """Accounts that can push to the repository and approve pull requests."""
    pushers: Group | None = None
    """Accounts that can push to this branch or merge into it. None if all writers can."""
    pull_request: bool = False
    approvals: int = 0
    dismisses_stale: bool = False
    last_push: bool = False
    code_owner_review: bool = False
    workflows_approve: At | None = None
    """Location of the setting that lets a writer approve a pull request with a workflow. None if there is none."""
    workflows_unread: Unread = ()
    """If not empty, workflows can approve pull requests in the open run."""
    bypasses: tuple[Bypass, ...] = ()
    """A bypass list that could not be read is one entry, whose group has `unread` and no accounts."""
    unread: Unread = ()
    """If not empty, there can be more rules: the branch cannot be changed in the closed run."""
    reviews_unread: Unread = ()
    """If not empty, more reviews can be required: in the closed run, only a bypass of the approvals can change it."""
    fix: Fix | None = None
    """For references other than a production branch: how to limit the job to `Job.protected`."""
    restriction: Fix | None = None
    """For a reference that is created or moved without a review: the rule that prevents this."""
    setting: GithubSetting | None = None
    """The rule on GitHub to which fixes add reviews. None if the rules were not read."""
    implied: tuple[GithubSetting, ...] = ()
    """The other changes without which new approvals could be bypassed."""
    at: At
    """Location of the rule that requires reviews. Without such a rule, the location of the branch."""

    @property
    def fresh_approvals(self) -> int:
        """Return how many approvals must follow the last push."""
        return self.approvals if self.dismisses_stale else min(self.approvals, self.last_push)


UNNAMED_GATE = "an environment"
"""Name of a gate whose environment is unknown."""


class Gate(Struct, frozen=True, kw_only=True, cache_hash=True):
    """An approval gate before a job."""

    name: str
    required: int
    approvers: Group
    kept_by_server: bool = False
    """Whether the gate still applies if a change edits the pipeline file."""
    excludes: Literal["", "starter", "author"] = ""
    """Account that cannot approve: the one that started the run, or the one that made the last edit."""
    bypass: Group | None = None
    """Accounts that can start the job without the approvals."""
    unread: Unread = ()
    """If not empty, the gate is absent in the open run, and blocks the job in the closed run."""
    repository: str = ""
    """For an environment on GitHub, its repository."""
    pull_request_into: str = ""
    """If the gate is the review of a pull request that the job opens, the repository that receives it."""
    at: At


Owners = tuple[Group | None, ...]
"""The code owners of some files, one entry for each different set of owners; None for files without owners. A change
can edit any one of these files."""


class JobInput(Struct, frozen=True, kw_only=True):
    """An input of a job other than its own commit, through which a change can enter."""

    name: str
    """Such as "the action `my-org/actions/setup@main`"."""
    action: str = ""
    """What the person does, with `{s}` and `{es}` for the endings of verbs in the singular. For a third party, a clause
    with its subject. Empty if the input is a branch or tag."""
    actor: PathActor = "person"
    origin: str = ""
    """`Input.origin`. Empty for a secret."""
    expression: str = ""
    """`Input.name`, such as `github.event.comment.body`. Empty for a secret."""
    cache: str = ""
    """The cache that carries the change, such as "the cache of `actions/cache`". Empty if there is none."""
    fix: Fix
    """How to remove the input."""
    entered: At
    """Location at which the value enters the pipeline."""
    at: At
    """Location at which the job uses it."""


class Job(Struct, frozen=True, kw_only=True, cache_hash=True):
    """A job that changes production or has the credentials for it, with one of its triggers. A branch that Argo CD,
    Flux or another system deploys is a job without a `definition`."""

    name: str
    """Such as `main/deploy`."""
    other_system: bool = False
    """Whether `name` is a system that is not read, so that its steps and gates are unknown."""
    credential: str = ""
    """For a job that does not change production itself, what it receives, such as "the secret `PROD_KEY`"."""
    credential_name: str = ""
    """The name in `credential`, if it is a secret or role."""
    source: Branch
    """Branch whose content the job runs or deploys."""
    owners: Owners = (None,)
    """Code owners of this content."""
    protected: Branch | None = None
    """Production branch that replaces `source` and `definition` after their `fix`."""
    trigger: str
    """How the job starts, such as `on a push` or `manually`."""
    starters: Group | None = None
    """Accounts that can start the job. None if it starts without a person; the account that pushed or merged is then
    the starter."""
    gates: tuple[Gate, ...] = ()
    definition: Branch | None = None
    """Branch from which the CI system reads the pipeline file. None if no file can change the job."""
    definition_owners: Owners = (None,)
    """Code owners of the pipeline files."""
    needs_edit: bool = False
    """Whether no trigger starts the job for `source`, so that the change must add one to the pipeline file."""
    input: JobInput | None = None
    """The input that `source` determines. None if this is the commit of the run."""
    gate_limit: str = ""
    """Why the approval gates that the job has, or may have, do not count for `input`. Empty if none is left out."""
    machines: tuple[Machine, ...] = ()
    """Machine accounts with rights in the repository of `source`."""
    outsiders: Group | None = None
    """If set, only these people act: with a fork, and as `machines`, which they hold."""
    unread: Unread = ()
    """If not empty, the job exists only in the open run."""
    at: At


class DirectAccess(Struct, frozen=True, kw_only=True):
    """A permission to change production without Git."""

    type: Literal["CI server", "cluster"]
    name: str
    """Name of the server or cluster."""
    group: Group
    gates: tuple[Gate, ...] = ()
    """Approval gates that the CI server adds to every pipeline."""
    images: tuple[str, ...] = ()
    """The only images that it affects. Empty for all."""
    fix: Fix
    """How to remove the permission. After this fix, the count assumes that no known member has it."""


class Permissions(Struct, frozen=True, kw_only=True):
    """Everything that can change one service in production."""

    people: People
    jobs: tuple[Job, ...] = ()
    direct: tuple[DirectAccess, ...] = ()
    process: Process = "gated"
    """It determines the fixes, not the number."""
    required: int = 2
    """Number of people that the plan leads to."""
