"""Repositories in which no path indicates a migration."""

import pytest

from tests import auditing


@pytest.mark.parametrize("cause", ["link", "declaration", "deep folder", ""])
def test_possible_migrations_are_a_gap_and_the_policy_is_always_read(tmp_path, cause):
    options = "{migrations: [{path: steps}]}" if cause == "declaration" else "{path: .}"
    (tmp_path / "auditor.yaml").write_text(f"sources: {{repository: {options}}}")
    (tmp_path / "README.md").write_text("All database migrations are forward-only.\n")
    (tmp_path / ("a/" * (50 if cause == "deep folder" else 1))).mkdir(parents=True)
    if cause == "link":
        (tmp_path / "MIGRATIONS").symlink_to("a")
    evidence = auditing.collect(tmp_path)
    assert any(gap.kind == "migration" for gap in evidence.gaps) == bool(cause)
    assert [fact.says for fact in evidence.migration_contract.values()] == [["forward-only"]]
