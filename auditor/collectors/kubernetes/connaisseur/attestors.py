"""The attestors of Connaisseur's rules: trust roots of the validator that a rule refers to."""

from collections.abc import Iterator

from msgspec.structs import replace

from auditor.analysis.kubernetes.values import items
from auditor.collectors.kubernetes.admission.attestors import (
    KeyLookup,
    TrustedAttestor,
    attestor_in_kms,
    attestors_in_secret,
    attestors_in_text,
)
from auditor.collectors.kubernetes.admission.identities import make_identity, split_identity
from auditor.collectors.kubernetes.admission.keys import PUBLIC_KEYS
from auditor.collectors.kubernetes.connaisseur.configuration import Rule
from auditor.model.facts.kubernetes import SignerGroup
from auditor.readers.text.yaml import Node


def trust_roots(rule: Rule, lookup: KeyLookup) -> Iterator[TrustedAttestor]:
    """Return the trust roots of a rule, numbered as in the validator.

    A rule without `trustRoot` uses the one with the name `default`. `*` requires all of them, or as many as `threshold`
    sets.
    """
    name = rule.node.text_at("with", "trustRoot") or "default"
    required = [node.text for node in rule.node.children("with", "required")]
    threshold = _number(rule.option("threshold"))
    roots = list(enumerate(items(rule.validator, "trustRoots"), 1))
    if name != "*":
        chosen = [(number, root) for number, root in roots if root.text_at("name") == name]
    elif required and threshold <= len(required):
        chosen = [(number, root) for number, root in roots if root.text_at("name") in required]
    else:
        chosen = roots
    needed = max(threshold, len(required)) or len(chosen)
    joint = (SignerGroup(number=0, verifies="signature", needed=needed),) if name == "*" and needed > 1 else ()
    for number, root in chosen:
        is_required = name == "*" and len(chosen) > 1 and root.text_at("name") in required
        own = (SignerGroup(number=number, verifies="signature", needed=1),) if is_required else ()
        alternatives = (
            max(0, len(chosen) - threshold) if name == "*" and threshold and root.text_at("name") not in required else 0
        )
        yield replace(_root(root, rule, lookup), path=str(number), alternatives=alternatives, signer_groups=joint + own)


def _root(root: Node, rule: Rule, lookup: KeyLookup) -> TrustedAttestor:
    base = TrustedAttestor(
        "",
        root,
        "signature",
        "notary" if rule.kind in {"notaryv1", "notation"} else "key",
        ignores_transparency_log=rule.node.boolean_at("with", "verifyInTransparencyLog") is False,
    )
    keyless = root.get("keyless")
    if keyless is not None and keyless.kind == "map":
        identity = make_identity(
            *(keyless.text_at(key) for key in ("issuer", "issuerRegex", "subject", "subjectRegex"))
        )
        identities, ignores = (
            split_identity(identity, literally=True),
            rule.node.boolean_at("with", "verifySCT") is False,
        )
        return replace(
            base, node=keyless, form="keyless", identities=identities, ignores_certificate_transparency=ignores
        )
    value = next((v for key in ("key", "cert") if (v := root.get(key)) is not None and v.text), root)
    base = replace(base, node=value)
    if base.form == "key" and root.text_at("key"):
        base = replace(base, key_labels=PUBLIC_KEYS)
    reference = value.text.strip() if value.kind == "scalar" else ""
    if reference.startswith("k8s://"):
        namespace, _, name = reference.removeprefix("k8s://").partition("/")
        return attestors_in_secret(base, namespace, name, lookup)[0]
    if "://" in reference[:20]:
        return attestor_in_kms(base, reference)
    return attestors_in_text(base, reference)[0]


def _number(node: Node | None) -> int:
    number = node.plain() if node is not None and node.tag == "int" else 0
    return number if isinstance(number, int) and 0 < number < 1000 else 0
