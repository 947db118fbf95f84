"""Join the proven fixes of a service into steps, in a safe order. All formats share them."""

from __future__ import annotations

from msgspec import Struct

from auditor.analysis.plan_limits import Limit, remove_limit, select_limit
from auditor.model.facts.services import ProvenFix
from auditor.model.record import group_by
from auditor.model.report import Report
from auditor.reports.common.services import minimum
from auditor.reports.common.words import one_line

_ORDER = ("outsiders", "people", "", "rules")
"""Rules are last: by then, the people who approve have access, and the edits of files are merged."""


class Step(Struct, frozen=True):
    """One edit of a file, or the changes of one branch, approval gate or credential."""

    fixes: list[ProvenFix]

    @property
    def instructions(self) -> list[str]:
        """Return what to change, without the limits of GitHub's plans."""
        return list(dict.fromkeys(one_line(remove_limit(fix.text, fix.plan_limit)) for fix in self.fixes))

    @property
    def plan_limit(self) -> Limit:
        """Return the feature that the GitHub plan may lack."""
        return select_limit(fix.plan_limit for fix in self.fixes)


def list_fixes(report: Report, name: str) -> list[ProvenFix]:
    """Return the fixes that a service needs, in the order of their proof: the last has the number after all of them.
    A service without a proven path that needs too few people has none."""
    service = report.services[name]
    return (service.plan or service.fixes) if service.open_paths or 0 < service.most < minimum(report) else []


def list_steps(report: Report, name: str) -> list[Step]:
    """Return the steps that lead a service to the required number of people."""
    groups = group_by(list_fixes(report, name), lambda fix: fix.target or fix.text).values()
    return sorted(map(Step, groups), key=lambda step: min(_ORDER.index(fix.order or "") for fix in step.fixes))
