"""The private repository `my-org/pay`, which deploys with GitHub Actions, for each role, plan and protection.

The team uses what its plan offers, except required reviewers. On Free, GitHub ignores the rules that remain from a
paid plan, and the production secret must be in the repository. The personal account has GitHub Pro. Its private
repositories have only an owner and writers, so the administrator is the owner, and the reader is a writer.
"""

import os
from dataclasses import replace
from pathlib import Path
from unittest import mock

from auditor.collectors.github.setup import PARAMETERS
from auditor.model import Evidence
from auditor.readers.http.response_store import ResponseStore
from tests import auditing
from tests.helpers.repositories import git
from tests.helpers.workflows import write_file
from tests.servers.github import history
from tests.servers.github.access import add_cli_token, add_workflow_token
from tests.servers.github.environments import Environment
from tests.servers.github.server import GitHub
from tests.servers.github.world import App, Organization, Protection, Repository, Ruleset, Team, Token, World

OWNER, REPOSITORY = "my-org", "my-org/pay"
ROLES = ("owner", "administrator", "writer", "reader", "app", "action")
PLANS = ("free", "team", "enterprise", "personal")
PROTECTIONS = ("none", "classic", "ruleset")
TOKENS = {role: ("ghs_" if role in {"app", "action"} else "gho_") + role.ljust(36, "0") for role in ROLES}
FILES = {
    "main.go": "package main\n",
    ".github/workflows/checks.yml": """\
on: pull_request
permissions: {contents: read}
jobs:
  test:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1
      - run: go test ./...
""",
    ".github/workflows/deploy.yml": """\
on: {push: {branches: [main]}}
permissions: {contents: read}
jobs:
  build:
    runs-on: ubuntu-24.04
    permissions: {contents: read, packages: write}
    outputs: {digest: "${{ steps.push.outputs.digest }}"}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1
      - uses: docker/login-action@4907a6ddec9925e35a0a9e82d7399ccc52663121
        with: {registry: ghcr.io, username: "${{ github.actor }}", password: "${{ github.token }}"}
      - id: push
        uses: docker/build-push-action@53b7df96c91f9c12dcc8a07bcb9ccacbed38856a
        with: {context: ., push: true, tags: "ghcr.io/my-org/pay:${{ github.sha }}"}
  deploy:
    needs: build
    runs-on: ubuntu-24.04
    environment: production
    steps:
      - run: mkdir -p ~/.kube && echo "$CONFIG" > ~/.kube/config
        env: {CONFIG: "${{ secrets.PROD_KUBECONFIG }}"}
      - run: kubectl --namespace prod set image deployment/pay "pay=ghcr.io/my-org/pay@$DIGEST"
        env: {DIGEST: "${{ needs.build.outputs.digest }}"}
""",
}


def build_world(plan: str, protection: str) -> World:
    """Return the account with its repository, one reviewed change, and the tokens of all roles."""
    world = World()
    pay = history.repository(world, REPOSITORY, {path: text.encode() for path, text in FILES.items()})
    _add_accounts(world, pay, plan)
    _protect(pay, protection)
    pay.environments = [Environment("production", 71, refs=None if plan == "free" else ["main"])]
    pay.stored["secrets", "repository" if plan == "free" else "production"] = {"PROD_KUBECONFIG": ""}
    pull = history.propose(pay, "sam", "feat: add refunds", {"refund.go": b"package main\n"}, "2026-11-17T09:00:00Z")
    check = {"name": "test", "app": "github-actions", "conclusion": "success", "completed_at": "2026-11-17T09:20:00Z"}
    pay.commits[pull.head].checks.append(check)
    history.review(pay, pull, "eli", "2026-11-17T11:00:00Z")
    history.merge(pay, pull, "sam", "2026-11-17T13:00:00Z")
    history.delete(pay, pull.branch, "sam", "2026-11-17T13:00:01Z")
    return world


def _add_accounts(world: World, pay: Repository, plan: str) -> None:
    if plan == "personal":
        logins = (OWNER, OWNER, "sam", "rita")
        account = Organization(OWNER, 500, {OWNER}, plan="pro", personal=True)
        pay.collaborators = dict.fromkeys(("sam", "eli", "rita"), "write")
    else:
        logins = ("ada", "bo", "sam", "rita")
        teams = {"payments": Team("payments", 300, {"bo", "sam", "eli"})}
        account = Organization(OWNER, 500, {"ada"}, {"bo", "sam", "eli", "rita"}, teams, plan=plan)
        pay.collaborators, pay.teams = {"bo": "admin"}, {"payments": "write"}
    world.organizations[OWNER] = account
    history.people(world, *logins, "eli")
    reads = dict.fromkeys(PARAMETERS.values(), "read") | {"variables": "read"}  # as in the link of `auditor doctor`
    world.apps["auditor"] = App("auditor", 7003, OWNER, reads)
    world.tokens[TOKENS["app"]] = Token(TOKENS["app"], app="auditor", permissions=reads)
    values = [*(add_cli_token(world, login) for login in logins), TOKENS["app"], add_workflow_token(world, REPOSITORY)]
    pairs = zip(TOKENS.values(), values, strict=True)
    world.tokens = {name: replace(world.tokens[value], value=name) for name, value in pairs}


def _protect(pay: Repository, protection: str) -> None:
    """Require one approval of the last push from everyone."""
    if protection == "classic":
        pay.protections = [Protection("main", approvals=1, dismiss_stale=True, last_push=True, enforce_admins=True)]
    elif protection == "ruleset":
        reviews = {
            "required_approving_review_count": 1,
            "dismiss_stale_reviews_on_push": True,
            "require_last_push_approval": True,
            "require_code_owner_review": False,
            "required_review_thread_resolution": False,
        }
        rules = [{"type": "deletion"}, {"type": "non_fast_forward"}, {"type": "pull_request", "parameters": reviews}]
        pay.rulesets = [Ruleset(42, "main", rules)]


def write_checkout(folder: Path, github: GitHub) -> Path:
    """Write a checkout below `folder`, with an `auditor.yaml` for this server, and return its root."""
    root = folder / "pay"
    source = f"github: {{repositories: [{REPOSITORY}], since: 28d, api_url: '{github.url}'}}"
    settings = f"organization: {OWNER}\nsources: {{repository: {{}}, github_actions: {{}}, {source}}}\n"
    for path, text in (FILES | {"auditor.yaml": settings}).items():
        write_file(root, path, text)
    git(root, "init", "-q", "-b", "main")
    git(root, "remote", "add", "origin", f"https://github.com/{REPOSITORY}.git")
    return root


def collect(folder: Path, world: World, role: str) -> Evidence:
    """Return the evidence that the token of a role can read. `folder` must be empty."""
    with GitHub(world, checked=False) as github, mock.patch.dict(os.environ, GITHUB_TOKEN=TOKENS[role]):
        responses = ResponseStore(folder / "responses", now=world.now)
        return auditing.collect(write_checkout(folder, github), jobs=1, responses=responses)
