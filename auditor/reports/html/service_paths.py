"""The paths to production that the rows of the table open. Services with the same steps share one diagram.

All deliveries of one branch have the same paths, which the report names after the first of them. The page names the
delivery of each service instead, or only the tool if this is not known.
"""

from collections import Counter, defaultdict
from collections.abc import Hashable, Sequence
from typing import NamedTuple

from msgspec.structs import replace

from auditor.model.facts.services import DELIVERY_TOOLS, ProductionPath
from auditor.model.place import At
from auditor.model.record import group_by
from auditor.reports.common import services
from auditor.reports.common.readiness.layout import Line
from auditor.reports.common.stages import stages
from auditor.reports.common.words import one_line
from auditor.words import shorten_list

MOST_JOBS = 8
"""Number of jobs and deliveries that a shared diagram names."""
MOST_NAMES = 3
"""Number of names in a list of the services of one job, or of the deliveries of one service."""


class Entry(NamedTuple):
    """The paths of a repository."""

    row: services.Row
    anchor: str
    drawn_by: Entry | None = None
    """The entry whose diagram it shares. None if it has the diagram."""
    sharing: str = ""
    """Sentence about the services that share its diagram. Empty if there is only one."""


class ServicePaths:
    """The entries of the page. `lines` are the rows of the table, of which several can have the paths of one repository."""

    def __init__(self, rows: Sequence[services.Row], lines: Sequence[Line]) -> None:
        self._reported = {row.name: row for row in rows}
        self._lines = group_by(lines, lambda line: line.row.counted)
        self._users: Counter[str] = Counter()
        """Name of a path -> number of rows of the table that have it."""
        for row in rows:
            for name in {path.name for path in row.service.paths}:
                self._users[name] += len(self._lines.get(row.name, ()))

        self.rows = [self._name_deliveries(row) for row in rows]
        self.anchors = {row.name: f"w-{number}" for number, row in enumerate(rows, 1)}
        self.drawn: list[Entry] = []
        self.repeated: list[Entry] = []
        for first, *others in group_by(self.rows, _identify_diagram).values():
            entry = Entry(first, self.anchors[first.name], sharing=self._describe_sharing([first, *others]))
            self.drawn.append(entry)
            self.repeated += [Entry(row, self.anchors[row.name], drawn_by=entry) for row in others]

    def name_delivery(self, line: Line) -> str:
        """Return the delivery on the first path of a row of the table, "" if this path has none."""
        paths = self._reported[line.row.counted].service.paths
        if not paths or not self._is_shared_delivery(paths[0]):
            return ""
        return one_line(_name_own(paths[0], [line])[0])

    def _is_shared_delivery(self, path: ProductionPath) -> bool:
        """Return whether a path may be named after the delivery of another service. One with `images` is about
        exactly the delivery that it names."""
        return path.name.endswith(DELIVERY_TOOLS) and not path.images and self._users[path.name] > 1

    def _name_deliveries(self, row: services.Row) -> services.Row:
        paths = []
        for path in row.service.paths:
            if self._is_shared_delivery(path):
                paths.append(_rename(path, *_name_own(path, self._lines.get(row.name, []))))
            else:
                paths.append(path)
        return replace(row, service=replace(row.service, paths=paths))

    def _describe_sharing(self, rows: list[services.Row]) -> str:
        """Return the sentence that names the services of a diagram, each with its job or delivery."""
        labels: dict[str, list[str]] = defaultdict(list)
        for row in rows:
            job = one_line(row.service.paths[0].name) if row.service.paths else ""
            for line in self._lines.get(row.name, ()):
                labels[self.name_delivery(line) or job].append(line.label)
        count = sum(map(len, labels.values()))
        if count < 2:
            return ""
        texts = []
        for job, same in list(labels.items())[:MOST_JOBS]:
            names = shorten_list(same, MOST_NAMES)
            texts.append(f"{names} through `{job}`" if job else names)
        if len(labels) > MOST_JOBS:
            texts.append("and others")
        return f"{count:,} services share these steps: {'; '.join(texts)}."


def _identify_diagram(row: services.Row) -> Hashable:
    """Return a key that is equal for the same number, status and diagram, apart from the name of the job."""
    if not row.service.paths:
        return row.number, row.result.status
    path = row.service.paths[0]
    shape = tuple((stage.state, stage.type == "job" or stage.label) for stage in stages(path, row.service))
    return row.number, row.result.status, path.type, path.actor, path.entry, path.trigger, path.least, path.most, shape


def _name_own(path: ProductionPath, lines: Sequence[Line]) -> tuple[str, At | None]:
    """Return the name and location of the deliveries that take a path for these rows of the table. Unless this is one
    row whose deliveries are known, return the name of the tool without a location."""
    ending = next(each for each in DELIVERY_TOOLS if path.name.endswith(each))
    known = lines[0].row.deliveries if len(lines) == 1 else None
    own = {name.removesuffix(ending): at for name, at in (known or {}).items() if name.endswith(ending)}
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
