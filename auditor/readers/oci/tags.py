"""Find the latest release among the tags of an image."""

import re
from collections.abc import Iterable
from fnmatch import fnmatchcase

_VERSION = re.compile(r"\D*(\d+(?:\.\d+)*)")
_PLAIN = re.compile(r"v?\d")


def latest_release(tags: Iterable[str], pattern: str) -> str:
    """Return the matching tag with the highest version, or "".

    Release candidates (`v1.2.0-rc.1`) are ignored. So are tags with fewer components than others (`v1`), because they
    are mutable. With the pattern `*`, a tag may have no prefix except `v`.
    """
    releases = []
    for tag in tags:
        version = _VERSION.fullmatch(tag)
        if version is not None and fnmatchcase(tag, pattern) and (pattern != "*" or _PLAIN.match(tag)):
            releases.append(([int(part) for part in version[1].split(".")], tag))
    components = max((len(version) for version, _ in releases), default=0)
    return max((release for release in releases if len(release[0]) == components), default=([], ""))[1]
