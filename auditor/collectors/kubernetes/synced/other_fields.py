"""Selects the fields in the `spec` of a delivery that are not stored, so that they can be compared in memory.

New releases of Argo CD and Flux add fields, so this module lists only those that are not compared.
"""

from collections.abc import Iterator, Mapping
from typing import Any

from auditor.collectors.kubernetes.live.field_rules import Rule

_IGNORED = frozenset({"interval", "retries", "retry", "retryInterval", "suspend", "timeout"})
"""Keys that decide only when content is applied. `audit.deliveries_in_sync` reports `suspend`."""
# upstream: fluxcd/source-controller api/v1, since 1.0
_DEFAULTS: dict[str, tuple[Any, ...]] = {
    "deletionPropagation": ("background",),
    "maxHistory": (5,),
    "mode": ("HEAD",),
    "persistentClient": (True,),
    "provider": ("generic", "cosign"),
    "reconcileStrategy": ("ChartVersion",),
    "revisionHistoryLimit": (10,),
    "type": ("default",),
}
"""Key -> the values that mean the same as a missing key. For all other keys, these are the empty values and `false`."""


def list_other_fields(value: Any, rule: Rule, path: tuple[str, ...]) -> Iterator[tuple[tuple[str, ...], Any]]:
    """Yield the path and the value of each field that is set, and that a rule drops."""
    if callable(rule):
        return
    if isinstance(value, list):
        for number, entry in enumerate(value):
            yield from list_other_fields(entry, rule, (*path, str(number)))
    elif isinstance(value, Mapping):
        for key, inner in value.items():
            if (inner_rule := rule.get(key, rule.get("*"))) is not None:
                yield from list_other_fields(inner, inner_rule, (*path, key))
            elif (significant := _without_defaults(key, inner)) is not None:
                yield (*path, str(key)), significant


def _without_defaults(key: str, value: Any) -> Any:
    """Return a value without its defaults and ignored keys, None if nothing remains."""
    if key in _IGNORED:
        return None
    if isinstance(value, Mapping):
        kept = {name: rest for name, inner in value.items() if (rest := _without_defaults(name, inner)) is not None}
        if key == "verify":  # it requires signatures even if it has only defaults
            kept["enabled"] = True
        return kept or None
    if isinstance(value, list):
        return [_without_defaults("", entry) for entry in value] or None
    return None if value in _DEFAULTS.get(key, (False, "")) else value
