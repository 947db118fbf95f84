"""Decide whether the queries of a metric have a known shape: they are parsed, and measure the new Pods now."""

import re
from collections.abc import Sequence
from fnmatch import fnmatchcase

from msgspec import UNSET, UnsetType

from auditor.analysis.rollouts.queries import MAX_LENGTH
from auditor.analysis.vocabulary.stages import ends_with_other_environment, may_be_product_name
from auditor.model.facts.rollouts import UnlistedQuery
from auditor.readers.text.word_lists import WordLists

_FUNCTIONS = WordLists(__file__, "query_shapes.yaml").words("functions")
_ARGUMENT = re.compile(r"\{\{[^{}]*\}\}")
_SELECTOR = re.compile(r"""\{((?:"[^"]*"|'[^']*'|[^{}"'])*)\}""")
_MATCHERS = {
    "prometheus": re.compile(r"""\s*([\w.]+) ?(=~?|![=~]) ?["']([^"']*)["']\s*(?:,\s*|$)"""),
    "datadog": re.compile(r"\s*(!?[\w./-]+|\*)(:?)([^,\s]*)\s*(?:,\s*|$)"),
}
_PREVIOUS = re.compile(r"^stable$|-(?:primary|stable)\b")
"""Matches the Pods and Services of the previous version. Flagger calls them primary."""
_TOKEN = re.compile(
    r"""(?i)"[^"]*"|'[^']*'|\[[^\]]*\]|\b(?:by|without|on|ignoring|group_left|group_right) ?(?:\([^()]*\)|\{[^{}]*\})"""
    r"|\.(?:fill|rollup)\([^()]*\)|(?P<shift>\boffset\b|@)|(?P<function>\b\w+ ?\(|\()|(?P<end>\))"
    rf"|(?P<series>\b[a-z_][\w:.]*(?: ?{_SELECTOR.pattern})?|{_SELECTOR.pattern})"
)
"""Strings, windows, groupings and Datadog's methods match without a name, so that their words are skipped."""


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
    if selectors and all(is_other):
        return "other_pods"
    return UNSET if _measures_present(provider, text) else "construct"


def _measures_present(provider: str, text: str) -> bool:
    """Return whether each series under `offset`, `@` or an unlisted function is only compared with its present value."""
    series, doubtful, operand = list[str](), set[int](), range(0)
    calls: list[tuple[str, int]] = []  # each open function, with the position of its first series
    for token in _TOKEN.finditer(text):
        if token["series"]:
            operand = range(len(series), len(series) + 1)
            series.append(token["series"])
        elif token["function"]:
            calls.append((token["function"].strip(" (").lower(), len(series)))
        elif token["end"] and calls:
            name, first = calls.pop()
            operand = range(first, len(series))
            if name and not any(fnmatchcase(name, glob) for glob in _FUNCTIONS):
                doubtful.update(operand)
        elif token["shift"]:
            doubtful.update(operand)
    present = [each for index, each in enumerate(series) if index not in doubtful]
    return all(any(_is_baseline(provider, series[index], each) for each in present) for index in doubtful)


def _is_baseline(provider: str, earlier: str, present: str) -> bool:
    """Return whether two series have the same metric, and the present one has each filter of the earlier one. Past
    errors among present requests are no comparison. Only a filter for the previous version may differ."""
    (name, _, labels), (present_name, _, present_labels) = (
        each.rstrip("}").partition("{") for each in (earlier, present)
    )
    missing = set(_MATCHERS[provider].findall(labels)) - set(_MATCHERS[provider].findall(present_labels))
    return name.strip() == present_name.strip() and all(_selects_others(*each) for each in missing)


def _selects_others(label: str, operator: str, value: str) -> bool:
    """Return whether a matcher selects only the previous version or another stage. A control evaluates namespaces."""
    if "!" in label + operator or "|" in value or label.endswith("namespace"):
        return False
    return bool(_PREVIOUS.search(value)) or (ends_with_other_environment(value) and not may_be_product_name(value))
