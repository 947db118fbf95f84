"""What a token can read: visibility, permissions, and GitHub's error messages."""

from dataclasses import dataclass, field
from typing import Any

from tests.servers.github.world import (
    ADMIN,
    RANKS,
    ROLE_IDS,
    WRITE,
    App,
    Organization,
    Repository,
    Ruleset,
    Team,
    Token,
    World,
)

LEVELS = {"": 0, "read": 1, "write": 2, "admin": 3}
OPEN = {"metadata", "contents", "pull_requests", "checks", "statuses", "actions", "deployments"}
"""What everyone can read in a public repository."""
_SCOPES = {"members": {"read:org", "admin:org"}}
"""Permission -> the scopes of which a classic token needs one. Any other needs `repo`, or `admin:org` for organizations."""
_ROLES = {"administration": ADMIN, "secrets": WRITE, "variables": WRITE, "environments": WRITE}
"""The role that a user needs besides the permission. For secrets and variables, GitHub calls it "collaborator access"."""


def add_cli_token(world: World, user: str, *scopes: str) -> str:
    """Return what `gh auth token` prints for a user. `scopes`: those that `gh auth refresh` has added."""
    value = f"gho_{user}{len(scopes)}".ljust(40, "0")
    world.tokens[value] = Token(value, user, scopes=("gist", "read:org", "repo", "workflow", *scopes))
    return value


def add_workflow_token(world: World, repository: str, **permissions: str) -> str:
    """Return the built-in token of a workflow. By default, it has every read permission that a workflow can have."""
    assert not any(name in {*_ROLES, "members"} or name.startswith("organization") for name in permissions)
    world.apps.setdefault("github-actions", App("github-actions", 15368, repository.partition("/")[0]))
    value = f"ghs_workflow{len(world.tokens)}x".ljust(40, "0")
    granted = permissions or dict.fromkeys((*OPEN, "attestations"), "read")
    world.tokens[value] = Token(value, app="github-actions", permissions=granted, repositories={repository})
    return value


class Refused(Exception):
    """A response with an error."""

    def __init__(self, status: int, message: str, headers: dict[str, str] | None = None) -> None:
        super().__init__(message)
        self.status, self.message, self.headers = status, message, headers or {}


@dataclass
class Call:
    """A request, as the endpoints receive it."""

    world: World
    token: Token | None
    names: dict[str, str] = field(default_factory=dict)
    query: dict[str, str] = field(default_factory=dict)
    body: Any = None
    accept: str = ""
    archives: str = ""
    """The URL of the host that serves archives."""
    secret: str = ""
    """The value of the Authorization header without its first word."""
    pages: int | None = None
    """The number of pages; None if the response is not paginated."""
    cursors: tuple[int, int] | None = None
    """The last cursor of the page and the number of entries, for lists with cursors."""
    endless: bool = False
    accepted: str = "metadata=read"
    """The permission that the endpoint requires."""
    route: str = ""

    @property
    def actor(self) -> str | None:
        if self.token is None:
            return None
        return f"{self.token.app}[bot]" if self.token.app else self.token.user

    def page(self, items: list[Any]) -> list[Any]:
        """Return the requested page: 30 entries by default, at most 100."""
        size, number = self.number("per_page", 30, 100), self.number("page", 1, 10**9)
        self.pages = 10**6 if self.endless else max(1, -(-len(items) // size))
        return items[:size] if self.endless else items[(number - 1) * size : number * size]

    def after(self, items: list[Any]) -> list[Any]:
        """Return the requested page of a list with cursors."""
        size, begin = self.number("per_page", 30, 100), self.number("after", 0, 10**9)
        self.cursors = (begin + size, 10**9 if self.endless else len(items))
        return items[:size] if self.endless else items[begin : begin + size]

    def number(self, name: str, default: int, most: int) -> int:
        text = self.query.get(name, "")
        return min(int(text), most) if text.isdigit() else default

    def repository(self) -> Repository:
        """Return the repository in the path. It is 404 if the token cannot read it, whether it exists or not."""
        made = self.world.repositories.get(f"{self.names['owner']}/{self.names['repo']}")
        if made is None or not visible(self.world, self.token, made):
            raise Refused(404, "Not Found")
        return made


def visible(world: World, token: Token | None, made: Repository) -> bool:
    if not made.private:
        return True
    if token is None or (token.repositories is not None and made.full_name not in token.repositories):
        return False
    if token.app:
        app = world.apps[token.app]
        return app.organization == made.owner and (app.repositories is None or made.name in app.repositories)
    return world.role(made, token.user) != "none"


def fine_grained(token: Token | None) -> bool:
    return token is not None and token.user is not None and token.permissions is not None


def grants(token: Token | None, permission: str, level: str = "read") -> bool:
    """Return whether the token has the permission. A fine-grained one can never read checks."""
    if token is None or (permission == "checks" and fine_grained(token)):
        return False
    if permission == "metadata" and level == "read":
        return True
    if token.permissions is None:
        scopes = _SCOPES.get(permission, {"admin:org" if permission.startswith("organization") else "repo"})
        return not scopes.isdisjoint(token.scopes)
    return LEVELS[token.permissions.get(permission, "")] >= LEVELS[level]


def is_insider(world: World, token: Token | None, organization: Organization) -> bool:
    """Return whether the token belongs to a member of the organization, or to an App that is installed in it."""
    if token is None:
        return False
    if token.app:
        return world.apps[token.app].organization == organization.login
    return token.user in organization.owners | organization.members


def sees_members(call: Call, organization: Organization) -> bool:
    """Return whether lists contain the members whose membership is private. Otherwise, GitHub silently omits them."""
    return is_insider(call.world, call.token, organization) and grants(call.token, "members")


def sees_team(call: Call, organization: Organization, team: Team) -> bool:
    """Return whether a team is visible. A secret team is visible only to its members, to owners and to Apps."""
    token = call.token
    return not team.secret or bool(token and (token.app or token.user in organization.owners | team.members))


def need(call: Call, made: Repository, permission: str, level: str = "read") -> None:
    """Raise GitHub's error without the permission: 403 names the type of token, 404 hides what only an administrator
    can see. The endpoints of Actions return 403 for a missing role."""
    call.accepted = f"{permission}={level}"
    if not made.private and permission in OPEN and level == "read":
        return
    if not grants(call.token, permission, level):
        if call.token is None:
            raise Refused(401, "Requires authentication")
        raise Refused(403, f"Resource not accessible by {'integration' if call.token.app else 'personal access token'}")
    user = call.token and call.token.user
    if user and permission in _ROLES and not call.world.may(made, user, _ROLES[permission]):
        if permission != "administration" or "/actions/" in call.route:
            name = "Actions policies" if permission == "administration" else permission
            raise Refused(
                403, f"You must have repository read permissions or have the repository {name} fine-grained permission."
            )
        raise Refused(404, "Not Found")


def pushes(world: World, token: Token | None, made: Repository) -> bool:
    """Return whether the token has write access, which is required to read the merge settings. Administration alone is
    not enough."""
    return (
        grants(token, "contents", "write")
        and (token is not None)
        and (bool(token.app) or world.may(made, token.user, WRITE))
    )


def edits(world: World, token: Token | None, source: str, made: Repository) -> bool:
    """Return whether the token can change the ruleset, and therefore read its bypass list."""
    above = source == "Organization"
    if not grants(token, "organization_administration" if above else "administration", "write") or token is None:
        return False
    return bool(token.app) or (
        token.user in world.organizations[made.owner].owners if above else world.may(made, token.user, ADMIN)
    )


def bypass(world: World, made: Repository, ruleset: Ruleset, actor: str | None) -> str | None:
    """Return the most permissive bypass mode of the actor in the ruleset (always, pull_request or exempt), or None."""
    modes = {one.get("bypass_mode") or "always" for one in ruleset.bypass_actors if stands_for(world, made, one, actor)}
    return next((mode for mode in ("exempt", "always", "pull_request") if mode in modes), None)


def stands_for(world: World, made: Repository, listed: dict[str, Any], actor: str | None) -> bool:
    """Return whether an entry of a bypass list, {actor_type, actor_id}, includes the actor."""
    organization, number = world.organizations[made.owner], listed.get("actor_id")
    if actor is None:
        return False
    if actor.startswith("key:"):
        return listed["actor_type"] == "DeployKey"
    if actor.endswith("[bot]"):
        app = world.apps.get(actor.removesuffix("[bot]"))
        return listed["actor_type"] == "Integration" and app is not None and app.id == number
    match listed["actor_type"]:
        case "User":
            return actor in world.users and world.users[actor].id == number
        case "OrganizationAdmin":
            return actor in organization.owners
        case "Team":
            return any(team.id == number and actor in team.members for team in organization.teams.values())
        case "RepositoryRole":
            # a role stands for those above it too: whoever administers may also write
            role, least = world.role(made, actor), ROLE_IDS.get(number or 0)
            return (
                world.rank(made, role) >= RANKS.index(least)
                if least
                else role in organization.roles and organization.roles[role].id == number
            )
    return False
