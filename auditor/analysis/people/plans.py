"""Turn a route into roles: the actions that people must take from the last edit on."""

from collections.abc import Iterator
from itertools import product
from typing import NamedTuple

from msgspec import Struct

from auditor.analysis.people.accounts import Accounts, intersect, unite
from auditor.analysis.people.permissions import Branch, Gate, Group, Machine
from auditor.analysis.people.reviews import Review, eligible_owners, list_reviews
from auditor.analysis.people.routes import Change, Route
from auditor.analysis.people.runs import Run
from auditor.analysis.people.search import Role

EDIT, OWNER, REVIEW, MERGE, START = "edit", "owner", "review", "merge", "start"
"""Names of roles. Without the role `EDIT`, the account that merges also makes the last edit."""


class Passage(NamedTuple):
    """How a gate is passed."""

    gate: Gate
    bypass: Group | None
    """None if the gate is approved."""
    role: str


class Plan(Struct, frozen=True):
    """One choice among the alternatives of a route."""

    review: Review
    starters: Group | None
    passages: tuple[Passage, ...]
    roles: tuple[Role, ...]


def list_plans(route: Route, run: Run) -> Iterator[Plan]:
    """Yield all plans for a route. Yield none if the route does not exist in this run."""
    change = route.change
    if run.closes(route.unread) or (change and any(map(run.closes, change.unread))):
        return
    if any(run.closes(gate.unread) for gate in route.gates):
        return
    choices = [
        [Passage(gate, bypass, f"gate {number}") for bypass in dict.fromkeys((None, gate.bypass))]
        for number, gate in enumerate(route.gates)
        if gate.required and not gate.unread
    ]
    excludes_author = any(gate.excludes == "author" for gate in route.gates)
    for review in list_reviews(change, run) if change else [Review()]:
        merging = _change_roles(change, review, excludes_author, run) if change else []
        for starters in route.starters:
            roles = [*merging, Role(START, run.members(starters, "start"))] if starters else merging
            excluded = {"": (), "starter": (START if starters else MERGE,), "author": (EDIT if change else START,)}
            for passages in product(*choices):
                gates = [
                    Role(name, run.members(bypass))
                    if bypass
                    else Role(name, run.members(gate.approvers), gate.required, excluded[gate.excludes])
                    for gate, bypass, name in passages
                ]
                yield Plan(review, starters, passages, (*roles, *gates))


def _change_roles(change: Change, review: Review, excludes_author: bool, run: Run) -> list[Role]:
    branch = change.branch
    excluded: tuple[str, ...] = (EDIT,) if change.rules.last_push and review.fresh else ()
    roles = [Role(EDIT, _editors(branch, run))] if excluded or excludes_author else []
    if run.outsiders and (roles or change.rules.pull_request or all(map(_only_merges, run.machines))):
        roles = [Role(EDIT, run.own_accounts(run.outsiders))]  # in a fork
    if review.owner and review.owner_is_fresh:
        roles.append(Role(OWNER, eligible_owners(review.owner, branch.writers, run), 1, excluded))
        excluded += (OWNER,)
    if others := review.fresh - review.owner_is_fresh:
        roles.append(Role(REVIEW, run.members(branch.writers, "approve"), others, excluded))
    return [*roles, Role(MERGE, _mergers(change, run))]


def _only_merges(machine: Machine) -> bool:
    return "push" not in machine.rights and not machine.rights.isdisjoint(("approve", "merge"))


def _editors(branch: Branch, run: Run) -> Accounts:
    """Return the accounts that can push to a pull request. Apps and deploy keys can do so without being writers."""
    editors = run.members(branch.writers, "push")
    for group in (branch.pushers, *(bypass.group for bypass in branch.bypasses)):
        if group:
            editors = unite(editors, run.members(group))
    return editors


def _mergers(change: Change, run: Run) -> Accounts:
    """Return the accounts that can merge. A bypass does not lift push restrictions, which do not apply to keys."""
    branch, pushers = change.branch, change.branch.pushers
    mergers = run.members(pushers) if pushers else run.members(branch.writers, "merge")
    for bypass in branch.bypasses:
        if not pushers or bypass.group.system != branch.writers.system:
            mergers = unite(mergers, run.members(bypass.group))
    for bypass in change.bypasses:
        mergers = intersect(mergers, run.members(bypass.group))
    return mergers
