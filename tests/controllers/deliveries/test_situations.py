"""Audit the real Argo CD and Flux in each situation."""

import pytest

from tests.cli.clusters.running_clusters import report_of
from tests.cli.conftest import auditor  # noqa: F401 (fixture)
from tests.controllers.deliveries.expected import EXPECTED, check_results
from tests.controllers.deliveries.situations import SITUATIONS, bring_about

# ruff: noqa: F811


@pytest.mark.parametrize("name", SITUATIONS)
def test_a_situation_gives_its_results(auditor, company, monkeypatch, tmp_path, name):
    recording = bring_about(company, name)
    monkeypatch.setenv("KUBECONFIG", str(company.write_kubeconfig()))
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    monkeypatch.chdir(recording.check_out(tmp_path))
    check_results(report_of(auditor, *recording.options), EXPECTED[name])
