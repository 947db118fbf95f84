"""Find the rows of the table of services that each result affects.

A finding is often not in the repository of its service, but in a cluster or a shared repository. The table assigns the
results of the prerequisites to its rows. Any other result affects each row that depends on its repository or cluster.

Many results affect the same rows. These rows are a *group*, and the page refers to it by its number.
"""

from collections import defaultdict
from collections.abc import Iterable, Sequence

from auditor.model.control import PEOPLE_CONTROL, Key
from auditor.model.ids import prefixes
from auditor.model.readiness import ReadinessRow
from auditor.model.record import ORGANIZATION
from auditor.model.report import Report, Result
from auditor.reports.common.question_list import Entry
from auditor.reports.html.pages import LISTED_BY_NAME


class AffectedRows:
    """The groups of the results that the page lists in detail, and of the numbers of people."""

    def __init__(self, report: Report, rows: Sequence[ReadinessRow]) -> None:
        self._report = report
        self.containers = {row.name: _list_containers(report, row) for row in rows}
        """Name of a row -> the repositories and clusters that it depends on."""
        self._of_result: dict[Key, set[str]] = defaultdict(set)
        self._of_resource: dict[str, set[str]] = defaultdict(set)
        """ID of a repository, cluster or running workload -> its rows."""
        for workload in report.containers_running or ():
            self._of_resource[f"{workload.cluster}/{workload.namespace}/{workload.workload}"].update(workload.services)
            self._of_resource[workload.cluster].update(workload.services)
        for row in rows:
            self._add_row(row)

        numbers: dict[frozenset[str], int] = {}
        self._groups = {
            result.key: numbers.setdefault(self._find_rows(result), len(numbers))
            for result in report.results
            if result.status not in LISTED_BY_NAME or result.control == PEOPLE_CONTROL
        }
        self._people = {result.subject: result for result in report.results if result.control == PEOPLE_CONTROL}
        self.groups: dict[str, list[int]] = defaultdict(list)
        """Name of a row -> the numbers of the groups that contain it."""
        for names, number in numbers.items():
            for name in names:
                self.groups[name].append(number)

    def format_groups(self, results: Iterable[Result]) -> str:
        """Return the numbers of the groups of some results, separated by spaces."""
        numbers = {self._groups[result.key] for result in results if result.key in self._groups}
        return " ".join(map(str, sorted(numbers)))

    def format_question(self, entry: Entry) -> str:
        """Return the groups of the results and the numbers of people that depend on a question."""
        names = () if entry.others else entry.services  # a merged entry has only the services of its first question
        counted = (self._people[name] for name in names if name in self._people)
        return self.format_groups([*(self._report.results[index] for index in entry.results), *counted])

    def _add_row(self, row: ReadinessRow) -> None:
        for container in self.containers[row.name]:
            self._of_resource[container].add(row.name)
        for result in _list_results(self._report, row):
            self._of_result[result.key].add(row.name)
        for finding in row.running_findings or ():
            self._of_result[finding.control, "implementation", finding.subject].add(row.name)

    def _find_rows(self, result: Result) -> frozenset[str]:
        keys = [result.key, *(side.key for finding in result.findings for side in finding.same_as or ())]
        if assigned := frozenset(name for key in keys for name in self._of_result.get(key, ())):
            return assigned
        if self._report.controls[result.control].of_the_audit:  # such as an expired waiver
            return frozenset()
        if result.container == ORGANIZATION:
            return frozenset(self.containers)
        innermost = next((path for path in prefixes(result.subject) if path in self._of_resource), result.container)
        return frozenset(self._of_resource.get(innermost, ()))


def _list_results(report: Report, row: ReadinessRow) -> list[Result]:
    return [report.results[index] for cell in row.prerequisites.values() for index in cell.results]


def _list_containers(report: Report, row: ReadinessRow) -> list[str]:
    """Return the repositories of a row, and the containers of the results behind its marks."""
    others = sorted({result.container for result in _list_results(report, row)})
    return list(dict.fromkeys(name for name in (row.people_of, row.name, row.repository, *others) if name))
