"""The real programs that tests run against: found, or the test is skipped, or it fails where they are required."""

import os
import shutil
from pathlib import Path
from typing import NoReturn

import pytest

from auditor.collectors.helm import render

# The page may fetch nothing: a report must stand alone.


def tools() -> Path:
    """The directory where `.ci/tools` puts programs."""
    cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")
    return Path(os.environ.get("TOOLS") or cache / "auditor-tools")


def search_path() -> str:
    """Return PATH with the folder of `.ci/tools` first, and the folder of Debian's PostgreSQL last."""
    postgres = sorted(Path("/usr/lib/postgresql").glob("*/bin"))[-1:]
    return os.pathsep.join([str(tools()), os.environ.get("PATH", os.defpath), *map(str, postgres)])


def tool(name: str) -> Path:
    """The program's path; the pinned one of `.ci/tools` before what the machine has.

    Without it the test is skipped, or fails if AUDITOR_REQUIRE_TOOLS=1.
    """
    found = shutil.which(name, path=search_path())
    if not found:
        lacking(f"{name} is neither in {tools()} nor on PATH: run .ci/tools")
    return Path(found)


def folder(name: str) -> Path:
    """A folder of files that `.ci/tools` lays beside the programs. Without it a test is skipped, or fails, as without
    a program."""
    if not (tools() / name).is_dir():
        lacking(f"{name} is not in {tools()}: run .ci/tools {name}")
    return tools() / name


def lacking(reason: str) -> NoReturn:
    """Skip the test, or fail if AUDITOR_REQUIRE_TOOLS=1."""
    if os.environ.get("AUDITOR_REQUIRE_TOOLS") == "1":
        pytest.fail(reason, pytrace=False)
    pytest.skip(reason)


def needs_helm() -> None:
    """Without the SDK and without a `helm` the test is skipped, or fails if AUDITOR_REQUIRE_TOOLS=1."""
    if render.find_sdk() is None:
        tool("helm")
