"""A run store outlasts a change of the letter case of `organization`."""

from auditor.cli import run
from auditor.runs.store import Store
from tests.helpers.service_entries import checkout
from tests.helpers.workflows import job, step, write


def test_the_store_accepts_both_spellings(tmp_path, monkeypatch):
    root, store = checkout(tmp_path / "shop"), str(tmp_path / "store")
    write(root, {"ship": job(step("flyctl deploy", "FLY_API_TOKEN"), environment="production")})
    monkeypatch.chdir(root)
    for organization in ("my-org", "MY-ORG"):
        (root / "auditor.yaml").write_text(f"organization: {organization}\n")
        assert run(["audit", "--offline", "--store", store]) != 2

    assert [each.organization for each in Store(store).runs()] == ["my-org", "my-org"]
    assert run(["store", "verify", "--store", store]) == 0
    assert run(["export", "--store", store, "-o", str(tmp_path / "bundle.zip")]) == 0
    assert run(["verify", str(tmp_path / "bundle.zip")]) == 3  # unsigned
