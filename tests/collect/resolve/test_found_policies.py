"""Without `scope.production.images`, policies are compared with the first-party images that run in production."""

from pathlib import Path

import pytest

from tests import auditing
from tests.collect.resolve.scope.repositories import GIT, POLICY, deployment
from tests.discovery.trees import tree


@pytest.mark.parametrize(
    ("pattern", "status"),
    [
        ("ghcr.io/my-org/*", "pass"),
        ("ghcr.io/my-org/web*", "pass"),
        ("*", "pass"),
        ("ghcr.io/my-org/other*", "fail"),
        ("ghcr.io/another/*", "fail"),
    ],
)
def test_a_policy_covers_the_images_that_run(tmp_path: Path, pattern: str, status: str) -> None:
    """The images in the manifests show what a policy must verify."""
    policy = POLICY.replace("ghcr.io/my-org/*", pattern)
    report = auditing.audit(tree(tmp_path, **{"k/web.yaml": deployment("production"), "k/policy.yaml": policy, **GIT}))
    assert {result.status for result in report.results if result.control == "signatures.admission_policy"} == {status}
