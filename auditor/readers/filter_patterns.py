"""Evaluate the patterns in the filters of GitHub Actions, such as `branches` and `workflows`.

`*` matches any text, `?` makes the character before it optional, `+` repeats it, and `[0-9]` matches one of several
characters. A backslash escapes these characters. A pattern that starts with `!` excludes what earlier patterns match.
"""

import re
from collections.abc import Iterable, Sequence
from typing import TYPE_CHECKING

from auditor.readers.text.text_cache import cache_by_arguments

if TYPE_CHECKING:
    from auditor.readers.github_expressions import Prefix, Values

_TOKEN = re.compile(r"(\\.|\*+|\[[^][]+\]|.)([?+]?)", re.DOTALL)
"""One character, a wildcard or a set, and the sign that says how often it occurs."""
_SPECIAL = frozenset("*?+[\\")


def list_filter_values(patterns: Sequence[str], folder: str = "") -> Values:
    """Return the texts that a filter allows, each after `folder`. Of some, only the beginning is known."""
    from auditor.readers.github_expressions import Prefix, known  # only workflows need it

    included = sorted({pattern for pattern in patterns if not pattern.startswith("!")}) or ["*"]
    values = known(*(_describe_matches(pattern, folder) for pattern in included))
    return values if all(isinstance(value, str | Prefix) for value in values.options) else known(Prefix(folder))


def _describe_matches(pattern: str, folder: str) -> str | Prefix:
    """Return the only text that a pattern matches, or the beginning of all texts."""
    from auditor.readers.github_expressions import Prefix

    text = folder
    for token, count in _TOKEN.findall(pattern):
        if count or token[0] == "*" or _is_set(token):
            return Prefix(text)
        text += token[-1]
    return text


def _is_set(token: str) -> bool:
    return token[0] == "[" and len(token) > 1


def is_selected(patterns: Sequence[str], name: str) -> bool:
    """Return whether a filter selects the name of a workflow. The last pattern that matches decides."""
    matching = [pattern for pattern in patterns if _matches(pattern.removeprefix("!").lower(), name.lower())]
    return name in patterns or (bool(matching) and not matching[-1].startswith("!"))


def select_names(patterns: Sequence[str], names: Iterable[str]) -> list[str]:
    """Return the names of the workflows that a filter selects."""
    if all(map(_SPECIAL.isdisjoint, patterns)):
        listed = set(map(str.lower, patterns))
        names = [name for name in names if name.lower() in listed]
    return [name for name in names if is_selected(patterns, name)]


def selects_tag(patterns: Sequence[str], tag: str) -> bool:
    """Return whether a filter selects a Git tag. Case matters, and only `**` matches a slash."""
    for pattern in reversed(patterns):
        if _matches(pattern.removeprefix("!"), tag) and ("**" in pattern or pattern.count("/") == tag.count("/")):
            return not pattern.startswith("!")
    return False


@cache_by_arguments
def _matches(pattern: str, name: str) -> bool:
    """Return whether a pattern matches a complete name. Unlike a regular expression, this never backtracks."""
    if _SPECIAL.isdisjoint(pattern):
        return pattern == name
    ends = {0}  # the positions in the name at which the tokens so far can end
    for token, count in _TOKEN.findall(pattern):
        if token[0] == "*":
            ends = set(range(min(ends), len(name) + 1))
            continue
        reached: set[int] = set()
        for index in range(min(ends), len(name)):
            if (index in ends or (count == "+" and index in reached)) and _matches_character(token, name[index]):
                reached.add(index + 1)
        ends = ends | reached if count == "?" else reached
        if not ends:
            return False
    return len(name) in ends


def _matches_character(token: str, character: str) -> bool:
    if not _is_set(token):
        return token[-1] == character
    return any(low <= character <= (high or low) for low, high in re.findall(r"(.)(?:-(.))?", token[1:-1]))
