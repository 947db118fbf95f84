"""Collector `registry`: reads the images that production uses, with their signatures and attestations."""

from collections.abc import Iterator

import msgspec

from auditor.collectors import Access
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Scope
from auditor.model.facts.images import RUNNING_COMMIT
from auditor.model.gap import Gap
from auditor.model.record import Fact, Record
from auditor.readers.http import address
from auditor.readers.text import images
from auditor.readers.text.decode import Mismatch
from auditor.readers.text.yaml import Node
from auditor.words import clip

KINDS = ("image", "image_signature", "image_attestation", RUNNING_COMMIT)
"""The last one is derived in `collect/clusters`, if a running cluster is read too."""
ELSEWHERE = {RUNNING_COMMIT: "a new audit with sources.kubernetes.context"}
NEEDS = ("workload", "chart")
ASPECTS = ("implementation",)
LATEST = "*"


class Host(Record, frozen=True, kw_only=True):
    """How to connect to a registry."""

    url: str = ""
    """The URL, if it is not https://NAME."""
    tokens: str = ""
    """The host of the token server, if it differs from the registry's host. Credentials are sent to it."""
    insecure: bool = False
    """Allows HTTP to other machines."""


class Config(Record, frozen=True, kw_only=True):
    """Signatures and attestations in registries. Images in manifests and charts of production are always read."""

    images: list[str] = msgspec.field(default_factory=list)
    """Additional images, with a tag or digest. With `*` in the tag (`ghcr.io/my-org/pay:v*`), the latest version is
    read."""
    signatures: dict[str, str] = msgspec.field(default_factory=dict)
    """For each image pattern, another repository that contains the signatures (`COSIGN_REPOSITORY`)."""
    trusted_root: str = ""
    """The path of Sigstore's trusted root, to verify keyless signatures. Create it with `gh attestation
    trusted-root`."""
    hosts: dict[str, Host] = msgspec.field(default_factory=dict)
    """Connection settings for each registry. The key is the registry's host name, as written in image references."""


def check(config: Config, node: Node) -> None:
    """Raise Mismatch for invalid images and for URLs to which nothing may be sent."""
    for number, text in enumerate(config.images):
        place = node.get("images", number) or node
        try:
            image = images.parse(text.replace(LATEST, "x"))
        except images.NotAnImage as error:
            raise Mismatch(
                f"sources.registry.images: `{clip(text)}` is not a valid image: {error.reason}", place
            ) from None
        if LATEST in images.split(text)[0] or (LATEST in text and not image.tag):
            raise Mismatch(f"sources.registry.images: `{clip(text)}` can contain `*` only in its tag", place)
        if not image.tag and not image.digest:
            hint = f"For the latest version, use `{text}:*`."
            raise Mismatch(f"sources.registry.images: `{clip(text)}` has neither a tag nor a digest", place, hint)
    for name, repository in config.signatures.items():
        try:
            images.parse(repository)
        except images.NotAnImage as error:
            place = node.get("signatures", name) or node
            reason = f"`{clip(repository)}` is not a valid repository: {error.reason}"
            raise Mismatch(f"sources.registry.signatures: {reason}", place) from None
    for name, host in config.hosts.items():
        place = node.get("hosts", name, "url") or node
        if host.url and (refused := address.find_url_problem(host.url, insecure=host.insecure)):
            raise Mismatch(f"sources.registry.hosts.{name}.url: {refused}", place)


def list_registries(config: Config, scope: Scope) -> list[str]:
    """Return patterns for the registries in the configuration.

    Other registries are not accessed, because an audited manifest or workload could name any host.
    """
    declared = scope.production.images if "production.images" in scope.places else ()
    patterns = [pattern.partition("/")[0] for pattern in declared if "/" in pattern]
    hosts = [
        item if "." in item or ":" in item or item == "localhost" else images.DEFAULT_REGISTRY
        for item in patterns
        if item != "*"
    ]
    listed = [images.parse(reference.replace(LATEST, "x")).registry for reference in config.images]
    return [*listed, *hosts, *config.hosts]


def list_signature_registries(config: Config) -> list[str]:
    """Return the registries that are accessed only for the signatures of other images."""
    return [images.parse(repository).registry for repository in config.signatures.values()]


def collect(config: Config, context: CollectContext) -> Iterator[tuple[str, Fact] | Gap]:
    """Yield each image with its signatures and attestations, and gaps for everything that could not be read."""
    from auditor.collectors.registry import collecting

    yield from collecting.collect(config, context)


def access(config: Config, context: CollectContext) -> Iterator[Access]:
    """Yield the access to each registry, tested with the first listed image."""
    from auditor.collectors.registry import collecting

    yield from collecting.access(config, context)
