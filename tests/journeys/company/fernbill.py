"""Fernbill, an invented company on GitHub's Team plan, and its quarter before the first audit.

`platform` deploys to Amazon ECS and Vercel, and `infra` applies Terraform. Three other repositories deploy nothing.
"""

from dataclasses import dataclass

from tests.journeys.clone import Clone
from tests.journeys.journey import Journey
from tests.journeys.team import ACTIONS, Team
from tests.servers.github import deployments, history, platforms
from tests.servers.github.environments import Environment
from tests.servers.github.world import App, Protection, Pull, Repository, Ruleset, World

PEOPLE = ("ada", "nora", "omar", "pia", "quin")
"""`ada` owns the organization with `ben`, who writes no code."""
WORKFLOW, DEPENDABOT, DEVIN = "github-actions[bot]", "dependabot[bot]", "devin-ai-integration[bot]"
BYPASS = {"actor_id": 1, "actor_type": "OrganizationAdmin", "bypass_mode": "pull_request"}
_SECRETS = ("PROD_DATABASE_URL", "TURBO_TOKEN", "CODECOV_TOKEN", "SLACK_WEBHOOK_URL", "ANTHROPIC_API_KEY")
_APPS = {
    "vercel": (8329, "platform", "administration checks contents deployments pull_requests statuses"),
    "renovate": (2740, "infra", "checks contents pull_requests statuses workflows"),
    "claude": (7101, "platform", "contents issues pull_requests"),
    "devin-ai-integration": (7102, "platform", "checks contents pull_requests workflows"),
}


def _prepare(world: World, platform: Repository) -> None:
    history.people(world, "ben")
    world.organizations["fernbill"].owners.add("ben")
    for slug, (number, repository, writes) in _APPS.items():
        permissions = {"metadata": "read"} | dict.fromkeys(writes.split(), "write")
        world.apps[slug] = App(slug, number, "fernbill", permissions, {repository})
    world.apps["dependabot"] = App("dependabot", 29110, "github", {"metadata": "read"})
    platform.deletes_checks = True
    platform.workflow["can_approve_pull_request_reviews"] = True
    platform.stored["secrets", "repository"] = dict.fromkeys(_SECRETS, "")
    platform.environments = [Environment("production", 900)]
    platform.rulesets = [Ruleset(41, "main", _list_rules(), [dict(BYPASS)])]
    infra = create_repository(world, "infra")
    infra.environments = [Environment("production", 910)]
    infra.protections = [Protection("main", approvals=1, checks=[("plan", ACTIONS)])]


def _list_rules() -> list[dict]:
    review = {
        "required_approving_review_count": 1,
        "dismiss_stale_reviews_on_push": False,
        "require_code_owner_review": False,
        "require_last_push_approval": False,
        "required_review_thread_resolution": False,
        "allowed_merge_methods": ["squash"],
    }
    checks = {
        "strict_required_status_checks_policy": False,
        "required_status_checks": [{"context": name, "integration_id": ACTIONS} for name in PLATFORM.checks],
    }
    return [
        {"type": "deletion"},
        {"type": "non_fast_forward"},
        {"type": "pull_request", "parameters": review},
        {"type": "required_status_checks", "parameters": checks},
    ]


def create_repository(world: World, name: str, **settings: object) -> Repository:
    return history.repository(world, f"fernbill/{name}", teams={"developers": "write"}, deletes_checks=True, **settings)


def _run_jobs(repository: Repository, time: str, merger: str, count: int) -> None:
    """Run the jobs with the environment `production`. A merge with the token of a workflow starts no workflow."""
    if merger != WORKFLOW:
        run = deployments.start(repository, merger, time)
        for _ in range(count):
            job = deployments.wait(repository, run, "production")
            job.statuses[:] = [("queued", job.created_at), ("in_progress", job.created_at)]
            deployments.finish(repository, run, job)


def _deploy_platform(repository: Repository, time: str, merger: str, _: str) -> None:
    _run_jobs(repository, time, merger, 2)
    platforms.vercel(repository, deployments.later(time), project="web")


PLATFORM = Team(
    "company/platform",
    "fernbill/platform",
    "team",
    PEOPLE,
    prepare=_prepare,
    deploy=_deploy_platform,
    jobs=("deploy-api.yml/migrate", "deploy-api.yml/deploy"),
    checks=dict.fromkeys(("lint", "test"), "github-actions"),
    approvals=2,
)
INFRA = Team(
    "company/infra",
    "fernbill/infra",
    "team",
    PEOPLE,
    deploy=lambda repository, time, merger, _: _run_jobs(repository, time, merger, 1),
    checks={"plan": "github-actions"},
)


@dataclass(frozen=True)
class Quarter:
    """The first day, the clone of `infra`, and the planted events: pull requests of `platform` without an independent approval."""

    start: str
    infra: Clone
    hotfix: Pull
    automatic_updates: list[Pull]
    self_approved: Pull


def work_for_a_quarter(journey: Journey) -> Quarter:
    """Create the other repositories, and merge changes by people, agents and update bots."""
    platform, world = journey.clone, journey.world
    infra = Clone(INFRA, world, journey.folder / "infra")
    for name in ("handbook", "data-scripts", "sdk-js"):
        create_repository(world, name, private=name != "sdk-js")
        Clone(Team(f"company/{name}", f"fernbill/{name}", "team"), world, journey.folder / name)

    def propose(clone: Clone, title: str, author: str, path: str = "apps/api/src/server.ts") -> Pull:
        clone.wait(days=7)
        clone.append(path, f"// {title}\n")
        return clone.propose(title, author)

    start = platform.wait(days=330)[:10]  # the first commits are then older than the register
    platform.merge(propose(platform, "ENG-101 Add the invoice export", "pia"), "omar")
    infra.merge(propose(infra, "ENG-102 Describe the queue", "omar", "envs/prod/main.tf"), "nora")
    updates = []
    for version in ("5.1.1", "5.1.2"):
        updates.append(propose(platform, f"Bump fastify to {version}", DEPENDABOT))
        platform.merge(updates[-1], WORKFLOW, by=WORKFLOW)
    infra.merge(propose(infra, "Update the AWS provider", "renovate[bot]", "envs/prod/main.tf"), "omar")
    platform.merge(propose(platform, "ENG-103 Fix the tax rounding", "quin"), "nora")
    hotfix = propose(platform, "INC-7 Stop double charges", "ada")
    platform.merge(hotfix, is_bypass=True)
    history.review(platform.remote, hotfix, "nora", platform.wait(days=1), "COMMENTED")
    reviewed = _direct(platform, propose(platform, "ENG-104 Retry webhooks", "claude[bot]"), "pia")
    platform.merge(reviewed, "omar", by="omar")
    self_approved = _direct(platform, propose(platform, "ENG-105 Add refunds", DEVIN), "quin")
    platform.merge(self_approved, "quin", by="quin")
    platform.merge(propose(platform, "ENG-106 Speed up the billing page", "omar"), "pia")
    platform.wait(days=3)
    return Quarter(start, infra, hotfix, updates, self_approved)


def _direct(clone: Clone, pull: Pull, person: str) -> Pull:
    """Name the person who directed an agent as a co-author."""
    commit = clone.remote.commits[pull.head]
    commit.coauthors = [person]
    commit.message += f"\n\nCo-authored-by: {person} <{clone.world.users[person].id}+{person}@users.noreply.github.com>"
    return pull
