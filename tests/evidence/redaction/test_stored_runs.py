"""`auditor store secrets` finds the runs that contain a secret, and never prints it."""

import io
import json
import re
import shutil

from auditor.readers.text import redact, text_cache
from tests.releases.documents import STORED

SECRET = "Tr0ub4dorX9"
WORKFLOW = """on: push
jobs:
  deploy:
    runs-on: ubuntu-24.04
    steps:
      - run: kubectl -n prod set image deployment/app app=ghcr.io/my-org/app:%s
        env: {COLOR: %s}
"""


def audit(auditor, folder, tag, color):
    (folder / "app/.github/workflows").mkdir(parents=True, exist_ok=True)
    (folder / "app/.github/workflows/deploy.yml").write_text(WORKFLOW % (tag, color))
    assert auditor("audit", "app", "--store", "runs", "--no-reuse").code in {0, 1}


def search_with_later_rule(auditor, monkeypatch, store, pattern):
    """Return the outcome of a search by a version that recognizes a further secret."""
    text_cache.shared.clear()
    with monkeypatch.context() as later:
        later.setattr(redact, "find_secrets", lambda text: [match.span() for match in re.finditer(pattern, text)])
        found = auditor("store", "secrets", "--store", store)
    text_cache.shared.clear()
    return found


def test_runs_of_a_version_without_the_rule_are_listed(auditor, tmp_path, monkeypatch):
    for tag in ("v1", SECRET, SECRET):
        audit(auditor, tmp_path, tag, SECRET)
    clean = auditor("store", "secrets", "--store", "runs")
    assert (clean.code, clean.out) == (0, "No run contains a secret that this version recognizes.\n")
    found = search_with_later_rule(auditor, monkeypatch, "runs", SECRET)
    assert found.code == 1
    assert "deploy.yml/deploy: 2 runs, 2 to 3\n" in found.out
    assert SECRET not in found.out + found.err


def test_value_that_no_rule_recognizes_is_found(auditor, tmp_path, monkeypatch):
    audit(auditor, tmp_path, "v1", SECRET)
    audit(auditor, tmp_path, SECRET, "red")

    def search(typed):
        monkeypatch.setattr("sys.stdin", io.StringIO(typed))
        return auditor("store", "secrets", "--store", "runs", "--value", "--format", "json")

    found = search(f"{SECRET}\n")
    assert (found.code, [entry["runs"] for entry in json.loads(found.out)]) == (1, [[2]])
    assert search("Tr0ub4dorY8\n").code == 0
    assert "the value is empty" in search("").err


def test_the_quoted_lines_of_an_earlier_release_are_listed_in_the_order_of_the_file(auditor, monkeypatch):
    shutil.unpack_archive(STORED / "1.3.0/shared-store-project.zip")
    found = search_with_later_rule(auditor, monkeypatch, "store", "runs-on: ubuntu|env: .CONFIG")
    assert re.findall(r"(?m)^\.github/workflows/deploy\.yml:(\d+): 5 runs", found.out) == ["5", "7"]
