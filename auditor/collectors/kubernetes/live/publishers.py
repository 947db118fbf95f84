"""Decide which of the images that run in clusters are first-party."""

from collections import Counter
from collections.abc import Collection, Iterable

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
        """Patterns for the images in registries of cloud accounts that auditor.yaml does not list."""
        if declares_images(scope):
            guessed = (image for image in set(references) if is_own_image(image, "", ()))
            self.unlisted = sorted({publisher(image) for image in guessed if not self.is_first_party(image)} - {""})
            return
        distinct, specific = set(references), [each for each in verified if _names_publisher(each)]
        certain = {
            split(image)[0]
            for image in distinct.union(components)
            if (image in distinct and self.is_first_party(image))
            or any(matches(pattern, text) for pattern in specific for text in _spell(image))
        }
        derived = derive_publishers(distinct, self._owners[0], [*certain, *(scope.built_images or ())])
        self.patterns = _select_patterns({*derived, *map(publisher, certain)} - {""}, distinct)
        counts = Counter(publisher(image) for image in sorted(references) if not self.is_first_party(image))
        self.others = [pattern for pattern, _ in counts.most_common() if pattern]

    def is_first_party(self, image: str) -> bool:
        """Return whether the organization builds an image, as the facts of workloads state it."""
        patterns = [*self._scope.production.images, *self.patterns]
        is_declared = declares_images(self._scope)
        return any(is_own_image(image, owner, patterns, ignores_registry=is_declared) for owner in self._owners)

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


def _spell(image: str) -> list[str]:
    """Return the forms in which admission controllers compare an image with a pattern."""
    return [
        f"{registry}{text}" for registry in ("", "docker.io/", "index.docker.io/") for text in (image, split(image)[0])
    ]
