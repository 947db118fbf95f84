"""Deployment records that a platform creates with the API. The rules of an environment do not apply to them.

platforms.vercel(site, "2026-11-11T09:00:00Z")
platforms.vercel(site, "2026-11-12T09:00:00Z", commit=platforms.unmerged_commit(site, "sam", "2026-11-12T08:00:00Z"))
"""

from tests.servers.github import deployments, history
from tests.servers.github.deployments import Deployment, later
from tests.servers.github.environments import Environment
from tests.servers.github.world import Repository


def deploy(
    made: Repository,
    time: str,
    *,
    commit: str = "",
    environment: str = "Production",
    creator: str = "vercel[bot]",
    state: str = "success",
) -> Deployment:
    """Record a deployment that ends a minute later, by default of the head of the default branch. GitHub creates a
    missing environment."""
    if all(one.name.lower() != environment.lower() for one in made.environments):
        made.environments.append(Environment(environment, 900 + len(made.environments)))
    for other in made.deployments if state == "success" else ():
        if other.state == "success" and other.environment == environment:
            other.statuses.append(("inactive", later(time)))
    record = deployments.record(made, environment, commit or made.branches[made.default_branch], creator, time)
    record.link = f"https://platform.example.com/builds/{record.id}"
    record.statuses.append((state, later(time)))
    return record


def vercel(
    made: Repository, time: str, *, commit: str = "", stage: str = "Production", project: str = ""
) -> Deployment:
    """Record a deployment of Vercel. It names the project only if the repository has several."""
    return deploy(made, time, commit=commit, environment=f"{stage} \N{EN DASH} {project}" if project else stage)


def railway(
    made: Repository, time: str, *, commit: str = "", stage: str = "production", project: str = ""
) -> Deployment:
    """Record a deployment of Railway."""
    return deploy(
        made, time, commit=commit, environment=f"{project or made.name} / {stage}", creator="railway-app[bot]"
    )


def render(made: Repository, time: str, person: str, *, commit: str = "", branch: str = "") -> Deployment:
    """Record a deployment of Render. Its creator is a person, and its environment names no stage."""
    branch = branch or made.default_branch
    name = f"{branch} - {made.name}"
    return deploy(made, time, commit=commit or made.branches[branch], environment=name, creator=person)


def unmerged_commit(made: Repository, author: str, time: str, branch: str = "experiment") -> str:
    """Push a commit on top of the default branch to another branch, and return it."""
    head = made.commits[made.branches[made.default_branch]]
    files = {**head.files, "experiment.txt": time.encode()}
    commit = history.commit(made, files, "feat: try something", time, author, parents=(head.sha,), committer=author)
    history.push(made, branch, commit.sha, author, time, kind="push" if branch in made.branches else "branch_creation")
    return commit.sha
