"""`.ci/run` runs the same groups for every commit, and fails if a selected test did not run."""

import importlib
import json
import os
import re
import subprocess
import sys
from types import SimpleNamespace

import pytest
import yaml

from tests.plugins import durations, groups
from tests.plugins.durations import ROOT, File


def load(name):
    """Import a script of `.ci`, which can import the other scripts."""
    with pytest.MonkeyPatch.context() as patch:
        patch.syspath_prepend(ROOT / ".ci")
        return importlib.import_module(name)


steps, outcomes = load("steps"), load("outcomes")


@pytest.fixture
def ci(monkeypatch, tmp_path):
    """Return a function that runs `.ci/run` without its programs, and returns the exit code and the started steps."""
    started = []
    monkeypatch.delenv("CI_DURATIONS", raising=False)
    monkeypatch.setenv("TOOLS", str(tmp_path))
    monkeypatch.setattr(steps, "prepare_environment", lambda: None)
    monkeypatch.setattr(steps, "run", lambda *_, **__: "")
    for name in ("lint", "wheel", "readme", "lowest"):
        monkeypatch.setattr(steps.Run, name, lambda _, name=name: started.append(name))
    monkeypatch.setattr(steps.Run, "pytest_groups", lambda _, name, folder, groups, *options: started.extend(groups))
    return lambda *arguments: (steps.main(list(arguments)), sorted(started))


def test_the_default_run_names_the_groups_that_it_leaves_out(ci, capsys):
    assert ci() == (0, ["core", "lint", "readme", "wheel"])
    summary = capsys.readouterr().out.partition("== summary")[2]
    assert re.findall(r"Left out: (\w+)", summary) == [
        "long",
        "lowest",
        "cluster",
        "kyverno",
        "rollouts",
        "browser",
        "release",
    ]


@pytest.mark.parametrize(
    ("arguments", "code", "started"),
    [
        ("all", 0, steps.GROUPS),
        ("core browser", 0, ["browser", "core"]),
        ("core-2", 0, ["core-2"]),
        ("lint unknown", 2, []),
    ],
)
def test_arguments_select_groups(ci, arguments, code, started):
    assert ci(*arguments.split()) == (code, sorted(started))


@pytest.mark.parametrize(("missing", "code"), [("optimized-python", 0), ("helm", 1)])
def test_only_the_optimized_python_is_optional(ci, monkeypatch, missing, code):
    """The tests start in both cases."""

    def install(name):
        if name == missing:
            raise steps.StepError

    monkeypatch.setattr(steps, "install", install)
    assert ci("core") == (code, ["core"])


def test_a_failed_step_in_the_background_fails_the_run(ci, monkeypatch):
    monkeypatch.setattr(steps.Run, "lint", lambda _: 1 / 0)
    assert ci() == (1, ["core", "readme", "wheel"])


def test_the_workflow_runs_every_group():
    jobs = yaml.safe_load((ROOT / ".github/workflows/ci.yml").read_text())["jobs"]
    names = " ".join(jobs["group"]["strategy"]["matrix"]["groups"]).split()
    assert sorted(["lint", *names]) == sorted({*steps.GROUPS, *steps.CORE_PARTS} - {"core"})
    assert steps.CORE_PARTS == groups.CORE_PARTS
    assert jobs["test"]["needs"] == ["lint", "group"]


def test_ci_and_make_write_the_durations(tmp_path, monkeypatch):
    """The Python of `.ci/run` has no packages. The durations of other files stay."""
    node_id, record = "tests/project/test_ci.py::test_new", tmp_path / "records/core"
    result = {"id": node_id, "outcome": "passed", "seconds": 7, "setup": 0, "never_quick": False}
    record.mkdir(parents=True)
    (record / "collected.json").write_text(json.dumps({"tests": {node_id: ["core"]}}))
    (record / "gw0.jsonl").write_text(json.dumps(result))
    commands = []
    monkeypatch.setenv("CI_DURATIONS", str(tmp_path / "durations.txt"))
    monkeypatch.setattr(steps, "run", lambda *command: commands.append(command) or "")
    monkeypatch.setattr(steps.Run, "core", lambda _: None)
    steps.Run(["core"], tmp_path).run_groups()
    python, *arguments = commands[-1]
    subprocess.run([python, "-S", *arguments], cwd=ROOT, check=True)
    files = durations.parse((tmp_path / "durations.txt").read_text())
    assert durations.find_seconds(files, node_id) == 7
    assert "tests/policies/test_traps.py" in files
    assert f"python -m {arguments[1]} tests/durations.txt" in (ROOT / "Makefile").read_text()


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
    options = ["-p", "tests.conftest", f"--record={record}", "--groups=core,kyverno", "-k", "not deselected"]
    environment = os.environ | {"PYTHONPATH": str(ROOT), "PYTEST_ADDOPTS": "", "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    command = [sys.executable, "-m", "pytest", "-o", "markers=slow\nbrowser", f"--basetemp={tmp_path}/base", *options]
    subprocess.run(command, cwd=tmp_path, env=environment, check=True)
    found = outcomes.check(record, ["core", "kyverno"], ["test_a.py", "test_b.py", "test_c.py"], ["root reads"])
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


def test_temporary_files_are_in_memory_only_if_there_is_room(monkeypatch, tmp_path):
    """The folder is removed afterwards, because it would occupy the memory."""
    for parent, needed in ((tmp_path, 2**60), (tmp_path / "missing", 1)):
        monkeypatch.setattr(steps, "BYTES_IN_MEMORY", needed)
        with steps.folder_in_memory(str(parent)) as folder:
            assert folder is None
    with steps.folder_in_memory(str(tmp_path)) as folder:
        assert [str(path) for path in tmp_path.iterdir()] == [folder]
    assert not list(tmp_path.iterdir())


def test_a_run_without_a_record_is_a_problem(tmp_path):
    assert outcomes.check(tmp_path, ["core"], [], []).problems == ["pytest did not collect any tests."]


def test_workers_start_with_the_files_that_have_long_tests(monkeypatch):
    """The tests of a file stay together, because they share fixtures."""
    seconds = {"short": 1, "long": 30, "medium": 5, "longest": 90}
    monkeypatch.setattr(durations, "parse", lambda _: {name: File({"0": seconds[name]}) for name in seconds})
    monkeypatch.setattr(groups, "label", lambda items, _: [["quick"] for _ in items])
    items = [SimpleNamespace(nodeid=f"{file}::{test}", stash={}) for file in [*seconds, "new"] for test in "ab"]
    groups.pytest_collection_modifyitems(SimpleNamespace(workerinput={}, option=SimpleNamespace(groups=None)), items)
    expected = [f"{file}::{test}" for file in ("longest", "long", "short", "medium", "new") for test in "ab"]
    assert [item.nodeid for item in items] == expected


def test_quick_tests_fill_the_budget():
    """The cheapest tests come first, and shared fixtures count."""
    files = {
        "many": File({f"{number:06}": 0.125 for number in range(100)}),
        "few": File({"short": 0.01, "long": 5, "marked": 0.001}, never_quick={"marked"}),
        "fixture": File({"short": 0.001}, setup=2),
    }
    assert durations.select_quick(files, 1.5) == {("few", "short"), *(("many", f"{n:06}") for n in range(10))}
    assert durations.list_slow_files(files | {"long": File({"test": 100})}) == {"fixture", "long"}


def test_durations_are_read_as_they_were_written():
    files = {"tests/test_a.py": File({"0a0a0a": 0.007, "1b1b1b": 12.0}, {"1b1b1b"}, 0.5)}
    assert durations.parse(durations.render(files)) == files
