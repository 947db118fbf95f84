"""Find the images in the evidence, from registries and from files."""

from collections.abc import Iterator, Mapping

from auditor.model.evidence import Evidence
from auditor.model.facts.images import Image
from auditor.model.place import At
from auditor.model.record import ORGANIZATION
from auditor.readers.text.images import NotAnImage, parse, split

PROVENANCE_HINT = "Add signed provenance with the commit (`auditor explain attestations.provenance_attested`)."
_SEPARATORS = "/:@"
"""Characters after which the end of an image name can begin."""


def find_images(evidence: Evidence) -> dict[str, Image]:
    """Return the images by their IDs. For images that were not read from a registry, the tag is unknown."""
    images: dict[str, Image] = dict(evidence.image)
    from_registry = {
        (image.repository, mark)
        for image in images.values()
        for mark in (image.digest, image.tag, *image.used_by)
        if mark
    }
    for user, reference, location, running in _declared_images(evidence):
        try:
            image = parse(reference)
        except NotAnImage:
            continue
        if from_registry & {(image.name, mark) for mark in (image.digest, image.tag, user) if mark}:
            continue
        identity = f"{ORGANIZATION}/image/{image}"
        users = {user, *(images[identity].used_by if identity in images else ())}
        images[identity] = Image(
            at=location,
            repository=image.name,
            digest=image.digest or (running[0] if len(running) == 1 else None),
            tag=image.tag,
            tagged=None,
            observed=image.digest in running if image.digest else bool(running),
            own=False,
            used_by=sorted(users),
            platforms=[],
        )
    return images


def _declared_images(evidence: Evidence) -> Iterator[tuple[str, str, At, list[str]]]:
    """Yield the images of workloads and production charts: ID of the user, image reference, location, and running
    digests."""
    for identity, workload in evidence.workload.items():
        for container in workload.containers:
            yield identity, container.image, container.at, container.running if container.digest else container.by_tag
    for identity, chart in evidence.chart.items():
        for rendered in (chart.containers or ()) if chart.production else ():
            # the digest replaces the one that a pipeline sets
            is_placeholder = rendered.digest and rendered.digest == chart.given_digest
            yield identity, split(rendered.image)[0] if is_placeholder else rendered.image, rendered.at, []


def match_images(images: Mapping[str, Image], wanted: str) -> list[str]:
    """Return the IDs of the images that match a repository, tag or digest. Without an exact match, compare the end of
    the names, then any part of them."""
    names = {identity: _all_names(image) for identity, image in images.items()}
    for matches in (str.__eq__, _is_suffix, str.__contains__):
        if identities := [
            identity for identity, all_names in names.items() if any(matches(name, wanted) for name in all_names)
        ]:
            return identities
    return []


def short_name(image: Image) -> str:
    """Return REPOSITORY:TAG, or only the repository."""
    return f"{image.repository}:{image.tag}" if image.tag else image.repository


def full_name(image: Image) -> str:
    """Return REPOSITORY:TAG@DIGEST, without unknown parts."""
    return f"{short_name(image)}@{image.digest}" if image.digest else short_name(image)


def _all_names(image: Image) -> list[str]:
    tagged, digest = short_name(image), image.digest or ""
    return [
        image.repository,
        tagged,
        *([f"{image.repository}@{digest}", f"{tagged}@{digest}", digest] if digest else ()),
    ]


def _is_suffix(name: str, wanted: str) -> bool:
    return bool(wanted) and name.endswith(wanted) and name[-len(wanted) - 1 : -len(wanted)] in _SEPARATORS
