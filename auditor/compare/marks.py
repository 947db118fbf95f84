"""Compare the tables of services of two reports."""

from collections.abc import Iterator, Mapping
from typing import NamedTuple

from msgspec.structs import replace

from auditor.compare.facts import rename_id
from auditor.model.comparison import MarkChange
from auditor.model.control import PREREQUISITE_FAMILIES
from auditor.model.readiness import MARKS, ReadinessCell, ReadinessRow
from auditor.model.record import group_by
from auditor.model.report import Report


class ChangedCell(NamedTuple):
    """A prerequisite of a service in the older and in the newer report."""

    service: str
    prerequisite: str
    was: ReadinessCell
    now: ReadinessCell
    former_name: str
    """Name of the service in the older report."""


def find_changed_cells(old: Report, new: Report, renamed: Mapping[str, str]) -> Iterator[ChangedCell]:
    """Yield the cells with another mark or other states of their parts, for the services of both reports. A report
    without a table has no cells."""
    if old.readiness is None or new.readiness is None:
        return
    was_shown, shown = ([row for row in it.shown if row.kind == "service"] for it in (old.readiness, new.readiness))
    before = _Earlier(was_shown, renamed)
    running = {image for row in shown if not row.assumed for image in row.images or ()}
    replaced = {
        rename_id(subject, renamed): row
        for row in was_shown
        if row.images and running.isdisjoint(row.images)
        for subject in _list_workloads(row, old)
    }
    for row in shown:
        earlier = before.find(row) or [replaced[each] for each in _list_workloads(row, new) if each in replaced]
        if row.assumed:  # a service that leaves production keeps its folder, but loses no evidence
            earlier = [each for each in earlier if each.assumed]
        for family in PREREQUISITE_FAMILIES.values() if earlier else ():
            former = min(earlier, key=lambda each: MARKS.index(each.prerequisites[family].mark))
            was, now = former.prerequisites[family], row.prerequisites[family]
            if (was.mark, was.parts) != (now.mark, now.parts):
                yield ChangedCell(row.name, family, was, now, former.name)


def _list_workloads(row: ReadinessRow, report: Report) -> list[str]:
    """Return the resources that show how a service is deployed. They identify it if its image gets another name."""
    results = (report.results[index] for index in row.prerequisites["digests"].results)
    return [result.subject for result in results if report.controls[result.control].essential]


class _Earlier:
    """The services of the older report."""

    def __init__(self, rows: list[ReadinessRow], renamed: Mapping[str, str]) -> None:
        self._by_image = {image: row for row in rows for image in row.images or ()}
        self._by_repository = group_by(rows, lambda row: rename_id(row.repository or row.name, renamed))
        self._by_name = {rename_row(row, renamed).name: row for row in rows}

    def find(self, row: ReadinessRow) -> list[ReadinessRow]:
        """Return the services with an image of a service, because its name changes if its repository gets a second one.
        If the images of either side are unknown, return those with its folder, or else those of its repository."""
        if same := [self._by_image[image] for image in row.images or () if image in self._by_image]:
            return same
        if row.name in self._by_name:
            return [self._by_name[row.name]]
        neighbors = self._by_repository.get(row.repository or row.name, [])
        neighbors = [each for each in neighbors if not (row.images and each.images)]
        in_folder = [each for each in neighbors if row.folder and each.folder == row.folder]
        return in_folder or [each for each in neighbors if not (each.assumed or (row.folder and each.folder))]


def rename_row(row: ReadinessRow, renamed: Mapping[str, str]) -> ReadinessRow:
    """Return a row with the current names of its repositories."""
    home = row.repository or row.name
    return replace(
        row,
        name=rename_id(home, renamed) + row.name.removeprefix(home),
        repository=row.repository and rename_id(home, renamed),
        people_of=row.people_of and rename_id(row.people_of, renamed),
    )


def find_mark_changes(old: Report, new: Report, renamed: Mapping[str, str]) -> list[MarkChange]:
    """Return the marks that changed, the worst new mark first."""
    changes = [
        MarkChange(service=service, prerequisite=family, before=was.mark, after=now.mark, reason=now.reason)
        for service, family, was, now, _ in find_changed_cells(old, new, renamed)
        if was.mark != now.mark
    ]
    return sorted(changes, key=lambda change: (MARKS.index(change.after), change.service))
