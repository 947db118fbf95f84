"""Namespaces with the labels that are known, and the label selectors that match them."""

from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import TypeGuard

from msgspec import Struct
from msgspec.structs import replace

from auditor.collectors.kubernetes.admission.extent import ALWAYS, NEVER, SOMETIMES, YES, Applicability, Reason
from auditor.collectors.kubernetes.admission.requests import Deployments
from auditor.collectors.kubernetes.patterns.automata import (
    STAR,
    Chars,
    Move,
    Patterns,
    Token,
    matches,
    search,
    wildcard,
)
from auditor.model.place import At
from auditor.readers.text.yaml import Node

NAME_LABEL = "kubernetes.io/metadata.name"
_LABEL_CHARS = "abcdefghijklmnopqrstuvwxyz0123456789-"


class NamespaceView(Struct, frozen=True):
    """A production namespace."""

    name: str
    glob: bool = False
    """Whether `name` is a glob that matches no known namespace. It then stands for every name that it matches."""
    labels: Mapping[str, str] = {}
    complete: bool = False
    """Whether a manifest shows all labels. Otherwise only the label with the name of the namespace is known."""
    deployments: Deployments | None = None
    """The Deployments in question. None for Pods."""
    unlabelled: bool = False
    """Whether Kyverno evaluates a policy without the labels of the namespace."""

    def label(self, key: str) -> str | None:
        """Return the value of a label, None if it is missing or unknown."""
        if self.unlabelled:
            return None
        if key == NAME_LABEL and not self.glob:
            return self.name
        return self.labels.get(key)

    def lacks_names(self, names: Collection[str]) -> bool:
        """Return whether the objects in question are Deployments that have none of these names."""
        return self.deployments is not None and self.deployments.lack_names(names)

    def knows(self, key: str) -> bool:
        """Return whether it is known if the namespace has a label."""
        return (key == NAME_LABEL and not self.glob) or self.complete or self.unlabelled


def match_names(patterns: Iterable[str], view: NamespaceView) -> int:
    """Return whether patterns match a namespace: NEVER, SOMETIMES (part of a glob) or ALWAYS."""
    if not view.glob:
        return ALWAYS if any(matches(pattern, view.name) for pattern in patterns) else NEVER
    compared, finals = Patterns(), 0
    for pattern in patterns:
        finals |= compared.add(wildcard(pattern))
    tokens = wildcard(view.name)

    def run(matching: bool) -> bool:
        text = search(
            [(0, [""])],
            lambda at: _moves(tokens, at),
            lambda at: at >= _end(tokens),
            [compared],
            lambda s: bool(s[0] & finals) is matching,
        )
        return text is not None

    if not run(matching=False):
        return ALWAYS
    return SOMETIMES if run(matching=True) else NEVER


def _moves(tokens: list[Token], at: int) -> Iterator[tuple[Move, int]]:
    while at < len(tokens):
        token = tokens[at]
        if token == STAR:
            yield Move(_LABEL_CHARS), at
            at += 1
        elif isinstance(token, Chars):
            yield Move("".join(token.members) or _LABEL_CHARS), at + 1
            return


def _end(tokens: list[Token]) -> int:
    end = len(tokens)
    while end and tokens[end - 1] == STAR:
        end -= 1
    return end


def match_labels(selector: Node, view: NamespaceView) -> Applicability:
    """Return whether a label selector matches a namespace. The result is uncertain if it depends on unknown labels."""
    low, high, doubts = ALWAYS, ALWAYS, []
    for key, operator, values in requirements(selector):
        if "*" in key or "?" in key:
            known = view.complete or view.unlabelled
            holds = not view.unlabelled and any(
                matches(key, k) and is_met(operator, v, values) for k, v in view.labels.items()
            )
        else:
            known = view.knows(key)
            holds = is_met(operator, view.label(key), values)
        if known:
            low, high = (low, high) if holds else (NEVER, NEVER)
        else:
            low = NEVER
            doubts.append(
                f"a selector depends on label `{key}`, and no manifest shows the labels of namespace `{view.name}`"
            )
    if high == NEVER:
        return Applicability(NEVER, NEVER)
    return Applicability(low, high, (), tuple(doubts)) if doubts else YES


def match_namespace_selector(selector: Node, view: NamespaceView, at: At) -> Applicability:
    """Return whether the `namespaceSelector` of a policy matches a namespace, with the reason if it may not."""
    extent, text = match_labels(selector, view), f"its `namespaceSelector` does not select namespace `{view.name}`"
    return replace(extent, why=() if extent.low else (Reason(text, at, other_namespace=True),))


def requirements(selector: Node) -> Iterator[tuple[str, str, list[str]]]:
    """Return (key, operator, values) for each requirement of a label selector."""
    for key, value in selector.pairs("matchLabels"):
        yield key, "In", [value.text]
    for expression in selector.children("matchExpressions"):
        values = [value.text for value in expression.children("values")]
        yield expression.raw_text_at("key"), expression.raw_text_at("operator"), values


def find_plain_names(patterns: Collection[str]) -> frozenset[str] | None:
    """Return the names in a list of patterns. None if it is empty or has a wildcard."""
    has_wildcard = any("*" in pattern or "?" in pattern for pattern in patterns)
    return frozenset(patterns) if patterns and not has_wildcard else None


def find_selected_names(selector: Node | None) -> frozenset[str] | None:
    """Return the only namespaces that a label selector can match. None if it does not list them by name."""
    for key, operator, values in requirements(selector) if selector is not None else ():
        if key == NAME_LABEL and operator == "In":
            return find_plain_names(values)
    return None


def is_selective(selector: Node | None) -> TypeGuard[Node]:
    """Return whether a selector is set and has a requirement. An empty one matches everything."""
    return selector is not None and any(requirements(selector))


def is_met(operator: str, value: str | None, values: list[str]) -> bool:
    """Return whether the value of a label meets a requirement. `value`: None if the label is missing."""
    if operator == "In":
        return value is not None and any(
            matches(pattern, value) if "*" in pattern or "?" in pattern else pattern == value for pattern in values
        )
    if operator == "NotIn":
        return value is None or value not in values
    if operator == "Exists":
        return value is not None
    return operator == "DoesNotExist" and value is None
