"""Accept the METADATA keys of earlier versions, such as `requires` for `reads`."""

import msgspec

from auditor.model.control import ABSENT
from auditor.readers.text.decode import Mismatch, decode_node
from auditor.readers.text.yaml import Node

ALIASES: dict[str, dict[str, str]] = {
    "subjects": {"population": ""},
    "reads": {"requires": "", "finds": ABSENT},
    "looks_up": {"consults": "", "seeks": ABSENT},
    "subjects_description": {"population_how": ""},
}
"""Key below `custom` -> its aliases, each with the mark that its fact types get in the list of the key."""


def with_current_keys(custom: Node) -> Node:
    """Return the mapping `custom` with current keys instead of aliases.

    Raises Mismatch if it contains a key and one of its aliases.
    """
    entries, positions = dict(custom.entries or {}), dict(custom.keys)
    for key, marks in ALIASES.items():
        aliases = [alias for alias in marks if alias in entries]
        if not aliases:
            continue
        if key in entries:
            raise _duplicate(key, aliases[0], marks[aliases[0]], custom)
        positions[key] = custom.keys[aliases[0]]
        values = {alias: entries.pop(alias) for alias in aliases}
        entries[key] = values["population_how"] if "population_how" in values else _merge_lists(values, marks)
    return msgspec.structs.replace(custom, entries=entries, keys=positions)


def _duplicate(key: str, alias: str, mark: str, custom: Node) -> Mismatch:
    instruction = f"Move its entries to `{key}` as `{mark}TYPE`." if mark else f"Use only `{key}`."
    return Mismatch(
        f"`{alias}` is an alias of `{key}`, which is also set", custom, instruction, place=custom.keys[alias]
    )


def _merge_lists(lists: dict[str, Node], marks: dict[str, str]) -> Node:
    """Return one list with the fact types of several aliases. Raises Mismatch if one of them is not a list of texts."""
    items: list[Node] = []
    for alias, node in lists.items():
        if not node.is_null:
            decode_node(list[str], node, f"custom.{alias}")
            items += [msgspec.structs.replace(item, text=marks[alias] + item.text) for item in node.children()]
    first = next(iter(lists.values()))
    return msgspec.structs.replace(first, tag="seq", text="", items=items)
