"""Describe how one step can refer to the builds of all jobs of a matrix."""

import re
from collections.abc import Iterator, Sequence

from msgspec.structs import replace

from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.model.facts.actions import Build, BuildMatrix

_NAME = re.compile(r"[\w.-]+")
"""A value that can be part of the name of an artifact."""
_REFERENCE = re.compile(r"\$\{\{\s*(matrix\.[\w.-]+)\s*\}\}")


def add_matrix(builds: Sequence[Build], lookup: Lookup) -> list[Build]:
    """Return the builds of a job, with `matrix` if it runs for several jobs of its own matrix."""
    if not builds or lookup.node.job.matrix is None or len(legs := lookup.list_legs()) == 1:
        return list(builds)
    columns = {key: [leg[key].text for leg in legs if key in leg] for key in (legs[0] if legs else ())}
    keys = {
        f"matrix.{key}": values
        for key, values in columns.items()
        if len(set(values)) == len(legs) and all(map(_NAME.fullmatch, values))
    }
    found = []
    for build in builds:
        images = {each.image for each in builds if each.at == build.at}
        key = next(iter(keys or _REFERENCE.findall(build.image)), "")
        image = build.image if len(images) == 1 else next(_list_templates(build.image, images, keys), "")
        found.append(replace(build, matrix=BuildMatrix(key=key, image=image)))
    return found


def _list_templates(image: str, images: set[str], keys: dict[str, list[str]]) -> Iterator[str]:
    """Yield the names with a key of the matrix that stand for all `images`."""
    for key, values in keys.items():
        for start, _, end in map(image.rpartition, values):
            if images <= {f"{start}{value}{end}" for value in values}:
                yield f"{start}${{{{ {key} }}}}{end}"
