"""Verify Ed25519ph signatures (RFC 8032, 5.1), which cosign 3 creates. WebCrypto does not support them.

An envelope does not name its algorithm. Without this module, the page could therefore not tell a wrong Ed25519 signature
from a valid Ed25519ph signature. `tests/browser/test_ed25519.py` compares the results with those of libsodium.

All values are public, so the arithmetic does not need to take constant time.
"""

import hashlib

KEY_PREFIX = bytes.fromhex("302a300506032b6570032100")
"""Beginning of an Ed25519 key as SubjectPublicKeyInfo."""
_PRIME = 2**255 - 19
_ORDER = 2**252 + 27742317777372353535851937790883648493
_D = -121665 * pow(121666, -1, _PRIME) % _PRIME
_BASE = b"\x58" + b"\x66" * 31
_DOMAIN = b"SigEd25519 no Ed25519 collisions\1\0"
_NEUTRAL = (0, 1)
type _Point = tuple[int, int]


def is_prehashed_signature(key: bytes, signature: bytes, data: bytes) -> bool:
    """Return whether a key of 32 bytes created this signature of the data."""
    scalar = int.from_bytes(signature[32:], "little")
    if len(signature) != 64 or scalar >= _ORDER:
        return False
    try:
        base, public, commitment = map(_decode, (_BASE, key, signature[:32]))
    except ValueError:
        return False
    digest = hashlib.sha512(_DOMAIN + signature[:32] + key + hashlib.sha512(data).digest()).digest()
    return _multiply(base, scalar) == _add(commitment, _multiply(public, int.from_bytes(digest, "little") % _ORDER))


def _decode(data: bytes) -> _Point:
    """Return a point. Raises ValueError if it is not on the curve, or has a small order."""
    sign, y = divmod(int.from_bytes(data, "little"), 2**255)
    square = (y * y - 1) * pow(_D * y * y + 1, -1, _PRIME) % _PRIME
    x = pow(square, (_PRIME + 3) // 8, _PRIME)
    if x * x % _PRIME != square:
        x = x * pow(2, (_PRIME - 1) // 4, _PRIME) % _PRIME
    point = (x if x % 2 == sign else _PRIME - x, y)
    if y >= _PRIME or x * x % _PRIME != square or _multiply(point, 8) == _NEUTRAL:
        raise ValueError("invalid point")
    return point


def _add(first: _Point, second: _Point) -> _Point:
    (x1, y1), (x2, y2) = first, second
    product = _D * x1 * x2 * y1 * y2 % _PRIME
    return (
        (x1 * y2 + x2 * y1) * pow(1 + product, -1, _PRIME) % _PRIME,
        (y1 * y2 + x1 * x2) * pow(1 - product, -1, _PRIME) % _PRIME,
    )


def _multiply(point: _Point, scalar: int) -> _Point:
    result = _NEUTRAL
    for bit in f"{scalar:b}":
        result = _add(result, result)
        if bit == "1":
            result = _add(result, point)
    return result
