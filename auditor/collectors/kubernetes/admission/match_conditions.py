"""Match conditions in CEL, which webhooks and policies use.

Conditions are evaluated only if they depend on nothing but the operation, the namespace, the kind and what is
known of the Deployments in question. All others are assumed to be true for some objects and false for others.
"""

from collections.abc import Callable, Iterable
from typing import Any

from auditor.collectors.kubernetes.admission.exemptions import Takes
from auditor.collectors.kubernetes.admission.extent import (
    ALWAYS,
    NEVER,
    SOMETIMES,
    YES,
    Applicability,
    all_of,
    never,
    none_of,
    sometimes,
)
from auditor.collectors.kubernetes.admission.requests import POD, Deployments, GroupVersionKind
from auditor.collectors.kubernetes.admission.selectors import NamespaceView
from auditor.model.place import At
from auditor.readers.text.cel import VARIES, CelError, Term, evaluate, parse
from auditor.readers.text.word_lists import WordLists
from auditor.readers.text.yaml import Node

_LISTS = WordLists(__file__, "match_conditions.yaml")

_NAMES = {"object.metadata.name", "request.name"}
_NAMESPACES = ("request.namespace", "object.metadata.namespace", "namespaceObject.metadata.name")
_CONTAINERS = "object.spec.template.spec.containers"
_REQUIRED_FIELDS = _LISTS.words("required_fields")
"""Fields that every object has."""


def constant_values(view: NamespaceView, operation: str, kind: str) -> dict[str, str]:
    """Return the values that are the same in all requests in question, by their path."""
    values = {"request.operation": operation, "object.kind": kind, "request.kind.kind": kind}
    if not view.glob:
        values |= dict.fromkeys(_NAMESPACES, view.name)
    return values


def meets_conditions(
    nodes: Iterable[Node],
    view: NamespaceView,
    operation: str,
    location_of: Callable[[Node], At],
    description: str,
    kind: str = "Pod",
) -> Applicability:
    """Return which requests for a kind of object meet all match conditions."""
    return all_of(_expression(node, view, operation, location_of, description, kind) for node in nodes)


def _expression(
    node: Node, view: NamespaceView, operation: str, location_of: Callable[[Node], At], description: str, kind: str
) -> Applicability:
    text, at = node.raw_text_at("expression"), location_of(node.get("expression") or node)
    extent, condition = (
        evaluate_condition(text, view, operation, kind),
        f"{description} `{' '.join(text.split())[:100]}`",
    )
    if extent == SOMETIMES:
        return sometimes(f"{condition} exempts {kind}s that do not meet it", at)
    return YES if extent == ALWAYS else never(f"{condition} is never met in namespace `{view.name}`", at)


def evaluate_condition(text: str, view: NamespaceView, operation: str, kind: str = "Pod") -> int:
    """Return whether an expression is true for objects of this kind: NEVER, SOMETIMES or ALWAYS."""
    paths = constant_values(view, operation, kind)

    def resolve_term(term: Term) -> Any:
        if term.path:
            return paths.get(term.path, VARIES)
        if term.kind == "call" and term.value == "has" and len(term.parts) == 1:
            return term.parts[0].path in _REQUIRED_FIELDS or VARIES
        if term.kind == "method" and view.deployments is not None and term.parts[0].path == _CONTAINERS:
            return _test_containers(term, view.deployments)
        if view.deployments is not None and _compares_replicas_with_zero(term):
            return view.deployments.has_pods is (term.kind != "==")
        if term.kind not in {"==", "!=", "in"}:
            return VARIES
        left, right = term.parts
        if term.kind == "in" and left.value == "system:nodes" and right.path == "request.userInfo.groups":
            return False  # kubelets can only create mirror Pods
        operands = right.parts if term.kind == "in" and right.kind == "list" else (right,)
        names = {part.value for part in operands if part.kind == "literal"}
        return term.kind == "!=" if left.path in _NAMES and view.lacks_names(names) else VARIES

    try:
        result = evaluate(parse(text), resolve_term)
    except CelError:
        return SOMETIMES
    return ALWAYS if result is True else NEVER if result is False else SOMETIMES


def _compares_replicas_with_zero(term: Term) -> bool:
    if term.kind not in {"==", "!=", ">"}:
        return False
    left, right = term.parts
    return left.path == "object.spec.replicas" and right.kind == "literal" and str(right.value) == "0"


def _test_containers(term: Term, deployments: Deployments) -> Any:
    """Return the value of `all` or `exists` over the containers, if the container with the known image decides it."""
    if term.value not in {"all", "exists"} or len(term.parts) != 3:
        return VARIES
    image, decisive = f"{term.parts[1].path}.image", term.value == "exists"

    def resolve_term(part: Term) -> Any:
        if (part.kind, part.value, len(part.parts)) != ("method", "startsWith", 2) or part.parts[0].path != image:
            return VARIES
        prefix = part.parts[1]
        return (prefix.kind == "literal" and deployments.have_image(str(prefix.value))) or VARIES

    return decisive if evaluate(term.parts[2], resolve_term) is decisive else VARIES


def exempt_unless_met(conditions: list[Node], at: At, gvk: GroupVersionKind = POD) -> Takes:
    """Return an exemption for requests that do not meet match conditions."""
    return lambda _rule, view, operation: none_of(
        meets_conditions(conditions, view, operation, lambda _node: at, "the match condition", gvk.kind), "", at
    )
