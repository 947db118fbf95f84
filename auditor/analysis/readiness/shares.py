"""Give each service its share of a result whose resource several services use.

A report has one result for a chart, a pipeline or a job, so that its ID does not depend on the services. The marks come
from the shares, and the cells refer to the results of the report. `shared_charts` and `shared_findings` find the shares.
"""

from collections.abc import Collection, Iterable, Mapping
from typing import NamedTuple

from msgspec.structs import replace

from auditor.model.readiness import Mark, ReadinessCell
from auditor.model.report import Report, Result


class Share(NamedTuple):
    """The result that a resource has for some rows."""

    index_of_whole: int
    """Index of the whole result in the report."""
    result: Result
    rows: set[str]
    users: Collection[str]
    """All rows for which shares take the place of the whole result."""


class Shares:
    """The results of a report, followed by their shares."""

    def __init__(self, report: Report, shares: Collection[Share] = ()) -> None:
        self._shares = dict(enumerate(shares, start=len(report.results)))
        self._users = {share.index_of_whole: share.users for share in shares}
        added = [share.result for share in shares]
        self.report = replace(report, results=[*report.results, *added]) if added else report

    def counts_for(self, name: str, index: int) -> bool:
        """Return whether a result can count for a row. A row whose share is unknown gets the whole result."""
        if index in self._shares:
            return name in self._shares[index].rows
        return name not in self._users.get(index, ())

    def narrow(self, index: int, owners: Iterable[str]) -> set[str]:
        """Return the rows of a result. `owners`: those of its resource."""
        names = {name for name in owners if self.counts_for(name, index)}
        if names or index not in self._shares:
            return names
        return self._shares[index].rows

    def link(self, cell: ReadinessCell, marks: Mapping[int, Mark]) -> ReadinessCell:
        """Return a cell that refers to the whole results, except those that another share has made worse. `marks`:
        those of the results that did not pass."""
        if not self._shares:
            return cell
        results, linked = self.report.results, []
        for index in cell.results:
            whole = self._shares[index].index_of_whole if index in self._shares else index
            prevents_pass = cell.mark == "pass" and marks.get(whole, "pass") != "pass"
            if results[index].status == results[whole].status and not prevents_pass:
                linked.append(whole)
        return replace(cell, results=list(dict.fromkeys(linked)))
