"""Decide which results a transient gap can hide or improve, even if their status is not unknown."""

from collections.abc import Iterable, Mapping

from auditor.model.gap import Gap
from auditor.model.ids import container_finder
from auditor.model.report import AskedControl, Report


def list_types(gaps: Iterable[Gap]) -> set[str]:
    """Return the fact types of the transient gaps."""
    return {gap.kind.partition(".")[0] for gap in gaps if gap.transient}


def reads_any(control: AskedControl, types: set[str]) -> bool:
    """Return whether a control is evaluated, and reads one of these fact types. The table of services rests on all."""
    if control.reads_table and control.population.count:
        return bool(types)
    return bool(control.assessed) and any(
        name.partition(".")[0] in types for names in control.reads.values() for name in names
    )


def find_unread_server(report: Report) -> Gap | None:
    """Return the gap of a configured server from which nothing was read, or nothing about the changed repository."""
    read = {one.collector for one in report.sources.values() if one.kind == "live" and one.status == "read"}
    own = report.checkout.uri.lower() if report.checkout else ""
    for gap in report.gaps:
        if gap.origin == "live" and not gap.unconfigured:
            source = report.sources.get(gap.source)
            is_read = source.collector in read if source is not None and source.kind == "live" else bool(read)
            if not is_read or (gap.kind == "hosted_repository" and own.endswith(f"/{gap.path.lower()}")):
                return gap
    return None


class ReportOutages:
    """The transient gaps of a report."""

    def __init__(self, report: Report) -> None:
        self._controls: Mapping[str, AskedControl] = report.controls
        self._containers, self._find_container = report.containers, container_finder(report.containers)
        self._types: dict[str, set[str]] = {}
        for gap in (gap for gap in report.gaps if gap.transient):
            self._types.setdefault(self._find_repository(gap.path), set()).update(list_types([gap]))
        self._all = set[str]().union(*self._types.values())

    def _find_repository(self, path: str) -> str:
        container = self._find_container(path)
        return container if self._containers.get(container) == "repository" else ""

    def may_hide(self, control: str, subject: str) -> bool:
        """Return whether a finding of this control for this resource can be missing because of an outage."""
        if not self._all or control not in self._controls:
            return False
        repository = self._find_repository(subject)
        types = self._types.get(repository, set()) | self._types.get("", set()) if repository else self._all
        # Waivers and confirmations are not judged while their subject is unread.
        return self._controls[control].of_the_audit or reads_any(self._controls[control], types)
