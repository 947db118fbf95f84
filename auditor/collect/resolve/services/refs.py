"""Sets of Git references, written as in `environment.refs`: `branch main`, `tag v*`.

In the patterns of environments and rules, `*` does not match a slash. In all others, such as trust policies, it does.
"""

import string
from collections import deque
from collections.abc import Collection
from fnmatch import fnmatchcase

from auditor.readers.text.ref_patterns import compile_pattern, is_pattern
from auditor.readers.text.text_cache import cache_by_arguments

ANY_REF = "*"
"""Every branch and tag, and the code of every pull request."""
ANY_TAG = "tag *"
VERSION_TAGS = "tag v[0-9]*.[0-9]*.[0-9]*", "tag [0-9]*.[0-9]*.[0-9]*"
"""The tags that a range of semantic versions can select."""
MAX_STATES = 5000
"""Limit of the search for examples."""
Patterns = tuple[tuple[str, bool], ...]
"""Patterns of names, each with whether its wildcards match a slash."""
_CHARACTERS = "9x" + string.digits + string.ascii_letters + "-_./"
_FORBIDDEN = frozenset(" ~^:?*[\\")
"""Characters that Git does not allow in a ref."""


class _Limited(str):  # noqa: SLOT000 - it has an attribute
    """A set that contains only the references that match all `patterns`."""

    patterns: Patterns


def _limit(ref: str, patterns: Patterns) -> str:
    limited = _Limited(ref)
    limited.patterns = tuple(dict.fromkeys(patterns))
    return limited


def _list_patterns(ref: str) -> Patterns:
    if isinstance(ref, _Limited):
        return ref.patterns
    return () if ref == ANY_REF else ((ref.partition(" ")[2], True),)


def of_environment(ref: str) -> str:
    """Return a set whose wildcards do not match a slash."""
    return _limit(ref, ((ref.partition(" ")[2], False),)) if is_pattern(ref) and ref != ANY_REF else ref


def is_accepted(ref: str, name: str) -> bool:
    """Return whether a set contains the branch or tag with this name."""
    patterns = (compile_pattern(*pattern) for pattern in _list_patterns(ref))
    return all(pattern.is_match(pattern.advance(pattern.start, name)) for pattern in patterns)


def intersect(first: str, second: str) -> str | None:
    """Return the references that both sets contain, None if there are none. For patterns that only overlap, the text is
    that of the first one."""
    if ANY_REF in {first, second}:
        return second if first == ANY_REF else first
    if first.partition(" ")[0] != second.partition(" ")[0]:
        return None
    for single, other in ((first, second), (second, first)):
        if not is_pattern(single):
            return single if is_accepted(other, single.partition(" ")[2]) else None
    text = second if fnmatchcase(second, first) and not fnmatchcase(first, second) else first
    both = _limit(text, (*_list_patterns(text), *_list_patterns(first), *_list_patterns(second)))
    return None if list_examples(both, "", (), ()) == () else both


def list_examples(ref: str, folder: str, rules: tuple[str, ...], existing: Collection[str]) -> tuple[str, ...] | None:
    """Return a new name in a set for each combination of the patterns `rules` that such a name can match after `folder`.
    None if the patterns are too complex."""
    examples = _search(_list_patterns(ref), folder, rules, frozenset())
    if examples and any(name in existing for name in examples):
        return _search(_list_patterns(ref), folder, rules, frozenset(existing))
    return examples


@cache_by_arguments
def _search(accepted: Patterns, folder: str, rules: tuple[str, ...], taken: frozenset[str]) -> tuple[str, ...] | None:
    """Read all valid names with all patterns at once, the shortest first. Names that lead to the same positions in the
    patterns are equivalent, so only one of them is continued."""
    own = [compile_pattern(*pattern) for pattern in accepted]
    patterns = [*own, *map(compile_pattern, rules)]
    start = tuple(
        pattern.advance(pattern.start, folder * (index >= len(own))) for index, pattern in enumerate(patterns)
    )
    written = "".join((*(text for text, _ in accepted), *rules))
    characters = [character for character in dict.fromkeys(_CHARACTERS + written) if character not in _FORBIDDEN]
    prefixes = {name[:length] for name in taken for length in range(len(name) + 1)}
    examples: dict[tuple[bool, ...], str] = {}

    def advance(positions: tuple[int, ...], text: str) -> tuple[int, ...]:
        return tuple(pattern.advance(position, text) for pattern, position in zip(patterns, positions, strict=True))

    def add(name: str, positions: tuple[int, ...]) -> None:
        matched = tuple(pattern.is_match(position) for pattern, position in zip(patterns, positions, strict=True))
        if all(matched[: len(own)]) and name not in taken and name[-1] not in "./":
            examples.setdefault(matched, name)

    readable = accepted[0][0].replace("**", "*").replace("*", "9" if accepted[0][0] != "*" else "v9")
    for name in (readable, f"{readable}.9.9", f"{readable}/9") if _FORBIDDEN.isdisjoint(readable) else ():
        add(name, advance(start, name))
    queue, seen = deque([("", start)]), set[object]()
    while queue:
        before, earlier = queue.popleft()
        for character in characters:
            if before[-1:] + character in {"/", ".", "//", "/.", "..", "./"}:
                continue
            name, positions = before + character, advance(earlier, character)
            state = positions, character in "./" and character, name in prefixes and name
            if all(positions[: len(own)]) and state not in seen:
                seen.add(state)
                queue.append((name, positions))
                add(name, positions)
        if len(seen) > MAX_STATES:
            return None
    return tuple(examples.values())
