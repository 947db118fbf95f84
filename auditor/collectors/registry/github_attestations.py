"""Add the attestations that are stored only at GitHub to an image whose registry lacks an SBOM or provenance."""

import hashlib
from collections.abc import Iterator
from typing import Literal

from msgspec.structs import replace

from auditor.evidence.context import CollectContext, HostedBundle
from auditor.model.facts.images import Image, ImageAttestation
from auditor.model.gap import Gap
from auditor.model.place import At
from auditor.model.record import Fact
from auditor.readers.http.errors import RequestError
from auditor.readers.oci.attachments import MAX_REASONS
from auditor.readers.oci.facts import attachment_facts
from auditor.readers.oci.models import Attachment, ImageWithAttachments, Manifest, Platform
from auditor.readers.oci.trust import TrustedSigners, may_be_github
from auditor.readers.oci.verification import BUNDLE
from auditor.readers.oci.verification_cache import VerificationCache

Item = tuple[str, Fact] | Gap
type _Predicate = Literal["sbom", "provenance"]
PREDICATES: tuple[_Predicate, ...] = ("sbom", "provenance")


class GithubAttestations:
    """The attestations at GitHub. They are read only if a trusted signer can have created them."""

    def __init__(self, context: CollectContext, trust: TrustedSigners, cache: VerificationCache) -> None:
        self._trust, self._cache = trust, cache
        can_count = trust.is_empty or any(may_be_github(signer.issuer) for signer in trust.identities)
        self._readers = [open_reader(context) for open_reader in context.attestation_sources if can_count]

    def add(self, identity: str, image: Image, items: list[Item]) -> tuple[Image, list[Item]]:
        """Return an image and its attachments with those at GitHub. `items`: the attachments in its registry."""
        if not self._readers or image.digest is None:
            return image, items
        items, in_registry = list(items), _list_attested(image, items)
        errors: list[RequestError] = []
        is_read = False
        for digest in dict.fromkeys([image.digest, *(platform.digest for platform in image.platforms)]):
            if errors or len(_list_attested(image, items)) == len(PREDICATES):
                break
            attachments = [item for read in self._readers for item in read(image.repository, digest)]
            errors = [item for item in attachments if isinstance(item, RequestError)]
            if not is_read and errors and len(errors) == len(attachments) and all(map(_is_unrecorded_list, errors)):
                break  # the responses were recorded without attestations, so the result is that of the registry
            is_read = True
            for bundle in attachments:
                if isinstance(bundle, HostedBundle):
                    items += self._verify(identity, image, digest, bundle, items)
        if not is_read:
            return image, items
        reasons = {f"The attestations at GitHub could not be read. {error.reason}": error for error in errors}
        for reason, error in list(reasons.items())[:MAX_REASONS]:
            items.append(error.gap("image_attestation", identity, reason=reason))
        only = [predicate for predicate in _list_attested(image, items) if predicate not in in_registry]
        return replace(image, github_read=not errors, only_at_github=only), items

    def _verify(self, identity: str, image: Image, digest: str, bundle: HostedBundle, known: list[Item]) -> list[Item]:
        """Return the fact of a bundle with its gaps. Return nothing for a signature, which must be in the registry, and
        for an attestation that is known already."""
        content = f"sha256:{hashlib.sha256(bundle.data).hexdigest()}"
        attachment = Attachment(
            digest, "github", Manifest("", content, BUNDLE, {}, bundle.answer), 0, BUNDLE, bundle.data
        )
        platforms = [Platform(platform.platform, platform.digest) for platform in image.platforms]
        subject = ImageWithAttachments(replace(attachment.manifest, digest=image.digest), platforms)
        attachment = replace(attachment, result=self._cache.find(attachment, subject.digests))
        subject = replace(subject, attachments=[attachment])
        items = list(attachment_facts(identity, subject, self._trust, lambda _: bundle.at, self._cache))
        contents = [_content(attestation) for attestation in _attestations(known)]
        return items if any(_content(new) not in contents for new in _attestations(items)) else []


def _is_unrecorded_list(error: RequestError) -> bool:
    return "/attestations/sha256:" in error.unrecorded


def _attestations(items: list[Item]) -> Iterator[ImageAttestation]:
    return (item[1] for item in items if not isinstance(item, Gap) and isinstance(item[1], ImageAttestation))


def _content(attestation: ImageAttestation) -> ImageAttestation:
    """Return an attestation without its location."""
    return replace(attestation, at=At(source=""), storage="bundle")


def _list_attested(image: Image, items: list[Item]) -> list[_Predicate]:
    """Return the predicates with a usable attestation by a trusted signer, for the image or for each platform."""
    usable = {
        (attestation.predicate, attestation.on)
        for attestation in _attestations(items)
        if attestation.verified and not attestation.problems
    }
    platforms = [platform.digest for platform in image.platforms] or [image.digest or ""]
    return [
        predicate
        for predicate in PREDICATES
        if (predicate, image.digest) in usable or all((predicate, digest) in usable for digest in platforms)
    ]
