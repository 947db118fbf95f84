"""Discard the unknown results for files that a running cluster settles. Findings stay, because the next release applies
the files."""

from collections.abc import Collection

from auditor.model.control import PARTS, Control
from auditor.model.record import ORGANIZATION
from auditor.policy.fold import SubjectResult


def is_settled_by_cluster(control: Control) -> bool:
    """Return whether the same requirement is also evaluated for a cluster: by this control, or by another one for the
    same essential part. Only files show migrations."""
    if control.prerequisite == PARTS["migrations_evaluated"]:
        return False
    return "implementation" in control.aspects or bool(control.essential)


def without_settled(results: list[SubjectResult], settled: Collection[int]) -> list[SubjectResult]:
    """Return the results without those that are unknown only because of these gaps."""
    kept = [
        result
        for result in results
        if not (result.status == "unknown" and result.gaps and all(gap in settled for gap in result.gaps))
    ]
    return kept or [SubjectResult("*", ORGANIZATION, "not_applicable")]
