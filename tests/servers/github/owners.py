"""REST endpoints for organizations, users, Apps and tokens."""

import base64
import json
from typing import Any

from tests.servers.github import views
from tests.servers.github.access import (
    LEVELS,
    Call,
    Refused,
    edits,
    grants,
    is_insider,
    sees_members,
    sees_team,
    visible,
)
from tests.servers.github.history import digest
from tests.servers.github.rest import REPO, route, with_permissions
from tests.servers.github.world import App, Organization, Token

NOTHING = {
    **dict.fromkeys(("bio", "blog", "company", "email", "hireable", "location", "name")),
    "created_at": "2026-01-05T09:00:00Z",
    "updated_at": "2026-01-05T09:00:00Z",
}
"""The profile of a user who entered no data."""
_OWNERS_ONLY = {
    "members": "You must be an owner of this organization to list outside collaborators.",
    "organization_self_hosted_runners": "You must be an org admin or have the runners and runner groups fine-grained permission.",
}
"""The messages of status 403 for a missing role or scope. Other endpoints return 404."""


def _owner(call: Call, name: str) -> Organization:
    found = call.world.organizations.get(call.names[name])
    if found is None:
        raise Refused(404, "Not Found")
    return found


@route("GET /orgs/{org}")
def _organization(call: Call) -> Any:
    found = _owner(call, "org")
    if found.personal:
        raise Refused(404, "Not Found")
    is_shown = _acts_as_owner(call, found) and grants(call.token, "organization_administration")
    return {
        **(views.user(call.world, found.login) or {}),
        **({"two_factor_requirement_enabled": found.requires_two_factor} if is_shown else {}),
        **(_plan(found) if _acts_as_owner(call, found) and grants(call.token, "organization_plan") else {}),
        "description": None,
        "has_organization_projects": True,
        "has_repository_projects": True,
        "archived_at": None,
        "created_at": "2026-01-05T09:00:00Z",
        "updated_at": "2026-01-05T09:00:00Z",
    }


def _plan(found: Organization) -> dict[str, Any]:
    return {"plan": {"name": found.plan, "space": 976562499, "private_repos": 999999}}


def _acts_as_owner(call: Call, found: Organization) -> bool:
    token = call.token
    return is_insider(call.world, token, found) and bool(token and (token.app or token.user in found.owners))


def _list_users(call: Call, found: Organization, logins: set[str]) -> list[Any]:
    """Return a page of accounts. Only owners can select those without a second factor."""
    if call.query.get("filter") == "2fa_disabled":
        if not _acts_as_owner(call, found):
            raise Refused(422, "Only owners can use this filter.")
        logins = {login for login in logins if not call.world.users[login].two_factor}
    return [views.user(call.world, one) for one in call.page(sorted(logins))]


def _listed(call: Call, owner: str | None) -> list[Any]:
    held = [
        one
        for one in call.world.repositories.values()
        if owner in (None, one.owner) and visible(call.world, call.token, one)
    ]
    return [
        {"allow_forking": one.settings.get("allow_forking", True)} | with_permissions(call, one, merging=False)
        for one in call.page(held)
    ]


@route("GET /orgs/{org}/repos")
def _organization_repositories(call: Call) -> Any:
    found = _owner(call, "org")
    if found.personal:
        raise Refused(404, "Not Found")
    return _listed(call, found.login)


@route("GET /users/{username}/repos")
def _user_repositories(call: Call) -> Any:
    return _listed(call, _owner(call, "username").login)


def member(call: Call, permission: str, *, owner: bool = False) -> Organization:
    """Return the organization if the token can read its private data."""
    found = _owner(call, "org")
    token = call.token
    inside = not owner or _acts_as_owner(call, found)
    if found.personal or not is_insider(call.world, token, found):
        raise Refused(404, "Not Found")
    if not inside or (token and token.permissions is None and not grants(token, permission)):
        raise (
            Refused(403, _OWNERS_ONLY[permission])
            if owner and permission in _OWNERS_ONLY
            else Refused(404, "Not Found")
        )
    if not grants(token, permission):
        raise Refused(
            403, f"Resource not accessible by {'integration' if token and token.app else 'personal access token'}"
        )
    return found


@route("GET /orgs/{org}/rulesets")
def _organization_rulesets(call: Call) -> Any:
    found = member(call, "organization_administration", owner=True)
    return [
        views.ruleset("Organization", found.login, one, bypasses=False, whole=False)
        for one in call.page(found.rulesets)
    ]


@route("GET /orgs/{org}/rulesets/{ruleset_id}")
def _organization_ruleset(call: Call) -> Any:
    found = member(call, "organization_administration", owner=True)
    one = next((one for one in found.rulesets if str(one.id) == call.names["ruleset_id"]), None)
    if one is None:
        raise Refused(404, "Not Found")
    held = next((made for made in call.world.repositories.values() if made.owner == found.login), None)
    return views.ruleset(
        "Organization", found.login, one, bypasses=held is None or edits(call.world, call.token, "Organization", held)
    )


@route("GET /orgs/{org}/teams")
def _organization_teams(call: Call) -> Any:
    found = member(call, "members")
    held = [one for one in found.teams.values() if sees_team(call, found, one)]
    return [views.team(one, "read") for one in call.page(held)]


@route("GET /orgs/{org}/teams/{team_slug}")
def _team(call: Call) -> Any:
    organization = member(call, "members")
    team = organization.teams.get(call.names["team_slug"])
    if team is None or not sees_team(call, organization, team):
        raise Refused(404, "Not Found")
    return views.team(team, "read")


@route("GET /orgs/{org}/teams/{team_slug}/members")
def _team_members(call: Call) -> Any:
    organization = member(call, "members")
    found = organization.teams.get(call.names["team_slug"])
    if found is None or not sees_team(call, organization, found):
        raise Refused(404, "Not Found")
    return [views.user(call.world, one) for one in call.page(sorted(found.members))]


@route("GET /orgs/{org}/members")
def _members(call: Call) -> Any:
    """Return the members; with `role=admin`, only the owners. Without the permission, only the public ones."""
    found = _owner(call, "org")
    held = (
        found.owners
        if call.query.get("role") == "admin"
        else found.members
        if call.query.get("role") == "member"
        else found.owners | found.members
    )
    held = held if sees_members(call, found) else held & found.public
    return _list_users(call, found, held)


@route("GET /orgs/{org}/outside_collaborators")
def _outside_collaborators(call: Call) -> Any:
    found = member(call, "members", owner=True)
    own = (made for made in call.world.repositories.values() if made.owner == found.login)
    return _list_users(
        call, found, {login for made in own for login in made.collaborators} - found.owners - found.members
    )


@route("GET /orgs/{org}/installations")
def _installations(call: Call) -> Any:
    """Return the Apps of an organization, which resolve the IDs in bypass lists."""
    found = member(call, "organization_administration", owner=True)
    held = [one for one in call.world.apps.values() if one.organization == found.login]
    return {"total_count": len(held), "installations": [_installation(one, call) for one in call.page(held)]}


@route("GET /apps/{app_slug}")
def _app(call: Call) -> Any:
    """Return an App. Everyone can read it."""
    if call.names["app_slug"] not in call.world.apps:
        raise Refused(404, "Not Found")
    return views.app(call.world, call.names["app_slug"])


@route("GET /users/{username}")
def _somebody(call: Call) -> Any:
    shown = views.user(call.world, call.names["username"])
    if shown is None:
        raise Refused(404, "Not Found")
    return {**shown, **NOTHING}


@route("GET /user/{account_id}")
def _numbered(call: Call) -> Any:
    """Return a user by ID, which rulesets use."""
    found = next((one.login for one in call.world.users.values() if str(one.id) == call.names["account_id"]), None)
    if found is None:
        raise Refused(404, "Not Found")
    return {**(views.user(call.world, found) or {}), **NOTHING}


@route("GET /user")
def _user(call: Call) -> Any:
    if call.token is None:
        raise Refused(401, "Requires authentication")
    if call.token.app:
        raise Refused(403, "Resource not accessible by integration")
    return {**(views.user(call.world, call.token.user) or {}), **NOTHING}


@route("GET /installation/repositories")
def _installation_repositories(call: Call) -> Any:
    if call.token is None or not call.token.app:
        raise Refused(
            403,
            "You must authenticate with an installation access token in order to list repositories for an installation.",
        )
    held = [one for one in call.world.repositories.values() if visible(call.world, call.token, one)]
    return {"total_count": len(held), "repositories": _listed(call, None)}


def _installation(one: App, call: Call) -> Any:
    return {
        "id": one.installation,
        "app_id": one.id,
        "app_slug": one.slug,
        "target_id": call.world.organizations[one.organization].id,
        "target_type": "Organization",
        "account": views.user(call.world, one.organization),
        "repository_selection": "all" if one.repositories is None else "selected",
        "permissions": one.permissions,
        "events": [],
        "single_file_name": None,
        "suspended_at": None,
        "suspended_by": None,
        "created_at": "2026-01-05T09:00:00Z",
        "updated_at": "2026-01-05T09:00:00Z",
    }


def signer(call: Call) -> App:
    """Return the App whose JSON web token is in the `Authorization` header. The signature is not verified."""
    try:
        claims = json.loads(base64.urlsafe_b64decode(call.secret.split(".")[1] + "=="))
        return next(one for one in call.world.apps.values() if str(one.id) == str(claims["iss"]))
    except IndexError, ValueError, KeyError, StopIteration:
        raise Refused(401, "A JSON web token could not be decoded") from None


@route(f"GET {REPO}/installation")
def _repository_installation(call: Call) -> Any:
    one = signer(call)
    made = call.world.repositories.get(f"{call.names['owner']}/{call.names['repo']}")
    if (
        made is None
        or made.owner != one.organization
        or (one.repositories is not None and made.name not in one.repositories)
    ):
        raise Refused(404, "Not Found")
    return _installation(one, call)


@route("GET /orgs/{org}/installation")
def _organization_installation(call: Call) -> Any:
    one = signer(call)
    if one.organization != call.names["org"]:
        raise Refused(404, "Not Found")
    return _installation(one, call)


@route("GET /users/{username}/installation")
def _user_installation(call: Call) -> Any:
    """Return 404, because all Apps are installed in organizations."""
    signer(call)
    raise Refused(404, "Not Found")


@route("POST /app/installations/{installation_id}/access_tokens")
def _access_token(call: Call) -> Any:
    one = signer(call)
    if call.names["installation_id"] != str(one.installation):
        raise Refused(404, "Not Found")
    asked = (call.body or {}).get("permissions") or one.permissions
    if any(LEVELS[level] > LEVELS[one.permissions.get(name, "")] for name, level in asked.items()):
        raise Refused(422, "The permissions requested are not granted to this installation.")
    value = f"ghs_{digest(one.slug, sorted(asked.items()), len(call.world.tokens))[:36]}"
    chosen = (call.body or {}).get("repositories")
    call.world.tokens[value] = Token(
        value,
        app=one.slug,
        permissions=asked,
        repositories={f"{one.organization}/{name}" for name in chosen} if chosen else None,
    )
    return {
        "token": value,
        "expires_at": "2099-01-01T00:00:00Z",
        "permissions": asked,
        "repository_selection": "selected" if chosen else "all",
    }
