"""Creates the facts of Kyverno's policies and rules."""

from collections.abc import Iterator

from auditor.analysis.vocabulary.controllers import KYVERNO
from auditor.collectors import Yielded
from auditor.collectors.kubernetes.admission.extent import YES, Applicability
from auditor.collectors.kubernetes.admission.facts import admission_policy, verify_rule
from auditor.collectors.kubernetes.admission.selectors import requirements
from auditor.collectors.kubernetes.kyverno.effective_action import ENFORCING, effective_actions, release
from auditor.collectors.kubernetes.kyverno.failure_policy import failure_policy, ignore_set_by
from auditor.collectors.kubernetes.kyverno.image_policies.policies import ImagePolicy, effective_settings
from auditor.collectors.kubernetes.kyverno.image_policies.verifying import enforces
from auditor.collectors.kubernetes.kyverno.installation import Kyverno
from auditor.collectors.kubernetes.kyverno.policies import Entry, Override, Policy, Rule
from auditor.model.facts.kubernetes import VerifyEntry
from auditor.model.gap import Gap
from auditor.model.record import Remark

_VERSION = "depends on the Kyverno version, which is unknown."


def policy_fact(
    policy: Policy | ImagePolicy, *, verifies: bool, reaches: Applicability, defects: list[Remark], kyverno: Kyverno
) -> Iterator[Yielded]:
    """Return the fact and gaps of a policy."""
    at = policy.at(
        policy.spec("webhookConfiguration", "failurePolicy") or policy.spec("failurePolicy") or policy.spec()
    )
    failure = failure_policy(policy.failure_policy, kyverno)
    yield from admission_policy(
        policy,
        KYVERNO,
        at,
        failure,
        namespace=policy.namespace,
        timeout=policy.timeout_seconds,
        verifies=verifies,
        reaches=reaches,
        defects=defects,
        ignore_set_by=ignore_set_by(policy.failure_policy, kyverno),
    )


def rule_fact(policy: Policy, rule: Rule, identity: str, reaches: Applicability, kyverno: Kyverno) -> Iterator[Yielded]:
    """Return the fact and gaps of a `verifyImages` rule. `action` and `overrides` are None if they depend on an unknown
    version."""
    possible = [
        action
        for modern in kyverno.modes()
        for action in effective_actions(policy, rule, release(kyverno.version_text, modern=modern))
    ]
    actions = {_normalized_action(action.default) for action in possible}
    overrides = {tuple(_override(override) for override in action.overrides) for action in possible}
    for field, candidates in (("action", actions), ("overrides", overrides)):
        if len(candidates) > 1:
            reason, source = f"The effective action {_VERSION}", policy.object.document.source
            yield Gap(f"verify_rule.{field}", identity, reason, "kyverno.version-dependent-action", source=source)
    mutates = any(entry.mutate_digest for entry in rule.entries)
    entries = [_entry(policy, entry, mutates) for entry in rule.entries if not entry.only_digests]
    if any(entry.references is None for entry in entries):
        reason = "A variable sets which images are verified."
        source = policy.object.document.source
        yield Gap("verify_rule.entries.references", identity, reason, "kyverno.variable-images", source=source)
    default = actions.pop() if len(actions) == 1 else None
    listed = list(overrides.pop()) if len(overrides) == 1 else None
    yield from verify_rule(policy, rule.name, identity, reaches, default, listed, entries)


def _normalized_action(action: str) -> str:
    return "Enforce" if action in ENFORCING else "Audit"


def _override(override: Override) -> str:
    where = list(override.namespaces)
    if override.selector is not None:
        parts = (f"{key} {operator} {' '.join(values)}" for key, operator, values in requirements(override.selector))
        where.append("{" + ", ".join(map(str.strip, parts)) + "}")
    return f"{', '.join(where) or '*'}: {_normalized_action(override.action)}"


def _entry(policy: Policy, entry: Entry, mutates: bool) -> VerifyEntry:
    variable = any("{{" in text for text in entry.references)
    return VerifyEntry(
        references=None if variable else entry.references,
        skips=entry.skips,
        signatures=entry.signatures,
        required=entry.required,
        mutate_digest=mutates,
        verify_digest=entry.verify_digest,
        attestations=[
            text for a in entry.attestations if (text := (a.get("type") or a.get("predicateType") or a).text)
        ],
        formats=[{"SigstoreBundle": "bundle", "Notary": "notation"}.get(entry.kind, "legacy")],
        at=policy.at(entry.node),
    )


def _list_formats(policy: ImagePolicy, kyverno: Kyverno) -> list[str]:
    """Return the formats that the attestors read. Kyverno detects bundles since version 1.17."""
    cosign = ["legacy"] if kyverno.version is not None and kyverno.version < (1, 17) else ["bundle", "legacy"]
    attestors = policy.object.node.children("spec", "attestors")
    return sorted({name for each in attestors for name in (cosign if each.get("notary") is None else ["notation"])})


def image_rule_fact(policy: ImagePolicy, identity: str, reaches: Applicability, kyverno: Kyverno) -> Iterator[Yielded]:
    """Return the fact and gaps of an ImageValidatingPolicy's only rule."""
    required, mutate, verify = effective_settings(policy, kyverno)
    source = policy.object.document.source
    for field, value in (("required", required), ("mutate_digest", mutate), ("verify_digest", verify)):
        if value is None:
            reason = f"Whether Kyverno applies this setting {_VERSION}"
            yield Gap(
                f"verify_rule.entries.{field}", identity, reason, "kyverno.version-dependent-setting", source=source
            )
    if policy.by_expression is not None:
        reason = "A CEL expression selects which images are verified."
        yield Gap("verify_rule.entries.references", identity, reason, "kyverno.expression-images", source=source)
    entry = VerifyEntry(
        references=None if policy.by_expression is not None else policy.references or ["*"],
        skips=[],
        signatures=any(not v.attestation for v in policy.verified) or bool(policy.not_understood),
        required=required,
        mutate_digest=mutate,
        verify_digest=verify,
        attestations=sorted({a.type for a in policy.attestations}),
        formats=_list_formats(policy, kyverno),
        at=policy.at(
            policy.spec("validationConfigurations") or policy.spec("matchImageReferences") or policy.object.node
        ),
    )
    yield from verify_rule(
        policy, "validations", identity, reaches, "Enforce" if enforces(policy) == YES else "Audit", [], [entry]
    )
