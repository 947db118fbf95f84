"""Finds the variables (`{{ ... }}`) of a rule, and those that are undefined."""

import re
from collections.abc import Iterable, Iterator

from auditor.analysis.kubernetes.values import items
from auditor.collectors.kubernetes.kyverno.policies import Rule
from auditor.collectors.kubernetes.patterns.automata import matches
from auditor.readers.text.yaml import Node

_VARIABLE = re.compile(r"(?:^|[^\\])\{\{((?:\{[^{}]{0,500}\}|[^{}]){0,2000})\}\}")
# upstream: kyverno/kyverno pkg/engine/context/context.go, up to 1.19
_RESERVED = re.compile(r"request|serviceAccountName|serviceAccountNamespace|element|@|images|image|[a-z_0-9]\([^{}]")
# upstream: kyverno/kyverno pkg/validation/policy/background.go, up to 1.19
_OF_USER = re.compile(
    r"(?<!\.)\b(?:serviceAccountName|serviceAccountNamespace|request\.userInfo|request\.roles|request\.clusterRoles)\b"
)
_MOST = 20_000


def variables_below(node: Node, left_out: Iterable[Node | None] = ()) -> Iterator[tuple[Node, str]]:
    """Return (node, expression) for each variable below a node, except below the nodes `left_out`. Only the innermost
    of nested variables is returned."""
    pending, budget, excluded = [node], _MOST, [id(excluded_node) for excluded_node in left_out]
    while pending and budget:
        budget -= 1
        current = pending.pop()
        if current.kind == "scalar":
            yield from ((current, inner.strip()) for inner in _VARIABLE.findall(current.text))
        pending.extend(value for _, value in current.pairs() if id(value) not in excluded)
        pending.extend(current.children())


# upstream: kyverno/kyverno pkg/validation/policy/validate.go, up to 1.19
def undefined_variable(rule: Rule) -> Node | None:
    """Return the node of a variable that neither the request nor the rule defines, None if there is none. Conditions of
    an attestation are skipped, because they use its content."""
    patterns = list(_variable_patterns(rule))
    for node, text in variables_below(
        rule.node, [attestation.get("conditions") for entry in rule.entries for attestation in entry.attestations]
    ):
        plain = text.replace('"', "")
        if text and _RESERVED.search(plain) is None and not any(matches(pattern, plain) for pattern in patterns):
            return node
    return None


def _variable_patterns(rule: Rule) -> Iterator[str]:
    """Return patterns for the variables that the rule defines, including its loops and attestations."""
    of_loops = [loop for key in ("validate", "mutate", "generate") for loop in items(rule.node, key, "foreach")]
    for holder in (rule.node, *of_loops, *items(rule.node, "mutate", "targets")):
        for context in items(holder, "context"):
            name = context.get("name")
            parts = (".data", ".metadata", ".data.*", ".metadata.*") if context.get("configMap") is not None else ("*",)
            yield from (name.text + part for part in parts if name is not None)
    if rule.node.get("mutate", "targets", 0) is not None:
        yield "*target.*"
    for entry in rule.entries:
        yield from (
            name.text + "*"
            for attestation in entry.attestations
            if (name := attestation.get("name")) is not None and name.text
        )


def user_variable(rule: Rule) -> Node | None:
    """Return the node of a variable that depends on the user who sends the request, None if there is none."""
    return next((node for node, text in variables_below(rule.node) if _OF_USER.search(text)), None)
