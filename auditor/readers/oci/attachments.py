"""Find all signatures and attestations that are attached to an image.

Where they are stored depends on the tool, and each version of cosign searches only one of these locations. This module
reads all:

- cosign 2: under tags made from the digest, with the suffixes `.sig` and `.att`
- cosign 3, GitHub, and cosign 2 with `--registry-referrers-mode=oci-1-1`: in manifests that refer to the image. The
  registry lists them, or an index under a tag made from the digest does.

An empty location is normal. A location that cannot be read is a `ReadError`. It does not prevent reading the others.
"""

from collections.abc import Callable, Collection, Iterable, Iterator
from contextlib import contextmanager
from http import HTTPStatus
from typing import Any, Literal, Protocol

from msgspec.structs import replace

from auditor.readers.http.errors import RequestError
from auditor.readers.oci.models import (
    INDEXES,
    Attachment,
    AttachmentResult,
    ImageWithAttachments,
    Manifest,
    Platform,
    ReadError,
    Storage,
)
from auditor.readers.oci.strict_json import get_list, get_text, get_value, is_digest
from auditor.readers.oci.verification import BUNDLES, ENVELOPE, SIMPLE_SIGNING
from auditor.readers.oci.verification_cache import NO_CACHE, VerificationCache

MAX_LAYERS = 1000
MAX_REFERRERS = 1000
"""Pipelines that scan an image every day add an attestation each time."""
MAX_ENTRIES = 128
MAX_BLOB = 32 * 1024 * 1024
MAX_TOTAL = 16 * MAX_BLOB
"""The total size of all attachments of an image in bytes."""
MAX_SERVER_ERRORS = 3
"""After this number of consecutive server errors, no more attachments of the image are requested."""
MAX_REASONS = 5
"""The number of different errors to report for an image and a kind of facts."""
_ANNOTATIONS = (
    "dev.cosignproject.cosign/signature",
    "dev.sigstore.cosign/certificate",
    "dev.sigstore.cosign/bundle",
    "dev.sigstore.cosign/rfc3161timestamp",
)
"""The annotations in which cosign 2 stores the signature, the certificate, the log entry and the timestamp."""
type _Kind = Literal["image_signature", "image_attestation"]
_KINDS: tuple[_Kind, _Kind] = ("image_signature", "image_attestation")
_KINDS_BY_TYPE: dict[str, tuple[_Kind, ...]] = {
    SIMPLE_SIGNING: ("image_signature",),
    ENVELOPE: ("image_attestation",),
    **dict.fromkeys(BUNDLES, _KINDS),
}
"""Media type of an attachment -> the kinds of facts that it can contain."""
_TAGS = ((".sig", SIMPLE_SIGNING), (".att", ENVELOPE))
type _Verify = Callable[[Attachment, list[str]], AttachmentResult]
"""Verifies an attachment of the image with these digests."""


class Repository(Protocol):
    """A repository in a registry. All methods raise RequestError, also for content that does not match its digest."""

    def get_manifest(self, reference: str) -> Manifest | None:
        """Return the manifest with this tag or digest, or None if it does not exist."""

    def get_stored_manifest(self, digest: str) -> Manifest | None:
        """Return a manifest that was read earlier, or None, without checking whether the registry still has it."""

    def get_blob(self, digest: str) -> bytes:
        """Return the content with this digest."""

    def has_stored_blob(self, digest: str, size: int) -> bool:
        """Return whether content with this digest and size is stored locally."""

    def list_referrers(self, digest: str) -> Iterable[Any]:
        """Yield the descriptors of the manifests that refer to a digest. There are none if the registry does not
        support this list."""


def find_image(
    repository: Repository,
    reference: str,
    other: Repository | None = None,
    cache: VerificationCache = NO_CACHE,
    verify: _Verify | None = None,
) -> ImageWithAttachments | None:
    """Return an image with its attachments, or None if there is no such image.

    `other` is a second repository that can contain attachments (COSIGN_REPOSITORY). `cache` contains earlier
    verification results. With `verify`, each attachment is verified as soon as it is read, and only the result is kept
    in memory. Raises RequestError if the image itself cannot be read.
    """
    stored = repository.get_stored_manifest(reference) if is_digest(reference) else None
    manifest = stored or repository.get_manifest(reference)
    if manifest is None:
        return None
    platforms = list(_list_platforms(manifest))
    attachments: list[Attachment] = []
    errors: list[ReadError] = []
    digests = [manifest.digest, *(platform.digest for platform in platforms)]
    for location in [repository] if other is None else [repository, other]:
        limited = _LimitedRepository(location, digests, cache, verify)
        for digest in dict.fromkeys(digests):
            for attachment in _find_attachments(limited, digest):
                if isinstance(attachment, ReadError):
                    errors.append(attachment)
                else:
                    attachments.append(attachment)
    is_incomplete = errors or not _has_all_locations(attachments)
    if stored is not None and is_incomplete and repository.get_manifest(reference) is None:
        return None  # the image was deleted, and with it the missing attachments
    return ImageWithAttachments(manifest, platforms, attachments, list(_summarize_errors(errors)))


def _summarize_errors(errors: list[ReadError]) -> Iterator[ReadError]:
    """Yield each error once, and the number of further ones if there are many."""
    for kind in _KINDS:
        unique = [error for error in dict.fromkeys(errors) if error.kind == kind]
        yield from unique[:MAX_REASONS]
        if len(unique) > MAX_REASONS:
            yield ReadError(kind, f"{len(unique) - MAX_REASONS} more errors occurred while reading attachments.")


def _has_all_locations(attachments: list[Attachment]) -> bool:
    """Return whether there are attachments in each location that some version of cosign searches."""
    types = {attachment.media_type for attachment in attachments}
    return not types.isdisjoint(BUNDLES) or types >= {SIMPLE_SIGNING, ENVELOPE}


class _LimitedRepository:
    """A repository that limits the total size of the attachments of an image."""

    def __init__(
        self, repository: Repository, digests: list[str], cache: VerificationCache, verify: _Verify | None
    ) -> None:
        self.get_stored_manifest = repository.get_stored_manifest
        self._repository, self._remaining = repository, MAX_TOTAL
        self._digests, self._cache, self._verify = digests, cache, verify
        self._server_errors: list[RequestError] = []

    def get_manifest(self, reference: str) -> Manifest | None:
        """Return the manifest with this tag or digest, or None if it does not exist. Raises RequestError."""
        with self._stop_after_errors():
            return self._repository.get_manifest(reference)

    def list_referrers(self, digest: str) -> Iterator[Any]:
        """Yield the descriptors of the manifests that refer to a digest. Raises RequestError."""
        with self._stop_after_errors():
            yield from self._repository.list_referrers(digest)

    @contextmanager
    def _stop_after_errors(self) -> Iterator[None]:
        """Raise the last server error again instead of sending a request, if there were too many. Each one takes
        several attempts."""
        if len(self._server_errors) >= MAX_SERVER_ERRORS:
            raise self._server_errors[-1]
        try:
            yield
        except RequestError as error:
            if error.status >= HTTPStatus.INTERNAL_SERVER_ERROR:
                self._server_errors.append(error)
            raise
        self._server_errors.clear()

    def read(self, attachment: Attachment) -> Attachment:
        """Return the attachment with its content, or with its verification result instead.

        The size is counted in both cases, so that the limit does not depend on the cache. Raises RequestError.
        """
        layer = get_value(attachment.manifest.value, "layers", attachment.layer)
        digest, size = get_value(layer, "digest"), get_value(layer, "size")
        if not is_digest(digest) or not isinstance(size, int):
            raise RequestError("The registry lists content without its digest and size.")
        if size > MAX_BLOB:
            raise RequestError(f"A signature or attestation has {size} bytes, more than the limit of {MAX_BLOB}.")
        result = self._cache.find(attachment, self._digests)
        if result is not None and self._repository.has_stored_blob(digest, size):
            self._count_bytes(size)
            return replace(attachment, digest=digest, result=result)
        with self._stop_after_errors():
            data = self._repository.get_blob(digest)
        self._count_bytes(len(data))
        if len(data) != size:
            reason = f"A signature or attestation has {len(data)} bytes, not {size} as stated in its manifest."
            raise RequestError(reason)
        attachment = replace(attachment, digest=digest, data=data)
        if self._verify is None:
            return attachment
        return replace(attachment, data=b"", result=self._verify(attachment, self._digests))

    def _count_bytes(self, size: int) -> None:
        self._remaining -= size
        if self._remaining < 0:
            raise RequestError(f"More than {MAX_TOTAL} bytes are attached to the image, which exceeds the limit.")


def _list_platforms(manifest: Manifest) -> Iterator[Platform]:
    """Yield the platforms of an image index, without the attestations that buildx adds to it."""
    if manifest.media_type not in INDEXES:
        return
    manifests = get_list(manifest.value, "manifests")
    if len(manifests) > MAX_ENTRIES:
        raise RequestError(f"The image index has {len(manifests)} entries, more than the limit of {MAX_ENTRIES}.")
    for entry in manifests:
        if not is_digest(get_value(entry, "digest")):
            raise RequestError("The image index has an entry without a digest.")
        os = get_text(entry, "platform", "os")
        if os == "unknown" or get_text(entry, "annotations", "vnd.docker.reference.type"):
            continue
        names = [os, get_text(entry, "platform", "architecture"), get_text(entry, "platform", "variant")]
        yield Platform("/".join(name for name in names if name), entry["digest"])


def _find_attachments(repository: _LimitedRepository, digest: str) -> Iterator[Attachment | ReadError]:
    tag = digest.replace(":", "-")
    for suffix, media_type in _TAGS:
        try:
            manifest = repository.get_manifest(tag + suffix)
        except RequestError as error:
            yield from _build_errors(error, media_type)
            continue
        if manifest is not None:
            yield from _read_layers(repository, digest, manifest, {media_type}, "tag")
    referrers: dict[str, None] = {}
    for descriptors in (repository.list_referrers(digest), _read_fallback_index(repository, digest, tag)):
        try:
            for descriptor in descriptors:
                referrer = get_value(descriptor, "digest")
                if is_digest(referrer):
                    referrers[referrer] = None
                else:
                    yield from _build_errors(RequestError("The list of referrers has an entry without a digest."))
        except RequestError as error:
            yield from _build_errors(error)
    if len(referrers) > MAX_REFERRERS:
        reason = f"{len(referrers)} manifests refer to the image, more than the limit of {MAX_REFERRERS}."
        yield from _build_errors(RequestError(reason))
    for referrer in list(referrers)[:MAX_REFERRERS]:
        yield from _read_referrer(repository, digest, referrer)


def _build_errors(error: RequestError, media_type: str = "") -> Iterator[ReadError]:
    """Yield an error for each kind of facts that can be missing."""
    for kind in _KINDS_BY_TYPE.get(media_type, _KINDS):
        yield ReadError(kind, error.reason, error.hint, error.hint_type)


def _read_fallback_index(repository: _LimitedRepository, digest: str, tag: str) -> Iterator[Any]:
    """Yield the descriptors in the index that clients write if the registry does not list referrers.

    The types in it are ignored, because some versions of cosign write incorrect ones. Raises RequestError.
    """
    fallback = repository.get_manifest(tag)
    # some registries return the image itself for this tag
    if fallback is not None and fallback.digest != digest and fallback.media_type in INDEXES:
        yield from get_list(fallback.value, "manifests")


def _read_referrer(repository: _LimitedRepository, digest: str, referrer: str) -> Iterator[Attachment | ReadError]:
    try:
        manifest = repository.get_stored_manifest(referrer) or repository.get_manifest(referrer)
        if manifest is None:
            raise RequestError("The registry lists a referrer that it does not have.")
    except RequestError as error:
        yield from _build_errors(error)
        return
    yield from _read_layers(repository, digest, manifest, _KINDS_BY_TYPE.keys(), "bundle")


def _read_layers(
    repository: _LimitedRepository, digest: str, manifest: Manifest, media_types: Collection[str], storage: Storage
) -> Iterator[Attachment | ReadError]:
    """Yield the attachments in a manifest. Each one is a layer of one of these types."""
    layers = [
        (number, layer, media_type)
        for number, layer in enumerate(get_list(manifest.value, "layers"))
        if (media_type := get_text(layer, "mediaType")) in media_types
    ]
    if len(layers) > MAX_LAYERS:
        reason = f"{manifest.uri} has {len(layers)} layers, more than the limit of {MAX_LAYERS}."
        yield from _build_errors(RequestError(reason), layers[0][2])
    for number, layer, media_type in layers[-MAX_LAYERS:]:  # the latest ones
        signature, certificate, entry, timestamp = (get_text(layer, "annotations", name) for name in _ANNOTATIONS)
        try:
            yield repository.read(
                Attachment(digest, storage, manifest, number, media_type, b"", signature, certificate, entry, timestamp)
            )
        except RequestError as error:
            yield from _build_errors(error, media_type)
