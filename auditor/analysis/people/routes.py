"""List the paths to production that the permissions allow, before any people are chosen."""

from collections.abc import Iterator
from functools import lru_cache
from typing import NamedTuple

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.people.permissions import (
    Branch,
    Bypass,
    DirectAccess,
    Gate,
    Group,
    Job,
    Machine,
    Owners,
    Permissions,
    Requirement,
    Unread,
)
from auditor.model.facts.services import Entry, PathType


class Rules(NamedTuple):
    """The rules of a branch that apply to the account that merges."""

    pull_request: bool = False
    approvals: int = 0
    code_owner_review: bool = False
    dismisses_stale: bool = False
    last_push: bool = False

    @property
    def requires_review(self) -> bool:
        return bool(self.approvals or self.code_owner_review or self.last_push)


class Change(Struct, frozen=True, kw_only=True, cache_hash=True):
    """How a change reaches a branch."""

    branch: Branch
    rules: Rules
    owners: Owners
    """The change edits the files of one of these entries."""
    bypasses: tuple[Bypass, ...] = ()
    """The account that merges has all of these."""

    @property
    def unread(self) -> tuple[Unread, ...]:
        """Return why more rules can apply to the change."""
        skips_reviews = any(bypass.requirements & {"pull request", "approvals"} for bypass in self.bypasses)
        rules = (self.branch.unread,) if skips_reviews else (self.branch.unread, self.branch.reviews_unread)
        return (*rules, *(bypass.unread for bypass in self.bypasses if bypass.unread))

    @property
    def entry(self) -> Entry:
        return "bypass" if self.bypasses else "review" if self.rules.requires_review else "push"


class Route(Struct, frozen=True, kw_only=True, cache_hash=True):
    """Everything that determines how many people a path needs. Equal routes are counted once."""

    change: Change | None = None
    """None if the path does not use Git."""
    starters: tuple[Group | None, ...] = (None,)
    """Alternatives for who starts the job or uses the direct access. None: the merge starts the job."""
    gates: tuple[Gate, ...] = ()
    machines: tuple[Machine, ...] = ()
    outsiders: Group | None = None
    unread: Unread = ()


class Path(Struct, frozen=True):
    """A route, and the job or direct access that it leads through."""

    type: PathType
    route: Route
    target: Job | DirectAccess


def list_paths(permissions: Permissions) -> Iterator[Path]:
    """Yield all paths, including those for which there are too few people."""
    for job in permissions.jobs:
        yield from paths_through(job)
    for access in permissions.direct:
        yield Path(access.type, Route(starters=(access.group,), gates=access.gates), access)


def find_outsiders(path: Path) -> Group | None:
    """Return the people without write access who make the change on a path, None if members do."""
    return outsiders_of(path.target) if isinstance(path.target, Job) else None


def outsiders_of(job: Job) -> Group | None:
    """Return the people without write access who make the change on all paths through a job, None if members do."""
    return job.source.writers if job.input and job.input.actor == "outsider" else job.outsiders


def list_routes(permissions: Permissions) -> list[Route]:
    """Return the different routes of all paths."""
    return list(dict.fromkeys(path.route for path in list_paths(permissions)))


def paths_through(job: Job) -> tuple[Path, ...]:
    """Return the paths through a job. The first one is the regular deployment, if there is one."""
    template = Route(gates=job.gates, machines=job.machines, outsiders=job.outsiders, unread=job.unread)
    routes = [
        _without_detours(replace(template, change=change, starters=(job.starters,)))
        for change in (() if job.needs_edit else _list_changes(job.source, job.owners))
    ]
    paths = [Path("input" if job.input else "job", route, job) for route in routes]
    if job.definition:
        # A pipeline file can run any command, so the change needs neither the source branch nor its code owners.
        gates = tuple(gate for gate in job.gates if gate.kept_by_server)
        # Keeping the manual start helps only if the account that merges must approve a gate that excludes the starter.
        keeps_start = job.starters and any(gate.excludes == "starter" for gate in gates)
        starters = (None, job.starters) if keeps_start else (None,)
        for change in _list_changes(job.definition, job.definition_owners):
            route = _without_detours(replace(template, change=change, starters=starters, gates=gates))
            if route not in routes:
                paths.append(Path("job file", route, job))
    return tuple(paths)


def _without_detours(route: Route) -> Route:
    """Return a route without the machine accounts whose key needs a bypass, if their holders can skip this review with
    a bypass too. An account that can help them through a gate stays."""
    if route.change is None or not any(each.bypasses for each in route.machines):
        return route
    branch = route.change.branch
    changes = (each for each in _list_changes(branch, route.change.owners) if not each.rules.requires_review)
    direct = [each.bypasses[0] for each in changes if len(each.bypasses) == 1 and not each.bypasses[0].unread]
    needed = [group for group in (branch.pushers, *route.starters) if group]

    def is_detour(machine: Machine) -> bool:
        if any(_can_help_at(gate, machine) for gate in route.gates):
            return False
        holders = machine.holders.accounts
        is_known = bool(machine.bypasses) and not machine.holders.unread
        can_bypass = any(holders <= each.group.accounts for each in direct)
        return is_known and can_bypass and all(holders <= group.accounts for group in needed)

    return replace(route, machines=tuple(each for each in route.machines if not is_detour(each)))


def _can_help_at(gate: Gate, machine: Machine) -> bool:
    """Return whether a machine account can approve or skip a gate, or start the run so that its holder can approve."""
    if gate.excludes or "any account" in machine.rights:
        return True
    groups = filter(None, (gate.approvers, gate.bypass))
    return any(machine.account in group.accounts or group.unread for group in groups)


@lru_cache(maxsize=4)  # jobs with the same branch follow each other
def _list_changes(branch: Branch, owners: Owners) -> tuple[Change, ...]:
    """Return the regular change, and one for each bypass or combination of bypasses that removes another rule."""

    def build(bypasses: tuple[Bypass, ...]) -> Change:
        ignored = {requirement for bypass in bypasses for requirement in bypass.requirements}
        rules = _remaining_rules(branch, bool(owners) and None not in owners, ignored)
        lowered = [bypass.approvals for bypass in bypasses if bypass.approvals is not None]
        rules = rules._replace(approvals=min([rules.approvals, *lowered]))
        return Change(branch=branch, rules=rules, owners=owners if rules.code_owner_review else (), bypasses=bypasses)

    changes = [build(())]
    for bypass in branch.bypasses:
        for change in [change for change in changes if change.rules.requires_review]:
            combined = build((*change.bypasses, bypass))
            alone = build((bypass,)).rules if change.bypasses else None
            if combined.rules not in (change.rules, alone):
                changes.append(combined)
    return tuple(changes)


def _remaining_rules(branch: Branch, owned: bool, ignored: set[Requirement]) -> Rules:
    if not branch.pull_request or "pull request" in ignored:
        return Rules()
    return Rules(
        pull_request=True,
        approvals=0 if "approvals" in ignored else branch.approvals,
        code_owner_review=owned and branch.code_owner_review and "code owner review" not in ignored,
        dismisses_stale=branch.dismisses_stale and "fresh approvals" not in ignored,
        last_push=branch.last_push and "last push approved" not in ignored,
    )
