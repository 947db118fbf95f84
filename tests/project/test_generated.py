"""Committed generated files are what would be generated now."""

import pytest

from tests import real, regenerate


@pytest.mark.parametrize(
    "what", ["docs", "schemas", "answers", "reports", pytest.param("demo", marks=pytest.mark.helm)]
)
def test_generated_files_are_fresh(what):
    """`make docs schemas demo reports` would change nothing; for the answers the demo is audited live, against the GitHub of the tests."""
    if what == "demo":
        real.needs_helm()
    for path, text in regenerate.files(what).items():
        assert path.read_bytes() == text.encode(), (
            f"{path.name} is stale: run `make {'demo' if what == 'answers' else what}`"
        )
