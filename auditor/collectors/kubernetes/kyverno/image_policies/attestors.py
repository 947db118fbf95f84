"""The attestors of an ImageValidatingPolicy that its validations use."""

from collections.abc import Iterator

from msgspec import UNSET, UnsetType
from msgspec.structs import replace

from auditor.analysis.kubernetes.values import items
from auditor.collectors.kubernetes.admission.attestors import (
    KeyLookup,
    TrustedAttestor,
    attestor_in_kms,
    classify_mirror,
    classify_root,
    keep_joint_groups,
)
from auditor.collectors.kubernetes.admission.identities import identity, split_identity
from auditor.collectors.kubernetes.admission.keys import PUBLIC_KEYS
from auditor.collectors.kubernetes.kyverno.attestors import attestors_from_text
from auditor.collectors.kubernetes.kyverno.image_policies.policies import ImagePolicy
from auditor.model.facts.kubernetes import SignerGroup, TrustRoot
from auditor.readers.text.cel import list_names
from auditor.readers.text.yaml import Node


def used_attestors(policy: ImagePolicy, lookup: KeyLookup) -> Iterator[TrustedAttestor]:
    """Return the attestors that validations use, numbered as in the policy."""
    return keep_joint_groups(list(_list_attestors(policy, lookup)))


def _list_attestors(policy: ImagePolicy, lookup: KeyLookup) -> Iterator[TrustedAttestor]:
    uses: dict[str, tuple[str, int]] = {}
    for verification in policy.verified:
        purpose = "attestation" if verification.attestation else "signature"
        alternatives = max(0, len(verification.attestors) - max(1, verification.needed))
        for name in verification.attestors:
            if uses.get(name, ("attestation", 0))[0] == "attestation":
                uses[name] = (purpose, max(alternatives, uses.get(name, ("", 0))[1]))
    for expression in policy.not_understood:
        for name in sorted(list_names(expression.text).keys_of("attestors")):
            uses.setdefault(name, ("signature", 0))
    for number, node in enumerate(items(policy.object.node.get("spec"), "attestors"), 1):
        name = node.raw_text_at("name")
        if node.get("name") is None or name not in uses:
            continue
        (purpose, alternatives), verifies = uses[name], _list_verified(policy, name)
        groups = tuple(_list_signer_groups(policy, name))
        for attestor in _attestor(node, policy.object.node, lookup):
            used = replace(
                attestor, purpose=purpose, alternatives=alternatives, verifies=verifies, signer_groups=groups
            )
            yield replace(used, path=f"{number}{attestor.path}")


def _list_signer_groups(policy: ImagePolicy, name: str) -> Iterator[SignerGroup]:
    """Yield the groups of an attestor, from the validations that apply to the image of each container."""
    types = {"": "signature"} | {attestation.name: attestation.type for attestation in policy.attestations}
    calls = dict.fromkeys(
        (types.get(each.attestation, ""), frozenset(each.attestors), each.needed)
        for each in policy.verified
        if each.begins == () and "containers" in each.categories
    )
    for number, (verifies, names, needed) in enumerate(calls, 1):
        if name in names:
            yield SignerGroup(number=number, verifies=verifies, needed=needed)


def _list_verified(policy: ImagePolicy, name: str) -> list[str] | UnsetType:
    """Return `signature` and the predicate types that an attestor verifies."""
    if policy.not_understood:
        return UNSET
    types = {"": "signature"} | {attestation.name: attestation.type for attestation in policy.attestations}
    return sorted({types.get(each.attestation, "") for each in policy.verified if name in each.attestors})


def _attestor(node: Node, policy: Node, lookup: KeyLookup) -> list[TrustedAttestor]:
    cosign, notary = node.get("cosign"), node.get("notary")
    if notary is not None and notary.kind == "map":
        certs = notary.get("certs", "value") or notary.get("certs")
        if certs is None or certs.kind != "scalar":
            return [TrustedAttestor("", notary, "", "notary", unread="an expression sets the certificates")]
        attestors = attestors_from_text(TrustedAttestor("", certs, "", "notary"), certs.text, policy, lookup)
        return [replace(each, form="notary") for each in attestors]
    if cosign is None or cosign.kind != "map":
        return [TrustedAttestor("", node, "", "none")]

    base = TrustedAttestor(
        "",
        cosign,
        "",
        "key",
        ignores_transparency_log=cosign.boolean_at("ctlog", "insecureIgnoreTlog") is True,
        ignores_certificate_transparency=cosign.boolean_at("ctlog", "insecureIgnoreSCT") is True,
        trust_roots=_read_trust_roots(cosign),
        accepts_timestamps=cosign.boolean_at("ctlog", "insecureIgnoreTlog") is True
        and any(cosign.get(*path) is not None for path in (("trustedRoot",), ("tuf",), ("ctlog", "tsaCertChain"))),
        proof_repository=cosign.text_at("source", "repository"),
        key_state="placeholder" if "FILL_IN" in cosign.text_at("trustedRoot", "value") else "",
    )
    forms = [part for form in ("key", "keyless", "certificate") if (part := _form(base, cosign, form, policy, lookup))]
    if len(forms) > 1:  # Kyverno does not document the precedence, so all of them count
        return [replace(t, path=f".{number}{t.path}") for number, part in enumerate(forms, 1) for t in part]
    return forms[0] if forms else [TrustedAttestor("", node, "", "none")]


def _read_trust_roots(cosign: Node) -> tuple[TrustRoot, ...]:
    """Return the trusted Sigstore instances. The TUF settings of Kyverno do not apply to this kind of policy."""
    if text := cosign.text_at("trustedRoot", "value"):
        return ("unread",) if "FILL_IN" in text else classify_root(text)
    if cosign.text_at("trustedRoot", "expression") or cosign.text_at("keyless", "roots"):
        return ("unread",)
    return classify_mirror(mirror) if (mirror := cosign.text_at("tuf", "mirror")) else ("public",)


def _form(base: TrustedAttestor, cosign: Node, form: str, policy: Node, lookup: KeyLookup) -> list[TrustedAttestor]:
    value = cosign.get(form)
    if value is None or value.kind != "map":
        return []
    if form == "key":
        return _key(base, value, policy, lookup)
    if form == "keyless":
        listed = list(items(value, "identities"))
        identities = tuple(each for node in listed for each in split_identity(identity(node), literally=True))
        return [
            replace(base, node=value, form="keyless", identities=identities, has_several_identities=len(listed) > 1)
        ]
    cert = value.get("cert", "value") or value.get("cert")
    if cert is None or cert.kind != "scalar":
        return [replace(base, node=value, form="certificate")]
    return attestors_from_text(
        replace(base, node=cert, form="certificate", pinned_leaf=True), cert.text, policy, lookup
    )


def _key(base: TrustedAttestor, key: Node, policy: Node, lookup: KeyLookup) -> list[TrustedAttestor]:
    data, kms, expression = key.get("data"), key.get("kms"), key.get("expression")
    if data is not None and data.text:
        return attestors_from_text(replace(base, node=data, key_labels=PUBLIC_KEYS), data.text, policy, lookup)
    if kms is not None and kms.text:
        return [attestor_in_kms(replace(base, node=kms), kms.text)]
    if expression is not None:
        tenant = any(word in expression.text for word in ("object.", "request.", "oldObject."))
        shown = " ".join(expression.text.split())[:200]
        base = replace(base, node=expression, reference=shown)
        if tenant:
            return [replace(base, key_state="tenant")]
        return [replace(base, key_state="variable", unread=f"the expression `{shown}` sets the key")]
    return attestors_from_text(base, "", policy, lookup)
