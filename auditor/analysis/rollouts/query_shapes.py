"""Decide whether the queries of a metric have a known shape: they are parsed, and can select the new Pods."""

import re
from collections.abc import Sequence

from msgspec import UNSET, UnsetType

from auditor.analysis.rollouts.queries import MAX_LENGTH
from auditor.analysis.vocabulary.stages import ends_with_other_environment, may_be_product_name
from auditor.model.facts.rollouts import UnlistedQuery

_ARGUMENT = re.compile(r"\{\{[^{}]*\}\}")
_SELECTOR = re.compile(r"""\{((?:"[^"]*"|'[^']*'|[^{}"'])*)\}""")
_MATCHERS = {
    "prometheus": re.compile(r"""\s*([\w.]+) ?(=~?|![=~]) ?["']([^"']*)["']\s*(?:,\s*|$)"""),
    "datadog": re.compile(r"\s*(!?[\w./-]+|\*)(:?)([^,\s]*)\s*(?:,\s*|$)"),
}
_PREVIOUS = re.compile(r"^stable$|-(?:primary|stable)\b")
"""Matches the Pods and Services of the previous version. Flagger calls them primary."""


def find_unlisted_query(provider: str, queries: Sequence[str]) -> UnlistedQuery | UnsetType:
    """Return why the queries of a metric may not measure a new release."""
    if provider not in _MATCHERS:
        return "provider"
    text = _ARGUMENT.sub("?", " ".join(" ".join(queries).split()))
    if len(text) > MAX_LENGTH:
        return "syntax"
    selectors, rest = _SELECTOR.findall(text), _SELECTOR.sub("_", text)
    is_whole = re.search(r"\w", rest) and "{" not in rest and rest.count("(") == rest.count(")")
    if not is_whole or any(_MATCHERS[provider].sub("", each).strip() for each in selectors):
        return "syntax"
    is_other = (any(_selects_others(*each) for each in _MATCHERS[provider].findall(it)) for it in selectors)
    return "other_pods" if selectors and all(is_other) else UNSET


def _selects_others(label: str, operator: str, value: str) -> bool:
    """Return whether a matcher selects only the previous version or another stage. A control evaluates namespaces."""
    if "!" in label + operator or "|" in value or label.endswith("namespace"):
        return False
    return bool(_PREVIOUS.search(value)) or (ends_with_other_environment(value) and not may_be_product_name(value))
