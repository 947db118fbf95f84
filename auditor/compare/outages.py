"""Keep an outage from looking like an improvement."""

from msgspec.structs import replace

from auditor.analysis.outages import ReportOutages
from auditor.model.comparison import Difference
from auditor.model.report import Report

_IMPROVEMENTS = frozenset({"fixed", "gone", "now known"})


def without_hidden_fixes(differences: list[Difference], new: Report, *, is_shared: bool) -> list[Difference]:
    """Return the differences with each improvement as a loss if a transient gap of the newer report can explain it.
    `is_shared`: whether both reports use the same responses, as the two sides of a check do."""
    if is_shared:
        return differences
    outages = ReportOutages(new)
    return [
        replace(each, change="no longer judged", why="a part of its evidence could not be read")
        if each.change in _IMPROVEMENTS and outages.may_hide(each.control, each.subject)
        else each
        for each in differences
    ]
