"""Check that each selected test ran, with the record of `pytest --record`."""

from __future__ import annotations

import json
import re
from collections.abc import Collection, Sequence
from dataclasses import dataclass, field
from pathlib import Path

SKIPS_OF_MACHINE = ("root reads", "does not allow users to mount a file system")
"""Reasons to skip a test that no installation removes."""
SKIPS_WITHOUT_CORPUS = ("AUDITOR_CORPUS",)
SKIPS_WITHOUT_TOOLS = (r"run \.ci/tools", "could not import", "the extra", "install PostgreSQL", "AUDITOR_CORPUS")
"""Reasons to skip a test in the command of README.md. Each of these tests runs again in its group."""


@dataclass
class Outcomes:
    passed: set[str] = field(default_factory=set)
    skipped: dict[str, str] = field(default_factory=dict)
    """Test or file -> an allowed reason."""
    problems: list[str] = field(default_factory=list)


def check(record: Path, groups: Collection[str], files: Collection[str], allowed_skips: Sequence[str]) -> Outcomes:
    """Return the outcomes of the tests in `groups`, or of all collected tests without groups.

    It is a problem if one of them did not pass, if a group has no tests, or if none was collected from one of `files`.
    """
    if not (record / "collected.json").exists():
        return Outcomes(problems=["pytest did not collect any tests."])
    collected = json.loads((record / "collected.json").read_text())
    tests, outcomes = collected["tests"], Outcomes()
    results = {name: {"outcome": "skipped", "reason": reason} for name, reason in collected["skipped"].items()}
    selected = [*results, *(name for name, labels in tests.items() if not groups or set(labels) & set(groups))]
    for part in record.glob("*.jsonl"):
        results |= {result["id"]: result for result in map(json.loads, part.read_text().splitlines())}
    for name in selected:
        match results.get(name):
            case {"outcome": "passed"}:
                outcomes.passed.add(name)
            case {"outcome": "skipped", "reason": reason} if any(re.search(skip, reason) for skip in allowed_skips):
                outcomes.skipped[name] = reason
            case {"outcome": "skipped", "reason": reason}:
                outcomes.problems.append(f"{name} did not run. {reason}")
            case {"outcome": "failed"}:
                outcomes.problems.append(f"{name} failed.")
            case _:
                outcomes.problems.append(f"{name} did not run.")
    labels = {label for labels in tests.values() for label in labels}
    outcomes.problems += [f"The group {name} has no tests." for name in groups if name not in labels]
    missing = set(files) - {name.partition("::")[0] for name in [*tests, *collected["skipped"]]}
    outcomes.problems += [f"No test was collected from {path}." for path in sorted(missing)]
    if not outcomes.passed:
        outcomes.problems.append("No test passed.")
    return outcomes
