"""Images in registries, with their signatures and attestations."""

from typing import Literal

from msgspec import UNSET, UnsetType

from auditor.model.record import Fact, Record

RUNNING_COMMIT = "running_commit"
"""The fact type that the audit derives from a cluster, a registry and the Git history."""


class ImagePlatform(Record, frozen=True, kw_only=True):
    """A platform of a multi-platform image."""

    platform: str
    """Operating system and architecture, such as `linux/amd64`."""
    digest: str
    """Digest of the image for this platform."""


class Image(Fact, frozen=True, kw_only=True):
    """An image that production runs or refers to.

    ID: `organization/image/NAME@sha256:HASH`, or `organization/image/NAME:TAG` if the digest is unknown.
    """

    repository: str
    """Registry and name, such as `ghcr.io/my-org/my-app`."""
    digest: str | None
    """Digest of the image index or manifest. `null` if the registry did not return it."""
    tag: str
    """Tag in the reference. Empty if the image is referenced only by digest."""
    tagged: str | None
    """Digest that the tag points to now. Empty if there is no such tag."""
    recorded: bool = False
    """Whether the digest is part of the reference or was reported by a cluster. If `false`, it is the digest that the
    tag points to now."""
    observed: bool
    """Whether the image runs in a cluster. `false` also if no running cluster was read."""
    own: bool
    """Whether the image matches `scope.production.images` or is listed in `sources.registry.images`."""
    used_by: list[str]
    """IDs of the workloads and charts that refer to the image."""
    platforms: list[ImagePlatform]
    """Platforms of the image index. Empty for a single manifest."""
    github_read: bool = False
    """Whether its attestations at GitHub were read. They are requested if the registry lacks an SBOM or provenance."""
    only_at_github: list[Literal["sbom", "provenance"]] = []
    """Attestations (`sbom`, `provenance`) that GitHub has and the registry lacks. Admission controllers cannot read
    them."""


class _Attachment(Fact, frozen=True, kw_only=True):
    """A signature or attestation in a registry, or an attestation at GitHub."""

    image: str
    """ID of the `image`."""
    on: str
    """Digest that was signed: the image index or one platform. If the signature is not valid, the digest that it is
    attached to."""
    storage: Literal["tag", "bundle", "github"]
    """How it is stored. `tag`: under a tag that ends in `.sig` or `.att`; `bundle`: as an OCI referrer or under its
    fallback tag; `github`: only at GitHub, where admission controllers cannot read it."""
    verified: bool | None
    """Whether a trusted signer signed exactly this digest, as verified by `auditor`. `null` if this cannot be
    determined, for example without the trusted root."""
    fault: str
    """Reason why `verified` is not `true`. Empty if it is."""
    signer: str
    """Name of the trusted signer. Empty if none of them signed it."""
    identity: str
    """Identity in the certificate of a keyless signature, or the fingerprint of the key."""
    logged_at: str
    """Time when a transparency log recorded it (RFC 3339). Empty if unknown."""
    run: str = ""
    """URL of the CI run that signed it, according to the certificate of a trusted signer. Empty if unknown."""


class ImageSignature(_Attachment, frozen=True, kw_only=True):
    """A signature of an image.

    ID: `IMAGE/signature/HASH`.
    """


class ImageAttestation(_Attachment, frozen=True, kw_only=True):
    """An attestation for an image. All fields come from its signed content.

    ID: `IMAGE/attestation/HASH`.
    """

    predicate: Literal["sbom", "provenance", "other"]
    """Type of content."""
    predicate_type: str
    """Predicate type, such as `https://slsa.dev/provenance/v1`."""
    problems: list[str]
    """Errors in the content, such as an empty predicate, a nested statement or the digest of another image."""
    builder: str
    """For provenance: builder ID."""
    source: str
    """For provenance: repository that was built, such as `github.com/my-org/my-app`."""
    build_type: str = ""
    """For provenance: build type."""
    also_by: list[str] | None = []
    """Other trusted signers that signed the same attestation. `null` if the key of a signer could not be read."""
    commits: list[str]
    """For provenance: commits that the image was built from."""
    other_commits: list[str] | UnsetType = UNSET
    """For provenance: the entries of `commits` that it does not list for `source` itself, such as those of builders.
    Missing if there are none, or if it lists no commit for `source`."""
    released: str | None = ""
    """For provenance: commit of the release that the image tag names, in `source`. It is the commit before the Git tag
    if the image was built from that one. Empty if the repository was not read or has no such tag."""
    invocation: str
    """For provenance: ID of the build run."""
    components: int
    """For an SBOM: number of components."""
    described: str
    """For an SBOM: digest of the image that it describes. Empty if it contains none."""


class RunningCommit(Fact, frozen=True, kw_only=True):
    """The commit from which a running image was built, according to its trusted provenance. `at` is this provenance.

    ID: the ID of the `image`.
    """

    reference: str
    """Name and digest of the image, such as `ghcr.io/my-org/my-app@sha256:HASH`."""
    repository: str
    """ID of the repository, or `HOST/OWNER/NAME` if it is not audited."""
    commit: str
    """Commit hash."""
    branch: str | None
    """A production branch that contains the commit. Empty if none does."""
    default_branch: str = ""
    """Default branch of the repository. Empty if it is unknown."""
