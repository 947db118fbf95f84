"""Read and verify RFC 3161 timestamps in a browser, where `rfc3161-client` is not available.

A timestamp that the command line rejects must never be accepted here. Anything unusual raises NotCheckedHere.
"""

import contextlib
import hashlib
import re
from collections.abc import Iterator
from typing import Any

from asn1crypto import core, parser, tsp
from msgspec import Struct

from auditor.browser import certificates
from auditor.browser.certificates import Certificate, Untrusted, require
from auditor.browser.keys import MALFORMED, read_pem
from auditor.browser.webcrypto import HASHES, WebCrypto
from auditor.runs.bundle import timestamp
from auditor.runs.bundle.archive import NotCheckedHere

MAX_TIMESTAMP = 1 << 17
"""Maximum size in bytes."""
_GRANTED = bytes.fromhex("3003020100")
_ATTRIBUTES = {
    "content_type",
    "message_digest",
    "signing_time",
    "signing_certificate",
    "signing_certificate_v2",
    "cms_algorithm_protection",
}
_ANY = re.compile(rb".*", re.DOTALL)
_CONTENTS = {
    1: re.compile(rb"\xff"),  # DER omits false, which is the default of all Boolean values here
    2: re.compile(rb"(?!\x00[\x00-\x7f]|\xff[\x80-\xff]).+", re.DOTALL),
    5: re.compile(rb""),
    6: re.compile(rb"(?:(?:[\x81-\xff][\x80-\xff]{0,3})?[\x00-\x7f]){1,15}"),
    19: re.compile(rb"[A-Za-z0-9 '()+,./:=?-]*"),
}
"""Tag -> valid contents of a Boolean value, an integer, null, an object identifier and a printable string."""


class _Token(Struct, frozen=True):
    """The parts of a timestamp that its verification needs."""

    content: bytes
    signer: Any
    leaf: Certificate
    others: list[Certificate]


class PageTimestamps(timestamp.Timestamps):
    """The operations on the timestamps of one bundle in a browser."""

    def __init__(self, crypto: WebCrypto) -> None:
        self._crypto = crypto
        self._certificates: dict[bytes, Certificate] = {}

    def _load(self, der: bytes) -> Certificate:
        """Return a certificate. The timestamps of all runs usually contain the same ones."""
        if der not in self._certificates:
            self._certificates[der] = certificates.load_certificate(der)
        return self._certificates[der]

    def load_authorities(self, authorities: bytes) -> list[Any]:
        blocks = read_pem(authorities, b"CERTIFICATE", b"X509 CERTIFICATE")
        with _unusual_if_malformed():
            require(len(blocks) == authorities.count(b"-----BEGIN "), "certificate file")
            return [self._load(der) for _, der in blocks]

    def read(self, stamp: bytes) -> timestamp.Timestamp:
        require(len(stamp) <= MAX_TIMESTAMP, "size")
        try:
            response = tsp.TimeStampResp.load(stamp, strict=True)
        except MALFORMED:
            raise ValueError("it is incomplete, or not in DER format") from None
        with _unusual_if_malformed():
            _check_encoding(stamp)
            token = self._read_token(response)
            _check_encoding(token.content)
            info = tsp.TSTInfo.load(token.content, strict=True)
            _check_info(info)
            imprint = info["message_imprint"]
            return timestamp.Timestamp(
                info["gen_time"].native,
                imprint["hash_algorithm"]["algorithm"].dotted,
                imprint["hashed_message"].native,
                [certificates.format_name(token.leaf.subject)],
                token,
            )

    def _read_token(self, response: Any) -> _Token:
        """Return the signed content and its signer. All other parts must have their usual values."""
        status, token = response["status"], response["time_stamp_token"]
        require(len(response) == 2 and status["status"].native == "granted" and len(status) == 3, "status")
        require(status.dump() == _GRANTED or (status["status_string"].native and not status["fail_info"]), "status")
        require(len(token) == 2 and token["content_type"].native == "signed_data", "content")
        signed = token["content"]
        enclosed = signed["encap_content_info"]
        require(len(signed) == 6 and signed["version"].native == "v3" and not signed["crls"], "content")
        require(len(enclosed) == 2 and enclosed["content_type"].native == "tst_info", "content")
        require(len(signed["signer_infos"]) == 1, "number of signers")
        signer = signed["signer_infos"][0]
        require(len(signer) == 7 and signer["version"].native == "v1" and not signer["unsigned_attrs"], "signer")
        require(signer["sid"].name == "issuer_and_serial_number" and len(signer["sid"].chosen) == 2, "signer")
        digests = [*signed["digest_algorithms"], signer["digest_algorithm"]]
        require(len(digests) == 2 and digests[0].dump() == digests[1].dump(), "hash algorithm")
        _check_hash(digests[0])
        algorithm = signer["signature_algorithm"]
        require(len(algorithm) == 2 and algorithm["parameters"].dump() in {b"", b"\5\0"}, "signature algorithm")
        require(algorithm.signature_algo and signer.native, "signer")
        for name, values in (("attributes", signer["signed_attrs"]), ("certificates", signed["certificates"])):
            encoded = [value.dump() for value in values]
            require(encoded == sorted(encoded), f"order of {name}")
        require(all(choice.name == "certificate" for choice in signed["certificates"]), "certificate")
        included = [self._load(choice.chosen.dump()) for choice in signed["certificates"]]
        issuer, serial = signer["sid"].chosen["issuer"], signer["sid"].chosen["serial_number"].native
        leaves = [certificate for certificate in included if certificate.serial_number == serial]
        leaves = [certificate for certificate in leaves if certificate.issuer == issuer]
        require(len(leaves) == 1 and leaves[0].issuer.dump() == issuer.dump(), "signer")
        return _Token(bytes(enclosed["content"]), signer, leaves[0], included)

    def find_problem(self, stamp: timestamp.Timestamp, data: bytes, roots: list[Any]) -> str | None:
        token: _Token = stamp.decoded
        try:
            with _unusual_if_malformed():
                certificates.check_chain(self._crypto, token.leaf, token.others, roots, stamp.time)
                self._check_signature(token)
        except Untrusted as error:
            return str(error)
        return None

    def _check_signature(self, token: _Token) -> None:
        """Check that the leaf certificate signed the content. Raises Untrusted."""
        signer, hash_name = token.signer, token.signer["digest_algorithm"]["algorithm"].native
        signed = b"\x31" + signer["signed_attrs"].dump()[1:]  # the attributes are signed with the tag of a set
        if not certificates.is_signed_by(
            self._crypto, token.leaf, signer["signature_algorithm"], signer["signature"].native, signed, hash_name
        ):
            raise Untrusted("its signature is invalid")
        values = {attribute["type"].native: attribute["values"].native for attribute in signer["signed_attrs"]}
        require(len(values) == len(signer["signed_attrs"]) and values.keys() <= _ATTRIBUTES, "attribute")
        require(values["content_type"] == ["tst_info"] and len(values["message_digest"]) == 1, "attribute")
        if values["message_digest"] != [hashlib.new(hash_name, token.content).digest()]:
            raise Untrusted("its content was changed after it was signed")


@contextlib.contextmanager
def _unusual_if_malformed() -> Iterator[None]:
    """Raise NotCheckedHere for data that `asn1crypto` cannot read. The library of the command line may accept it."""
    try:
        yield
    except MALFORMED:
        raise NotCheckedHere("A timestamp or a certificate is damaged, or has an unusual encoding.") from None


def _check_hash(algorithm: Any) -> None:
    require(len(algorithm) == 2 and algorithm["algorithm"].native in HASHES, "hash algorithm")
    require(algorithm["parameters"].dump() in {b"", b"\5\0"}, "hash algorithm")


def _check_info(info: Any) -> None:
    """Check the form of the signed content."""
    require(len(info) == 10 and info.native["version"] == "v1" and not info["extensions"], "content")
    require(info.copy().dump(force=True) == info.dump(), "encoding")
    require(re.fullmatch(rb"\d{14}(\.\d{0,8}[1-9])?Z", info["gen_time"].contents), "time")
    require(info["serial_number"].native >= 0 and (info["nonce"].native or 0) >= 0, "number")
    accuracy = info["accuracy"].native or {}
    require(len(accuracy) <= 3 and all(0 <= (value or 0) < 1000 for value in accuracy.values()), "accuracy")
    require(isinstance(info["tsa"], core.Void) or info["tsa"].name == "directory_name", "name")
    require(len(info["message_imprint"]) == 2, "content")
    _check_hash(info["message_imprint"]["hash_algorithm"])


def _check_encoding(data: bytes) -> None:
    """Check the rules of DER that `asn1crypto` does not enforce, such as the shortest lengths and numbers."""
    while data:
        kind, constructed, tag, header, content, trailer = parser.parse(data)
        require(not trailer and parser.emit(kind, constructed, tag, content) == header + content, "encoding")
        if kind == 0:
            require(constructed == (tag in {16, 17}) and _CONTENTS.get(tag, _ANY).fullmatch(content), "encoding")
        if constructed:
            _check_encoding(content)
        data = data[len(header) + len(content) :]
