"""The quick tests, the short tests and the parts of `core` are as docs/contributing/tests.md describes them."""

import json
import os
import subprocess
import sys
from types import SimpleNamespace

import msgspec
import pytest

from tests.plugins import durations, groups, short
from tests.plugins.durations import ROOT, File

TRAP_TEST = "tests/policies/test_traps.py::test_a_trap_turns_exactly_what_it_names"


def create_item(node_id, *marks):
    by_name = {mark.name: mark for mark in marks}
    return SimpleNamespace(nodeid=node_id, get_closest_marker=by_name.get, fixturenames=[], stash={})


def run_pytest(*arguments, cwd=ROOT):
    command = [sys.executable, "-m", "pytest", "-p", "no:cacheprovider", *arguments]
    environment = os.environ | {"PYTHONPATH": str(ROOT), "PYTEST_ADDOPTS": ""}
    return subprocess.run(command, cwd=cwd, env=environment, check=True, stdout=subprocess.PIPE, text=True).stdout


@pytest.mark.slow
def test_the_quick_tests_have_a_misconfiguration_for_each_control_that_has_one(tmp_path):
    """The short tests have one for each combination of a base and failed controls."""
    output = run_pytest("--collect-only", "--verbosity=-1", "-m", "not slow", f"--record={tmp_path}", TRAP_TEST)
    traps = {
        f"{TRAP_TEST}[{path.parts[-3]}/{path.parts[-2]}]": msgspec.yaml.decode(path.read_bytes())
        for path in ROOT.glob("fixtures/traps/*/*/trap.yaml")
    }
    quick = {control for test in output.splitlines() if test in traps for control in traps[test]["fails"]}
    assert quick
    assert quick == {control for trap in traps.values() for control in trap["fails"]}
    labels = json.loads((tmp_path / "collected.json").read_text())["tests"]
    combinations = {test: (trap["base"], *sorted(trap["fails"])) for test, trap in traps.items()}
    assert {combinations[test] for test in traps if "short" in labels[test]} == set(combinations.values())


def test_the_cheapest_misconfiguration_is_selected():
    """A test that has no duration or needs Helm is selected only if the control has no other."""
    fails = {"long": "a", "cheap": "a", "new": "a", "chart": "a", "only-new": "b", "only-chart": "c"}
    seconds = {"long": 3, "cheap": 2, "chart": 1, "only-chart": 9}
    files = {"f": File({durations.hash_name(f"f::{name}"): value for name, value in seconds.items()})}
    items = []
    for name, control in fails.items():
        helm = [pytest.mark.helm] if "chart" in name else []
        items.append(create_item(f"f::{name}", pytest.mark.misconfiguration(fails=[control]), *helm))
    assert groups.select_misconfigurations(items, files) == {"f::cheap", "f::only-new", "f::only-chart"}


def test_the_three_parts_together_are_exactly_core():
    """Each test of `core` is in one part, also if its file has no recorded durations."""
    paths = [*(path.relative_to(ROOT) for path in ROOT.glob("tests/**/test_*.py")), "tests/test_new.py"]
    variants = [[], [pytest.mark.slow], [pytest.mark.browser], [pytest.mark.kyverno]]
    items = [create_item(f"{path}::test", *marks) for path in paths for marks in variants]
    labels = list(groups.label(items, durations.parse(durations.RECORDED.read_text())))
    core, *parts = ([n for n, each in enumerate(labels) if name in each] for name in ("core", *groups.CORE_PARTS))
    assert 0 < len(core) < len(items)
    assert all(parts)
    assert sorted(number for part in parts for number in part) == core


@pytest.mark.parametrize(
    ("path", "seconds", "group"),
    [("tests/test_a.py", 1.4, "core"), ("tests/test_a.py", 1.5, "long"), ("tests/safety/test_a.py", 9, "core")],
)
def test_a_long_test_is_left_out_of_core_unless_it_is_about_safety(path, seconds, group):
    files = {path: File({durations.hash_name(f"{path}::test"): seconds})}
    [labels] = groups.label([create_item(f"{path}::test")], files)
    assert (labels[0], any(part in labels for part in groups.CORE_PARTS)) == (group, group == "core")


def test_parts_have_a_similar_duration():
    files = {"a": File({"0": 1}), "b": File({"0": 1, "1": 1}), "c": File({"0": 1}, setup=2)}
    assert durations.divide(files, ["x", "y"]) == {"a": "y", "b": "y", "c": "x"}


@pytest.mark.parametrize(
    ("path", "seconds", "marks", "is_short"),
    [
        ("tests/test_a.py", 0.9, [pytest.mark.slow], True),
        ("tests/test_a.py", 1, [pytest.mark.slow], False),
        ("tests/test_a.py", None, [pytest.mark.slow], True),
        ("tests/test_a.py", 0.1, [pytest.mark.browser], False),
        ("tests/test_a.py", 0.1, [pytest.mark.slow, pytest.mark.opa], False),
        ("tests/test_a.py", 500, [pytest.mark.misconfiguration(fails=[], is_compared=True)], True),
        ("tests/test_a.py", 0.1, [pytest.mark.slow, pytest.mark.misconfiguration(fails=[], is_compared=False)], False),
        ("tests/journeys/test_ecs.py", 500, [pytest.mark.slow], True),
        ("tests/policies/test_laws.py", 0.1, [pytest.mark.slow], False),
        ("tests/policies/test_laws.py", 0.1, [], True),  # a quick test
    ],
)
def test_a_test_is_short_or_has_a_reason(path, seconds, marks, is_short):
    item = create_item(f"{path}::test", *marks)
    [labels] = groups.label([item], {path: File({durations.hash_name(item.nodeid): seconds})} if seconds else {})
    assert ("short" in labels) == is_short
    assert (short.REASON not in item.stash) == is_short


def test_the_tests_that_the_short_run_names_exist():
    assert list((ROOT / short.JOURNEYS).glob("test_*.py"))
    for prefix in (prefix for prefixes in short.LEFT_OUT.values() for prefix in prefixes):
        path, _, function = prefix.partition("::")
        assert f"def {function}" in (ROOT / path).read_text(encoding="utf-8"), prefix


@pytest.mark.slow
@pytest.mark.parametrize("workers", ["0", "2"])
def test_the_short_run_prints_what_it_leaves_out(tmp_path, workers):
    (tmp_path / "test_a.py").write_text("import pytest\ndef test_a(): pass\n@pytest.mark.browser\ndef test_b(): 1 / 0")
    options = ["-p", "tests.conftest", "-o", "markers=slow\nbrowser", f"--basetemp={tmp_path}/base"]
    output = run_pytest(*options, "--groups=short", "-n", workers, cwd=tmp_path)
    assert "Left out: the group `browser` (1)\n" in output
    assert "1 passed" in output
