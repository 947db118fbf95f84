"""Types of the functions that evaluate the policies of one kind, in `readers.py` of each admission controller."""

from collections.abc import Callable, Iterable, Mapping, Sequence

from msgspec import Struct

from auditor.analysis.kubernetes.objects import Object
from auditor.collectors import Yielded
from auditor.collectors.kubernetes.admission.attestors import KeyLookup
from auditor.collectors.kubernetes.admission.exemptions import PossibleExemption
from auditor.collectors.kubernetes.admission.extent import Applicability
from auditor.collectors.kubernetes.admission.rules import AdmissionRule
from auditor.collectors.kubernetes.policy_kind import PolicyKind

type ImagePolicyReaders = Mapping[PolicyKind, Callable[[Object, str], Iterable[Yielded]]]
"""Kind -> a function that takes an object and its ID, registers its rules and exemptions, and returns its facts."""
type WorkloadPolicyReaders = Mapping[PolicyKind, Callable[[Object, str], Iterable[AdmissionRule]]]
"""Kind -> a function that takes an object and its ID, and returns the rules that reject workloads."""


class PolicyContext(Struct, frozen=True):
    """What the readers of image policies share."""

    objects: Sequence[Object]
    """All objects of the cluster, including those that a kustomization may omit."""
    identities: Mapping[int, str]
    """`id(object)` -> ID of its fact."""
    lookup: KeyLookup
    add_rules: Callable[[list[AdmissionRule], Object, str], Applicability]
    """Register the rules of a policy, given with its object and ID. Returns whether they apply to production."""
    exemptions: list[PossibleExemption]
    """Exemptions found so far. Readers append to this list."""
