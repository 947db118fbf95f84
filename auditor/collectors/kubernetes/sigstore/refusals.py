"""Defects for which policy-controller's webhook rejects a ClusterImagePolicy, as one table for each part of a policy
(`auditor.readers.text.validation_rules`)."""

import re
from collections.abc import Iterator

from auditor.analysis.kubernetes.values import is_set, items
from auditor.collectors.kubernetes.admission.keys import PUBLIC_KEYS, read_keys
from auditor.readers.text.validation_rules import ValidationRule, Violations, find_violations
from auditor.readers.text.yaml import Node

FORMS = ("key", "keyless", "static")
GLOB = re.compile(r"^[a-zA-Z0-9_:/*.@-]{1,1000}$")
_KMS = re.compile(r"^(?:awskms|gcpkms|azurekms|hashivault)://")
_HASHES = ("sha224", "sha256", "sha384", "sha512")
_RESOURCES = {"pods", "deployments", "replicasets", "statefulsets", "daemonsets", "jobs", "cronjobs"}
_OF_OBJECT = ("fetchConfigFile", "includeSpec", "includeObjectMeta", "includeTypeMeta")


def _has_value(node: Node | None) -> bool:
    return node is not None and not node.is_null and bool(node.text or node.entries or node.items)


def keys_set(node: Node, keys: tuple[str, ...]) -> list[str]:
    """Return the keys that are set."""
    return [key for key in keys if is_set(node.get(key))]


def _texts(node: Node, *keys: str) -> list[str]:
    return [key for key in keys if _has_value(node.get(key))]


def _identity_rules(attribute: str) -> Iterator[ValidationRule[Node]]:
    """Return the rules for issuer or subject. An identity must set either the text or the regular expression."""
    ways = (attribute, attribute + "RegExp")
    yield ValidationRule("identities[]", f"has an identity without `{attribute}`", lambda i, _: not _texts(i, *ways))
    yield ValidationRule(
        "identities[]",
        f"has an identity with both `{attribute}` and `{attribute}RegExp`",
        lambda i, _: len(_texts(i, *ways)) == 2,
    )


# upstream: sigstore/policy-controller pkg/apis/policy/v1beta1/clusterimagepolicy_validation.go, up to 0.15
OF_SPEC: tuple[ValidationRule[Node], ...] = (
    ValidationRule("", "it has no `images`", lambda s, _: next(items(s, "images"), None) is None),
    ValidationRule("images[]", "an entry of `images` has no `glob`", lambda i, _: not is_set(i.get("glob"))),
    ValidationRule("images[].glob", "`{it}` is not a valid glob", lambda g, _: not GLOB.match(g.text)),
    ValidationRule(
        "match[].resource",
        "`match` contains the unsupported resource `{it}`",
        lambda r, _: _has_value(r) and r.text not in _RESOURCES,
    ),
    ValidationRule(
        "match[]",
        "`match` has a `selector` but no `resource`",
        lambda m, _: is_set(m.get("selector")) and not _texts(m, "resource", "version", "group"),
    ),
)
OF_AUTHORITY: tuple[ValidationRule[Node], ...] = (
    ValidationRule("", "has neither `key`, `keyless` nor `static`", lambda a, _: not keys_set(a, FORMS)),
    ValidationRule("", "has both `key` and `keyless`", lambda a, _: keys_set(a, FORMS[:2]) == ["key", "keyless"]),
    ValidationRule("", "has both `key` and `static`", lambda a, _: keys_set(a, FORMS) == ["key", "static"]),
    ValidationRule("", "has both `keyless` and `static`", lambda a, _: keys_set(a, FORMS) == ["keyless", "static"]),
    ValidationRule(
        "static",
        "has a `static` action that is neither pass nor fail",
        lambda s, a: keys_set(a, FORMS) == ["static"] and s.raw_text_at("action") not in {"pass", "fail"},
    ),
    ValidationRule(
        "",
        "has `static` and also something to verify",
        lambda a, _: (
            keys_set(a, FORMS) == ["static"]
            and bool(keys_set(a, ("attestations", "source", "ctlog", "rfc3161timestamp")))
        ),
    ),
    ValidationRule("", "has more than one `source`", lambda a, _: len(list(items(a, "source"))) > 1),
    ValidationRule(
        "attestations[]",
        "has an attestation without a `name`",
        lambda attestation, _: not _has_value(attestation.get("name")),
    ),
    ValidationRule(
        "attestations[]",
        "has an attestation without a `predicateType`",
        lambda attestation, _: not _has_value(attestation.get("predicateType")),
    ),
    ValidationRule(
        "attestations[].policy",
        "has an attestation whose policy reads the object",
        lambda p, _: bool(keys_set(p, _OF_OBJECT)),
    ),
)
OF_KEY: tuple[ValidationRule[Node], ...] = (
    ValidationRule("", "has an empty `key`", lambda k, _: not _texts(k, "data", "kms", "secretRef")),
    ValidationRule(
        "",
        "has a `key` with more than one of data, kms and secretRef",
        lambda k, _: len(_texts(k, "data", "kms", "secretRef")) > 1,
    ),
    ValidationRule(
        "hashAlgorithm",
        f"has the hash algorithm `{{it}}`, which is not one of {', '.join(_HASHES)}",
        lambda h, _: _has_value(h) and h.text.lower() not in _HASHES,
    ),
    ValidationRule(
        "data",
        "has a key that cannot be parsed",
        lambda d, _: _has_value(d) and read_keys(d.text, PUBLIC_KEYS)[0].state != "parsed",
    ),
    ValidationRule(
        "kms", "has `{it}`, which is not a valid KMS key", lambda s, _: _has_value(s) and not _KMS.match(s.text)
    ),
)
OF_KEYLESS: tuple[ValidationRule[Node], ...] = (
    ValidationRule("", "has `keyless` without identities", lambda k, _: next(items(k, "identities"), None) is None),
    ValidationRule(
        "", "has `keyless` with both `url` and `ca-cert`", lambda k, _: len(keys_set(k, ("url", "ca-cert"))) == 2
    ),
    *_identity_rules("issuer"),
    *_identity_rules("subject"),
)
OF_TEXT: tuple[ValidationRule[Node], ...] = (
    ValidationRule(
        "",
        "the `type` of a policy is neither cue nor rego",
        lambda p, _: (kind := p.get("type")) is None or kind.text not in {"cue", "rego"},
    ),
    ValidationRule("", "a policy has no text", lambda p, _: not _texts(p, "data", "configMapRef", "remote")),
    ValidationRule(
        "",
        "a policy has more than one of data, configMapRef and remote",
        lambda p, _: len(_texts(p, "data", "configMapRef", "remote")) > 1,
    ),
    ValidationRule(
        "configMapRef",
        "the `configMapRef` of a policy has no name or no key",
        lambda c, _: len(_texts(c, "name", "key")) < 2,
    ),
    ValidationRule("remote", "a `remote` policy has no `sha256sum`", lambda r, _: not _texts(r, "sha256sum")),
)


def refusals(obj: Node, home: str, *, needs_authorities: bool) -> Violations:
    """Return the defects of a ClusterImagePolicy. See `read_image_policy` for the settings of the controller."""
    spec = obj.get("spec")
    location = spec if spec is not None else obj
    yield from find_violations(OF_SPEC, location, location)
    authorities = list(items(spec, "authorities"))
    if not authorities and needs_authorities:
        yield "it has no `authorities`", location
    policies = [location.get("policy")]
    for number, authority in enumerate(authorities):
        name = authority.get("name")
        prefix = f"authority `{name.text if _has_value(name) and name is not None else f'authority-{number}'}` "
        yield from ((prefix + defect, node) for defect, node in find_violations(OF_AUTHORITY, authority, authority))
        for form, table in (("key", OF_KEY), ("keyless", OF_KEYLESS)):
            value = authority.get(form)
            if value is not None and keys_set(authority, FORMS) == [form]:
                yield from ((prefix + defect, node) for defect, node in find_violations(table, value, value))
        namespace = authority.get("key", "secretRef", "namespace")
        if namespace is not None and namespace.text not in {"", home}:
            yield f"{prefix}has a key in namespace `{namespace.text}`, not in that of the controller", namespace
        policies += [attestation.get("policy") for attestation in items(authority, "attestations")]
    for policy in policies:
        yield from find_violations(OF_TEXT, policy, policy) if is_set(policy) else ()
