"""Give the keys of a kustomization their documented spelling. Kustomize ignores their case, at any depth."""

from msgspec.structs import replace

from auditor.readers.text.word_lists import WordLists
from auditor.readers.text.yaml import Node, parse

_LISTS = WordLists(__file__, "kustomization_keys.yaml")
TOP_LEVEL_KEYS = _LISTS.words("top_level_keys")
_SPELLINGS = {key.casefold(): key for key in TOP_LEVEL_KEYS | _LISTS.words("nested_keys")}
_USER_MAPPINGS = _LISTS.words("user_mappings")


def may_render_charts(data: bytes) -> bool:
    """Return whether a text can have `helmCharts` or a generator for charts. This is much faster than parsing it."""
    return b"helmchart" in data.lower()


def parse_kustomization_file(data: bytes | str, *, documents: int | None = None) -> list[Node]:
    """Return the documents of a kustomization, with the documented keys. Raises TextError."""
    return [respell_keys(node) for node in parse(data, documents=documents)]


# upstream: kubernetes-sigs/kustomize api/types/kustomization.go, since 5.0
def respell_keys(node: Node) -> Node:
    """Return a kustomization, or the settings of a transformer, with the documented keys. Locations stay the same."""
    if node.items:
        items = [respell_keys(item) for item in node.items]
        return (
            node if all(new is old for new, old in zip(items, node.items, strict=True)) else replace(node, items=items)
        )
    if not node.entries:
        return node
    written: dict[str, str] = {}
    for key in node.entries:
        name = _SPELLINGS.get(key.casefold(), key)
        written[name] = max(key, written.get(name, key))  # Kustomize sorts the keys, and the last spelling wins
    entries = {name: _respell_value(name, node.entries[key]) for name, key in written.items()}
    if all(entries.get(key) is value for key, value in node.entries.items()):
        return node
    positions = {name: node.keys[key] for name, key in written.items() if key in node.keys}
    return replace(node, entries=entries, keys=positions)


def _respell_value(name: str, value: Node) -> Node:
    return value if name in _USER_MAPPINGS and value.entries is not None else respell_keys(value)
