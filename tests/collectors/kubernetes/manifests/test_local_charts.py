"""Charts of the repository that a kustomization renders."""

from __future__ import annotations

from pathlib import Path

import pytest

from auditor.collectors.kubernetes import Config, collect
from auditor.evidence.context import CollectContext
from auditor.model import Gap
from auditor.model.configuration import Scope
from tests.collectors.helm.example import write


@pytest.mark.parametrize(("kind", "expected"), [("Deployment", False), ("Application", True)])
def test_dependencies_hide_no_workloads(tmp_path: Path, kind: str, expected: bool) -> None:
    """The collector `helm` evaluates them, unless the chart deploys further content."""
    files = {
        "prod/kustomization.yaml": "helmCharts: [{name: shop}]\n",
        "prod/charts/shop/Chart.yaml": "name: shop\ndependencies:\n  - name: proxy\n",
        "prod/charts/shop/templates/a.yaml": f"kind: {kind}\n",
    }
    context = CollectContext(root=write(tmp_path, files), as_of="2027-01-01T00:00:00Z", scope=Scope())
    kinds = {gap.kind for gap in collect(Config(paths=["prod"]), context) if isinstance(gap, Gap)}
    assert "admission_policy" in kinds
    assert ("workload" in kinds) is expected
