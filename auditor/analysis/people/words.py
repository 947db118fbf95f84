"""Parts of sentences."""

import re
from collections.abc import Sequence

from auditor.analysis.people.permissions import UNNAMED_GATE
from auditor.words import join_words

_VERB = re.compile(r"`[^`]*`|\b([a-z]+?)e?\{e?s\}")
_STEMS = {"set": "sett", "run": "runn", "control": "controll"}


def quote(name: str) -> str:
    """Return a name in backticks, unless it is a description."""
    return name if "`" in name or name == UNNAMED_GATE else f"`{name}`"


def conjugate(action: str, *, is_singular: bool = True) -> str:
    """Return an action with the endings of its verbs, which `{s}` and `{es}` mark."""
    return action.replace("{s}", "s" * is_singular).replace("{es}", "es" * is_singular)


def as_gerund(action: str) -> str:
    """Return "writing a text" for "write{s} a text"."""
    return _VERB.sub(lambda match: f"{_STEMS.get(match[1], match[1])}ing" if match[1] else match[0], action)


def join_alternatives(names: Sequence[str]) -> str:
    """Return "a member of `a`, `b` or `c`". Names in backticks share the words before them, if these are the same."""
    prefixes = {name.partition("`")[0] for name in names}
    if len(prefixes) == 1 and all("`" in name for name in names):
        names = [names[0], *(name[name.index("`") :] for name in names[1:])]
    return join_words(names, "or")
