"""The problems that short formats show."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable

from auditor.model.report import Report, Result
from auditor.reports.common.problems import Problem, list_problems

FIRST = 3
"""Number of entries that a first screen shows with their fixes."""


def rank(report: Report, results: Iterable[Result] | None = None) -> list[Problem]:
    """Return the enforced problems, the most important first. `results` replaces those of the report."""
    return list_problems(report, (each for each in (report.results if results is None else results) if each.enforced))


def also_critical(entries: list[Problem]) -> list[Problem]:
    """Return the entries after the first three that are critical or let outsiders in. Those of a control that is not
    shown yet come first."""
    seen = Counter(entry.result.control for entry in entries[:FIRST])
    later = []
    for entry in entries[FIRST:]:
        if entry.severity == "critical" or entry.tier == "outsider":
            later.append((0 if entry.tier == "outsider" else seen[entry.result.control], entry))
            seen[entry.result.control] += 1
    return [entry for _, entry in sorted(later, key=lambda pair: pair[0])]
