"""A pytest plugin that assigns each test to one group of `.ci/run`, and marks the tests that are not quick as `slow`."""

import functools
import math
import zlib
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path

import pytest

from tests.plugins import durations, short

LABELS = pytest.StashKey[list[str]]()
"""The group of a test, and the other names by which `--groups` selects it."""
NEVER_QUICK = pytest.StashKey[bool]()
CORE_PARTS = ("core-1", "core-2", "core-3")
LONGEST_IN_CORE = 1.5
"""Seconds from which a test is in the group `long`. These tests are 1% of all, and take over a third of the time."""
ALWAYS_IN_CORE = ("tests/safety/", "tests/releases/")
"""The tests of credentials, stores and stored data, which run for each commit however long they take."""
FORMATS = ("tests/model/test_formats.py", "tests/project/test_generated.py", "tests/schemas/test_schemas.py")


def find_program_group(item: pytest.Item) -> str | None:
    """Return the group of a test that needs a program that is slow to install or to start."""
    if item.get_closest_marker("browser") or "page_inputs" in item.fixturenames:
        return "browser"
    if item.get_closest_marker("kyverno"):
        return "kyverno"
    if item.nodeid.startswith("tests/analysis/rollouts/test_lint.py"):
        return "rollouts"
    if item.nodeid.startswith("tests/controllers/"):
        return "release"
    return "cluster" if item.nodeid.startswith("tests/cluster/") else None


def select_misconfigurations(items: Iterable[pytest.Item], files: Mapping[str, durations.File]) -> set[str]:
    """Return the ID of the cheapest test for each control that a misconfiguration fails.

    Tests that need Helm come last, because they are skipped without it.
    """
    candidates: dict[str, list[tuple[bool, float, str]]] = {}
    for item in items:
        if mark := item.get_closest_marker("misconfiguration"):
            needs_helm = item.get_closest_marker("helm") is not None
            seconds = durations.find_seconds(files, item.nodeid, math.inf)
            for control in mark.kwargs["fails"]:
                candidates.setdefault(control, []).append((needs_helm, seconds, item.nodeid))
    return {min(tests)[-1] for tests in candidates.values()}


def label(items: Sequence[pytest.Item], files: Mapping[str, durations.File]) -> Iterator[list[str]]:
    """Yield the labels of each test. They depend only on the recorded durations and on the file of the test."""
    quick = durations.select_quick(files)
    slow_files = durations.list_slow_files(files)
    misconfigurations = select_misconfigurations(items, files)
    parts = durations.divide(files, CORE_PARTS)
    new_tests: Counter[str] = Counter()
    for item in items:
        path, name = item.nodeid.partition("::")[0], durations.hash_name(item.nodeid)
        file = files.get(path) or durations.File()
        labels = ["formats"] if path in FORMATS else []
        group = find_program_group(item)
        item.stash[NEVER_QUICK] = bool(group or item.get_closest_marker("slow"))
        if not item.stash[NEVER_QUICK] and path not in slow_files:
            is_new = name not in file.tests
            new_tests[path] += is_new
            is_new_and_quick = is_new and new_tests[path] <= durations.count_new_quick_tests(file)
            if (path, name) in quick or item.nodeid in misconfigurations or is_new_and_quick:
                labels.append("quick")
        is_long = file.tests.get(name, 0) >= LONGEST_IN_CORE and not path.startswith(ALWAYS_IN_CORE)
        if not group and not is_long:
            labels.append(parts.get(path) or CORE_PARTS[zlib.crc32(path.encode()) % len(CORE_PARTS)])
        if "quick" not in labels and (reason := short.find_reason(item, group, files)):
            item.stash[short.REASON] = reason
        else:
            labels.append("short")
        yield [group or ("long" if is_long else "core"), *labels]


@functools.cache
def _list_slow_paths() -> set[Path]:
    return {
        durations.ROOT / path for path in durations.list_slow_files(durations.parse(durations.RECORDED.read_text()))
    }


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    """Skip the files without quick tests in a quick run, because collecting them takes longer than the run."""
    return (config.option.markexpr == "not slow" and collection_path in _list_slow_paths()) or None


@pytest.hookimpl(tryfirst=True)  # before `-m` selects
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    for item, labels in zip(items, label(items, durations.parse(durations.RECORDED.read_text())), strict=True):
        item.stash[LABELS] = labels
        if "quick" not in labels:
            item.add_marker("slow")
    if config.option.groups:
        wanted = set(config.option.groups.split(","))
        config.hook.pytest_deselected(items=[item for item in items if wanted.isdisjoint(item.stash[LABELS])])
        items[:] = [item for item in items if not wanted.isdisjoint(item.stash[LABELS])]
    if hasattr(config, "workerinput"):  # at the end, a long test would leave the other workers idle
        longest = durations.find_long_files(durations.parse(durations.RECORDED.read_text()))
        items.sort(key=lambda item: -longest.get(item.nodeid.partition("::")[0], 0))
