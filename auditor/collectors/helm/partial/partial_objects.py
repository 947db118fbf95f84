"""Read the objects in the output of a template that was rendered with unknown values."""

import re
from collections.abc import Iterator

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.kubernetes.template_functions import UNKNOWN
from auditor.collectors.helm.partial.partial_rendering import INDENTED, POSSIBLE
from auditor.collectors.helm.templates import KINDS_WITHOUT_PODS
from auditor.collectors.helm.workloads import Container, find_containers, find_objects
from auditor.readers.text.yaml import TextError, parse

_KIND = re.compile(r"""["']?kind["']?: +["']?([A-Za-z0-9]+)["']?\s*(?:#.*)?""")
_KEY = re.compile(r"""["']?\w+["']?:(?:\s|$)|- """)
type Lines = list[tuple[str, int]]
"""Texts, each with its line in the template."""


class PartialObject(Struct, frozen=True):
    """One YAML document of a template."""

    kinds: frozenset[str] | None
    """The kinds that it can have, None for any."""
    line: int
    """The line of `kind` in the template."""
    kind: str = ""
    """Its kind if the template certainly creates it, otherwise empty."""
    name: str = UNKNOWN
    containers: list[Container] = []
    """The containers that it certainly has, with their lines in the template."""


def read_objects(lines: Lines) -> Iterator[PartialObject]:
    """Yield the objects that a template can create, except test hooks."""
    documents: list[Lines] = [[]]
    for text, line in lines:
        plain = _unmarked(text)
        if plain.startswith("---"):
            documents.append([(plain[3:].strip() + POSSIBLE, line)])
        elif plain.strip():
            documents[-1].append((text, line))
    for document in documents:
        content = [(text, line) for text, line in document if _unmarked(text).strip()[:1] not in {"", "#"}]
        if content and (item := _read_object(content)) is not None:
            yield item


def _unmarked(text: str) -> str:
    return text.replace(POSSIBLE, "").replace(INDENTED, "").rstrip()


def _read_object(lines: Lines) -> PartialObject | None:
    """Return the object in a document, None for a test hook."""
    kind_lines = _find_kind_lines(lines)
    if not kind_lines:
        return PartialObject(None, lines[0][1])
    kinds = frozenset(kind for kind, _, _ in kind_lines)
    kind, line, is_certain = kind_lines[0]
    if len(kind_lines) > 1 or not is_certain or kinds <= KINDS_WITHOUT_PODS:
        return PartialObject(kinds, line)
    certain = [(_unmarked(text), number) for text, number in lines if POSSIBLE not in text and not _is_insertion(text)]
    try:
        documents = parse("\n".join(text for text, _ in certain))
    except TextError:  # the omitted lines contain keys
        return PartialObject(kinds, line, kind)
    objects = list(find_objects(documents))
    containers = [replace(item, line=certain[item.line - 1][1]) for item in find_containers(documents)]
    return PartialObject(kinds, line, kind, objects[0].name, containers) if objects else None


def _is_insertion(text: str) -> bool:
    """Return whether a line consists of unknown text, which can have several lines."""
    return not _unmarked(text).replace(UNKNOWN, "").strip()


def _find_kind_lines(lines: Lines) -> list[tuple[str, int, bool]]:
    """Return each kind of a document, its line, and whether it is certain. Return [] if it can have other kinds."""
    kinds = []
    for text, line in lines:
        plain = _unmarked(text)
        if plain.startswith((" ", "\t")):
            if _is_insertion(text) and INDENTED not in text:
                return []
        elif not _KEY.match(plain):
            return []
        elif "kind" in plain.partition("#")[0] and not plain.startswith("- "):
            match = _KIND.fullmatch(plain)
            if match is None or match[1].endswith("List"):
                return []
            kinds.append((match[1], line, POSSIBLE not in text))
    return kinds
