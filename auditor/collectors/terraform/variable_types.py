"""Apply the type of a variable to its value, which adds the defaults of `optional` attributes."""

from collections.abc import Callable
from typing import Any

from auditor.readers.text.hcl.tree import Expr


def apply_type(value: Any, constraint: Expr, evaluate: Callable[[Expr], Any]) -> Any:
    """Return a value with the attributes that its type declares as optional. Those without a default are None."""
    if constraint.kind != "call" or not constraint.items:
        return value
    name, inner = constraint.value, constraint.items[0]
    if name == "optional":
        has_default = value is None and len(constraint.items) > 1
        return apply_type(evaluate(constraint.items[1]) if has_default else value, inner, evaluate)
    if name in {"list", "set"} and isinstance(value, list):
        return [apply_type(element, inner, evaluate) for element in value]
    if name == "map" and isinstance(value, dict):
        return {key: apply_type(element, inner, evaluate) for key, element in value.items()}
    if name == "object" and isinstance(value, dict):
        return value | {
            key.value: apply_type(value.get(key.value), attribute, evaluate)
            for key, attribute in inner.pairs
            if key.kind == "literal" and (key.value in value or attribute.value == "optional")
        }
    return value
