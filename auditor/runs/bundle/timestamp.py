"""RFC 3161 timestamps, which prove that a file existed at a certain time.

They can also be verified with `openssl ts -verify -data signature.json -in timestamp.tsr -CAfile ROOT.pem`.
"""

import hashlib
from datetime import datetime
from typing import Any

from msgspec import Struct

from auditor.errors import BundleError
from auditor.model.run import Run
from auditor.readers.text.times import format_time
from auditor.readers.timestamp_algorithms import WEAK, has_weak_algorithm
from auditor.runs.bundle.archive import InvalidBundle
from auditor.runs.store import VERIFY_HINT, Store, record_path
from auditor.runs.store.timestamps import read_time, sort_certificates, timestamp_path

SHA256 = "2.16.840.1.101.3.4.2.1"


class WeakTimestamp(InvalidBundle):
    """A timestamp that proves nothing because of its algorithms, even if it is unchanged."""


class Timestamp(Struct, frozen=True):
    """What a timestamp states."""

    time: datetime
    algorithm: str
    """Object identifier of the hash algorithm."""
    digest: bytes
    names: list[str]
    """Subjects of the certificates of its signers."""
    decoded: Any
    """The timestamp as the library returns it."""


def stamp_run(store: Store, run: Run, address: str) -> None:
    """Request a timestamp for the record of a run, and store it. Raises BundleError and StoreError."""
    record = store.objects.read(record_path(run.number)) or b""
    stamp = request_timestamp(record, address, "store.timestamp_url")
    try:
        read_time(stamp, record)  # a file that `auditor verify` rejects must not reach the store
    except ValueError as error:
        raise BundleError(f"store.timestamp_url: the response {error}", "Use another URL.") from None
    path = timestamp_path(run.number)
    if not store.objects.create(path, stamp) and store.objects.read(path) != stamp:
        raise store.error(f"{path} already exists", VERIFY_HINT)


def request_timestamp(data: bytes, address: str, setting: str = "--timestamp-url") -> bytes:
    """Request a timestamp for this data from an authority. Raises BundleError, which names `setting`."""
    from rfc3161_client import HashAlgorithm, TimestampRequestBuilder, decode_timestamp_response

    from auditor.readers.http.errors import TransportError
    from auditor.readers.http.transport import post

    request = (
        TimestampRequestBuilder()
        .data(data)
        .hash_algorithm(HashAlgorithm.SHA256)
        .nonce(nonce=True)
        .cert_request(cert_request=True)
        .build()
    )
    try:
        response = post(address, request.as_bytes(), "application/timestamp-query")
    except TransportError as error:
        raise BundleError(f"{setting}: {error}", error.hint) from None
    if response.status != 200:
        raise BundleError(
            f"{setting}: the server returned status {response.status}",
            "Check that this is the URL of a timestamp authority.",
        )
    try:
        decoded = decode_timestamp_response(sort_certificates(response.body))
        if decoded.tst_info.nonce != request.nonce:
            raise BundleError(
                f"{setting}: the response from the timestamp authority does not match the request",
                "Try again, or use another URL.",
            )
        verify_timestamp(response.body, data, b"")
    except WeakTimestamp:
        raise BundleError(f"{setting}: the timestamp of this authority {WEAK}", "Use another URL.") from None
    except (ValueError, InvalidBundle) as error:
        raise BundleError(f"{setting}: the response is not a valid timestamp: {error}", "Use another URL.") from None
    return response.body


class Timestamps:
    """The operations on timestamps, with `rfc3161-client`."""

    def load_authorities(self, authorities: bytes) -> list[Any]:
        """Return certificates in PEM format. Raises ValueError."""
        from cryptography import x509

        return x509.load_pem_x509_certificates(authorities)

    def read(self, stamp: bytes) -> Timestamp:
        """Return what a timestamp states. Raises ValueError."""
        from cryptography import x509
        from rfc3161_client import decode_timestamp_response

        decoded = decode_timestamp_response(stamp)
        imprint = decoded.tst_info.message_imprint
        signers = {(signer.issuer, signer.serial_number) for signer in decoded.signed_data.signer_infos}
        certificates = [x509.load_der_x509_certificate(certificate) for certificate in decoded.signed_data.certificates]
        names = [
            certificate.subject.rfc4514_string()
            for certificate in certificates
            if (certificate.issuer, certificate.serial_number) in signers
        ]
        return Timestamp(
            decoded.tst_info.gen_time, imprint.hash_algorithm.dotted_string, imprint.message, names, decoded
        )

    def find_problem(self, stamp: Timestamp, data: bytes, roots: list[Any]) -> str | None:
        """Return why none of these authorities signed the timestamp, or None if one did."""
        from rfc3161_client import VerificationError, VerifierBuilder

        try:
            VerifierBuilder(roots=roots).build().verify_message(stamp.decoded, data)
        except VerificationError as error:
            return str(error)
        return None


NATIVE = Timestamps()


def verify_timestamp(stamp: bytes, data: bytes, authorities: bytes, timestamps: Timestamps = NATIVE) -> tuple[str, str]:
    """Return the time and the name of the authority in a timestamp. Raises InvalidBundle and BundleError.

    The signature of the authority is verified only if `authorities` contains trusted certificates in PEM format.
    """
    try:
        roots = timestamps.load_authorities(authorities) if authorities else []
    except ValueError:
        raise BundleError("--timestamp-ca: the file contains no certificates in PEM format") from None
    try:
        if has_weak_algorithm(stamp, authorities):
            raise WeakTimestamp(
                f"The timestamp {WEAK}.", hint="Ask for a bundle with a timestamp of another authority."
            )
        stated = timestamps.read(sort_certificates(stamp))
        moment = format_time(stated.time)
    except ValueError as error:
        raise InvalidBundle(f"The timestamp cannot be read: {error}") from None
    if stated.algorithm != SHA256 or stated.digest != hashlib.sha256(data).digest():
        raise InvalidBundle("The timestamp belongs to another file.")
    if roots and (problem := timestamps.find_problem(stated, data, roots)) is not None:
        raise InvalidBundle(f"The timestamp was not signed by a trusted authority: {problem}")
    return moment, stated.names[0] if stated.names else "an unnamed authority"
