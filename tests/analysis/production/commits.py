"""Workflows that commit to another repository, and their audit."""

from pathlib import Path

from tests import auditing
from tests.analysis.steps.effects.surrounding_steps import CHECKOUT
from tests.helpers.workflows import step


def commit(repository: str, edit: str = "./bump.py values.yaml $GITHUB_SHA") -> list[dict]:
    inputs = {"repository": f"acme/{repository}", "token": "${{ secrets.OTHER_TOKEN }}"}
    return [step("actions/checkout@v4", "", **{"with": inputs}), step(f"{edit}\ngit commit -am x\ngit push", "")]


def audit(root: Path) -> dict[str, set[str]]:
    """Return the statuses of each control."""
    statuses: dict[str, set[str]] = {}
    for result in auditing.judge(auditing.collect(root)).results:
        statuses.setdefault(result.control, set()).add(result.status)
    return statuses


COMMIT = [
    CHECKOUT | {"with": {"repository": "acme/manifests", "token": "${{ secrets.GITOPS_PAT }}"}},
    {"run": "kustomize edit set image acme/shop:$GITHUB_SHA\ngit commit -am release\ngit push"},
]
