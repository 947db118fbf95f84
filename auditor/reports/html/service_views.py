"""The view of each row of the table of services: its marks, its running containers and its paths to production.

All deliveries of one branch have the same paths, which the report names after the first of them. A view names the
delivery of its own service instead, or only the tool if this is not known.
"""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple
from urllib.parse import quote

from msgspec.structs import replace

from auditor.model.facts.services import DELIVERY_TOOLS, ProductionPath
from auditor.model.place import At
from auditor.model.readiness import ContainerRow, ReadinessRow
from auditor.model.record import group_by
from auditor.model.report import Report
from auditor.reports.common import readiness, services
from auditor.reports.common.readiness.layout import Line
from auditor.reports.common.words import one_line, sentences
from auditor.words import capitalize, shorten_list

MOST_NAMES = 3
"""Number of names in a list of the deliveries of one service."""


class Paths(NamedTuple):
    """The paths of a repository that can change a service."""

    row: services.Row
    listed_by: Line
    """The service whose view lists all of them. Other views have only the first, so that the page stays small."""


class View(NamedTuple):
    """What the page shows of one service."""

    line: Line
    people: services.Row | None
    """The repository from which its number of people comes. None if its people were not counted."""
    containers: list[ContainerRow]
    paths: list[Paths]

    @property
    def people_reason(self) -> str:
        """Return the reason for the first mark."""
        row = self.line.row
        origin = f"People are counted for {one_line(row.people_of)}" if row.people_of else ""
        if row.people_of_neighbor:
            return f"{origin}, and someone changed another of its deliveries."
        if row.is_only_running:
            return "No repository of the service was read."
        if self.people is None:
            return f"{capitalize(readiness.MEANINGS[row.people])}."
        return sentences([capitalize(self.people.number), origin])


def anchor(line: Line) -> str:
    """Return the anchor of a view. It is also the filter for the service, so its link works with and without scripts."""
    return f"service={quote(line.label, safe='/:')}"


def list_views(
    report: Report, lines: Sequence[Line], rows: Sequence[services.Row], containers: Mapping[str, list[str]]
) -> Iterator[View]:
    """Yield the view of each line. `containers` has the repositories that each line depends on."""
    counted = {row.name: row for row in rows}
    running = group_by(
        ((name, each) for each in report.containers_running or () for name in each.services), lambda pair: pair[0]
    )
    repositories = {line.row.name: [name for name in containers[line.row.name] if name in counted] for line in lines}
    users = Counter(name for names in repositories.values() for name in names)
    listed_by: dict[str, Line] = {}
    for line in lines:
        paths = []
        for name in repositories[line.row.name]:
            row = _name_deliveries(counted[name], line.row) if users[name] > 1 else counted[name]
            paths.append(Paths(row, listed_by.setdefault(name, line)))
        own_containers = [each for _, each in running.get(line.row.name, ())]
        yield View(line, counted.get(line.row.counted), own_containers, paths)


def _name_deliveries(shared: services.Row, service: ReadinessRow) -> services.Row:
    """Return the paths of a shared repository with the deliveries of one service."""
    paths = []
    for path in shared.service.paths:
        # A path with `images` is about exactly the delivery that it names.
        is_shared = path.name.endswith(DELIVERY_TOOLS) and not path.images
        paths.append(_rename(path, *_name_own(path, service)) if is_shared else path)
    return replace(shared, service=replace(shared.service, paths=paths))


def _name_own(path: ProductionPath, service: ReadinessRow) -> tuple[str, At | None]:
    """Return the name and location of the deliveries that take a path for a service. If they are not known, return the
    name of the tool without a location."""
    ending = next(each for each in DELIVERY_TOOLS if path.name.endswith(each))
    own = {name.removesuffix(ending): at for name, at in (service.deliveries or {}).items() if name.endswith(ending)}
    if not own:
        return ending.strip(" ()"), None
    return shorten_list(list(own), MOST_NAMES) + ending, next(iter(own.values()))


def _rename(path: ProductionPath, name: str, at: At | None) -> ProductionPath:
    """Return a path through another delivery. Without a location, the step that starts the delivery is left out."""
    old, new = f"`{path.name}`", f"`{name}`"
    steps = []
    for step in path.steps:
        text = step.text.replace(old, new)
        if step.at != path.at or step.type != "start":
            steps.append(replace(step, text=text))
        elif at is not None:
            steps.append(replace(step, text=text, at=at))
    return replace(path, name=name, summary=path.summary.replace(old, new), steps=steps, at=at or path.at)
