"""Rules of ClusterImagePolicies.

An image must satisfy one authority of each policy that matches it. By default, an image that matches no policy is
rejected. An unverified image is therefore admitted if the matching policies verify nothing, or if none matches and the
settings allow this.
"""

from msgspec import Struct

from auditor.analysis.steps.effects.predicate_types import COSIGN_TYPES
from auditor.analysis.vocabulary.controllers import POLICY_CONTROLLER
from auditor.collectors.kubernetes.admission import predicate_types
from auditor.collectors.kubernetes.admission.extent import (
    NEVER,
    YES,
    Applicability,
    Reason,
    all_of,
    any_of,
    never,
    sometimes,
)
from auditor.collectors.kubernetes.admission.rules import DEMANDS, NAMES, AdmissionRule, Claim, Demand
from auditor.collectors.kubernetes.admission.selectors import is_selective
from auditor.collectors.kubernetes.patterns.references import RESOLVED
from auditor.collectors.kubernetes.sigstore.controller import SETTINGS, PolicyController
from auditor.collectors.kubernetes.sigstore.kinds import CLUSTER_IMAGE_POLICY
from auditor.collectors.kubernetes.sigstore.policies import Authority, ImagePolicy, glob
from auditor.model.ids import join_id
from auditor.model.place import At
from auditor.readers.text.yaml import Node

PART = "authorities"


class Strength(Struct, frozen=True):
    """Whether a policy requires something of every image that matches."""

    shortfalls: tuple[Reason, ...] = ()
    """Why it does not."""
    doubts: tuple[str, ...] = ()
    """Why this is unknown."""


def policy_rules(policy: ImagePolicy, part: str, controller: PolicyController) -> list[AdmissionRule]:
    """Return the rules of a policy, one for each requirement."""
    claim = Claim([glob(text) for text in policy.globs], [], policy.at(policy.spec("images")), policy.at())
    rules = []
    for demand in DEMANDS if any(a.attestations for a in policy.authorities) else DEMANDS[:1]:
        strength = strength_of(policy, demand)
        rules.append(
            AdmissionRule(
                id=part,
                policy_kind=CLUSTER_IMAGE_POLICY.kind,
                policy_name=policy.object.name,
                rule_name=PART,
                at=policy.at(policy.spec("authorities")),
                claims=[claim],
                tape=RESOLVED,
                applies_to=lambda view, _operation: all_of([controller.sees(view), applies_to_pods(policy)]),
                rejects=lambda _view, _modern: _denies(policy),
                policy_defects=policy.defects,
                shortfalls=list(strength.shortfalls),
                doubts=list(strength.doubts),
                demand=demand,
                engine=POLICY_CONTROLLER,
            )
        )
    return rules


def applies_to_pods(policy: ImagePolicy) -> Applicability:
    """Return to which Pods a policy applies: to all, unless `match` selects other resources. For other Pods, the policy
    does not count as a match."""
    if not policy.match:
        return YES
    matched = any_of([_matches(policy, node) for node in policy.match])
    if matched.why or matched.low:
        return matched
    return never("its `match` does not select Pods", policy.at(policy.spec("match")))


def _matches(policy: ImagePolicy, node: Node) -> Applicability:
    if node.text_at("resource") != "pods" or node.text_at("version") not in {"v1", "*"} or node.text_at("group"):
        return never(f"its `match` selects {node.text_at('resource') or 'no resource'}, not Pods", policy.at(node))
    selector = node.get("selector")
    if is_selective(selector):
        return sometimes("its `match` selects only Pods with certain labels", policy.at(selector))
    return YES


def _denies(policy: ImagePolicy) -> Applicability:
    return never("its `mode` is warn, which only reports", policy.at(policy.spec("mode"))) if policy.warns else YES


def strength_of(policy: ImagePolicy, demand: Demand) -> Strength:
    """Return whether every authority that can admit an image has a requirement."""
    lacking = [
        Reason(reason, policy.at(a.node))
        for a in policy.authorities
        if not a.denies and (reason := _missing_requirement(a, demand))
    ]
    if not policy.authorities:
        lacking = [Reason("it has no authorities and therefore verifies nothing", policy.at())]
    if lacking and policy.policy is not None and _may_use_results(policy):
        return Strength(doubts=("it is unknown what `spec.policy` requires of the authorities",))
    return Strength(tuple(lacking))


# upstream: sigstore/policy-controller pkg/webhook/validator.go, up to 0.15
def _may_use_results(policy: ImagePolicy) -> bool:
    """Return whether `spec.policy` may evaluate the results of the authorities. It cannot if they verify nothing, or if
    it only reads the object."""
    if all(authority.passes or authority.denies for authority in policy.authorities):
        return False
    text = policy.policy.get("data") if policy.policy is not None else None
    return text is None or not text.text or "authorityMatches" in text.text


def _missing_requirement(authority: Authority, demand: Demand) -> str:
    if authority.passes:
        return f"its authority `{authority.name}` admits every image without verification"
    if demand == "signature":
        reason = f"its authority `{authority.name}` verifies attestations only, not the image signature"
        return reason if authority.attestations else ""
    reasons = []
    for attestation in authority.attestations:
        predicate, error = predicate_types.categorize(full_predicate_type(attestation))
        if predicate == demand and not error:
            return ""
        if predicate == demand:
            reasons.append(error)
    return reasons[0] if reasons else f"its authority `{authority.name}` does not verify the {NAMES[demand]}"


def full_predicate_type(attestation: Node) -> str:
    """Return the predicate type of an attestation. Short names of cosign are replaced with the full type."""
    text = attestation.raw_text_at("predicateType")
    return COSIGN_TYPES.get(text, text)


def rules_for_unmatched_images(
    policies: list[ImagePolicy], controller: PolicyController, cluster: str
) -> list[AdmissionRule]:
    """Return rules for images that match no policy, which the controller rejects by default. Returns none if no policy
    has requirements."""
    rules: list[AdmissionRule] = []
    applied = [policy for policy in policies if not policy.defects and applies_to_pods(policy).high > NEVER]
    for demand in DEMANDS:
        strengths = [(policy, strength_of(policy, demand)) for policy in applied]
        # The cluster may not have them.
        twins = [policy for policy in applied if policy.id.endswith((")", " again")) or policy.object.unlisted]
        weak = [
            policy for policy, strength in strengths if (policy.warns or strength.shortfalls) and policy not in twins
        ]
        unsure = twins + [
            policy for policy, strength in strengths if strength.doubts and not policy.warns and policy not in twins
        ]
        strict = [policy for policy in applied if policy not in weak and policy not in unsure]
        if any(not policy.object.unlisted for policy in strict + unsure):
            rules.append(_default(controller, cluster, demand, _UnlessWeakPolicy(weak + unsure, strict), []))
        if unsure:
            doubts = [policy.object.unlisted for policy in unsure if policy.object.unlisted][:1]
            doubts = doubts or ["it is unknown what a ClusterImagePolicy requires"]
            rules.append(_default(controller, cluster, demand, _UnlessWeakPolicy(weak, strict + unsure), doubts))
    return rules


class _UnlessWeakPolicy:
    """Decides whether an image is rejected or verified although a weak policy may match it.

    This is the case if every matching weak policy (`loose`) has a matching strict policy for the same Pods.
    """

    def __init__(self, loose: list[ImagePolicy], strict: list[ImagePolicy]) -> None:
        self.loose = loose
        self.owners = [policy for policy in loose + strict for _ in policy.globs]
        self.references = [glob("**"), *(glob(text) for policy in loose + strict for text in policy.globs)]

    def __call__(self, matching: int) -> bool:
        matched = [policy for number, policy in enumerate(self.owners, 1) if matching >> number & 1]
        strict = [_pods(policy) for policy in matched if policy not in self.loose]
        return all(_pods(policy) in strict for policy in matched if policy in self.loose)


def _pods(policy: ImagePolicy) -> list[object]:
    """Return the Pods to which a policy applies, in a form that can be compared."""
    return [node.plain() for node in policy.match]


def _default(
    controller: PolicyController, cluster: str, demand: Demand, unless: _UnlessWeakPolicy, doubts: list[str]
) -> AdmissionRule:
    action, at = controller.no_match()
    return AdmissionRule(
        id=join_id(f"{cluster}/ConfigMap/{SETTINGS}", "no-match-policy") + (" in doubt" if doubts else ""),
        policy_kind="ConfigMap",
        policy_name=SETTINGS,
        rule_name="no-match-policy",
        at=at,
        claims=[Claim(unless.references, [], at, at, unless)],
        tape=RESOLVED,
        applies_to=lambda view, _operation: controller.sees(view),
        rejects=lambda _view, _modern: _evaluate_no_match_policy(action, at),
        doubts=[*doubts, *([controller.hidden] if action is None else [])],
        demand=demand,
        engine=POLICY_CONTROLLER,
        is_written=False,
    )


def _evaluate_no_match_policy(action: str | None, at: At) -> Applicability:
    if action in {"warn", "allow"}:
        return never(f"images that match no policy are admitted, because `no-match-policy` is {action}", at)
    return YES
