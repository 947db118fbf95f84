"""Select the quick tests and divide the test files into parts, by the durations in `tests/durations.txt`.

`python -m tests.plugins.durations OUTPUT RECORD...` writes that file from runs of `pytest --record=RECORD`.
"""

import json
import math
import statistics
import sys
import zlib
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
RECORDED = ROOT / "tests/durations.txt"
MISCONFIGURATIONS = "tests/policies/test_traps.py"
HEADER = "# Written by `make durations`: FILE SETUP_MS, then HASH:MS for each test, or HASH!MS if it is never quick.\n"

QUICK_BUDGET = 13.0
"""Seconds for the quick tests that are selected by duration. The misconfiguration for each control is in addition."""
COLLECTION = 0.08
"""Seconds in which two workers compile and collect a test file."""
LONGEST_QUICK_SETUP = 2.0
NEW_TESTS_BUDGET = 0.5
"""Seconds in each file for quick tests without a recorded duration."""
NEW_FILE_ESTIMATE = 0.25
LONG_TEST = 20.0


@dataclass
class File:
    """The durations of a test file, in seconds. Tests are identified by `hash_name`."""

    tests: dict[str, float] = field(default_factory=dict)
    never_quick: set[str] = field(default_factory=set)
    setup: float = 0.0
    """The time for fixtures that several tests share. It is needed once, whichever of the tests are selected."""


def hash_name(node_id: str) -> str:
    """Return a short hash of the name of a test within its file."""
    return f"{zlib.crc32(node_id.partition('::')[2].encode()) >> 8:06x}"


def find_seconds(files: Mapping[str, File], node_id: str, default: float = 0.0) -> float:
    """Return the recorded duration of a test, or the default."""
    file = files.get(node_id.partition("::")[0])
    return file.tests.get(hash_name(node_id), default) if file else default


def parse(text: str) -> dict[str, File]:
    """Parse the format of `durations.txt`."""
    files = {}
    for path, setup, *tests in (line.split() for line in text.splitlines() if not line.startswith("#")):
        seconds = {test[:6]: int(test[7:]) / 1000 for test in tests}
        files[path] = File(seconds, {test[:6] for test in tests if test[6] == "!"}, int(setup) / 1000)
    return files


def render(files: Mapping[str, File]) -> str:
    """Return the text of `durations.txt`."""
    lines = [HEADER]
    for path, file in sorted(files.items()):
        tests = [
            f"{name}{'!' if name in file.never_quick else ':'}{math.ceil(round(seconds * 1000, 3))}"
            for name, seconds in sorted(file.tests.items())
        ]
        lines.append(f"{path} {round(file.setup * 1000)} {' '.join(tests)}\n")
    return "".join(lines)


def select_quick(files: Mapping[str, File], budget: float = QUICK_BUDGET) -> set[tuple[str, str]]:
    """Return the file and the hash of the recorded tests that fill the budget.

    Cheap tests come first. The tests of a file share the time for its collection and its fixtures.
    """
    candidates = []
    for path, file in files.items():
        tests = sorted((seconds, name) for name, seconds in file.tests.items() if name not in file.never_quick)
        for position, (seconds, name) in enumerate(tests, 1):
            share = (file.setup + COLLECTION) / len(tests)
            candidates.append((seconds + share, position, path, name))
    selected = set()
    for _, position, path, name in sorted(candidates):
        budget -= files[path].tests[name] + (files[path].setup + COLLECTION if position == 1 else 0)
        if budget < 0:
            break
        selected.add((path, name))
    return selected


def list_slow_files(files: Mapping[str, File]) -> set[str]:
    """Return the recorded files without quick tests, which a quick run does not collect."""
    return files.keys() - {path for path, _ in select_quick(files)} - {MISCONFIGURATIONS}


def divide(files: Mapping[str, File], parts: Sequence[str]) -> dict[str, str]:
    """Return path -> part, so that all parts have a similar duration. A file stays whole: its tests share fixtures."""
    seconds = {path: file.setup + sum(file.tests.values()) for path, file in files.items()}
    totals, assigned = dict.fromkeys(parts, 0.0), {}
    for path in sorted(files, key=lambda path: (-seconds[path], path)):
        assigned[path] = min(totals, key=totals.__getitem__)
        totals[assigned[path]] += seconds[path]
    return assigned


def find_long_files(files: Mapping[str, File]) -> dict[str, float]:
    """Return path -> the duration of the longest test, for the files that have a long test."""
    longest = {path: max(file.tests.values()) for path, file in files.items()}
    return {path: seconds for path, seconds in longest.items() if seconds >= LONG_TEST}


def count_new_quick_tests(file: File) -> int:
    """Return how many tests of a file are quick although they have no recorded duration."""
    known = [seconds for name, seconds in file.tests.items() if name not in file.never_quick]
    return int(NEW_TESTS_BUDGET / (max(statistics.fmean(known), 0.01) if known else NEW_FILE_ESTIMATE))


def update(files: Mapping[str, File], records: Iterable[Path]) -> dict[str, File]:
    """Return the durations with those of the passed tests in the records, and without tests that no longer exist."""
    files = {path: file for path, file in files.items() if (ROOT / path).exists()}
    for record in records:
        results = [json.loads(line) for part in record.glob("*.jsonl") for line in part.read_text().splitlines()]
        passed = {result["id"]: result for result in results if result["outcome"] == "passed"}
        updated: dict[str, File] = {}
        for node_id in json.loads((record / "collected.json").read_text())["tests"]:
            path, name = node_id.partition("::")[0], hash_name(node_id)
            old, new = files.get(path, File()), updated.setdefault(path, File())
            if result := passed.get(node_id):
                seconds, setup = result["seconds"], result["setup"]
                never_quick = result["never_quick"] or setup > LONGEST_QUICK_SETUP
            elif name in old.tests:
                seconds, setup, never_quick = old.tests[name], old.setup, name in old.never_quick
            else:
                continue
            new.tests[name] = seconds
            if never_quick:
                new.never_quick.add(name)
            else:
                new.setup = max(new.setup, setup)
        files |= updated
    return {path: file for path, file in files.items() if file.tests}


if __name__ == "__main__":
    output, *records = map(Path, sys.argv[1:])
    output.write_text(render(update(parse(RECORDED.read_text()), records)))
