"""The number of people that a change to production needs: an overview of all services, and the paths of one."""

import shlex
from collections.abc import Iterator

from rich.text import Text

from auditor.model.comparison import Comparison
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.facts.services import ProductionPath, Service
from auditor.model.place import At
from auditor.model.record import group_by
from auditor.model.report import Report
from auditor.reports.common import assumptions, services, shared
from auditor.reports.common.questions import ALWAYS_ASSUMED
from auditor.reports.common.words import SIGNS, one_line
from auditor.reports.text import questions
from auditor.reports.text.lines import COLORS, EMPTY, Line, unbroken
from auditor.words import plural, shorten_list

MOST_NAMES = 3
"""Maximum number of services that a row of the overview names."""
MOST_BASES = 10
"""Maximum number of services whose production jobs the complete report lists."""
MOST_DETAILED = 3
"""If a service has more paths, those that are not proven are listed without their steps."""


def overview(report: Report, width: int, explain: str) -> Iterator[Line]:
    """Yield the services by number. The length does not depend on the number of services. `explain` is the command
    that shows the paths, without the control and the service."""
    rows = services.rows(report)
    if not rows:
        return
    yield EMPTY
    yield Line(Text.assemble((services.TITLE, "bold"), (f" (required: {services.minimum(report)})", "dim")), 0, 2)
    groups = services.groups(rows)
    shown = groups[: services.MOST_GROUPS]
    size = _width_of_numbers([group[0] for group in shown])
    for group in shown:
        first = group[0]
        line = Text.assemble((f"{SIGNS[first.result.status]} {first.number:<{size}}  ", COLORS[first.result.status]))
        line.append(shorten_list([one_line(row.name) for row in group], MOST_NAMES))
        yield Line(line, 2, size + 4 if width >= 60 else 2)
        if group is shown[0] and (path := services.proof(report, first.result)) is not None:
            example = f"{one_line(first.name)}: " if len(group) > 1 else ""
            yield Line(Text(example + one_line(path.summary)), 4)
    if others := sum(map(len, groups[len(shown) :])):
        yield Line(Text(f"and {plural(others, 'other service')}", "dim"), 2, 2)
    yield _always_assumed(rows, 2)
    command = f"{explain} {PEOPLE_CONTROL} {shlex.quote(one_line(rows[0].name))}"
    yield unbroken(f"All paths: {command}", 2, "dim")


def listing(report: Report) -> Iterator[Line]:
    """Yield one line for each service, and what the numbers do not cover."""
    rows = services.rows(report)
    yield Line(Text.assemble((services.TITLE, "bold"), (f" (required: {services.minimum(report)})", "dim")), 0, 2)
    size = _width_of_numbers(rows)
    for row in rows:
        status = row.result.status
        yield Line(Text.assemble((f"{SIGNS[status]} {row.number:<{size}}  ", COLORS[status]), one_line(row.name)), 2, 2)
        yield from _bases(row.service, 4)
    systems = assumptions.describe_systems(row.service for row in rows)
    yield from (EMPTY, *[Line(Text(systems), 0, 2)] * bool(systems), _always_assumed(rows, 0))


def bases(report: Report) -> Iterator[Line]:
    """Yield what deploys each service, with its basis."""
    texts = [(row.name, text) for row in services.rows(report) if (text := assumptions.describe_bases(row.service))]
    yield from [EMPTY, Line(Text("Deployed by", "bold"))] if texts else []
    yield from (Line(Text(f"{one_line(name)}: {text}"), 2, 2) for name, text in texts[:MOST_BASES])
    if others := texts[MOST_BASES:]:
        yield Line(Text(f"and {plural(len(others), 'other service')}: `auditor explain {PEOPLE_CONTROL}`", "dim"), 2, 2)


def _bases(service: Service, indent: int) -> Iterator[Line]:
    if text := assumptions.describe_bases(service):
        process = f". Process: `{service.process}`" if service.process else ""
        yield Line(Text.assemble(("Deployed by: ", "dim"), text, process), indent, 2)


def _width_of_numbers(rows: list[services.Row]) -> int:
    """Return the width of the first column. The sentences about outsiders and bypasses exceed it."""
    return max(
        (
            len(row.number)
            for row in rows
            if not (row.service.open_paths or row.result.accepted_bypass or row.result.confirmed_bypass)
        ),
        default=0,
    )


def steps(report: Report, path: ProductionPath, indent: int = 2) -> Iterator[Line]:
    """Yield the steps of a path with their locations, and the controls that close it."""
    for number, step in enumerate(path.steps, 1):
        yield Line(Text(f"{number}. {one_line(step.text)}"), indent, 3)
        yield _location(report, step.at, indent + 3)
    if path.closed_by:
        advice, controls = services.describe_closing(path)
        yield Line(Text.assemble((advice, "dim"), ", ".join(map(one_line, controls))), indent, 2)


def all_paths(report: Report, row: services.Row) -> Iterator[Line]:
    """Yield the number of a service, all its paths and its fixes."""
    status, service = row.result.status, row.service
    yield Line(
        Text.assemble(
            (f"{SIGNS[status]} {one_line(row.name)}: {row.number}", f"bold {COLORS[status]}"),
            (f"   required: {services.minimum(report)} · {plural(len(service.paths), 'path')}", "dim"),
        ),
        0,
        2,
    )
    yield from _bases(service, 2)
    if not service.paths:
        yield Line(Text(services.NO_PATH), 2, 0)
    if waiver := shared.describe_waiver(report, row.result):
        yield Line(Text.assemble(("Waiver: ", "dim"), waiver), 2, 2)
    detailed = max(sum(1 for path in service.paths if path.most), 1)
    detailed = len(service.paths) if len(service.paths) <= MOST_DETAILED else detailed
    for path in service.paths[:detailed]:
        yield EMPTY
        number = services.describe_interval(path.least, path.most)
        yield Line(Text.assemble((f"{number}: ", "bold"), services.describe_path(path)), 0, 2)
        yield from steps(report, path)
    others = service.paths[detailed:]
    yield from _possible_paths(report, [path for path in others if path.actor != "third_party"])
    yield from _third_parties(report, [path for path in others if path.actor == "third_party"])
    yield from _fixes(report, service)
    yield from questions.complete(report, row.name)
    yield from (EMPTY, _always_assumed([row], 0))


def _possible_paths(report: Report, paths: list[ProductionPath]) -> Iterator[Line]:
    """Yield paths that are not proven, without their steps. Paths through the same job share one location."""
    by_job = group_by(paths, lambda path: (path.name, path.at))
    if paths:
        yield EMPTY
        yield Line(Text("Other paths, which depend on evidence that could not be read:", "bold"), 0, 2)
    for (_, at), group in by_job.items():
        yield _location(report, at, 2)
        for path in group:
            summary = one_line(path.summary).removeprefix("Not proven: ")
            yield Line(Text(f"- {services.describe_interval(path.least, path.most)}: {summary}"), 2, 2)


def _third_parties(report: Report, paths: list[ProductionPath]) -> Iterator[Line]:
    """Yield each input of a third party once, with the location of its first use."""
    if paths:
        yield EMPTY
        title = "Inputs that third parties can change (pin each, or add its owner to `scope.trusted_owners`):"
        yield Line(Text(title, "bold"), 0, 2)
    for name, group in group_by(paths, lambda path: path.input or path.summary).items():
        yield Line(Text(f"- {one_line(name)}"), 2, 2)
        yield _location(report, group[0].steps[0].at if group[0].steps else group[0].at, 4)


def _fixes(report: Report, service: Service) -> Iterator[Line]:
    if service.fixes:
        yield EMPTY
        yield Line(Text("To require more people:", "bold"))
    for number, (fix, text) in enumerate(services.describe_fixes(service), 1):
        control = f" ({one_line(fix.control)})" if fix.control else ""
        yield Line(Text.assemble(f"{number}. {text}", (control, "dim")), 2, 3)
        yield _location(report, fix.at, 5)


def _always_assumed(rows: list[services.Row], indent: int) -> Line:
    return Line(Text(" ".join([ALWAYS_ASSUMED, *services.describe_administrators(rows)]), "dim"), indent, 2)


def _location(report: Report, at: At, indent: int) -> Line:
    return unbroken(shared.evidence_location(report, at), indent, "cyan")


def fewer_people(report: Report, comparison: Comparison, most: int) -> Iterator[Line]:
    """Yield at most `most` services that need fewer people than before."""
    for entry in comparison.fewer_people[:most]:
        label = (f"{one_line(entry.service)}: ", "bold red" if entry.regression else "bold yellow")
        note = "" if entry.regression else "   no regression"
        yield Line(Text.assemble(label, services.describe_fewer(report, entry), (note, "dim")), 0, 2)
    if (others := len(comparison.fewer_people) - most) > 0:
        yield Line(Text(f"and {plural(others, 'other service')}. To list them, add -v.", "dim"), 0, 2)
