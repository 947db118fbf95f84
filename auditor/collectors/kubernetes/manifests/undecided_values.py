"""Finds values of policies and rollouts that depend on variables which could not be read."""

import re

from auditor.analysis.kubernetes.names import nodes
from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.rollouts import OBJECTS, is_supported
from auditor.collectors.kubernetes.policy_kinds import find_kind
from auditor.readers.text.yaml import Node

# upstream: drone/envsubst parse/parse.go, since 1.0
VARIABLE = re.compile(r"\$\{(\w+)(?:(?::[=?+-]|=)([^{}]*)|(\^\^?|,,?))?\}")
_TEXTS = frozenset({"message", "messageExpression", "description", "annotations"})
"""Keys of a policy that do not affect what it rejects."""
_PROGRAM_INPUT = frozenset({"template", "job", "args", "command", "env", "query", "annotations"})
"""Keys of a rollout or analysis whose values are passed to programs, which can have variables of their own."""


def undecided_value(obj: Object) -> Node | None:
    """Return a value of a policy or rollout that depends on an unknown variable, None if there is none."""
    is_policy = find_kind(obj.group, obj.kind) is not None
    spec = obj.node.get("spec")
    if spec is None or not (is_policy or is_scaler(obj) or (obj.kind in OBJECTS and is_supported(obj.group, obj.kind))):
        return None
    excluded_keys = _TEXTS if is_policy else _PROGRAM_INPUT
    return next((node for node in nodes(spec, but=excluded_keys) if VARIABLE.search(node.text)), None)


def is_scaler(obj: Object) -> bool:
    """Return whether an object changes the number of Pods of a Rollout."""
    return obj.node.text_at("spec", "scaleTargetRef", "kind") == "Rollout"
