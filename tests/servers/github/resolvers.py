"""The GraphQL data: dictionaries by field name, with a function for fields that have arguments or are expensive."""

import base64
import functools
import re
from collections.abc import Callable
from dataclasses import replace
from typing import Any

from tests.servers.github import checks, codeowners, releases, views
from tests.servers.github.access import Call, Refused, grants, need, sees_members, visible
from tests.servers.github.changes import log
from tests.servers.github.deployments import Deployment, kept_statuses
from tests.servers.github.world import ADMIN, WRITE, Actors, Commit, Protection, Pull, Release, Repository, World

Node = dict[str, Any]


class Failed(Refused):
    """An error in one field. The other fields are returned."""

    def __init__(self, kind: str, message: str) -> None:
        super().__init__(200, message)
        self.kind = kind


def connection(items: list[Any], view: Callable[[Any], Node | None]) -> Callable[..., Node]:
    """Return pages with the `first` entries after a cursor, or the `last` ones before it."""

    def page(
        first: int | None = None, last: int | None = None, after: str | None = None, before: str | None = None, **_: Any
    ) -> Node:
        begin, end = _place(after, 0), _place(before, len(items) + 1) - 1
        begin, end = (begin, min(end, begin + first)) if first is not None else (max(begin, end - (last or 0)), end)
        shown = [
            (str(base64.b64encode(b"cursor:%d" % place), "ascii"), view(items[place - 1]))
            for place in range(begin + 1, end + 1)
        ]
        info = {
            "hasNextPage": end < len(items),
            "hasPreviousPage": begin > 0,
            "startCursor": shown[0][0] if shown else None,
            "endCursor": shown[-1][0] if shown else None,
        }
        return {
            "totalCount": len(items),
            "nodes": [node for _, node in shown],
            "edges": [{"cursor": cursor, "node": node} for cursor, node in shown],
            "pageInfo": info,
        }

    return page


def _place(cursor: str | None, default: int) -> int:
    return int(base64.b64decode(cursor).rpartition(b":")[2]) if cursor else default


def _guarded(call: Call, made: Repository, permission: str) -> None:
    try:
        need(call, made, permission)
    except Refused as refused:
        raise Failed("FORBIDDEN", refused.message) from None


def _if_permitted(call: Call, made: Repository, permission: str, node: Node) -> Node | Failed:
    """Return an entry of a list, or the error that replaces only this entry."""
    try:
        _guarded(call, made, permission)
    except Failed as error:
        return error
    return node


def query(call: Call, limits: dict[str, int]) -> Node:
    def one(owner: str, name: str, **_: Any) -> Node:
        full = call.world.renamed.get(f"{owner}/{name}", f"{owner}/{name}")
        made = call.world.repositories.get(full)
        if made is None or not visible(call.world, call.token, made):
            raise Failed("NOT_FOUND", f"Could not resolve to a Repository with the name '{owner}/{name}'.")
        return repository(call, made)

    def owner(login: str, **_: Any) -> Node:
        if login not in call.world.organizations:
            raise Failed("NOT_FOUND", f"Could not resolve to an Organization with the login of '{login}'.")
        held = [
            made
            for made in call.world.repositories.values()
            if made.owner == login and visible(call.world, call.token, made)
        ]
        return {
            **(actor(call.world, login) or {}),
            "repositories": connection(held, lambda made: repository(call, made)),
        }

    return {
        "repository": one,
        "resource": lambda url: _workflow_run(call, url),
        "organization": owner,
        "repositoryOwner": owner,
        "viewer": actor(call.world, call.actor),
        "rateLimit": {**limits, "resetAt": call.world.now},
    }


def _workflow_run(call: Call, url: str) -> Node | None:
    name, _, number = url.split("/", 3)[3].partition("/actions/runs/")
    made = call.world.repositories[name]
    _guarded(call, made, "actions")
    run = made.runs.get(int(number))
    if run is None or not made.keeps(run.created_at, call.world.now):
        return None
    reviews = [
        {
            "user": actor(call.world, login) or {"login": "ghost"},
            "state": state.upper(),
            "environments": connection([{"name": environment}], dict),
        }
        for login, state, environment in reversed(run.reviews)
    ]
    return {
        "__typename": "WorkflowRun",
        "updatedAt": run.updated_at,
        "workflow": {"databaseId": run.workflow},
        "deploymentReviews": connection(reviews, dict),
    }


def actor(world: World, login: str | None) -> Node | None:
    shown = views.user(world, login)
    if shown is None:
        return None
    name = shown["login"].removesuffix("[bot]")
    return {
        "__typename": shown["type"],
        "login": name,
        "id": f"U_{shown['id']}",
        "databaseId": shown["id"],
        "name": name,
        "url": f"https://github.com/{name}",
    }


def repository(call: Call, made: Repository) -> Node:
    world = call.world
    settings = {**views.NEW, **made.settings}

    def reference(name: str) -> Node | None:
        return ref(call, made, name) if name in made.branches else None

    def pulls(
        states: list[str] | None = None,
        baseRefName: str | None = None,  # noqa: N803
        orderBy: Node | None = None,  # noqa: N803
        **page: Any,
    ) -> Node:
        _guarded(call, made, "pull_requests")
        held = [
            one
            for one in made.pulls.values()
            if (not states or _state(one) in states) and baseRefName in (None, one.base)
        ]
        order = orderBy or {"field": "CREATED_AT", "direction": "ASC"}
        held.sort(
            key=lambda one: one.updated_at if order["field"] == "UPDATED_AT" else one.created_at,
            reverse=order["direction"] == "DESC",
        )
        return connection(held, lambda one: pull(call, made, one))(**page)

    def one_pull(number: int) -> Node:
        _guarded(call, made, "pull_requests")
        if number not in made.pulls:
            raise Failed("NOT_FOUND", f"Could not resolve to a PullRequest with the number of {number}.")
        return pull(call, made, made.pulls[number])

    def refs(refPrefix: str, **page: Any) -> Node:  # noqa: N803
        held = made.tags if refPrefix.startswith("refs/tags") else made.branches
        return connection(sorted(held), lambda name: ref(call, made, name, held[name], refPrefix))(**page)

    def deployments(orderBy: Node | None = None, environments: list[str] | None = None, **page: Any) -> Node:  # noqa: N803
        _guarded(call, made, "deployments")
        held = [one for one in made.deployments if environments is None or one.environment in environments]
        held.sort(key=lambda one: (one.created_at, one.id), reverse=(orderBy or {}).get("direction") == "DESC")
        return connection(held, lambda one: deployment(world, one))(**page)

    def published(orderBy: Node | None = None, **page: Any) -> Node:  # noqa: N803
        _guarded(call, made, "contents")
        held = releases.listed(call, made)
        ordered = held[::-1] if orderBy and orderBy["direction"] == "ASC" else held
        return connection(ordered, lambda one: _release(call, made, one))(**page)

    def rules(**page: Any) -> Node:
        return connection(
            made.protections if _administers(call, made) else [], lambda rule: protection(call, made, rule)
        )(**page)

    def keys(**page: Any) -> Node:
        return connection(made.keys if _administers(call, made) else [], lambda key: {"readOnly": key.read_only})(
            **page
        )

    def errors(refName: str | None = None) -> Node | None:  # noqa: N803
        head = made.branches.get(refName or made.default_branch)
        found = codeowners.find(made.commits[head]) if head else None
        return {"errors": codeowners.errors(world, made, *found)} if found else None

    return {
        "__typename": "Repository",
        "id": f"R_{made.id}",
        "databaseId": made.id,
        "name": made.name,
        "nameWithOwner": made.full_name,
        "owner": actor(world, made.owner),
        "isPrivate": made.private,
        "isArchived": made.archived,
        "isFork": made.fork,
        "isEmpty": not made.commits,
        "visibility": views.visibility(made).upper(),
        "url": f"https://github.com/{made.full_name}",
        "defaultBranchRef": lambda: reference(made.default_branch),
        "refs": refs,
        "ref": lambda qualifiedName: reference(qualifiedName.removeprefix("refs/heads/")),  # noqa: N803
        "object": lambda oid=None, expression=None: (
            commit(call, made, made.commits[name])
            if (name := oid or made.branches.get(expression, expression)) in made.commits
            else None
        ),
        "branchProtectionRules": rules,
        "rulesets": connection(
            [one for _, one in world.rulesets(made)],
            lambda one: {
                "databaseId": one.id,
                "target": one.target.upper(),
                "enforcement": one.enforcement.upper(),
                "bypassActors": connection(one.bypass_actors, lambda _: None),
            },
        ),
        "planFeatures": {"codeowners": not made.private or world.organizations[made.owner].plan != "free"},
        "codeowners": errors,
        "deployKeys": keys,
        "deployments": deployments,
        "releases": published,
        "createdAt": made.created_at,
        "pullRequests": pulls,
        "pullRequest": one_pull,
        "squashMergeAllowed": settings["allow_squash_merge"],
        "mergeCommitAllowed": settings["allow_merge_commit"],
        "rebaseMergeAllowed": settings["allow_rebase_merge"],
        "autoMergeAllowed": settings["allow_auto_merge"],
        "deleteBranchOnMerge": settings["delete_branch_on_merge"],
        "squashMergeCommitTitle": settings["squash_merge_commit_title"],
        "squashMergeCommitMessage": settings["squash_merge_commit_message"],
    }


def deployment(world: World, one: Deployment) -> Node:
    link = one.link if "://" in one.link else f"https://github.com/{one.link}" if one.link else None
    return {
        "databaseId": one.id,
        "createdAt": one.created_at,
        "commitOid": one.commit,
        "environment": one.environment,
        "description": None,
        "payload": None,
        "state": "ACTIVE" if one.state == "success" else one.state.upper(),
        "creator": actor(world, one.creator) or {"__typename": "User", "login": "ghost"},
        "statuses": connection(
            kept_statuses(world, one),
            lambda status: {"state": status[0].upper(), "createdAt": status[1], "logUrl": link},
        ),
    }


def _administers(call: Call, made: Repository) -> bool:
    """Return whether classic rules are visible. Without the permission, an App receives an error, and a user an empty
    list."""
    if call.token and not grants(call.token, "administration"):
        _guarded(call, made, "administration")
    return call.token is not None and (bool(call.token.app) or call.world.may(made, call.token.user, ADMIN))


def ref(call: Call, made: Repository, name: str, sha: str = "", prefix: str = "refs/heads/") -> Node:
    def rule() -> Node | None:
        found = made.protection(name) if prefix.startswith("refs/heads") and _administers(call, made) else None
        return protection(call, made, found) if found else None

    return {
        "id": f"REF_{name}",
        "name": name,
        "prefix": prefix,
        "branchProtectionRule": rule,
        "refUpdateRule": lambda: _update_rule(call, made, name) if prefix.startswith("refs/heads") else None,
        "target": lambda: commit(call, made, made.commits[sha or made.branches[name]]),
    }


def _update_rule(call: Call, made: Repository, branch: str) -> Node | None:
    """Return the part of a classic rule that applies to the viewer."""
    if (rule := made.protection(branch)) is None:
        return None
    is_exempt = not rule.enforce_admins and call.world.may(made, call.actor, ADMIN)
    if is_exempt or call.actor in (rule.allowances or Actors()).users:
        rule = replace(rule, approvals=0, code_owners=False)
    return protection(call, made, rule)


def protection(call: Call, made: Repository, rule: Protection) -> Node:
    world, teams = call.world, call.world.organizations[made.owner].teams

    def team(slug: str) -> Node:
        if not sees_members(call, world.organizations[made.owner]):
            raise Failed("FORBIDDEN", "Resource not accessible by integration")
        number = teams[slug].id
        return {"__typename": "Team", "id": f"T_{number}", "databaseId": number, "slug": slug, "name": slug}

    def allowed(held: Actors | None) -> Callable[..., Node]:
        listed = held or Actors()
        nodes = [{"actor": {**(actor(world, one) or {}), "__typename": "User"}} for one in listed.users]
        nodes += [{"actor": functools.partial(team, one)} for one in listed.teams]
        return connection(nodes + [{"actor": _app(world, one)} for one in listed.apps], lambda one: one)

    slugs = {app.id: slug for slug, app in world.apps.items()}
    return {
        "id": f"BPR_{rule.pattern}",
        "pattern": rule.pattern,
        "isAdminEnforced": rule.enforce_admins,
        "allowsForcePushes": rule.force_pushes,
        "allowsDeletions": rule.deletions,
        "blocksCreations": rule.block_creations,
        "lockBranch": rule.lock,
        "requiresLinearHistory": rule.linear,
        "requiresCommitSignatures": rule.signatures,
        "requiresConversationResolution": rule.conversations,
        "requiresApprovingReviews": rule.approvals is not None,
        "requiredApprovingReviewCount": rule.approvals,
        "dismissesStaleReviews": rule.dismiss_stale,
        "requiresCodeOwnerReviews": rule.code_owners,
        "requireLastPushApproval": rule.last_push,
        "requiresStatusChecks": rule.checks is not None,
        "requiresStrictStatusChecks": rule.strict or rule.checks is None,  # GitHub says true where nothing is required
        "requiredStatusChecks": [
            {"context": context, "app": _app(world, slugs[app]) if app in slugs else None}
            for context, app in rule.checks or []
        ],
        "restrictsPushes": rule.pushers is not None,
        "restrictsReviewDismissals": rule.dismissers is not None,
        "bypassForcePushAllowances": allowed(rule.force_pushers),
        "bypassPullRequestAllowances": allowed(rule.allowances),
        "pushAllowances": allowed(rule.pushers),
        "reviewDismissalAllowances": allowed(rule.dismissers),
    }


def _app(world: World, slug: str) -> Node:
    return {
        "__typename": "App",
        "id": f"A_{world.apps[slug].id}",
        "databaseId": world.apps[slug].id,
        "slug": slug,
        "name": slug,
    }


def commit(call: Call, made: Repository, one: Commit) -> Node:
    world = call.world

    def person(login: str | None) -> Node:
        name = "GitHub" if login == "web-flow" else login or "ghost"
        return {
            "name": name,
            "email": f"{name}@example.com",
            "date": one.date,
            "user": {**(actor(world, login) or {}), "login": login} if login not in (None, "web-flow") else None,
        }

    def associated(**page: Any) -> Node:
        _guarded(call, made, "pull_requests")
        return connection(
            [held for held in made.pulls.values() if one.sha in held.commits or one.sha in held.landed],
            lambda held: pull(call, made, held),
        )(**page)

    return {
        "__typename": "Commit",
        "id": f"C_{one.sha}",
        "oid": one.sha,
        "tarballUrl": f"{call.archives}/{made.full_name}/legacy.tar.gz/{one.sha}?token=signed",
        "abbreviatedOid": one.sha[:7],
        "message": one.message,
        "messageHeadline": one.message.partition("\n")[0],
        "messageBody": one.message.partition("\n")[2].strip(),
        "committedDate": one.date,
        "authoredDate": one.date,
        "url": f"https://github.com/{made.full_name}/commit/{one.sha}",
        "author": person(one.author),
        "committer": person(one.committer),
        "authors": connection([one.author, *one.coauthors], person),
        "signature": {"__typename": "GpgSignature", "isValid": True, "wasSignedByGitHub": True} if one.signed else None,
        "parents": connection([made.commits[sha] for sha in one.parents], lambda parent: commit(call, made, parent)),
        "history": lambda since=None, until=None, path=None, author=None, **page: connection(
            [held for held in log(made, one.sha) if (since or "") <= held.date <= (until or "9")],
            lambda held: commit(call, made, held),
        )(**page),
        "associatedPullRequests": associated,
        "statusCheckRollup": lambda: rollup(call, made, one),
        "checkSuites": lambda **page: _check_suites(call, made, one, **page),
        "status": lambda: _status(call, made, one),
    }


def _check_run(call: Call, made: Repository, one: Commit, run: Node) -> Node:
    number = next(place for place, held in enumerate(one.checks) if held is run)
    url = f"https://github.com/{made.full_name}/runs/{int(one.sha[:5], 16) * 1000 + number}"
    return {
        "__typename": "CheckRun",
        "id": f"CR_{number}",
        "databaseId": int(url.rpartition("/")[2]),
        "name": run["name"],
        "status": "COMPLETED" if run["conclusion"] else "IN_PROGRESS",
        "conclusion": run["conclusion"] and run["conclusion"].upper(),
        "startedAt": checks.started(run),
        "completedAt": run["completed_at"],
        **dict.fromkeys(("url", "permalink", "detailsUrl"), url),
        "checkSuite": lambda: _check_suite(call, made, one, checks.suite(run)),
    }


def _check_suite(call: Call, made: Repository, one: Commit, key: tuple[str, int]) -> Node:
    runs = [run for run in checks.kept_runs(call.world, made, one) if checks.suite(run) == key]

    def check_runs(filterBy: Node | None = None, **page: Any) -> Node:  # noqa: N803
        wanted = filterBy or {}
        if wanted.keys() - {"checkType", "checkName"}:
            raise NotImplementedError(f"the fake cannot filter check runs by {wanted}")
        held = runs if wanted.get("checkType") == "ALL" else checks.latest(runs)
        named = [run for run in held if wanted.get("checkName") in (None, run["name"])]
        return connection(named, lambda run: _check_run(call, made, one, run))(**page)

    return {
        "id": f"CS_{one.sha}_{key[0]}_{key[1]}",
        "app": _app(call.world, key[0]),
        "createdAt": checks.started(runs[0]),
        "updatedAt": runs[-1]["completed_at"] or checks.started(runs[-1]),
        "status": "COMPLETED" if all(run["conclusion"] for run in runs) else "IN_PROGRESS",
        "checkRuns": check_runs,
    }


def _check_suites(call: Call, made: Repository, one: Commit, **page: Any) -> Node:
    _guarded(call, made, "checks")
    keys = list(dict.fromkeys(map(checks.suite, checks.kept_runs(call.world, made, one))))
    return connection(keys, lambda key: _check_suite(call, made, one, key))(**page)


def _contexts(call: Call, made: Repository, one: Commit) -> list[Node]:
    return [
        {
            "__typename": "StatusContext",
            "id": f"SC_{number}",
            "context": held["context"],
            "state": held["state"].upper(),
            "createdAt": held["created_at"],
            "creator": actor(call.world, held["creator"]),
            "targetUrl": None,
            "description": None,
        }
        for number, held in enumerate(checks.kept_contexts(call.world, made, one))
    ]


def _combined(nodes: list[Node]) -> str:
    states = {node.get("conclusion", node.get("state")) or "PENDING" for node in nodes}
    states -= {"SUCCESS", "NEUTRAL", "SKIPPED"}
    return "FAILURE" if states - {"PENDING"} else "PENDING" if states else "SUCCESS"


def _status(call: Call, made: Repository, one: Commit) -> Node | None:
    _guarded(call, made, "statuses")
    contexts = _contexts(call, made, one)
    return {"state": _combined(contexts), "contexts": contexts} if contexts else None


def rollup(call: Call, made: Repository, one: Commit) -> Node | None:
    """Return the checks of a commit, or null without any. A rerun replaces the earlier run of its check suite."""
    runs = [_check_run(call, made, one, run) for run in checks.latest(checks.kept_runs(call.world, made, one))]
    runs += _contexts(call, made, one)
    permissions = {"CheckRun": "checks", "StatusContext": "statuses"}
    contexts = connection(runs, lambda run: _if_permitted(call, made, permissions[run["__typename"]], run))
    return {"state": _combined(runs), "contexts": contexts} if runs else None


def _release(call: Call, made: Repository, one: Release) -> Node:
    sha = made.tags.get(one.tag)
    return {
        "id": f"RE_{one.tag}",
        "name": one.tag,
        "tagName": one.tag,
        "tag": ref(call, made, one.tag, sha, "refs/tags/") if sha else None,
        "tagCommit": commit(call, made, made.commits[sha]) if sha else None,
        "author": actor(call.world, one.author),
        "description": one.body,
        "isDraft": one.published_at is None,
        "isPrerelease": one.prerelease,
        "createdAt": one.created_at,
        "publishedAt": one.published_at,
        "url": f"https://github.com/{made.full_name}/releases/tag/{one.tag}",
        "releaseAssets": connection([], lambda asset: asset),
    }


def _state(one: Pull) -> str:
    return "MERGED" if one.merged_at else "CLOSED" if one.closed else "OPEN"


def pull(call: Call, made: Repository, one: Pull) -> Node:
    world = call.world
    kinds = {"removed": "DELETED", "modified": "MODIFIED", "added": "ADDED"}
    files = [
        {
            "path": held["filename"],
            "additions": held["additions"],
            "deletions": held["deletions"],
            "changeType": kinds[held["status"]],
        }
        for held in views.files(made, one)
    ]

    def wrapped(sha: str) -> Node:
        return {"__typename": "PullRequestCommit", "id": f"PRC_{sha}", "commit": commit(call, made, made.commits[sha])}

    def review(held: Any) -> Node:
        return {
            "id": f"PRR_{held.id}",
            "databaseId": held.id,
            "state": held.state,
            "submittedAt": held.submitted_at,
            "createdAt": held.submitted_at,
            "author": actor(world, held.author),
            "authorCanPushToRepository": world.may(made, held.author, WRITE),
            "commit": commit(call, made, made.commits[held.commit]),
        }

    def event(held: Node) -> Node:
        known = {"actor": lambda login: actor(world, login), "review": review}
        known |= dict.fromkeys(
            ("commit", "beforeCommit", "afterCommit"),
            lambda sha: commit(call, made, made.commits[sha]) if sha else None,
        )
        return {name: known[name](value) if name in known else value for name, value in held.items()}

    def timeline(itemTypes: list[str] | None = None, **page: Any) -> Node:  # noqa: N803
        items = [(made.commits[sha].date, wrapped(sha)) for sha in one.commits] + [
            (held["createdAt"], event(held)) for held in one.events
        ]
        shown = [
            item
            for _, item in sorted(items, key=lambda pair: pair[0])
            if not itemTypes or re.sub(r"(?<!^)(?=[A-Z])", "_", item["__typename"]).upper() in itemTypes
        ]
        # `totalCount` ignores `itemTypes`
        return connection(shown, lambda item: item)(**page) | {"totalCount": len(items), "filteredCount": len(shown)}

    return {
        "__typename": "PullRequest",
        "id": f"PR_{made.id}_{one.number}",
        "databaseId": made.id * 1000 + one.number,
        "number": one.number,
        "title": one.title,
        "body": one.body,
        "bodyText": re.sub(r"<!--.*?-->", "", one.body, flags=re.DOTALL).strip(),
        "lastEditedAt": one.edited_at,
        "headRef": ref(call, made, one.branch) if one.branch in made.branches else None,
        "statusCheckRollup": lambda: rollup(call, made, made.commits[one.head]),
        "url": f"https://github.com/{made.full_name}/pull/{one.number}",
        "state": _state(one),
        "merged": one.merged_at is not None,
        "closed": one.closed,
        "isDraft": False,
        "createdAt": one.created_at,
        "updatedAt": one.updated_at,
        "mergedAt": one.merged_at,
        "closedAt": one.merged_at,
        "author": actor(world, one.author),
        "mergedBy": actor(world, one.merged_by),
        "baseRefName": one.base,
        "headRefName": one.branch,
        "headRefOid": one.head,
        "baseRefOid": made.commits[one.commits[0]].parents[0],
        "mergeCommit": commit(call, made, made.commits[one.merge_commit]) if one.merge_commit else None,
        "additions": sum(file["additions"] for file in files),
        "deletions": sum(file["deletions"] for file in files),
        "changedFiles": len(files),
        "files": connection(files, lambda file: file),
        "labels": connection(one.labels, lambda name: {"id": name, "name": name}),
        "commits": connection(one.commits[:250], wrapped),
        "reviews": lambda states=None, author=None, **page: connection(
            [held for held in one.reviews if not states or held.state in states], review
        )(**page),
        "timelineItems": timeline,
    }
