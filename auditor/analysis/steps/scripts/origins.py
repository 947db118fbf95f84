"""Define origins of values with the details that only the analysis needs, and combine several of them."""

import re
from collections.abc import Iterable, Mapping

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.steps.files.path_patterns import matches
from auditor.model.facts.actions import Trace

SOUND = frozenset({"build", "promotion", "check"})
"""Kinds of origins that identify the image of the release."""
EMPTY = frozenset({"none", "unresolved"})
_KEY = re.compile(r"[\w-]+")
_SIMPLE_QUERY = re.compile(r"[ |]*[jy]q(?: -\w+)* \.[\w.-]+ *")


class Origin(Trace, frozen=True, kw_only=True):
    """The origin of an output or a file. Facts contain only the fields of `Trace`."""

    image: str = ""
    """The name of the image whose digest the value is, "" if it is unknown."""
    fields: Mapping[str, Trace] = {}
    """For a document with several values: dotted path -> origin of the value."""
    by_leg: bool = False
    """Whether each job of a matrix writes this value under another name."""
    is_withheld: bool = False
    """Whether it is a job output that GitHub withholds, because it contains a secret."""


def leaves(origin: Trace) -> list[Trace]:
    """Return the origins of all values in a document. A single value has only its own origin."""
    fields = origin.fields if isinstance(origin, Origin) else {}
    return [leaf for field in fields.values() for leaf in leaves(field)] or [origin]


def weakest(origins: Iterable[Trace]) -> Trace:
    """Return the origin of a value that has one of several origins in each run. Empty values do not count."""
    ranks = {"unknown": 1} | dict.fromkeys(SOUND, 2) | dict.fromkeys(EMPTY, 3)
    candidates = list(origins)
    found = min(candidates, key=lambda origin: ranks.get(origin.kind, 0), default=Trace(kind="none"))
    if found.digest_of and any(each.digest_of != found.digest_of for each in candidates if each.kind in SOUND):
        return replace(found, digest_of=UNSET)
    return found


def any_of(origins: Iterable[Trace]) -> Trace:
    """Return the origin of one of several values if it is unknown which of them is selected."""
    present = [origin for origin in origins if origin.kind not in EMPTY]
    if len({origin.kind in SOUND for origin in present}) > 1:
        return Trace(kind="unknown")
    return weakest(present)


def document(fields: Mapping[str, Trace]) -> Origin:
    """Return the origin of a document with several values."""
    whole = any_of(fields.values())
    return Origin(kind=whole.kind, job=whole.job, fields=fields)


def select_path(origin: Trace, path: str) -> Trace:
    """Return the origin of the value at a dotted path in a document. `*` stands for an unknown key."""
    if not path:
        return origin
    if not (isinstance(origin, Origin) and origin.fields):
        if origin.kind == "build" and path.endswith("digest") and "containerimage." not in path:
            return Trace(kind="none")  # the metadata of BuildKit has no such key
        return Trace(kind="unknown") if origin.kind == "other" else _select_metadata(origin, path)
    wanted, selected = path.lower().split("."), dict[str, Trace]()
    for name, field in origin.fields.items():
        keys = name.lower().split(".")
        if all(matches(part, other) for part, other in zip(wanted, keys, strict=False)):
            selected[name] = select_path(field, ".".join(wanted[len(keys) :]))
    below = {".".join(name.split(".")[len(wanted) :]): field for name, field in selected.items()}
    return document(below) if below and "" not in below else any_of(selected.values())


def select_mentioned(origin: Trace, query: str) -> Trace:
    """Return the origin of the value that a program such as `jq` or `grep` selects from a document: the one whose keys
    are in the query. Of several values, it is the one that the query names last."""
    if not (isinstance(origin, Origin) and origin.fields):
        return _select_metadata(origin, query)
    positions = {match[0]: match.start() for match in _KEY.finditer(query)}
    mentioned: dict[int, list[Trace]] = {}
    for name, field in origin.fields.items():
        keys = [key for key in name.split(".") if not key.isdigit()]
        if keys and all(key in positions for key in keys):
            mentioned.setdefault(positions[keys[-1]], []).append(field)
    if mentioned:
        return any_of(mentioned[max(mentioned)])
    is_missing = _SIMPLE_QUERY.fullmatch(query) and not any("$" in name for name in origin.fields)
    return Trace(kind="none") if is_missing else origin


def _select_metadata(origin: Trace, query: str) -> Trace:
    """Return the origin of a value in the metadata of BuildKit. Only some of its keys contain the digest."""
    if origin.kind != "build" or "containerimage.digest" in query or "containerimage.descriptor" in query:
        return origin
    if "containerimage.config.digest" in query:
        return Trace(kind="other")
    return Trace(kind="tag") if "image.name" in query else origin
