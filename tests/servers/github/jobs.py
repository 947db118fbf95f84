"""Decide which jobs of the workflows on the default branch succeed. This uses no code of `auditor`.

A job fails if its environment rejects the ref, a secret is missing, a job in `needs` fails, or GitHub rejects a push or
a new pull request. A job that calls a workflow of another repository fails if a job at the called ref fails. Conditions
are not evaluated.
"""

import re
from collections.abc import Iterable, Iterator
from typing import Any, NamedTuple

import yaml

from tests.servers.github import environments, gate
from tests.servers.github.world import WORKFLOW, Repository, World

_REFS = {
    "pull_request": ["refs/pull/7/merge"],
    "merge_group": ["refs/heads/gh-readonly-queue/main/pr-7-0a1b"],
    "release": ["refs/tags/v1"],
    "workflow_dispatch": ["refs/heads/main", "refs/heads/topic"],
}


class Run(NamedTuple):
    job: str
    ref: str


def list_working(world: World, made: Repository) -> set[Run]:
    """Return the jobs that succeed, with an example of each ref that starts them."""
    files = made.commits[made.branches[made.default_branch]].files
    workflows = {path: yaml.safe_load(text) for path, text in files.items() if path.startswith(".github/workflows/")}
    return {
        Run(f"{path.rpartition('/')[2]}/{name}", ref)
        for path, workflow in workflows.items()
        for ref in _list_refs(workflow[True])  # YAML reads the key `on` as a Boolean
        for name in workflow["jobs"]
        if _succeeds(world, made, workflow, name, ref)
    }


def assert_named(stopped: Iterable[Run], step: str) -> None:
    """Assert that the text of a step warns about each job before its first command."""
    words = " ".join(re.split(r"\bgh (?:api|secret)", step)[0].split())
    named = "".join(re.findall(r"((?:`[^`]+`,? )+)can then not", words))
    assert not [run for run in stopped if f"`{run.job}`" not in named], f"{stopped} stop after:\n{step}"


def _list_refs(events: Any) -> Iterator[str]:
    for event in _as_list(events):
        if event != "push":
            yield from _REFS.get(event, ["refs/heads/main"])
            continue
        filters = (isinstance(events, dict) and events[event]) or {"branches": ["main", "topic"], "tags": ["v1"]}
        for key, folder in (("branches", "heads"), ("tags", "tags")):
            yield from (f"refs/{folder}/{name.replace('*', '1')}" for name in filters.get(key, ()))


def _succeeds(world: World, made: Repository, workflow: dict[str, Any], name: str, ref: str) -> bool:
    jobs, called = workflow["jobs"], _find_called(world, workflow["jobs"][name].get("uses", ""))
    text = str(jobs[name] | {"env": workflow.get("env", {}) | jobs[name].get("env", {})})
    environment = jobs[name].get("environment", "")
    environment = environment["name"] if isinstance(environment, dict) else environment
    places = ("organization", "repository", environment.lower())
    secrets = {"GITHUB_TOKEN", *(secret for place in places for secret in made.stored.get(("secrets", place), {}))}
    opens_pull_request = "release-please-action" in text and "steps.app.outputs.token" not in text
    return (
        environments.allows(made, environment, ref)
        and secrets.issuperset(re.findall(r"secrets\.(\w+)", text))
        and all(_succeeds(world, made, workflow, needed, ref) for needed in _as_list(jobs[name].get("needs", [])))
        and all(_succeeds(world, made, called, each, ref) for each in called["jobs"])
        and all(gate.can_push(world, made, branch, WORKFLOW) for branch in re.findall(r"git push origin (\w+)", text))
        and (not opens_pull_request or made.workflow["can_approve_pull_request_reviews"])
    )


def _find_called(world: World, uses: str) -> dict[str, Any]:
    """Return the workflow that a job calls. It has no jobs if its repository is not simulated."""
    match = re.fullmatch(r"([^/]+/[^/]+)/(.+)@(.+)", uses)
    if match is None or match[1] not in world.repositories:
        return {"jobs": {}}
    other = world.repositories[match[1]]
    return yaml.safe_load(other.commits[(other.tags | other.branches).get(match[3], match[3])].files[match[2]])


def _as_list(value: Any) -> list[str]:
    return [value] if isinstance(value, str) else list(value)
