"""Decides which objects the target of a patch or replacement selects."""

import re
from collections.abc import Mapping

from msgspec import Struct

from auditor.analysis.kubernetes.objects import Object
from auditor.collectors.kubernetes.manifests.kustomize.history import History
from auditor.collectors.kubernetes.patterns.automata import matches
from auditor.collectors.kubernetes.patterns.regexps import globs
from auditor.readers.text.text_cache import cache_by_arguments
from auditor.readers.text.yaml import Node, text_of

_ANY_CHARACTER = re.compile(r"(?<!\\)\.(?![*+?{])")
_WILDCARDS = re.compile(r"(?:[\w|-]|\\?\.[*+]?){1,200}")
"""Matches expressions that consist of words, alternatives, `.`, `.*` and `.+`."""
_MAX_WILDCARDS, _MAX_NAME = 2, 253
_SELECTORS = {"labelSelector": "labels", "annotationSelector": "annotations"}
_COMMA = re.compile(r",(?![^()]*\))")
_REQUIREMENT = re.compile(r"(!?)\s*([\w./-]+)(?:\s*(==?|!=)\s*([\w.-]*)|\s+(in|notin)\s*\(([^()]*)\))?")


class Target(Struct, frozen=True):
    """A selection of objects."""

    parts: Mapping[str, str] = {}
    """Part of an object's identity -> regular expression, and selectors. Missing parts match any value."""
    any_name: bool = False
    """Whether all former names and namespaces count, not only the first ones."""
    rejected: tuple[Target, ...] = ()

    def selects(self, obj: Object, history: History) -> bool | None:
        """Return whether an object is selected, None if this is unknown."""
        # upstream: kubernetes-sigs/kustomize api/resmap/reswrangler.go, since 5.5
        names, namespaces = (
            texts if self.any_name else [texts[0], texts[-1]] for texts in (history.names, history.namespaces)
        )
        texts = {
            "group": [obj.group],
            "version": [obj.version],
            "kind": [obj.kind],
            "name": [*names, *obj.former_names.difference(history.names)],
            "namespace": namespaces,
        }
        matched = [
            _matches_selector(expression, obj, _SELECTORS[part], history)
            if part in _SELECTORS
            else _matches_completely(expression, frozenset(texts.get(part, ())))
            for part, expression in self.parts.items()
        ]
        rejections = [target.selects(obj, history) for target in self.rejected]
        if False in matched or True in rejections:
            return False
        return None if None in (*matched, *rejections) else True


def read_target(node: Node, *, any_name: bool = False) -> Target:
    """Return the selection that `target` or `select` describes."""
    return Target({part: text_of(expression) for part, expression in node.pairs()}, any_name)


def named_target(body: Node) -> Target:
    """Return the target of a strategic merge patch that names its object. A patch without `kind` matches all
    objects."""
    group, _, version = body.text_at("apiVersion").rpartition("/")
    if not body.text_at("kind"):
        return Target()
    parts = {
        "group": group,
        "version": version,
        "kind": body.text_at("kind"),
        "name": body.text_at("metadata", "name"),
        "namespace": body.text_at("metadata", "namespace") or "default",
    }
    return Target(parts, any_name=True)


@cache_by_arguments
def _matches_completely(expression: str, texts: frozenset[str]) -> bool | None:
    """Return whether an expression matches one of the texts completely, None if unknown."""
    # upstream: kubernetes-sigs/kustomize api/types/selector.go, since 5.5
    expression = expression.removeprefix("^").removesuffix("$")
    if expression in {"", ".*", *texts}:
        return True
    if not texts:
        return None
    is_cheap = expression.count("*") + expression.count("+") <= _MAX_WILDCARDS and max(map(len, texts)) <= _MAX_NAME
    if is_cheap and _WILDCARDS.fullmatch(expression):
        return any(re.fullmatch(expression, text) for text in texts)
    loose = _ANY_CHARACTER.sub(r"\\w", expression)
    patterns = globs(f"^(?:{loose})$")  # each matches at least what the expression matches
    if not patterns:
        return None
    if not any(matches(glob, text) for glob in patterns for text in texts):
        return False
    return None if any("*" in glob for glob in patterns) else True


# upstream: kubernetes/apimachinery pkg/labels/selector.go, since 0.20
def _matches_selector(selector: str, obj: Object, field: str, history: History) -> bool | None:
    """Return whether the labels or annotations of an object meet a selector, None if unknown."""
    if not selector.strip():
        return True
    requirements = [_REQUIREMENT.fullmatch(text.strip()) for text in _COMMA.split(selector[:2_000])]
    if None in requirements:
        return None
    values = {key: value.text for key, value in obj.node.pairs("metadata", field)}
    for requirement in filter(None, requirements):
        negation, key, comparison, value, membership, members = requirement.groups()
        if history.is_unknown(("metadata", field, key)):
            return None
        allowed = {value} if comparison else {member.strip() for member in (members or "").split(",")}
        is_met = values.get(key) in allowed if comparison or membership else key in values
        if is_met == bool(negation or comparison == "!=" or membership == "notin"):
            return False
    return True
