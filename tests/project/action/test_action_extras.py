"""Test which extras the GitHub Action selects for a repository."""

import runpy
import shutil
from pathlib import Path

import pytest

from auditor import installation
from tests.helpers.repositories import git

SCRIPT = runpy.run_path(str(Path(__file__).parents[3] / ".ci/action/install.py"))
CLUSTER = {"auditor.yaml": "sources: {kubernetes: {context: prod}}"}
CHART = {"deploy/a b/Chart.yaml": "name: shop"}
STORE = {"auditor.yml": "store: {place: 's3://runs', timestamp_url: 'https://tsa.example.com'}"}


def commit(folder, files):
    """Replace all files, and commit them."""
    git(folder, "rm", "-rq", "--ignore-unmatch", ".")
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    git(folder, "add", "-A")
    git(folder, "commit", "-q", "--allow-empty", "-m", git(folder, "branch", "--show-current"))


@pytest.fixture
def select(tmp_path, monkeypatch):
    """Return the extras for a pull request to `trunk`, on a runner without `helm`."""

    def run(base, head, target=None, **variables):
        git(tmp_path, "init", "-q", "-b", "trunk")
        commit(tmp_path, base)
        git(tmp_path, "branch", "change")
        commit(tmp_path, base if target is None else target)
        git(tmp_path, "switch", "-q", "change")
        commit(tmp_path, head)
        for name, value in (
            {"CHECKED": str(tmp_path), "COMMAND": "check", "GITHUB_BASE_REF": "trunk"} | variables
        ).items():
            monkeypatch.setenv(name, value)
        return SCRIPT["select_extras"]()

    monkeypatch.setattr(shutil, "which", lambda _: None)
    return run


@pytest.mark.parametrize(
    ("sides", "variables", "extras"),
    [
        (({}, {"auditor.yaml": "# context: prod"}), {}, []),
        (({}, CHART), {}, ["helm"]),
        ((CHART, {}, {}), {}, ["helm"]),
        ((CLUSTER, {}), {}, ["kubernetes"]),
        (({}, {}, CLUSTER), {}, ["kubernetes"]),
        (({}, {}), {"GITHUB_BASE_REF": "not-fetched"}, ["helm", "kubernetes"]),
        (({}, {}), {"GITHUB_BASE_REF": "", "QUEUE_BASE": "refs/heads/not-fetched"}, ["helm", "kubernetes"]),
        (({}, STORE), {}, []),
        (({}, STORE), {"COMMAND": "audit"}, ["store"]),
        (({}, {}), {"COMMAND": "audit", "AUDITOR_STORE": "gs://runs"}, ["store"]),
        (({}, {"auditor.yaml": "sources: {github: {files: true}}"}), {"COMMAND": "audit"}, ["helm"]),
        (({}, {}), {"EXTRAS": "store, keyless"}, ["keyless", "store"]),
        (({}, {}), {"EXTRAS": "all"}, list(installation.EXTRAS)),
    ],
)
def test_each_side_of_a_change_gets_its_extras(select, sides, variables, extras):
    """The sides are the merge base, the change and the target branch."""
    assert select(*sides, **variables) == extras


def test_the_helm_program_replaces_the_extra(select, monkeypatch):
    monkeypatch.setattr(shutil, "which", lambda name: f"/usr/bin/{name}")
    assert select(CHART, CHART) == []


def test_the_input_accepts_only_extras(select):
    with pytest.raises(SystemExit, match="2"):
        select({}, {}, EXTRAS="--index=x")
