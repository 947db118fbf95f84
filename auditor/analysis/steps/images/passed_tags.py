"""Recognize deployments that receive the tag of an image, but not its digest."""

import re
from collections.abc import Collection
from itertools import pairwise

from auditor.model.facts.actions import ImageSetting, Publish, Trace
from auditor.model.place import At
from auditor.readers.text.images import split
from auditor.readers.text.references import mask_references

_TAG_KEY = re.compile(r"(?i)-{0,2}(?:[\w.:-]{0,60}(?:container|docker|image)[-_.]?(?:name[-_.]?)?)?tag")
_IMAGE_OPTION = re.compile(r"--(?:(?:container|docker)[-_])?image(?:[-_](?:ref|tag|uri|url))?|--docker[-_]tag")
_TAG_FIELD = re.compile(r'(?i)\b(\w{0,60}tag)(?:=|" ?: ?")(\$[^"&]{1,200})')
_FLAGS = frozenset({"--detach", "--force", "--rm", "--wait", "--yes"})
"""Options without a value, which an image can follow."""
_REF_NAMES = (
    "${{ github.ref_name }}",
    "${GITHUB_REF_NAME}",
    "${GITHUB_REF_NAME#v}",
    "${{ github.event.release.tag_name }}",
)
_DIGEST = re.compile(r"(?i)digest|sha256|@")


def find_passed_tag(arguments: list[str], publishes: list[Publish], *, needs_proof: bool) -> tuple[str, str] | None:
    """Return the key and value of the argument with the tag of a pushed image. None if there is no such argument, or if
    the command also receives a digest. `needs_proof`: it is not enough that either the key or the value fits."""
    if not publishes or any(map(_DIGEST.search, arguments)):
        return None
    tags = {publish.tag for publish in publishes} - {""}
    references = {f"{publish.image}:{publish.tag}" for publish in publishes}
    for key, value in list_options(arguments):
        is_key, is_variable = _TAG_KEY.fullmatch(key) is not None, "$" in value
        is_certain = value in references or (is_key and value in tags)
        is_only_link = not needs_proof and is_variable and (is_key or value in tags)
        if is_certain or is_only_link:
            return "image" if key in _FLAGS else key[:100], value[:300]
    return None


def list_options(arguments: list[str]) -> list[tuple[str, str]]:
    """Return the key and value of each `KEY=VALUE` and `--KEY VALUE`."""
    pairs = [word.partition("=")[::2] for word in arguments if "=" in mask_references(word)]
    return pairs + [pair for pair in pairwise(arguments) if pair[0].startswith("--") and "=" not in "".join(pair)]


def find_option_images(arguments: list[str], at: At, *, has_image: bool, has_digest: bool) -> list[ImageSetting]:
    """Return the images in options such as `--image` of an unknown command. It is unknown whether the command uses a
    digest that it receives. `has_image`: the run may push an image, so `--tag` can refer to it.
    `has_digest`: an output of the run can contain a digest."""
    may_be_pinned = any(_DIGEST.search(word) or (has_digest and "outputs." in word) for word in arguments)
    images = []
    for key, value in dict.fromkeys(list_options(arguments)):
        is_named = _IMAGE_OPTION.fullmatch(key) is not None
        is_tag = key.endswith("tag") or bool(split(value)[1])
        is_image = (is_named or (has_image and key == "--tag")) and (is_tag or "$" in value or "/" in value)
        if is_image and value and not value.startswith("-"):
            trace = Trace(kind="tag" if is_named and is_tag and not may_be_pinned else "unknown", text=value[:300])
            images.append(ImageSetting(key=key, form="reference", trace=trace, at=at))
    return images


def find_requested_tag(arguments: list[str], tags: Collection[str]) -> tuple[str, str] | None:
    """Return the field of a form, query or JSON body that contains one of the tags. None if a digest may be sent."""
    if any(map(_DIGEST.search, arguments)):
        return None
    refs = _REF_NAMES if any(name in tags for name in _REF_NAMES) else ()
    fields = (field for word in arguments for field in _TAG_FIELD.findall(word))
    return next(((key, value) for key, value in fields if value in tags or value in refs), None)
