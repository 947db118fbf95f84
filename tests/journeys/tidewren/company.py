"""Tidewren, an invented company on GitHub Team that deploys with Helm, and its quarter before the first audit.

`portal` deploys itself, and `ledger` calls a workflow of `workflows`. Both use a secret of the organization. `infra`
applies Terraform, and `handbook` deploys nothing. Owners can bypass the one ruleset that requires reviews.
"""

from tests.journeys import actions
from tests.journeys.clone import Clone
from tests.journeys.journey import Journey
from tests.journeys.team import ACTIONS, Team
from tests.servers.github import deployments, history
from tests.servers.github.world import App, Repository, Ruleset, World

OWNER, LEAD, ENGINEER, REVIEWER, LEAVER = "ines", "olaf", "nia", "pia", "uri"
PEOPLE = (OWNER, REVIEWER, LEAD, ENGINEER, "raj", "sol", LEAVER)
SERVICES = ("portal", "ledger")
BYPASS = {"actor_id": 1, "actor_type": "OrganizationAdmin", "bypass_mode": "pull_request"}
_CHECKS = {"portal": "test", "ledger": "test", "infra": "plan"}
_JOBS = {"portal": ("deploy.yml/deploy",), "ledger": ("deploy.yml/deploy",), "infra": ("terraform.yml/apply",)}
_APPS = {
    "codecov": (254, "checks pull_requests statuses"),
    "slack": (7100, "actions contents deployments issues pull_requests workflows"),
}
_REVIEW = {
    "required_approving_review_count": 1,
    "dismiss_stale_reviews_on_push": True,
    "require_code_owner_review": False,
    "require_last_push_approval": False,
    "required_review_thread_resolution": False,
    "allowed_merge_methods": ["squash"],
}


def _prepare(world: World, _: Repository) -> None:
    """Add the Apps, the other repositories and all settings."""
    organization = world.organizations["tidewren"]
    organization.members.discard(LEAD)
    organization.owners.add(LEAD)
    organization.requires_two_factor = True
    for slug, (number, writes) in _APPS.items():
        permissions = {"metadata": "read"} | dict.fromkeys(writes.split(), "write")
        world.apps[slug] = App(slug, number, "tidewren", permissions, None)
    for name in ("ledger", "workflows", "infra", "handbook"):
        history.repository(world, f"tidewren/{name}", teams={"developers": "write"})

    rules = [{"type": "deletion"}, {"type": "non_fast_forward"}, {"type": "pull_request", "parameters": dict(_REVIEW)}]
    conditions = {
        "ref_name": {"include": ["~DEFAULT_BRANCH"], "exclude": []},
        "repository_name": {"include": ["~ALL"], "exclude": ["handbook"]},
    }
    organization.rulesets = [Ruleset(70, "default branches", rules, [dict(BYPASS)], conditions)]
    for number, (name, check) in enumerate(_CHECKS.items(), 71):
        checks = [{"context": check, "integration_id": ACTIONS}]
        parameters = {"strict_required_status_checks_policy": False, "required_status_checks": checks}
        rule = {"type": "required_status_checks", "parameters": parameters}
        world.repositories[f"tidewren/{name}"].rulesets = [Ruleset(number, "checks", [rule])]
    for name in SERVICES:
        secrets = {"KUBE_CONFIG": "", "CODECOV_TOKEN": ""}
        world.repositories[f"tidewren/{name}"].stored["secrets", "organization"] = secrets
    world.repositories["tidewren/infra"].stored["secrets", "repository"] = {"ARM_CLIENT_SECRET": ""}


def _deploy(repository: Repository, time: str, merger: str, _: str) -> None:
    """Record a deployment once the repository has its environment. GitHub records no job without one."""
    if repository.environments:
        run = deployments.start(repository, merger, time, workflow=2)
        job = deployments.wait(repository, run, "production")
        job.statuses[:] = [("queued", job.created_at), ("in_progress", job.created_at)]
        deployments.finish(repository, run, job)


def _describe(name: str) -> Team:
    checks = {_CHECKS[name]: "github-actions"} if name in _CHECKS else {}
    path, jobs = f"tidewren/{name}", _JOBS.get(name, ())
    return Team(path, path, "team", PEOPLE, prepare=_prepare, deploy=_deploy, jobs=jobs, checks=checks)


PORTAL = _describe("portal")


def clone_all(journey: Journey) -> dict[str, Clone]:
    """Commit the files of each repository, and return the clones by their names."""
    clones = {"portal": journey.clone}
    for name in ("workflows", "ledger", "infra", "handbook"):
        clones[name] = Clone(_describe(name), journey.world, journey.folder / name)
    for clone in clones.values():
        actions.publish_used(clone)
    return clones


def work_for_a_quarter(journey: Journey) -> dict[str, Clone]:
    """Merge the changes of twelve weeks, among them a hotfix without a review. Return the clones."""
    clones = clone_all(journey)
    journey.clone.wait(days=400)  # the first commits are then older than the register
    for week in range(12):
        journey.clone.wait(days=7)
        clone = clones[("portal", "ledger", "infra")[week % 3]]
        clone.append("NOTES.md", f"Week {week}\n")
        author, reviewer = ("raj", LEAVER) if week < 6 else ("sol", REVIEWER)
        clone.merge(clone.propose(f"TW-{200 + week} Add a note", author), reviewer if week % 2 else ENGINEER)
        if week == 6:
            merge_hotfix(journey.clone)
    return clones


def merge_hotfix(clone: Clone) -> None:
    """Let an owner merge a pull request without a review."""
    clone.append("NOTES.md", "A hotfix\n")
    clone.merge(clone.propose("TW-300 Stop the double charge", OWNER), is_bypass=True)
