"""Variants of a resource: a chart with several sets of values, an object that several files define, or a member of a
role binding in Google Cloud with several providers.

Each variant has its own fact, whose ID needs a suffix only while other variants exist. Results therefore use the ID
without the suffix, which does not depend on other variants.
"""

from __future__ import annotations

import re

_LABEL = re.compile(
    r"^([^#]*?) \((?:default values|\$values of [^()]*|[^()]*\.[a-z]{2,})\)(?: \(\d+\))?(?: again)*(?=$|[/#@|])"
)
"""Matches the values files of a chart, or the file of an object."""
_COUNTER = re.compile(r"(#[A-Z]\w+/[^\s/]+)(?: again)+(?=$|[/#@|])|(/skipImageReferences) \d+$")
_GOOGLE_MEMBER = re.compile(
    r"([#.]google_\w+_iam_(?:member|binding|policy)\.[\w-]+(?:\[\"[^\"]*\"\])?)([\[\]#\d]*)(?:@.+)?$"
)
"""Matches a resource in Terraform, the position of a member in it, and the provider of the member's pool."""
_WAIVERS = "organization/waiver/"


def may_be_variant(text: str) -> bool:
    """Return False if `resource_id` changes no ID in a text."""
    return " " in text or "google_" in text


def resource_id(identity: str) -> str:
    """Return the ID of a variant, or of a part of it, without the suffix of the variant."""
    if identity.startswith(_WAIVERS):  # each waiver is a resource, also if it names a variant
        return identity
    if "google_" in identity:
        identity = _GOOGLE_MEMBER.sub(_without_first_position, identity)
    return _COUNTER.sub(r"\1\2", _LABEL.sub(r"\1", identity)) if " " in identity else identity


def _without_first_position(member: re.Match[str]) -> str:
    """Return the ID of a member without its provider. The first member has the same ID as an only member."""
    return member[1] + re.sub(r"(?:\[0\])+$", "", member[2])
