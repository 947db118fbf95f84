"""Reads the expiry date from the `caBundle` of a webhook.

Kyverno's CA has the serial number 0. The API server accepts it, but `cryptography` has deprecated such certificates.
"""

import base64
import re
from datetime import UTC, datetime

from auditor.readers.der import DerValue, InvalidDer

_CERTIFICATE = re.compile(r"-----BEGIN CERTIFICATE-----([^-]*)-----END CERTIFICATE-----")
_SEQUENCE, _BITS, _UTC_TIME, _GENERALIZED_TIME = 0x30, 0x03, 0x17, 0x18


def parse_last_expiry(bundle: str) -> datetime:
    """Return when the last certificate of a bundle expires. Raises ValueError if it has none, or an invalid one."""
    text = base64.b64decode(bundle).decode(errors="replace")
    return max(_parse_expiry(base64.b64decode(body)) for body in _CERTIFICATE.findall(text))


def _parse_expiry(certificate: bytes) -> datetime:
    """Return `notAfter` of a certificate (RFC 5280, section 4.1)."""
    signed = DerValue(0, certificate, certificate).children(_SEQUENCE)[0].children(_SEQUENCE, _SEQUENCE, _BITS)[0]
    _algorithm, _issuer, validity, _subject, _key = (value for value in signed.children() if value.tag == _SEQUENCE)
    _, end = validity.children()
    text = end.content.decode("ascii")
    if end.tag == _UTC_TIME:
        text = ("20" if text < "50" else "19") + text
    elif end.tag != _GENERALIZED_TIME:
        raise InvalidDer
    return datetime.strptime(text, "%Y%m%d%H%M%SZ").replace(tzinfo=UTC)
