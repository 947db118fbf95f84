"""Constraints of Gatekeeper. `auditor` does not evaluate their templates, so a constraint may reject anything that it
matches."""

from msgspec.structs import replace

from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.values import items
from auditor.collectors.kubernetes.admission.extent import YES
from auditor.collectors.kubernetes.admission.match_constraints import validating_rule
from auditor.collectors.kubernetes.admission.requests import GroupVersionKind
from auditor.collectors.kubernetes.admission.rules import AdmissionRule

GROUP = "constraints.gatekeeper.sh"


def constraint_rule(obj: Object, identity: str, gvk: GroupVersionKind) -> AdmissionRule | None:
    """Return a constraint as a rule with an unknown effect. None if it rejects nothing, or no objects of the kind."""
    if obj.node.text_at("spec", "enforcementAction") not in {"", "deny", "scoped"}:
        return None
    kinds = {kind for entry in items(obj.node, "spec", "match", "kinds") for kind in entry.texts_at("kinds")}
    if kinds and not kinds & {gvk.kind, "*"}:
        return None
    doubt = f"{obj.kind} `{obj.name}` may reject {gvk.kind}s, but constraints of Gatekeeper are not evaluated"
    rule = validating_rule(obj, identity, gvk, applies=[], denies=[])
    return replace(rule, applies_to=lambda _view, _operation: YES, doubts=[doubt])
