"""The attestors of a ClusterImagePolicy: its authorities, of which an image must satisfy one. Static authorities are
part of coverage."""

from collections.abc import Iterator

from msgspec.structs import replace

from auditor.analysis.kubernetes.values import items
from auditor.collectors.kubernetes.admission.attestors import KeyLookup, TrustedAttestor, attestor_in_kms
from auditor.collectors.kubernetes.admission.identities import identity, split_identity
from auditor.collectors.kubernetes.admission.keys import PUBLIC_KEYS, read_keys
from auditor.collectors.kubernetes.sigstore.policies import Authority, ImagePolicy
from auditor.readers.text.yaml import Node


def policy_attestors(policy: ImagePolicy, lookup: KeyLookup, home: str, roots: set[str]) -> Iterator[TrustedAttestor]:
    """Return the authorities that verify signatures, numbered as in the policy.

    `home`: namespace of the controller. `roots`: TrustRoots in the manifests.
    """
    alternatives = max(0, sum(1 for a in policy.authorities if not a.denies) - 1)
    for number, authority in enumerate(policy.authorities, 1):
        if authority.form not in {"key", "keyless"}:
            continue
        value = authority.node.get(authority.form) or authority.node
        base = TrustedAttestor(
            str(number),
            value,
            "attestation" if authority.attestations else "signature",
            authority.form,
            ignores_transparency_log=_ignores_log(authority),
            trust_roots=("unread",) if _has_own_root(value) else ("default",),
            accepts_timestamps=bool(authority.node.raw_text_at("rfc3161timestamp", "trustRootRef")),
            proof_repository=next((each.text_at("oci") for each in items(authority.node, "source")), ""),
            alternatives=alternatives,
        )
        yield (
            _key(base, value, lookup, home)
            if authority.form == "key"
            else _read_keyless_attestor(base, value, authority.node, roots)
        )


def _has_own_root(keyless: Node) -> bool:
    return bool(keyless.raw_text_at("trustRootRef")) or keyless.get("ca-cert") is not None


def _ignores_log(authority: Authority) -> bool:
    """Return whether signatures are accepted without an entry in a transparency log.

    By default, keyless signatures require the public log, and signatures with a key require none. A signed timestamp
    replaces the entry.
    """
    log, root = authority.node.get("ctlog"), authority.node.get("keyless", "trustRootRef")
    if authority.node.raw_text_at("rfc3161timestamp", "trustRootRef"):
        return False
    if log is None or log.is_null:
        return authority.form == "key" or (root is not None and bool(root.text))
    return not (log.raw_text_at("url") or log.raw_text_at("trustRootRef"))


def _key(base: TrustedAttestor, key: Node, lookup: KeyLookup, home: str) -> TrustedAttestor:
    """Return the attestor for a key. If a text contains several keys, the first one counts."""
    data, kms, name = key.get("data"), key.get("kms"), key.get("secretRef", "name")
    if kms is not None and kms.text:
        return attestor_in_kms(replace(base, node=kms), kms.text)
    if name is not None and name.text:
        text = lookup.single_value(home, name.text)
        secret = replace(base, node=name, form="secret", reference=f"k8s://{home}/{name.text}")
        if text is None:
            return replace(secret, unread=f"no manifest contains Secret `{home}/{name.text}` with exactly one key")
        parsed_key = read_keys(text, PUBLIC_KEYS)[0]
        return replace(secret, key=parsed_key, key_state=parsed_key.state)
    parsed_key = read_keys(data.text if data is not None else "", PUBLIC_KEYS)[0]
    return replace(base, node=data if data is not None else key, key=parsed_key, key_state=parsed_key.state)


def _read_keyless_attestor(base: TrustedAttestor, keyless: Node, authority: Node, roots: set[str]) -> TrustedAttestor:
    listed = map(identity, items(keyless, "identities"))
    identities = tuple(each for written in listed for each in split_identity(written, literally=True))
    ignored = keyless.get("insecureIgnoreSCT")
    ignores = ignored is not None and ignored.tag == "bool" and ignored.text.lower() == "true"
    attestor = replace(base, identities=identities, ignores_certificate_transparency=ignores)
    for part in ("keyless", "ctlog", "rfc3161timestamp"):
        name = authority.raw_text_at(part, "trustRootRef")
        if name and name not in roots:
            return replace(attestor, reference=f"TrustRoot/{name}", unread=f"no manifest contains TrustRoot `{name}`")
    return attestor
