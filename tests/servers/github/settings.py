"""REST endpoints for the secrets, variables, runners and other settings of GitHub Actions."""

from dataclasses import dataclass, field
from typing import Any

from tests.servers.github import views
from tests.servers.github.access import Call, Refused, need
from tests.servers.github.owners import member
from tests.servers.github.rest import REPO, route

GROUPS = "GET /orgs/{org}/actions/runner-groups"
TIMES = {"created_at": "2026-01-05T09:00:00Z", "updated_at": "2026-01-05T09:00:00Z"}


@dataclass
class RunnerGroup:
    """A runner group. `repositories`, `workflows`: None for all. `runners`: the labels of each self-hosted runner.
    `hosted`: the names of larger runners."""

    name: str
    id: int
    runners: list[list[str]] = field(default_factory=list)
    hosted: list[str] = field(default_factory=list)
    repositories: list[str] | None = None
    workflows: list[str] | None = None


def _list_stored(call: Call, store: str, level: str) -> Any:
    made = call.repository()
    need(call, made, "environments" if level == "environment" else store)
    if level == "environment":
        level = call.names["environment_name"].lower()
        if all(one.name.lower() != level for one in made.environments):
            raise Refused(404, "Not Found")
    if store == "variables":
        call.query["per_page"] = str(call.number("per_page", 10, 30))
    stored = sorted(made.stored.get((store, level), {}).items())
    entries = [{"name": name, **({"value": value} if store == "variables" else {}), **TIMES} for name, value in stored]
    for entry in entries:
        entry["updated_at"] = max(entry["updated_at"], made.stored_at.get((level, entry["name"]), ""))
    return {"total_count": len(entries), store: call.page(entries)}


for _store in ("secrets", "variables"):
    for _level, _path in {
        "repository": "actions/",
        "organization": "actions/organization-",
        "environment": "environments/{environment_name}/",
    }.items():
        route(f"GET {REPO}/{_path}{_store}")(lambda call, store=_store, level=_level: _list_stored(call, store, level))


def _list_runners(call: Call, runners: list[list[str]]) -> Any:
    state = {"os": "linux", "status": "online", "busy": False, "ephemeral": False}
    entries = [
        {"id": number, "name": f"runner-{number}", **state, "labels": [{"name": label} for label in labels]}
        for number, labels in enumerate(runners, 1)
    ]
    return {"total_count": len(entries), "runners": call.page(entries)}


@route(f"GET {REPO}/actions/runners")
def _own_runners(call: Call) -> Any:
    made = call.repository()
    need(call, made, "administration")
    return _list_runners(call, made.runners)


@route(f"GET {REPO}/actions/permissions/fork-pr-contributor-approval")
def _fork_approval(call: Call) -> Any:
    need(call, call.repository(), "administration")
    return {"approval_policy": "first_time_contributors"}


@route(f"GET {REPO}/actions/permissions/fork-pr-workflows-private-repos")
def _private_forks(call: Call) -> Any:
    need(call, call.repository(), "administration")
    names = ("run_workflows_from_fork_pull_requests", "send_write_tokens_to_workflows", "send_secrets_and_variables")
    return dict.fromkeys(
        (*names, "require_approval_for_fork_pr_workflows"), False
    ) | call.repository().actions_settings.get("forks", {})


def _policies(call: Call) -> list[dict[str, Any]]:
    made = call.repository()
    need(call, made, "administration", "write")
    common = {"name": "events", "target": "actions", "source_type": "Organization", "source": made.owner}
    return [{"id": number, **common, **one} for number, one in enumerate(made.actions_settings.get("policies", ()), 1)]


@route(f"GET {REPO}/actions/policies")
def _list_policies(call: Call) -> Any:
    entries = [{key: one[key] for key in one if key not in {"conditions", "rules"}} for one in _policies(call)]
    return {"total_count": len(entries), "policies": call.page(entries)}


@route(f"GET {REPO}/actions/policies/{{policy_id}}")
def _policy(call: Call) -> Any:
    return _policies(call)[int(call.names["policy_id"]) - 1]


@route(f"GET {REPO}/actions/oidc/customization/sub")
def _subject(call: Call) -> Any:
    need(call, call.repository(), "actions")
    return call.repository().actions_settings.get("subject", {"use_default": True})


@route("GET /orgs/{org}/actions/oidc/customization/sub")
def _organization_subject(call: Call) -> Any:
    member(call, "organization_administration", owner=True)
    return {"include_claim_keys": ["repo", "context"]}


@route(f"GET {REPO}/environments/{{environment_name}}/deployment_protection_rules")
def _custom_rules(call: Call) -> Any:
    need(call, call.repository(), "actions")
    slugs = call.repository().actions_settings.get("gates", {}).get(call.names["environment_name"].lower(), ())
    apps = [{"id": number, "slug": slug, "integration_url": views.API} for number, slug in enumerate(slugs, 1)]
    rules = [{"id": app["id"], "enabled": True, "app": app} for app in apps]
    return {"total_count": len(rules), "custom_deployment_protection_rules": rules}


def _groups(call: Call) -> list[RunnerGroup]:
    return member(call, "organization_self_hosted_runners", owner=True).runner_groups


def _group(call: Call) -> RunnerGroup:
    return next(one for one in _groups(call) if str(one.id) == call.names["runner_group_id"])


@route(GROUPS)
def _list_groups(call: Call) -> Any:
    entries = [
        {
            "id": one.id,
            "name": one.name,
            "visibility": "all" if one.repositories is None else "selected",
            "default": one.id == 1,
            "hosted_runners_url": views.API,
            "inherited": False,
            "allows_public_repositories": False,
            "restricted_to_workflows": one.workflows is not None,
            "selected_workflows": one.workflows or [],
        }
        for one in _groups(call)
    ]
    return {"total_count": len(entries), "runner_groups": call.page(entries)}


@route(GROUPS + "/{runner_group_id}/runners")
def _group_runners(call: Call) -> Any:
    return _list_runners(call, _group(call).runners)


@route(GROUPS + "/{runner_group_id}/hosted-runners")
def _hosted_runners(call: Call) -> Any:
    size = {"id": "8-core", "cpu_cores": 8, "memory_gb": 32, "storage_gb": 300}
    machine = {"image_details": None, "machine_size_details": size, "public_ip_enabled": False, "platform": "linux-x64"}
    names = enumerate(_group(call).hosted, 1)
    entries = [{"id": number, "name": name, "status": "Ready", **machine} for number, name in names]
    return {"total_count": len(entries), "runners": call.page(entries)}


@route(GROUPS + "/{runner_group_id}/repositories")
def _group_repositories(call: Call) -> Any:
    names = _group(call).repositories or []
    entries = [views.repository(call.world, call.world.repositories[name], merging=False) for name in names]
    return {"total_count": len(entries), "repositories": call.page(entries)}
