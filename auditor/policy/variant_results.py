"""Combine the results of the variants of a resource (`model/ids.py`) into one result."""

from msgspec.structs import replace

from auditor.model.control import STATUSES
from auditor.model.ids import may_be_variant, prefixes, resource_id
from auditor.model.record import group_by
from auditor.policy.fold import SubjectResult
from auditor.policy.items.repeated import join_equal

Row = tuple[SubjectResult, int | None]
"""A result, with the index of the waiver that covers it."""


def combine_variants(rows: list[Row]) -> list[Row]:
    """Return one result for each resource. It has the most severe status, and the findings of all variants with it."""
    subjects = [result.subject for result, _ in rows]
    if not may_be_variant("".join(subjects)) or list(map(resource_id, subjects)) == subjects:
        return rows
    groups = group_by(rows, lambda row: resource_id(row[0].subject))
    return [_combine(subject, group) for subject, group in groups.items()]


def list_variants(rows: list[Row], resources: set[str]) -> list[Row]:
    """Return the results for all variants of these resources, and for their parts."""
    if not resources:
        return []
    return [row for row in rows if not resources.isdisjoint(prefixes(resource_id(row[0].subject)))]


def _combine(subject: str, rows: list[Row]) -> Row:
    first, waiver = worst = min(rows, key=_rank)
    results = [row[0] for row in rows if _rank(row) == _rank(worst)]
    failures = join_equal(replace(item, subject=subject) for result in results for item in result.failures)
    if all(result.lacks_only_safeguards for result in results):
        results += [result for result, _ in rows if result.status == "unknown"]
    uncertain = dict.fromkeys(replace(item, subject=subject) for result in results for item in result.uncertain)
    gaps = sorted({gap for result in results for gap in result.gaps})
    passes_otherwise = all(result.passes_otherwise or result.status == "pass" for result, _ in rows)
    first = replace(first, passes_otherwise=passes_otherwise and bool(failures))
    return replace(first, subject=subject, failures=failures, uncertain=(*uncertain,), gaps=(*gaps,)), waiver


def _rank(row: Row) -> int:
    return STATUSES.index("waived" if row[1] is not None else row[0].status)
