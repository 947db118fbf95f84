"""Cache verification results in the user's cache folder, beside the stored API responses.

There is one result for each attachment. It is used as long as everything that determined it is unchanged: the digests
of the image, the manifest and the content, the trusted signers with their keys, the trusted root, and the code. The
time of the run does not matter, because signatures are verified at the times in logs and timestamps.
"""
# ruff: noqa: PTH123

import contextlib
import hashlib
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import msgspec

from auditor.readers.http.response_store import ResponseStore, is_private, write_cache_file
from auditor.readers.oci.models import Attachment, AttachmentResult
from auditor.readers.oci.trust import TrustedSigners

SOURCES = (
    "readers/oci",
    "model",
    "readers/http/errors.py",
    "readers/http/outages.py",
    "readers/http/response_store.py",
    "readers/atomic_files.py",
    "readers/der.py",
    "readers/git/remotes.py",
    "readers/git/ssh_aliases.py",
    "readers/text/__init__.py",
    "readers/text/regex.py",
    "readers/text/times.py",
    "readers/timestamp_algorithms.py",
    "words.py",
)
"""Files and folders of the package that determine the results."""
_SEAL_SIZE = 32
"""The size of a SHA-256 hash in bytes."""


class VerificationCache:
    """The verification results for certain trusted signers.

    It stores nothing unless the API responses are in the user's own cache, because other folders are not trusted.
    """

    def __init__(self, answers: ResponseStore | None, trust: TrustedSigners) -> None:
        self._folder = ""
        if answers is not None and answers.own:
            with contextlib.suppress(OSError):  # without its source files, the code cannot be identified
                trusted = msgspec.msgpack.encode(trust, enc_hook=_encode_key)
                self._context_hash = hashlib.sha256(_hash_code() + trusted).digest()
                self._folder = f"{answers.folder}/judged"

    def find(self, attachment: Attachment, digests: list[str]) -> AttachmentResult | None:
        """Return the result for an attachment of the image with these digests, or None if there is no current one."""
        if not self._folder:
            return None
        subject = _identify(attachment, digests)
        with contextlib.suppress(OSError, ValueError, msgspec.MsgspecError):
            path = self._path(subject)
            with open(path, "rb", buffering=0) as file:
                data = file.read()
            if data[:_SEAL_SIZE] == self._seal(subject, data[_SEAL_SIZE:]) and is_private(path):
                return _decode(data[_SEAL_SIZE:])
        return None

    def save(self, attachment: Attachment, digests: list[str], result: AttachmentResult) -> None:
        """Store a result. If the folder is not writable, no error is raised."""
        if self._folder:
            with contextlib.suppress(OSError, ValueError):  # a single surrogate such as `"\\ud800"` cannot be encoded
                subject, data = _identify(attachment, digests), msgspec.json.encode(result)
                write_cache_file(self._path(subject), self._seal(subject, data) + data)

    def _path(self, subject: bytes) -> str:
        return f"{self._folder}/{hashlib.sha256(subject).hexdigest()}"

    def _seal(self, subject: bytes, data: bytes) -> bytes:
        """Return a hash of the result and everything that determined it."""
        return hashlib.sha256(self._context_hash + hashlib.sha256(subject).digest() + data).digest()


NO_CACHE = VerificationCache(None, TrustedSigners())
_decode = msgspec.json.Decoder(AttachmentResult).decode


def _identify(attachment: Attachment, digests: list[str]) -> bytes:
    """Identify an attachment. The digest of the manifest covers the content of the layer and its annotations."""
    return msgspec.json.encode(
        (digests, attachment.subject_digest, attachment.storage, attachment.manifest.digest, attachment.layer)
    )


def list_sources() -> Iterator[Path]:
    """Yield the source files that determine the results."""
    package = Path(__file__).parents[2]
    for name in SOURCES:
        yield from sorted((package / name).rglob("*.py")) if (package / name).is_dir() else [package / name]


def _hash_code() -> bytes:
    """Return a hash of the source files and of the versions of the libraries. Raises OSError."""
    import cryptography
    import nacl

    versions = sys.version, msgspec.__version__, cryptography.__version__, nacl.__version__
    digest = hashlib.sha256(repr(versions).encode())
    for path in list_sources():
        digest.update(hashlib.sha256(path.read_bytes()).digest())
    return digest.digest()


def _encode_key(value: Any) -> bytes:
    """Return a public key or certificate as bytes."""
    from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

    certificate = hasattr(value, "issuer")  # importing the class is slow
    arguments = [Encoding.DER] if certificate else [Encoding.DER, PublicFormat.SubjectPublicKeyInfo]
    return bytes(value.public_bytes(*arguments))
