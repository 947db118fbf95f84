"""Expand the entries of `waivers` and `confirmations` in which several share one approval.

After the file is read, each waiver and confirmation is a separate record with its own line.
"""

from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

from msgspec import Struct
from msgspec.structs import asdict, replace

from auditor.readers.text.decode import Mismatch
from auditor.readers.text.yaml import Node

APPROVAL_KEYS = ("reason", "requested_by", "approved_by", "expires")


class Form(NamedTuple):
    """The keys that tell the two forms of an entry apart."""

    inner: str
    """The list of a shared entry."""
    required: str
    """The key that a single entry needs."""


FORMS = {"waivers": Form("findings", "control"), "confirmations": Form("statements", "question")}


def expand_entries(key: str, entries: Sequence[Struct], root: Node) -> Iterator[tuple[dict[str, Any], Node]]:
    """Yield the values of each waiver or confirmation, and a node with all of its keys. Raises Mismatch."""
    inner, required = FORMS[key]
    for number, (entry, node) in enumerate(zip(entries, root.children(key), strict=True)):
        values = asdict(entry)
        members = values.pop(inner)
        if inner not in node.keys:
            if not node.text_at(required):
                hint = f"Add `{required}`. To share one approval, list the {inner} below `{inner}:`."
                raise Mismatch(f"missing key `{required}` in {key}[{number}]", node, hint)
            yield values, node
            continue
        if other := next((name for name, _ in node.pairs() if name not in {inner, *APPROVAL_KEYS}), ""):
            hint = f"Move `{other}` into the lines below `{inner}:`, or start a separate entry with `- `."
            raise Mismatch(f"{key}: an entry with `{inner}` cannot have `{other}`", node, hint, place=node.keys[other])
        if not members:
            raise Mismatch(f"{key}: `{inner}` is empty", node, "Remove the entry.", place=node.keys[inner])
        approval = {name: values[name] for name in APPROVAL_KEYS}
        shared = {name: value for name, value in node.pairs() if name != inner}
        for member, own in zip(members, node.children(inner), strict=True):
            yield asdict(member) | approval, replace(own, entries=shared | dict(own.pairs()), keys=node.keys | own.keys)


def expand_values(key: str, entries: object) -> Iterator[dict[str, Any]]:
    """Yield each waiver or confirmation in the plain value of `key`, which can be invalid."""
    inner = FORMS[key].inner
    for entry in _list_mappings(entries):
        shared = {name: value for name, value in entry.items() if name != inner}
        yield from (shared | member for member in _list_mappings(entry.get(inner, [{}])))


def _list_mappings(value: object) -> list[dict[str, Any]]:
    return [each for each in value if isinstance(each, dict)] if isinstance(value, list) else []
