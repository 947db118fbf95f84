"""A substitute for Fulcio, its certificate log and its timestamp authority."""

import subprocess
import threading
import time
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

from tests import real
from tests.controllers.sigstore.encoding import compute_key_id, create_key, sign

_ISSUER_AS_TEXT, _ISSUER_AS_DER = "1.3.6.1.4.1.57264.1.1", "1.3.6.1.4.1.57264.1.8"
_LOG_PROMISES = "1.3.6.1.4.1.11129.2.4.2"
_OCTET_STRING, _UTF8_STRING = 4, 12
_TIMESTAMP_SETTINGS = """\
[tsa]
default_tsa = clock
[clock]
serial = serial
signer_cert = clock.pem
signer_key = clock.pem
signer_digest = sha256
default_policy = 1.2.3.4
digests = sha256, sha384, sha512
ess_cert_id_alg = sha256
"""


class Authority:
    """`root` issues all certificates, `clock` signs timestamps. `log_key` is None without a certificate log."""

    def __init__(self, folder: Path, *, has_log: bool) -> None:
        self._folder, self._key, self._lock = folder, create_key(), threading.Lock()
        self.log_key = create_key() if has_log else None
        root = self._draft(folder.name, self._key.public_key(), timedelta(days=1), is_authority=True)
        self.root = self._issue(root.add_extension(x509.BasicConstraints(ca=True, path_length=None), critical=True))
        clock_key = create_key()
        clock = self._draft("clock", clock_key.public_key(), timedelta(days=1))
        usage = x509.ExtendedKeyUsage([x509.ExtendedKeyUsageOID.TIME_STAMPING])
        self.clock = self._issue(clock.add_extension(usage, critical=True))
        private = clock_key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption())
        (folder / "clock.pem").write_bytes(self.clock.public_bytes(Encoding.PEM) + private)
        (folder / "clock.cnf").write_text(_TIMESTAMP_SETTINGS)
        (folder / "serial").write_text("01\n")

    def certify(self, issuer: str, subject: str, public_key: Any) -> list[str]:
        """Return the chain of a certificate for code signing, as PEM."""
        draft = self._draft("", public_key, timedelta(minutes=10))
        draft = draft.add_extension(x509.SubjectAlternativeName([x509.UniformResourceIdentifier(subject)]), True)
        draft = draft.add_extension(x509.ExtendedKeyUsage([x509.ExtendedKeyUsageOID.CODE_SIGNING]), False)
        draft = _extend(draft, _ISSUER_AS_TEXT, issuer.encode())
        draft = _extend(draft, _ISSUER_AS_DER, _encode_der(_UTF8_STRING, issuer.encode()))
        if self.log_key:
            promises = _prefix_length(_prefix_length(self._promise_entry(self._issue(draft))))
            draft = _extend(draft, _LOG_PROMISES, _encode_der(_OCTET_STRING, promises))
        return [each.public_bytes(Encoding.PEM).decode() for each in (self._issue(draft), self.root)]

    def stamp(self, query: bytes) -> bytes:
        """Return the response to a timestamp query (RFC 3161)."""
        command = [real.tool("openssl"), "ts", "-reply", "-config", "clock.cnf", "-queryfile", "query"]
        with self._lock:
            (self._folder / "query").write_bytes(query)
            return subprocess.run(command, cwd=self._folder, capture_output=True, check=True).stdout

    def _promise_entry(self, certificate: x509.Certificate) -> bytes:
        """Return a signed certificate timestamp (RFC 6962, section 3.2)."""
        now = int(time.time() * 1000).to_bytes(8)
        version, no_extensions, is_precertificate, ecdsa_with_sha256 = b"\0", b"\0\0", b"\0\1", b"\4\3"
        entry = is_precertificate + compute_key_id(self._key) + _prefix_length(certificate.tbs_certificate_bytes, 3)
        signature = _prefix_length(sign(self.log_key, version + b"\0" + now + entry + no_extensions))
        return version + compute_key_id(self.log_key) + now + no_extensions + ecdsa_with_sha256 + signature

    def _draft(
        self, name: str, public_key: Any, lifetime: timedelta, *, is_authority: bool = False
    ) -> x509.CertificateBuilder:
        start = datetime.now(UTC).replace(microsecond=0, tzinfo=None) - timedelta(seconds=1)
        issuer, serial = _create_name(self._folder.name), x509.random_serial_number()
        draft = x509.CertificateBuilder(issuer, _create_name(name), public_key, serial, start, start + lifetime)
        usage = x509.KeyUsage(not is_authority, False, False, False, False, is_authority, is_authority, False, False)
        return draft.add_extension(usage, critical=True)

    def _issue(self, draft: x509.CertificateBuilder) -> x509.Certificate:
        return draft.sign(self._key, hashes.SHA256())


def _create_name(text: str) -> x509.Name:
    return x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, text)] if text else [])


def _extend(draft: x509.CertificateBuilder, identifier: str, value: bytes) -> x509.CertificateBuilder:
    return draft.add_extension(x509.UnrecognizedExtension(x509.ObjectIdentifier(identifier), value), critical=False)


def _prefix_length(data: bytes, width: int = 2) -> bytes:
    return len(data).to_bytes(width) + data


def _encode_der(tag: int, data: bytes) -> bytes:
    """Encode a value of up to 255 bytes."""
    return bytes([tag, *([0x81] if len(data) > 127 else []), len(data)]) + data
