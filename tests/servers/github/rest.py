"""REST endpoints for the settings of a repository. Its history is in changes.py, and its deployment environments in
environments.py."""

import base64
import re
from collections.abc import Callable
from typing import Any

from tests.servers.github import codeowners, views
from tests.servers.github.access import Call, Refused, bypass, edits, need, pushes, sees_members, sees_team
from tests.servers.github.world import WRITE, Commit, Repository, covers

Endpoint = Callable[[Call], Any]
ROUTES: list[tuple[str, re.Pattern[str], Endpoint]] = []
REPO = "/repos/{owner}/{repo}"
PLAN = "Upgrade to GitHub Pro or make this repository public to enable this feature."
TREE_LIMIT = 100_000


def route(path: str) -> Callable[[Endpoint], Endpoint]:
    """Register the function for `GET /...`. `{path}` can contain slashes; other names are one percent-encoded part."""

    def add(endpoint: Endpoint) -> Endpoint:
        pattern = re.sub(r"\{(\w+)\}", lambda found: f"(?P<{found[1]}>{'.+' if found[1] == 'path' else '[^/]+'})", path)
        ROUTES.append((path, re.compile(pattern), endpoint))
        return endpoint

    return add


def find(method: str, path: str) -> tuple[str, Endpoint, dict[str, str]] | None:
    """Return the route, its function and the arguments in the path, which is still encoded."""
    found = [
        (name, endpoint, fit.groupdict())
        for name, pattern, endpoint in ROUTES
        if (fit := pattern.fullmatch(f"{method} {path}"))
    ]
    return min(found, key=lambda one: len(one[2]), default=None)


@route(f"GET {REPO}")
def _repository(call: Call) -> Any:
    made = call.repository()
    return with_permissions(call, made, merging=pushes(call.world, call.token, made))


def with_permissions(call: Call, made: Repository, *, merging: bool) -> dict[str, Any]:
    """Return a repository with the permissions of the token's user."""
    out = views.repository(call.world, made, merging=merging)
    if call.token and call.token.user:
        rank = call.world.rank(made, call.world.role(made, call.token.user))
        out["permissions"] = {name: rank > place for place, name in enumerate(views.PERMISSIONS)}
    return out


def _branch(call: Call, made: Repository) -> str:
    if call.names["branch"] not in made.branches:
        raise Refused(404, "Branch not found")
    return call.names["branch"]


@route(f"GET {REPO}/branches")
def _branches(call: Call) -> Any:
    made = call.repository()
    need(call, made, "contents")
    names = sorted(made.branches)
    if call.query.get("protected") == "true":
        names = [name for name in names if views.branch(call.world, made, name)["protected"]]
    return [views.branch(call.world, made, name) for name in call.page(names)]


@route(f"GET {REPO}/branches/{{branch}}")
def _one_branch(call: Call) -> Any:
    made = call.repository()
    need(call, made, "contents")
    return views.branch(call.world, made, _branch(call, made), whole=True)


def need_plan(call: Call, made: Repository) -> None:
    if made.private and call.world.organizations[made.owner].plan == "free":
        raise Refused(403, PLAN)


@route(f"GET {REPO}/branches/{{branch}}/protection")
def _protection(call: Call) -> Any:
    made = call.repository()
    need(call, made, "administration")
    need_plan(call, made)
    name = _branch(call, made)
    if made.classic_disabled:
        raise Refused(404, "Branch protection has been disabled on this repository.")
    rule = made.protection(name)
    if rule is None:
        raise Refused(404, "Branch not protected")
    return views.protection(call.world, made, name, rule)


@route(f"GET {REPO}/rules/branches/{{branch}}")
def _rules(call: Call) -> Any:
    made = call.repository()
    need_plan(call, made)
    ref = f"refs/heads/{call.names['branch']}"
    out = []
    for source, one in call.world.rulesets(made):
        if one.enforcement == "active" and one.target == "branch" and covers(one, made, ref):
            named = made.full_name if source == "Repository" else made.owner
            out += [
                {**rule, "ruleset_source_type": source, "ruleset_source": named, "ruleset_id": one.id}
                for rule in one.rules
            ]
    return call.page(out)


def _held(call: Call, made: Repository) -> list[tuple[str, str, Any]]:
    """Return source type, source and ruleset of the requested rulesets."""
    need_plan(call, made)
    parents = call.query.get("includes_parents", "true") == "true"
    targets = call.query.get("targets", "branch,tag,push").split(",")
    held = [(source, one) for source, one in call.world.rulesets(made) if parents or source == "Repository"]
    return [
        (source, made.full_name if source == "Repository" else made.owner, one)
        for source, one in held
        if one.target in targets
    ]


@route(f"GET {REPO}/rulesets")
def _rulesets(call: Call) -> Any:
    return [
        views.ruleset(source, name, one, bypasses=False, whole=False)
        for source, name, one in call.page(_held(call, call.repository()))
    ]


@route(f"GET {REPO}/rulesets/{{ruleset_id}}")
def _ruleset(call: Call) -> Any:
    made = call.repository()
    for source, name, one in _held(call, made):
        if str(one.id) == call.names["ruleset_id"]:
            mode = bypass(call.world, made, one, call.actor)
            can = {"pull_request": "pull_requests_only", None: "never"}.get(mode, mode)
            return {
                **views.ruleset(source, name, one, bypasses=edits(call.world, call.token, source, made)),
                "current_user_can_bypass": can,
            }
    raise Refused(404, "Not Found")


def tip(call: Call, made: Repository, name: str) -> Commit:
    """Return the commit of a branch, a tag or a commit ID."""
    if not made.commits:
        raise Refused(409, "Git Repository is empty.")
    short = name.removeprefix("refs/heads/").removeprefix("refs/tags/")
    sha = made.branches.get(short) or made.tags.get(short) or name
    found = made.commits.get(sha) or next(
        (one for one in made.commits.values() if len(sha) >= 7 and one.sha.startswith(sha)), None
    )
    if found is None:
        raise Refused(404 if "branch" in call.names else 422, f"No commit found for SHA: {name}")
    return found


@route(f"GET {REPO}/codeowners/errors")
def _errors(call: Call) -> Any:
    made = call.repository()
    need(call, made, "contents")
    found = codeowners.find(tip(call, made, call.query.get("ref") or made.default_branch))
    if found is None:
        raise Refused(404, "Not Found")
    return {"errors": codeowners.errors(call.world, made, *found)}


@route(f"GET {REPO}/git/trees/{{tree_sha}}")
def _tree(call: Call) -> Any:
    made = call.repository()
    need(call, made, "contents")
    files = tip(call, made, call.names["tree_sha"]).files
    entries = views.tree(files, recursive=bool(call.query.get("recursive")))
    return {"sha": views.tree_sha(files), "tree": entries[:TREE_LIMIT], "truncated": len(entries) > TREE_LIMIT}


@route(f"GET {REPO}/contents/{{path}}")
def _contents(call: Call) -> Any:
    made = call.repository()
    need(call, made, "contents")
    path = call.names["path"]
    files = tip(call, made, call.query.get("ref") or made.default_branch).files
    below = [one for one in views.tree(files, recursive=True) if one["path"].rpartition("/")[0] == path.strip("/")]
    if path in files and "raw" in call.accept:
        return files[path]
    if path not in files and not below:
        raise Refused(404, "Not Found")

    def shown(place: str, sha: str, size: int, kind: str) -> dict[str, Any]:
        return {
            "type": kind,
            "name": place.rpartition("/")[2],
            "path": place,
            "sha": sha,
            "size": size,
            "_links": {"git": None, "html": None, "self": views.API},
        }

    if path not in files:
        return [
            shown(one["path"], one["sha"], one.get("size", 0), "file" if one["type"] == "blob" else "dir")
            for one in below
        ]
    small = len(files[path]) <= 2**20
    return {**shown(path, views.blob(files[path]), len(files[path]), "file"), "encoding": "base64" if small else "none",
            "content": base64.encodebytes(files[path]).decode() if small else ""}  # fmt: skip


@route(f"GET {REPO}/collaborators")
def _collaborators(call: Call) -> Any:
    made = call.repository()
    if call.token is None or (call.token.user and not call.world.may(made, call.token.user, WRITE)):
        raise Refused(403, "Must have push access to view repository collaborators.")
    out = []
    least = list(views.PERMISSIONS).index(call.query.get("permission", "pull"))
    logins = [one for one in sorted(call.world.users) if call.world.rank(made, call.world.role(made, one)) > least]
    organization = call.world.organizations[made.owner]
    if not organization.personal and not sees_members(call, organization):
        logins = [one for one in logins if one in made.collaborators or one in organization.public]
    for login in call.page(logins):
        role = call.world.role(made, login)
        rank = call.world.rank(made, role)
        permissions = {name: rank > place for place, name in enumerate(views.PERMISSIONS)}
        out.append({**(views.user(call.world, login) or {}), "permissions": permissions, "role_name": role})
    return out


@route(f"GET {REPO}/teams")
def _teams(call: Call) -> Any:
    made = call.repository()
    need(call, made, "administration")
    organization = call.world.organizations[made.owner]
    slugs = [slug for slug in sorted(made.teams) if sees_team(call, organization, organization.teams[slug])]
    return [views.team(organization.teams[slug], made.teams[slug]) for slug in call.page(slugs)]


@route(f"GET {REPO}/keys")
def _keys(call: Call) -> Any:
    made = call.repository()
    need(call, made, "administration")
    return [
        {
            "id": one.id,
            "key": "ssh-ed25519 AAAA",
            "title": one.title,
            "verified": True,
            "created_at": one.created_at,
            "read_only": one.read_only,
            "added_by": one.added_by,
            "last_used": one.used,
            "enabled": one.enabled,
        }
        for one in call.page(made.keys)
    ]


@route(f"GET {REPO}/invitations")
def _invitations(call: Call) -> Any:
    made = call.repository()
    need(call, made, "administration")
    shared = {"repository": views.repository(call.world, made, merging=False), "inviter": None, "expired": False}
    return [
        {"id": number, "invitee": views.user(call.world, login), "permissions": role, "created_at": made.created_at}
        | shared
        for number, (login, role) in enumerate(call.page(sorted(made.invitations.items())), 1)
    ]


@route(f"GET {REPO}/actions/permissions")
def _actions(call: Call) -> Any:
    made = call.repository()
    need(call, made, "administration")
    return made.actions


@route(f"GET {REPO}/actions/permissions/workflow")
def _workflow(call: Call) -> Any:
    made = call.repository()
    need(call, made, "administration")
    return made.workflow
