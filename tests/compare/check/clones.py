"""Clones of an example repository, changes to them, and `auditor check`."""

import shutil
from pathlib import Path

import pytest

from auditor.cli import run
from tests.helpers.repositories import git

PAY = Path(__file__).parents[3] / "fixtures/demo/my-org/pay"
GATE = ".gocdnext/prod.yaml"
HARMLESS = "This change makes nothing worse, compared with "
ASSUME_REVIEW = ("--allow-unknown", "duties.code_owner_review_required")
"""Lets a code owner excuse an edit in a check that reads no rules of GitHub."""


@pytest.fixture
def pay(tmp_path, monkeypatch):
    """Create a compliant repository with the branch `work`, and change to its folder."""
    folder = tmp_path / "pay"
    shutil.copytree(PAY, folder)
    git(folder, "init", "-q", "-b", "main")
    git(folder, "remote", "add", "origin", "https://github.com/my-org/pay.git")
    commit(folder, "begin")
    git(folder, "switch", "-q", "-c", "work")
    monkeypatch.chdir(folder)
    monkeypatch.delenv("GITHUB_BASE_REF", raising=False)
    return folder


def init_for_files():
    """Run `auditor init`, and remove the source that would read github.com. Add `fail_on` for tests to edit."""
    assert run(["init"]) == 0
    path = Path("auditor.yaml")
    text = path.read_text().replace("  github: {repositories: [my-org/pay]}\n", "")
    path.write_text(text.replace("\nsources:\n", "\nfail_on: high\nsources:\n"))
    assert "\n  github:" not in path.read_text()


def commit(folder, message):
    git(folder, "add", "-A")
    git(folder, "commit", "-q", "--allow-empty", "-m", message)


def edit(path, old, new):
    text = path.read_text()
    assert old in text
    path.write_text(text.replace(old, new))


def weaken(folder):
    edit(folder / GATE, "required: 3", "required: 1")


def check(capfd, *arguments):
    code = run(["check", "--offline", *arguments])
    return code, capfd.readouterr()
