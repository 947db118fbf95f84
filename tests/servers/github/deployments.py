"""Workflow runs, their reviews, and deployment records: the actions that create them, and their endpoints.

run = start(mail, "sam", "2026-11-11T09:00:00Z")
job = wait(mail, run, "production")         # each action takes one minute
review(mail, run, "cleo", "production")     # releases all waiting jobs; `bypass` does so without a review
finish(mail, run, job)
"""

from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import Any

from tests.servers.github import views
from tests.servers.github.access import Call, Refused, need
from tests.servers.github.rest import REPO, route
from tests.servers.github.world import Repository, World

RETENTION = timedelta(days=90)
"""How long GitHub keeps the statuses of a deployment other than the latest one, whatever `Repository.retention` is."""
GHOST = {"login": "ghost", "id": 10137, "type": "User", "site_admin": False}
"""The account that replaces a deleted one where a response requires an account."""


@dataclass
class Run:
    """A workflow run. `reviews`: login, state and environment of each review."""

    id: int
    workflow: int
    commit: str
    actor: str | None
    triggering_actor: str | None
    created_at: str
    run_started_at: str
    updated_at: str
    attempt: int = 1
    reviews: list[tuple[str | None, str, str]] = field(default_factory=list)


@dataclass
class Deployment:
    """A deployment record. `statuses`: state and time, oldest first. `link`: their `log_url`, or its path on
    GitHub."""

    id: int
    environment: str
    commit: str
    creator: str | None
    created_at: str
    link: str = ""
    statuses: list[tuple[str, str]] = field(default_factory=list)

    @property
    def state(self) -> str:
        return self.statuses[-1][0] if self.statuses else "pending"


def later(time: str, delay: timedelta = timedelta(minutes=1)) -> str:
    return (datetime.fromisoformat(time) + delay).strftime("%Y-%m-%dT%H:%M:%SZ")


def _tick(run: Run) -> str:
    run.updated_at = later(run.updated_at)
    return run.updated_at


def start(made: Repository, actor: str | None, time: str, *, commit: str = "", workflow: int = 1) -> Run:
    """Start a run, by default for the head of the default branch."""
    number = max(made.runs, default=5000) + 1
    made.runs[number] = Run(
        number, workflow, commit or made.branches[made.default_branch], actor, actor, time, time, time
    )
    return made.runs[number]


def rerun(run: Run, actor: str) -> None:
    run.attempt, run.triggering_actor, run.run_started_at = run.attempt + 1, actor, _tick(run)


def record(
    made: Repository, environment: str, commit: str, creator: str | None, time: str, link: str = ""
) -> Deployment:
    """Create a deployment record without a status, as the API does."""
    made.deployments.append(Deployment(801 + len(made.deployments), environment, commit, creator, time, link))
    return made.deployments[-1]


def wait(made: Repository, run: Run, environment: str) -> Deployment:
    """Let a job of the run wait for the environment."""
    link = f"{made.full_name}/actions/runs/{run.id}/job/{70_000 + len(made.deployments)}"
    job = record(made, environment, run.commit, run.triggering_actor, _tick(run), link)
    job.statuses.append(("waiting", job.created_at))
    return job


def review(made: Repository, run: Run, login: str | None, environment: str, state: str = "approved") -> None:
    """Approve or reject all jobs of the run that wait for the environment."""
    run.reviews.append((login, state, environment))
    _decide(made, run, environment, ("failure",) if state == "rejected" else ("queued", "in_progress"))


def bypass(made: Repository, run: Run, environment: str) -> None:
    """Start the waiting jobs without a review."""
    _decide(made, run, environment, ("queued", "in_progress"))


def _decide(made: Repository, run: Run, environment: str, states: tuple[str, ...]) -> None:
    time = _tick(run)
    for job in made.deployments:
        if job.state == "waiting" and job.environment == environment and f"/runs/{run.id}/" in job.link:
            job.statuses += [(state, time) for state in states]


def finish(made: Repository, run: Run, job: Deployment, state: str = "success") -> None:
    """End a job. A success makes the previous successful deployment inactive."""
    time = _tick(run)
    for other in made.deployments if state == "success" else ():
        if other.state == "success" and other.environment == job.environment:
            other.statuses.append(("inactive", time))
    job.statuses.append((state, time))


def deploy(
    made: Repository,
    actor: str | None,
    approver: str,
    time: str,
    *,
    commit: str = "",
    state: str = "success",
    environment: str = "production",
) -> Run:
    """Run a workflow with one job. Without `approver`, the job starts without a review."""
    run = start(made, actor, time, commit=commit)
    job = wait(made, run, environment)
    if approver:
        review(made, run, approver, environment)
    else:
        bypass(made, run, environment)
    finish(made, run, job, state)
    return run


def kept_statuses(world: World, deployment: Deployment) -> list[tuple[str, str]]:
    """Return the statuses that GitHub has not deleted, latest first."""
    earlier = [status for status in deployment.statuses[:-1] if later(status[1], RETENTION) >= world.now]
    return [*deployment.statuses[-1:], *reversed(earlier)]


def _kept_runs(world: World, made: Repository) -> list[Run]:
    return [run for run in reversed(made.runs.values()) if made.keeps(run.created_at, world.now)]


@route(f"GET {REPO}/deployments")
def _deployments(call: Call) -> Any:
    made = call.repository()
    need(call, made, "deployments")
    return [
        {
            "id": one.id,
            "sha": one.commit,
            "ref": one.commit if "://" in one.link else made.default_branch,
            "task": "deploy",
            "payload": {},
            "environment": one.environment,
            "production_environment": one.environment == "production",
            "transient_environment": False,
            "description": None,
            "creator": views.user(call.world, one.creator),
            "created_at": one.created_at,
            "updated_at": one.statuses[-1][1] if one.statuses else one.created_at,
        }
        for one in call.page(made.deployments[::-1])
    ]


def _find_run(call: Call) -> tuple[Repository, Run]:
    made = call.repository()
    need(call, made, "actions")
    run = made.runs.get(int(call.names["run_id"]))
    if run is None or not made.keeps(run.created_at, call.world.now):
        raise Refused(404, "Not Found")
    return made, run


def _run_view(world: World, made: Repository, run: Run) -> dict[str, Any]:
    repository = {key: views.repository(world, made)[key] for key in ("id", "name", "full_name", "owner", "private")}
    repository |= {"description": None, "fork": False}
    return {
        "id": run.id,
        "workflow_id": run.workflow,
        "path": f".github/workflows/{'deploy' if run.workflow == 1 else run.workflow}.yml",
        "display_title": "deploy",
        "run_number": run.id - 5000,
        "run_attempt": run.attempt,
        "event": "workflow_dispatch",
        "status": "completed",
        "conclusion": "success",
        "head_branch": made.default_branch,
        "head_sha": run.commit,
        "head_commit": None,
        "actor": views.user(world, run.actor) or GHOST,
        "triggering_actor": views.user(world, run.triggering_actor) or GHOST,
        "created_at": run.created_at,
        "run_started_at": run.run_started_at,
        "updated_at": run.updated_at,
        "pull_requests": [],
        "repository": repository,
        "head_repository": repository,
    }


@route(f"GET {REPO}/actions/runs/{{run_id}}")
def _run(call: Call) -> Any:
    return _run_view(call.world, *_find_run(call))


@route(f"GET {REPO}/actions/workflows/{{workflow_id}}/runs")
def _runs(call: Call) -> Any:
    made = call.repository()
    need(call, made, "actions")
    runs = [run for run in _kept_runs(call.world, made) if str(run.workflow) == call.names["workflow_id"]]
    return {"total_count": len(runs), "workflow_runs": [_run_view(call.world, made, run) for run in call.page(runs)]}


@route(f"GET {REPO}/actions/runs/{{run_id}}/approvals")
def _approvals(call: Call) -> Any:
    _, run = _find_run(call)
    return [
        {
            "state": state,
            "comment": "",
            "environments": [{"name": environment}],
            "user": views.user(call.world, login) or GHOST,
        }
        for login, state, environment in reversed(run.reviews)
    ]
