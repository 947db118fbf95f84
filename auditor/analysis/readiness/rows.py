"""Build the rows of the table from footprints, and those of the repositories from the rows of their services."""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Mapping
from functools import partial

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.readiness.cells import Cells
from auditor.analysis.readiness.footprint import Footprint
from auditor.analysis.readiness.requirements import Requirements
from auditor.analysis.readiness.shares import Shares
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.readiness import MARKS, PART_STATES, Mark, ReadinessCell, ReadinessRow, RowKind
from auditor.model.report import Report, Result


class Rows:
    """The rows for the results of a report."""

    def __init__(self, report: Report, cells: Cells | None = None, shared: Shares | None = None) -> None:
        self._report, self.cells = report, cells or Cells(report)
        self._shared = shared or Shares(report)
        self._people = {result.subject: result for result in report.results if result.control == PEOPLE_CONTROL}

    def build(
        self,
        footprints: Mapping[str, Footprint],
        find_owners: Callable[[Result], Iterable[str]],
        find_requirements: Callable[[Footprint], Requirements],
    ) -> list[ReadinessRow]:
        """Return a row for each footprint that is listed, or that has a result which did not pass."""
        owned: dict[str, list[int]] = defaultdict(list)
        for index in (*self.cells.not_passed, *self.cells.replacing):
            for name in self._shared.narrow(index, find_owners(self._report.results[index])):
                owned[name].append(index)
        rows = []
        for name, footprint in footprints.items():
            if footprint.is_listed or any(index in self.cells.not_passed for index in owned.get(name, ())):
                counts = partial(self._shared.counts_for, name)
                cells = self.cells.build(footprint.home, owned.get(name, []), find_requirements(footprint), counts)
                cells = {family: self._shared.link(cell, self.cells.not_passed) for family, cell in cells.items()}
                row = ReadinessRow(
                    name=name, kind=footprint.kind, ready=False, people="not_applicable", prerequisites=cells
                )
                rows.append(self._with_people(row, footprint.repositories or [name], footprint.images))
        return self.sort(rows)

    def sort(self, rows: Iterable[ReadinessRow]) -> list[ReadinessRow]:
        """Return rows in the order of the table."""
        return sorted(rows, key=self._rank)

    def join(self, services: list[ReadinessRow], of_repository: Mapping[str, Iterable[str]]) -> list[ReadinessRow]:
        """Return one row for each repository or cluster, with the worst marks of its services and its own results.
        `of_repository` also has the clusters, with their services that belong to no repository."""
        by_name, homes = {row.name: row for row in services}, {row.repository for row in services}
        rows = []
        clusters = {
            name for name, own in of_repository.items() if own and self._report.containers.get(name) == "cluster"
        }
        deploying = (name for name, own in of_repository.items() if own and name in self._report.services)
        named = (row.repository or row.name for row in services if not row.is_only_running)
        for name in sorted({*clusters, *deploying, *named}):
            parts = [by_name[each] for each in sorted({name, *of_repository.get(name, ())}) if each in by_name]
            is_counted = name in self._report.services
            cells = {
                family: _join_cells([row.prerequisites[family] for row in parts]) for family in parts[0].prerequisites
            }
            other: RowKind = by_name[name].kind if name in by_name else "cluster" if name in clusters else "repository"
            kind = "service" if is_counted or name in homes else other
            row = ReadinessRow(name=name, kind=kind, ready=False, people="not_applicable", prerequisites=cells)
            row = replace(row, assumed=all(each.assumed for each in parts) or UNSET)
            rows.append(
                self._with_people(row, [name] if is_counted or kind != "service" else [it.counted for it in parts])
            )
        return self.sort(rows)

    def _with_people(
        self, row: ReadinessRow, repositories: Iterable[str], images: Collection[str] = ()
    ) -> ReadinessRow:
        """Return a row with the worst mark of the repositories that change production, and with its verdict. `images`:
        those of a service."""
        marks = {name: self._mark_people(name) for name in repositories if name in self._report.services}
        neighbors = {name for name, mark in marks.items() if mark == "fail" and self._fails_for_others(name, images)}
        marks |= dict.fromkeys(neighbors, "unknown")
        if not marks:
            return replace(row, people="not_evaluated") if row.kind == "service" else row
        worst = min(
            marks,
            key=lambda name: (*self._rank_people(name, marks[name]), self._needs_two(name), name != row.name, name),
        )
        row = replace(row, people=marks[worst], people_of=UNSET if worst == row.name else worst)
        row = replace(row, people_of_neighbor=True) if worst in neighbors else row
        is_met = row.kind == "service" and row.people == "pass" and self._needs_two(worst)
        return replace(row, ready=is_met and row.meets_prerequisites)

    def _fails_for_others(self, repository: str, images: Collection[str]) -> bool:
        """Return whether each path that one person can take is limited to other images."""
        single = [path for path in self._report.services[repository].paths if path.most == 1]
        return bool(images and single) and all(path.images and set(path.images).isdisjoint(images) for path in single)

    def _needs_two(self, repository: str) -> bool:
        result = self._people.get(repository)
        return self._report.services[repository].least >= 2 or bool(result and result.confirmed_by)

    def _mark_people(self, repository: str) -> Mark:
        result = self._people.get(repository)
        if result is None or result.status == "not_applicable":
            return "not_evaluated"
        if result.status == "pass" or (result.confirmed_by and not result.accepted_bypass):
            return "pass"
        return "partial" if self.cells.is_accepted(result) else "fail" if result.status == "fail" else "unknown"

    def _rank_people(self, repository: str, mark: Mark) -> tuple[bool, int]:
        service = self._report.services.get(repository)
        return not (service and service.open_paths), MARKS.index(mark)

    def _rank(self, row: ReadinessRow) -> tuple[bool, tuple[bool, int], list[int], str]:
        """Sort the services that outsiders can change first, then by people, and then by their worst marks."""
        marks = sorted(MARKS.index(cell.mark) for cell in row.prerequisites.values())
        return row.kind != "service", self._rank_people(row.counted, row.people), marks, row.name


def _join_cells(cells: list[ReadinessCell]) -> ReadinessCell:
    """Return the worst cell, with the worst state of each part and the results of all."""
    worst = min(cells, key=lambda cell: MARKS.index(cell.mark))
    if len(cells) == 1:
        return worst
    return replace(
        worst,
        parts={part: min((cell.parts[part] for cell in cells), key=PART_STATES.index) for part in worst.parts},
        custom_controls=(
            worst.mark == "pass" and sorted({name for cell in cells for name in cell.custom_controls or ()})
        )
        or UNSET,
        assumed=worst.mark == "pass" and any(cell.assumed for cell in cells),
        results=list(dict.fromkeys(index for cell in (worst, *cells) for index in cell.results)),
    )
