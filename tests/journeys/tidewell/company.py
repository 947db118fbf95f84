"""Tidewell, an invented company on GitHub Enterprise Cloud, and its quarter before the first audit.

`mono` releases four services to Google Cloud with release-please, and Renovate merges its updates. `infra` applies
Terraform. `docs` and `handbook` deploy nothing to production.
"""

import re
from dataclasses import dataclass
from datetime import timedelta

from tests.journeys import actions
from tests.journeys.clone import Clone
from tests.journeys.journey import Journey
from tests.journeys.team import ACTIONS, Team
from tests.servers.github import deployments, history
from tests.servers.github import world as simulated
from tests.servers.github.environments import Environment
from tests.servers.github.world import App, Pull, Repository, Ruleset, World

OWNER, LEAD, ENGINEER, REVIEWER, LEAVER = "cora", "hugo", "sana", "jon", "leo"
PEOPLE = (OWNER, REVIEWER, LEAD, ENGINEER, "ines", "milo", "noor", LEAVER)
RENOVATE, APPROVER, RELEASER = "renovate[bot]", "renovate-approve[bot]", "tidewell-release[bot]"
BYPASS = {"actor_id": 1, "actor_type": "OrganizationAdmin", "bypass_mode": "always"}
_APPS = {
    "renovate": (2740, "checks contents issues pull_requests statuses workflows", {"mono", "infra"}),
    "renovate-approve": (7394, "contents pull_requests", {"mono"}),
    "tidewell-release": (7200, "contents pull_requests issues", {"mono"}),
}
_REVIEW = {
    "required_approving_review_count": 1,
    "dismiss_stale_reviews_on_push": True,
    "require_code_owner_review": False,
    "require_last_push_approval": False,
    "required_review_thread_resolution": False,
    "allowed_merge_methods": ["squash"],
}
_QUEUE = {
    "check_response_timeout_minutes": 60,
    "grouping_strategy": "ALLGREEN",
    "max_entries_to_build": 5,
    "max_entries_to_merge": 5,
    "merge_method": "SQUASH",
    "min_entries_to_merge": 1,
    "min_entries_to_merge_wait_minutes": 5,
}


def _require(team: Team) -> dict:
    checks = [{"context": name, "integration_id": ACTIONS} for name in team.checks]
    parameters = {"strict_required_status_checks_policy": False, "required_status_checks": checks}
    return {"type": "required_status_checks", "parameters": parameters}


def _create_repository(world: World, name: str) -> Repository:
    return history.repository(
        world, f"tidewell/{name}", teams=dict.fromkeys(("developers", "platform"), "write"), deletes_checks=True
    )


def _prepare(world: World, mono: Repository) -> None:
    organization = world.organizations["tidewell"]
    organization.members.discard(LEAD)
    organization.owners.add(LEAD)
    organization.requires_two_factor = True
    organization.teams["platform"] = simulated.Team("platform", 301, {LEAD, ENGINEER, REVIEWER, "ines"})
    mono.teams["platform"] = "write"
    for slug, (number, writes, repositories) in _APPS.items():
        permissions = {"metadata": "read"} | dict.fromkeys(writes.split(), "write")
        world.apps[slug] = App(slug, number, "tidewell", permissions, repositories)
    rules = [{"type": "deletion"}, {"type": "non_fast_forward"}, {"type": "pull_request", "parameters": dict(_REVIEW)}]
    conditions = {
        "ref_name": {"include": ["~DEFAULT_BRANCH"], "exclude": []},
        "repository_name": {"include": ["~ALL"], "exclude": ["handbook"]},
    }
    organization.rulesets = [Ruleset(40, "default branches", rules, [dict(BYPASS)], conditions)]
    mono.deletes_checks = mono.settings["allow_auto_merge"] = True
    mono.stored["secrets", "repository"] = dict.fromkeys(("RELEASE_APP_KEY", "CODECOV_TOKEN", "SLACK_WEBHOOK_URL"), "")
    mono.stored["variables", "repository"] = {"RELEASE_APP_ID": "7200"}
    mono.environments = [Environment("production", 900, refs=["main"]), Environment("staging", 901)]
    mono.rulesets = [
        Ruleset(41, "queue", [{"type": "merge_queue", "parameters": _QUEUE}, _require(MONO)], [dict(BYPASS)])
    ]
    infra = _create_repository(world, "infra")
    infra.environments = [Environment("production", 910, refs=["main"])]
    infra.rulesets = [Ruleset(42, "plan", [_require(INFRA)], [dict(BYPASS)])]


def _run_jobs(repository: Repository, time: str, merger: str, environment: str, workflow: int = 1) -> None:
    run = deployments.start(repository, merger, time, workflow=workflow)
    job = deployments.wait(repository, run, environment)
    job.statuses[:] = [("queued", job.created_at), ("in_progress", job.created_at)]
    deployments.finish(repository, run, job)


def _deploy_mono(repository: Repository, time: str, merger: str, _: str) -> None:
    """Each merge goes to staging. Only the pull request of release-please goes to production."""
    _run_jobs(repository, time, merger, "staging", workflow=2)
    if repository.commits[repository.branches["main"]].message.startswith("chore(main): release"):
        _run_jobs(repository, deployments.later(time, timedelta(minutes=3)), merger, "production")


MONO = Team(
    "tidewell/mono",
    "tidewell/mono",
    "enterprise",
    PEOPLE,
    prepare=_prepare,
    deploy=_deploy_mono,
    jobs=("release.yml/build", "release.yml/deploy", "release.yml/deploy-render", "staging.yml/deploy"),
    checks=dict.fromkeys(("lint", "test"), "github-actions"),
    has_queue=True,
)
INFRA = Team(
    "tidewell/infra",
    "tidewell/infra",
    "enterprise",
    PEOPLE,
    deploy=lambda repository, time, merger, _: _run_jobs(repository, time, merger, "production"),
    jobs=("terraform.yml/apply",),
    checks={"plan": "github-actions"},
)


def propose_release(mono: Clone) -> Pull:
    """Open the pull request of release-please."""
    version = f"2.{len(mono.remote.pulls)}.0"
    mono.edit({".release-please-manifest.json": f'{{".": "{version}"}}\n'})
    mono.append("CHANGELOG.md", f"\n## {version}\n")
    return _sign(mono, mono.propose(f"chore(main): release {version}", RELEASER))


def propose_update(mono: Clone) -> Pull:
    """Open a pull request of Renovate for the next patch version."""
    patch = int(re.search(r"v1\.0\.(\d+)", mono.read("go.mod"))[1])
    mono.edit({"go.mod": (f"v1.0.{patch}", f"v1.0.{patch + 1}")})
    return _sign(mono, mono.propose(f"fix(deps): update pgdriver to v1.0.{patch + 1}", RENOVATE))


def _sign(clone: Clone, pull: Pull) -> Pull:
    clone.remote.commits[pull.head].signed = True
    return pull


@dataclass(frozen=True)
class Quarter:
    """The first day, the clone of `infra`, and the planted events. `last_day`: that of the leaver, who kept his access."""

    start: str
    infra: Clone
    hotfix: Pull
    direct_push: str
    last_day: str


def work_for_a_quarter(journey: Journey) -> Quarter:
    """Create the other repositories, and merge the changes of twelve weeks."""
    mono, world = journey.clone, journey.world
    infra = Clone(INFRA, world, journey.folder / "infra")
    for name in ("docs", "handbook"):
        _create_repository(world, name)
        actions.publish_used(
            Clone(Team(f"tidewell/{name}", f"tidewell/{name}", "enterprise"), world, journey.folder / name)
        )
    actions.publish_used(mono)
    actions.publish_used(infra)

    def propose(title: str, author: str) -> Pull:
        mono.append("services/api/main.go", f"// {title}\n")
        return mono.propose(title, author)

    start = mono.wait(days=400)[:10]  # the first commits are then older than the register
    for week in range(12):
        mono.wait(days=7)
        if week % 2:
            mono.merge(
                propose(f"feat: add reminders (TW-{100 + week})", LEAVER if week == 3 else "milo"), "noor", by="noor"
            )
        if week % 4 == 0:
            mono.merge(propose_update(mono), APPROVER)
            infra.append("prod/main.tf", f"# topic {week}\n")
            infra.merge(infra.propose(f"feat: add a topic (TW-{400 + week})", "ines"), REVIEWER, by=REVIEWER)
        if week == 7:
            hotfix = propose("fix: stop duplicate reminders (INC-12)", OWNER)
            mono.merge(hotfix, is_bypass=True)
            history.review(mono.remote, hotfix, "ines", mono.wait(days=1), "COMMENTED")
        if week in {3, 7, 9, 10, 11}:
            mono.merge(propose_release(mono), "noor", by="noor")
        if week == 8:
            last_day = world.now[:10]
            infra.edit({"prod/quota.tf": "locals {\n  quota = 20\n}\n"})
            infra.push("raise the quota", LEAD)
            direct_push = infra.remote.branches["main"]
    mono.wait(days=3)
    return Quarter(start, infra, hotfix, direct_push, last_day)
