"""CEL validations that no object of a kind can satisfy."""

from auditor.collectors.kubernetes.admission.extent import (
    ALWAYS,
    NEVER,
    YES,
    Applicability,
    any_of,
    sometimes,
    uncertain,
)
from auditor.collectors.kubernetes.admission.match_conditions import evaluate_condition
from auditor.collectors.kubernetes.admission.requests import GroupVersionKind, Place
from auditor.collectors.kubernetes.admission.selectors import NamespaceView
from auditor.readers.text.cel import list_names
from auditor.readers.text.yaml import Node

_OBJECT_VARIABLES = frozenset({"object", "oldObject", "variables", "params", "request"})


def rejects_every_object(
    validations: list[Node], view: NamespaceView, operation: str, location_of: Place, gvk: GroupVersionKind
) -> Applicability:
    """Return whether at least one validation is false for every object of the kind. An object must satisfy all of
    them."""
    extents = []
    for validation in validations:
        text, at = validation.raw_text_at("expression"), location_of(validation.get("expression") or validation)
        state = evaluate_condition(text, view, operation, gvk.kind)
        if state == NEVER:
            return YES
        short = " ".join(text.split())[:100]
        if state == ALWAYS or _reads_object(text):
            extents.append(sometimes(f"{gvk.kind}s can satisfy `{short}`", at, partial=True))
        else:
            extents.append(uncertain(f"it is unknown which {gvk.kind}s `{short}` rejects"))
    return any_of(extents) if extents else sometimes("it has no `validations`", location_of(validations[0]))


def _reads_object(expression: str) -> bool:
    used = list_names(expression)
    return "has" in used.calls or any(variable in _OBJECT_VARIABLES for variable, _ in used.members)
