"""A small certificate authority and transparency log like those of Sigstore, to create keyless signatures that Sigstore
would not issue."""

import base64
import hashlib
import json
from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from typing import Any

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID

from auditor.readers.oci import trusted_root
from auditor.readers.oci.trust import Identity, TrustedSigners
from auditor.readers.oci.verification import ENVELOPE
from tests.readers.oci.writing import SIMPLE_SIGNING, SLSA, Shelf, encoded, envelope, provenance, signature, statement

T = datetime(2026, 11, 1, 12, tzinfo=UTC)
RUN = "https://github.com/my-org/my-app/actions/runs/7/attempts/1"
WORKFLOW = "https://github.com/my-org/my-app/.github/workflows/release.yml@refs/tags/v1"
ISSUER = "https://token.actions.githubusercontent.com"
DER, PEM = serialization.Encoding.DER, serialization.Encoding.PEM
INFO = serialization.PublicFormat.SubjectPublicKeyInfo


def _base64(data: bytes) -> str:
    return base64.b64encode(data).decode()


def _der(tag: int, *parts: bytes) -> bytes:
    body = b"".join(parts)
    size = len(body).to_bytes(2, "big")
    return bytes([tag]) + (size[1:] if len(body) < 0x80 else b"\x82" + size) + body


def _oid(text: str) -> bytes:
    return _der(0x06, bytes.fromhex(text))


_NUMBER = _der(0x02, b"\x01")


class Authority:
    """A certificate authority with its own transparency log."""

    def __init__(self, name: str = "toy") -> None:
        self.key, self.log = ec.generate_private_key(ec.SECP256R1()), ec.generate_private_key(ec.SECP256R1())
        self.name = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, name)])
        self.root = (
            self._certificate(self.name, self.key, T - timedelta(days=30), timedelta(days=3650))
            .add_extension(x509.BasicConstraints(ca=True, path_length=None), critical=True)
            .sign(self.key, hashes.SHA256())
        )
        self.log_id = hashlib.sha256(self.log.public_key().public_bytes(DER, INFO)).digest()

    def _certificate(self, subject: x509.Name, key: Any, start: datetime, lasts: timedelta) -> x509.CertificateBuilder:
        return (
            x509.CertificateBuilder()
            .subject_name(subject)
            .issuer_name(self.name)
            .public_key(key.public_key())
            .serial_number(x509.random_serial_number())
            .not_valid_before(start)
            .not_valid_after(start + lasts)
        )

    def leaf(
        self, key: Any, *, identity: str = WORKFLOW, issuer: str = ISSUER, usage: Any = ExtendedKeyUsageOID.CODE_SIGNING
    ) -> Any:
        """Return a certificate that is valid for ten minutes from T."""
        known_by = x509.UnrecognizedExtension(x509.ObjectIdentifier("1.3.6.1.4.1.57264.1.1"), issuer.encode())
        run = x509.UnrecognizedExtension(
            x509.ObjectIdentifier("1.3.6.1.4.1.57264.1.21"), bytes([0x0C, len(RUN)]) + RUN.encode()
        )
        used = dict.fromkeys(
            [
                "content_commitment",
                "key_encipherment",
                "data_encipherment",
                "key_agreement",
                "key_cert_sign",
                "crl_sign",
                "encipher_only",
                "decipher_only",
            ],
            False,
        )
        return (
            self._certificate(x509.Name([]), key, T, timedelta(minutes=10))
            .add_extension(x509.SubjectAlternativeName([x509.UniformResourceIdentifier(identity)]), critical=True)
            .add_extension(x509.ExtendedKeyUsage([usage]), critical=False)
            .add_extension(x509.KeyUsage(digital_signature=True, **used), critical=True)
            .add_extension(known_by, critical=False)
            .add_extension(run, critical=False)
            .sign(self.key, hashes.SHA256())
        )

    def entry(
        self,
        payload: bytes,
        made: str,
        by: bytes,
        when: datetime = T + timedelta(minutes=2),
        key: Any = None,
        hashed: str = "sha256",
    ) -> dict:
        """Return a log entry for a signature in the format of cosign 2. `by` is a certificate or public key in PEM
        format, and `hashed` is the hash algorithm."""
        spec = {
            "data": {"hash": {"algorithm": hashed, "value": hashlib.new(hashed, payload).hexdigest()}},
            "signature": {"content": made, "publicKey": {"content": _base64(by)}},
        }
        body = encoded({"apiVersion": "0.0.1", "kind": "hashedrekord", "spec": spec})
        said = {
            "body": _base64(body),
            "integratedTime": int(when.timestamp()),
            "logID": self.log_id.hex(),
            "logIndex": 7,
        }
        return {"SignedEntryTimestamp": signature(key or self.log, encoded(said)), "Payload": said}

    def stamp(self, data: bytes, when: datetime = T + timedelta(minutes=2)) -> str:
        """Return a timestamp of some bytes (RFC 3161) in the format of cosign 2."""
        hashed = _der(0x30, _oid("608648016503040201"))
        imprint = _der(0x30, hashed, _der(0x04, hashlib.sha256(data).digest()))
        moment = _der(0x18, when.strftime("%Y%m%d%H%M%SZ").encode())
        said = _der(0x30, _NUMBER, _oid("2a0304"), imprint, _NUMBER, moment)
        kind = _oid("2a864886f70d0109100104")
        attributes = _der(0x30, _oid("2a864886f70d010903"), _der(0x31, kind)) + _der(
            0x30, _oid("2a864886f70d010904"), _der(0x31, _der(0x04, hashlib.sha256(said).digest()))
        )
        made = base64.b64decode(signature(self.key, _der(0x31, attributes)))
        how = _der(0x30, _oid("2a8648ce3d040302"))
        maker = _der(0x30, _NUMBER, _der(0x30), hashed, _der(0xA0, attributes), how, _der(0x04, made))
        enclosed = _der(0x30, kind, _der(0xA0, _der(0x04, said)))
        signed = _der(0x30, _NUMBER, _der(0x31, hashed), enclosed, _der(0x31, maker))
        content = _der(0x30, _oid("2a864886f70d010702"), _der(0xA0, signed))
        return encoded({"SignedRFC3161Timestamp": _base64(_der(0x30, _der(0x30, _NUMBER), content))}).decode()

    def stamps(self) -> dict:
        """Return the entry for this timestamp authority in a trusted root."""
        usage = x509.ExtendedKeyUsage([ExtendedKeyUsageOID.TIME_STAMPING])
        own = self._certificate(self.name, self.key, T - timedelta(days=30), timedelta(days=3650))
        certificate = own.add_extension(usage, critical=True).sign(self.key, hashes.SHA256())
        held = {"certificates": [{"rawBytes": _base64(certificate.public_bytes(DER))}]}
        return {"certChain": held, "validFor": {"start": "2026-01-01T00:00:00Z"}}

    def document(self) -> dict:
        """Return a trusted root with this authority."""
        used = {"start": "2026-01-01T00:00:00Z"}
        log = {
            "publicKey": {"rawBytes": _base64(self.log.public_key().public_bytes(DER, INFO)), "validFor": used},
            "logId": {"keyId": _base64(self.log_id)},
        }
        authority = {
            "certChain": {"certificates": [{"rawBytes": _base64(self.root.public_bytes(DER))}]},
            "validFor": used,
        }
        return {
            "mediaType": "application/vnd.dev.sigstore.trustedroot+json;version=0.1",
            "tlogs": [log],
            "certificateAuthorities": [authority],
        }

    def trust(self, **changed: Any) -> TrustedSigners:
        return TrustedSigners(
            **{
                "identities": [Identity("release", ISSUER, WORKFLOW)],
                "root": trusted_root.parse_trusted_root(json.dumps(self.document()).encode()),
            }
            | changed
        )


def sign(
    shelf: Shelf,
    digest: str,
    authority: Authority,
    *,
    when: datetime | None = T + timedelta(minutes=2),
    by: Authority | None = None,
    stamp: Callable[[bytes], str] | None = None,
    log: Any = None,
    logged: bytes = b"",
    **leaf: Any,
) -> None:
    """A keyless signature at the tag `.sig`, logged at `when`, with a certificate of `by`; `stamp` gives a timestamp of
    it. `log`: the key with which the log's entry is signed; `logged`: the payload that it is about, if it is
    another."""
    key = ec.generate_private_key(ec.SECP256R1())
    certificate = (by or authority).leaf(key, **leaf).public_bytes(PEM)
    payload = encoded(
        {"critical": {"image": {"docker-manifest-digest": digest}, "type": "cosign container image signature"}}
    )
    made = signature(key, payload)
    notes = {"dev.cosignproject.cosign/signature": made, "dev.sigstore.cosign/certificate": certificate.decode()}
    if when is not None:
        notes["dev.sigstore.cosign/bundle"] = encoded(
            authority.entry(logged or payload, made, certificate, when, log)
        ).decode()
    if stamp is not None:
        notes["dev.sigstore.cosign/rfc3161timestamp"] = stamp(base64.b64decode(made))
    shelf.attach(digest, ".sig", shelf.keep(SIMPLE_SIGNING, payload) | {"annotations": notes})


def attest(shelf: Shelf, digest: str, authority: Authority, stamp: Callable[[bytes, bytes], str]) -> None:
    """Keyless provenance at the tag `.att` that no log has seen; `stamp` gives a timestamp, of the envelope and its
    signature."""
    key = ec.generate_private_key(ec.SECP256R1())
    made = envelope(statement(digest, SLSA, provenance()), key)
    notes = {
        "dev.cosignproject.cosign/signature": "",
        "dev.sigstore.cosign/certificate": authority.leaf(key).public_bytes(PEM).decode(),
        "dev.sigstore.cosign/rfc3161timestamp": stamp(encoded(made), base64.b64decode(made["signatures"][0]["sig"])),
    }
    shelf.attach(digest, ".att", shelf.keep(ENVELOPE, made) | {"annotations": notes})
