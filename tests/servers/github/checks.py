"""Check runs and commit statuses: the actions that create them, their retention, and the endpoint for its setting.

    pay.deletes_checks = True                                   # otherwise, they are kept forever
    run(pay.commits[sha], "test", "2026-11-11T09:00:00Z", "failure")
    run(pay.commits[sha], "test", "2026-11-11T09:30:00Z")       # a rerun; with `suite=1`, a second workflow run

`statusCheckRollup` contains the latest run of each name in each check suite. Earlier runs are only in
`checkSuites { checkRuns(filterBy: {checkType: ALL}) }`. GraphQL returns only the latest commit status of each context.
"""

from typing import Any

from tests.servers.github import views
from tests.servers.github.access import Call, need
from tests.servers.github.rest import REPO, route, tip
from tests.servers.github.world import Commit, Repository, World

Run = dict[str, Any]


def run(
    commit: Commit,
    name: str,
    time: str,
    conclusion: str | None = "success",
    *,
    app: str = "github-actions",
    started_at: str = "",
    suite: int = 0,
) -> None:
    """Add a check run that ends at `time`. Without a conclusion, it starts at `time` and is still running."""
    times = {"started_at": started_at or time, "completed_at": time if conclusion else None}
    commit.checks.append({"name": name, "app": app, "conclusion": conclusion, "suite": suite, **times})


def status(commit: Commit, context: str, time: str, state: str = "success", *, creator: str | None = None) -> None:
    commit.statuses.append({"context": context, "state": state, "creator": creator, "created_at": time})


def started(check: Run) -> str:
    return str(check.get("started_at") or check["completed_at"])


def suite(check: Run) -> tuple[str, int]:
    """Return what identifies the check suite of a run within its commit."""
    return check["app"], check.get("suite", 0)


def latest(runs: list[Run]) -> list[Run]:
    """Return the runs that no rerun has replaced."""
    return list({(suite(check), check["name"]): check for check in runs}.values())


def _kept(world: World, made: Repository, created_at: str) -> bool:
    return not made.deletes_checks or made.keeps(created_at, world.now)


def kept_runs(world: World, made: Repository, commit: Commit) -> list[Run]:
    """Return the check runs that GitHub has not deleted, oldest first."""
    return [check for check in commit.checks if _kept(world, made, started(check))]


def kept_contexts(world: World, made: Repository, commit: Commit) -> list[dict[str, Any]]:
    """Return the latest commit status of each context, unless GitHub has deleted it."""
    return list({one["context"]: one for one in commit.statuses if _kept(world, made, one["created_at"])}.values())


@route(f"GET {REPO}/commits/{{ref}}/statuses")
def _statuses(call: Call) -> Any:
    """Return all statuses of a commit, also replaced ones, newest first."""
    made = call.repository()
    need(call, made, "statuses")
    statuses = [
        {
            **one,
            "id": number,
            "description": None,
            "updated_at": one["created_at"],
            "creator": views.user(call.world, one["creator"]),
        }
        for number, one in enumerate(tip(call, made, call.names["ref"]).statuses, 1)
        if _kept(call.world, made, one["created_at"])
    ]
    return call.page(statuses[::-1])


@route(f"GET {REPO}/actions/permissions/artifact-and-log-retention")
def _retention(call: Call) -> Any:
    made = call.repository()
    need(call, made, "administration")
    return {"days": made.retention, "maximum_allowed_days": 400 if made.private else 90}
