"""Determine what a PromQL query measures: its namespaces, and the error rate that its limits tolerate."""

import math
import re
from collections.abc import Callable

from msgspec import UNSET, UnsetType

from auditor.analysis.rollouts.queries import MAX_LENGTH, find_share
from auditor.analysis.vocabulary.stages import ends_with_other_environment, may_be_product_name

_SELECTOR = re.compile(r"[\w:]{0,200} ?\{([^{}]*)\}")
_ARGUMENT = re.compile(r"\{\{[^{}]*\}\}")
_NAMESPACE = re.compile(r"\b(|exported_|kubernetes_|destination_\w{1,20}_)namespace ?=~? ?[\"']([^\"']*)[\"']")
_NAMES = re.compile(r"[a-z0-9|-]+")
_SYNTAX = re.compile(
    r"\[[^\[\]]*\]|\b(?:by|without|on|ignoring) ?\([^()]*\)|\b\w{1,100}(?= ?\(| by\b| without\b)"
    r"|\b(?:or|and|unless|bool)\b"
)
_METRIC_NAME = re.compile(r"\b[a-zA-Z_]")
_SERVER_ERRORS = re.compile(r"\w*(?:status|code)\w* ?(=~?|!=|!~) ?[\"']\^?5(?:\.\.|\.[*+]|xx)\$?[\"']")


def find_namespaces(query: str) -> list[str] | UnsetType:
    """Return the namespaces that a query measures, if each of its selectors names them."""
    text = " ".join(_ARGUMENT.sub("?", query).split()) if len(query) <= MAX_LENGTH else ""
    if _METRIC_NAME.search(_SYNTAX.sub("", _SELECTOR.sub("", text))):
        return UNSET
    namespaces: set[str] = set()
    for labels in _SELECTOR.findall(text):
        # Beside a label with a prefix, `namespace` is that of the ingress controller or proxy.
        _, names = max(_NAMESPACE.findall(labels), default=("", ""))
        if not _NAMES.fullmatch(names):
            return UNSET
        namespaces.update(names.split("|"))
    return sorted(namespaces) or UNSET


def find_other_environments(query: str) -> list[str] | UnsetType:
    """Return the namespaces of a query whose names indicate another environment than production."""
    names = filter(ends_with_other_environment, find_namespaces(query) or ())
    return [name for name in names if not may_be_product_name(name)] or UNSET


def find_error_limit(query: str, accepts: Callable[[float], bool | None]) -> int | UnsetType:
    """Return the highest percentage of server errors that a metric tolerates, if its query is the share of responses
    with or without a status 5xx. `accepts` returns whether a result passes, or None if this is unknown."""
    share = find_share(query)
    status = _SERVER_ERRORS.fullmatch(share.label) if share is not None else None
    if share is None or status is None:
        return UNSET
    counts_errors = status[1].startswith("=")
    return search_error_limit(lambda rate: accepts(share.offset + share.factor * (rate if counts_errors else 1 - rate)))


def search_error_limit(tolerates: Callable[[float], bool | None]) -> int | UnsetType:
    """Return the highest tolerated error rate in percent, rounded up. `tolerates` takes a rate between 0 and 1."""
    low, high = 0.0, 1.0
    if tolerates(low) is not True or tolerates(high) is not False:
        return UNSET
    for _ in range(16):
        middle = (low + high) / 2
        low, high = (middle, high) if tolerates(middle) else (low, middle)
    return math.ceil(round(low * 100, 2))
