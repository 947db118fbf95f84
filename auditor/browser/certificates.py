"""Verify the certificate chain of a timestamp authority in a browser.

The command line uses OpenSSL for this. A chain that OpenSSL rejects must never be accepted here, so only the usual
forms are supported. Everything else raises NotCheckedHere.
"""

import re
from collections.abc import Sequence
from datetime import datetime
from itertools import pairwise
from typing import Any

from asn1crypto import core, x509

from auditor.browser.keys import read_key
from auditor.browser.webcrypto import CURVES, HASHES, WebCrypto
from auditor.runs.bundle.archive import NotCheckedHere

Certificate = Any
"""An `asn1crypto.x509.Certificate`."""
MAX_CHAIN = 8
_CRITICAL = {"basic_constraints", "key_usage", "extended_key_usage"}
_EXTENSIONS = {
    *_CRITICAL,
    "key_identifier",
    "authority_key_identifier",
    "subject_alt_name",
    "certificate_policies",
    "crl_distribution_points",
    "authority_information_access",
}
"""Extensions that are checked here, or that do not restrict a certificate for timestamps."""
_ATTRIBUTES = {
    "2.5.4.3": "CN",
    "2.5.4.6": "C",
    "2.5.4.7": "L",
    "2.5.4.8": "ST",
    "2.5.4.9": "STREET",
    "2.5.4.10": "O",
    "2.5.4.11": "OU",
    "0.9.2342.19200300.100.1.1": "UID",
    "0.9.2342.19200300.100.1.25": "DC",
}


class Untrusted(Exception):
    """A timestamp that the command line also rejects. The message is the reason."""


def require(condition: object, part: str) -> None:
    """Raise NotCheckedHere unless a part of a timestamp has its usual form."""
    if not condition:
        raise NotCheckedHere(f"A timestamp or its authority has an unusual {part}.")


def load_certificate(der: bytes) -> Certificate:
    """Return a certificate. Raises one of `keys.MALFORMED`, and NotCheckedHere."""
    certificate = x509.Certificate.load(der, strict=True)
    require(certificate.native and x509.Certificate.load(der).dump(force=True) == der, "encoding")
    content = certificate["tbs_certificate"]
    require(content["version"].native == "v3" and certificate.serial_number > 0, "certificate")
    require(content["signature"].dump() == certificate["signature_algorithm"].dump(), "certificate")
    require(certificate["signature_value"].contents[0] == 0, "certificate")
    for time in (content["validity"][name].chosen for name in ("not_before", "not_after")):
        digits = 12 if isinstance(time, core.UTCTime) else 14
        require(re.fullmatch(rb"\d{%d}Z" % digits, time.contents), "certificate")
    return certificate


def format_name(name: Any) -> str:
    """Return a name as in RFC 4514."""
    parts = []
    for attribute, *others in name.chosen:
        kind, value = attribute["type"].dotted, attribute["value"].native
        require(not others and isinstance(value, str) and value.isprintable(), "name")
        escaped = re.sub(r'[\\"+,;<>]|^[# ]| $', r"\\\g<0>", value)
        parts.append(f"{_ATTRIBUTES.get(kind, kind)}={escaped}")
    return ",".join(reversed(parts))


def is_signed_by(
    crypto: WebCrypto, signer: Certificate, algorithm: Any, signature: bytes, data: bytes, hash_name: str = ""
) -> bool:
    """Return whether the key of a certificate created a signature. The default hash is that of the algorithm."""
    key = read_key(signer.public_key.dump())
    hash_name = hash_name or algorithm["algorithm"].native.partition("_")[0]
    names = {f"{hash_name}_ecdsa"} if key.kind in CURVES else {f"{hash_name}_rsa", "rsassa_pkcs1v15"}
    require(key.kind in CURVES or key.bits >= 2048, "key")
    require(hash_name in HASHES and algorithm["algorithm"].native in names, "signature algorithm")
    require(algorithm["parameters"].dump() in {b"", b"\5\0" if key.bits else b""}, "signature algorithm")
    return crypto.is_signature(key, signature, data, hash_name)


def check_chain(
    crypto: WebCrypto, leaf: Certificate, others: Sequence[Certificate], roots: Sequence[Certificate], time: datetime
) -> None:
    """Check that a trusted root allowed `leaf` to sign timestamps at this time. Raises Untrusted and NotCheckedHere."""
    chain = [leaf]
    is_trusted = False
    while not (is_trusted and _is_issuer(chain[-1], chain[-1])):
        last = chain[-1]
        candidates = _find_issuers(last, roots)  # as in OpenSSL, trusted certificates are first and last
        if candidates:
            is_trusted = True
        elif not is_trusted and not _is_issuer(last, last):
            candidates = _find_issuers(last, others)
        if not candidates:
            raise Untrusted("its certificate was not issued by a root certificate that you added")
        require(len(candidates) == 1 and len(chain) < MAX_CHAIN, "certificate chain")
        require(last.issuer.dump() == candidates[0].subject.dump(), "certificate chain")
        if candidates[0].dump() == last.dump():
            break
        require(last.issuer != last.subject, "certificate chain")
        chain += candidates
    for depth, certificate in enumerate(chain):
        _check_certificate(certificate, depth, time)
    for certificate, issuer in pairwise(chain):
        signed = certificate["tbs_certificate"].dump()
        if not is_signed_by(crypto, issuer, certificate["signature_algorithm"], certificate.signature, signed):
            raise Untrusted("the signature of a certificate is invalid")


def _find_issuers(certificate: Certificate, candidates: Sequence[Certificate]) -> list[Certificate]:
    return list({issuer.dump(): issuer for issuer in candidates if _is_issuer(issuer, certificate)}.values())


def _is_issuer(issuer: Certificate, certificate: Certificate) -> bool:
    """Return whether a certificate names this issuer. The signature is not verified."""
    if certificate.issuer != issuer.subject:
        return False
    if (identifier := certificate.authority_key_identifier_value) is None:
        return True
    key, serial = identifier["key_identifier"].native, identifier["authority_cert_serial_number"].native
    if key is not None and issuer.key_identifier not in {None, key}:
        return False
    names = [name.chosen.untag().dump() for name in identifier["authority_cert_issuer"] or ()]
    require(serial in {None, issuer.serial_number} and names in ([], [issuer.issuer.dump()]), "certificate chain")
    return True


def _check_certificate(certificate: Certificate, depth: int, time: datetime) -> None:
    """Check the validity and the extensions of a certificate. `depth` is 0 for the signer of the timestamp."""
    names = [extension["extn_id"].native for extension in certificate["tbs_certificate"]["extensions"]]
    require(len(names) == len(set(names)) and _EXTENSIONS.issuperset(names), "certificate extension")
    require(certificate.critical_extensions <= _CRITICAL, "certificate extension")
    second = time.replace(microsecond=0)
    if not certificate.not_valid_before <= second <= certificate.not_valid_after:
        raise Untrusted("a certificate was not valid at the time of the timestamp")
    require(second != certificate.not_valid_after, "time")
    usage = None if certificate.key_usage_value is None else certificate.key_usage_value.native
    limit = certificate.basic_constraints_value["path_len_constraint"].native if "basic_constraints" in names else None
    require(limit is None or (certificate.ca and limit >= 0), "certificate extension")
    if depth == 0:
        purposes = certificate.extended_key_usage_value.native if "extended_key_usage" in names else []
        if "time_stamping" not in purposes or "extended_key_usage" not in certificate.critical_extensions:
            raise Untrusted("its certificate is not for timestamps")
        require(purposes == ["time_stamping"], "key usage")
        require(usage is None or (usage and usage <= {"digital_signature", "non_repudiation"}), "key usage")
        return
    require("basic_constraints" in names, "certificate chain")
    require(certificate.issuer != certificate.subject or _is_signed_like_a_root(certificate), "root certificate")
    if not certificate.ca or (usage is not None and "key_cert_sign" not in usage):
        raise Untrusted("an issuer is not a certificate authority")
    if limit is not None and depth - 1 > limit:
        raise Untrusted("the certificate chain is longer than an issuer allows")


def _is_signed_like_a_root(certificate: Certificate) -> bool:
    """Return whether the type of a certificate's key matches its signature. OpenSSL checks no more of a root."""
    suffix = {"rsa": "_rsa", "ec": "_ecdsa"}.get(certificate.public_key.algorithm, "?")
    name = certificate["signature_algorithm"]["algorithm"].native
    return name in {hash_name + suffix for hash_name in ("sha1", *HASHES)}
