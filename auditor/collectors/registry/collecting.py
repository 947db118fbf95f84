"""Read several images in parallel, and convert them into facts.

The threads only read and verify. The main thread adds the results in the order of the images, so that the output is
deterministic.
"""

import logging
import sys
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import msgspec
from msgspec import Struct

from auditor.analysis.scope.declared import matches_any
from auditor.collectors import Access
from auditor.collectors.registry import Config, declared, list_registries
from auditor.collectors.registry.declared import HINT, ROOT, WantedImage
from auditor.collectors.registry.github_attestations import GithubAttestations
from auditor.collectors.registry.releases import Releases, is_release
from auditor.evidence.context import CollectContext
from auditor.model.facts.images import Image, ImagePlatform
from auditor.model.gap import Gap
from auditor.model.place import At, source_id
from auditor.model.record import Fact
from auditor.readers.http.errors import RequestError
from auditor.readers.oci import accounts, tags
from auditor.readers.oci.attachments import find_image
from auditor.readers.oci.client import MAX_CONCURRENT, Registry, Repository, find_url
from auditor.readers.oci.facts import attachment_facts, verify_attachment
from auditor.readers.oci.login import Host
from auditor.readers.oci.models import Attachment, ImageWithAttachments, Manifest
from auditor.readers.oci.trust import TrustedSigners
from auditor.readers.oci.verification_cache import VerificationCache
from auditor.readers.text import images
from auditor.readers.text.json_locations import ResponseDocument

log = logging.getLogger("auditor")
Item = tuple[str, Fact] | Gap
_ATTACHMENT_KINDS = ("image_signature", "image_attestation")


class ImageResult(Struct):
    """The result for an image."""

    identity: str
    """The ID of the image."""
    image: Image
    items: list[Item] = []
    """Facts and gaps of signatures and attestations."""
    manifests: list[Manifest] = []
    """The manifests to add to the sources."""
    is_failed_guess: bool = False
    """Whether the latest version was assumed to run, but the image has no version tags."""


def collect(config: Config, context: CollectContext) -> Iterator[Item]:
    """Yield facts and gaps for every image that is listed in the configuration or used by production."""
    configured = list(declared.list_configured_images(config, context))
    images_to_read, unknown = declared.select_images(
        [*configured, *context.images], list_registries(config, context.scope)
    )
    yield from unknown
    trust = declared.read_trusted_signers(config, context)
    reader = _ImageReader(config, context, trust)
    pool = ThreadPoolExecutor(MAX_CONCURRENT, thread_name_prefix="registry")
    results: dict[str, ImageResult] = {}
    stated = {wanted.image.name for wanted in images_to_read if wanted.is_stated}
    try:
        each = map if sys.platform == "emscripten" else pool.map  # `verify.html` has no threads
        for number, result in enumerate(each(reader.read_image, images_to_read), 1):
            context.progress(f"registry: {number} of {len(images_to_read)} images")
            if result.is_failed_guess and result.image.repository in stated:
                continue
            for manifest in result.manifests:
                context.answered(manifest.answer, manifest.value, uri=manifest.uri)
            result.manifests = []  # they are part of the sources now, so free the memory
            earlier = results.get(result.identity)
            results[result.identity] = result if earlier is None else _merge_results(earlier, result)
    except BaseException:
        reader.stop()
        raise
    finally:
        pool.shutdown(cancel_futures=True)
    releases, github = Releases(context), GithubAttestations(context, trust, reader.cache)
    for identity, image_result in results.items():
        image, items = github.add(identity, image_result.image, image_result.items)
        yield identity, image
        yield from releases.add_release_commits(image, items)


def access(config: Config, context: CollectContext) -> Iterator[Access]:
    """Yield the access to the registry of each listed image."""
    configured = list(declared.list_configured_images(config, context))
    images_to_read, _ = declared.select_images(configured, list_registries(config, context.scope))
    reader = _ImageReader(config, context, TrustedSigners())
    for registry in dict.fromkeys(candidate.image.registry for candidate in images_to_read):
        registry_images = [candidate for candidate in images_to_read if candidate.image.registry == registry]
        result = reader.read_image(registry_images[0])
        errors = {
            item.reason: item.hint for item in result.items if isinstance(item, Gap) and "verified" not in item.kind
        }
        yield Access(
            server="images",
            owner=registry,
            tried=registry_images[0].image.name if result.manifests else "",
            count=len(registry_images),
            spent=reader.count_requests(registry),
            left=None,
            missing={},
            least=[],
            grantees="",
            errors=[f"{reason} {hint}" if hint else reason for reason, hint in errors.items()],
        )


class _ImageReader:
    """Reads images, with one client for each registry."""

    def __init__(self, config: Config, context: CollectContext, trust: TrustedSigners) -> None:
        self._config, self._context, self._trust = config, context, trust
        self.cache = VerificationCache(context.answers, trust)
        self._accounts = accounts.Accounts()
        self._registries: dict[tuple[str, accounts.Account], Registry] = {}
        """The clients by registry and credentials, because repositories can have their own credentials."""
        self._lock = threading.Lock()

    def stop(self) -> None:
        """End all waits."""
        for registry in list(self._registries.values()):
            registry.stop()

    def count_requests(self, name: str) -> int:
        """Return the number of requests to a registry."""
        return sum(
            registry.requests for (registry_name, _), registry in self._registries.items() if registry_name == name
        )

    def _open_repository(self, image: images.Image) -> Repository:
        answers, configured = self._context.answers, self._config.hosts.get(image.registry)
        is_online = not (answers.replay or answers.offline)
        if (allowed := self._context.registries) is not None and not matches_any(allowed, image.registry):
            reason = f"The target branch does not name the registry {image.registry}, so the check does not read it."
            hint = "Merge the change to auditor.yaml first."
            values = (image.registry,)
            raise RequestError(reason, hint, code="registry.unlisted", values=values, hint_type="declaration")
        host = Host(configured.url, configured.tokens, configured.insecure) if configured is not None else Host()
        url = find_url(image.registry, host)
        with self._lock:
            account = self._accounts.find(url, image.repository) if is_online else accounts.NO_ACCOUNT
            registry = self._registries.get((image.registry, account))
            if registry is None:
                registry = Registry(image.registry, answers, account, host)
                self._registries[image.registry, account] = registry
        return registry.repository(image.repository)

    def _open_signature_repository(self, image: images.Image) -> Repository | None:
        """Return a further repository with signatures of the image, or None."""
        repositories = self._config.signatures.items()
        reference = next((repository for pattern, repository in repositories if matches_any([pattern], image.name)), "")
        return self._open_repository(images.parse(reference)) if reference else None

    def read_image(self, wanted: WantedImage) -> ImageResult:
        """Read an image with its attachments. Errors become gaps."""
        image = wanted.image
        try:
            repository = self._open_repository(image)
            if "*" in image.tag:
                tag = tags.latest_release(repository.list_tags(), image.tag)
                if not tag:
                    reason = f"{image.name} has no version tag that matches `{image.tag}`."
                    values = (image.name, image.tag)
                    missing = RequestError(
                        reason, HINT, code="registry.no-matching-tag", values=values, hint_type="source"
                    )
                    result = self._build_gaps(wanted, image, missing)
                    return msgspec.structs.replace(result, is_failed_guess=not wanted.is_stated)
                image = msgspec.structs.replace(image, tag=tag)
            attachments = find_image(
                repository,
                image.digest or image.tag,
                self._open_signature_repository(image),
                self.cache,
                lambda attachment, digests: verify_attachment(attachment, digests, self._trust, self.cache),
            )
            if attachments is None:
                hint = f"Check the name of the image and the permissions of the account. {image.registry} returns status 404 for both."
                reason = f"{image.registry} has no image {image}."
                raise RequestError(reason, hint, code="registry.missing-image", values=(str(image),), status=404)
            return self._build_facts(wanted, image, attachments, repository)
        except RequestError as failure:
            return self._build_gaps(wanted, image, failure)
        except (LookupError, TypeError, ValueError, AttributeError, RecursionError) as error:
            log.debug("image %s", image, exc_info=True)
            reason = f"Internal error while reading the response from {image.registry} ({type(error).__name__})."
            hint = "Run the command again with `-vv` and report the output."
            return self._build_gaps(
                wanted, image, RequestError(reason, hint, code="internal.error"), cause="internal_error"
            )

    def _build_gaps(self, wanted: WantedImage, image: images.Image, error: RequestError, **fields: Any) -> ImageResult:
        identity = f"{ROOT}/{image}" if not image.digest else f"{ROOT}/{image.name}@{image.digest}"
        fact = self._build_image(wanted, image, image.digest or None, None if image.tag else "")
        gap = error.gap("", identity, **fields)
        kinds = [*_ATTACHMENT_KINDS, *["image.tagged"] * bool(image.tag), *["image.digest"] * (not image.digest)]
        return ImageResult(identity, fact, [msgspec.structs.replace(gap, kind=kind) for kind in kinds])

    def _build_facts(
        self, wanted: WantedImage, image: images.Image, attachments: ImageWithAttachments, repository: Repository
    ) -> ImageResult:
        digest = attachments.manifest.digest
        identity = f"{ROOT}/{image.name}@{digest}"
        items: list[Item] = []
        tagged: str | None = digest if image.tag else ""
        if image.tag and image.digest:
            try:
                current = repository.get_manifest(image.tag)
                tagged = current.digest if current is not None else ""
            except RequestError as error:
                tagged = None
                items.append(error.gap("image.tagged", identity))
        fact = self._build_image(wanted, image, digest, tagged)
        platforms = [
            ImagePlatform(platform=platform.name, digest=platform.digest) for platform in attachments.platforms
        ]
        items += attachment_facts(identity, attachments, self._trust, _locate, self.cache)
        manifests = {attachment.manifest.uri: attachment.manifest for attachment in attachments.attachments} | {
            attachments.manifest.uri: attachments.manifest
        }
        return ImageResult(
            identity, msgspec.structs.replace(fact, platforms=platforms), items, list(manifests.values())
        )

    def _build_image(self, wanted: WantedImage, image: images.Image, digest: str | None, tagged: str | None) -> Image:
        return Image(
            at=next((reference.at for reference in wanted.references if reference.by), wanted.references[0].at),
            origin="live",
            repository=image.name,
            digest=digest,
            tag=image.tag,
            tagged=tagged,
            recorded=bool(wanted.image.digest),
            observed=any(reference.observed for reference in wanted.references),
            own=True,
            used_by=sorted({reference.by for reference in wanted.references if reference.by}),
            platforms=[],
        )


def _locate(attachment: Attachment) -> At:
    """Return the location of the layer in its manifest."""
    return ResponseDocument(source_id(attachment.manifest.uri), attachment.manifest.value).at(
        "layers", attachment.layer
    )


def _merge_results(first: ImageResult, second: ImageResult) -> ImageResult:
    """Combine two results for the same image, found under two tags, or with and without a tag.

    Keep the tag that was moved to another image, or else the tag of a release.
    """
    primary = max(
        first,
        second,
        key=lambda result: (_has_moved_tag(result.image), is_release(result.image.tag), bool(result.image.tag)),
    )
    other = first if primary is second else second
    image = msgspec.structs.replace(
        primary.image,
        recorded=first.image.recorded or second.image.recorded,
        observed=first.image.observed or second.image.observed,
        used_by=sorted({*first.image.used_by, *second.image.used_by}),
        at=primary.image.at if primary.image.used_by else other.image.at,
    )
    return ImageResult(primary.identity, image, primary.items)


def _has_moved_tag(image: Image) -> bool:
    """Return whether the tag now refers to another image."""
    return bool(image.tag) and image.tagged != image.digest
