"""Find the results that only show that a new safeguard is not complete yet.

A team introduces an admission policy or a Rollout in steps, because doing so at once stops its Pods. The first step has
findings, but the workloads are not less protected than without the safeguard.
"""

from collections.abc import Collection
from functools import cached_property

from msgspec.structs import replace

from auditor.compare.check.evaluation import Evaluation
from auditor.model.control import Key
from auditor.model.evidence import Evidence
from auditor.model.facts.attestations import AttestationCoverage
from auditor.model.facts.kubernetes import AdmissionCoverage
from auditor.model.facts.rollouts import Rollout
from auditor.model.ids import parent_of
from auditor.model.record import group_by
from auditor.model.report import Report, Result, needs_unconfigured_source
from auditor.policy.finding_changes import find_worsening

_WARNS = "The new admission policy only warns. It protects these workloads as soon as it enforces."
_FIRST_RESULT = "This safeguard was missing before. The new admission policy only adds the evidence for it."
_KEEPS_PODS = "The new Rollout protects all users as soon as its Deployment has `replicas: 0`."
_TRUST_CONTROLS = frozenset({"signatures.trust_anchor", "attestations.builder_pinned"})


def find_incomplete(before: Evaluation, after: Evaluation) -> dict[Key, str]:
    """Return each failed or unknown result about a new, incomplete safeguard, with the reason why it is no regression."""
    safeguards = _NewSafeguards(before, after)
    results = (result for result in after.report.results if result.status in {"fail", "unknown"})
    return {result.key: reason for result in results if (reason := safeguards.explain(result))}


def hide_results(report: Report, keys: Collection[Key], by_new_rules: Report | str) -> Report:
    """Return the report in which these results are not applicable, unless the edited rules waive them. Declaring the
    signers and images for a first policy then relaxes nothing."""
    if not keys or isinstance(by_new_rules, str):
        return report
    hidden = set(keys) - {result.key for result in by_new_rules.results if result.status == "waived"}
    results = [replace(each, status="not_applicable") if each.key in hidden else each for each in report.results]
    return replace(report, results=results)


class _NewSafeguards:
    """The policies and Rollouts that a change adds."""

    def __init__(self, before: Evaluation, after: Evaluation) -> None:
        self._before, self._after = before, after
        self._old, self._new = before.evidence, after.evidence

    def explain(self, result: Result) -> str:
        """Return why a result is no regression. Empty if it may be one."""
        control, subject = result.control, result.subject
        if control == "rollouts.canary_steps":
            return _KEEPS_PODS if self._only_keeps_pods(result) else ""
        if not self._warning_policies:
            return ""
        if control == "signatures.fail_closed":
            return _WARNS if subject in self._warning_policies else ""
        if control in _TRUST_CONTROLS:  # a finding shows a wrong signer, and not an incomplete policy
            is_first = parent_of(subject) in self._warning_policies and not self._had_enforcement
            return _WARNS if is_first and result.status == "unknown" else ""
        if control == "rollouts.deployments_forbidden":
            refusal = self._new.workload_refusal.get(subject)
            is_first = refusal is not None and not refusal.blocked and self._is_first_result(result, refusal.namespace)
            return _FIRST_RESULT if is_first else ""
        if control == "signatures.admission_policy":
            old, new = self._old.admission_coverage.get(subject), self._new.admission_coverage.get(subject)
            return _WARNS if new is not None and self._covers_no_less(result, old, new) else ""
        if control == "attestations.admission_requires":
            was, now = self._old.attestation_coverage.get(subject), self._new.attestation_coverage.get(subject)
            return _WARNS if now is not None and self._covers_no_less(result, was, now) else ""
        return ""

    def _only_keeps_pods(self, result: Result) -> bool:
        """Return whether the only finding is that a Deployment, which had no Rollout, still has its own Pods."""
        rollout = self._new.rollout.get(result.subject)
        if rollout is None or result.status != "fail":
            return False
        expected = {defect.message for defect in rollout.defects or () if defect.cause == "kept_deployment"}
        has_no_others = all(finding.message in expected for finding in result.findings)
        return has_no_others and _was_updated_at_once(result.subject, rollout, self._old)

    def _covers_no_less(
        self,
        result: Result,
        old: AdmissionCoverage | AttestationCoverage | None,
        new: AdmissionCoverage | AttestationCoverage,
    ) -> bool:
        """Return whether the images of a namespace are as unprotected as before, apart from the new warnings."""
        earlier = self._earlier.get(result.key)
        if old is None or earlier is None or earlier.status != "fail":
            return self._is_first_result(result, new.namespace)
        warnings = {miss.at for miss in new.near_misses if parent_of(miss.rule) in self._warning_policies}
        if not warnings or result.status != "fail":
            return False
        if not (old.covered_by or old.near_misses):  # without a policy, the findings did not list the images
            return not self._adds_images
        others = [finding for finding in result.findings if finding.at not in warnings]
        return find_worsening(earlier, replace(result, findings=others)) is None

    def _is_first_result(self, result: Result, namespace: str) -> bool:
        """Return whether an existing namespace had no result only because no source had admission policies."""
        earlier = self._earlier.get(result.key)
        if earlier is not None and not needs_unconfigured_source(earlier, self._before.report.gaps):
            return False
        was_production = namespace in self._old.scope.production.namespaces
        return was_production and not self._old.verify_rule and not self._adds_images

    @cached_property
    def _earlier(self) -> dict[Key, Result]:
        return {result.key: result for result in self._before.report.results}

    @cached_property
    def _warning_policies(self) -> set[str]:
        """Return the IDs of the added policies whose rules certainly only warn."""
        by_policy = group_by(self._new.verify_rule.values(), lambda rule: rule.policy)
        added = by_policy.keys() - self._old.admission_policy.keys()
        return {policy for policy in added if all(rule.only_warns for rule in by_policy[policy])}

    @cached_property
    def _had_enforcement(self) -> bool:
        return not all(rule.only_warns for rule in self._old.verify_rule.values())

    @cached_property
    def _adds_images(self) -> bool:
        return not _list_images(self._after.report) <= _list_images(self._before.report)


def _list_images(report: Report) -> set[str]:
    """Return the first-party images of the services."""
    rows = report.readiness.shown if report.readiness is not None else ()
    return {image for row in rows if not row.assumed for image in row.images or ()}


def _was_updated_at_once(identity: str, rollout: Rollout, old: Evidence) -> bool:
    """Return whether the target of a Rollout existed before, without a Rollout or Canary."""
    if not rollout.chart:
        workload = old.workload.get(f"{identity.rsplit('/', 2)[0]}/{rollout.target}")
        return workload is not None and workload.rolled_out == "at_once"
    chart = old.chart.get(rollout.chart)
    objects = chart.objects or () if chart is not None and chart.production else ()
    return any(f"{each.kind}/{each.name}" == rollout.target and each.rolled_out == "at_once" for each in objects)
