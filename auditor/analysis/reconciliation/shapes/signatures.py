"""Compare the variables of cosign and the mutations of policies with `signatures.yaml`."""

import re
from collections.abc import Iterable, Iterator
from fnmatch import fnmatchcase

from auditor.analysis.reconciliation.texts import walk
from auditor.readers.text.word_lists import WordLists
from auditor.readers.text.yaml import Node, TextError, parse

_LISTS = WordLists(__file__, "signatures.yaml")
_VARIABLES = _LISTS.words("cosign_variables")
_MUTABLE = _LISTS.words("mutable_fields")
_ENCLOSING = _LISTS.words("enclosing_fields")
_WITHOUT_PODS = _LISTS.words("kinds_without_pods")
_CEL_PART = r"""\bpath *: *["']([^"']*)|"[^"]*"|'[^']*'|\b(\w+) *:|([{}])"""
_CONDITIONS = ("(", "<(")


def list_unknown_variables(names: Iterable[str]) -> list[str]:
    """Return the variables of cosign that are not listed."""
    own = {str(name) for name in names if name.startswith("COSIGN_")}
    return sorted(name for name in own if not any(fnmatchcase(name, glob) for glob in _VARIABLES))


def list_unknown_mutations(policy: Node) -> Iterator[tuple[str, str, Node]]:
    """Yield the first field that is not listed for each rule that may change Pods, with each namespace of the rule ("" for
    any) and the node of its mutation."""
    is_namespaced = policy.text_at("kind") in {"Policy", "NamespacedMutatingPolicy"}
    home = policy.text_at("metadata", "namespace") if is_namespaced else ""
    for rule in (*policy.children("spec", "rules"), *filter(None, [policy.get("spec")])):
        mutation, match = rule.get("mutate") or rule.get("mutations"), rule.get("match") or rule.get("matchConstraints")
        if mutation is None or (match is not None and _lacks_pods(match) and mutation.get("targets") is None):
            continue
        if field := next(_list_set_fields(mutation), ""):
            named = _list_namespaces(match) if match is not None and mutation.get("targets") is None else []
            yield from ((field, namespace, mutation) for namespace in named or [home])


def _list_namespaces(match: Node) -> list[str]:
    """Return the namespaces of a rule, [] unless each of its alternatives names them literally."""
    lists = [node.children("namespaces") for key, node in walk(match) if key == "resources"]
    names = [[each.text for each in namespaces] for namespaces in lists]
    is_literal = all(own and all(re.fullmatch(r"[a-z0-9-]+", name) for name in own) for own in names)
    return sorted({name for own in names for name in own}) if is_literal else []


def _lacks_pods(match: Node) -> bool:
    nodes = (node for key, node in walk(match) if key in {"kinds", "resources"} and node.kind == "scalar")
    kinds = {node.text.rpartition("/")[2].lower() for node in nodes}
    return bool(kinds) and kinds <= _WITHOUT_PODS


def _list_set_fields(mutation: Node) -> Iterator[str]:
    """Yield the fields that a mutation sets and that are not listed, or the key of a patch that cannot be read."""
    for key, node in walk(mutation, ()):
        if key == "patchStrategicMerge":
            fields = (name for name, _ in walk(node, _MUTABLE | _list_conditions(node)) if name)
            yield from (name.strip("+=()") for name in fields if name.strip("+=()") not in _ENCLOSING)
            yield from () if node.entries else [key]
        elif key == "patchesJson6902":
            try:
                patches = [patch for document in parse(node.text.encode()) for patch in document.children()]
            except TextError:
                patches = []
            yield from filter(None, (_find_in_path(each.text_at("path")) for each in patches)) if patches else [key]
        elif key in {"applyConfiguration", "jsonPatch"}:
            yield from _list_in_expression(node.text_at("expression"), is_patch=key == "jsonPatch")


def _list_conditions(patch: Node) -> set[str]:
    """Return the keys that only test a field, such as `(image)`, and those that add a listed one, such as `+(env)`."""
    return {key for key, node in walk(patch, ()) if key.strip("+=()") in _MUTABLE or _only_tests(key, node)}


def _only_tests(key: str, node: Node) -> bool:
    """Return whether a key is a condition, or a list whose items have only conditions."""
    inner = [name for item in node.children() for name, _ in item.pairs()]
    return key.startswith(_CONDITIONS) or (bool(inner) and all(name.startswith(_CONDITIONS) for name in inner))


def _find_in_path(path: str) -> str:
    """Return the field of a JSON patch, "" if it is listed or lies below a listed one."""
    names = [name for name in path.split("/") if name.isidentifier()]
    field = next((name for name in names if name not in _ENCLOSING), names[-1] if names else "path")
    return "" if field in _MUTABLE else field


def _list_in_expression(text: str, *, is_patch: bool) -> Iterator[str]:
    """Yield the fields in CEL that are not listed. An expression without a literal field can set any."""
    fields, has_listed = [""], False  # the current field in each open pair of braces
    for path, name, brace in re.findall(_CEL_PART, text):
        if brace:
            fields = [*fields, ""] if brace == "{" else fields[:-1] or [""]
        elif is_patch and path:
            has_listed = True
            yield from filter(None, [_find_in_path(path)])
        elif name and not is_patch and _MUTABLE.isdisjoint(fields[:-1]):
            fields[-1], has_listed = name, has_listed or name in _MUTABLE
            yield from () if name in _MUTABLE or name in _ENCLOSING else [name]
    if not has_listed:
        yield "expression"
