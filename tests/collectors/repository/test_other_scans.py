"""The text of an unsupported pipeline shows whether it may run a security scan."""

from pathlib import Path

import pytest

from auditor.collectors.repository.other_scans import may_scan
from tests.discovery.trees import tree


@pytest.mark.parametrize(
    ("files", "expected"),
    [
        ({".travis.yml": "script: make ci", "Makefile": "ci:\n\tpytest", "unused.sh": "trivy fs ."}, False),
        ({".travis.yml": "script: make ci", "Makefile": "ci:\n\t./ci/all.sh", "ci/all.sh": "trivy fs ."}, True),
        ({".travis.yml": "script: gitleaks detect"}, True),
        ({".gitlab-ci.yml": "include: [{project: my-org/ci, file: all.yml}]"}, True),
        ({".circleci/config.yml": "orbs:\n  node: circleci/node@5"}, False),
        ({".circleci/config.yml": "orbs:\n  ci: my-org/ci@5"}, True),
        ({"Jenkinsfile": "standardPipeline()"}, True),
    ],
)
def test_a_scan_needs_a_name_or_an_include(tmp_path: Path, files: dict[str, str], expected: bool) -> None:
    tree(tmp_path, **files)
    assert may_scan(tmp_path, files, ()) is expected
