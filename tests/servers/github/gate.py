"""Decide what GitHub allows an actor to do with a branch or tag, based on the original rules only. This code is
independent of auditor.

If GitHub's behavior is not known for certain, the action is allowed, because it may be possible.
"""

from dataclasses import dataclass, field
from typing import Any

from tests.servers.github import codeowners
from tests.servers.github.access import bypass, stands_for
from tests.servers.github.history import changes_of
from tests.servers.github.world import ADMIN, MAINTAIN, WRITE, Actors, Protection, Pull, Repository, World, covers


@dataclass(frozen=True)
class Decision:
    """The result. It is True if the action is allowed.

    - `waived`: requirements that the actor bypasses.
    - `recorded`: whether GitHub records the bypass.
    """

    refused: tuple[str, ...] = ()
    waived: tuple[str, ...] = ()
    recorded: bool = True

    def __bool__(self) -> bool:
        return not self.refused


@dataclass
class Proposal:
    """A pull request, as the merge gate evaluates it.

    - `approvals`: reviewer -> whether the last commit was approved.
    - `checks`: None if all required checks passed.
    """

    author: str | None
    last_pusher: str | None
    approvals: dict[str, bool] = field(default_factory=dict)
    objections: set[str] = field(default_factory=set)
    paths: tuple[str, ...] = ()
    checks: list[tuple[str, int | None]] | None = None
    method: str = ""


def can_push(world: World, made: Repository, branch: str, actor: str, how: str = "push") -> Decision:
    """Return whether the actor can push.

    - `how`: push (add commits), force, create or delete.
    - `branch`: the name of a branch or a full ref, such as `refs/tags/v1.0.0`.

    The commits have passed all required checks, because everyone can run these on another branch first.
    """
    if made.archived:
        return Decision(("the repository is archived",))
    if not world.may(made, actor, WRITE):
        return Decision(("no write access",))
    ref = branch if branch.startswith("refs/") else f"refs/heads/{branch}"
    if how == "delete" and ref == f"refs/heads/{made.default_branch}":
        return Decision(("the default branch cannot be deleted",))
    refused, waived, recorded = [], [], True
    for ruleset in _rulesets(world, made, ref):
        stopped = [f"{ruleset.name}: {rule['type']}" for rule in ruleset.rules if rule["type"] in STOPS[how]]
        mode = bypass(world, made, ruleset, actor)
        if stopped and mode in ("always", "exempt"):
            waived += stopped
            recorded = recorded and mode != "exempt"
        else:
            refused += stopped
    rule = made.protection(branch) if ref.startswith("refs/heads/") else None
    for reason, passes in _classic_push(world, made, rule, actor, how) if rule else []:
        (waived if passes else refused).append(f"classic: {reason}")
    return Decision(tuple(refused), tuple(waived), recorded)


STOPS = {
    "push": {"update", "pull_request", "merge_queue"},
    "force": {"update", "pull_request", "merge_queue", "non_fast_forward"},
    "create": {"creation"},  # a pull request is asked for from the second push on
    "delete": {"deletion"},
}


def _rulesets(world: World, made: Repository, ref: str) -> list[Any]:
    target = "tag" if ref.startswith("refs/tags/") else "branch"
    return [
        one
        for _, one in world.rulesets(made)
        if one.enforcement == "active" and one.target == target and covers(one, made, ref)
    ]


def _classic_push(world: World, made: Repository, rule: Protection, actor: str, how: str) -> list[tuple[str, bool]]:
    """Return the requirements that block the push, and whether the actor can bypass them."""
    listed = world.may(made, actor, MAINTAIN) or _among(world, made, rule.pushers, actor)
    if how == "delete":
        return [] if rule.deletions else [("no deletion", False)]  # applied to everyone, administrators too
    if how == "create":
        return [("no creation", listed)] if rule.pushers is not None and rule.block_creations else []
    out = [("restricted pushes", listed)] if rule.pushers is not None else []
    out += (
        [("no force push", _among(world, made, rule.force_pushers, actor))]
        if how == "force" and not rule.force_pushes
        else []
    )
    free = _unbound(world, made, rule, actor)
    out += [("locked", free)] if rule.lock else []
    return out + ([("pull request", free or _allowed(world, made, rule, actor))] if rule.approvals is not None else [])


def _among(world: World, made: Repository, actors: Actors | None, actor: str) -> bool:
    if actors is None:
        return False
    teams = world.organizations[made.owner].teams
    return (
        actor in actors.users
        or actor.removesuffix("[bot]") in actors.apps
        or any(actor in teams[slug].members for slug in actors.teams)
    )


def _unbound(world: World, made: Repository, rule: Protection, actor: str) -> bool:
    """Return whether the actor can merge like an administrator."""
    role = world.organizations[made.owner].roles.get(world.role(made, actor))
    return not rule.enforce_admins and (
        world.may(made, actor, ADMIN) or (role is not None and role.bypasses_protection)
    )


def _allowed(world: World, made: Repository, rule: Protection, actor: str) -> bool:
    """Return whether the actor needs no pull request. This may also be the case if the rule applies to administrators,
    which GitHub does not document."""
    return _among(world, made, rule.allowances, actor)


def can_merge(
    world: World, made: Repository, pull: Pull | Proposal, actor: str, *, base: str = "", method: str = ""
) -> Decision:
    """Return whether the actor can merge the pull request into its base branch, with `method` (merge, squash, rebase)
    or any of them."""
    if isinstance(pull, Pull):
        base = pull.base
        pull = proposal(world, made, pull)
    base, method = base or made.default_branch, method or pull.method
    if made.archived:
        return Decision(("the repository is archived",))
    if not world.may(made, actor, WRITE) or actor.startswith("key:"):
        return Decision(("no write access",))
    bound, free, recorded = _Demands(), _Demands(), True
    for ruleset in _rulesets(world, made, f"refs/heads/{base}"):
        mode = bypass(world, made, ruleset, actor)
        for rule in ruleset.rules:
            (free if mode else bound).ruled(rule["type"], rule.get("parameters") or {})
        recorded = recorded and mode != "exempt"
    rule = made.protection(base)
    if rule is not None:
        _classic_merge(world, made, rule, actor, bound, free)
    refused = bound.unmet(world, made, pull, base, method)
    return Decision(tuple(refused), () if refused else tuple(free.unmet(world, made, pull, base, method)), recorded)


def _classic_merge(
    world: World, made: Repository, rule: Protection, actor: str, bound: _Demands, free: _Demands
) -> None:
    open_to_all = _unbound(world, made, rule, actor)
    if rule.pushers is not None and not (world.may(made, actor, MAINTAIN) or _among(world, made, rule.pushers, actor)):
        bound.closed.append("restricted pushes")
    part = free if open_to_all else bound
    part.closed += ["locked"] if rule.lock else []
    part.methods &= {"squash", "rebase"} if rule.linear else part.methods
    part.checks += rule.checks or []
    if rule.approvals is not None:
        (free if open_to_all or _allowed(world, made, rule, actor) else bound).reviewed(
            rule.approvals, rule.dismiss_stale, rule.code_owners, rule.last_push
        )


@dataclass
class _Demands:
    """The requirements of all rules for a merge."""

    approvals: int = 0
    fresh: bool = False
    code_owners: bool = False
    last_push: bool = False
    reviews: bool = False
    checks: list[tuple[str, int | None]] = field(default_factory=list)
    methods: set[str] = field(default_factory=lambda: {"merge", "squash", "rebase"})
    teams: list[dict[str, Any]] = field(default_factory=list)
    closed: list[str] = field(default_factory=list)

    def reviewed(self, approvals: int, fresh: bool, code_owners: bool, last_push: bool) -> None:
        self.reviews, self.approvals = True, max(self.approvals, approvals)
        self.fresh, self.code_owners, self.last_push = (
            self.fresh or fresh,
            self.code_owners or code_owners,
            self.last_push or last_push,
        )

    def ruled(self, kind: str, given: dict[str, Any]) -> None:
        """Add a rule of a ruleset. Unknown types have no effect."""
        if kind == "pull_request":
            self.reviewed(
                given["required_approving_review_count"],
                given["dismiss_stale_reviews_on_push"],
                given["require_code_owner_review"],
                given["require_last_push_approval"],
            )
            self.methods &= set(given.get("allowed_merge_methods") or self.methods)
            self.teams += given.get("required_reviewers") or []
        elif kind == "required_status_checks":
            self.checks += [(one["context"], one.get("integration_id")) for one in given["required_status_checks"]]
        elif kind == "required_linear_history":
            self.methods &= {"squash", "rebase"}
        elif kind == "update":
            self.closed.append("updates are restricted")

    def unmet(self, world: World, made: Repository, pull: Proposal, base: str, method: str) -> list[str]:
        settings = {"merge": "allow_merge_commit", "squash": "allow_squash_merge", "rebase": "allow_rebase_merge"}
        allowed = {name for name, key in settings.items() if made.settings.get(key, True)} & self.methods
        out = list(self.closed)
        out += [] if (method in allowed if method else allowed) else [f"no way to merge by {method or 'any method'}"]
        if pull.checks is not None:
            out += [
                f"check {context}"
                for context, app in dict.fromkeys(self.checks)
                if not any(context.lower() == name.lower() and app in (None, by) for name, by in pull.checks)
            ]
        given = {
            one: fresh
            for one, fresh in pull.approvals.items()
            if one != pull.author and (fresh or not self.fresh) and world.may(made, one, WRITE)
        }
        if self.reviews and pull.objections:
            out.append("changes requested")
        if len(given) < self.approvals:
            out.append(f"{len(given)} of {self.approvals} approvals")
        if (
            self.last_push
            and self.approvals
            and not any(fresh and one != pull.last_pusher for one, fresh in given.items())
        ):
            out.append("the last push is not approved by another")
        return out + self._owners(world, made, pull, base, set(given))

    def _owners(self, world: World, made: Repository, pull: Proposal, base: str, given: set[str]) -> list[str]:
        """Return which required owners and teams of the changed files have not approved."""
        out = []
        tip = made.commits.get(made.branches.get(base, ""))
        for path in pull.paths if self.code_owners and tip else ():
            named = codeowners.owners(world, made, tip, path)
            if named and not any(codeowners.people(world, made, one) & given for one in named):
                out.append(f"code owners of {path}")
        teams = {team.id: team.members for team in world.organizations[made.owner].teams.values()}
        for one in self.teams:
            touched = any(codeowners.owns(pattern, path) for pattern in one["file_patterns"] for path in pull.paths)
            if touched and len(teams.get(one["reviewer"]["id"], set()) & given) < one["minimum_approvals"]:
                out.append(f"team {one['reviewer']['id']}")
        return out


def proposal(world: World, made: Repository, pull: Pull) -> Proposal:
    """Return the pull request with the last review of each reviewer."""
    latest = {
        one.author: one
        for one in pull.reviews
        if one.author and one.state in ("APPROVED", "CHANGES_REQUESTED", "DISMISSED")
    }
    head = made.commits[pull.head]
    checks = [
        (one["name"], world.apps[one["app"]].id)
        for one in head.checks
        if one["conclusion"] in ("success", "neutral", "skipped")
    ]
    checks += [(one["context"], None) for one in head.statuses if one["state"] == "success"]
    return Proposal(
        pull.author,
        pull.pushers.get(pull.head),
        {name: one.commit == pull.head for name, one in latest.items() if one.state == "APPROVED"},
        {name for name, one in latest.items() if one.state == "CHANGES_REQUESTED" and world.may(made, name, WRITE)},
        tuple(changes_of(made, pull)),
        checks,
    )


def can_dismiss(world: World, made: Repository, branch: str, actor: str) -> bool:
    """Return whether the actor can dismiss reviews of a pull request: everyone with write access, unless a rule lists
    who can."""
    if not world.may(made, actor, WRITE):
        return False
    rule = made.protection(branch)
    if world.may(made, actor, ADMIN):
        return True
    if (
        rule
        and rule.approvals is not None
        and rule.dismissers is not None
        and not _among(world, made, rule.dismissers, actor)
    ):
        return False
    held = [
        one
        for ruleset in _rulesets(world, made, f"refs/heads/{branch}")
        if not bypass(world, made, ruleset, actor)
        for one in ruleset.rules
        if one["type"] == "pull_request"
    ]
    limits = [one["parameters"].get("dismissal_restriction") or {} for one in held]
    return all(_dismisses(world, made, one.get("allowed_actors") or [], actor) for one in limits if one.get("enabled"))


def _dismisses(world: World, made: Repository, allowed: list[dict[str, Any]], actor: str) -> bool:
    kinds = {"IntegrationInstallation": "Integration"}
    listed = [{"actor_type": kinds.get(one["type"], one["type"]), "actor_id": one["id"]} for one in allowed]
    return any(stands_for(world, made, one, actor) for one in listed)
