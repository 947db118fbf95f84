"""The tutorial works as it is written."""

import zipfile
from pathlib import Path

import pytest

from auditor.runs.store import Store
from tests.helpers import tutorial


@pytest.mark.slow
def test_commands_print_the_outputs_on_the_page(tmp_path: Path) -> None:
    """To update the outputs, run `python -m tests.regenerate tutorial`, and check that the text still fits them."""
    page = tutorial.PAGE.read_text(encoding="utf-8")
    assert tutorial.follow(tmp_path) == page
    assert "Added 1 confirmation " in page  # none for the tokens that the team does not use
    for outcome in ("can deploy `shop` alone", "One person can now", "✓ proven       results"):
        assert outcome in page


@pytest.mark.slow
def test_first_stage_gives_an_organization_a_bundle_in_six_runs(tmp_path: Path) -> None:
    """No step uses the owner's token, and the nightly audit reads both repositories."""
    runs = tutorial.follow_as_organization(tmp_path)
    assert runs == [("init", 0), ("changes", 3), ("audit", 1), ("audit.yml", 0), ("export", 0), ("verify", 0)]
    with zipfile.ZipFile(tmp_path / "evidence.zip") as bundle:
        cover = bundle.read("index.html").decode()
    assert "acme/infra" in cover


@pytest.mark.slow
def test_all_stages_work_on_enterprise_server_with_official_nights(tmp_path: Path) -> None:
    runs = tutorial.follow_on_enterprise_server(tmp_path)
    assert [code for name, code in runs if name == "audit.yml"] == [0, 3, 0]  # the App shows new results
    assert [run.provenance.official for run in Store(str(tmp_path / "audit-runs")).runs()] == [True, True, True]


def test_only_fixes_confirmations_and_waivers_settle_results() -> None:
    """The reference compares the other ways."""
    page = tutorial.PAGE.read_text(encoding="utf-8")
    assert [word for word in ("auditor baseline", "allow_unknown", "--allow-unknown", "advise:") if word in page] == []
