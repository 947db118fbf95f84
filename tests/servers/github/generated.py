"""Generate small worlds with one repository, which is first protected completely and then weakened at random:
`configuration(seed)`."""

import random
from collections.abc import Callable
from typing import Any

from tests.servers.github import history
from tests.servers.github.world import (
    Actors,
    App,
    Key,
    Organization,
    Protection,
    Repository,
    Role,
    Ruleset,
    Team,
    World,
)

OWNERS = (b"* @o/leads\n", b"* @wes\n", b"/src/ @o/leads\n", b"* @o/hidden\n", b"")
LISTED = (
    ("OrganizationAdmin", None),
    ("RepositoryRole", 5),
    ("RepositoryRole", 2),
    ("RepositoryRole", 4),
    ("RepositoryRole", 90),
    ("Team", 31),
    ("Integration", 71),
    ("DeployKey", None),
    ("User", None),
)


def configuration(seed: int) -> tuple[World, Repository]:
    """Return a world, which is always the same for a seed. About three in five have no successful attack.

    ada is the owner, mia has the role maintain, wes and cleo have write access, cass has a custom role, and rob can
    only read.
    """
    chance = random.Random(seed)
    world = World()
    history.people(world, "ada", "mia", "wes", "cleo", "cass", "rob")
    teams = {"leads": Team("leads", 31, {"wes", "mia"}), "hidden": Team("hidden", 32, {"cleo"}, secret=True)}
    roles = {"releaser": Role("releaser", 90, "write", bypasses_protection=chance.random() < 0.5)}
    world.organizations["o"] = Organization("o", 1, {"ada"}, {"rob"}, teams, roles)
    world.apps["bot"] = App("bot", 71, "o", {"contents": chance.choice(["read", "write"])})
    made = history.repository(world, "o/r", {"CODEOWNERS": chance.choice(OWNERS), "src/main.go": b"", "README.md": b""})
    made.collaborators = {"mia": "maintain", "wes": "write", "cleo": "write", "cass": "releaser"}
    made.teams = {"leads": "write", "hidden": "write"}
    made.keys = [Key("deploy", 1, read_only=chance.random() < 0.5)]
    made.workflow["can_approve_pull_request_reviews"] = chance.random() < 0.1
    if chance.random() < 0.6:
        made.protections.append(classic(chance, "main"))
    if chance.random() < 0.2:
        made.protections.append(classic(chance, chance.choice(["m*", "*", "master"])))
    for number in range(chance.choice([0, 1, 1, 2])):
        (made.rulesets if chance.random() < 0.7 else world.organizations["o"].rulesets).append(
            ruleset(chance, number + 1)
        )
    return world, made


def _weakened(chance: random.Random, changes: list[Callable[[], object]]) -> None:
    for change in chance.sample(changes, chance.choice([0, 0, 1, 1, 2, 3, 4])):
        change()


def _some(chance: random.Random) -> Actors:
    return chance.choice([Actors(), Actors(users=["wes"]), Actors(teams=["leads"]), Actors(apps=["bot"])])


def classic(chance: random.Random, pattern: str) -> Protection:
    out = Protection(
        pattern,
        approvals=1,
        dismiss_stale=True,
        code_owners=True,
        last_push=True,
        dismissers=Actors(),
        enforce_admins=True,
        linear=True,
    )
    weaker: list[tuple[str, Any]] = [
        ("approvals", None),
        ("approvals", 0),
        ("approvals", 2),
        ("dismiss_stale", False),
        ("code_owners", False),
        ("last_push", False),
        ("dismissers", None),
        ("enforce_admins", False),
        ("enforce_admins", False),
        ("linear", False),
        ("force_pushes", True),
        ("force_pushers", _some(chance)),
        ("deletions", True),
        ("allowances", _some(chance)),
        ("pushers", _some(chance)),
        ("lock", True),
        ("checks", [("test", None)]),
    ]
    _weakened(chance, [lambda name=name, value=value: setattr(out, name, value) for name, value in weaker])  # type: ignore[misc]
    return out


def reviews(**given: Any) -> dict[str, Any]:
    """Return a `pull_request` rule that is as strict as in the demo, except for the given parameters."""
    strict = {
        "required_approving_review_count": 1,
        "dismiss_stale_reviews_on_push": True,
        "require_code_owner_review": True,
        "require_last_push_approval": True,
    }
    return {
        "type": "pull_request",
        "parameters": {
            **strict,
            "required_review_thread_resolution": False,
            "allowed_merge_methods": ["squash"],
            **given,
        },
    }


def ruleset(chance: random.Random, number: int) -> Ruleset:
    rules = [{"type": "deletion"}, {"type": "non_fast_forward"}, {"type": "required_linear_history"}, reviews()]
    out = Ruleset(number, f"set {number}", rules)
    kind, own = chance.choice(LISTED)
    listed = {
        "actor_type": kind,
        "actor_id": 1002 if kind == "User" else own,
        "bypass_mode": chance.choice(["always", "pull_request", "exempt"]),
    }
    parameters = rules[3]["parameters"]
    names = {
        "include": chance.choice([["refs/heads/main"], ["~ALL"], ["main"], ["refs/heads/m*"], []]),
        "exclude": chance.choice([[], [], ["refs/heads/main"], ["refs/heads/x"]]),
    }
    weaker: list[Callable[[], object]] = [
        lambda: out.bypass_actors.append(listed),
        lambda: out.bypass_actors.append(listed),
        lambda: setattr(out, "enforcement", chance.choice(["evaluate", "disabled"])),
        lambda: setattr(out, "conditions", {"ref_name": names}),
        lambda: setattr(out, "target", "tag"),
        lambda: rules.pop(chance.randrange(len(rules))),
        lambda: parameters.update(required_approving_review_count=chance.choice([0, 2])),
        lambda: parameters.update(dismiss_stale_reviews_on_push=False),
        lambda: parameters.update(require_last_push_approval=False),
        lambda: parameters.update(require_code_owner_review=False),
        lambda: rules.append({"type": "update"}),
        lambda: rules.append({"type": "new_rule"}),
    ]
    _weakened(chance, weaker)
    return out
