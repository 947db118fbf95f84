"""What the repository offers to other tools: a hook for pre-commit, and an image."""

import tomllib
from fnmatch import fnmatch

import yaml

from auditor.cli import run
from tests.auditing import ROOT
from tests.compare.check.clones import pay, weaken  # noqa: F401


def test_the_hook_stops_a_commit_that_weakens_the_flow(pay, capfd):  # noqa: F811
    """Its command is one that there is, and fails for what the change breaks."""
    hook = yaml.safe_load((ROOT / ".pre-commit-hooks.yaml").read_text())[0]
    program, *arguments = hook["entry"].split()
    assert program == "auditor"
    assert run(arguments) == 0
    weaken(pay)
    assert run(arguments) == 1


def test_the_image_gets_all_that_the_package_is_made_of():
    """What .dockerignore keeps from the builder is not needed."""
    project = tomllib.loads((ROOT / "pyproject.toml").read_text())
    wheel = project["tool"]["hatch"]["build"]["targets"]["wheel"]
    needed = [*wheel["packages"], *wheel["force-include"], project["project"]["readme"]]
    needed += [*project["project"]["license-files"], "pyproject.toml", "uv.lock", "hatch_build.py"]
    given = [line[1:] for line in (ROOT / ".dockerignore").read_text().splitlines() if line.startswith("!")]
    assert [name for name in needed if not any(fnmatch(name, pattern) for pattern in given)] == []
