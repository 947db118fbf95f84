"""What the names of tags and submodules show."""

import pytest

from auditor.analysis.migrations.releases.deployment_tags import find_other_tags
from auditor.analysis.migrations.submodules import select_possible


@pytest.mark.parametrize(
    ("tag", "own"), [("release-3-mar-2024", True), ("release-March-3-2024", True), ("sdk-3-mar-2024", False)]
)
def test_a_date_with_the_name_of_a_month(tag, own):
    assert any(each.own for each in find_other_tags([tag, "release-1-feb-2024"], ["shop"]).values()) == own


@pytest.mark.parametrize(("path", "expected"), [("ops/jsonnet-libs", False), ("ops/schema", True)])
def test_submodules_for_monitoring(tmp_path, path, expected):
    assert bool(select_possible({path: ""}, tmp_path, [], is_declared=False)) == expected
