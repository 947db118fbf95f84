"""REST endpoints for deployment environments. They also return the rules that the plan ignores after a downgrade, which
is the worse of the two cases that GitHub's documentation allows."""

from dataclasses import dataclass, field
from typing import Any

from tests.servers.github import patterns, views
from tests.servers.github.access import Call, Refused, need
from tests.servers.github.rest import REPO, route
from tests.servers.github.world import Repository, World


@dataclass
class Environment:
    """A deployment environment.

    - `reviewers`: logins and slugs of teams.
    - `refs`: what can deploy: None for everything, [] for protected branches, otherwise patterns of branches, and
      of tags after `tag:`.
    """

    name: str
    id: int
    reviewers: list[str] = field(default_factory=list)
    self_review: bool = False
    refs: list[str] | None = None
    administrators_bypass: bool = True
    wait_timer: int = 0
    is_custom: bool = field(default=False, compare=False)
    """Whether empty `refs` are a list of patterns that has no entry yet."""
    policy_ids: dict[str, int] = field(default_factory=dict, compare=False)

    def policy_id(self, pattern: str) -> int:
        """Return the ID of a pattern, which stays the same if another one is deleted."""
        return self.policy_ids.setdefault(pattern, 81 + len(self.policy_ids))


def allows(made: Repository, name: str, ref: str) -> bool:
    """Return whether a job with this `github.ref` can use an environment. GitHub creates a missing one without rules."""
    found = next((one for one in made.environments if one.name.lower() == name.lower()), None)
    if found is None or found.refs is None:
        return True
    is_tag, short = ref.startswith("refs/tags/"), ref.removeprefix("refs/heads/").removeprefix("refs/tags/")
    if not (found.refs or found.is_custom):
        return not made.protections or (ref.startswith("refs/heads/") and made.protection(short) is not None)
    of_type = (each.removeprefix("tag:") for each in found.refs if each.startswith("tag:") == is_tag)
    return any(patterns.matches(each, short) for each in of_type)


@route(f"GET {REPO}/environments")
def _environments(call: Call) -> Any:
    made = call.repository()
    need(call, made, "actions")
    return {
        "total_count": len(made.environments),
        "environments": [show(call.world, made, one) for one in call.page(made.environments)],
    }


def show(world: World, made: Repository, one: Environment) -> dict[str, Any]:
    """Return the response in GitHub's order. It contains `can_admins_bypass`, although GitHub's description does
    not."""
    teams = world.organizations[made.owner].teams
    reviewers = [
        {"type": "Team", "reviewer": views.team(teams[name], made.teams.get(name, "read"))}
        if name in teams
        else {"type": "User", "reviewer": views.user(world, name)}
        for name in one.reviewers
    ]
    rules: list[dict[str, Any]] = []
    if reviewers:
        rules.append(
            {
                "id": one.id * 10,
                "type": "required_reviewers",
                "prevent_self_review": not one.self_review,
                "reviewers": reviewers,
            }
        )
    if one.wait_timer:
        rules.append({"id": one.id * 10 + 2, "type": "wait_timer", "wait_timer": one.wait_timer})
    is_custom = bool(one.refs) or one.is_custom
    if one.refs is not None:
        rules.append({"id": one.id * 10 + 1, "type": "branch_policy"})
    return {
        "id": one.id,
        "name": one.name,
        "created_at": "2026-01-05T09:00:00Z",
        "updated_at": "2026-01-05T09:00:00Z",
        "can_admins_bypass": one.administrators_bypass,
        "protection_rules": rules,
        "deployment_branch_policy": None
        if one.refs is None
        else {"protected_branches": not is_custom, "custom_branch_policies": is_custom},
    }


def find(call: Call) -> Environment:
    """Return the environment in the path."""
    made = call.repository()
    need(call, made, "actions")
    found = next((one for one in made.environments if one.name.lower() == call.names["environment_name"].lower()), None)
    if found is None:
        raise Refused(404, "Not Found")
    return found


@route(f"GET {REPO}/environments/{{environment_name}}")
def _environment(call: Call) -> Any:
    return show(call.world, call.repository(), find(call))


@route(f"GET {REPO}/environments/{{environment_name}}/deployment-branch-policies")
def _refs(call: Call) -> Any:
    found = find(call)
    policies = [
        {
            "id": found.policy_id(name),
            "name": name.removeprefix("tag:"),
            "type": "tag" if name.startswith("tag:") else "branch",
        }
        for name in found.refs or []
    ]
    return {"total_count": len(policies), "branch_policies": call.page(policies)}
