"""Decide for which resources an audit with more access can have further findings.

An entry must not be limited to the findings of `--offline` or of a weak token. The next scheduled audit would fail.
"""

from auditor.analysis.outages import ReportOutages
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.ids import container_finder, is_within, resource_id
from auditor.model.record import ORGANIZATION, group_by
from auditor.model.report import Report


class UnreadEvidence:
    """The gaps and unknown results of a report."""

    def __init__(self, report: Report) -> None:
        self._report, self._outages = report, ReportOutages(report)
        self._find_container = container_finder(report.containers)
        gaps = (gap for gap in report.gaps if not gap.unconfigured and gap.origin != "any")
        self._gaps = group_by(gaps, lambda gap: self._find_repository(gap.path))
        unknown = (result for result in report.results if result.status in {"unknown", "error"})
        self._unknown = group_by(unknown, lambda result: result.control)

    def may_hide(self, control: str, subject: str) -> bool:
        """Return whether findings of a control can be missing for a resource. `subject` can be a glob."""
        is_glob = "*" in subject or "?" in subject
        for result in self._unknown.get(control, ()):
            if is_glob or result.subject in {"*", ORGANIZATION} or is_within(resource_id(subject), result.subject):
                return True
        place = "" if is_glob else subject
        return self._outages.may_hide(control, place) or self._reads_unread(control, self._find_repository(place))

    def _find_repository(self, path: str) -> str:
        container = self._find_container(path)
        return container if self._report.containers.get(container) == "repository" else ""

    def _reads_unread(self, name: str, repository: str) -> bool:
        """Return whether a control reads a fact type or field that is missing. `repository`: empty for all."""
        places = (repository, "") if repository else self._gaps
        gaps = [gap for place in places for gap in self._gaps.get(place, ())]
        # Gaps in files are the same for each token, unless they follow from an unread server, as `job.gates` can.
        if name not in self._report.controls or all(gap.origin == "file" for gap in gaps):
            return False
        control, kinds = self._report.controls[name], {gap.kind for gap in gaps}
        if control.reads_table or (name == PEOPLE_CONTROL and "service.exact" in kinds):
            return True
        fields = (field for fields in control.reads.values() for field in fields)
        return any(f"{field}.".startswith(f"{kind}.") for field in fields for kind in kinds)
