"""Describes which parts of a JSON value are kept, and applies such a description."""

import re
from collections.abc import Callable, Mapping
from typing import Any

from auditor.readers.text import redact

Rule = Callable[[Any], Any] | Mapping[str, "Rule"]
"""A function that returns what is kept of a value, or key -> rule. Keys without a rule are dropped, and `*` stands for
all other keys. A mapping applies to each entry of a list. Applying a rule to its own result changes nothing."""

_ADDRESS_WITH_LOGIN = re.compile(r"://[^\s'\"@]{1,1000}@[^\s'\"]{1,1000}")


def fields(*parts: str | Mapping[str, Rule]) -> dict[str, Rule]:
    """Return a rule for paths such as `spec.replicas`.

    A text lists paths whose values are kept, separated by spaces. A mapping gives its paths other rules.
    """
    tree: dict[str, Rule] = {}
    for part in parts:
        for paths, rule in ({part: keep} if isinstance(part, str) else part).items():
            for path in paths.split():
                tree = _add_rule(tree, path.split("."), rule)
    return tree


def _add_rule(tree: Rule, path: list[str], rule: Rule) -> dict[str, Rule]:
    if callable(tree):
        tree = {"*": tree}
    key, *inner = path
    if inner:
        return {**tree, key: _add_rule(tree.get(key, {}), inner, rule)}
    if callable(rule) or key not in tree:
        return {**tree, key: rule}
    merged = tree[key]
    for inner_key, inner_rule in rule.items():
        merged = _add_rule(merged, [inner_key], inner_rule)
    return {**tree, key: merged}


def select(value: Any, rule: Rule) -> Any:
    """Return what a rule keeps of a value."""
    if callable(rule):
        return rule(value)
    if isinstance(value, list):
        return [select(entry, rule) for entry in value]
    if not isinstance(value, dict):
        return withhold(value)
    other = rule.get("*")
    return {key: select(part, inner) for key, part in value.items() if (inner := rule.get(key, other)) is not None}


def keep(value: Any) -> Any:
    """Return a whole value, without the passwords in its addresses."""
    if isinstance(value, str):
        return _ADDRESS_WITH_LOGIN.sub(lambda match: redact.remove_secrets(match[0]), value) if "@" in value else value
    if isinstance(value, dict):
        return {key: keep(part) for key, part in value.items()}
    return [keep(entry) for entry in value] if isinstance(value, list) else value


def keep_without_secrets(value: Any, key: str = "") -> Any:
    """Return a whole value, without all secrets that are recognized. Use it for needed values that can be any text."""
    if isinstance(value, str):
        return redact.MARK if redact.is_secret_entry(key, value) else redact.remove_secrets(value)
    if isinstance(value, dict):
        names = {"value": str(value.get("name", "")), "name": "", "key": ""}
        return {name: keep_without_secrets(part, names.get(name, str(name))) for name, part in value.items()}
    return [keep_without_secrets(entry, key) for entry in value] if isinstance(value, list) else value


def withhold(value: Any) -> Any:
    """Return only whether a value is set."""
    return redact.MARK if value and isinstance(value, str | dict | list) else value
