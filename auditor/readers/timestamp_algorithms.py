"""The algorithms with which a timestamp (RFC 3161) proves a time.

Two different documents can be given the same MD5 or SHA-1 hash, so a signature with these hashes can be moved to a
forged timestamp or certificate. OpenSSL accepts both, so this module reads the algorithms itself.
"""

import base64
import re
from collections.abc import Iterator

from auditor.readers.der import DerValue, InvalidDer

_INTEGER, _OID, _SEQUENCE, _SET, _CONTEXT_0 = 0x02, 0x06, 0x30, 0x31, 0xA0
_RSA_PSS = bytes.fromhex("2a864886f70d01010a")
_FAMILIES = {
    "6086480165030402": range(1, 11),  # the hashes SHA-2 and SHA-3
    "2a864886f70d0101": (1, *range(11, 17)),  # RSA with the hash that the signer names, or with SHA-2
    "2a8648ce3d02": (1,),  # ECDSA with the hash that the signer names
    "2a8648ce3d0403": range(1, 5),  # ECDSA with SHA-2
    "6086480165030403": range(1, 20),  # DSA, ECDSA and RSA with SHA-2 or SHA-3, and ML-DSA
    "2b65": (112, 113),  # Ed25519 and Ed448
}
"""Beginning of an object identifier in DER -> its accepted last numbers."""
_ACCEPTED = frozenset(bytes([*bytes.fromhex(start), last]) for start, ends in _FAMILIES.items() for last in ends)
_PEM = re.compile(rb"-----BEGIN [A-Z0-9 ]+-----([^-]+)-----END")

WEAK = "uses MD5, SHA-1 or an unknown algorithm, and therefore proves no time"
"""Continues a sentence about a timestamp."""


def has_weak_algorithm(stamp: bytes, authorities: bytes = b"") -> bool:
    """Return whether the proof of a timestamp depends on an algorithm that is not accepted. `authorities`: the trusted
    certificates in PEM format, if any. Raises ValueError for damaged data."""
    trusted = b"".join(base64.b64decode(block) for block in _PEM.findall(authorities))
    try:
        return not all(map(_is_accepted, _list_algorithms(stamp, trusted)))
    except ValueError, IndexError:
        raise InvalidDer("it is incomplete, or not in DER format") from None


def _list_algorithms(stamp: bytes, trusted: bytes) -> Iterator[DerValue]:
    """Yield the algorithms of the stamped hash, of the signatures, and of the certificates."""
    response = DerValue(0, stamp, stamp).children(_SEQUENCE)[0]
    token = response.children(_SEQUENCE, _SEQUENCE)[1]
    signed_data = token.children(_OID, _CONTEXT_0)[1].children(_SEQUENCE)[0]
    parts = signed_data.children(_INTEGER, _SET, _SEQUENCE)

    information = parts[2].children(_OID, _CONTEXT_0)[1].children()[0].children(_SEQUENCE)[0]
    imprint = information.children(_INTEGER, _OID, _SEQUENCE)[2]
    yield imprint.children(_SEQUENCE)[0]

    for signer in parts[-1].children():
        # After its version and its name, the only sequences of a signer are its hash and its signature algorithm.
        yield from (field for field in signer.children()[2:] if field.tag == _SEQUENCE)

    certificates = parts[3].children() if parts[3].tag == _CONTEXT_0 else []
    for certificate in (each for each in certificates if each.tag == _SEQUENCE):
        content, algorithm = certificate.children(_SEQUENCE, _SEQUENCE)[:2]
        if not _is_root(content, trusted):
            yield algorithm


def _is_root(content: DerValue, trusted: bytes) -> bool:
    """Return whether nothing depends on the signature of a certificate. Many roots have signed themselves with SHA-1."""
    _, issuer, _, subject, key = (field.whole for field in content.children() if field.tag == _SEQUENCE)
    if trusted:  # a forged certificate can also name itself as its issuer
        return key in trusted
    return issuer == subject


def _is_accepted(algorithm: DerValue) -> bool:
    name, *parameters = algorithm.children(_OID)
    if name.content != _RSA_PSS:
        return name.content in _ACCEPTED
    # The first parameter of PSS is its hash. Without it, the hash is SHA-1.
    fields = parameters[0].children() if parameters else []
    return bool(fields) and fields[0].tag == _CONTEXT_0 and _is_accepted(fields[0].children(_SEQUENCE)[0])
