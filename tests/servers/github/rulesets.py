"""The history of rulesets: the action that adds a version, and the endpoints, which require write permission.

edit(pay.rulesets[0], "ada", "2026-11-03T09:00:00Z", enforcement="disabled")
"""

import copy
from dataclasses import replace
from datetime import timedelta
from typing import Any

from tests.servers.github import views
from tests.servers.github.access import Call, Refused, grants, need
from tests.servers.github.deployments import later
from tests.servers.github.owners import member
from tests.servers.github.rest import REPO, route
from tests.servers.github.world import Edit, Ruleset

RETENTION = timedelta(days=180)
"""How long GitHub lists a version. It does not document an exception for the current one."""


def edit(ruleset: Ruleset, actor: str, time: str, **values: Any) -> None:
    """Save a new version with other values for these fields."""
    ruleset.edits.append(Edit(time, actor, copy.deepcopy(replace(ruleset, edits=[]))))
    for name, value in values.items():
        setattr(ruleset, name, value)


def _versions(call: Call, source: str, name: str, rulesets: list[Ruleset]) -> list[dict[str, Any]]:
    """Return the versions of the requested ruleset that GitHub has not deleted, newest first."""
    ruleset = next((one for one in rulesets if str(one.id) == call.names["ruleset_id"]), None)
    if ruleset is None:
        raise Refused(404, "Not Found")
    creator = min(call.world.organizations[name.partition("/")[0]].owners, default=None)
    saved = [(ruleset.created_at, creator), *((one.time, one.actor) for one in ruleset.edits)]
    states = [*(one.before for one in ruleset.edits), ruleset]
    versions = []
    for number, ((time, actor), state) in enumerate(zip(saved, states, strict=True), 1):
        account = views.user(call.world, actor) or views.GHOST
        shown = views.ruleset(source, name, state, bypasses=True)
        versions.append(
            {
                "version_id": ruleset.id * 100 + number,
                "actor": {"id": account["id"], "type": account["type"]},
                "updated_at": time,
                "state": {key: value for key, value in shown.items() if key not in ("created_at", "updated_at")},
            }
        )
    return [one for one in reversed(versions) if later(one["updated_at"], RETENTION) >= call.world.now]


def _respond(call: Call, versions: list[dict[str, Any]]) -> Any:
    """Return the requested version, or a page of the list, which has no states."""
    if "version_id" not in call.names:
        return [{key: value for key, value in one.items() if key != "state"} for one in call.page(versions)]
    for one in versions:
        if str(one["version_id"]) == call.names["version_id"]:
            return one
    raise Refused(404, "Not Found")


@route(f"GET {REPO}/rulesets/{{ruleset_id}}/history")
@route(f"GET {REPO}/rulesets/{{ruleset_id}}/history/{{version_id}}")
def _history(call: Call) -> Any:
    made = call.repository()
    need(call, made, "administration", "write")
    return _respond(call, _versions(call, "Repository", made.full_name, made.rulesets))


@route("GET /orgs/{org}/rulesets/{ruleset_id}/history")
@route("GET /orgs/{org}/rulesets/{ruleset_id}/history/{version_id}")
def _organization_history(call: Call) -> Any:
    found = member(call, "organization_administration", owner=True)
    call.accepted = "organization_administration=write"
    if call.token and not grants(call.token, "organization_administration", "write"):
        raise Refused(403, f"Resource not accessible by {'integration' if call.token.app else 'personal access token'}")
    return _respond(call, _versions(call, "Organization", found.login, found.rulesets))
