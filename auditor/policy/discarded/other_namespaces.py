"""Discard unknown results of workloads that do not run in production, whatever the missing value is."""

from collections.abc import Collection, Iterable

from auditor.analysis.scope.declared import matches_any
from auditor.model.control import Control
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
