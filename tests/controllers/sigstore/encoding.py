"""Keys, signatures and encodings that the parts of the substitute for Sigstore share."""

import base64
import hashlib
import json
from typing import Any

from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat


def create_key() -> ec.EllipticCurvePrivateKey:
    return ec.generate_private_key(ec.SECP256R1())


def sign(key: ec.EllipticCurvePrivateKey, data: bytes) -> bytes:
    return key.sign(data, ec.ECDSA(hashes.SHA256()))


def encode_public_key(key: ec.EllipticCurvePrivateKey, encoding: Encoding = Encoding.DER) -> bytes:
    return key.public_key().public_bytes(encoding, PublicFormat.SubjectPublicKeyInfo)


def compute_key_id(key: ec.EllipticCurvePrivateKey) -> bytes:
    return sha256(encode_public_key(key))


def sha256(data: bytes) -> bytes:
    return hashlib.sha256(data).digest()


def encode_base64(data: bytes) -> str:
    return base64.b64encode(data).decode()


def encode_json(value: Any) -> bytes:
    """Return the canonical form, over which Rekor and TUF sign."""
    return json.dumps(value, sort_keys=True, separators=(",", ":")).encode()
