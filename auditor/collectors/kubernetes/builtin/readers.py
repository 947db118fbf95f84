"""Evaluates the admission policies that are part of Kubernetes: one reader for each kind in `kinds.py`."""

from collections.abc import Iterable, Sequence

from auditor.analysis.kubernetes.objects import Object
from auditor.collectors.kubernetes.admission.policy_readers import WorkloadPolicyReaders
from auditor.collectors.kubernetes.admission.requests import GroupVersionKind
from auditor.collectors.kubernetes.admission.rules import AdmissionRule
from auditor.collectors.kubernetes.builtin import kinds
from auditor.collectors.kubernetes.builtin.validating_admission_policies import validating_admission_policy_rule


def workload_policy_readers(objects: Sequence[Object], gvk: GroupVersionKind) -> WorkloadPolicyReaders:
    """Return the readers of the kinds that can reject all workloads of a kind."""
    bindings = [obj for obj in objects if obj.is_a(kinds.GROUP, kinds.VALIDATING_ADMISSION_POLICY_BINDING.kind)]

    def read_policy(obj: Object, identity: str) -> Iterable[AdmissionRule]:
        return [validating_admission_policy_rule(obj, identity, bindings, gvk)]

    return {kinds.VALIDATING_ADMISSION_POLICY: read_policy}
