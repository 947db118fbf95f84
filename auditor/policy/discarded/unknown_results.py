"""Discard the unknown results that cannot affect production.

These are the results of workloads in other namespaces, whatever the missing value is, and those for files that a running
cluster settles. Findings stay, because the next release applies the files.
"""

from collections.abc import Collection, Iterable

from auditor.analysis.scope.declared import matches_any
from auditor.model.control import PARTS, Control
from auditor.model.evidence import Evidence
from auditor.model.record import ORGANIZATION
from auditor.policy.dependencies import Rules
from auditor.policy.fold import SubjectResult


def controls_of_production(controls: Iterable[Control], rules: Rules) -> frozenset[str]:
    """Return the IDs of the controls that select workloads by the production namespaces."""
    return frozenset(
        control.id
        for control in controls
        if "workload.namespace" in control.subjects and "namespaces" in rules.production_settings(control.id)
    )


def workloads_elsewhere(evidence: Evidence) -> frozenset[str]:
    """Return the IDs of the workloads in other namespaces than those of production."""
    patterns = evidence.scope.production.namespaces
    return frozenset(
        identity
        for facts in (evidence, evidence.live)
        for identity, workload in facts.workload.items()
        if workload.namespace and not matches_any(patterns, workload.namespace)
    )


def without_subjects(results: list[SubjectResult], excluded: Collection[str]) -> list[SubjectResult]:
    """Return the results without the unknown ones of these resources, or `not_applicable` if there are no others."""
    kept = [result for result in results if result.status != "unknown" or result.subject not in excluded]
    return kept or [SubjectResult("*", ORGANIZATION, "not_applicable")]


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
