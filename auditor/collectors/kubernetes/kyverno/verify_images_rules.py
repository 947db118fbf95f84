"""`verifyImages` rules of ClusterPolicies and Policies: to which Pods they apply, and what they require of images."""

from msgspec.structs import replace

from auditor.analysis.kubernetes.values import items
from auditor.collectors.kubernetes.admission.extent import ALWAYS, NEVER, YES, Applicability, Reason, all_of, never
from auditor.collectors.kubernetes.admission.match_conditions import meets_conditions
from auditor.collectors.kubernetes.admission.requests import POD, GroupVersionKind
from auditor.collectors.kubernetes.admission.rules import NAMES, PREDICATES, AdmissionRule, Claim, Demand, in_namespace
from auditor.collectors.kubernetes.admission.selectors import NamespaceView
from auditor.collectors.kubernetes.kyverno import attestations
from auditor.collectors.kubernetes.kyverno.effective_action import release, verify_rule_rejects
from auditor.collectors.kubernetes.kyverno.match import find_matched_namespaces, rule_excludes, rule_matches
from auditor.collectors.kubernetes.kyverno.policies import Entry, Policy, Rule
from auditor.collectors.kubernetes.kyverno.preconditions import preconditions
from auditor.collectors.kubernetes.patterns.automata import wildcard
from auditor.collectors.kubernetes.patterns.references import COMPLETED
from auditor.model.record import Remark


def verify_rules(
    policy: Policy, rule: Rule, identity: str, refused: list[Remark], version: str | None
) -> list[AdmissionRule]:
    """Return a rule for image signatures and, if the entries have attestations, one for each predicate."""
    claims, doubts = _claims(policy, rule)
    verifies_signature = [entry.signatures and not _requires_no_signature(entry, version) for entry in rule.entries]
    signing = [claim for claim, signed in zip(claims, verifies_signature, strict=True) if signed]
    shortfalls = [
        Reason("it has no attestors and therefore verifies nothing", policy.at(e.node))
        for e in rule.entries
        if _requires_no_signature(e, version)
    ][: not any(verifies_signature)]
    if not any(entry.signatures for entry in rule.entries):
        text = "it verifies attestations only, not the image signature"
        shortfalls.append(Reason(text, policy.at(rule.entries[0].node), attestations_only=True))
    extractor = rule.node.get("imageExtractors", "Pod")
    elsewhere = []
    if extractor is not None and not extractor.is_null:
        elsewhere.append(Reason("its `imageExtractors` do not read the images of the containers", policy.at(extractor)))
    signature_rule = AdmissionRule(
        id=identity,
        policy_kind=policy.object.kind,
        policy_name=f"{policy.namespace}/{policy.object.name}" if policy.namespace else policy.object.name,
        rule_name=rule.name,
        at=policy.at(rule.node),
        claims=signing,
        tape=COMPLETED,
        applies_to=lambda view, operation: rule_applies(policy, rule, view, operation),
        rejects=lambda view, modern: verify_rule_rejects(policy, rule, view, release(version, modern=modern)),
        policy_defects=refused,
        shortfalls=shortfalls + elsewhere,
        doubts=[doubts[index] for index, signed in enumerate(verifies_signature) if signed and index in doubts],
        namespaces=frozenset([policy.namespace]) if policy.namespace else find_matched_namespaces(rule.node),
    )
    rules, required = [signature_rule], attestations.rule_attestations(rule)
    for demand in PREDICATES if required else ():
        verified, lacking, unsure = _predicate_claims(policy, rule, required, demand, claims, doubts)
        rules.append(
            replace(signature_rule, demand=demand, claims=verified, shortfalls=lacking + elsewhere, doubts=unsure)
        )
    return rules


# upstream: kyverno/kyverno pkg/engine/internal/imageverifier.go, up to 1.19
def _requires_no_signature(entry: Entry, version: str | None) -> bool:
    """Return whether an entry requires no signature.

    From 1.19, Kyverno rejects an image that must be verified but has no attestors. Before, another policy could verify
    it.
    """
    modern = release(version, modern=True).is_at_least(1, 19) is not False
    return not entry.attestors and not entry.attestations and not (entry.required and modern)


def _claims(policy: Policy, rule: Rule) -> tuple[list[Claim], dict[int, str]]:
    """Return the image patterns of each entry, and doubts by the number of the entry."""
    claims: list[Claim] = []
    doubts: dict[int, str] = {}
    for index, entry in enumerate(rule.entries):
        if any("{{" in text for text in entry.skips):
            doubts[index] = f"a variable sets which images rule `{rule.name}` exempts"
        skip = entry.node.get("skipImageReferences")
        skips = [text for text in entry.skips if "{{" not in text]
        claims.append(
            Claim(
                [wildcard(text) for text in entry.references],
                [wildcard(text) for text in skips],
                policy.at(entry.node.get("imageReferences") or entry.node),
                policy.at(skip if skip is not None else entry.node),
                skip_texts=skips,
            )
        )
    return claims, doubts


def _predicate_claims(
    policy: Policy,
    rule: Rule,
    required: list[attestations.EntryAttestation],
    demand: Demand,
    claims: list[Claim],
    doubts: dict[int, str],
) -> tuple[list[Claim], list[Reason], list[str]]:
    """Return (claims, shortfalls, doubts) for the requirement of a predicate."""
    verified, lacking, unsure = [], [], []
    for index, entry in enumerate(rule.entries):
        entry_attestations = [a for a in required if a.entry is entry and a.predicate == demand]
        if any(not a.shortfall() for a in entry_attestations):
            verified.append(claims[index])
            unsure += [doubts[index]] if index in doubts else []
        lacking += [Reason(a.shortfall(), policy.at(a.at)) for a in entry_attestations if a.shortfall()]
    if verified:
        return verified, [], unsure
    return [], lacking or [Reason(f"it does not verify the {NAMES[demand]}", policy.at(required[0].node))], []


def rule_applies(
    policy: Policy, rule: Rule, view: NamespaceView, operation: str, gvk: GroupVersionKind = POD
) -> Applicability:
    """Return whether a rule applies to objects of a kind. This depends on the namespace and conditions of the policy,
    `match`, `exclude`, preconditions and earlier rules."""
    place, cel_conditions = policy.at, items(rule.node, "celPreconditions")
    parts = [
        in_namespace(policy.namespace, view, policy.at()),
        rule_matches(rule.node, view, operation, place, gvk),
        rule_excludes(rule.node, view, operation, place, gvk),
        preconditions(rule.node.get("preconditions"), view, operation, place, gvk.kind),
        meets_conditions(policy.conditions, view, operation, place, "the match condition of the webhook", gvk.kind),
        meets_conditions(cel_conditions, view, operation, place, "the CEL precondition", gvk.kind),
    ]
    for earlier in policy.rules[: policy.rules.index(rule)] if policy.apply_one else ():
        if _same_run(rule, earlier):
            parts.append(_negate_earlier_rule(policy, earlier, view, operation, gvk))
    return all_of(parts)


# upstream: kyverno/kyverno pkg/engine/image_verify.go, up to 1.19
# upstream: kyverno/kyverno pkg/engine/validation.go, up to 1.19
def _same_run(rule: Rule, earlier: Rule) -> bool:
    """Return whether `applyRules: One` can skip a rule because of an earlier one.

    Kyverno evaluates `verifyImages` and `validate` separately. The second evaluation also includes checks of digests
    and of earlier verification.
    """
    if rule.entries:
        return bool(earlier.entries)
    return earlier.validate is not None or any(entry.required or entry.verify_digest for entry in earlier.entries)


def _negate_earlier_rule(
    policy: Policy, earlier: Rule, view: NamespaceView, operation: str, gvk: GroupVersionKind
) -> Applicability:
    matched = rule_matches(earlier.node, view, operation, policy.at, gvk)
    extent = all_of([matched, rule_excludes(earlier.node, view, operation, policy.at, gvk)])
    if extent.high == NEVER:
        return YES
    at = policy.at(policy.object.node.get("spec", "applyRules"))
    skipped = never(f"`applyRules` is One, and rule `{earlier.name}` applies first", at)
    return skipped if extent.low > NEVER else replace(skipped, high=ALWAYS, doubts=extent.doubts)
