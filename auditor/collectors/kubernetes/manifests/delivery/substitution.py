"""Replaces the variables of Flux (`postBuild`)."""

import re
from collections.abc import Callable, Iterator, Mapping

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.kubernetes.names import nodes
from auditor.analysis.kubernetes.objects import Object
from auditor.collectors.kubernetes.manifests.undecided_values import (
    VARIABLE,
)
from auditor.readers.text import scalars
from auditor.readers.text.yaml import Node

_DISABLING = "kustomize.toolkit.fluxcd.io/substitute"
"""Label or annotation that excludes an object if its value is `disabled`."""
_CASES: dict[str, Callable[[str], str]] = {
    "": lambda text: text,
    "^^": str.upper,
    ",,": str.lower,
    "^": lambda text: text[:1].upper() + text[1:],
    ",": lambda text: text[:1].lower() + text[1:],
}
_ESCAPED, _MARK = "$${", "\0"
MAX_NESTED = 5


class Variables(Struct, frozen=True):
    """The variables that Flux replaces in the objects of a folder."""

    values: Mapping[str, str | None]
    """Name -> value, None if the value is unknown."""
    complete: bool = True
    """Whether all variables are known. An undefined variable is then empty."""

    def affect(self, obj: Object) -> bool:
        """Return whether an object contains variables that Flux replaces."""
        settings = (obj.node.text_at("metadata", part, _DISABLING) for part in ("labels", "annotations"))
        return "disabled" not in settings and any("${" in node.text for node in nodes(obj.node))

    def replace_in(self, obj: Object) -> Object:
        """Return an object with its variables replaced. Unknown ones remain."""
        return replace(obj, node=self._node(obj.node), name=self._text(obj.name), namespace=self._text(obj.namespace))

    # upstream: fluxcd/pkg kustomize/kustomize_varsub.go, since 1.0
    def _node(self, node: Node) -> Node:
        if node.entries is not None:
            return replace(node, entries={key: self._node(value) for key, value in node.pairs()})
        if node.items is not None:
            return replace(node, items=[self._node(item) for item in node.items])
        text = self._text(node.text) if "${" in node.text else node.text
        if text == node.text or text.startswith(("[", "{")):  # a list or mapping is not supported here
            return node
        return replace(node, text=text, tag=scalars.resolve_tag(text), quoted=False)

    def _text(self, text: str) -> str:
        text = text.replace(_ESCAPED, _MARK)
        for _ in range(MAX_NESTED):  # a default can contain another variable
            replaced = VARIABLE.sub(self._value, text)
            if replaced == text:
                break
            text = replaced
        return text.replace(_MARK, "${")

    def _value(self, expression: re.Match[str]) -> str:
        name, default, case = expression.groups()
        value = self.values.get(name, "" if self.complete else None)
        return expression[0] if value is None else _CASES[case or ""](value or default or "")


def literals(data: Node | None, *, secret: bool) -> Iterator[tuple[str, str | None]]:
    """Return the variables that a ConfigMap or Secret defines. The values of Secrets are not used."""
    for name, value in data.pairs() if data is not None else ():
        yield name, None if secret or value.kind != "scalar" else value.text.replace("\n", "")
