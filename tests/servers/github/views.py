"""The bodies of REST responses with full access. rest.py removes what a token cannot read."""

from difflib import unified_diff
from typing import Any

from tests.servers.github.history import blob, changes_of, digest
from tests.servers.github.world import RANKS, Actors, Commit, Protection, Pull, Repository, Ruleset, Team, World, covers

API = "https://api.github.com"
NEW = {  # the merge settings of a new repository
    "allow_squash_merge": True,
    "allow_merge_commit": True,
    "allow_rebase_merge": True,
    "allow_auto_merge": False,
    "allow_update_branch": False,
    "delete_branch_on_merge": False,
    "squash_merge_commit_title": "COMMIT_OR_PR_TITLE",
    "squash_merge_commit_message": "COMMIT_MESSAGES",
    "merge_commit_title": "MERGE_MESSAGE",
    "merge_commit_message": "PR_TITLE",
    "use_squash_pr_title_as_default": False,
}
LINKS = ("comments", "commits", "statuses", "html", "issue", "review_comments", "review_comment", "self")
GHOST = {"login": "ghost", "id": 10137, "type": "User", "site_admin": False}
"""The author of a pull request whose account was deleted. Elsewhere, such a user is null."""
PERMISSIONS = ("pull", "triage", "push", "maintain", "admin")


def user(world: World, login: str | None) -> dict[str, Any] | None:
    """Return a user, or null for a deleted account."""
    if login is None:
        return None
    if login.endswith("[bot]"):
        app = world.apps.get(login.removesuffix("[bot]"))
        return {"login": login, "id": 100_000 + (app.id if app else 0), "type": "Bot", "site_admin": False}
    if login == "web-flow":
        return {"login": login, "id": 19864447, "type": "User", "site_admin": False}
    if login in world.organizations:
        owner = world.organizations[login]
        return {
            "login": login,
            "id": owner.id,
            "type": "User" if owner.personal else "Organization",
            "site_admin": False,
        }
    held = world.users.get(login)
    return {"login": login, "id": held.id, "type": held.kind, "site_admin": False} if held else None


def visibility(one: Repository) -> str:
    return "internal" if one.internal else "private" if one.private else "public"


def repository(world: World, one: Repository, *, merging: bool = True) -> dict[str, Any]:
    """Return a repository. `merging`: whether to include the merge settings."""
    pushed = one.activity[-1]["timestamp"] if one.activity else "2026-01-05T09:00:00Z"
    return {
        "id": one.id,
        "name": one.name,
        "full_name": one.full_name,
        "owner": user(world, one.owner),
        "private": one.private,
        "visibility": visibility(one),
        "description": None,
        "fork": one.fork,
        "archived": one.archived,
        "disabled": False,
        "topics": one.topics,
        "default_branch": one.default_branch,
        "homepage": None,
        "language": None,
        "license": None,
        "mirror_url": None,
        "has_issues": True,
        "has_projects": True,
        "has_wiki": True,
        "has_pages": False,
        "has_discussions": False,
        "has_downloads": True,
        "created_at": one.created_at,
        "updated_at": pushed,
        "pushed_at": pushed,
        "size": len(one.commits),
        **({**NEW, **one.settings} if merging else {}),
    }


def team(one: Team, role: str) -> dict[str, Any]:
    permission = PERMISSIONS[RANKS.index(role) - 1] if role in RANKS[1:] else role
    return {
        "id": one.id,
        "name": one.slug,
        "slug": one.slug,
        "description": None,
        "privacy": "secret" if one.secret else "closed",
        "permission": permission,
        "type": "organization",
        "parent": None,
    }


def app(world: World, slug: str) -> dict[str, Any]:
    one = world.apps[slug]
    return {
        "id": one.id,
        "slug": slug,
        "name": slug,
        "owner": user(world, one.organization),
        "description": "",
        "permissions": one.permissions,
        "events": [],
        "created_at": "2026-01-05T09:00:00Z",
        "updated_at": "2026-01-05T09:00:00Z",
    }


def actors(world: World, repository: Repository, held: Actors) -> dict[str, Any]:
    teams = world.organizations[repository.owner].teams
    return {
        "users": [user(world, one) for one in held.users],
        "teams": [team(teams[one], repository.teams.get(one, "read")) for one in held.teams],
        "apps": [app(world, one) for one in held.apps],
    }


def protection(world: World, made: Repository, branch: str, rule: Protection) -> dict[str, Any]:
    """Return a classic rule. As on GitHub, disabled settings are `{enabled: false}` or missing."""
    url = f"{API}/repos/{made.full_name}/branches/{branch}/protection"
    switches = {
        "required_linear_history": rule.linear,
        "allow_force_pushes": rule.force_pushes,
        "allow_deletions": rule.deletions,
        "block_creations": rule.block_creations,
        "required_conversation_resolution": rule.conversations,
        "lock_branch": rule.lock,
        "allow_fork_syncing": False,
    }
    out: dict[str, Any] = {"url": url, **{name: {"enabled": on} for name, on in switches.items()}}
    out["required_signatures"] = {"url": f"{url}/required_signatures", "enabled": rule.signatures}
    out["enforce_admins"] = {"url": f"{url}/enforce_admins", "enabled": rule.enforce_admins}
    if rule.checks is not None:
        checks = [{"context": context, "app_id": app_id} for context, app_id in rule.checks]
        out["required_status_checks"] = {
            "strict": rule.strict,
            "contexts": [one["context"] for one in checks],
            "checks": checks,
        }
    if rule.approvals is not None:
        reviews: dict[str, Any] = {
            "dismiss_stale_reviews": rule.dismiss_stale, "require_code_owner_reviews": rule.code_owners,
            "required_approving_review_count": rule.approvals, "require_last_push_approval": rule.last_push,
        }  # fmt: skip
        if rule.dismissers is not None:
            reviews["dismissal_restrictions"] = actors(world, made, rule.dismissers)
        if rule.allowances is not None:
            reviews["bypass_pull_request_allowances"] = actors(world, made, rule.allowances)
        out["required_pull_request_reviews"] = reviews
    if rule.pushers is not None:
        out["restrictions"] = actors(world, made, rule.pushers)
    return out


def ruleset(
    source: str, made_or_organization: str, one: Ruleset, *, bypasses: bool, whole: bool = True
) -> dict[str, Any]:
    """Return a ruleset. `bypasses`: whether to include the bypass list; `whole`: whether to include conditions and
    rules, which lists omit."""
    out = {
        "id": one.id,
        "name": one.name,
        "target": one.target,
        "source_type": source,
        "source": made_or_organization,
        "enforcement": one.enforcement,
        "created_at": one.created_at,
        "updated_at": one.updated_at,
    }
    if whole:
        out |= {
            "conditions": one.conditions,
            "rules": one.rules,
            **({"bypass_actors": one.bypass_actors} if bypasses else {}),
        }
    return out


def branch(world: World, made: Repository, name: str, *, whole: bool = False) -> dict[str, Any]:
    """Return a branch. `whole`: whether to return the full response for a single branch."""
    rule = made.protection(name)
    ruled = any(
        one.enforcement == "active" and one.target == "branch" and covers(one, made, f"refs/heads/{name}")
        for _, one in world.rulesets(made)
    )
    checks = [{"context": context, "app_id": app_id} for context, app_id in (rule.checks or [])] if rule else []
    level = "off" if not rule or rule.checks is None else "everyone" if rule.enforce_admins else "non_admins"
    summary = {
        "enabled": rule is not None,
        "required_status_checks": {
            "enforcement_level": level,
            "contexts": [one["context"] for one in checks],
            "checks": checks,
        },
    }
    sha = made.branches[name]
    out: dict[str, Any] = {
        "name": name,
        "commit": {"sha": sha, "url": f"{API}/repos/{made.full_name}/commits/{sha}"},
        "protected": bool(rule or ruled),
        "protection": summary,
    }
    return {**out, "commit": commit(world, made.commits[sha]), "_links": {"html": API, "self": API}} if whole else out


def commit(world: World, one: Commit) -> dict[str, Any]:
    def person(login: str | None) -> dict[str, Any]:
        name = "GitHub" if login == "web-flow" else login or "ghost"
        return {"name": name, "email": f"{name}@example.com", "date": one.date}

    return {
        "sha": one.sha,
        "commit": {
            "author": person(one.author),
            "committer": person(one.committer),
            "message": one.message,
            "tree": {"sha": tree_sha(one.files)},
        },
        "author": user(world, one.author),
        "committer": user(world, one.committer),
        "parents": [{"sha": sha, "url": API} for sha in one.parents],
    }


def tree_sha(files: dict[str, bytes]) -> str:
    return digest("tree", sorted((path, blob(data)) for path, data in files.items()))


def tree(files: dict[str, bytes], *, recursive: bool) -> list[dict[str, Any]]:
    """Return the entries of a folder, or all files below it."""
    folders: dict[str, dict[str, bytes]] = {}
    for path, data in files.items():
        parts = path.split("/")
        for depth in range(1, len(parts)):
            folders.setdefault("/".join(parts[:depth]), {})["/".join(parts[depth:])] = data
    entries = [
        {"path": path, "mode": "100644", "type": "blob", "sha": blob(data), "size": len(data)}
        for path, data in files.items()
    ]
    entries += [
        {"path": path, "mode": "040000", "type": "tree", "sha": tree_sha(held)} for path, held in folders.items()
    ]
    return sorted((one for one in entries if recursive or "/" not in one["path"]), key=lambda one: one["path"])


def pull(world: World, made: Repository, one: Pull) -> dict[str, Any]:
    def end(name: str, sha: str) -> dict[str, Any]:
        return {
            "label": f"{made.owner}:{name}",
            "ref": name,
            "sha": sha,
            "user": user(world, made.owner),
            "repo": repository(world, made, merging=False),
        }

    return {
        "id": made.id * 1000 + one.number,
        "number": one.number,
        "state": "closed" if one.closed else "open",
        "locked": False,
        "title": one.title,
        "body": one.body or None,
        "user": user(world, one.author) or GHOST,
        "labels": [
            {"id": 1, "name": name, "description": None, "color": "ededed", "default": False} for name in one.labels
        ],
        "assignee": None,
        "milestone": None,
        "auto_merge": None,
        "author_association": "MEMBER",
        "created_at": one.created_at,
        "updated_at": one.updated_at,
        "closed_at": one.merged_at,
        "merged_at": one.merged_at,
        "merge_commit_sha": one.merge_commit,
        "head": end(one.branch, one.head),
        "base": end(one.base, made.branches[one.base]),
        "_links": {name: {"href": API} for name in LINKS},
    }


def files(made: Repository, one: Pull) -> list[dict[str, Any]]:
    """Return the changed lines of a pull request. `changes_of` returns the content."""
    before = made.commits[made.commits[one.commits[0]].parents[0]].files
    out = []
    for path, new in sorted(changes_of(made, one).items()):
        old, now = before.get(path, b"").splitlines(), (new or b"").splitlines()
        added, gone = (sum(line not in known for line in lines) for lines, known in ((now, set(old)), (old, set(now))))
        status = "removed" if new is None else "modified" if path in before else "added"
        out.append(
            {
                "filename": path,
                "status": status,
                "additions": added,
                "deletions": gone,
                "changes": added + gone,
                "sha": blob(new or b""),
                "patch": _patch(old, now),
            }
        )
    return out


def _patch(old: list[bytes], new: list[bytes]) -> str:
    """Return a unified diff without the two lines that name the file."""
    before, after = ([line.decode(errors="replace") for line in lines] for lines in (old, new))
    return "\n".join(list(unified_diff(before, after, lineterm=""))[2:])
