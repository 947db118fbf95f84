"""Whether another value of a parameter makes a control stricter."""

from collections.abc import Mapping
from typing import Any

from auditor.analysis.scope.declared import matches_any
from auditor.model.control import READINESS_CONTROL, is_built_in

_STRICTER_IF_MORE = frozenset(
    {"minimum", "releases", "webhooks", "required", "older", "severities", "paths", "prerequisites"}
)
_STRICTER_IF_LESS = frozenset({"days", "maximum_days", "first_weight", "limit", "lines", "strategies", "labels"})
"""Parameters of built-in controls, by their direction. Any change of another parameter may weaken the rules."""


def is_stricter(control: str, values: Mapping[str, Any], key: str, after: Any) -> bool:
    """Return whether a control with these values certainly accepts nothing more if `key` is set to `after`. This is
    unknown for a custom control."""
    if not is_built_in(control):
        return False
    if control == READINESS_CONTROL and not values["services"]:  # it required nothing
        return True
    before = values[key]
    if key == "services":  # `?` would also match the `*` of an earlier glob
        return all(each in after or matches_any([it for it in after if "?" not in it], each) for each in before)
    if key == "sources":  # an empty list accepts each repository
        return not before or (bool(after) and all(each in before for each in after))
    if key == "confirm_assumptions":
        return bool(after)
    if key == "unfixed":
        return bool(after == "judged")
    if key not in _STRICTER_IF_MORE | _STRICTER_IF_LESS:
        return False
    less, more = (before, after) if key in _STRICTER_IF_MORE else (after, before)
    if isinstance(less, list) and isinstance(more, list):
        return all(entry in more for entry in less)
    return isinstance(less, (int, float)) and isinstance(more, (int, float)) and less <= more
