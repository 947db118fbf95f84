"""The data of the fake server: organizations, people and repositories as plain records, and their roles.

Actors have the same names as in GitHub's responses: a login, or `SLUG[bot]` for an App. A deploy key is `key:TITLE`;
GitHub uses the login of the person who added it. Times are texts, such as `2026-09-01T10:00:00Z`.
"""

from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import Any

from tests.servers.github.patterns import hits, matches

RANKS = ("none", "read", "triage", "write", "maintain", "admin")
WRITE, MAINTAIN, ADMIN = 3, 4, 5
ROLE_IDS = {2: "maintain", 4: "write", 5: "admin"}
"""The IDs of roles in bypass lists."""
WORKFLOW = "github-actions[bot]"
"""The name of workflows as an actor. Everyone who can push a branch can write a workflow."""


@dataclass
class User:
    login: str
    id: int
    kind: str = "User"
    two_factor: bool = True


@dataclass
class Team:
    slug: str
    id: int
    members: set[str] = field(default_factory=set)
    secret: bool = False


@dataclass
class Role:
    """A custom role of an organization, based on a role of GitHub."""

    name: str
    id: int
    base: str
    bypasses_protection: bool = False


@dataclass
class App:
    """A GitHub App with its only installation, in `organization`. `repositories`: None for all repositories."""

    slug: str
    id: int
    organization: str
    permissions: dict[str, str] = field(default_factory=dict)
    repositories: set[str] | None = None

    @property
    def installation(self) -> int:
        return self.id * 10


@dataclass
class Actors:
    """A list of users, teams and Apps in a classic rule."""

    users: list[str] = field(default_factory=list)
    teams: list[str] = field(default_factory=list)
    apps: list[str] = field(default_factory=list)


@dataclass
class Protection:
    """A classic branch protection rule.

    - `approvals`: None if no pull request is required.
    - `checks`: None if no checks are required, otherwise context and App ID (or None).
    """

    pattern: str
    approvals: int | None = None
    dismiss_stale: bool = False
    code_owners: bool = False
    last_push: bool = False
    dismissers: Actors | None = None
    allowances: Actors | None = None
    checks: list[tuple[str, int | None]] | None = None
    strict: bool = False
    enforce_admins: bool = False
    pushers: Actors | None = None
    block_creations: bool = False
    force_pushes: bool = False
    force_pushers: Actors = field(default_factory=Actors)
    deletions: bool = False
    linear: bool = False
    conversations: bool = False
    signatures: bool = False
    lock: bool = False


@dataclass
class Ruleset:
    """A ruleset. Conditions, rules and bypass actors have the format of GitHub's responses."""

    id: int
    name: str
    rules: list[dict[str, Any]]
    bypass_actors: list[dict[str, Any]] = field(default_factory=list)
    conditions: dict[str, Any] = field(
        default_factory=lambda: {"ref_name": {"include": ["~DEFAULT_BRANCH"], "exclude": []}}
    )
    target: str = "branch"
    enforcement: str = "active"
    created_at: str = "2026-01-05T09:00:00Z"
    edits: list[Edit] = field(default_factory=list)
    """Oldest first (rulesets.py)."""

    @property
    def updated_at(self) -> str:
        return self.edits[-1].time if self.edits else self.created_at


@dataclass
class Edit:
    """An edit of a ruleset. `before`: the ruleset until then."""

    time: str
    actor: str
    before: Ruleset


@dataclass
class Release:
    """A release of a tag. `published_at`: None for a draft."""

    tag: str
    author: str | None
    created_at: str
    published_at: str | None
    body: str = ""
    prerelease: bool = False


@dataclass
class Key:
    """A deploy key. `used`: the time of its last use."""

    title: str
    id: int
    read_only: bool = True
    added_by: str | None = None
    created_at: str = "2026-01-05T09:00:00Z"
    used: str | None = None
    enabled: bool = True
    """False if the organization has disabled deploy keys."""


@dataclass
class Commit:
    sha: str
    parents: tuple[str, ...]
    files: dict[str, bytes]
    message: str
    date: str
    author: str | None
    committer: str | None = "web-flow"
    checks: list[dict[str, Any]] = field(default_factory=list)
    """Check runs, oldest first: {name, app, conclusion, completed_at}, optionally with started_at and suite
    (checks.py)."""
    statuses: list[dict[str, Any]] = field(default_factory=list)
    """{context, state, creator, created_at}."""
    coauthors: list[str] = field(default_factory=list)
    """The accounts of the `Co-authored-by` lines in the message."""
    signed: bool = False
    """Whether GitHub signed it."""


@dataclass
class Review:
    author: str | None
    state: str
    submitted_at: str
    commit: str
    id: int = 0


@dataclass
class Pull:
    """A pull request. `events`: entries of its timeline other than commits, with GraphQL names: {__typename, createdAt,
    actor, ...}."""

    number: int
    title: str
    author: str | None
    base: str
    branch: str
    commits: list[str]
    created_at: str
    updated_at: str
    body: str = ""
    labels: list[str] = field(default_factory=list)
    reviews: list[Review] = field(default_factory=list)
    pushers: dict[str, str | None] = field(default_factory=dict)
    """Commit -> the account that pushed it."""
    events: list[dict[str, Any]] = field(default_factory=list)
    merged_at: str | None = None
    merged_by: str | None = None
    merge_commit: str | None = None
    landed: list[str] = field(default_factory=list)
    """The commits that it added to the base branch."""
    closed: bool = False
    edited_at: str | None = None
    """When the description was last edited."""

    @property
    def head(self) -> str:
        return self.commits[-1]


@dataclass
class Repository:
    owner: str
    name: str
    id: int
    default_branch: str = "main"
    private: bool = True
    internal: bool = False
    """Private, but readable by all members of the enterprise."""
    archived: bool = False
    fork: bool = False
    topics: list[str] = field(default_factory=list)
    settings: dict[str, Any] = field(default_factory=dict)
    """Differences from the default merge settings."""
    collaborators: dict[str, str] = field(default_factory=dict)
    teams: dict[str, str] = field(default_factory=dict)
    keys: list[Key] = field(default_factory=list)
    invitations: dict[str, str] = field(default_factory=dict)
    """Login -> role, for invitations that were not accepted yet."""
    environments: list[Any] = field(default_factory=list)
    """The deployment environments (environments.py)."""
    stored: dict[tuple[str, str], dict[str, str]] = field(default_factory=dict)
    """(`secrets` or `variables`, `repository`, `organization` or an environment in lower case) -> name -> value."""
    stored_at: dict[tuple[str, str], str] = field(default_factory=dict, compare=False)
    """(environment, name) -> when a request stored this secret."""
    runners: list[list[str]] = field(default_factory=list)
    """The labels of each self-hosted runner."""
    actions_settings: dict[str, Any] = field(default_factory=dict)
    """`forks`, `policies`, `subject` and `gates`. See settings.py."""
    runs: dict[int, Any] = field(default_factory=dict)
    deployments: list[Any] = field(default_factory=list)
    """Workflow runs by ID, and deployment records, oldest first (deployments.py)."""
    actions: dict[str, Any] = field(
        default_factory=lambda: {"enabled": True, "allowed_actions": "all", "sha_pinning_required": False}
    )
    workflow: dict[str, Any] = field(
        default_factory=lambda: {"default_workflow_permissions": "read", "can_approve_pull_request_reviews": False}
    )
    protections: list[Protection] = field(default_factory=list)
    classic_disabled: bool = False
    """Whether classic branch protection is switched off."""
    rulesets: list[Ruleset] = field(default_factory=list)
    commits: dict[str, Commit] = field(default_factory=dict)
    branches: dict[str, str] = field(default_factory=dict)
    tags: dict[str, str] = field(default_factory=dict)
    releases: dict[str, Any] = field(default_factory=dict)
    """The response for the release of each tag. It is not validated."""
    published: list[Release] = field(default_factory=list)
    """The list of releases, oldest first (releases.py)."""
    retention: int = 90
    """Days for which workflow runs, check runs and commit statuses are kept."""
    retention_since: str = ""
    """When `retention` was set. What was created earlier is kept for 90 days."""
    deletes_checks: bool = False
    """Whether `retention` covers check runs and commit statuses, as on github.com since 2026-10-01."""
    created_at: str = "2026-01-05T09:00:00Z"
    pulls: dict[int, Pull] = field(default_factory=dict)
    activity: list[dict[str, Any]] = field(default_factory=list)
    """The activity log, newest entry last: {before, after, ref, timestamp, activity_type, actor}."""
    suites: list[dict[str, Any]] = field(default_factory=list)
    """Rule suites: {actor, before, after, ref, pushed_at, result}."""
    received: dict[str, list[dict[str, Any]]] = field(default_factory=dict)
    """Received checks, uploads and comments (received.py)."""

    @property
    def full_name(self) -> str:
        return f"{self.owner}/{self.name}"

    def keeps(self, created_at: str, now: str) -> bool:
        """Return whether the retention period of a workflow run, check run or commit status includes `now`."""
        days = self.retention if created_at >= self.retention_since else 90
        return datetime.fromisoformat(now) - datetime.fromisoformat(created_at) <= timedelta(days=days)

    def account(self, actor: str | None) -> str | None:
        """Return the login that GitHub records for an actor."""
        if actor is None or not actor.startswith("key:"):
            return actor
        return next((key.added_by for key in self.keys if key.title == actor[4:]), None)

    def protection(self, branch: str) -> Protection | None:
        """Return the classic rule that applies: an exact name has priority over a pattern, and an older rule over a
        newer one."""
        if self.classic_disabled:
            return None
        exact = [rule for rule in self.protections if rule.pattern == branch]
        return next(iter(exact or [rule for rule in self.protections if matches(rule.pattern, branch)]), None)


@dataclass
class Organization:
    """An organization. `personal`: whether it is the account of a user. `base`: the role of all members in every
    repository."""

    login: str
    id: int
    owners: set[str] = field(default_factory=set)
    members: set[str] = field(default_factory=set)
    teams: dict[str, Team] = field(default_factory=dict)
    roles: dict[str, Role] = field(default_factory=dict)
    rulesets: list[Ruleset] = field(default_factory=list)
    base: str = "read"
    plan: str = "enterprise"
    """`free`, `pro`, `team` or `enterprise`. A personal account has `pro` unless it has `free`."""
    requires_two_factor: bool = False
    personal: bool = False
    public: set[str] = field(default_factory=set)
    """The owners and members whose membership everyone can see."""
    runner_groups: list[Any] = field(default_factory=list)
    """See settings.py."""


@dataclass
class Token:
    """A token of a user or an App. `permissions`: None for a classic token, which has `scopes` instead."""

    value: str
    user: str | None = None
    app: str | None = None
    permissions: dict[str, str] | None = None
    repositories: set[str] | None = None
    expired: bool = False
    scopes: tuple[str, ...] = ("admin:org", "repo", "workflow")
    """The scopes of a classic token."""


@dataclass
class World:
    now: str = "2026-11-24T14:30:00Z"
    users: dict[str, User] = field(default_factory=dict)
    organizations: dict[str, Organization] = field(default_factory=dict)
    apps: dict[str, App] = field(default_factory=dict)
    repositories: dict[str, Repository] = field(default_factory=dict)
    renamed: dict[str, str] = field(default_factory=dict)
    """Previous full name of a repository -> current name."""
    tokens: dict[str, Token] = field(default_factory=dict)

    def role(self, repository: Repository, actor: str | None) -> str:
        """Return the highest role of the actor: GitHub's `role_name`, which can be a custom role."""
        organization = self.organizations[repository.owner]
        if actor is None:
            return "none"
        if actor.startswith("key:"):
            keys = (key for key in repository.keys if key.title == actor[4:] and key.enabled)
            return next(("read" if key.read_only else "write" for key in keys), "none")
        if actor == WORKFLOW:
            return "write" if repository.actions["enabled"] else "none"
        if actor.endswith("[bot]"):
            return self._app_role(repository, actor.removesuffix("[bot]"))
        if actor in organization.owners:
            return "admin"
        roles = [repository.collaborators.get(actor, "none")]
        roles += [role for slug, role in repository.teams.items() if actor in organization.teams[slug].members]
        roles += [organization.base] if actor in organization.members else []
        return max(roles, key=lambda role: (self.rank(repository, role), role in organization.roles))

    def _app_role(self, repository: Repository, slug: str) -> str:
        app = self.apps.get(slug)
        if (
            app is None
            or app.organization != repository.owner
            or (app.repositories is not None and repository.name not in app.repositories)
        ):
            return "none"
        return {"write": "write", "read": "read"}.get(app.permissions.get("contents", ""), "none")

    def rank(self, repository: Repository, role: str) -> int:
        """Return the position of a role in RANKS. A custom role has that of its base role."""
        own = self.organizations[repository.owner].roles.get(role)
        return RANKS.index(own.base if own else role)

    def may(self, repository: Repository, actor: str | None, rank: int) -> bool:
        return self.rank(repository, self.role(repository, actor)) >= rank

    def rulesets(self, repository: Repository) -> list[tuple[str, Ruleset]]:
        """Yield the rulesets of the repository and of its organization, each with its source."""
        above = [one for one in self.organizations[repository.owner].rulesets if selects(one, repository)]
        return [("Repository", one) for one in repository.rulesets] + [("Organization", one) for one in above]


def selects(ruleset: Ruleset, repository: Repository) -> bool:
    """Return whether a ruleset of an organization applies to the repository."""
    ids = ruleset.conditions.get("repository_id")
    if ids is not None:
        return repository.id in ids["repository_ids"]
    names = ruleset.conditions.get("repository_name", {"include": ["~ALL"], "exclude": []})
    return hits(names["include"], repository.name) and not hits(names["exclude"], repository.name)


def covers(ruleset: Ruleset, repository: Repository, ref: str) -> bool:
    """Return whether the conditions include the full ref. An empty `include` means everything except the excluded refs,
    but nothing if both are empty."""
    names = ruleset.conditions.get("ref_name", {"include": [], "exclude": []})
    default = f"refs/heads/{repository.default_branch}"
    include, exclude = (
        [default if one == "~DEFAULT_BRANCH" else one for one in names[key]] for key in ("include", "exclude")
    )
    return (hits(include, ref) if include else bool(exclude)) and not hits(exclude, ref)
