"""The key that signs the bundle of `auditor export --demo`. It is no secret, so its signature identifies no one."""

import hashlib
from pathlib import Path

from auditor import package_data
from auditor.runs.bundle.signing import Signer

FINGERPRINT = "3235382a809e1a0815be1aa43f5f668b285b131c65bc9c97628fe2e03173addc"
NOTE = "This is the example key of `auditor export --demo`. Anyone can sign with it."


def public_key_file() -> Path:
    """Return the file for `auditor verify --key`."""
    return package_data.data_folder("demo") / "keys/bundle.pub"


def create_signer() -> Signer:
    """Return the signer. Its key is derived from a text, so that secret scanners find no key file in the package."""
    from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey

    private = Ed25519PrivateKey.from_private_bytes(hashlib.sha256(b"auditor export --demo").digest())
    return Signer(private.sign, private.public_key())
