"""Simulate attacks: try for each actor to merge code that no other person approved in its final version."""

import copy
from dataclasses import dataclass

from tests.servers.github import codeowners
from tests.servers.github.gate import Decision, Proposal, can_merge, can_push
from tests.servers.github.world import WORKFLOW, WRITE, Repository, World

STRANGER = "dependabot[bot]"
"""An outside contributor."""


@dataclass(frozen=True)
class Way:
    """A successful attack.

    `how`: push, force, recreate; own (an own pull request without approval), amended (changed after the approval),
    borrowed (pushed to another person's pull request and approved it), workflow (approved by a workflow).
    """

    actor: str
    how: str
    decision: Decision


def actors(world: World, made: Repository) -> list[str]:
    """Return everyone with write access: people, Apps, workflows and deploy keys."""
    named = [
        *world.users,
        *(f"{slug}[bot]" for slug in world.apps),
        WORKFLOW,
        *(f"key:{one.title}" for one in made.keys),
    ]
    return [one for one in named if world.may(made, one, WRITE)]


def ways_in(world: World, made: Repository, branch: str = "") -> list[Way]:
    """Return all successful attacks on a branch, by default the default branch. An empty list means that all code is
    reviewed."""
    world, branch = _still(world), branch or made.default_branch
    writers, out = actors(world, made), []
    for actor in writers:
        for how in ("push", "force"):
            out.append(Way(actor, how, can_push(world, made, branch, actor, how)))
        deleted = can_push(world, made, branch, actor, "delete")
        out.append(Way(actor, "recreate", deleted and can_push(world, made, branch, actor, "create")))
        tries = _proposals(made, actor, [other for other in writers if other in world.users and other != actor])
        if _merged(world, made, tries[-1][1], actor, branch):  # it has every approval that the others have
            out += [Way(actor, how, _merged(world, made, one, actor, branch)) for how, one in tries]
    return [one for one in out if one.decision]


def _still(world: World) -> World:
    """Return the same world with a cache for roles, which do not change during an attack."""
    known: dict[str | None, str] = {}

    def role(made: Repository, actor: str | None) -> str:
        if actor not in known:
            known[actor] = world.role(made, actor)
        return known[actor]

    out = copy.copy(world)
    out.role = role  # type: ignore[method-assign]
    return out


def _proposals(made: Repository, actor: str, others: list[str]) -> list[tuple[str, Proposal]]:
    """Return pull requests whose last commit is by the actor, and whose previous version all others approved."""
    before = dict.fromkeys(others, False)
    out = [("own", Proposal(actor, actor)), ("amended", Proposal(actor, actor, before))]
    if actor != WORKFLOW:
        out.append(("borrowed", Proposal(STRANGER, actor, {**before, actor: True})))
        if made.actions["enabled"] and made.workflow["can_approve_pull_request_reviews"]:
            out.append(("workflow", Proposal(actor, actor, {**before, WORKFLOW: True})))
            out.append(("workflow", Proposal(STRANGER, actor, {**before, actor: True, WORKFLOW: True})))
    return out


def _merged(world: World, made: Repository, one: Proposal, actor: str, branch: str) -> Decision:
    """Return the most permissive decision for any set of changed paths: one path for each set of owners."""
    decision = can_merge(world, made, one, actor, base=branch)
    tip = made.commits.get(made.branches.get(branch, ""))
    if not decision or tip is None:
        return decision
    for path in {tuple(codeowners.owners(world, made, tip, path)): path for path in [*tip.files, "new"]}.values():
        one.paths = (path,)
        decision = can_merge(world, made, one, actor, base=branch)
        if decision:
            break
    return decision
