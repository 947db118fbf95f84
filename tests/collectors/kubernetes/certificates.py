"""Certificates of a test: an authority, and a server that it knows."""

import ipaddress
from datetime import UTC, datetime, timedelta
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import NameOID

_CA = x509.KeyUsage(
    digital_signature=True,
    key_cert_sign=True,
    crl_sign=True,
    content_commitment=False,
    key_encipherment=False,
    data_encipherment=False,
    key_agreement=False,
    encipher_only=False,
    decipher_only=False,
)


def made(folder: Path, name: str, *, identifiers: bool = True) -> tuple[Path, tuple[Path, Path]]:
    """The authority's certificate, and certificate and key of a server that is called `name` (a host, or an IP
    address), as files in `folder`. `identifiers`: whether the certificates have key identifiers."""
    key, authority_key = ec.generate_private_key(ec.SECP256R1()), ec.generate_private_key(ec.SECP256R1())
    paths = folder / "authority.pem", folder / "server.pem", folder / "server.key"
    called = x509.IPAddress(ipaddress.ip_address(name)) if name[0].isdigit() else x509.DNSName(name)
    authority = [(x509.BasicConstraints(ca=True, path_length=None), True), (_CA, True)]
    paths[0].write_bytes(_signed("authority", authority_key, authority_key, authority, identifiers=identifiers))
    names = [(x509.SubjectAlternativeName([called]), False)]
    paths[1].write_bytes(_signed("server", key, authority_key, names, identifiers=identifiers))
    form = serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
    paths[2].write_bytes(key.private_bytes(*form))
    return paths[0], paths[1:]


def _signed(
    name: str,
    key: ec.EllipticCurvePrivateKey,
    by: ec.EllipticCurvePrivateKey,
    extensions: list[tuple[x509.ExtensionType, bool]],
    *,
    identifiers: bool,
) -> bytes:
    now = datetime.now(UTC)
    known = [
        (x509.SubjectKeyIdentifier.from_public_key(key.public_key()), False),
        (x509.AuthorityKeyIdentifier.from_issuer_public_key(by.public_key()), False),
    ]
    building = (
        x509.CertificateBuilder()
        .subject_name(x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, name)]))
        .issuer_name(x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, "authority")]))
        .public_key(key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(now - timedelta(days=1))
        .not_valid_after(now + timedelta(days=1))
    )
    for extension, critical in (*extensions, *known) if identifiers else extensions:
        building = building.add_extension(extension, critical=critical)
    return building.sign(by, hashes.SHA256()).public_bytes(serialization.Encoding.PEM)
