"""`.ci/run` selects its groups by the change, and fails if a selected test did not run."""

from __future__ import annotations

import importlib.util
import os
import subprocess
import sys

import pytest
import yaml

from tests import durations
from tests.durations import ROOT, File


def load(name):
    spec = importlib.util.spec_from_file_location(f"ci_{name}", ROOT / f".ci/{name}.py")
    module = sys.modules[spec.name] = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


selection, outcomes = load("selection"), load("outcomes")


def select(*paths):
    return selection.select({group: list(paths) for group in selection.PATHS})


@pytest.mark.parametrize(
    ("path", "selected"),
    [
        ("README.md", set()),
        ("auditor/analysis/rollouts/argo.py", {"rollouts"}),
        ("auditor/collectors/kubernetes/kyverno/policies.py", {"kyverno", "cluster"}),
        ("auditor/reports/html/page.html.j2", {"browser"}),
        ("pyproject.toml", {"lowest", "expensive"}),
        (".ci/tools", set(selection.PATHS)),
    ],
)
def test_a_changed_path_selects_its_groups(path, selected):
    """The other groups are named as left out."""
    groups, lines = select(path)
    assert {group for group in groups if ":" not in group} == {*selection.ALWAYS, *selected}
    left_out = {line.split()[2].rstrip(",") for line in lines if line.startswith("Left out")}
    assert left_out == selection.PATHS.keys() - selected


def test_expensive_tests_of_a_changed_area_are_selected():
    groups, _ = select("auditor/runs/history/news.py", "tests/policies/test_sample.py")
    assert {"expensive:history", "expensive:sample"} <= set(groups)
    assert "expensive:github" not in groups
    assert "expensive:comparison" in select("auditor/compare/facts.py")[0]


@pytest.fixture
def git(tmp_path, monkeypatch):
    """Run Git in a repository whose three commits add the files a, b and c."""

    def git(*arguments):
        user = ["-c", "user.name=a", "-c", "user.email=a@example.com", "-c", "commit.gpgsign=false"]
        done = subprocess.run(["git", *user, *arguments], cwd=tmp_path, check=True, capture_output=True, text=True)
        return done.stdout.strip()

    monkeypatch.delenv("CI_BASE", raising=False)
    git("init", "-b", "main")
    for name in "abc":
        (tmp_path / name).write_text(name)
        git("add", name)
        git("commit", "-m", name)
    return git


def test_the_change_consists_of_all_commits_since_the_base(git, tmp_path, monkeypatch):
    """Without a base before HEAD, the change is unknown and all groups run."""
    assert selection.find_changes(tmp_path) == {}
    git("update-ref", "refs/remotes/origin/main", "HEAD")
    assert selection.find_changes(tmp_path) == {}
    assert selection.select({})[0] == list(selection.GROUPS)
    git("update-ref", "refs/remotes/origin/main", "HEAD~2")
    git("mv", "a", "d")
    git("commit", "-m", "rename")
    assert selection.find_changes(tmp_path) == {group: ["a", "b", "c", "d"] for group in selection.PATHS}
    monkeypatch.setenv("CI_BASE", "HEAD~1")
    assert selection.find_changes(tmp_path)["browser"] == ["a", "d"]
    monkeypatch.setenv("CI_BASE", "no-such-commit")
    assert selection.find_changes(tmp_path) == {}


def test_a_new_clone_compares_each_group_with_its_last_pass(git, tmp_path):
    """A group runs if it has no recorded commit, or if this commit is not in the history."""
    (tmp_path / "tests").mkdir()
    unrelated = git("commit-tree", "HEAD^{tree}", "-m", "unrelated")
    commits = {"browser": git("rev-parse", "HEAD~2"), "lowest": git("rev-parse", "HEAD"), "cluster": unrelated}
    for group, commit in (commits | {"kyverno": "0" * 40}).items():
        selection.record_passed(tmp_path, [group], commit)
    changes = selection.find_changes(tmp_path)
    assert changes == {"browser": ["b", "c"], "lowest": []}
    assert set(selection.GROUPS) - set(selection.select(changes)[0]) == {"browser", "lowest"}


def test_the_workflow_runs_every_group():
    jobs = yaml.safe_load((ROOT / ".github/workflows/ci.yml").read_text())["jobs"]
    groups = " ".join(jobs["group"]["strategy"]["matrix"]["groups"]).split()
    assert sorted(["lint", *groups]) == sorted(selection.GROUPS)
    assert jobs["test"]["needs"] == ["lint", "group"]


EXAMPLE = """
import os, time, pytest

@pytest.fixture(scope="module")
def shared(): time.sleep(0.2)
@pytest.fixture
def broken():
    yield
    raise OSError

def test_passes(shared): pass
def test_fails(): assert False
def test_teardown_fails(broken): pass
def test_skipped(): pytest.skip("no program")
def test_allowed(): pytest.skip("root reads everything")
def test_deselected(): pass
@pytest.mark.browser
def test_of_another_group(): pass
def test_crashes(): os._exit(0)
"""


def test_each_selected_test_that_did_not_pass_is_a_problem(tmp_path):
    """This includes a test that ends pytest with exit code 0, a skipped file, a missing file and an empty group."""
    (tmp_path / "test_a.py").write_text(EXAMPLE)
    (tmp_path / "test_b.py").write_text("import pytest\npytest.skip('no module', allow_module_level=True)")
    record = tmp_path / "record"
    options = ["-p", "tests.conftest", f"--record={record}", "--groups=cheap,kyverno", "-k", "not deselected"]
    environment = os.environ | {"PYTHONPATH": str(ROOT), "PYTEST_ADDOPTS": "", "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    command = [sys.executable, "-m", "pytest", "-o", "markers=slow\nbrowser", f"--basetemp={tmp_path}/base", *options]
    subprocess.run(command, cwd=tmp_path, env=environment, check=True)
    found = outcomes.check(record, ["cheap", "kyverno"], ["test_a.py", "test_b.py", "test_c.py"], ["root reads"])
    assert found.passed == {"test_a.py::test_passes"}
    assert list(found.skipped) == ["test_a.py::test_allowed"]
    assert found.problems == [
        "test_b.py did not run. Skipped: no module",
        "test_a.py::test_fails failed.",
        "test_a.py::test_teardown_fails failed.",
        "test_a.py::test_skipped did not run. Skipped: no program",
        "test_a.py::test_deselected did not run.",
        "test_a.py::test_crashes did not run.",
        "The group kyverno has no tests.",
        "No test was collected from test_c.py.",
    ]
    recorded = durations.update({}, [record])["test_a.py"]
    assert list(recorded.tests) == [durations.hash_name("test_a.py::test_passes")]
    assert recorded.setup >= 0.2 or recorded.never_quick


def test_a_run_without_a_record_is_a_problem(tmp_path):
    assert outcomes.check(tmp_path, ["cheap"], [], []).problems == ["pytest did not collect any tests."]


def test_quick_tests_fill_the_budget():
    """A file with many cheap tests leaves time for other files, and shared fixtures count."""
    files = {
        "many": File({f"{number:06}": 0.125 for number in range(100)}),
        "few": File({"short": 0.25, "long": 5, "marked": 0.001}, never_quick={"marked"}),
        "fixture": File({"short": 0.001}, setup=2),
    }
    assert durations.select_quick(files, 1.5) == {("few", "short"), *(("many", f"{n:06}") for n in range(10))}


def test_the_slowest_tests_are_expensive():
    files = {"a": File({"short": 1, "medium": 2, "long": 3, "longest": 60})}
    assert durations.select_expensive(files, 4) == {("a", "long"), ("a", "longest")}
    assert durations.select_expensive(files, 100) == {("a", "longest")}


def test_durations_are_read_as_they_were_written():
    files = {"tests/test_a.py": File({"0a0a0a": 0.007, "1b1b1b": 12.0}, {"1b1b1b"}, 0.5)}
    assert durations.parse(durations.render(files)) == files
