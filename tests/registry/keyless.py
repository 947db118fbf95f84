"""Keyless signatures for recorded responses, in the format of cosign 2. They are the same in each run."""

from __future__ import annotations

import base64
import json
from typing import Any

from cryptography.hazmat.primitives.asymmetric import ec

from auditor.readers.oci.verification import ENVELOPE
from tests.registry.authority import PEM, Authority
from tests.registry.writing import SIMPLE_SIGNING, Shelf, encoded, envelope, signature, statement

_AUTHORITY = Authority("example", seed=2027)
_KEY = ec.derive_private_key(2030, ec.SECP256R1())


def trusted_root() -> str:
    """Return the trusted root that verifies the signatures. It has a timestamp authority instead of a log."""
    document = _AUTHORITY.document() | {"tlogs": [], "timestampAuthorities": [_AUTHORITY.stamps()]}
    return json.dumps(document) + "\n"


def sign(shelf: Shelf, digest: str, **certificate: Any) -> None:
    payload = encoded(
        {"critical": {"image": {"docker-manifest-digest": digest}, "type": "cosign container image signature"}}
    )
    signed = signature(_KEY, payload)
    annotations = _annotations(signed, base64.b64decode(signed), certificate)
    shelf.attach(digest, ".sig", shelf.keep(SIMPLE_SIGNING, payload) | {"annotations": annotations})


def attest(shelf: Shelf, digest: str, kind: str, predicate: Any, **certificate: Any) -> None:
    signed = envelope(statement(digest, kind, predicate), _KEY)
    annotations = _annotations("", encoded(signed), certificate)
    shelf.attach(digest, ".att", shelf.keep(ENVELOPE, signed) | {"annotations": annotations})


def _annotations(signed: str, stamped: bytes, certificate: dict[str, Any]) -> dict[str, str]:
    return {
        "dev.cosignproject.cosign/signature": signed,
        "dev.sigstore.cosign/certificate": _AUTHORITY.leaf(_KEY, **certificate).public_bytes(PEM).decode(),
        "dev.sigstore.cosign/rfc3161timestamp": _AUTHORITY.stamp(stamped),
    }
