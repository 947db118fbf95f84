"""Parse the trusted root of Sigstore: certificate authorities, timestamp authorities and transparency logs.

It is read from a file, so that verification sends no requests (`gh attestation trusted-root`, `cosign trusted-root`).
"""

from datetime import UTC, datetime
from typing import Any

from msgspec import Struct

from auditor.readers.oci.strict_json import InvalidContent, decode_base64, get_list, get_text, get_value, parse_object

NO_END = datetime.max.replace(tzinfo=UTC)


class Period(Struct, frozen=True):
    """The time in which a key or certificate was in use."""

    start: datetime
    end: datetime

    def includes(self, moment: datetime) -> bool:
        return self.start <= moment <= self.end


class Log(Struct, frozen=True):
    """A public key of a log."""

    public: Any
    period: Period


class Authority(Struct, frozen=True):
    """An authority for certificates or timestamps."""

    chain: list[Any]
    """Its certificates, up to the root certificate."""
    period: Period
    signatures_are_logged: bool
    """Whether signatures with its certificates must be in a transparency log."""
    certificates_are_logged: bool
    """Whether its certificates must be in a certificate log."""


class TrustedRoot(Struct, frozen=True):
    """The trusted root."""

    authorities: list[Authority]
    timestamp_authorities: list[Authority]
    """The timestamp authorities."""
    signature_logs: dict[bytes, list[Log]]
    """The logs of signatures: log ID -> keys."""
    certificate_logs: dict[bytes, list[Log]]
    """The logs of certificates: log ID -> keys."""


def parse_trusted_root(data: bytes) -> TrustedRoot:
    """Parse one trusted root, or several with one on each line. Raises InvalidContent."""
    try:
        roots = [parse_object(data)]
    except InvalidContent:
        roots = [parse_object(line) for line in data.splitlines() if line.strip()]
    if not roots:
        raise InvalidContent("it is not a JSON object")
    result = TrustedRoot([], [], {}, {})
    for root in roots:
        if "trustedroot" not in get_text(root, "mediaType"):
            raise InvalidContent("it is not a Sigstore trusted root")
        try:
            for name, authorities in (
                ("certificateAuthorities", result.authorities),
                ("timestampAuthorities", result.timestamp_authorities),
            ):
                authorities.extend(_parse_authority(authority, root) for authority in get_list(root, name))
            for name, logs in (("tlogs", result.signature_logs), ("ctlogs", result.certificate_logs)):
                for log in get_list(root, name):
                    logs.setdefault(decode_base64(get_value(log, "logId", "keyId")), []).append(_parse_log(log))
        except ValueError:
            raise InvalidContent("it contains an invalid key, certificate or date") from None
    return result


def _parse_authority(value: Any, root: Any) -> Authority:
    from cryptography import x509

    chain = get_list(value, "certChain", "certificates")
    return Authority(
        [x509.load_der_x509_certificate(decode_base64(get_value(certificate, "rawBytes"))) for certificate in chain],
        _parse_period(get_value(value, "validFor")),
        bool(get_list(root, "tlogs")),
        bool(get_list(root, "ctlogs")),
    )


def _parse_log(value: Any) -> Log:
    from cryptography.hazmat.primitives.serialization import load_der_public_key

    key = get_value(value, "publicKey")
    return Log(
        load_der_public_key(decode_base64(get_value(key, "rawBytes"))), _parse_period(get_value(key, "validFor"))
    )


def _parse_period(value: Any) -> Period:
    """Parse a period. Raises ValueError."""
    return Period(
        datetime.fromisoformat(get_text(value, "start")), datetime.fromisoformat(get_text(value, "end") or str(NO_END))
    )
