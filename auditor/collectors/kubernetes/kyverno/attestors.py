"""The attestors of a `verifyImages` rule: keys, certificates and keyless identities, and how many of them must
match."""

import itertools
import re
from collections.abc import Iterator

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.kubernetes.values import items
from auditor.collectors.kubernetes.admission.attestors import (
    KeyLookup,
    TrustedAttestor,
    attestor_in_kms,
    attestors_in_secret,
    attestors_in_text,
    keep_joint_groups,
)
from auditor.collectors.kubernetes.admission.identities import identity, split_identity
from auditor.collectors.kubernetes.admission.keys import Key
from auditor.collectors.kubernetes.kyverno.policies import Entry, Rule
from auditor.model.facts.kubernetes import SignerGroup
from auditor.readers.text.yaml import Node, text_of

_REFERENCE = re.compile(r"^(k8s|awskms|gcpkms|azurekms|hashivault|pkcs11|gitlab|https?)://")
_VARIABLE = re.compile(r"\{\{\s{0,20}([A-Za-z0-9_]{1,63})")
_MAX_NESTING = 8


def rule_attestors(rule: Rule, lookup: KeyLookup) -> Iterator[TrustedAttestor]:
    """Return the attestors in all entries of a rule. An entry that requires verification without attestors and
    attestations has one with the form `none`."""
    return keep_joint_groups(list(_list_attestors(rule, lookup)))


def _list_attestors(rule: Rule, lookup: KeyLookup) -> Iterator[TrustedAttestor]:
    number = 0
    groups = itertools.count(1)
    positions = itertools.count()
    for entry in rule.entries:
        position = next(positions) if len(rule.entries) > 1 and not entry.only_digests else UNSET
        if not entry.attestors and not entry.attestations:
            number += 1
            if not entry.only_digests:
                yield TrustedAttestor(str(number), entry.node, "signature", "none", entry=position)
        for purpose, name, attestor_set in _sets(entry):
            members = list(_set_attestors(attestor_set, rule, entry, lookup, 0))
            joint = SignerGroup(number=next(groups), verifies=name, needed=_count_needed(attestor_set, members))
            for trusted in members:
                number += 1
                for each in trusted:
                    path = f"{number}{each.path}"
                    yield replace(
                        each, path=path, purpose=purpose, verifies=[name], entry=position, signer_groups=(joint,)
                    )


def _count_needed(node: Node, members: list[list[TrustedAttestor]]) -> int:
    """Return how many attestors of a set must have signed. For nested sets, this is a lower limit."""
    sizes = sorted(max(1, len(each) - max((one.alternatives for one in each), default=0)) for each in members)
    count = node.text_at("count")
    return int(count) if count.isdecimal() and len(count) < 6 and int(count) else sum(sizes)


def _sets(entry: Entry) -> Iterator[tuple[str, str, Node]]:
    """Yield (purpose, `signature` or the predicate type, attestor set)."""
    yield from (("signature", "signature", node) for node in entry.attestors)
    for attestation in entry.attestations:
        name = attestation.text_at("type") or attestation.text_at("predicateType")
        yield from (("attestation", name, node) for node in items(attestation, "attestors"))


def _set_attestors(
    node: Node, rule: Rule, entry: Entry, lookup: KeyLookup, depth: int
) -> Iterator[list[TrustedAttestor]]:
    """Return one list for each entry of an attestor set. An entry with several keys, or with a nested set, has several
    attestors."""
    groups = [_entry_attestors(e, rule, entry, lookup, depth) for e in items(node, "entries")]
    expanded = sum(max(1, len(g)) for g in groups) if len(groups) == 1 else len(groups)
    count = node.get("count")
    has_count = count is not None and count.tag == "int" and count.text.isdigit() and len(count.text) < 6
    alternatives = max(0, expanded - int(node.text_at("count"))) if has_count else 0
    for group in groups:
        yield [replace(t, alternatives=t.alternatives + alternatives) for t in group]


def _entry_attestors(node: Node, rule: Rule, entry: Entry, lookup: KeyLookup, depth: int) -> list[TrustedAttestor]:
    nested = node.get("attestor")
    if nested is not None and nested.kind == "map" and depth < _MAX_NESTING:
        inner = list(_set_attestors(nested, rule, entry, lookup, depth + 1))
        return [replace(t, path=f".{n}{t.path}") for n, group in enumerate(inner, 1) for t in group]
    for form in ("keys", "keyless", "certificates"):
        value = node.get(form)
        if value is None or value.kind != "map":
            continue
        if form == "keyless":
            identities = split_identity(identity(value), literally=entry.kind == "SigstoreBundle")
            attestors = [replace(_base(value, "keyless"), identities=identities)]
        else:
            attestors = _keys(value, rule, lookup) if form == "keys" else _certificates(value, rule, lookup)
        repository = node.text_at("repository") or entry.node.text_at("repository")
        attestors = [replace(t, proof_repository=repository) for t in attestors]
        return [replace(t, form="notary") for t in attestors] if entry.kind == "Notary" else attestors
    return [TrustedAttestor("", node, "", "none")]


def _base(node: Node, form: str) -> TrustedAttestor:
    """Return an attestor without a key or identity, with its settings for the logs."""
    tlog, sct = node.boolean_at("rekor", "ignoreTlog") is True, node.boolean_at("ctlog", "ignoreSCT") is True
    base = TrustedAttestor("", node, "", form, ignores_transparency_log=tlog, ignores_certificate_transparency=sct)
    base = replace(base, accepts_timestamps=tlog and bool(node.text_at("ctlog", "tsaCertChain")))
    return replace(base, trust_roots=("unread",)) if node.text_at("roots") else base


def _keys(node: Node, rule: Rule, lookup: KeyLookup) -> list[TrustedAttestor]:
    base = _base(node, "key")
    secret, kms, public = node.get("secret"), node.get("kms"), node.get("publicKeys")
    # upstream: kyverno/kyverno pkg/engine/internal/imageverifier.go, up to 1.19
    if public is not None and public.text:
        # Kyverno treats a text with another label as the address of a key.
        return attestors_from_text(
            replace(base, node=public, key_labels=("PUBLIC KEY",)), public.text, rule.node, lookup
        )
    if secret is not None and secret.kind == "map":
        name, namespace = secret.text_at("name"), secret.text_at("namespace")
        return attestors_in_secret(base, namespace, name, lookup)
    if kms is not None and kms.text:
        return [attestor_in_kms(base, kms.text)]
    return [replace(base, key=Key("broken"), key_state="broken")]


def attestors_from_text(base: TrustedAttestor, text: str, rule: Node, lookup: KeyLookup) -> list[TrustedAttestor]:
    """Return the attestors in `publicKeys`, which contains PEM blocks, a reference or variables."""
    text = text.strip()
    if "{{" in text:
        return _variable(base, text, rule, lookup)
    match = _REFERENCE.match(text)
    if match is None:
        return attestors_in_text(base, text)
    if match[1] == "k8s":
        namespace, _, name = text.removeprefix("k8s://").partition("/")
        return attestors_in_secret(base, namespace, name, lookup)
    return [attestor_in_kms(base, text)]


def _variable(base: TrustedAttestor, text: str, rule: Node, lookup: KeyLookup) -> list[TrustedAttestor]:
    """Return the attestor for a key from a variable. The key is known if a manifest contains the ConfigMap. A key that
    depends on the request is chosen by the author of the workload."""
    reference = " ".join(text.split())[:200]
    base = replace(base, reference=reference)
    chosen_by_tenant = replace(base, key_state="tenant")
    unknown = replace(base, key_state="variable", unread=f"the variable `{reference}` sets the key")
    if "request." in text:
        return [chosen_by_tenant]
    match = _VARIABLE.search(text)
    for context in items(rule, "context"):
        if match is None or context.text_at("name") != match[1]:
            continue
        source = context.get("configMap")
        namespace, name = text_of(source, "namespace"), text_of(source, "name")
        if "request." in namespace + name or (source is None and "request." in context.text_at("apiCall", "urlPath")):
            return [chosen_by_tenant]
        if source is None or "request." in context.text_at("apiCall", "urlPath") + context.text_at(
            "variable", "jmesPath"
        ):
            return [unknown]
        field = text.partition(".data.")[2].strip(" }")
        text_of_key = lookup.text("ConfigMap", namespace, name, field) if field else None
        if text_of_key is not None:
            return attestors_in_text(base, text_of_key)
        part = f"`{field}` of " if field else ""
        return [replace(unknown, unread=f"no manifest contains {part}ConfigMap `{namespace}/{name}`")]
    return [unknown]


def _certificates(node: Node, rule: Rule, lookup: KeyLookup) -> list[TrustedAttestor]:
    base = _base(node, "certificate")
    cert, chain = node.get("cert"), node.get("certChain")
    if cert is not None and cert.text:
        return attestors_from_text(replace(base, node=cert, pinned_leaf=True), cert.text, rule.node, lookup)
    return [replace(base, node=chain if chain is not None else node)]
