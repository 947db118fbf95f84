"""Parse manifests without their CustomResourceDefinitions, which are most of the text in many repositories."""

import re

from auditor.readers.text.yaml import Node, parse

DEFINITION = b"CustomResourceDefinition"
# These patterns begin with a literal instead of `^`, which makes the search many times as fast.
SEPARATOR = re.compile(rb"---(?<![^\n]---)")
"""Matches the beginning of a document."""
TOP_LEVEL_KIND = re.compile(
    rb"""kind(?:(?<![^\n]kind)|(?<=["']kind)(?<![^\n]["']kind))["']?\s{0,20}:\s{0,20}["']?([^\s"',}#]+)"""
)


def without_definitions(data: bytes) -> bytes:
    """Return a manifest with empty lines instead of its CustomResourceDefinitions. No control evaluates them, and they
    can exceed the limits of the parser."""
    if DEFINITION not in data:
        return data
    return b"---".join(
        b"\n" * text.count(b"\n") if TOP_LEVEL_KIND.findall(text) == [DEFINITION] else text
        for text in SEPARATOR.split(data)
    )


def parse_manifest(data: bytes) -> list[Node]:
    """Return the documents of a manifest, in which each definition is null. Raises TextError."""
    return parse(without_definitions(data))
