"""The base classes of all records.

A value has one of three states. It is known. It is known to be absent: then it is empty (an empty string or list, or
False). Or it is unknown: then it is None, and a `Gap` contains the reason.
"""

from collections.abc import Callable, Iterable
from typing import Literal

import msgspec

from auditor.model.place import At

Origin = Literal["file", "live", "history"]
RemarkCause = (
    Literal["syntax", "fixed_variable", "blocks_releases", "labels", "promotion", "kept_deployment"] | msgspec.UnsetType
)
ORGANIZATION = "organization"


class Record(msgspec.Struct, frozen=True, kw_only=True, forbid_unknown_fields=True, gc=False):
    """Base class of all records: immutable, with keyword arguments only. Unknown fields are an error when a record is
    decoded."""


class Fact(Record, frozen=True, kw_only=True):
    """Base class of all facts."""

    at: At
    """Location of the fact. A policy copies it to the `at` of a failure."""
    origin: Origin = "file"
    """Source of the fact: a file, a live system, or past activity (`history`)."""


class Remark(Record, frozen=True, kw_only=True):
    """A message about a location, for example the reason why a setting has no effect."""

    message: str
    """Text of the message."""
    cause: RemarkCause = msgspec.UNSET
    """Type of the message: a pipeline file is not valid YAML or UTF-8, a variable cannot be set for a run, an
    unavailable admission controller rejects all Pods, a Rollout does not select its Pods, a container promotes it
    fully, or its Deployment keeps its own Pods. Missing for other messages."""
    at: At


def parent_folders(path: str) -> list[str]:
    """Return the folders that contain a path, the outermost first."""
    return [path[:position] for position, character in enumerate(path) if character == "/"]


def group_by[T, K](items: Iterable[T], key: Callable[[T], K]) -> dict[K, list[T]]:
    """Return the items for each key. Keys and items keep their order."""
    groups: dict[K, list[T]] = {}
    for item in items:
        groups.setdefault(key(item), []).append(item)
    return groups
