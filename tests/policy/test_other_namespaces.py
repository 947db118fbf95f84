"""Unknown values of workloads outside production cause no results."""

from pathlib import Path

import pytest

from tests import auditing
from tests.collect.resolve.scope.repositories import GIT
from tests.discovery.trees import tree

CONTROL = "digests.workloads_by_digest"
DEPLOYMENT = """apiVersion: apps/v1
kind: Deployment
metadata: {name: %s, namespace: %s}
spec: {template: {spec: {containers: [{name: web, image: '%s'}]}}}
"""
PRODUCTION = DEPLOYMENT % ("web", "prod", "ghcr.io/my-org/web@sha256:" + "a" * 64)


@pytest.mark.parametrize(
    "image", ["${IMAGE}", "ghcr.io/my-org/web:${TAG}", "web@${SKAFFOLD_DIGEST}", "$(REPOSITORY)/web"]
)
@pytest.mark.parametrize(
    ("namespace", "expected"), [("dev", {"pass"}), ("default", {"pass"}), ("prod", {"pass", "unknown"})]
)
def test_a_variable_image_is_unknown_only_in_production(
    tmp_path: Path, image: str, namespace: str, expected: set[str]
) -> None:
    """A variable in another namespace does not affect the result for production."""
    other = DEPLOYMENT % ("other", namespace, image)
    report = auditing.audit(tree(tmp_path, **{"k/a.yaml": PRODUCTION, "k/b.yaml": other, **GIT}))
    assert {result.status for result in report.results if result.control == CONTROL} == expected


def test_without_production_there_is_no_result(tmp_path: Path) -> None:
    """Variables of skaffold in namespace `default` do not make a control unknown."""
    files = {"k/a.yaml": DEPLOYMENT % ("web", "default", "web@${SKAFFOLD_DIGEST}"), **GIT}
    report = auditing.audit(tree(tmp_path, **files))
    assert CONTROL not in {result.control for result in report.results}
    assert report.exit_code in {1, 4}
