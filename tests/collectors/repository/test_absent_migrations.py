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


def test_documents_of_tests_and_dependencies_are_no_policy(tmp_path):
    own = ["a/docs/tests/README.md", "a/vendor/README.md", "latest/README.md"]
    for name in (*own, "go.mod", "tests/README.md", "a/testdata/migrations.md", "vendor/a/README.md"):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text("All database migrations are forward-only.\n")
    (tmp_path / "auditor.yaml").write_text("sources: {repository: {path: .}}")
    evidence = auditing.collect(tmp_path)
    assert [evidence.sources[fact.at.source].uri for fact in evidence.migration_contract.values()] == own
