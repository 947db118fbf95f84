"""REST endpoints for events: commits, pull requests, checks, the activity log and rule suites."""

import heapq
import json
from datetime import UTC, datetime, timedelta
from typing import Any

from tests.servers.github import views
from tests.servers.github.access import Call, Refused, fine_grained, need
from tests.servers.github.checks import kept_contexts, kept_runs, started
from tests.servers.github.history import digest
from tests.servers.github.rest import REPO, route, tip
from tests.servers.github.world import Commit, Pull, Repository, covers

PERIODS = {"hour": 1 / 24, "day": 1, "week": 7, "month": 30, "quarter": 90, "year": 365}


def _since(call: Call, default: str = "") -> str:
    """Return the start of `time_period`. Earlier entries are not returned."""
    days = PERIODS.get(call.query.get("time_period", default))
    now = datetime.fromisoformat(call.world.now)
    return (now - timedelta(days=days)).astimezone(UTC).strftime("%Y-%m-%dT%H:%M:%SZ") if days else ""


def _about(call: Call, ref: str) -> bool:
    asked = call.query.get("ref", "")
    return not asked or ref in (asked, f"refs/heads/{asked}")


@route(f"GET {REPO}/activity")
def _activity(call: Call) -> Any:
    made = call.repository()
    need(call, made, "contents")
    since, kind = _since(call), call.query.get("activity_type")
    by = call.query.get("actor", "").lower()
    numbered = list(enumerate(made.activity, 1))[:: 1 if call.query.get("direction") == "asc" else -1]
    held = [
        (number, one)
        for number, one in numbered
        if _about(call, one["ref"])
        and one["timestamp"] >= since
        and kind in (None, one["activity_type"])
        and by in ("", (made.account(one["actor"]) or "").lower())
    ]
    return [
        {**one, "id": number, "actor": views.user(call.world, made.account(one["actor"]))}
        for number, one in call.after(held)
    ]


@route(f"GET {REPO}/rulesets/rule-suites")
def _suites(call: Call) -> Any:
    made = call.repository()
    need(call, made, "administration")
    if fine_grained(call.token):
        raise Refused(403, "Resource not accessible by personal access token")
    if call.query.get("time_period", "day") not in ("hour", "day", "week", "month"):
        raise Refused(422, "Invalid request. `time_period` must be one of: hour, day, week, month.")
    since, result = _since(call, "day"), call.query.get("rule_suite_result", "all")
    held = [
        one
        for one in reversed(made.suites)
        if _about(call, one["ref"]) and one["pushed_at"] >= since and result in ("all", one["result"])
    ]
    return [
        {
            "id": int(one["after"][:8], 16),
            "actor_id": (views.user(call.world, made.account(one["actor"])) or {"id": 0})["id"],
            "actor_name": made.account(one["actor"]) or "ghost",
            "before_sha": one["before"],
            "after_sha": one["after"],
            "ref": one["ref"],
            "repository_id": made.id,
            "repository_name": made.name,
            "pushed_at": one["pushed_at"],
            "result": one["result"],
            "evaluation_result": "fail" if one["result"] == "bypass" else one["result"],
        }
        for one in call.page(held)
    ]


@route(f"GET {REPO}/rulesets/rule-suites/{{rule_suite_id}}")
def _suite(call: Call) -> Any:
    """Return the rules that applied at the time of a push. With a bypass, all of them have failed."""
    made = call.repository()
    need(call, made, "administration")
    suite = next((one for one in made.suites if str(int(one["after"][:8], 16)) == call.names["rule_suite_id"]), None)
    if suite is None:
        raise Refused(404, "Not Found")
    rules: list[tuple[dict[str, Any], str, str]] = []
    for _, ruleset in call.world.rulesets(made):
        state = next((edit.before for edit in ruleset.edits if edit.time > suite["pushed_at"]), ruleset)
        if (
            ruleset.created_at <= suite["pushed_at"]
            and state.enforcement != "disabled"
            and covers(state, made, suite["ref"])
        ):
            source = {"type": "ruleset", "id": state.id, "name": state.name}
            rules += [(source, state.enforcement, rule["type"]) for rule in state.rules]
    if classic := suite.get("classic"):
        settings = {"pull_request": classic.approvals, "required_status_checks": classic.checks}
        rules += [
            ({"type": "protected_branch"}, "active", kind) for kind, value in settings.items() if value is not None
        ]
    result = "pass" if suite["result"] == "pass" else "fail"
    return {
        "id": int(call.names["rule_suite_id"]),
        "result": suite["result"],
        "rule_evaluations": [
            {"rule_source": source, "enforcement": enforcement, "result": result, "rule_type": kind}
            for source, enforcement, kind in rules
        ],
    }


def log(made: Repository, sha: str) -> list[Commit]:
    """Return the commit and all of its ancestors, newest first."""
    seen, out = {sha}, []
    waiting = [(_later(made.commits[sha].date), sha)]
    while waiting:
        found = made.commits[heapq.heappop(waiting)[1]]
        out.append(found)
        for parent in found.parents:
            if parent not in seen:
                seen.add(parent)
                heapq.heappush(waiting, (_later(made.commits[parent].date), parent))
    return out


def _later(date: str) -> float:
    return -datetime.fromisoformat(date).timestamp()


@route(f"GET {REPO}/commits")
def _commits(call: Call) -> Any:
    made = call.repository()
    need(call, made, "contents")
    held = log(made, tip(call, made, call.query.get("sha") or made.default_branch).sha)
    since, until = call.query.get("since", ""), call.query.get("until", "9")
    return [views.commit(call.world, one) for one in call.page([one for one in held if since <= one.date <= until])]


@route(f"GET {REPO}/compare/{{basehead}}")
def _compare(call: Call) -> Any:
    """Return the commits of the second revision that the first one does not contain, oldest first."""
    made = call.repository()
    need(call, made, "contents")
    base, head = (tip(call, made, name) for name in call.names["basehead"].split("..."))
    held = {one.sha for one in log(made, base.sha)}
    added = [one for one in reversed(log(made, head.sha)) if one.sha not in held]
    common = next(one for one in log(made, head.sha) if one.sha in held)
    behind = len(held - {one.sha for one in log(made, head.sha)})
    status = {(True, True): "diverged", (True, False): "ahead", (False, True): "behind"}.get(
        (bool(added), bool(behind)), "identical"
    )
    return {
        **dict.fromkeys(("url", "html_url", "permalink_url", "diff_url", "patch_url"), views.API),
        "base_commit": views.commit(call.world, base),
        "merge_base_commit": views.commit(call.world, common),
        "status": status,
        "ahead_by": len(added),
        "behind_by": behind,
        "total_commits": len(added),
        "commits": [views.commit(call.world, one) for one in call.page(added)],
    }


@route(f"GET {REPO}/tags")
def _tags(call: Call) -> Any:
    made = call.repository()
    need(call, made, "contents")
    return [
        {"name": name, "commit": {"sha": made.tags[name], "url": views.API}}
        for name in call.page(sorted(made.tags, reverse=True))
    ]


@route(f"GET {REPO}/commits/{{ref}}")
def _commit(call: Call) -> Any:
    made = call.repository()
    need(call, made, "contents")
    return views.commit(call.world, tip(call, made, call.names["ref"]))


@route(f"GET {REPO}/releases/tags/{{tag}}")
def _release(call: Call) -> Any:
    made = call.repository()
    need(call, made, "contents")
    if call.names["tag"] not in made.releases:
        raise Refused(404, "Not Found")
    return json.dumps(made.releases[call.names["tag"]]).encode()


@route(f"GET {REPO}/commits/{{commit_sha}}/pulls")
def _commit_pulls(call: Call) -> Any:
    made = call.repository()
    need(call, made, "pull_requests")
    sha = tip(call, made, call.names["commit_sha"]).sha
    return [
        views.pull(call.world, made, one)
        for one in call.page([one for one in made.pulls.values() if sha in one.commits or sha in one.landed])
    ]


@route(f"GET {REPO}/commits/{{ref}}/check-runs")
def _check_runs(call: Call) -> Any:
    made = call.repository()
    need(call, made, "checks")
    found = tip(call, made, call.names["ref"])
    runs = [
        {
            "id": int(digest(found.sha, number)[:8], 16),
            "name": one["name"],
            "head_sha": found.sha,
            "external_id": None,
            "status": "completed" if one["conclusion"] else "in_progress",
            "conclusion": one["conclusion"],
            "started_at": started(one),
            "completed_at": one["completed_at"],
            "check_suite": None,
            "pull_requests": [],
            "app": views.app(call.world, one["app"]),
            "output": {"title": None, "summary": None, "text": None, "annotations_count": 0},
        }
        for number, one in enumerate(kept_runs(call.world, made, found))
    ]
    return {"total_count": len(runs), "check_runs": call.page(runs)}


@route(f"GET {REPO}/commits/{{ref}}/status")
def _status(call: Call) -> Any:
    made = call.repository()
    need(call, made, "statuses")
    found = tip(call, made, call.names["ref"])
    statuses = [
        {
            "id": number,
            "description": None,
            "target_url": None,
            "avatar_url": None,
            "updated_at": one["created_at"],
            **one,
        }
        for number, one in enumerate(kept_contexts(call.world, made, found), 1)
    ]
    for one in statuses:
        del one["creator"]
    states = {one["state"] for one in statuses}
    state = "failure" if states & {"failure", "error"} else "success" if states == {"success"} else "pending"
    return {
        "state": state,
        "sha": found.sha,
        "total_count": len(statuses),
        "statuses": call.page(statuses),
        "repository": views.repository(call.world, made, merging=False),
    }


@route(f"GET {REPO}/pulls")
def _pulls(call: Call) -> Any:
    made = call.repository()
    need(call, made, "pull_requests")
    closed, base = {"open": False, "closed": True}.get(call.query.get("state", "open")), call.query.get("base")
    held = [one for one in reversed(made.pulls.values()) if closed in (None, one.closed) and base in (None, one.base)]
    return [views.pull(call.world, made, one) for one in call.page(held)]


def _pull(call: Call) -> tuple[Repository, Pull]:
    made = call.repository()
    need(call, made, "pull_requests")
    number = call.names["pull_number"]
    if not number.isdigit() or int(number) not in made.pulls:
        raise Refused(404, "Not Found")
    return made, made.pulls[int(number)]


@route(f"GET {REPO}/pulls/{{pull_number}}")
def _one_pull(call: Call) -> Any:
    made, one = _pull(call)
    files = views.files(made, one)
    added, gone = (sum(held[name] for held in files) for name in ("additions", "deletions"))
    return {
        **views.pull(call.world, made, one),
        "merged": one.merged_at is not None,
        "merged_by": views.user(call.world, one.merged_by),
        "commits": len(one.commits),
        "additions": added,
        "deletions": gone,
        "changed_files": len(files),
        "mergeable": None,
        "mergeable_state": "unknown",
        "maintainer_can_modify": False,
    }


@route(f"GET {REPO}/pulls/{{pull_number}}/files")
def _pull_files(call: Call) -> Any:
    """Return at most 3,000 files, like GitHub."""
    return call.page(views.files(*_pull(call))[:3000])


@route(f"GET {REPO}/pulls/{{pull_number}}/reviews")
def _reviews(call: Call) -> Any:
    pull = _pull(call)[1]
    return [
        {
            "id": one.id,
            "user": views.user(call.world, one.author),
            "body": "",
            "state": one.state,
            "commit_id": one.commit,
            "submitted_at": one.submitted_at,
            "author_association": "MEMBER",
            "_links": {"html": {"href": views.API}, "pull_request": {"href": views.API}},
        }
        for one in call.page(pull.reviews)
    ]


@route(f"GET {REPO}/pulls/{{pull_number}}/commits")
def _pull_commits(call: Call) -> Any:
    made, pull = _pull(call)
    return [views.commit(call.world, made.commits[sha]) for sha in call.page(pull.commits[:250])]
