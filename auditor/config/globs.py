"""Expand the alternatives in the globs of `auditor.yaml`, because some comparisons do not support them."""

import re
from collections.abc import Iterable, Iterator
from itertools import islice

from auditor.readers.text.decode import Mismatch
from auditor.readers.text.yaml import Node

MAX_ALTERNATIVES = 100
_BRACES = re.compile(r"\{([^{}]*)\}")


def expand_globs(patterns: Iterable[str], key: str, node: Node) -> list[str]:
    """Return two globs for `prod-{eu,us}`. Raises Mismatch at `node` if a pattern has too many alternatives."""
    alternatives = [list(islice(_expand_braces(pattern), MAX_ALTERNATIVES + 1)) for pattern in patterns]
    if any(len(names) > MAX_ALTERNATIVES for names in alternatives):
        message = f"a pattern in `{key}` has more than {MAX_ALTERNATIVES} alternatives"
        raise Mismatch(message, node, "Use `*` instead of `{...}`.")
    return list(dict.fromkeys(name for names in alternatives for name in names))


def _expand_braces(pattern: str) -> Iterator[str]:
    braces = _BRACES.search(pattern)
    if braces is None:
        yield pattern
        return
    for choice in braces[1].split(","):
        yield from _expand_braces(pattern[: braces.start()] + choice + pattern[braces.end() :])
