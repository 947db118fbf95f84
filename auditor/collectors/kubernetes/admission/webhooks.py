"""Webhook configurations: which requests they send to an admission controller, and what happens if it does not respond.

A selector can include namespaces (In, Exists, labels) and exclude namespaces (NotIn, DoesNotExist). Excluded namespaces
are reported as exemptions.
"""

from collections.abc import Iterator
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.values import items
from auditor.collectors.kubernetes.admission.exemptions import PossibleExemption, Takes, excluded_requests
from auditor.collectors.kubernetes.admission.extent import NO, SOMETIMES, YES, Applicability, never
from auditor.collectors.kubernetes.admission.selections import name_conditions, name_selector
from auditor.collectors.kubernetes.admission.selectors import NamespaceView, is_selective, match_labels
from auditor.model.ids import join_id
from auditor.model.place import At
from auditor.readers.text.yaml import Node

MOST_SECONDS = 30
_LEAVES_OUT = {"NotIn", "DoesNotExist"}


class Webhook(Struct, frozen=True):
    """A webhook of a configuration."""

    object: Object
    node: Node

    @property
    def failure_policy(self) -> Literal["Fail", "Ignore"]:
        """Return the failure policy. The default is Fail (admissionregistration.k8s.io/v1)."""
        return "Ignore" if self.node.raw_text_at("failurePolicy") == "Ignore" else "Fail"

    @property
    def failure_at(self) -> At:
        return self.object.at(self.node.get("failurePolicy") or self.node)

    @property
    def timeout_seconds(self) -> int:
        value = self.node.get("timeoutSeconds")
        seconds = value.plain() if value is not None and value.tag == "int" else None
        return seconds if isinstance(seconds, int) and 0 < seconds <= MOST_SECONDS else 10

    def takes_in(self, view: NamespaceView, opt_in: str) -> Applicability:
        """Return whether the webhook includes a namespace. `exemptions` returns what it excludes."""
        included = _selector_part(self.node.get("namespaceSelector"), leaves_out=False)
        if included is None:
            return YES
        extent = match_labels(included, view)
        why = () if extent.low else never(f"namespace `{view.name}` {opt_in}", self.object.at(included)).why
        return replace(extent, why=why)

    def exemptions(self, identity: str, engine: str) -> Iterator[PossibleExemption]:
        """Return what the selectors and match conditions exclude."""
        part = join_id(identity, self.node.raw_text_at("name"))
        at = self.object.at(self.node)

        def exemption(key: str, location: At, how: str, takes: Takes, *selects: str) -> PossibleExemption:
            return PossibleExemption(
                f"{part}.{key}", f"webhook.{key}", location, how, takes, engine=engine, selects=selects
            )

        excluded = _selector_part(self.node.get("namespaceSelector"), leaves_out=True)
        if excluded is not None:
            how = "The `namespaceSelector` of the webhook excludes Pods from certain namespaces"
            where = self.object.at(self.node.get("namespaceSelector"))
            yield exemption("namespaceSelector", where, how, excluded_requests(excluded))
        objects = self.node.get("objectSelector")
        if is_selective(objects):
            how = "The `objectSelector` of the webhook excludes Pods with certain labels"
            yield exemption("objectSelector", self.object.at(objects), how, some_requests, *name_selector(objects))
        conditions = list(items(self.node, "matchConditions"))
        if conditions:
            from auditor.collectors.kubernetes.admission.match_conditions import exempt_unless_met

            how = "The match conditions of the webhook exclude certain Pods"
            yield exemption("matchConditions", at, how, exempt_unless_met(conditions, at), *name_conditions(conditions))


def some_requests(_rule: object, _view: NamespaceView, _operation: str) -> Applicability:
    """Return that an exemption applies to some requests."""
    return Applicability(SOMETIMES, SOMETIMES)


def label_exemption(identity: str, namespace: Object, label: str, engine: str, product: str) -> PossibleExemption:
    """Return the exemption for all requests in a namespace that opts out with a label."""

    def takes(_rule: object, view: NamespaceView, _operation: str) -> Applicability:
        return YES if view.name == namespace.name and not view.glob else NO

    at = namespace.at(namespace.node.get("metadata", "labels", label))
    how = f"The label `{label}` exempts the namespace from {product}"
    return PossibleExemption(join_id(identity, label), "namespace label", at, how, takes, engine=engine)


def _selector_part(selector: Node | None, *, leaves_out: bool) -> Node | None:
    """Return the requirements of a selector that exclude namespaces, or those that include them. None if there are
    none."""
    if selector is None or selector.entries is None:
        return None
    entries: dict[str, Node] = {}
    labels = selector.entries.get("matchLabels")
    if not leaves_out and labels is not None and labels.entries:
        entries["matchLabels"] = labels
    expressions = selector.entries.get("matchExpressions")
    selected_expressions = [
        each for each in items(selector, "matchExpressions") if (each.text_at("operator") in _LEAVES_OUT) is leaves_out
    ]
    if expressions is not None and selected_expressions:
        entries["matchExpressions"] = replace(expressions, items=selected_expressions)
    return replace(selector, entries=entries) if entries else None
