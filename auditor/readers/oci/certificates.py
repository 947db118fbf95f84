"""Verify the certificates of keyless signatures. They are valid for some minutes and contain the identity of a person
or workflow."""

import contextlib
import hashlib
import re
from datetime import UTC, datetime
from typing import Any

from msgspec import Struct

from auditor.readers.der import InvalidDer, split_der
from auditor.readers.oci.strict_json import InvalidContent
from auditor.readers.oci.trust import Identity, is_signature
from auditor.readers.oci.trusted_root import Authority, TrustedRoot

_ISSUER, _ISSUER_TEXT = "1.3.6.1.4.1.57264.1.1", "1.3.6.1.4.1.57264.1.8"
_OTHER_NAME = "1.3.6.1.4.1.57264.1.7"
_RUN = "1.3.6.1.4.1.57264.1.21"
_UTF8 = 0x0C


class CertificateIdentity(Struct, frozen=True):
    """The identity in a certificate."""

    names: list[str]
    issuer: str
    """The identity provider that confirmed the names."""
    must_be_logged: bool
    """Whether signatures with this certificate must be in a transparency log."""
    run: str = ""
    """The URL of the CI run that requested the certificate."""

    def matches(self, signer: Identity) -> bool:
        """Return whether a trusted signer has this identity."""
        return _matches_pattern(signer.issuer, self.issuer) and any(
            _matches_pattern(signer.identity, name) for name in self.names
        )


def _matches_pattern(pattern: str, text: str) -> bool:
    if pattern == text:
        return bool(text)
    if not (pattern.startswith("^") and pattern.endswith("$")):
        return False
    with contextlib.suppress(re.error):
        return re.fullmatch(pattern, text) is not None
    return False


def load_certificate(data: bytes) -> Any:
    """Load a certificate in PEM or DER format. Raises InvalidContent."""
    from cryptography import x509

    try:
        return x509.load_pem_x509_certificate(data) if b"-----BEGIN" in data else x509.load_der_x509_certificate(data)
    except ValueError:
        raise InvalidContent("its certificate is invalid") from None


def to_der(certificate: Any) -> bytes:
    """Return a certificate in DER format."""
    from cryptography.hazmat.primitives import serialization

    return bytes(certificate.public_bytes(serialization.Encoding.DER))


def read_identity(certificate: Any, root: TrustedRoot, moment: datetime) -> CertificateIdentity:
    """Return the identity in a certificate that was used at `moment`.

    Raises InvalidContent if the certificate was not valid then, does not come from a trusted authority, or is not for
    code signing.
    """
    from cryptography import x509

    if not certificate.not_valid_before_utc <= moment <= certificate.not_valid_after_utc:
        raise InvalidContent("its certificate was not valid at the time of signing")
    authority = _find_authority(certificate, root, moment)
    try:
        usages = certificate.extensions.get_extension_for_class(x509.ExtendedKeyUsage).value
        usage = certificate.extensions.get_extension_for_class(x509.KeyUsage).value
        if x509.oid.ExtendedKeyUsageOID.CODE_SIGNING not in usages or not usage.digital_signature:
            raise InvalidContent("its certificate is not for code signing")
        if authority.certificates_are_logged:
            _check_certificate_log(certificate, authority.chain[0], root)
        names, issuer = _read_names(certificate), _read_issuer(certificate)
        return CertificateIdentity(names, issuer, authority.signatures_are_logged, _read_run(certificate))
    except x509.ExtensionNotFound, x509.DuplicateExtension, ValueError:
        raise InvalidContent("its certificate lacks the extensions for code signing") from None


def _find_authority(certificate: Any, root: TrustedRoot, moment: datetime) -> Authority:
    """Return the authority that issued a certificate."""
    for authority in root.authorities:
        if authority.period.includes(moment) and is_issued_by(certificate, authority.chain, moment):
            return authority
    raise InvalidContent("its certificate was not issued by an authority in the trusted root")


def is_issued_by(certificate: Any, chain: list[Any], moment: datetime) -> bool:
    """Return whether the first certificate of the chain issued `certificate`, each other one issued its predecessor,
    and all of them were valid at `moment`."""
    from cryptography.exceptions import InvalidSignature

    issued = certificate
    for issuer in chain:
        if not issuer.not_valid_before_utc <= moment <= issuer.not_valid_after_utc:
            return False
        try:
            issued.verify_directly_issued_by(issuer)
        except ValueError, TypeError, InvalidSignature:
            return False
        issued = issuer
    return bool(chain)


def _check_certificate_log(certificate: Any, issuer: Any, root: TrustedRoot) -> None:
    """Check that a certificate log signed a promise to publish this certificate (RFC 6962, 3.2).

    Raises InvalidContent.
    """
    from cryptography import x509
    from cryptography.hazmat.primitives import serialization

    form = serialization.PublicFormat.SubjectPublicKeyInfo
    key = issuer.public_key().public_bytes(serialization.Encoding.DER, form)
    body = certificate.tbs_precertificate_bytes
    promises = certificate.extensions.get_extension_for_class(x509.PrecertificateSignedCertificateTimestamps).value
    for promise in promises:
        since = promise.timestamp.replace(tzinfo=UTC) - datetime.fromtimestamp(0, UTC)
        signed_data = (
            b"\0\0"
            + round(since.total_seconds() * 1000).to_bytes(8, "big")
            + b"\0\1"
            + hashlib.sha256(key).digest()
            + len(body).to_bytes(3, "big")
            + body
            + len(promise.extension_bytes).to_bytes(2, "big")
            + promise.extension_bytes
        )
        logs = root.certificate_logs.get(promise.log_id, [])
        if any(
            log.period.includes(promise.timestamp.replace(tzinfo=UTC))
            and is_signature(log.public, promise.signature, signed_data)
            for log in logs
        ):
            return
    raise InvalidContent("its certificate is in no log of the trusted root")


def _read_names(certificate: Any) -> list[str]:
    from cryptography import x509

    names = certificate.extensions.get_extension_for_class(x509.SubjectAlternativeName).value
    texts = [
        str(name.value)
        for name in names
        if isinstance(name, (x509.UniformResourceIdentifier, x509.RFC822Name, x509.DNSName))
    ]
    texts += [
        _decode_utf8_string(name.value)
        for name in names
        if isinstance(name, x509.OtherName) and name.type_id.dotted_string == _OTHER_NAME
    ]
    return texts


def _read_issuer(certificate: Any) -> str:
    """Return the identity provider, which is in one or two extensions. Raises InvalidContent if they differ."""
    extensions = {extension.oid.dotted_string: extension.value for extension in certificate.extensions}
    issuers = {extensions[_ISSUER].value.decode()} if _ISSUER in extensions else set()
    issuers |= {_decode_utf8_string(extensions[_ISSUER_TEXT].value)} if _ISSUER_TEXT in extensions else set()
    if len(issuers) != 1:
        raise InvalidContent("its certificate does not clearly identify the identity provider")
    return str(issuers.pop())


def _read_run(certificate: Any) -> str:
    """Return the extension "Run Invocation URI", or "" if it is missing or invalid."""
    with contextlib.suppress(ValueError, StopIteration):
        return _decode_utf8_string(next(e.value.value for e in certificate.extensions if e.oid.dotted_string == _RUN))
    return ""


def _decode_utf8_string(data: bytes) -> str:
    """Decode a DER UTF8String. Raises ValueError."""
    [value] = split_der(data)
    if value.tag != _UTF8:
        raise InvalidDer
    return value.content.decode()
