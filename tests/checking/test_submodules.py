"""A check evaluates an updated submodule, or reports that it cannot."""

import shutil

import pytest

from tests.checking.test_check import check, commit, edit, git
from tests.checking.test_shared_work import create_clone
from tests.checking.test_unchanged_manifests import FILES, UNPIN

UNREAD = "Cannot evaluate k8s/sub (submodule)."


@pytest.fixture
def folder(tmp_path, monkeypatch):
    """Create a repository whose submodule has a new commit with a mutable tag."""
    inner = create_clone(tmp_path / "sub", monkeypatch, {"api.yaml": FILES["k8s/shop/api.yaml"]})
    outer = create_clone(tmp_path / "app", monkeypatch, {key: FILES[key] for key in ("auditor.yaml", "k8s/plain.yaml")})
    git(outer, "clone", "-q", str(inner), "k8s/sub")
    (outer / ".gitmodules").write_text('[submodule "sub"]\npath = k8s/sub\nurl = ../sub\n')
    commit(outer, "add a submodule")
    edit(outer / "k8s/sub/api.yaml", *UNPIN)
    commit(outer / "k8s/sub", "use a tag")
    return outer


def test_a_regression_in_an_updated_submodule_fails(folder, capfd):
    code, output = check(capfd, "--base", "HEAD")
    assert code == 1
    assert "k8s/sub/api.yaml:11" in output.out
    assert "(submodule)" not in output.out
    commit(folder, "update")
    assert check(capfd, "--base", "HEAD~1", "--head", "HEAD")[0] == 1
    assert check(capfd, "--base", "HEAD")[1].out.startswith("No differences.")


@pytest.mark.parametrize("is_shallow", [False, True])
def test_an_updated_submodule_without_both_commits_is_reported(folder, tmp_path, capfd, is_shallow):
    commit(folder, "update")
    shutil.move(folder / "k8s/sub", tmp_path / "moved")
    (folder / "k8s/sub").mkdir()
    if is_shallow:
        git(folder, "clone", "-q", "--depth=1", f"file://{tmp_path}/moved", "k8s/sub")
    assert check(capfd, "--base", "HEAD~1")[1].out.startswith(UNREAD)
    assert check(capfd, "--base", "HEAD")[1].out.startswith("No differences.")


def test_an_added_submodule_is_reported(folder, capfd):
    assert check(capfd, "--base", "HEAD~1")[1].out.startswith(UNREAD)
