"""Decide which of the images that run in clusters are first-party."""

import re
from bisect import bisect_left
from collections import Counter
from collections.abc import Collection, Iterable, Iterator

from auditor.analysis.scope.declared import matches_images
from auditor.analysis.scope.first_party import declares_images, derive_publishers, is_mirrored, publisher
from auditor.collectors.kubernetes.patterns.automata import matches
from auditor.collectors.kubernetes.workloads import is_own_image
from auditor.evidence.context import CollectContext
from auditor.readers.text.images import DEFAULT_REGISTRY, is_first_party, split

_PUBLIC_REGISTRIES = (
    DEFAULT_REGISTRY,
    "index.docker.io",
    "ghcr.io",
    "quay.io",
    "gcr.io",
    "public.ecr.aws",
    "registry.gitlab.com",
)
"""Registries in which everyone can publish."""


class Publishers:
    """The first-party images of the running clusters. `references`: the images of the applications; `components`: those
    in namespaces such as `billing-system`. `verified`: the patterns that admission policies verify."""

    def __init__(
        self, references: Collection[str], components: Iterable[str], verified: Iterable[str], context: CollectContext
    ) -> None:
        scope = self._scope = context.scope
        names = (place.name for place in (*context.places, context.place_of(context.root)) if not place.nameless)
        self._owners = sorted({name.partition("/")[0] for name in names if "/" in name}) or [""]
        self.patterns: list[str] = []
        """Patterns for the first-party images. Empty if auditor.yaml lists them."""
        self.others: list[str] = []
        """Patterns for the images of unknown publishers, the most used first."""
        self.unlisted: list[str] = []
        """Patterns for the images that auditor.yaml does not list, although their address suggests it."""
        self.are_verified = False
        """Whether admission policies name the publishers."""
        distinct, built = set(references), scope.built_images or ()
        if declares_images(scope):
            guessed = (image for image in distinct if any(is_own_image(image, owner, ()) for owner in self._owners))
            self.unlisted = sorted({publisher(image) for image in guessed if not self.is_first_party(image)} - {""})
            return
        matched = set(_find_matched(distinct.union(components), filter(_names_publisher, verified)))
        # A policy only for the components of the cluster, or for a well-known publisher, does not name the organization.
        self.are_verified = any(map(publisher, matched & distinct))
        certain = {split(image)[0] for image in matched.union(filter(self.is_first_party, distinct))}
        if self.are_verified:
            derived = [publisher(image) for image in distinct if matches_images(built, split(image)[0])]
        else:
            derived = derive_publishers(distinct, self._owners[0], [*certain, *built])
        self.patterns = _select_patterns({*derived, *map(publisher, certain)} - {""}, distinct)
        counts = Counter(publisher(image) for image in sorted(references) if not self.is_first_party(image))
        self.others = [pattern for pattern, _ in counts.most_common() if pattern]

    def is_first_party(self, image: str) -> bool:
        """Return whether the organization builds an image, as the facts of workloads state it."""
        patterns = [*self._scope.production.images, *self.patterns]
        are_named = declares_images(self._scope) or self.are_verified
        built = (self._scope.built_images or ()) if are_named else None
        return any(is_own_image(image, owner, patterns, built=built) for owner in self._owners)

    def is_known(self, image: str) -> bool:
        """Return whether an image is first-party for a better reason than its registry. Cloud providers publish the
        components of their clusters in the same type of registry as their customers."""
        is_listed = matches_images([*self._scope.production.images, *self.patterns], image)
        return is_listed or (self.is_first_party(image) and not is_first_party(image, ""))


def _select_patterns(patterns: set[str], references: Collection[str]) -> list[str]:
    """Return the patterns that no other covers. The names of its images replace one that also matches a mirrored image."""
    names = {split(image)[0] for image in references}
    mirrored = set(filter(is_mirrored, names))
    too_wide = {each for each in patterns if any(matches(each, name) for name in mirrored)}
    kept = patterns - too_wide
    selected = kept | {name for name in names if too_wide and publisher(name) in too_wide}
    return sorted(each for each in selected if not any(each != it and each.startswith(it[:-1]) for it in kept))


def _names_publisher(pattern: str) -> bool:
    """Return whether a pattern is limited to one account or private registry. `*` and `ghcr.io/*` also verify the images
    of everyone else."""
    return not any(matches(pattern, f"{host}/any-account/any-image:1") for host in _PUBLIC_REGISTRIES)


def _find_matched(images: Iterable[str], patterns: Iterable[str]) -> Iterator[str]:
    """Yield the images that a pattern of an admission policy matches. Each team can have its own pattern, so a pattern is
    compared only with the texts that have its beginning."""
    spellings = sorted((text, image) for image in images for text in _spell(image))
    for pattern in patterns:
        beginning = re.split(r"[*?]", pattern)[0]
        for position in range(bisect_left(spellings, (beginning, "")), len(spellings)):
            text, image = spellings[position]
            if not text.startswith(beginning):
                break
            if matches(pattern, text):
                yield image


def _spell(image: str) -> list[str]:
    """Return the forms in which admission controllers compare an image with a pattern."""
    return [
        f"{registry}{text}" for registry in ("", "docker.io/", "index.docker.io/") for text in (image, split(image)[0])
    ]
