"""Recognize a promotion: a pull request that changes only which versions of images or charts are deployed."""

import re
from collections.abc import Mapping

from auditor.readers.text import images

_DATA_FILES = (".yaml", ".yml", ".json", ".tfvars")
_ASSIGNMENT = re.compile(r"""(?:- +)?"?(\w+)"? *[:=] *["']?([\w./:@+-]+)["']?,?(?: +#.*)?""")
"""A line with one key and one plain value, in any of the data files."""
_IMAGE_VERSION_KEYS = frozenset({"tag", "newtag", "imagetag", "digest", "imagedigest"})
_CHART_VERSION_KEYS = frozenset({"version", "appversion", "chartversion", "targetrevision"})
_RELEASE = re.compile(r"v?[0-9]+\.[0-9]+")
"""The start of a chart's version. The same keys can also name a branch, which is no promotion."""


def is_promotion(patches: Mapping[str, str]) -> bool:
    """Return whether a pull request changes only versions. `patches`: the unified diff of each changed file, without
    the lines that name the file."""
    return bool(patches) and all(
        path.endswith(_DATA_FILES) and _changes_only_versions(patch) for path, patch in patches.items()
    )


def _changes_only_versions(patch: str) -> bool:
    changed = [line for line in patch.splitlines() if line.startswith(("-", "+"))]
    image_names: dict[str, list[str]] = {"-": [], "+": []}
    for line in changed:
        assignment = _ASSIGNMENT.fullmatch(line[1:].strip())
        if assignment is None:
            return False
        key, value = assignment[1].lower().replace("_", ""), assignment[2]
        if key == "image":
            name, _, _ = images.split(value)
            image_names[line[0]].append(name)
        elif not _is_version(key, value):
            return False
    return bool(changed) and image_names["-"] == image_names["+"]


def _is_version(key: str, value: str) -> bool:
    if key in _CHART_VERSION_KEYS:
        return bool(_RELEASE.match(value))
    return key in _IMAGE_VERSION_KEYS
