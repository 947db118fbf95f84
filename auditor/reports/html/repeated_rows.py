"""Gaps that repeat in many repositories. Like findings, their table shows the first one with the number of the others,
and the others on demand."""

from collections.abc import Hashable
from typing import NamedTuple

from auditor.model.gap import Gap
from auditor.model.report import Report
from auditor.reports.common import repeated, shared
from auditor.words import plural


class GapRow(NamedTuple):
    """A gap with its explanation."""

    gap: Gap
    cause: shared.Cause
    unknown: int
    """Number of results that are unknown because of it."""


class Table(NamedTuple):
    """The rows of the table, each with the sentence about those that repeat it, or ""."""

    shown: list[tuple[GapRow, str]]
    more: list[tuple[GapRow, str]]


def gap_table(report: Report, most: int) -> Table:
    """Group the gaps that have the same type, reason and hint. Those with the most unknown results come first.
    Only the first row of the first `most` groups is shown."""
    results: list[set[int]] = [set() for _ in report.gaps]
    for index, result in enumerate(report.results):
        for reason in result.reasons:
            if reason.gap is not None:
                results[reason.gap].add(index)

    def count_unknown(numbers: list[int]) -> int:
        return len(set().union(*(results[number] for number in numbers)))

    groups = []
    for numbers in sorted(_group_gaps(report.gaps), key=lambda numbers: (-count_unknown(numbers), numbers[0])):
        numbers.sort(key=lambda number: -len(results[number]))
        rows = [GapRow(report.gaps[n], shared.explain_gap(report, n), len(results[n])) for n in numbers]
        groups.append((rows, _describe_gaps(rows, count_unknown(numbers))))
    first = [(rows[0], sentence) for rows, sentence in groups]
    return Table(first[:most], first[most:] + [(row, "") for rows, _ in groups for row in rows[1:]])


def _group_gaps(gaps: list[Gap]) -> list[list[int]]:
    """Return the indexes of the gaps in groups. A gap that does not repeat for many resources is alone."""
    by_key: dict[Hashable, list[int]] = {}
    for number, gap in enumerate(gaps):
        texts = (repeated.mask_names(text, gap.path) for text in (gap.reason, gap.hint))
        by_key.setdefault((gap.kind, *texts), []).append(number)
    groups = []
    for numbers in by_key.values():
        is_repeated = len({gaps[number].path for number in numbers}) >= repeated.MANY
        groups += [numbers] if is_repeated else [[number] for number in numbers]
    return groups


def _describe_gaps(rows: list[GapRow], unknown: int) -> str:
    others = list(dict.fromkeys(row.gap.path for row in rows))[1:]
    if not others:
        return ""
    total = f" ({plural(unknown, 'unknown result')} in total)" if unknown else ""
    return f"The same reason affects {plural(len(others), 'other resource')}{total}: {repeated.examples(others)}."
