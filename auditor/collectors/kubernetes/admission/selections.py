"""Name what an exemption selects, so that its waiver does not accept a wider exemption. Waivers store these names."""

import json
from collections.abc import Iterator, Sequence
from typing import Any

from auditor.readers.text.yaml import Node, TextError

_STATED_ELSEWHERE = frozenset({"kinds", "namespaces", "namespaceSelector"})
"""Keys of a Kyverno `resources` whose effect `lets_past` already states."""


def name_selector(node: Node | None) -> list[str]:
    """Return the name of a label selector."""
    return [_render(_to_data(node))]


def name_conditions(conditions: Sequence[Node]) -> list[str]:
    """Return one name for each match condition of a webhook, because each one exempts further requests."""
    return [_render(each.raw_text_at("expression")) for each in conditions]


def name_exception(spec: Node | None) -> list[str]:
    """Return one name for each alternative of a PolicyException. Returns none if it exempts whole namespaces."""
    data = _to_data(spec)
    data = data if isinstance(data, dict) else {}
    limits = {key: data[key] for key in ("exclude", "conditions", "images") if data.get(key)}
    if conditions := [each.get("expression") for each in _list_maps(data.get("matchConditions"))]:
        limits["matchConditions"] = conditions
    match = next(iter(_list_maps([data.get("match")])), {})
    alternatives = [each for entry in _list_maps(match.get("any")) or [match] for each in _expand(entry)]
    named = [each | limits for each in alternatives]
    return sorted(set(map(_render, named))) if all(named) else []


def _expand(entry: dict[str, Any]) -> Iterator[dict[str, Any]]:
    """Yield an entry of `match` once for each of its names, so that a name can be removed without a new waiver."""
    parts = _list_maps(entry.get("all"))
    entry = parts[0] if len(parts) == 1 else entry
    resources = next(iter(_list_maps([entry.get("resources")])), {})
    values = {key: value for key, value in (entry | resources).items() if value and key != "resources"}
    values = {key: value for key, value in values.items() if key not in _STATED_ELSEWHERE}
    names = values.pop("names", None)
    yield from (values | {"name": name} for name in names) if isinstance(names, list) else [values]


def _list_maps(value: Any) -> list[dict[str, Any]]:
    return [each for each in value if isinstance(each, dict)] if isinstance(value, list) else []


def _to_data(node: Node | None) -> Any:
    try:
        return node.plain() if node is not None else None
    except TextError:
        return None


def _render(value: Any) -> str:
    """Return a value on one line. The order of keys and lists does not matter."""
    if isinstance(value, dict):
        return "{" + ", ".join(sorted(f"{key}={_render(each)}" for key, each in value.items())) + "}"
    if isinstance(value, list):
        return "[" + ", ".join(sorted(map(_render, value))) + "]"
    return " ".join(value.split()) if isinstance(value, str) else json.dumps(value, default=str)
