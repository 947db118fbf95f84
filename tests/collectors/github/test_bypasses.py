"""Compare the bypasses that auditor finds with the merge gate of the fake server (tests/servers/github/gate.py), which is
independent code."""

import copy
import functools
import random
from dataclasses import replace

import pytest

from auditor.collectors.github.rules import bypass_lists, classic, rulesets
from auditor.collectors.github.rules.bypasses import DEPLOY_KEYS, ROLES, BypassDoubt, Users, find_bypasses
from auditor.collectors.github.rules.rule_types import LOCK, PUSHERS, AppliedRule, BypassActor, BypassList
from auditor.readers.http.errors import RequestError
from auditor.readers.text.json_locations import ResponseDocument
from tests.collectors.github.attacks import STRANGER, actors, ways_in
from tests.servers.github import generated, views
from tests.servers.github.gate import Proposal, can_merge, can_push
from tests.servers.github.world import WRITE, Repository, World, covers

BLOCK = 500
BLOCKS = 4
"""2,000 configurations in total."""
NEEDED = {"pull request", "approvals", "last push approved"}
"""If these requirements apply to everyone, every commit is reviewed by another person."""


def configuration(seed: int) -> tuple[World, Repository]:
    """Return a generated repository without code owners, in which one approval is sufficient and the App has write
    access. Roles are cached."""
    world, made = generated.configuration(seed)
    world.apps["bot"].permissions["contents"] = "write"
    made.commits[made.branches[made.default_branch]].files["CODEOWNERS"] = b""
    for rule in made.protections:
        rule.approvals = min(rule.approvals, 1) if rule.approvals is not None else None
    for given in (
        given for _, ruleset in world.rulesets(made) for given in ruleset.rules if given["type"] == "pull_request"
    ):
        given["parameters"]["required_approving_review_count"] = min(
            given["parameters"]["required_approving_review_count"], 1
        )
    role = functools.cache(functools.partial(World.role, world, made))
    world.role = lambda _, actor: role(actor)  # type: ignore[method-assign]
    return world, made


def read(world: World, made: Repository) -> list[AppliedRule]:
    """Return the rules of the default branch as the collector reads them."""
    name, branch = made.default_branch, f"{made.full_name}@{made.default_branch}"
    rule = made.protection(name)
    force_pushers = [*rule.force_pushers.users, *rule.force_pushers.teams, *rule.force_pushers.apps] if rule else []
    found = (
        list(
            classic.build_rules(ResponseDocument("s", views.protection(world, made, name, rule)), branch, force_pushers)
        )
        if rule
        else []
    )
    for source, ruleset in world.rulesets(made):
        if (
            ruleset.enforcement == "active"
            and ruleset.target == "branch"
            and covers(ruleset, made, f"refs/heads/{name}")
            and ruleset.rules
        ):
            page = ResponseDocument("s", [{**given, "ruleset_id": ruleset.id} for given in ruleset.rules])
            detail = ResponseDocument("s", views.ruleset(source, made.full_name, ruleset, bypasses=True))
            bypasses = BypassList(ruleset.name, tuple(bypass_lists.list_bypass_actors(detail)))
            found.append(
                rulesets.build_rule(
                    branch, ruleset.id, [(page, number) for number in range(len(ruleset.rules))], bypasses
                )
            )
    return found


def behind(world: World, made: Repository, actor: str) -> frozenset[str] | None:
    """Return the people behind an entry of a bypass list."""
    organization = world.organizations[made.owner]
    people = {name: str(user.id) for name, user in world.users.items() if world.may(made, name, WRITE)}
    sort, _, rest = actor.partition(" ")
    if actor == DEPLOY_KEYS:
        return frozenset(str(key.id) for key in made.keys if not key.read_only)
    if actor == ROLES[-1]:
        return frozenset(people[name] for name in organization.owners)
    if sort == "team":
        return frozenset(
            people[name] for team in organization.teams.values() if str(team.id) == rest for name in team.members
        )
    if sort == "user":
        return frozenset({rest})
    ranks = {"write": WRITE, "maintain": WRITE + 1, "admin": WRITE + 2}
    return (
        frozenset(number for name, number in people.items() if world.may(made, name, ranks[rest]))
        if rest in ranks
        else None
    )


def judged(world: World, made: Repository, rulings: list[AppliedRule]) -> tuple[set[str], list[BypassActor], bool]:
    """Return the requirements that apply to everyone, the bypass actors, and whether there may be more."""

    def find_users(actor: str) -> Users:
        ids = behind(world, made, actor)
        return Users(error=RequestError("It was not read.")) if ids is None else Users(ids)

    found = list(find_bypasses(rulings, find_users))
    let_off = [bypass for bypass in found if isinstance(bypass, BypassActor)]
    free = {what for bypass in let_off for what in bypass.requirements}
    return (
        {name for ruling in rulings for name, _ in ruling.requirements} - free,
        let_off,
        any(isinstance(bypass, BypassDoubt) for bypass in found),
    )


def closed_to_some(rulings: list[AppliedRule]) -> bool:
    """Return whether a lock or a list of accounts may stop actors that reviews do not stop."""
    return any(name in {LOCK, PUSHERS} for ruling in rulings for name, _ in ruling.requirements)


@pytest.mark.slow
@pytest.mark.parametrize("block", range(BLOCKS))
def test_unreviewed_code_gets_in_exactly_where_the_facts_say_so(block):
    """If reviews are required from everyone, no attack succeeds. Otherwise, one does."""
    said = {True: 0, False: 0}
    for seed in range(block * BLOCK, (block + 1) * BLOCK):
        world, made = configuration(seed)
        rulings = read(world, made)
        asked, _, more = judged(world, made, rulings)
        closed = asked >= NEEDED and not made.workflow["can_approve_pull_request_reviews"]
        ways = ways_in(world, made)
        said[closed] += 1
        if closed:
            assert more or not ways, (seed, ways)
        elif not closed_to_some(rulings):
            assert ways, (seed, asked)
    assert min(said.values()) > BLOCK / 5


def does_without(world: World, made: Repository, actor: str, what: str) -> bool:
    """Return whether the gate allows the actor to add a change that meets all requirements except this one."""
    branch = made.default_branch
    others = [candidate for candidate in actors(world, made) if candidate in world.users and candidate != actor]
    approved = dict.fromkeys(others, True)
    tried = {
        "approvals": Proposal(actor, actor),
        "fresh approvals": Proposal(actor, actor, dict.fromkeys(others, False)),
        "last push approved": Proposal(STRANGER, actor, {actor: True}),
        "checks": Proposal(actor, actor, approved, checks=[]),
        "linear history": Proposal(actor, actor, approved, method="merge"),
    }
    pushed = can_push(world, made, branch, actor, "force" if what == "no force push" else "push")
    return bool(pushed) or (what in tried and bool(can_merge(world, made, tried[what], actor)))


@pytest.mark.slow
def test_each_thing_is_asked_of_exactly_those_whom_the_facts_say():
    """No one can ignore a requirement that applies to everyone, and each reported bypass can be used."""
    checked = 0
    for seed in range(BLOCK):
        world, made = configuration(seed)
        rulings = read(world, made)
        asked, let_off, more = judged(world, made, rulings)
        names = asked - {"no deletion", "code owner review", LOCK, PUSHERS}  # nobody deletes the default branch
        names -= set() if "approvals" in asked else {"fresh approvals", "last push approved"}
        names -= (
            set() if "pull request" in asked else {"checks", "linear history"}
        )  # whoever may push has had the checks run elsewhere
        for name in names if not more else ():
            assert not [actor for actor in actors(world, made) if does_without(world, made, actor, name)], (seed, name)
            checked += 1
        for what in {what for bypass in let_off for what in bypass.requirements} - {
            "no deletion",
            "code owner review",
            "fresh approvals",
        }:  # a fresh one is needed for the last push too
            assert any(does_without(world, made, actor, what) for actor in actors(world, made)), (seed, what)
            checked += 1
    assert checked > BLOCK


@pytest.mark.slow
def test_another_rule_never_weakens_and_another_bypass_never_strengthens():
    """An additional ruleset removes no requirement, and an additional bypass actor adds none."""
    for seed in range(BLOCK):
        world, made = configuration(seed)
        rulings = read(world, made)
        before, _, _ = judged(world, made, rulings)
        chance = random.Random(seed)
        made.rulesets.append(generated.ruleset(chance, 99))
        stricter = read(world, made)
        after, _, _ = judged(world, made, stricter)
        assert before <= after, seed
        chance.shuffle(stricter)
        assert judged(world, made, stricter)[0] == after, seed
        certain = next((ruling for ruling in stricter if ruling.doubt is None), None)
        if certain is not None:
            looser = replace(
                certain,
                bypass_actors=(
                    *certain.bypass_actors,
                    BypassActor(
                        "team 31", "always", frozenset(name for name, _ in certain.requirements), certain.rule.at
                    ),
                ),
            )
            assert judged(world, made, [looser if ruling is certain else ruling for ruling in stricter])[0] <= after, (
                seed
            )


def test_an_unread_list_never_adds_to_what_is_asked_of_everybody():
    """An unreadable bypass list is a doubt, unless another rule has the same requirement for everyone."""
    doubted = 0
    for seed in range(BLOCK):
        world, made = configuration(seed)
        rulings = read(world, made)
        asked, let_off, _ = judged(world, made, rulings)
        for number, ruling in enumerate(rulings):
            hidden = copy.copy(rulings)
            hidden[number] = replace(
                ruling, bypass_actors=(), doubt=BypassDoubt("not shown", code="bypass.hidden-list")
            )
            still, accused, more = judged(world, made, hidden)
            assert more or still <= asked, seed
            assert {bypass.actor for bypass in accused} <= {bypass.actor for bypass in let_off}, seed
            doubted += more
    assert doubted
