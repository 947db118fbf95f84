"""Finds the relevant differences between two versions of an object."""

import re
from collections import Counter
from collections.abc import Hashable, Iterator, Sequence
from itertools import zip_longest
from typing import NamedTuple

from auditor.analysis.kubernetes.values import items
from auditor.collectors.kubernetes.matching.compared_fields import FILLED_IN, JOINED, ORDERED, TOOLS, UNREAD, Fields
from auditor.readers.text import redact
from auditor.readers.text.images import shorten_digests, split
from auditor.readers.text.yaml import Node

LONGEST, BEFORE = 60, 12
"""Maximum length of a value in a report, and of the part before the first difference."""
_VARIABLE = re.compile(r"\$[{(A-Za-z_]")
"""Matches placeholders that Flux, envsubst or a kustomization replaces."""
_TOOLS = re.compile(TOOLS)
_PLAIN = re.compile(r"[\w-]+")


class FieldDifference(NamedTuple):
    """A field that differs."""

    path: str
    written: Node | None
    """Value in the manifest, None if it is missing."""
    live: Node | None
    """Value in the cluster, None if it is missing."""
    beside_written: Node
    """Innermost existing node around the value in the manifest."""
    beside_live: Node
    """Innermost existing node around the value in the cluster."""

    @property
    def has_placeholder(self) -> bool:
        """Return whether the manifest contains a placeholder."""
        return _VARIABLE.search(_text(self.written)) is not None

    def shorten_values(self) -> tuple[str, str]:
        """Return both values, shortened to the part with the first difference."""
        written, live = (shorten_digests(redact.remove_secrets(_text(node))) for node in (self.written, self.live))
        if max(len(written), len(live)) <= LONGEST or not written or not live:
            return _around_difference(written, 0), _around_difference(live, 0)
        same = next((n for n, (a, b) in enumerate(zip(written, live, strict=False)) if a != b), 0)
        return _around_difference(written, same), _around_difference(live, same)


def differences(written: Node, live: Node, fields: Fields) -> Iterator[FieldDifference]:
    """Return the fields that differ, in the order of the manifest."""
    return _mapping("", written, live, fields)


def _mapping(
    path: str, written: Node, live: Node, fields: Fields | None, *, joined: bool = False
) -> Iterator[FieldDifference]:
    live_keys = () if joined else (key for key, _ in live.pairs())
    for key in dict.fromkeys([*(key for key, _ in written.pairs()), *live_keys]):
        if _is_compared(key, fields):
            yield from _value(
                f"{path}.{key}".lstrip(".") if _PLAIN.fullmatch(key) else f'{path}["{key}"]',
                key,
                FieldDifference("", written.get(key), live.get(key), written, live),
                _fields_below(key, fields),
            )


def _value(path: str, key: str, pair: FieldDifference, fields: Fields | None) -> Iterator[FieldDifference]:
    """Compare two values of a key, or of an entry in a list."""
    written, live = pair.written, pair.live
    meaning = _normalize_value(key, written, fields)
    if meaning == _normalize_value(key, live, fields) or (meaning is None and key in JOINED):
        return
    if written is None or live is None or written.kind != live.kind or written.kind == "scalar":
        if not _differs_only_in_secrets(_text(written), _text(live)):
            yield pair._replace(path=path)
    elif written.kind == "map":
        yield from _mapping(path, written, live, fields, joined=key in JOINED)
    elif key in JOINED:
        yield from _containers(path, written, live)
    elif key in ORDERED and len(written.items or ()) != len(live.items or ()):
        yield pair._replace(path=path)  # the entries cannot be matched
    else:
        yield from _entries(path, key, written, live, fields)


def _differs_only_in_secrets(written: str, live: str) -> bool:
    """Return whether two values are equal, except where a secret was removed from the response of the cluster."""
    first, *others = live.split(redact.MARK)
    if not others or not written.startswith(first):
        return False
    position = len(first)
    for part in others[:-1]:
        if (position := written.find(part, position + 1)) < 0:
            return False
        position += len(part)
    return written[position + 1 :].endswith(others[-1]) and len(written) > position


def _entries(path: str, key: str, written: Node, live: Node, fields: Fields | None) -> Iterator[FieldDifference]:
    written_entries, live_entries = list(enumerate(written.children())), list(enumerate(live.children()))
    by_name = _names(written), _names(live)
    pairs: list[tuple[tuple[int, Node] | None, tuple[int, Node] | None]]
    if all(by_name):
        pairs = [(entry, by_name[1].get(name)) for name, entry in by_name[0].items()]
        pairs += [(None, entry) for name, entry in by_name[1].items() if name not in by_name[0]]
    else:
        if key not in ORDERED:
            written_entries, live_entries = (
                _find_unmatched_entries(key, written_entries, live_entries, fields),
                _find_unmatched_entries(key, live_entries, written_entries, fields),
            )
        pairs = list(zip_longest(written_entries, live_entries))
    after = len(written.items or ())  # index for entries that only the cluster has
    for written_entry, live_entry in pairs:
        number, after = (written_entry[0], after) if written_entry else (after, after + 1)
        pair = FieldDifference(
            "", written_entry[1] if written_entry else None, live_entry[1] if live_entry else None, written, live
        )
        yield from _value(f"{path}[{number}]", key, pair, fields)


def _containers(path: str, written: Node, live: Node) -> Iterator[FieldDifference]:
    """Compare the digests of containers. Tags and names can differ, because pipelines and mirrors change them."""
    live_containers = {_text(container.get("name")): container for container in items(live)}
    for number, container in enumerate(written.children()):
        live_container, image = live_containers.get(_text(container.get("name"))), container.get("image")
        if live_container is None:
            yield FieldDifference(f"{path}[{number}]", container, None, written, live)
        elif image is not None and (digest := split(image.text)[2]):
            live_image = live_container.get("image")
            if live_image is None or split(live_image.text)[2] != digest:
                yield FieldDifference(f"{path}[{number}].image", image, live_image, container, live_container)


def _find_unmatched_entries(
    key: str, entries: Sequence[tuple[int, Node]], other_entries: Sequence[tuple[int, Node]], fields: Fields | None
) -> list[tuple[int, Node]]:
    """Return the entries without an equal one in the other list, in any order."""
    equal = Counter(_normalize_value(key, entry, fields) for _, entry in other_entries)
    rest = []
    for number, entry in entries:
        meaning = _normalize_value(key, entry, fields)
        if equal[meaning]:
            equal[meaning] -= 1
        else:
            rest.append((number, entry))
    return rest


def _names(node: Node) -> dict[str, tuple[int, Node]]:
    """Return the entries of a list by name, {} if names are missing or not unique."""
    by_name = {_text(entry.get("name")): (number, entry) for number, entry in enumerate(node.children())}
    return by_name if len(by_name) == len(node.items or ()) and "" not in by_name else {}


def _normalize_value(key: str, node: Node | None, fields: Fields | None) -> Hashable:
    """Return a value in a normalized form. None if it has the same effect as a missing value."""
    if node is None or node.is_null:
        return None
    if node.entries is not None:
        inner = (
            (name, _normalize_value(name, value, _fields_below(name, fields)))
            for name, value in node.pairs()
            if _is_compared(name, fields)
        )
        return tuple(sorted((name, meaning) for name, meaning in inner if meaning is not None)) or None
    if node.items is not None:
        meanings = [_normalize_value(key, entry, fields) for entry in node.children()]
        return tuple(meanings if key in ORDERED else sorted(meanings, key=repr)) or None
    text = _text(node)
    same = FILLED_IN.get(key, "false")
    return None if not text or re.fullmatch(same, text) else text


def _is_compared(key: str, fields: Fields | None) -> bool:
    return key not in UNREAD and not _TOOLS.fullmatch(key) if fields is None else key in fields or "*" in fields


def _fields_below(key: str, fields: Fields | None) -> Fields | None:
    return None if fields is None else fields.get(key, fields.get("*"))


def _text(node: Node | None) -> str:
    """Return a value on one line, or the name of a list entry."""
    if node is None:
        return ""
    if (name := node.get("name")) is not None and name.kind == "scalar":
        return name.text
    if node.entries is not None:
        return "{" + ", ".join(f"{key}: {_text(value)}" for key, value in node.pairs()) + "}"
    if node.items is not None:
        return "[" + ", ".join(map(_text, node.items)) + "]"
    if node.tag in {"bool", "int", "float"}:
        value = node.plain()  # the API server changes 99.0 to 99
        return str(int(value) if isinstance(value, float) and value.is_integer() else value).lower()
    return " ".join(node.text.split())


def _around_difference(text: str, same: int) -> str:
    """Return the part of a value around the first difference."""
    start = same - BEFORE if len(text) > LONGEST and same > LONGEST // 2 else 0
    part = text[start : start + LONGEST]
    return ("…" if start else "") + part + ("…" if start + len(part) < len(text) else "")
