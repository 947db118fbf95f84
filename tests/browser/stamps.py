"""Timestamps with good and bad certificate chains."""

import functools
import hashlib
from datetime import UTC, datetime, timedelta
from typing import Any

from asn1crypto import cms, tsp
from asn1crypto import x509 as asn1_x509
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec, padding, rsa
from cryptography.hazmat.primitives.serialization import Encoding
from cryptography.x509.oid import ExtendedKeyUsageOID as Purpose

TIME = datetime(2026, 11, 26, 15, tzinfo=UTC)
DAY = timedelta(days=1)
USAGES = "digital_signature content_commitment key_encipherment data_encipherment key_agreement key_cert_sign crl_sign encipher_only decipher_only"
CA = x509.BasicConstraints(ca=True, path_length=None)
STAMPING = x509.ExtendedKeyUsage([Purpose.TIME_STAMPING])


def usage(*names: str) -> x509.KeyUsage:
    return x509.KeyUsage(**{name: name in names for name in USAGES.split()})


@functools.cache
def create_key(name: str, kind: str) -> Any:
    """Return the same key for the same name."""
    if kind == "rsa":
        return rsa.generate_private_key(65537, 2048)
    return ec.generate_private_key(ec.SECP384R1() if kind == "p384" else ec.SECP256R1())


def certificate(name, issuer, extensions, kind, *, start=TIME - DAY, end=TIME + DAY, key="", signer="", critical=True):
    """Return a certificate. `key` and `signer` select other keys than those of the names."""
    subject, issuer_name = (x509.Name.from_rfc4514_string(f"CN={text},O=Example\\, Inc.") for text in (name, issuer))
    builder = x509.CertificateBuilder(issuer_name, subject, create_key(key or name, kind).public_key(), 7, start, end)
    for extension in extensions:
        builder = builder.add_extension(extension, critical)
    return builder.sign(create_key(signer or issuer, kind), hashes.SHA384() if kind == "p384" else hashes.SHA256())


class Authority:
    """A root, an intermediate and a leaf certificate. The arguments replace arguments of `certificate`."""

    def __init__(self, kind="p256", *, root=None, middle=None, leaf=None, signer="leaf", includes=("leaf", "middle")):
        defaults = {
            "root": {"issuer": "root", "extensions": [CA], **(root or {})},
            "middle": {"issuer": "root", "extensions": [CA, usage("key_cert_sign")], **(middle or {})},
            "leaf": {"issuer": "middle", "extensions": [STAMPING, usage("digital_signature")], **(leaf or {})},
        }
        self._certificates = {name: certificate(name, kind=kind, **values) for name, values in defaults.items()}
        self._kind, self._key, self._includes = kind, create_key(signer, kind), includes

    def pem(self, name: str = "root") -> bytes:
        return self._certificates[name].public_bytes(Encoding.PEM)

    def stamp(self, data: bytes, time: datetime = TIME) -> bytes:
        """Return a timestamp of the data."""
        sha256 = {"algorithm": "sha256"}
        imprint = {"hash_algorithm": sha256, "hashed_message": hashlib.sha256(data).digest()}
        info = tsp.TSTInfo(
            {"version": "v1", "policy": "1.2.3.4", "message_imprint": imprint, "serial_number": 1, "gen_time": time}
        )
        attributes = cms.CMSAttributes(
            [
                {"type": "content_type", "values": ["tst_info"]},
                {"type": "message_digest", "values": [hashlib.sha256(info.dump()).digest()]},
            ]
        )
        scheme = (padding.PKCS1v15(), hashes.SHA256()) if self._kind == "rsa" else (ec.ECDSA(hashes.SHA256()),)
        loaded = {
            name: asn1_x509.Certificate.load(value.public_bytes(Encoding.DER))
            for name, value in self._certificates.items()
        }
        signer = {
            "version": "v1",
            "sid": {"issuer_and_serial_number": {"issuer": loaded["leaf"].issuer, "serial_number": 7}},
            "digest_algorithm": sha256,
            "signed_attrs": attributes,
            "signature_algorithm": {"algorithm": "rsassa_pkcs1v15" if self._kind == "rsa" else "sha256_ecdsa"},
            "signature": self._key.sign(attributes.dump(), *scheme),
        }
        signed = {
            "version": "v3",
            "digest_algorithms": [sha256],
            "encap_content_info": {"content_type": "tst_info", "content": info},
            "certificates": [loaded[name] for name in self._includes],
            "signer_infos": [signer],
        }
        token = {"content_type": "signed_data", "content": signed}
        return tsp.TimeStampResp({"status": {"status": "granted"}, "time_stamp_token": token}).dump()


UNKNOWN = x509.UnrecognizedExtension(x509.ObjectIdentifier("1.2.3.5"), b"\5\0")
ELSEWHERE = x509.NameConstraints([x509.DirectoryName(x509.Name.from_rfc4514_string("O=Other"))], None)
AUTHORITIES: dict[str, tuple[dict[str, Any], str]] = {
    "P-256": ({}, "proven"),
    "P-384": ({"kind": "p384"}, "proven"),
    "RSA": ({"kind": "rsa"}, "proven"),
    "root included": ({"includes": ("leaf", "middle", "root")}, "proven"),
    "expired after the timestamp": ({"leaf": {"end": TIME + timedelta(seconds=1)}}, "proven"),
    "expired leaf": ({"leaf": {"end": TIME - DAY / 2}}, "wrong"),
    "expired root": ({"root": {"end": TIME - DAY / 2}}, "wrong"),
    "future intermediate": ({"middle": {"start": TIME + DAY / 2}}, "wrong"),
    "missing intermediate": ({"includes": ("leaf",)}, "wrong"),
    "other root of the same name": ({"root": {"key": "other", "signer": "other"}}, "wrong"),
    "forged leaf": ({"leaf": {"signer": "other"}}, "wrong"),
    "forged timestamp": ({"signer": "other"}, "wrong"),
    "forged RSA timestamp": ({"kind": "rsa", "signer": "root"}, "wrong"),
    "self-signed leaf": ({"leaf": {"issuer": "leaf"}}, "wrong"),
    "intermediate is no CA": ({"middle": {"extensions": [x509.BasicConstraints(ca=False, path_length=None)]}}, "wrong"),
    "intermediate cannot certify": ({"middle": {"extensions": [CA, usage("crl_sign")]}}, "wrong"),
    "chain too long": ({"root": {"extensions": [x509.BasicConstraints(ca=True, path_length=0)]}}, "wrong"),
    "no purpose": ({"leaf": {"extensions": [usage("digital_signature")]}}, "wrong"),
    "other purpose": ({"leaf": {"extensions": [x509.ExtendedKeyUsage([Purpose.CODE_SIGNING])]}}, "wrong"),
    "purpose not critical": ({"leaf": {"critical": False}}, "wrong"),
    "two purposes": (
        {"leaf": {"extensions": [x509.ExtendedKeyUsage([Purpose.TIME_STAMPING, Purpose.CODE_SIGNING])]}},
        "not checked",
    ),
    "leaf for encryption": ({"leaf": {"extensions": [STAMPING, usage("key_encipherment")]}}, "not checked"),
    "intermediate without constraints": ({"middle": {"extensions": []}}, "not checked"),
    "unknown critical extension": ({"middle": {"extensions": [CA, UNKNOWN]}}, "not checked"),
    "name constraints": ({"middle": {"extensions": [CA, ELSEWHERE]}}, "not checked"),
    "no certificates": ({"includes": ()}, "not checked"),
}
"""Name -> arguments of `Authority`, and the state of the check in the page."""
