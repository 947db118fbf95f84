"""Find the fields of deliveries and kustomizations that are neither modeled nor harmless."""

from collections.abc import Callable, Iterable, Iterator
from functools import cache

from auditor.analysis.reconciliation.exemptions import is_listed, list_words
from auditor.analysis.reconciliation.texts import walk
from auditor.readers.text.node_builder import build_node
from auditor.readers.text.yaml import Node

_SAME_AS = {"spec.generators.matrix.generators": "spec.generators"}
_MAX_DEPTH = 12


def read_applied(kind: str, node: Node, source: Node) -> Node:
    """Return a delivery, or the template of an ApplicationSet, with only the source that it applies."""
    if kind not in {"Application", "ApplicationSet"}:
        return node
    application = node.get("spec", "template") or node
    spec = {**dict(application.pairs("spec")), "source": source, "sources": None}
    return build_node({**dict(application.pairs()), "spec": spec}, application)


def list_delivery_fields(kind: str, node: Node, applied: Node) -> Iterator[tuple[str, Node]]:
    """Yield the path and the value of each unlisted field of a delivery. `applied`: the result of `read_applied`."""
    if kind != "ApplicationSet":
        yield from _list_unlisted(kind, applied)
        return
    template = node.get("spec", "template")
    for path, value in _list_unlisted(kind, node):
        if path == "spec.template":
            yield from ((f"{path}.{inner}", each) for inner, each in _list_unlisted("Application", applied))
        elif not path.startswith("spec.generators.") or _can_select_source(value, path, template):
            yield path, value


def _can_select_source(generator: Node, path: str, template: Node | None) -> bool:
    """Return whether a generator can change what is applied, and not only where. It needs a parameter in the source, or
    a template of its own."""
    sources = (template.get("spec", key) for key in ("source", "sources")) if template else ()
    has_parameter = any("{{" in node.text for source in sources if source for _, node in walk(source))
    return has_parameter or path.endswith(".template") or any(key == "template" for key, _ in walk(generator))


def _list_unlisted(kind: str, node: Node, path: str = "", depth: int = 0) -> Iterator[tuple[str, Node]]:
    path, listed = _SAME_AS.get(path, path), list_words(kind)
    is_empty = node.is_null or node.items == []
    if is_empty or path in listed or f"{path}={node.text}" in listed:
        return
    if depth > _MAX_DEPTH or path not in _list_parents(kind):
        yield path, node
        return
    for item in node.items or ():
        yield from _list_unlisted(kind, item, path, depth + 1)
    for key, value in node.pairs():
        yield from _list_unlisted(kind, value, f"{path}.{key}" if path else key, depth + 1)


@cache
def _list_parents(kind: str) -> frozenset[str]:
    """Return the paths of which only some fields are listed."""
    paths = (path.split(".") for path in (*list_words(kind), *_SAME_AS))
    return frozenset(".".join(parts[:length]) for parts in paths for length in range(len(parts)))


def list_kustomization_fields(node: Node, read: Callable[[Node], Iterable[Node]]) -> Iterator[tuple[str, Node, Node]]:
    """Yield the name, the location and the content of each unlisted key and each unknown plugin. `read` returns the
    objects of an entry of `generators` or `transformers`."""
    for key, value in node.pairs():
        if key.lower() not in list_words("kustomization"):
            yield key, value, value
        for entry in value.children() if key.lower() in list_words("plugin_keys") else ():
            for plugin in read(entry):
                kind = plugin.text_at("kind")
                if kind and not is_listed("known_plugins", f"{plugin.text_at('apiVersion')}/{kind}"):
                    yield f"{key}: {kind}", entry, plugin
