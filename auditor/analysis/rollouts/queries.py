"""Determine the range of the results of a PromQL query from its text."""

import math
import re
from typing import NamedTuple

from auditor.analysis.rollouts.constant_conditions import ANY_NUMBER, Range, split_expression, strip_brackets
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "queries.yaml")

MAX_LENGTH = 4000
_LABELS = re.compile(r"\{[^{}]*\}")
_TEMPLATE_ARGUMENT = re.compile(r"\{\{[^{}]*\}\}")
"""Arguments that Argo Rollouts and Flagger replace."""
_WINDOW = re.compile(r"\[[^\[\]]*\]")
_NUMBER = re.compile(r"(?:vector|scalar)?\(?(-?[0-9]{1,12}(?:\.[0-9]{1,12})?)\)?")
_ON_NO_LABEL = re.compile(r"\Aon ?\( ?\) ?")
"""The modifier in `or on() vector(0)`."""
_GUARDED_DIVISOR = re.compile(r"clamp_min ?\((.*), ?[0-9.]{1,24}\)|(.*?) ?(?:>|!=) ?0")
"""Ways to avoid a division by zero, none of which lowers the divisor."""
_NEVER_NEGATIVE = re.compile(
    r"\b(?:(?:rate|irate|increase|count|histogram_quantile)\b|[a-zA-Z0-9_:]{1,200}_(?:total|count|bucket)\b)"
)
"""Functions and names of counters whose values are never negative."""
_POSSIBLY_NEGATIVE = re.compile(r"-|\b(?:i?delta|deriv|predict_linear|ln|log2|log10|sin|cos|tan|holt_winters)\b")
_KEEPS_RANGE = re.compile(r"(?:avg|min|max|scalar) ?(\(.*\))", re.DOTALL)
"""Functions whose result is within the range of their argument."""
_FUNCTION_CALL = re.compile(r"\b([a-z_0-9]{1,100}) ?\(")
_ADDITIVE_FUNCTIONS = _LISTS.words("additive_functions")
"""Functions whose result for a subset is never greater than for the whole set."""


def result_range(query: str) -> Range:
    """Return the range of the results. `sum(rate(errors[5m])) / sum(rate(requests[5m]))` is never negative, and a share
    of one metric is never greater than 1."""
    if len(query) > MAX_LENGTH:
        return ANY_NUMBER
    return _expression_range(_normalize(query))


class Share(NamedTuple):
    """A query whose result is `offset + factor * part / whole`."""

    label: str
    """The matcher that selects the part, such as `status=~"5.."`."""
    factor: float
    offset: float


def find_share(query: str) -> Share | None:
    """Return the share that a query computes, if one label distinguishes its part from the whole."""
    *minuends, text = split_expression(_strip_default(_normalize(query[: MAX_LENGTH + 1])), ("-",))
    offset = _NUMBER.fullmatch(minuends[0].strip()) if len(minuends) == 1 else None
    if len(query) > MAX_LENGTH or (minuends and offset is None):
        return None
    factor, factors = 1.0, split_expression(_strip_default(text), ("*",))
    for number in [each for each in factors if _NUMBER.fullmatch(each.strip())]:
        factor *= _expression_range(number)[0]
        factors.remove(number)
    parts = [_strip_default(part) for part in split_expression(_strip_default("*".join(factors)), ("/",))]
    if len(parts) != 2 or not _is_share(*parts) or len(_LABELS.findall(parts[0])) != 1:
        return None
    labels = _list_labels(parts[0]) - _list_labels(parts[1])
    if len(labels) != 1:
        return None
    return Share(labels.pop(), -factor, float(offset[1])) if offset else Share(labels.pop(), factor, 0.0)


def _strip_default(text: str) -> str:
    """Remove the brackets around an expression, and a final `or vector(0)`."""
    first, *others = split_expression(text := strip_brackets(text.strip()), (" or ",))
    is_default = len(others) == 1 and _NUMBER.fullmatch(others[0].replace("on()", "").strip())
    return strip_brackets(first.strip()) if is_default else text


def _normalize(query: str) -> str:
    return " ".join(_WINDOW.sub("", _TEMPLATE_ARGUMENT.sub("x", query)).split())


def _expression_range(text: str, depth: int = 0) -> Range:
    text = strip_brackets(text.strip())
    number = _NUMBER.fullmatch(_ON_NO_LABEL.sub("", text))
    if number is not None:
        return float(number[1]), float(number[1])
    if depth > 5:
        return ANY_NUMBER
    for sign in (" or ", "+", "-"):
        parts = split_expression(text, (sign,))
        if len(parts) > 1:
            lows, highs = zip(*(_expression_range(part, depth + 1) for part in parts), strict=True)
            if sign == " or ":
                return min(lows), max(highs)
            return (sum(lows), sum(highs)) if sign == "+" else (lows[0] - sum(highs[1:]), highs[0] - sum(lows[1:]))
    numerators, denominators = _split_factors(text)
    if len(numerators) + len(denominators) > 1:
        return _product_range(numerators, denominators, depth)
    argument = _KEEPS_RANGE.fullmatch(text)
    if argument is not None and strip_brackets(argument[1]) != argument[1]:
        return _expression_range(argument[1], depth + 1)
    without_labels = _LABELS.sub("", text)
    return (
        (0.0, math.inf)
        if _NEVER_NEGATIVE.search(without_labels) and not _POSSIBLY_NEGATIVE.search(without_labels)
        else ANY_NUMBER
    )


def _split_factors(text: str) -> tuple[list[str], list[str]]:
    """Return the factors of the numerator and of the denominator: `a * b / c * d` has `a`, `b`, `d` and `c`."""
    first, *others = (split_expression(part, ("*",)) for part in split_expression(text, ("/",)))
    return [*first, *(factor for part in others for factor in part[1:])], [part[0] for part in others]


def _product_range(numerators: list[str], denominators: list[str], depth: int) -> Range:
    ranges = [_expression_range(part, depth + 1) for part in (*numerators, *denominators)]
    if any(low < 0 for low, _ in ranges):
        return ANY_NUMBER
    factor = 1.0
    measured: tuple[list[str], list[str]] = [], []
    low_bound = high_bound = 1.0
    for index, (part, (low, high)) in enumerate(zip((*numerators, *denominators), ranges, strict=True)):
        is_numerator = index < len(numerators)
        if low == high:
            if not is_numerator and not low:
                return ANY_NUMBER
            factor = factor * low if is_numerator else factor / low
            continue
        measured[0 if is_numerator else 1].append(part)
        low_bound, high_bound = (low_bound * low, high_bound * high) if is_numerator else (0.0, math.inf)
    if len(measured[0]) == len(measured[1]) == 1 and _is_at_most_one(measured[0][0], measured[1][0], depth):
        return 0.0, factor
    return low_bound * factor, high_bound * factor if factor else 0.0


def _is_at_most_one(part: str, whole: str, depth: int) -> bool:
    """Return whether a quotient is a share, also if its operands have defaults for missing series."""
    measured, *defaults = split_expression(strip_brackets(part.strip()), (" or ",))
    if any(_expression_range(default, depth + 1) != (0.0, 0.0) for default in defaults):
        return False
    whole = _strip_default(whole)  # if the whole is missing, so is its part
    guarded = _GUARDED_DIVISOR.fullmatch(whole)
    return _is_share(measured, (guarded[1] or guarded[2] or "") if guarded else whole)


def _is_share(part: str, whole: str) -> bool:
    """Return whether one expression is a subset of the other: it has additional labels, or selects a bucket of a
    histogram."""
    shapes = [
        "".join(_LABELS.sub("", strip_brackets(text.strip())).replace("_bucket", "_count").split())
        for text in (part, whole)
    ]
    if shapes[0] != shapes[1] or not _ADDITIVE_FUNCTIONS.issuperset(_FUNCTION_CALL.findall(_LABELS.sub("", part))):
        return False
    return _list_labels(whole) <= _list_labels(part)


def _list_labels(text: str) -> set[str]:
    return {label.strip() for labels in _LABELS.findall(text) for label in labels[1:-1].split(",") if label.strip()}
