"""Determine which images an organization builds, from `scope`, the owner of the repository and the images in use."""

import re
from collections import Counter
from collections.abc import Iterable, Sequence
from functools import cache

from auditor.analysis.scope.declared import matches_images
from auditor.model.configuration import UNEDITED_IMAGES, Scope
from auditor.model.gap import Gap, gap_at
from auditor.model.place import At
from auditor.readers.text.flow_style import flow_style
from auditor.readers.text.images import Image, NotAnImage, is_first_party, parse, split
from auditor.readers.text.word_lists import WordLists

_COMMIT_TAG = re.compile(r"(?:(?:sha|git|main|master)-)?(?=.*[a-f])(?=.*\d)[0-9a-f]{7,40}")
_RELEASE_TAG = re.compile(r"v?\d{1,4}(?:\.\d{1,4}){0,3}(?:-[a-z][\w.-]{0,40})?|lts|stable")
_OFFICIAL = ("docker.io/library/", "mirror.gcr.io/library/")
_MIRROR = re.compile(r"(?:^|[/_-])(?:docker-?hub|docker[.-]io|quay|ghcr|ecr-public|mirror|proxy|cache|remote)[\w.-]*/")
"""The part of a path after which a pull-through cache repeats the name of an image."""
_MOST_SUGGESTED = 3
_MIN_COMMIT_IMAGES = 2
"""A publisher is first-party if this many of its images are deployed by commit. Others publish versions."""
_MIN_MAJORITY = 3
"""If no other image is first-party, a publisher is if it has this many images, and more than all unknown others."""


@cache
def _well_known() -> tuple[tuple[str, ...], frozenset[str]]:
    lists = WordLists(__file__, "publishers.yaml")
    return tuple(f".{registry}" for registry in lists.words("registries")), lists.words("accounts")


def _parse_unknown(reference: str) -> Image | None:
    """Return an image without its tag. None if its name is invalid or its publisher is well known."""
    try:
        image = parse(split(reference)[0])
    except NotAnImage:
        return None
    return None if _is_well_known(image) or is_mirrored(image.name) else image


def is_mirrored(name: str) -> bool:
    """Return whether a name is that of a well-known image in a pull-through cache, such as `HOST/docker-hub/library/redis`.
    The end of a path does not show this alone, because a folder of first-party images can be named `docker`."""
    path = name.partition("/")[2]
    original = path[found.end() :] if (found := _MIRROR.search(path)) else ""
    is_official = path.rpartition("/")[2] in official_images()
    if "/" in original:
        return is_well_known(original)
    return is_official and (bool(original) or "/library/" in path)


def _is_well_known(image: Image) -> bool:
    registries, accounts = _well_known()
    is_listed = f".{image.registry}".endswith(registries) or image.repository.partition("/")[0] in accounts
    return is_listed or image.name.startswith(_OFFICIAL)


@cache
def official_images() -> frozenset[str]:
    """Return the names of widely used official images of Docker Hub."""
    return WordLists(__file__, "publishers.yaml").words("official_images")


def is_well_known(name: str) -> bool:
    """Return whether an image has a valid name and a well-known publisher."""
    try:
        return _is_well_known(parse(name))
    except NotAnImage:
        return False


def publisher(reference: str) -> str:
    """Return a pattern for all images of the same account, such as `ghcr.io/my-org/*`, in the spelling of the
    reference. "" if the name is invalid or the publisher is well known."""
    image = _parse_unknown(reference)
    if image is None:
        return ""
    inner = image.repository.partition("/")[2] or image.repository
    return f"{split(reference)[0].removesuffix(inner)}*"


def is_named_after_publisher(reference: str) -> bool:
    """Return whether an image that is not known to be first-party is a release whose name starts with its account."""
    account, _, name = _find_released_repository(reference).partition("/")
    return bool(name) and (name == account or name.startswith(f"{account}-"))


def _find_released_repository(reference: str) -> str:
    """Return the repository of an image with a version, "" for other images and those whose publisher is known."""
    image = _parse_unknown(reference)
    return image.repository if image is not None and _RELEASE_TAG.fullmatch(split(reference)[1]) else ""


def is_other_product(reference: str, built: Sequence[str]) -> bool:
    """Return whether an image that is not known to be first-party is a release of another publisher. Its account is named
    after it, or the repository builds its images under another account. `built`: as in `derive_publishers`."""
    account, _, name = _find_released_repository(reference).partition("/")
    has_known_accounts = bool(built) and not any("*" in pattern for pattern in built)
    return bool(account) and (name == account or has_known_accounts)


def declares_images(scope: Scope) -> bool:
    """Return whether the configuration lists the first-party images, or states that there are none."""
    return "production.images" in scope.places and UNEDITED_IMAGES not in scope.places


def unknown_publishers_gap(
    kind: str, path: str, at: At, images: Sequence[str], scope: Scope, *, has_configuration: bool
) -> Gap:
    """Return the gap for images of unknown publishers. `at`: the location of the first image."""
    suggested = [pattern for pattern, _ in Counter(map(publisher, images)).most_common(_MOST_SUGGESTED)]
    reason = f"It is unknown which production images your organization builds, such as `{split(images[0])[0]}`."
    file = "auditor.yaml" if has_configuration else "auditor.yaml (`auditor init`)"
    hint = (
        f"List your images under `scope.production` in {file}, such as `images: {flow_style(suggested)}`. "
        f"If there are none, {'remove the comment after' if UNEDITED_IMAGES in scope.places else 'set'} `images: []`."
    )
    values = (split(images[0])[0],)
    hint_type = "declaration"
    return gap_at(at, kind, path, reason, "scope.unknown-images", values=values, hint=hint, hint_type=hint_type)


def derive_publishers(references: Iterable[str], owner: str, built: Iterable[str]) -> list[str]:
    """Return patterns for the first-party images among `references` that the name of the owner does not identify.

    `built`: the images that the repository builds. `*/NAME` stands for an image whose account is a variable.
    """
    references, built = set(references), list(built)
    unknown = {
        reference: image
        for reference in references
        if (image := _parse_unknown(reference)) is not None and not is_first_party(image.name, owner)
    }
    accounts = {publisher(image.name) for name in built if (image := _parse_unknown(name)) is not None}
    by_commit = {image.name for reference, image in unknown.items() if _COMMIT_TAG.fullmatch(split(reference)[1])}
    accounts |= {name for name, count in Counter(map(publisher, by_commit)).items() if count >= _MIN_COMMIT_IMAGES}
    derived = {
        publisher(reference)
        for reference, image in unknown.items()
        if publisher(image.name) in accounts or matches_images(built, image.name)
    }
    if not derived and not any(is_first_party(split(reference)[0], owner) for reference in references):
        counts = Counter(map(publisher, {split(reference)[0] for reference in unknown}))
        derived = {name for name, count in counts.items() if count >= _MIN_MAJORITY and 2 * count > counts.total()}
    return sorted(derived)
