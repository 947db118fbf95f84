"""Fixtures for `auditor check` with the evidence of an earlier audit."""

import functools
import re
import shutil

import pytest

from auditor import evidence
from auditor.cli import run
from tests import auditing
from tests.compare.check.clones import PAY, commit
from tests.helpers.repositories import git

DEMO = PAY.parents[1]
DOCUMENT = "evidence.json"


@functools.cache
def demo():
    return auditing.demo()


@pytest.fixture
def pay(tmp_path, monkeypatch):
    """Clone a repository with the settings of the example organization, and add the evidence of its last audit."""
    folder = tmp_path / "pay"
    shutil.copytree(PAY, folder)
    shutil.copytree(DEMO / "keys", folder / "keys")
    shutil.copytree(DEMO / "rendered", folder / "rendered")
    declared = (DEMO / "auditor.yaml").read_text().partition("waivers:")[0]
    for old, new in {
        "  github_actions: {path: my-org/*/.github/workflows}\n": "",
        "path: my-org/*/": "path: ",
        "path: my-org/*}": "path: .}",
        "my-org/pay/charts": "charts",
        "[my-org/*/infra]": "[infra]",
    }.items():
        assert old in declared
        declared = declared.replace(old, new)
    declared = re.sub(r"  kubernetes: .*\n", "", declared)
    declared = declared.partition("      - path: my-org/shop")[0] + declared.partition("rendered/orders.yaml\n")[2]
    (folder / "auditor.yaml").write_text(declared)
    git(folder, "init", "-q", "-b", "main")
    git(folder, "remote", "add", "origin", "https://github.example.com/my-org/pay.git")
    commit(folder, "begin")
    git(folder, "switch", "-q", "-c", "work")
    (tmp_path / DOCUMENT).write_bytes(evidence.encode(demo()))
    monkeypatch.chdir(folder)
    monkeypatch.delenv("GITHUB_BASE_REF", raising=False)
    return folder


def check(capfd, *arguments, as_of="2026-11-25T08:00:00Z"):
    code = run(["check", "--evidence", f"../{DOCUMENT}", "--as-of", as_of, *arguments])
    return code, " ".join(capfd.readouterr().out.split())
