"""Name the change from one status of a result to another, for comparisons and for the history of runs."""

from typing import Literal

from auditor.model.control import Status

type StatusChange = Literal["newly failing", "newly unknown", "accepted", "fixed", "waived", "now known"]
Outcome = Status | Literal["confirmed"]
"""A status, or `confirmed` for an unknown result that rests only on confirmed questions."""

UNDETERMINED = frozenset({"unknown", "error"})
_GROUPS = {"fail": "fail", "unknown": "unknown", "error": "unknown", "waived": "waived", "confirmed": "confirmed"}
"""Status -> its group in `_CHANGES`. All other statuses, and a missing result, count as `pass`."""
_CHANGES: dict[str, dict[str, StatusChange]] = {
    "fail": {"unknown": "newly unknown", "waived": "waived", "pass": "fixed", "confirmed": "accepted"},
    "unknown": {"fail": "newly failing", "waived": "now known", "pass": "now known", "confirmed": "now known"},
    "confirmed": {"fail": "newly failing", "unknown": "newly unknown", "waived": "now known", "pass": "now known"},
    "waived": {"fail": "newly failing", "unknown": "newly unknown"},
    "pass": {"fail": "newly failing", "unknown": "newly unknown"},
}
"""Earlier status -> later status -> change."""


def status_change(before: Outcome | None, after: Outcome) -> StatusChange | None:
    """Return the change of a status, or None if it is not reported. `before` is None for a new result."""
    return _CHANGES[_GROUPS.get(before or "", "pass")].get(_GROUPS.get(after, "pass"))
