"""Attestors of any admission controller: keys, certificates, keyless identities and their trust roots. Also reads keys
from Secrets and ConfigMaps."""

import base64
from collections import Counter
from collections.abc import Iterator

from msgspec import UNSET, Struct, UnsetType
from msgspec.structs import replace

from auditor.analysis.kubernetes.objects import Object
from auditor.collectors.kubernetes.admission.keys import ALL_LABELS, PUBLIC_KEYS, Key, read_keys
from auditor.model.facts.kubernetes import Identity, SignerGroup, TrustRoot
from auditor.readers.text.yaml import Node


class TrustedAttestor(Struct, frozen=True):
    """An attestor before it becomes a fact."""

    path: str
    """Number within the rule, such as `2.1`."""
    node: Node
    purpose: str
    form: str
    key: Key | None = None
    key_labels: tuple[str, ...] = ALL_LABELS
    """The kinds of PEM blocks that the controller accepts in this field."""
    key_state: str = ""
    reference: str = ""
    identities: tuple[Identity, ...] = ()
    ignores_transparency_log: bool = False
    ignores_certificate_transparency: bool = False
    trust_roots: tuple[TrustRoot, ...] = ("default",)
    accepts_timestamps: bool = False
    proof_repository: str = ""
    pinned_leaf: bool = False
    alternatives: int = 0
    signer_groups: tuple[SignerGroup, ...] = ()
    unread: str = ""
    """Why the key could not be read."""
    entry: int | UnsetType = UNSET
    has_several_identities: bool = False
    verifies: list[str] | UnsetType = UNSET


def keep_joint_groups(attestors: list[TrustedAttestor]) -> Iterator[TrustedAttestor]:
    """Yield the attestors of a rule, without the groups for which one signer is enough."""
    needed: Counter[tuple[object, str]] = Counter()
    for entry, joint in {(each.entry, joint) for each in attestors for joint in each.signer_groups}:
        needed[entry, joint.verifies] += joint.needed
    for each in attestors:
        yield replace(
            each, signer_groups=tuple(one for one in each.signer_groups if needed[each.entry, one.verifies] > 1)
        )


class KeyLookup:
    """Finds the Secrets and ConfigMaps in manifests that contain keys."""

    def __init__(self, objects: list[Object]) -> None:
        self._held = {
            (o.kind, o.namespace or "default", o.name): o
            for o in objects
            if o.group == "" and o.kind in {"Secret", "ConfigMap"}
        }

    def text(self, kind: str, namespace: str, name: str, key: str) -> str | None:
        """Return a decoded value, None if no manifest contains it."""
        holder = self._held.get((kind, namespace or "default", name))
        if holder is None:
            return None
        for field in ("stringData", "data"):
            value = holder.node.get(field, key)
            if value is not None and value.kind == "scalar":
                return value.text if field == "stringData" or kind == "ConfigMap" else _decode_value(value.text)
        return None

    def single_value(self, namespace: str, name: str) -> str | None:
        """Return the only value of a Secret, decoded. None if there is no manifest or more than one value."""
        secret = self._held.get(("Secret", namespace or "default", name))
        keys = [key for field in ("stringData", "data") for key, _ in secret.node.pairs(field)] if secret else []
        return self.text("Secret", namespace, name, keys[0]) if len(keys) == 1 else None


def _decode_value(text: str) -> str | None:
    try:
        return base64.b64decode(text, validate=True).decode()
    except ValueError:
        return None


def attestor_in_kms(base: TrustedAttestor, reference: str) -> TrustedAttestor:
    """Return the attestor for a key in a key management service, which is not read."""
    return replace(base, form="kms", reference=reference, unread=f"the key is stored in `{reference}`")


def attestors_in_secret(base: TrustedAttestor, namespace: str, name: str, lookup: KeyLookup) -> list[TrustedAttestor]:
    """Return an attestor for each key in a Secret."""
    reference = f"k8s://{namespace}/{name}"
    base = replace(base, form="secret", reference=reference, key_labels=PUBLIC_KEYS)
    if "{{" in reference:
        state = "tenant" if "request." in reference else "variable"
        return [replace(base, key_state=state, unread="a variable selects the Secret with the key")]
    text = lookup.text("Secret", namespace, name, "cosign.pub")
    if text is None:
        return [replace(base, unread=f"no manifest contains Secret `{namespace}/{name}`")]
    return attestors_in_text(base, text)


def attestors_in_text(base: TrustedAttestor, text: str) -> list[TrustedAttestor]:
    """Return an attestor for each key in a text."""
    keys = read_keys(text, base.key_labels)
    return [
        replace(base, path=f".{n}" if len(keys) > 1 else "", key=key, key_state=key.state)
        for n, key in enumerate(keys, 1)
    ]


def classify_root(text: str) -> tuple[TrustRoot, ...]:
    """Return the instances in the JSON of a trust root. The public root can name GitHub as a timestamp authority."""
    if "fulcio.sigstore.dev" in text:
        return ("public", "github") if "fulcio.githubapp.com" in text else ("public",)
    return ("github",) if "github" in text.lower() else ("other",)


def classify_mirror(url: str) -> tuple[TrustRoot, ...]:
    """Return the instance of a TUF repository. One at another address can be a copy of any instance."""
    known: dict[str, TrustRoot] = {"tuf-repo-cdn.sigstore.dev": "public", "tuf-repo.github.com": "github"}
    return (known.get(url.removeprefix("https://").rstrip("/"), "unread"),)
