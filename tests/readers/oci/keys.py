"""Sign with each type of key."""

from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, padding, rsa
from nacl import bindings


def on_curve(curve, hashed):
    key = ec.derive_private_key(7, curve)
    return key, lambda data: key.sign(data, ec.ECDSA(hashed))


def by_rsa(size):
    key = rsa.generate_private_key(65537, size)
    return key, lambda data: key.sign(data, padding.PKCS1v15(), hashes.SHA256())


def by_ed25519(*, hashed):
    """`hashed`: of the hash of the data, as cosign 3 does it."""
    key = ed25519.Ed25519PrivateKey.from_private_bytes(bytes(32))

    def sign(data):
        state = bindings.crypto_sign_ed25519ph_state()
        bindings.crypto_sign_ed25519ph_update(state, data)
        secret = key.private_bytes_raw() + key.public_key().public_bytes_raw()
        return bindings.crypto_sign_ed25519ph_final_create(state, secret)

    return key, sign if hashed else key.sign
