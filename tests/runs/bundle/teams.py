"""Three teams on GitHub's Team plan whose approval is the review of a pull request. Each deploys in another way."""

from collections.abc import Callable
from dataclasses import dataclass

from tests.servers.github import compliant, deployments, history, platforms
from tests.servers.github.environments import Environment
from tests.servers.github.world import App, Organization, Repository, Team, Token, World

REPOSITORY = "my-org/shop"
CHECKS = b"""\
on: pull_request
permissions: {contents: read}
jobs:
  test:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1
      - run: npm test
"""
DEPLOY = b"""\
on:
  push: {branches: [main]}
permissions: {contents: read}
jobs:
  deploy:
    runs-on: ubuntu-24.04
    environment: production
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1
      - run: flyctl deploy --remote-only
        env: {FLY_API_TOKEN: "${{ secrets.FLY_API_TOKEN }}"}
"""


@dataclass(frozen=True)
class Setup:
    """How a team deploys. `deploy` records the deployment of the head of `main` at a time."""

    entry: str
    files: dict[str, bytes]
    deploy: Callable[[Repository, str], object]
    check_app: str = "github-actions"


def _deploy_by_job(made, time):
    run = deployments.start(made, "bo", time)
    job = deployments.wait(made, run, "production")
    job.statuses = [("in_progress", job.created_at)]
    deployments.finish(made, run, job)


TEAMS = {
    "Vercel": Setup(
        "{deployed_by: Vercel}", {"vercel.json": b"{}", ".github/workflows/checks.yml": CHECKS}, platforms.vercel
    ),
    "CircleCI": Setup(
        "{deployed_by: CircleCI}", {".circleci/config.yml": b"version: 2.1\n"}, lambda *_: None, "circleci"
    ),
    "GitHub Actions": Setup(
        "{jobs: [deploy.yml/deploy]}",
        {".github/workflows/checks.yml": CHECKS, ".github/workflows/deploy.yml": DEPLOY},
        _deploy_by_job,
    ),
}


def create_world(setup):
    """Return an organization whose repository has two reviewed and deployed changes."""
    world = World("2026-11-24T14:30:00Z")
    history.people(world, "ada", "bo", "cleo")
    developers = Team("developers", 300, {"bo", "cleo"})
    world.organizations["my-org"] = Organization("my-org", 500, {"ada"}, {"bo", "cleo"}, {"developers": developers})
    world.apps = {setup.check_app: App(setup.check_app, compliant.ACTIONS, "my-org", {"checks": "write"})}
    world.tokens = {compliant.ADMINISTRATOR: Token(compliant.ADMINISTRATOR, "ada")}
    made = history.repository(world, REPOSITORY, {"index.js": b"", **setup.files})
    made.teams, made.rulesets = {"developers": "write"}, [compliant.ruleset(("test", compliant.ACTIONS))]
    made.rulesets[0].rules[3]["parameters"]["require_code_owner_review"] = False
    if setup.deploy is _deploy_by_job:
        made.environments = [Environment("production", 71, refs=["main"], administrators_bypass=False)]
        made.stored["secrets", "production"] = {"FLY_API_TOKEN": ""}
    merge(made, setup, "2026-11-16", "bo", "cleo")
    merge(made, setup, "2026-11-18", "cleo", "bo")
    return world


def merge(made, setup, date, author, reviewer="", title=""):
    """Merge and deploy a pull request. Without a reviewer, it bypasses the rules."""
    pull = history.propose(
        made, author, title or f"feat: change of {date}", {"index.js": date.encode()}, f"{date}T09:00:00Z"
    )
    check = {"name": "test", "app": setup.check_app, "conclusion": "success", "completed_at": f"{date}T09:20:00Z"}
    made.commits[pull.head].checks.append(check)
    if reviewer:
        history.review(made, pull, reviewer, f"{date}T11:00:00Z")
    history.merge(made, pull, author, f"{date}T13:00:00Z", result="pass" if reviewer else "bypass")
    history.delete(made, pull.branch, author, f"{date}T13:00:01Z")
    setup.deploy(made, f"{date}T13:05:00Z")
