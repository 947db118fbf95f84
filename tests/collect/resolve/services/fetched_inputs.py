"""Workflows that fetch an input, and the count of people for them."""

from typing import Any

from tests.collect.resolve.services.organization import (
    HELM,
    LOGIN,
    ON_MAIN,
    collect,
    environment,
    github,
    trust,
    workflow,
)

ONE, OPEN, TWO = (1, 1), (1, 2), (2, 2)
WEAK = {"uses": "my-org/tools/setup@main"}
MANUAL = {"workflow_dispatch": {"inputs": {"value": {"type": "string"}}}}
CACHE = {"uses": "actions/cache@v4", "with": {"key": "tools", "path": "bin"}}
Files = dict[str, Any]


def steps(*items: Any) -> list[dict[str, Any]]:
    return [{"run": item} if isinstance(item, str) else item for item in items]


def deploy(*items: Any, last: str = HELM, **job: Any) -> Files:
    return workflow(steps(LOGIN, *items, last), environment="production", **job)


def other(job: dict[str, Any], on: Any = ON_MAIN, **keys: Any) -> Files:
    content = {"name": "build", "on": on, "jobs": {"build": {"runs-on": "ubuntu-24.04", **job}}, **keys}
    return {"pay/.github/workflows/build.yml": content}


def audit(folder, files, more=None, **scope):
    answers = github(environments={"production": environment()}) | github(None, name="tools") | (more or {})
    return collect(folder, files | trust("environment:production") | {"tools/README.md": ""}, answers, **scope)
