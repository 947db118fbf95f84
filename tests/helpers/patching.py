"""Apply merge patches to the files of a fixture.

A merge patch (RFC 7396) contains only the differences: a key with a new value is set, and `null` removes a key. These
rules go beyond the RFC:

    {0: {state: open}}               # changes the first entry of a list; `null` removes it
    {-1: {state: open}}              # inserts an entry before the first one; a number after the last one appends an entry
    {signed: {validate: {}}}         # changes the entry of a list with `name: signed`
    {exit 1: exit 0}                 # replaces a part of a text with several lines; `null` removes it
"""

import json
import shutil
from collections.abc import Mapping
from pathlib import Path
from typing import Any, Self

import yaml

_PREFIX = "tag:yaml.org,2002:"
_WIDTH = 1 << 20
"""Longest line that is written: long texts are not folded."""


RESPONSE = {"status", "body"}
"""Keys of a recorded response that is an error. It replaces a list as a whole."""


class Scalar(str):
    """A scalar as the file spells it. `on`, `0o7` and dates keep their meaning for every YAML version."""

    __slots__ = ("style", "tag")
    tag: str
    style: str | None

    def __new__(cls, text: str, tag: str = f"{_PREFIX}str", style: str | None = None) -> Self:
        """Keep the tag, and the style: quotes, `|`, `>` or None."""
        scalar = super().__new__(cls, text)
        scalar.tag, scalar.style = tag, style
        return scalar


def load(text: str) -> list[Any]:
    """Return the documents of a YAML file: mappings, lists, `Scalar`, and None for null."""
    return [_value(node) for node in yaml.compose_all(text, yaml.CSafeLoader)]


def _value(node: yaml.Node) -> Any:
    if isinstance(node, yaml.MappingNode):
        return {_key(key): _value(value) for key, value in node.value}
    if isinstance(node, yaml.SequenceNode):
        return [_value(item) for item in node.value]
    return None if node.tag == f"{_PREFIX}null" else Scalar(node.value, node.tag, node.style)


def _key(node: yaml.Node) -> int | Scalar:
    """Return a number for the entry of a list, and the text of every other key."""
    return (
        int(node.value)
        if node.tag == f"{_PREFIX}int" and node.value.lstrip("-").isdecimal()
        else Scalar(node.value, node.tag, node.style)
    )


def dump(documents: list[Any]) -> str:
    """Return the text of a YAML file. Comments are lost."""
    return yaml.serialize_all(map(_node, documents), Dumper=yaml.CSafeDumper, width=_WIDTH, allow_unicode=True)


def _node(value: Any) -> yaml.Node:
    if isinstance(value, dict):
        pairs = [(_node(key), _node(item)) for key, item in value.items()]
        return yaml.MappingNode(f"{_PREFIX}map", pairs, flow_style=not pairs)
    if isinstance(value, list):
        items = [_node(item) for item in value]
        plain = all(isinstance(item, yaml.ScalarNode) and item.style not in {"|", ">"} for item in items)
        return yaml.SequenceNode(f"{_PREFIX}seq", items, flow_style=plain)
    if isinstance(value, Scalar):
        return yaml.ScalarNode(value.tag, str(value), style=value.style)
    return yaml.SafeDumper(None).represent_data(value)


def dump_json(value: Any) -> str:
    """Return the text of a JSON file."""
    return json.dumps(_plain(value), indent=2, ensure_ascii=False) + "\n"


def _plain(value: Any) -> Any:
    """Return a value of `load` as JSON represents it."""
    if isinstance(value, dict):
        return {str(key): _plain(item) for key, item in value.items()}
    if isinstance(value, list):
        return [_plain(item) for item in value]
    if isinstance(value, Scalar):
        return str(value) if value.tag == f"{_PREFIX}str" else yaml.load(str(value), yaml.CSafeLoader)
    return value


def patch_folder(folder: Path, changes: Mapping[str, Any]) -> None:
    """Patch the files of a folder. `changes`: path -> patch; None deletes the file or folder.

    Raises LookupError if a patch names something that does not exist.
    """
    for name, patch in changes.items():
        path = folder / name
        if not path.exists():
            raise LookupError(f"{name}: the base has no such file")
        if patch is not None:
            path.write_text(patched_file(path.read_text("utf-8"), patch, name), "utf-8")
        elif path.is_dir():
            shutil.rmtree(path)
        else:
            path.unlink()


def patched_file(text: str, patch: Any, name: str) -> str:
    """Return the text of a file with the patch applied.

    In a file with several YAML documents, the patch names them by `Kind/name` or number. Helm templates and files in
    other formats are texts.
    """
    path = Path(name)
    if path.suffix == ".json":
        return dump_json(patched(load(text)[0], patch, name))
    if path.suffix in {".yaml", ".yml"} and "templates" not in path.parts:
        return dump(_patched_documents(load(text), patch, name))
    return _patched_text(text, patch, name)


def _patched_documents(documents: list[Any], patch: Any, place: str) -> list[Any]:
    adds = isinstance(patch, dict) and isinstance(documents[0], dict) and all(isinstance(key, int) for key in patch)
    if len(documents) > 1 or adds:
        return patched(documents, patch, place)
    return [patched(documents[0], patch, place)]


def patched(value: Any, patch: Any, place: str = "") -> Any:
    """Return the value with the patch applied. Raises LookupError, with `place` and the path below it, if the patch
    names an entry of a list or a part of a text that does not exist."""
    if not isinstance(patch, dict):
        return patch
    if isinstance(value, list) and patch and set(patch) != RESPONSE:
        return _patched_list(value, patch, place)
    if isinstance(value, str) and "\n" in value:
        return _patched_text(value, patch, place)
    out = dict(value) if isinstance(value, dict) else {}
    for key, item in patch.items():
        if item is None:
            out.pop(key, None)
        else:
            out[key] = patched(out.get(key), item, f"{place}: {key}" if place else str(key))
    return out


def _patched_list(entries: list[Any], patch: dict[Any, Any], place: str) -> list[Any]:
    names: dict[str, int] = {}
    for number, entry in enumerate(entries):
        for name in _names(entry):
            names.setdefault(name, number)
    out = dict(enumerate(entries))
    for key, item in patch.items():
        index = key if isinstance(key, int) else names.get(key)
        if index is None or index > max(out, default=-1) + 1 or (item is None and index not in out):
            known = ", ".join(names) or "no names"
            raise LookupError(f"{place}: the list has no entry {key}. It has {len(entries)} entries: {known}.")
        if item is None:
            del out[index]
        else:
            out[index] = patched(out.get(index), item, f"{place}: {key}")
    return [item for _, item in sorted(out.items())]


def _names(entry: Any) -> list[str]:
    """Return how a patch can name an entry of a list: by its `name`, and a Kubernetes object by `Kind/name`."""
    if not isinstance(entry, dict):
        return []
    metadata = entry.get("metadata")
    named = [entry.get("name")] if isinstance(entry.get("name"), str) else []
    if isinstance(metadata, dict) and "kind" in entry and "name" in metadata:
        named.append(f"{entry['kind']}/{metadata['name']}")
    return named


def _patched_text(text: str, patch: dict[Any, Any], place: str) -> str:
    out = str(text)
    for key, new in patch.items():
        part = str(key)
        if (count := out.count(part)) != 1:
            raise LookupError(f"{place}: the text must contain {part!r} once, not {count} times.")
        before, _, after = out.partition(part)
        line = before.rpartition("\n")[2]
        if new is None and after.startswith("\n") and not line.strip():  # nothing is left on the line
            before, after = before.removesuffix(line), after[1:]
        out = f"{before}{new or ''}{after}"
    return Scalar(out, text.tag, text.style) if isinstance(text, Scalar) else out
