"""The comparison of two builds prints what differs, and runs the earlier build only once."""

import json
import sys

import pytest

from tests import compare_builds

BUILD = """#!{python}
import sys
path = next(word.rpartition("=")[2] for word in sys.argv if word.startswith(("--output=", "--format=")))
with open(path, "w") as file:
    file.write({evidence!r} if sys.argv[1] == "collect" else {report!r})
"""
DEPLOY = {"verb": "deploy", "tool": "helm"}


def write_build(path, touches, status):
    """Write a program that collects one job, and evaluates it with one result."""
    evidence = {"job": {"shop#ship": {"touches": touches}}}
    report = {"results": [{"control": "a.b", "aspect": "design", "subject": "shop#ship", "status": status}]}
    path.write_text(BUILD.format(python=sys.executable, evidence=json.dumps(evidence), report=json.dumps(report)))
    path.chmod(0o755)


@pytest.fixture
def compare(tmp_path, capsys):
    (tmp_path / "checkouts/shop/.git").mkdir(parents=True)
    (tmp_path / "checkouts/shop/.github/workflows").mkdir(parents=True)
    (tmp_path / "checkouts/shop/.github/workflows/ship.yml").touch()
    write_build(tmp_path / "earlier", [DEPLOY], "fail")
    write_build(tmp_path / "later", [DEPLOY | {"rule": "named"}], "pass")

    def run(*options):
        paths = [str(tmp_path / name) for name in ("checkouts", "earlier", "later")]
        code = compare_builds.main([*paths, f"--cache={tmp_path / 'cache'}", f"--keep={tmp_path / 'kept'}", *options])
        return code, capsys.readouterr().out.splitlines()

    return run


def test_facts_and_results_that_differ_are_printed(compare):
    assert compare() == (
        1,
        [
            "shop",
            '  job[shop#ship].touches[0].rule: (absent) -> "named"',
            '  result[a.b design shop#ship]: "fail" -> "pass"',
            "1 of 1 checkouts differ.",
        ],
    )


def test_only_the_earlier_build_is_cached(compare, tmp_path):
    assert compare("--fast", "--ignore", "rule") == (0, ["0 of 1 checkouts differ."])
    (tmp_path / "earlier").unlink()
    write_build(tmp_path / "later", [DEPLOY | {"tool": "kubectl"}], "pass")
    assert compare("--fast")[1][1:-1] == ['  job[shop#ship].touches[0].tool: "helm" -> "kubectl"']


def test_a_build_that_fails_is_a_difference(compare, tmp_path):
    (tmp_path / "later").write_text("#!/bin/sh\necho broken >&2")
    code, lines = compare()
    assert (code, lines[1]) == (1, f"  `{tmp_path / 'later'} collect` failed: broken")


def test_an_inserted_item_is_one_difference():
    assert list(compare_builds.find_differences(["a", "b"], ["c", "a", "b"])) == ['[0]: (absent) -> "c"']
