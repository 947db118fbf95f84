"""Verify timestamps (RFC 3161), which prove that a signature existed at a certain time.

They are needed for transparency logs whose entries contain no time.

`rfc3161-client` is not strict enough here: it accepts signatures with MD5 or SHA-1, without signed attributes, or for
another content type, and does not expose these fields. It also rejects an authority whose chain has no self-signed root.
"""

import hashlib
from datetime import UTC, datetime
from typing import Any

from auditor.readers.der import DerValue, InvalidDer
from auditor.readers.oci.certificates import is_issued_by, load_certificate
from auditor.readers.oci.strict_json import InvalidContent, UnsupportedContent
from auditor.readers.oci.trusted_root import Authority, TrustedRoot
from auditor.readers.timestamp_algorithms import WEAK, has_weak_algorithm

_SEQUENCE, _SET, _OCTETS, _OID, _CONTEXT_0 = 0x30, 0x31, 0x04, 0x06, 0xA0
_TIME = 0x18
_SIGNED_DATA = bytes.fromhex("2a864886f70d010702")
_TIMESTAMP_INFO = bytes.fromhex("2a864886f70d0109100104")
_CONTENT_TYPE, _DIGEST = bytes.fromhex("2a864886f70d010903"), bytes.fromhex("2a864886f70d010904")
_HASHES = {
    bytes.fromhex(f"60864801650304020{last}"): name for last, name in enumerate(("sha256", "sha384", "sha512"), 1)
}
_ECDSA = {bytes.fromhex(f"2a8648ce3d04030{last}"): name for last, name in enumerate(("sha256", "sha384", "sha512"), 2)}


def verify_timestamp(stamp: bytes, signature: bytes, root: TrustedRoot) -> datetime:
    """Return the time at which the signature existed.

    Raises InvalidContent if the timestamp belongs to other data, and UnsupportedContent if no authority in the trusted
    root created it.
    """
    try:
        if has_weak_algorithm(stamp):
            raise UnsupportedContent(f"its timestamp {WEAK}")
        return _verify(stamp, signature, root)
    except InvalidDer:
        raise InvalidContent("its timestamp is invalid") from None


def _verify(stamp: bytes, signature: bytes, root: TrustedRoot) -> datetime:
    response = DerValue(0, stamp, stamp).children(_SEQUENCE)[0].children(_SEQUENCE, _SEQUENCE)
    kind, signed = response[1].children(_OID, _CONTEXT_0)[:2]
    if kind.content != _SIGNED_DATA:
        raise InvalidDer
    parts = signed.children(_SEQUENCE)[0].children(0x02, _SET, _SEQUENCE)
    kind, wrapped = parts[2].children(_OID, _CONTEXT_0)[:2]
    content = wrapped.children(_OCTETS)[0].content
    certificates = [certificate for value in parts[3:] if value.tag == _CONTEXT_0 for certificate in value.children()]
    signers = parts[-1].children(_SEQUENCE)
    if kind.content != _TIMESTAMP_INFO or len(signers) != 1:
        raise InvalidDer
    information = DerValue(0, content, content).children(_SEQUENCE)[0].children(0x02, _OID, _SEQUENCE, 0x02, _TIME)
    algorithm, digest = information[2].children(_SEQUENCE, _OCTETS)[:2]
    if _hash(algorithm, signature) != digest.content:
        raise InvalidContent("its timestamp belongs to another signature")
    moment = _parse_time(information[4].content)
    _verify_signer(signers[0], content, [value.whole for value in certificates], moment, root)
    return moment


def _parse_time(text: bytes) -> datetime:
    seconds = text.decode("ascii", "replace").removesuffix("Z").partition(".")[0]
    try:
        return datetime.strptime(seconds, "%Y%m%d%H%M%S").replace(tzinfo=UTC)
    except ValueError:
        raise InvalidDer from None


def _hash(algorithm: DerValue, data: bytes) -> bytes:
    name = _HASHES.get(algorithm.children(_OID)[0].content)
    if name is None:
        raise UnsupportedContent("its timestamp uses an unsupported hash algorithm")
    return hashlib.new(name, data).digest()


def _verify_signer(
    signer: DerValue, content: bytes, certificates: list[bytes], moment: datetime, root: TrustedRoot
) -> None:
    """Verify the signature of a timestamp.

    Raises InvalidDer, or UnsupportedContent if no authority in the trusted root created it.
    """
    parts = signer.children()[2:6]
    if [attribute.tag for attribute in parts] != [_SEQUENCE, _CONTEXT_0, _SEQUENCE, _OCTETS]:
        raise InvalidDer
    algorithm, attributes, signature_algorithm, signature = parts
    attribute_values = {}
    for attribute in attributes.children():
        name, values = attribute.children(_OID, _SET)[:2]
        attribute_values[name.content] = b"".join(value.content for value in values.children())
    if attribute_values.get(_CONTENT_TYPE) != _TIMESTAMP_INFO or attribute_values.get(_DIGEST) != _hash(
        algorithm, content
    ):
        raise InvalidDer
    data = bytes([_SET]) + attributes.whole[1:]
    hash_name = (
        _ECDSA.get(signature_algorithm.children(_OID)[0].content) or _HASHES[algorithm.children(_OID)[0].content]
    )
    for authority in root.timestamp_authorities:
        if authority.period.includes(moment):
            for certificate in _signing_certificates(authority, certificates, moment):
                if _is_for_timestamps(certificate) and _is_signature(
                    certificate.public_key(), signature.content, data, hash_name
                ):
                    return
    raise UnsupportedContent("its timestamp was not created by an authority in the trusted root")


def _signing_certificates(authority: Authority, certificates: list[bytes], moment: datetime) -> list[Any]:
    """Return the certificates that can sign for an authority: its first one, and those in the timestamp that it
    issued."""
    first, *issuers = authority.chain
    authority_certificates = [first] if not issuers or is_issued_by(first, issuers, moment) else []
    return authority_certificates + [
        certificate
        for certificate in map(load_certificate, certificates)
        if is_issued_by(certificate, authority.chain, moment)
    ]


def _is_for_timestamps(certificate: Any) -> bool:
    from cryptography import x509

    try:
        usages = certificate.extensions.get_extension_for_class(x509.ExtendedKeyUsage).value
    except x509.ExtensionNotFound, x509.DuplicateExtension, ValueError:
        return False
    return x509.oid.ExtendedKeyUsageOID.TIME_STAMPING in usages


def _is_signature(public: Any, signature: bytes, data: bytes, hash_name: str) -> bool:
    from cryptography.exceptions import InvalidSignature
    from cryptography.hazmat.primitives import hashes
    from cryptography.hazmat.primitives.asymmetric import ec, padding, rsa

    algorithm: hashes.HashAlgorithm = (
        hashes.SHA256() if hash_name == "sha256" else hashes.SHA384() if hash_name == "sha384" else hashes.SHA512()
    )
    try:
        if isinstance(public, ec.EllipticCurvePublicKey):
            public.verify(signature, data, ec.ECDSA(algorithm))
        elif isinstance(public, rsa.RSAPublicKey):
            public.verify(signature, data, padding.PKCS1v15(), algorithm)
        else:
            return False
    except InvalidSignature:
        return False
    return True
