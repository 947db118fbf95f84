"""Creates facts for the policies, rules and attestors of any admission controller, with a gap for each unknown
value."""

from collections.abc import Iterator, Sequence
from typing import Any, Literal, cast

from msgspec import UNSET, UnsetType

from auditor.analysis.kubernetes.objects import Object, doubt_gap
from auditor.analysis.vocabulary.controllers import ENGINES
from auditor.collectors import Yielded
from auditor.collectors.kubernetes.admission.attestors import TrustedAttestor
from auditor.collectors.kubernetes.admission.extent import NEVER, Applicability
from auditor.collectors.kubernetes.admission.policies import AnyPolicy
from auditor.model.facts.kubernetes import AdmissionPolicy, Attestor, VerifyEntry, VerifyRule
from auditor.model.gap import Gap, gap_at
from auditor.model.place import At
from auditor.model.record import Remark
from auditor.words import list_cited, sentence


def reaches_production_pods(extent: Applicability) -> bool | None:
    """Return whether a rule with this range can apply to any Pod, None if unknown."""
    return True if extent.low > NEVER else False if extent.high == NEVER else None


def doubt_sentence(doubts: Sequence[str]) -> str:
    """Return why a result is uncertain, as a sentence."""
    return sentence(doubts[0] if doubts else "the result depends on evidence that is missing")


Failure = tuple[Literal["Fail", "Ignore"] | None, str]
"""(effective failure policy, reason)."""


def admission_policy(
    policy: AnyPolicy,
    engine: str,
    at: At,
    failure: Failure,
    *,
    namespace: str = "",
    timeout: int,
    verifies: bool,
    reaches: Applicability,
    defects: list[Remark],
    ignore_set_by: Literal["policy", "flag"] | UnsetType = UNSET,
) -> Iterator[Yielded]:
    """Return the fact and gaps of a policy."""
    obj = policy.object
    if failure[0] is None:
        yield doubt_gap("admission_policy.failure_policy", policy.id, failure[1], source=obj.document.source)
    if defects:  # the cluster may still use an earlier version, which no manifest contains
        first = defects[0]
        reason = f"{ENGINES[engine]} rejects the policy because {first.message}. It is not active."
        values = list_cited(first.message)
        yield gap_at(
            first.at, "admission_policy", policy.id, reason, "admission.rejected-policy", values=values, unapplied=True
        )
    reaches_production = reaches_production_pods(reaches)
    if reaches_production is None:
        yield _unknown_reach_gap("admission_policy", policy.id, obj, reaches)
    yield (
        policy.id,
        AdmissionPolicy(
            at=at,
            engine=engine,
            kind=obj.kind,
            name=obj.name,
            namespace=namespace,
            verifies=verifies,
            failure_policy=failure[0],
            failure_reason=failure[1],
            ignore_set_by=ignore_set_by,
            timeout_seconds=timeout,
            defects=defects,
            reaches_production=reaches_production,
        ),
    )


def verify_rule(
    policy: AnyPolicy,
    name: str,
    identity: str,
    reaches: Applicability,
    action: str | None,
    overrides: list[str] | None,
    entries: list[VerifyEntry],
) -> Iterator[Yielded]:
    """Return the fact and gaps of a rule that verifies images."""
    reaches_production = reaches_production_pods(reaches)
    if reaches_production is None:
        yield _unknown_reach_gap("verify_rule", identity, policy.object, reaches)
    yield (
        identity,
        VerifyRule(
            at=entries[0].at,
            policy=policy.id,
            rule=name,
            action=cast("Literal['Enforce', 'Audit'] | None", action),
            overrides=overrides,
            entries=entries,
            reaches_production=reaches_production,
        ),
    )


def _unknown_reach_gap(kind: str, identity: str, obj: Object, reaches: Applicability) -> Gap:
    field, doubt = f"{kind}.reaches_production", doubt_sentence(reaches.doubts)
    return doubt_gap(field, identity, doubt, source=obj.document.source, hint=obj.hint, hint_type=obj.hint_type)


def attestor_fact(policy: AnyPolicy, rule: str, trusted: TrustedAttestor) -> Iterator[Yielded]:
    """Return the fact and gaps of an attestor."""
    identity = f"{rule}/attestor {trusted.path}"
    fingerprint: str | None = trusted.key.fingerprint if trusted.key is not None else ""
    at = At(source=policy.object.document.source, line=policy.at(trusted.node).line)
    if trusted.unread:
        fingerprint = None
        reason, values = sentence(trusted.unread), list_cited(trusted.unread)
        yield gap_at(at, "attestor.fingerprint", identity, reason, "admission.unread-key", values=values)
    is_running = policy.object.document.uri.startswith("kubernetes://")  # `auditor init` then has no file to refer to
    unclear = next((signer for signer in trusted.identities if signer.wide is None), None)
    if unclear is not None:
        expression = unclear.subject_regexp or unclear.issuer_regexp
        reason, hint = f"`auditor` does not support the expression `{expression}`.", "Set the full issuer and subject."
        code = "admission.unsupported-expression"
        yield gap_at(at, "attestor.identities.wide", identity, reason, code, values=(expression,), hint=hint)
    yield (
        identity,
        Attestor(
            at=policy.at(trusted.node),
            policy=policy.id,
            rule=rule,
            form=cast("Any", trusted.form),
            fingerprint=fingerprint,
            public_key=(is_running and trusted.key is not None and trusted.key.encoded) or UNSET,
            key_state=trusted.key_state,
            known_sample=trusted.key.sample if trusted.key is not None else "",
            reference=trusted.reference,
            identities=list(trusted.identities),
            has_several_identities=trusted.has_several_identities or UNSET,
            ignores_transparency_log=trusted.ignores_transparency_log,
            ignores_certificate_transparency=trusted.ignores_certificate_transparency,
            trust_roots=list(trusted.trust_roots),
            accepts_timestamps=trusted.accepts_timestamps or UNSET,
            proof_repository=trusted.proof_repository or UNSET,
            pinned_leaf=trusted.pinned_leaf,
            alternatives=trusted.alternatives,
            signer_groups=list(trusted.signer_groups) or UNSET,
            purpose=cast("Any", trusted.purpose),
            verifies=trusted.verifies,
            entry=trusted.entry,
        ),
    )
