"""Images, manifests and attachments that were read from a registry."""

from typing import Any, Literal

from msgspec import UNSET, Struct, UnsetType, field

from auditor.model.facts.images import ImageAttestation, ImageSignature
from auditor.model.question import AnswerType
from auditor.readers.http.response_store import StoredResponse

INDEXES = frozenset(
    {"application/vnd.oci.image.index.v1+json", "application/vnd.docker.distribution.manifest.list.v2+json"}
)
Storage = Literal["tag", "bundle", "github"]
Predicate = Literal["sbom", "provenance", "other"]


class Manifest(Struct, frozen=True):
    """An image manifest or image index."""

    uri: str
    """The URL of the manifest."""
    digest: str
    media_type: str
    value: dict[str, Any]
    """The decoded JSON."""
    answer: StoredResponse


class PredicateContent(Struct):
    """The content of an attestation. The fields are those of the fact `image_attestation`."""

    predicate: Predicate
    problems: list[str] = field(default_factory=list)
    builder: str = ""
    build_type: str = ""
    source: str = ""
    commits: list[str] = field(default_factory=list)
    other_commits: list[str] = field(default_factory=list)
    invocation: str = ""
    components: int = 0
    described: str = ""


class AttachmentResult(Struct, frozen=True):
    """The verification result of an attachment. It does not depend on the ID of the image or the location of the
    attachment."""

    name: str
    """Kind and hash of the content, such as `signature/HEX`."""
    signature: ImageSignature | None = None
    attestation: ImageAttestation | None = None


class Attachment(Struct, frozen=True):
    """A signature or attestation that is attached to an image."""

    subject_digest: str
    """The digest of the image or platform that it is attached to."""
    storage: Storage
    manifest: Manifest
    """The manifest that lists it. A bundle at GitHub has none, so this contains the digest of the bundle."""
    layer: int
    """The index of its layer in the manifest."""
    media_type: str
    data: bytes = b""
    """The content. Empty if `result` is set, because the content is not read then."""
    signature: str = ""
    """The following annotations are used by cosign 2 only."""
    certificate: str = ""
    log_entry: str = ""
    """The entry of a transparency log."""
    timestamp: str = ""
    """The timestamp (RFC 3161)."""
    digest: str = ""
    """The digest of the content."""
    result: AttachmentResult | None = None
    """The verification result of an earlier run."""


class ReadError(Struct, frozen=True):
    """A location of signatures or attestations that could not be read. `kind` is the kind of facts that can be
    missing."""

    kind: Literal["image_signature", "image_attestation"]
    reason: str
    hint: str = ""
    hint_type: AnswerType | UnsetType = UNSET


class Platform(Struct, frozen=True):
    """A platform of an image index, such as `linux/amd64`."""

    name: str
    digest: str


class ImageWithAttachments(Struct, frozen=True):
    """An image with everything that is attached to it or to one of its platforms."""

    manifest: Manifest
    platforms: list[Platform] = []
    attachments: list[Attachment] = []
    errors: list[ReadError] = []
    """Attachments that could not be read."""

    @property
    def digests(self) -> list[str]:
        """The digests of the image and of each platform."""
        return [self.manifest.digest, *(platform.digest for platform in self.platforms)]
