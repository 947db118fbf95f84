"""Texts and problems in a YAML file, each with its location.

A location has the source of its node. This is "" if the file was parsed without one, and the caller must then set it.
"""

from collections.abc import Iterable

from msgspec import Struct

from auditor.model.place import At
from auditor.readers.text.yaml import Node
from auditor.words import and_more, cut_assignment

MAX_DIAGNOSTICS = 500


class Text(Struct, frozen=True, gc=False):
    """The text of a scalar as the product reads it."""

    text: str
    at: At
    literal: bool = False
    """Whether the product reads it as a boolean, number or null, and not as a string."""


class Diagnostic(Struct, frozen=True):
    """A problem that the owner of the file should know."""

    code: str
    """A stable identifier, such as `unknown-key`."""
    message: str
    at: At


def position(line: int = 0, column: int = 0, pointer: str = "") -> At:
    """Return a location without a source. Line 0 stands for the whole file."""
    return At(source="", line=line, column=column, pointer=pointer)


def position_of(node: Node) -> At:
    """Return the location of a node."""
    return At(source=node.source, line=node.line, column=node.column, pointer=node.pointer)


def key_position(mapping: Node, key: str, source: str = "") -> At:
    """Return the location of a key in a mapping. `source` applies if the mapping has none."""
    line, column = mapping.keys.get(key, (mapping.line, mapping.column))
    pointer = f"{mapping.pointer}/{cut_assignment(key).replace('~', '~0').replace('/', '~1')}"
    return At(source=mapping.source or source, line=line, column=column, pointer=pointer)


def sort_and_limit(diagnostics: Iterable[Diagnostic]) -> list[Diagnostic]:
    """Remove duplicates, sort by location, and replace everything after MAX_DIAGNOSTICS by a count."""
    unique = sorted(
        dict.fromkeys(diagnostics), key=lambda item: (item.at.line, item.at.column, item.code, item.message)
    )
    if len(unique) > MAX_DIAGNOSTICS:
        more = and_more(len(unique) - MAX_DIAGNOSTICS, "", commas=False)
        return [*unique[:MAX_DIAGNOSTICS], Diagnostic("more", more, unique[MAX_DIAGNOSTICS].at)]
    return unique
