"""Larkspur, an invented company on GitHub Team with AWS and Argo CD, and its quarter before the first audit.

Each service builds an image, and opens a promotion in `gitops` with the key of an App. Argo CD applies `gitops`.
`terraform` applies itself, and Vercel deploys `website`. `common` is a library, and `handbook` deploys nothing.
"""

import re
from dataclasses import dataclass
from datetime import timedelta

from tests.journeys import actions
from tests.journeys.clone import Clone
from tests.journeys.journey import Journey
from tests.journeys.team import ACTIONS, Team
from tests.servers.github import deployments, history
from tests.servers.github.environments import Environment
from tests.servers.github.world import App, Protection, Pull, Repository, Ruleset, World

OWNER, LEAD, ENGINEER, REVIEWER, LEAVER = "cal", "hana", "nia", "abe", "wes"
PEOPLE = (OWNER, REVIEWER, LEAD, ENGINEER, "bo", "cy", "dara", LEAVER)
RENOVATE, DEPLOYER = "renovate[bot]", "larkspur-deploy[bot]"
SERVICES = ("api", "worker", "quotes")
DEPLOY_KEY = "DEPLOY_APP_KEY"
"""The secret of the organization with the key of `DEPLOYER`."""
BYPASS = {"actor_id": 1, "actor_type": "OrganizationAdmin", "bypass_mode": "pull_request"}
_APPS = {
    "renovate": (2740, "checks contents issues pull_requests statuses workflows", None),
    "vercel": (8329, "administration checks contents deployments pull_requests statuses", {"website"}),
    "larkspur-deploy": (7200, "contents pull_requests", {"gitops"}),
}
_REVIEW = {
    "required_approving_review_count": 1,
    "dismiss_stale_reviews_on_push": True,
    "require_code_owner_review": False,
    "require_last_push_approval": False,
    "required_review_thread_resolution": False,
    "allowed_merge_methods": ["squash"],
}


def _prepare(world: World, gitops: Repository) -> None:
    """Add the Apps, the other repositories and all settings. Owners can bypass each branch rule."""
    organization = world.organizations["larkspur"]
    organization.members.discard(LEAD)
    organization.owners.add(LEAD)
    organization.requires_two_factor = True
    for slug, (number, writes, repositories) in _APPS.items():
        permissions = {"metadata": "read"} | dict.fromkeys(writes.split(), "write")
        world.apps[slug] = App(slug, number, "larkspur", permissions, repositories)

    checks = {
        "strict_required_status_checks_policy": False,
        "required_status_checks": [{"context": "validate", "integration_id": ACTIONS}],
    }
    rules = [
        {"type": "deletion"},
        {"type": "non_fast_forward"},
        {"type": "pull_request", "parameters": dict(_REVIEW)},
        {"type": "required_status_checks", "parameters": checks},
    ]
    gitops.rulesets, gitops.deletes_checks = [Ruleset(41, "main", rules, [dict(BYPASS)])], True

    for name, team in _OTHERS.items():
        repository = history.repository(world, team.repository, teams={"developers": "write"}, deletes_checks=True)
        required = [(check, ACTIONS) for check, app in team.checks.items() if app == "github-actions"]
        if name != "handbook":
            repository.protections = [Protection("main", approvals=1, dismiss_stale=True, checks=required or None)]
        if name in SERVICES:
            repository.stored["secrets", "organization"] = {DEPLOY_KEY: ""}
            repository.stored["variables", "organization"] = {"DEPLOY_APP_ID": "7200"}
        if name == "website":
            repository.environments = [Environment("Production", 920), Environment("Preview", 921)]


def _run_release(repository: Repository, time: str, merger: str, _: str) -> None:
    """GitHub records the job `promote` only after it has got an environment."""
    workflow = repository.commits[repository.branches["main"]].files[".github/workflows/release.yml"]
    if b"environment: production" in workflow:
        run = deployments.start(repository, merger, time, workflow=2)
        job = deployments.wait(repository, run, "production")
        job.statuses[:] = [("queued", job.created_at), ("in_progress", job.created_at)]
        deployments.finish(repository, run, job)


def _run_vercel(repository: Repository, time: str, *_: str) -> None:
    record = deployments.record(repository, "Production", repository.branches["main"], "vercel[bot]", time)
    record.statuses.append(("success", deployments.later(time, timedelta(minutes=1))))


def _describe(name: str, **details: object) -> Team:
    return Team(f"larkspur/{name}", f"larkspur/{name}", "team", PEOPLE, **details)


GITOPS = _describe("gitops", prepare=_prepare, checks={"validate": "github-actions"})
"""The repository that gets auditor.yaml."""
_OTHERS = {
    **{name: _describe(name, deploy=_run_release, jobs=("release.yml/promote",)) for name in SERVICES},
    "common": _describe("common", jobs=("publish.yml/publish",)),
    "terraform": _describe("terraform", jobs=("terraform.yml/apply",), checks={"plan": "github-actions"}),
    "website": _describe("website", deploy=_run_vercel, checks={"Vercel": "vercel"}),
    "handbook": _describe("handbook", checks={}),
}


def propose_as_bot(clone: Clone, title: str, bot: str) -> Pull:
    """Open a pull request through the API, so that GitHub signs its commit."""
    pull = clone.propose(title, bot)
    clone.remote.commits[pull.head].signed = True
    return pull


def promote(clones: dict[str, Clone], service: str, approver: str) -> None:
    """Merge the pull request that the job `promote` of a service opens."""
    gitops, commit = clones["gitops"], clones[service].remote.branches["main"]
    path = f"apps/{service}/overlays/prod/kustomization.yaml"
    gitops.edit({path: re.sub(r"newTag: \S+", f"newTag: {commit}", gitops.read(path))})
    gitops.merge(propose_as_bot(gitops, f"deploy: {service} {commit}", DEPLOYER), approver, by=approver)


@dataclass(frozen=True)
class Quarter:
    """The first day, the clones by their names, and the planted events. `last_day`: that of the leaver, who kept his
    access."""

    start: str
    clones: dict[str, Clone]
    hotfix: Pull
    last_day: str


def work_for_a_quarter(journey: Journey) -> Quarter:
    """Clone the other repositories, and merge each kind of change. Only the hotfix lacks a review."""
    clones = {name: Clone(team, journey.world, journey.folder / name) for name, team in _OTHERS.items()}
    clones["gitops"] = gitops = journey.clone
    for clone in clones.values():
        actions.publish_used(clone)

    def change(name: str, path: str, title: str, author: str) -> None:
        """Merge a reviewed change. As is usual, its author also approves its promotion."""
        clones[name].append(path, "\n")
        clones[name].merge(clones[name].propose(title, author), REVIEWER)
        if name in SERVICES:
            promote(clones, name, author)

    start = gitops.wait(days=400)[:10]  # the first commits are then older than the register
    change("api", "app/__main__.py", "LRK-101 Add bookings", LEAVER)
    change("common", "larkspur_common/__init__.py", "LRK-102 Add a helper", "cy")

    gitops.wait(days=50)
    api = clones["api"]
    api.append("app/__main__.py", "\n")
    hotfix = api.propose("INC-4 Stop double bookings", OWNER)
    api.merge(hotfix, is_bypass=True)
    promote(clones, "api", OWNER)
    history.review(api.remote, hotfix, REVIEWER, gitops.wait(days=3), "COMMENTED")
    last_day = gitops.wait(days=4)[:10]

    gitops.wait(days=14)  # `auditor init` reads the past 28 days, which begin after the hotfix
    change("worker", "app/__main__.py", "LRK-103 Fix rate cards", "cy")
    change("quotes", "main.go", "LRK-104 Speed up customs forms", "dara")
    change("terraform", "prod/main.tf", "LRK-105 Add a queue", "bo")
    change("website", "app/page.tsx", "LRK-106 Update the pricing page", "dara")
    api.edit({"requirements.txt": ("httpx==0.27.0", "httpx==0.27.1")})
    api.merge(propose_as_bot(api, "Update dependency httpx to v0.27.1", RENOVATE), REVIEWER, by=REVIEWER)
    promote(clones, "api", REVIEWER)
    clones["handbook"].append("README.md", "\nThe office closes on holidays.\n")
    clones["handbook"].push("Update the holidays", "cy")
    gitops.wait(days=10)
    return Quarter(start, clones, hotfix, last_day)
