"""Rules of admission policies, in the form that coverage and exemptions use. A policy has a separate rule for each
requirement."""

from collections.abc import Callable
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.vocabulary.controllers import ENGINES, KYVERNO
from auditor.collectors.kubernetes.admission.extent import (
    ALWAYS,
    NEVER,
    YES,
    Applicability,
    Reason,
    all_of,
    any_of,
    never,
)
from auditor.collectors.kubernetes.admission.requests import OPERATIONS
from auditor.collectors.kubernetes.admission.selectors import NamespaceView
from auditor.collectors.kubernetes.patterns.automata import Token
from auditor.model.place import At
from auditor.model.record import Remark

Demand = Literal["signature", "sbom", "provenance"]
"""What an image must have: a signature of its own, or an attestation with a certain predicate type."""
DEMANDS: tuple[Demand, ...] = ("signature", "sbom", "provenance")
PREDICATES: tuple[Literal["sbom", "provenance"], ...] = ("sbom", "provenance")
NAMES: dict[Demand, str] = {"signature": "signature", "sbom": "SBOM", "provenance": "SLSA provenance"}


class Claim(Struct, frozen=True):
    """Image patterns that are verified together."""

    references: list[list[Token]]
    skips: list[list[Token]]
    """Image patterns that are exempt."""
    at: At
    skip_at: At
    decides: Callable[[int], bool] | None = None
    """Returns whether an image is verified, given the patterns that match it (bit N for pattern N). None if one match
    is enough."""
    skip_texts: list[str] = []
    """The patterns in `skips`, as written."""


class AdmissionRule(Struct, frozen=True):
    """A rule that rejects images or workloads."""

    id: str
    policy_kind: str
    policy_name: str
    """NAMESPACE/NAME for a namespaced policy."""
    rule_name: str
    at: At
    claims: list[Claim]
    tape: int
    """Form of the image reference that the patterns match. See `patterns.references`."""
    applies_to: Callable[[NamespaceView, str], Applicability]
    """Takes a namespace and an operation, and returns to which Pods the rule applies."""
    rejects: Callable[[NamespaceView, bool], Applicability]
    """Takes a namespace and whether Kyverno is 1.19 or later, and returns whether violations are rejected."""
    policy_defects: list[Remark] = []
    """Why the admission controller rejects the policy itself."""
    shortfalls: list[Reason] = []
    """Why the rule does not verify all containers."""
    doubts: list[str] = []
    """Why the effect is uncertain."""
    demand: Demand = "signature"
    """What the rule verifies."""
    engine: str = KYVERNO
    is_written: bool = True
    """Whether a policy contains the rule. False for built-in behavior of the admission controller."""
    namespaces: frozenset[str] | None = None
    """The only namespaces to which the rule can apply. None if it does not list them by name."""

    @property
    def title(self) -> str:
        """Return the policy and the rule as reports name them."""
        policy = f"{self.policy_kind} `{self.policy_name}`"
        return f"Rule `{self.rule_name}` in {policy}" if self.rule_name else policy

    def may_apply_in(self, view: NamespaceView) -> bool:
        """Return False if the rule lists only other namespaces. This is much faster than `applies_to`."""
        return self.namespaces is None or view.glob or view.name in self.namespaces

    def covers(self, view: NamespaceView, operation: str, *, modern: bool) -> Applicability:
        """Return whether the rule rejects every Pod in the namespace whose images fail verification."""
        parts = [self.applies_to(view, operation), self.rejects(view, modern)]
        if self.policy_defects:
            rejects = f"{ENGINES[self.engine]} rejects the policy because"
            reasons = tuple(Reason(f"{rejects} {defect.message}", defect.at) for defect in self.policy_defects[:3])
            parts.append(Applicability(NEVER, NEVER, reasons))
        if self.shortfalls:
            parts.append(Applicability(NEVER, NEVER, tuple(self.shortfalls)))
        if self.doubts:
            parts.append(Applicability(NEVER, ALWAYS, (), tuple(self.doubts)))
        return all_of(parts)

    def for_live_cluster(self) -> AdmissionRule:
        """Return the rule for a running cluster. If the cluster has a policy that its controller should reject, the
        effect is uncertain, unless another reason shows that the controller ignores it."""
        reasons = [shortfall.text for shortfall in self.shortfalls]
        doubts = [
            f"the policy is in the cluster, although {ENGINES[self.engine]} should reject it because {r.message}"
            for r in self.policy_defects[:1]
            if not any(r.message in reason for reason in reasons)
        ]
        return replace(self, policy_defects=[], doubts=[*self.doubts, *doubts])

    def reaches(self, views: list[NamespaceView]) -> Applicability:
        """Return whether the rule can apply to Pods in any of the namespaces."""
        listed = filter(self.may_apply_in, views)
        if any(self.applies_to(view, operation).low == ALWAYS for view in listed for operation in OPERATIONS):
            return YES  # the reasons for the other namespaces are not needed
        return any_of([self.applies_to(view, operation) for view in views for operation in OPERATIONS])


def in_namespace(namespace: str, view: NamespaceView, at: At) -> Applicability:
    """Return whether a policy applies to a namespace. A namespaced policy applies only to its own."""
    if not namespace or (namespace == view.name and not view.glob):
        return YES
    return never(f"it applies only to namespace `{namespace}`", at)
