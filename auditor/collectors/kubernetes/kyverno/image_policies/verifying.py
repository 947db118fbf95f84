"""Rules of ImageValidatingPolicies: what they require, and to which Pods and containers they apply."""

from typing import Literal

from msgspec.structs import replace

from auditor.analysis.kubernetes.values import items
from auditor.collectors.kubernetes.admission.extent import (
    NEVER,
    NO,
    YES,
    Applicability,
    Reason,
    all_of,
    any_of,
    never,
    none_of,
    sometimes,
)
from auditor.collectors.kubernetes.admission.match_conditions import meets_conditions
from auditor.collectors.kubernetes.admission.match_constraints import selected_objects
from auditor.collectors.kubernetes.admission.requests import DEBUGGING, matches_resource
from auditor.collectors.kubernetes.admission.rules import NAMES, PREDICATES, AdmissionRule, Claim, Demand, in_namespace
from auditor.collectors.kubernetes.admission.selectors import NamespaceView, find_selected_names
from auditor.collectors.kubernetes.kyverno.image_policies.filters import includes_all_images, limit_claim, list_heads
from auditor.collectors.kubernetes.kyverno.image_policies.policies import ImagePolicy, effective_settings
from auditor.collectors.kubernetes.kyverno.image_policies.validations import CATEGORIES, Verification
from auditor.collectors.kubernetes.kyverno.installation import Kyverno
from auditor.collectors.kubernetes.patterns.automata import STAR, Token, TooComplex
from auditor.collectors.kubernetes.patterns.globs import expand
from auditor.collectors.kubernetes.patterns.references import WRITTEN
from auditor.readers.text.yaml import Node


def image_policy_rules(
    policy: ImagePolicy, identity: str, kyverno: Kyverno, all_policies: list[ImagePolicy]
) -> list[AdmissionRule]:
    """Return a rule for image signatures and, if the policy has attestations, one for each predicate.

    `all_policies`: all policies of this kind.
    """
    doubts: list[str] = []
    claims: list[Claim] = []
    at = policy.at(policy.spec("matchImageReferences") or policy.object.node)
    try:
        tokens: list[list[Token]] = [t for glob in policy.references for t in expand(glob)]
        if not policy.references or policy.by_expression is not None:  # an expression may select any image
            tokens = [[STAR]]
        claims.append(Claim(tokens, [], at, at))
    except TooComplex, ValueError:
        doubts.append("a glob in `matchImageReferences` is invalid")
    if policy.by_expression is not None:
        doubts.append("a CEL expression selects which images are verified")
    shortfalls, unsure = _containers(policy, kyverno, "signature", all_policies)
    filtered, unfollowed = _find_filtered_validations(policy, kyverno, "signature", all_policies)
    selector = policy.object.node.get("spec", "matchConstraints", "namespaceSelector")
    signature_rule = AdmissionRule(
        id=identity,
        policy_kind=policy.object.kind,
        policy_name=policy.object.name,
        rule_name="",
        at=policy.at(),
        claims=[limit_claim(claim, filtered) for claim in claims],
        tape=WRITTEN,
        applies_to=lambda view, operation: _sees(policy, view, operation),
        rejects=lambda _view, _modern: enforces(policy),
        policy_defects=policy.defects,
        shortfalls=shortfalls,
        doubts=unsure + unfollowed + doubts,
        namespaces=frozenset([policy.namespace]) if policy.namespace else find_selected_names(selector),
    )
    rules = [signature_rule]
    for demand in PREDICATES if policy.attestations else ():
        lacking, unsure = _attestations(policy, kyverno, demand, all_policies)
        filtered, unfollowed = _find_filtered_validations(policy, kyverno, demand, all_policies)
        limited, open_points = [limit_claim(claim, filtered) for claim in claims], unsure + unfollowed + doubts
        rules.append(replace(signature_rule, demand=demand, claims=limited, shortfalls=lacking, doubts=open_points))
    return rules


def _attestations(
    policy: ImagePolicy, kyverno: Kyverno, demand: Literal["sbom", "provenance"], all_policies: list[ImagePolicy]
) -> tuple[list[Reason], list[str]]:
    """Return (shortfalls, doubts) for the requirement of a predicate."""
    attestations = [a for a in policy.attestations if a.predicate == demand]
    if _names(policy, demand):
        return _containers(policy, kyverno, demand, all_policies)
    if attestations:
        return [Reason(attestations[0].error, policy.at(attestations[0].node))], []
    return [Reason(f"it does not verify the {NAMES[demand]}", policy.at(policy.attestations[0].node))], []


def enforces(policy: ImagePolicy) -> Applicability:
    """Return whether the policy rejects violations."""
    if not policy.at_admission:
        return never("it does not apply at admission", policy.at(policy.spec("evaluation")))
    if not policy.denies:
        reason = "its `validationActions` do not contain Deny, so it only reports"
        return never(reason, policy.at(policy.spec("validationActions")))
    return YES


def _list_effective(policy: ImagePolicy) -> list[Verification]:
    """Return the verifications that can reject an image."""
    return [each for each in policy.verified if each.needed > 0 and each.attestors]


def _names(policy: ImagePolicy, demand: Demand) -> set[str]:
    """Return the names of attestations that meet a requirement, "" for the image signature."""
    if demand == "signature":
        return {""}
    return {a.name for a in policy.attestations if a.predicate == demand and not a.error}


# upstream: kyverno/kyverno pkg/image/verification/evaluator/policy.go, since 1.19
def _verified_otherwise(
    policy: ImagePolicy, demand: Demand, all_policies: list[ImagePolicy]
) -> tuple[set[str], set[str]]:
    """Return the kinds of container for which another policy verifies something else: (certainly, possibly).

    `required` accepts such an image, although it does not meet the requirement of this policy.
    """
    certain: set[str] = set()
    maybe: set[str] = set()
    for other_policy in all_policies:
        if other_policy is policy or not _may_overlap(policy, other_policy):
            continue
        required_names = _names(other_policy, demand)
        others = (each for each in _list_effective(other_policy) if each.attestation not in required_names)
        kinds = {category for each in others for category in each.categories}
        narrowed = (
            other_policy.namespace
            or other_policy.object.unlisted
            or other_policy.by_expression
            or other_policy.spec("matchConditions")
            or any(other_policy.spec("matchConstraints", key) for key in ("namespaceSelector", "objectSelector"))
        )
        (maybe if narrowed else certain).update(kinds)
    return certain, maybe


def _may_overlap(first_policy: ImagePolicy, other_policy: ImagePolicy) -> bool:
    """Return whether two policies can match the same image. They cannot if their patterns start differently."""
    heads, other_heads = list_heads(first_policy.references), list_heads(other_policy.references)
    return any(a.startswith(b) or b.startswith(a) for a in heads for b in other_heads)


def _containers(
    policy: ImagePolicy, kyverno: Kyverno, demand: Demand, all_policies: list[ImagePolicy]
) -> tuple[list[Reason], list[str]]:
    """Return (shortfalls, doubts) for kinds of container that are not verified.

    With `required`, Kyverno rejects an image that no policy verified, in every kind of container.
    """
    required_names, demand_name = _names(policy, demand), NAMES[demand]
    location = policy.at(policy.spec("validations") or policy.object.node)
    replaced = [each for each in items(policy.object.node, "spec", "images") if each.text_at("name") in CATEGORIES]
    if replaced:
        return [Reason("its `images` replace the built-in list of containers", policy.at(replaced[0]))], []
    verifications = _list_effective(policy)
    verified_kinds = {c for v in verifications if v.attestation in required_names for c in v.categories}
    if policy.not_understood and not set(CATEGORIES) <= verified_kinds:
        return [], ["a validation contains an expression that `auditor` does not support"]
    required = effective_settings(policy, kyverno)[0]
    if not verified_kinds:
        what = "image signature" if "" in required_names else demand_name
        return [Reason(f"no validation verifies the {what}", location)], []
    missing = [c for c in CATEGORIES if c not in verified_kinds]
    certain, maybe = _verified_otherwise(policy, demand, all_policies)
    # Another validation verifies these, which satisfies `required`.
    unverified = [c for c in missing if c in certain or any(c in v.categories for v in verifications)]
    if unverified:
        return [Reason(f"its validations do not verify the {demand_name} of {', '.join(unverified)}", location)], []
    if required and (kinds := ", ".join(sorted(maybe & set(missing)))):
        return [], [f"another policy may verify something else for {kinds}, which satisfies `required`"]
    if not missing or required:
        return [], []
    if required is None:
        return [], [f"whether {', '.join(missing)} are verified depends on the Kyverno version, which is unknown"]
    return [Reason(f"its validations do not verify {', '.join(missing)}", location)], []


def _find_filtered_validations(
    policy: ImagePolicy, kyverno: Kyverno, demand: Demand, all_policies: list[ImagePolicy]
) -> tuple[list[Verification], list[str]]:
    """Return the validations whose filters leave some images unverified, and the reasons why the result is
    uncertain."""
    required_names = _names(policy, demand)
    verifications = _list_effective(policy)
    relevant = [v for v in verifications if v.attestation in required_names]
    if all(includes_all_images(v.begins, policy.references) for v in relevant):
        return [], []
    required = effective_settings(policy, kyverno)[0]
    certain, maybe = _verified_otherwise(policy, demand, all_policies)
    content = bool(certain) or len(relevant) < len(verifications)
    if required and not content and not maybe:
        return [], []
    if any(v.begins is None for v in relevant):
        return [], ["a validation filters images with an expression that `auditor` does not support"]
    if required is False or content:
        return relevant, []
    return [], ["it is unknown whether images that a validation filters out are admitted"]


def _sees(policy: ImagePolicy, view: NamespaceView, operation: str) -> Applicability:
    constraints = policy.spec("matchConstraints")
    if constraints is None:
        return never("it has no `matchConstraints`", policy.at())
    excluded = list(items(constraints, "excludeResourceRules"))
    rules = [_rule(r, operation, policy) for r in items(constraints, "resourceRules")]
    conditions = items(policy.object.node, "spec", "matchConditions")
    parts = [
        in_namespace(policy.namespace, view, policy.at()),
        any_of(rules) if rules else never("it has no `resourceRules`", policy.at(constraints)),
        *(
            none_of(_rule(r, operation, policy), "its `excludeResourceRules` exclude Pods", policy.at(r))
            for r in excluded
        ),
        meets_conditions(conditions, view, operation, policy.at, "its match condition"),
    ]
    if operation == "UPDATE":
        parts.append(_includes_ephemeral_containers(policy, constraints, excluded))
    return all_of([*parts, selected_objects(constraints, view, policy.object, "Pods")])


def _includes_ephemeral_containers(policy: ImagePolicy, constraints: Node, excluded: list[Node]) -> Applicability:
    """Return whether the policy applies to ephemeral containers. Kyverno adds this subresource only to the webhooks of
    ClusterPolicies (read at v1.19)."""
    rules = [r for r in items(constraints, "resourceRules") if _rule(r, "UPDATE", policy, DEBUGGING).low > NEVER]
    if rules and not any(_rule(r, "UPDATE", policy, DEBUGGING).high > NEVER for r in excluded):
        return YES
    return sometimes(
        f"it does not match pods/{DEBUGGING}, so containers that are added to a running Pod are not verified",
        policy.at(constraints),
    )


def _rule(node: Node, operation: str, policy: ImagePolicy, subresource: str = "") -> Applicability:
    def texts(key: str) -> list[str]:
        return [item.text for item in node.children(key)]

    at = policy.at(node)
    if not matches_resource(node, "", "v1", f"pods/{subresource}" if subresource else "pods"):
        return never(f"it matches {', '.join(texts('resources')) or 'nothing'}, not Pods", at)
    if not {operation, "*"} & set(texts("operations")):
        return never(f"it matches {', '.join(texts('operations')) or 'no operation'}, not {operation}", at)
    if node.text_at("scope") == "Cluster":
        return NO
    if texts("resourceNames"):
        return sometimes(f"it matches only Pods named {', '.join(texts('resourceNames'))}", at)
    return YES
