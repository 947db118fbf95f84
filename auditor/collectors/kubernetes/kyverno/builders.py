"""Determines which builders the conditions of an attestation accept.

Kyverno evaluates the conditions with the predicate as the root of the context (pkg/engine/internal,
EvaluateConditions): `{{ runDetails.builder.id }}` for SLSA v1, `{{ builder.id }}` for v0.2. An undefined variable is an
error, and Kyverno rejects the Pod.
"""

import re
from collections.abc import Callable

from msgspec import Struct, field
from msgspec.structs import replace

from auditor.analysis.kubernetes.values import items
from auditor.collectors.kubernetes.admission.builders import PATHS, is_one_workflow, list_builders
from auditor.readers.text.yaml import Node

_BELOW: dict[str, dict[str, tuple[str, ...]]] = {
    "https://slsa.dev/provenance/v1": {"buildDefinition": (), "runDetails": ("builder", "metadata", "byproducts")},
    "https://slsa.dev/provenance/v0.2": {
        "builder": ("id",),
        **dict.fromkeys(("buildType", "invocation", "buildConfig", "metadata", "materials"), ()),
    },
}
_BUILDER = ("id", "version", "builderDependencies")
_OTHER_ROOTS = {"request", "images", "element", "serviceAccountName", "serviceAccountNamespace"}
_VARIABLE = re.compile(r"^\{\{(.{1,2000})\}\}$", re.DOTALL)
_PATH = re.compile(r'^(?:"?[A-Za-z_][A-Za-z0-9_]{0,100}"?)(?:\."?[A-Za-z_][A-Za-z0-9_]{0,100}"?){0,20}$')
_LITERAL = re.compile(r"^(?:'([^']{0,1000})'|`\"?([^`\"]{0,1000})\"?`)$")
_REGEX = re.compile(r"^regex_match\(\s{0,20}(['`])(.{0,1000}?)\1\s{0,20},\s{0,20}(.{1,300}?)\s{0,20}\)$", re.DOTALL)
_PARTIAL = re.compile(r"^(starts_with|ends_with|contains|pattern_match|regex_match)\(")
_SINGLE = {"Equals", "Equal"}
_ANY_OF = {"AnyIn", "In", "AllIn"}
_WILD = set("*?")


class AcceptedBuilders(Struct, frozen=True):
    """The builders that a condition accepts. Reasons are clauses with their nodes."""

    ids: frozenset[str] | None = None
    """IDs of the builders, None for all builders."""
    unsure: str = ""
    """Why the builders are unknown."""
    remarks: tuple[tuple[str, Node], ...] = ()
    """Why the condition is weaker than it looks."""
    never: tuple[tuple[str, Node], ...] = ()
    """Why the condition is never met."""


ANY_BUILDER = AcceptedBuilders()


def _weak(reason: str, node: Node) -> AcceptedBuilders:
    """Return the result of a condition that seems to restrict the builder, but does not."""
    return AcceptedBuilders(remarks=((reason, node),))


def _unmet(reason: str, node: Node) -> AcceptedBuilders:
    """Return the result of a condition that is never met."""
    return AcceptedBuilders(never=((reason, node),))


class Context(Struct, frozen=True):
    """The variables of a condition."""

    path: str
    """Path of the builder in the predicate."""
    known: Callable[[str], bool] = field(default=lambda _path: True)
    """Returns whether a path can have a value."""


def accepted_builders(attestation: Node, predicate_type: str, variables: set[str]) -> AcceptedBuilders:
    """Return the builders that `conditions` of an attestation accept. `variables`: variables that the rule defines."""
    context = Context(PATHS.get(predicate_type, ""), lambda path: _resolves(path, predicate_type, variables))
    blocks = []
    for block in items(attestation, "conditions"):
        any_conditions, all_conditions = [list(items(block, key)) for key in ("any", "all")]
        any_node = block.get("any")
        if any_node is not None and any_node.items == []:
            blocks.append(_unmet("an `any` list is empty and therefore never met", any_node))
        if any_conditions:
            blocks.append(_unite_builders([_condition(c, context) for c in any_conditions], block))
        blocks.extend(_condition(c, context) for c in all_conditions)
    result = _intersect_builders(blocks)
    return replace(result, remarks=() if result.ids is not None else result.remarks)


def _intersect_builders(parts: list[AcceptedBuilders]) -> AcceptedBuilders:
    pinned = [part.ids for part in parts if part.ids is not None]
    ids = frozenset.intersection(*pinned) if pinned else None
    unsure = "" if pinned else next((part.unsure for part in parts if part.unsure), "")
    return AcceptedBuilders(
        ids, unsure, tuple(r for part in parts for r in part.remarks), tuple(n for part in parts for n in part.never)
    )


def _unite_builders(parts: list[AcceptedBuilders], block: Node) -> AcceptedBuilders:
    never = tuple(n for part in parts for n in part.never)
    remarks = tuple(r for part in parts for r in part.remarks)
    if all(part.ids is not None for part in parts):
        return AcceptedBuilders(
            frozenset().union(*(part.ids for part in parts if part.ids is not None)), "", remarks, never
        )
    if any(part.ids is None and not part.unsure and not part.never for part in parts):
        if any(part.ids is not None for part in parts):
            remarks += (("another condition in `any` accepts every builder", block),)
        return AcceptedBuilders(None, "", remarks, never)
    return AcceptedBuilders(None, next((part.unsure for part in parts if part.unsure), ""), remarks, never)


def _condition(node: Node, context: Context) -> AcceptedBuilders:
    value = node.get("value")
    text = node.raw_text_at("key").strip()
    op = node.raw_text_at("operator")
    variable = _VARIABLE.match(text)
    if variable is None or "{{" in variable[1].replace("'{{", "").replace('"{{', ""):
        return _constant_condition(text, op, value, node, context) if "{{" not in text else _unsupported_result(text)
    inner = variable[1].strip()
    if (regex := _REGEX.match(inner)) is not None:
        return _regex_condition(regex[2], regex[3].strip("'\" {}").strip(), op, value, node, context)
    if (partial := _PARTIAL.match(inner)) is not None:
        reason = f"`{partial[1]}` accepts every builder ID that matches, not only one"
        return _weak(reason, node) if "builder" in inner else ANY_BUILDER
    alternatives = [part.strip() for part in inner.split("||")]
    if not all(_PATH.match(part) or _LITERAL.match(part) for part in alternatives):
        return _unsupported_result(inner)
    return _path_condition(alternatives, op, value, node, context)


def _missing_path(path: str, node: Node, context: Context) -> AcceptedBuilders:
    """Return the result of a condition on a path that the attestation does not contain."""
    return _unmet(f"`{path[:100]}` does not exist; the path starts inside the predicate, so use `{context.path}`", node)


def _unsupported_result(text: str) -> AcceptedBuilders:
    """Return the result of an expression that `auditor` cannot evaluate. It matters only if it can read the builder."""
    reason = f"`auditor` does not support the expression `{' '.join(text.split())[:100]}`"
    return AcceptedBuilders(unsure=reason) if "builder" in text else ANY_BUILDER


def _path_condition(
    alternatives: list[str], op: str, value: Node | None, node: Node, context: Context
) -> AcceptedBuilders:
    """Return the builders that a condition on `a || b || 'literal'` accepts. The first existing value counts."""
    paths = [part.replace('"', "") for part in alternatives if _PATH.match(part)]
    literals = [(match[1] or match[2] or "") for part in alternatives if (match := _LITERAL.match(part)) is not None]
    resolving = [path for path in paths if context.known(path)]
    shown = f"`{' || '.join(alternatives)[:100]}`"
    if not resolving and not literals:
        return _missing_path(" || ".join(alternatives), node, context)
    accepted = _equality_values(op, value)
    if literals and accepted is not None and any(_fits(literal, accepted) for literal in literals[:1]):
        if not resolving or context.path in resolving:
            return _weak(f"{shown} has a default value, so it also accepts provenance that names no builder", node)
        return ANY_BUILDER
    if not resolving:
        return _unmet(f"{shown} does not exist, and its default does not meet the condition", node)
    if context.path not in resolving:
        return ANY_BUILDER
    if resolving != [context.path]:
        return _weak(f"{shown} accepts another field in place of the builder", node)
    return _id_condition(op, value, accepted, node)


def _id_condition(op: str, value: Node | None, accepted: list[str] | None, node: Node) -> AcceptedBuilders:
    """Return the builders that a comparison with the builder ID accepts."""
    if accepted is None:
        return _weak(f"operator {op} does not restrict the builder" if op else "the condition has no operator", node)
    if any("{{" in text for text in accepted):
        if any("request." in text for text in accepted):
            return _weak("the requester can choose the builder", node)
        return AcceptedBuilders(unsure="a variable sets the builder ID")
    if op in _SINGLE and value is not None and value.items is not None:
        return _unmet(f"{op} compares the builder ID with a list", node)
    if any(_WILD & set(text) and not is_one_workflow(text) for text in accepted):
        return _weak("the value contains a wildcard and accepts more than one builder", value or node)
    return AcceptedBuilders(frozenset(accepted))


def _regex_condition(
    pattern: str, path: str, op: str, value: Node | None, node: Node, context: Context
) -> AcceptedBuilders:
    """Return the builders that a condition on `regex_match('PATTERN', PATH)` accepts."""
    if _PATH.match(path) is None:
        return _unsupported_result(path)
    if not context.known(path):
        return _missing_path(path, node, context)
    # upstream: kyverno/kyverno pkg/engine/variables/operator/equal.go, up to 1.19
    if op in _SINGLE and value is not None and value.tag == "str":
        return _unmet(f"the result of the expression is a boolean, not the string `{value.text[:40]}`", node)
    if path != context.path:
        return ANY_BUILDER
    if _equality_values(op, value) != ["true"]:
        return _weak("a negated expression accepts every other builder", node)
    builders = list_builders(pattern)
    if not builders:
        return _weak(f"the expression `{pattern[:100]}` accepts more than one builder", node)
    return AcceptedBuilders(frozenset(builders))


def _constant_condition(text: str, op: str, value: Node | None, node: Node, context: Context) -> AcceptedBuilders:
    """Return the builders that a condition with a constant key accepts. Its value can contain the variable."""
    accepted = _equality_values(op, value)
    if accepted is None or len(accepted) != 1:
        return ANY_BUILDER
    if (variable := _VARIABLE.match(accepted[0].strip())) is not None:
        path = variable[1].strip().replace('"', "")
        if _PATH.match(path) is None:
            return _unsupported_result(path)
        if not context.known(path):
            return _missing_path(path, node, context)
        return AcceptedBuilders(frozenset({text})) if path == context.path else ANY_BUILDER
    if _fits(text, accepted):
        return ANY_BUILDER
    return _unmet(f"the condition compares `{text[:60]}` with a different string and is never met", node)


def _equality_values(op: str, value: Node | None) -> list[str] | None:
    """Return the values that an operator for equality accepts, None for other operators."""
    if value is None or op not in _SINGLE | _ANY_OF:
        return None
    return [item.text for item in value.children()] if value.items is not None else [value.text]


def _fits(text: str, accepted: list[str]) -> bool:
    return text in accepted or "*" in accepted


def _resolves(path: str, predicate_type: str, variables: set[str]) -> bool:
    parts = path.split(".")
    if parts[0] in variables | _OTHER_ROOTS:
        return True
    below = _BELOW.get(predicate_type)
    if below is None:
        return True
    if parts[0] not in below:
        return False
    children = below[parts[0]]
    if len(parts) > 1 and children and parts[1] not in children:
        return False
    return parts[:2] != ["runDetails", "builder"] or len(parts) < 3 or parts[2] in _BUILDER
