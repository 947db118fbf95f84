"""Admission policies for the images of `my-org` in the namespace `prod`."""

from typing import Any

from tests.controllers.offline import GITHUB_ROOT
from tests.controllers.sigstore.server import ISSUER

CYCLONEDX, SPDX = "https://cyclonedx.org/bom", "https://spdx.dev/Document"
PUBLIC_KEY = """\
-----BEGIN PUBLIC KEY-----
MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEDco8bg0XHLlT9M93DwSlMg5sKRrN
yi7V+tjiCr5jHHRqDIT6udbT4tjka/oyJUUcUO4a60VT0HAJovef12s66w==
-----END PUBLIC KEY-----
"""
WITHOUT_LOGS = {"ctlog": {"insecureIgnoreTlog": True, "insecureIgnoreSCT": True}}
GITHUB_SIGSTORE = {"trustedRoot": {"value": GITHUB_ROOT}} | WITHOUT_LOGS
KEY = {"key": {"data": PUBLIC_KEY}}
_LOG = {"url": "https://rekor.sigstore.dev"}
_IMAGES = "ghcr.io/my-org/*"
_PODS = {"resources": ["pods", "pods/ephemeralcontainers"], "operations": ["CREATE", "UPDATE"]}


def trust(*subjects: str, field: str = "subject") -> dict[str, Any]:
    """Return an attestor for workflows that sign with the public Sigstore."""
    return {"ctlog": _LOG, "keyless": {"identities": [{"issuer": ISSUER, field: subject} for subject in subjects]}}


def require_signature(*attestors: dict[str, Any]) -> dict[str, Any]:
    """Return an ImageValidatingPolicy for which one of the attestors is enough."""
    check = f"verifyImageSignatures(image, {_name_attestors(len(attestors))}) > 0"
    return {
        "apiVersion": "policies.kyverno.io/v1",
        "kind": "ImageValidatingPolicy",
        "metadata": {"name": "images"},
        "spec": {
            "failurePolicy": "Fail",
            "validationActions": ["Deny"],
            "evaluation": {"background": {"enabled": False}},
            "webhookConfiguration": {"timeoutSeconds": 30},
            "matchConstraints": {
                "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "prod"}},
                "resourceRules": [{"apiGroups": [""], "apiVersions": ["v1"], **_PODS}],
            },
            "matchImageReferences": [{"glob": _IMAGES}],
            "attestors": [{"name": f"signer{number}", "cosign": each} for number, each in enumerate(attestors)],
            "validations": [_validate("The image is not signed.", check)],
        },
    }


def require_all(
    *attestors: dict[str, Any], builder: str, sbom: str = CYCLONEDX, provenance: dict[str, Any] | None = None
) -> dict[str, Any]:
    """Also require both attestations. `builder` is a condition for `ID`. `provenance` is a separate attestor for it."""
    policy, signers = require_signature(*attestors), _name_attestors(len(attestors))
    spec = policy["spec"]
    spec["attestors"] += [{"name": "builder", "cosign": provenance}] if provenance else []
    types = {"sbom": sbom, "provenance": "https://slsa.dev/provenance/v1"}
    spec["attestations"] = [{"name": name, "intoto": {"type": url}} for name, url in types.items()]
    verify = "verifyAttestationSignatures(image, attestations.{}, {}) > 0".format
    condition = builder.replace("ID", "extractPayload(image, attestations.provenance).predicate.runDetails.builder.id")
    is_attested = verify("provenance", "[attestors.builder]" if provenance else signers)
    spec["validations"] += [
        _validate("The image needs provenance.", f"{is_attested} && {condition}"),
        _validate("The image needs an SBOM.", verify("sbom", signers)),
    ]
    return policy


def require_signature_in_cluster_policy(signature_type: str, **subject: str) -> dict[str, Any]:
    verification = {
        "type": signature_type,
        "imageReferences": [_IMAGES],
        "failureAction": "Enforce",
        "attestors": [{"entries": [{"keyless": {"issuer": ISSUER, "rekor": _LOG, **subject}}]}],
    }
    match = {"any": [{"resources": {"kinds": ["Pod"], "namespaces": ["prod"]}}]}
    rules = [{"name": "signed", "match": match, "verifyImages": [verification]}]
    return {
        "apiVersion": "kyverno.io/v1",
        "kind": "ClusterPolicy",
        "metadata": {"name": "images"},
        "spec": {"background": False, "webhookTimeoutSeconds": 30, "rules": rules},
    }


def _name_attestors(count: int) -> str:
    return f"[{', '.join(f'attestors.signer{number}' for number in range(count))}]"


def _validate(message: str, condition: str) -> dict[str, str]:
    images = "(images.containers + images.initContainers + images.ephemeralContainers)"
    return {"message": message, "expression": f"{images}.all(image, {condition})"}
