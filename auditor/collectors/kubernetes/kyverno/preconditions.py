"""The preconditions of a rule, which determine whether it applies.

Conditions are evaluated only if they depend on nothing but the operation, the namespace and the kind. All others are
assumed to be true for some Pods and false for others.
"""

import json
import re
from collections.abc import Callable

from auditor.collectors.kubernetes.admission.extent import ALWAYS, Applicability, all_of, any_of, never, sometimes
from auditor.collectors.kubernetes.admission.match_conditions import constant_values
from auditor.collectors.kubernetes.admission.selectors import NamespaceView
from auditor.collectors.kubernetes.patterns.automata import matches
from auditor.model.place import At
from auditor.readers.text.yaml import Node

_VARIABLE = re.compile(
    r"^\{\{\s{0,20}(request\.[A-Za-z.]{1,60})\s{0,20}(?:\|\|\s{0,20}['\"`][A-Za-z]{0,40}['\"`]\s{0,20})?\}\}$"
)
_EQUAL, _IN = {"Equals", "Equal"}, {"In", "AnyIn", "AllIn"}
_OPPOSITE = {"NotEquals": "Equals", "NotEqual": "Equals", "NotIn": "In", "AnyNotIn": "In", "AllNotIn": "In"}


def preconditions(
    node: Node | None, view: NamespaceView, operation: str, location_of: Callable[[Node], At], kind: str = "Pod"
) -> Applicability:
    """Return which requests for a kind of object meet the preconditions. An older list without `any` or `all` requires
    every condition."""
    if node is None or node.is_null:
        return all_of(())
    if node.items is not None:
        return all_of(_condition(c, view, operation, location_of, kind) for c in node.children())
    parts = []
    any_node = node.get("any")
    if any_node is not None and any_node.items is not None:  # an empty list is never met
        parts.append(
            never("an `any` list is empty and therefore never met", location_of(any_node))
            if not any_node.items
            else any_of([_condition(c, view, operation, location_of, kind) for c in any_node.children()])
        )
    parts += [_condition(c, view, operation, location_of, kind) for c in node.children("all")]
    return all_of(parts)


def _condition(
    node: Node, view: NamespaceView, operation: str, location_of: Callable[[Node], At], kind: str
) -> Applicability:
    operator = node.get("operator")
    text = node.raw_text_at("key").strip()
    expected, actual, at = node.get("value"), _resolve_key(text, view, operation, kind), location_of(node)
    if (
        actual is None
        or operator is None
        or expected is None
        or any("{{" in value.text for value in (expected, *expected.children()))
    ):
        shown = f"`{text}`" if text else "a variable"
        return sometimes(f"{kind}s are exempt if they do not meet the precondition on {shown}", at)
    holds = _compare(operator.text, actual, expected)
    if holds is None:
        return sometimes(f"{kind}s are exempt if they do not meet the precondition on `{text}`", at)
    reason = (
        f", because {operator.text} never matches a list"
        if operator.text in _EQUAL and expected.items is not None
        else f" ({operation} in namespace `{view.name}`)"
    )
    return Applicability(ALWAYS, ALWAYS) if holds else never(f"the precondition on `{text}` is never met{reason}", at)


def _resolve_key(key: str, view: NamespaceView, operation: str, kind: str) -> str | None:
    if "{{" not in key:
        return key
    match = _VARIABLE.match(key)
    return constant_values(view, operation, kind).get(match[1].replace("request.object.", "object.")) if match else None


# upstream: kyverno/kyverno pkg/engine/variables/operator/equal.go, up to 1.19
# upstream: kyverno/kyverno pkg/engine/variables/operator/in.go, up to 1.19
def _compare(operator: str, actual: str, expected: Node) -> bool | None:
    """Compare a text with the value of a condition, None if the operator is not supported.

    A text never equals a list. `In` accepts a list, and also a text that contains a JSON list.
    """
    if operator in _OPPOSITE:
        opposite = _compare(_OPPOSITE[operator], actual, expected)
        return None if opposite is None else not opposite
    if operator in _EQUAL:
        return expected.kind == "scalar" and matches(expected.text, actual)
    if operator not in _IN:
        return None
    if expected.items is not None:
        return any(matches(value.text, actual) or matches(actual, value.text) for value in expected.items)
    try:
        decoded = json.loads(expected.text)
    except ValueError:
        return matches(expected.text, actual)
    return actual in decoded if isinstance(decoded, list) else expected.text == actual
