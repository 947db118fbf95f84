"""`auditor store secrets` finds the runs that contain a secret, and never prints it."""

import io
import json

import pytest

from auditor.readers.text import redact, text_cache

SECRET = "Tr0ub4dorX9"
WORKFLOW = """on: push
jobs:
  deploy:
    runs-on: ubuntu-24.04
    steps:
      - run: kubectl -n prod apply -f app.yaml
        env: {%s: %s}
"""


@pytest.fixture
def audit(auditor, tmp_path):
    (tmp_path / "app/.github/workflows").mkdir(parents=True)

    def run(key):
        (tmp_path / "app/.github/workflows/deploy.yml").write_text(WORKFLOW % (key, SECRET))
        assert auditor("audit", "app", "--store", "runs", "--no-reuse").code in {0, 1}

    return run


def test_runs_of_a_version_without_the_rule_are_listed(auditor, audit, monkeypatch):
    audit("DB_PASS")
    clean = auditor("store", "secrets", "--store", "runs")
    assert (clean.code, clean.out) == (0, "No run contains a secret that this version recognizes.\n")
    with monkeypatch.context() as earlier:
        earlier.setattr(redact, "find_secrets", lambda _: [])
        audit("DB_PASS")
        audit("DB_PASS")
    text_cache.shared.clear()
    found = auditor("store", "secrets", "--store", "runs")
    assert (found.code, found.out) == (1, ".github/workflows/deploy.yml:7: 2 runs, 2 to 3\n")
    assert SECRET not in found.err


def test_value_that_no_rule_recognizes_is_found(auditor, audit, monkeypatch):
    audit("DB_PASS")
    audit("COLOR")

    def search(typed):
        monkeypatch.setattr("sys.stdin", io.StringIO(typed))
        return auditor("store", "secrets", "--store", "runs", "--value", "--format", "json")

    found = search(f"{SECRET}\n")
    assert (found.code, [entry["runs"] for entry in json.loads(found.out)]) == (1, [[2]])
    assert search("Tr0ub4dorY8\n").code == 0
    assert "the value is empty" in search("").err


def test_lines_are_listed_in_the_order_of_the_file(auditor, tmp_path, monkeypatch):
    (tmp_path / "app/.github/workflows").mkdir(parents=True)
    workflow = WORKFLOW % ("DB_PASS", SECRET)
    second_job = workflow.partition("jobs:\n")[2].replace("deploy", "again")
    (tmp_path / "app/.github/workflows/deploy.yml").write_text(workflow + second_job)
    with monkeypatch.context() as earlier:
        earlier.setattr(redact, "find_secrets", lambda _: [])
        auditor("audit", "app", "--store", "runs")
    text_cache.shared.clear()
    found = auditor("store", "secrets", "--store", "runs")
    assert found.out == ".github/workflows/deploy.yml:7: run 1\n.github/workflows/deploy.yml:12: run 1\n"
