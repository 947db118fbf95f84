"""An `auditor.yaml` that declares neither sources nor production keeps the inferred scope."""

from __future__ import annotations

import pytest

from tests import auditing
from tests.test_production_jobs import job, step, write


@pytest.mark.parametrize(
    ("text", "namespaces"),
    [
        ("waivers: []", ["shop-prod"]),
        ("scope: {hotfix_labels: [urgent]}", ["shop-prod"]),
        ("scope: {production: {environments: [live]}}", ["prod", "production"]),
        ("sources: {github_actions: {path: .github/workflows}}", ["prod", "production"]),
    ],
)
def test_scope_is_inferred_unless_the_file_declares_it_or_its_sources(tmp_path, text, namespaces):
    write(tmp_path, {"ship": job(step("kubectl -n shop-prod apply -f k8s", "KUBECONFIG"))})
    (tmp_path / "auditor.yaml").write_text(text)
    assert auditing.collect(tmp_path).scope.production.namespaces == namespaces
