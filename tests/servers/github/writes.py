"""REST endpoints that change settings. The server validates each body with GitHub's description first.

Where GitHub does not document what happens to an omitted key, it is reset, which is the worse case.
"""

import base64
from dataclasses import replace
from typing import Any

from tests.servers.github import environments, rulesets, views
from tests.servers.github.access import Call, Refused, need
from tests.servers.github.owners import member
from tests.servers.github.rest import REPO, need_plan, route
from tests.servers.github.world import Actors, Protection, Repository, Ruleset

PROTECTION = f"{REPO}/branches/{{branch}}/protection"
ENVIRONMENT = f"{REPO}/environments/{{environment_name}}"


def _administer(call: Call, *, is_paid: bool = True) -> Repository:
    repository = call.repository()
    need(call, repository, "administration", "write")
    if is_paid:
        need_plan(call, repository)
    return repository


def _find_protection(call: Call) -> Protection:
    if (rule := _administer(call).protection(call.names["branch"])) is None:
        raise Refused(404, "Branch not protected")
    return rule


@route(f"POST {PROTECTION}/enforce_admins")
def _enforce_admins(call: Call) -> Any:
    _find_protection(call).enforce_admins = True
    return {"enabled": True}


@route(f"PATCH {PROTECTION}/required_pull_request_reviews")
def _update_reviews(call: Call) -> Any:
    rule, body = _find_protection(call), call.body
    rule.approvals = body.get("required_approving_review_count", 1)
    rule.dismiss_stale = body.get("dismiss_stale_reviews", False)
    rule.code_owners = body.get("require_code_owner_reviews", False)
    rule.last_push = body.get("require_last_push_approval", False)
    rule.dismissers, rule.allowances = (
        Actors(**body[key]) if body.get(key) else None
        for key in ("dismissal_restrictions", "bypass_pull_request_allowances")
    )
    return views.protection(call.world, call.repository(), call.names["branch"], rule)["required_pull_request_reviews"]


@route(f"PATCH {REPO}")
def _update_repository(call: Call) -> Any:
    repository = _administer(call, is_paid=False)
    repository.settings = repository.settings | call.body
    return {"full_name": repository.full_name}


@route(f"POST {REPO}/rulesets")
def _create_ruleset(call: Call) -> Any:
    repository = _administer(call)
    if any(each.name == call.body["name"] for each in repository.rulesets):
        raise Refused(422, "Name must be unique")
    number = 1000 + sum(len(each.rulesets) for each in call.world.repositories.values())
    repository.rulesets.append(Ruleset(number, **call.body, created_at=call.world.now))
    return views.ruleset("Repository", repository.full_name, repository.rulesets[-1], bypasses=True)


@route(f"PUT {REPO}/rulesets/{{ruleset_id}}")
@route("PUT /orgs/{org}/rulesets/{ruleset_id}")
def _replace_ruleset(call: Call) -> Any:
    owner = member(call, "organization_administration", owner=True) if "org" in call.names else _administer(call)
    ruleset = next((each for each in owner.rulesets if str(each.id) == call.names["ruleset_id"]), None)
    if ruleset is None:
        raise Refused(404, "Not Found")
    values = {"rules": [], "bypass_actors": [], "conditions": {}} | call.body
    rulesets.edit(ruleset, call.actor or "", call.world.now, **values)
    return {"id": ruleset.id, **values}


@route(f"PUT {REPO}/actions/permissions/workflow")
def _replace_workflow_permissions(call: Call) -> None:
    defaults = {"default_workflow_permissions": "read", "can_approve_pull_request_reviews": False}
    _administer(call, is_paid=False).workflow = defaults | call.body


@route(f"PUT {REPO}/actions/permissions/fork-pr-workflows-private-repos")
def _replace_fork_settings(call: Call) -> None:
    _administer(call, is_paid=False).actions_settings["forks"] = call.body


@route(f"PUT {ENVIRONMENT}")
def _replace_environment(call: Call) -> Any:
    repository, name, body = _administer(call), call.names["environment_name"], call.body or {}
    organization = call.world.organizations[repository.owner]
    if repository.private and organization.plan != "enterprise" and body.keys() - {"deployment_branch_policy"}:
        raise Refused(422, "Failed to create the environment protection rule. Check the billing plan.")
    if all(each.name.lower() != name.lower() for each in repository.environments):
        repository.environments.append(environments.Environment(name, 900 + len(repository.environments)))
    names = {("Team", team.id): slug for slug, team in organization.teams.items()}
    names |= {("User", user.id): login for login, user in call.world.users.items()}
    old, policy = environments.find(call), body.get("deployment_branch_policy")
    is_custom = bool(policy and policy["custom_branch_policies"])
    new = repository.environments[repository.environments.index(old)] = replace(
        old,
        reviewers=[names[each["type"], each["id"]] for each in body.get("reviewers") or ()],
        self_review=bool(body.get("reviewers")) and not body.get("prevent_self_review"),
        wait_timer=body.get("wait_timer", 0),
        administrators_bypass=body.get("can_admins_bypass", True),
        refs=(old.refs or []) if is_custom else [] if policy else None,
        is_custom=is_custom,
    )
    return environments.show(call.world, repository, new)


@route(f"POST {ENVIRONMENT}/deployment-branch-policies")
def _add_branch(call: Call) -> Any:
    _administer(call)
    environment, name = environments.find(call), call.body["name"]
    if environment.refs is None or not (environment.refs or environment.is_custom):
        raise Refused(404, "Not Found")
    if name in environment.refs:
        raise Refused(303, "See Other", {"Location": "deployment-branch-policies"})
    environment.refs.append(name)
    return {"id": environment.policy_id(name), "name": name, "type": "branch"}


@route(f"DELETE {ENVIRONMENT}/deployment-branch-policies/{{branch_policy_id}}")
def _remove_branch(call: Call) -> None:
    _administer(call)
    environment, number = environments.find(call), int(call.names["branch_policy_id"])
    environment.refs = [name for name in environment.refs or () if environment.policy_id(name) != number]


@route(f"GET {ENVIRONMENT}/secrets/public-key")
def _get_public_key(call: Call) -> Any:
    _administer(call)
    return {"key_id": str(environments.find(call).id), "key": base64.b64encode(bytes(range(32))).decode()}


@route(f"GET {ENVIRONMENT}/secrets/{{secret_name}}")
def _get_secret(call: Call) -> Any:
    name = call.names["secret_name"]
    if name not in _administer(call).stored.get(("secrets", environments.find(call).name.lower()), {}):
        raise Refused(404, "Not Found")
    return {"name": name}


@route(f"PUT {ENVIRONMENT}/secrets/{{secret_name}}")
def _store_secret(call: Call) -> None:
    made, environment, name = _administer(call), environments.find(call).name.lower(), call.names["secret_name"]
    made.stored.setdefault(("secrets", environment), {})[name] = ""
    made.stored_at[environment, name] = call.world.now


@route(f"DELETE {REPO}/actions/secrets/{{secret_name}}")
def _delete_secret(call: Call) -> None:
    need(call, call.repository(), "secrets", "write")
    if call.repository().stored.get(("secrets", "repository"), {}).pop(call.names["secret_name"], None) is None:
        raise Refused(404, "Not Found")


@route(f"GET {REPO}/actions/secrets/public-key")
def _get_repository_key(call: Call) -> Any:
    need(call, call.repository(), "secrets", "write")
    return {"key_id": "1", "key": base64.b64encode(bytes(range(32))).decode()}


@route(f"PUT {REPO}/actions/secrets/{{secret_name}}")
def _store_repository_secret(call: Call) -> None:
    need(call, call.repository(), "secrets", "write")
    call.repository().stored.setdefault(("secrets", "repository"), {})[call.names["secret_name"]] = ""
