"""A row or a column of the table of services, with the reason and the next step for each mark."""

from collections.abc import Iterator, Sequence

from rich.cells import cell_len
from rich.text import Text

from auditor.analysis.readiness.reasons import list_entries
from auditor.model.control import FAMILIES
from auditor.model.readiness import MARKS, Mark, Readiness, ReadinessCell, ReadinessRow
from auditor.model.report import Report, Result
from auditor.readers.text.images import shorten_digests
from auditor.reports.common import questions, readiness, services, shared
from auditor.reports.common.problems import list_problems
from auditor.reports.common.readiness import COLUMNS, containers
from auditor.reports.common.readiness.running import Statements
from auditor.reports.common.service_plan import list_steps
from auditor.reports.common.words import SIGNS, one_line, sentences
from auditor.reports.text.finding import command_for
from auditor.reports.text.lines import COLORS, EMPTY, Line, unbroken
from auditor.reports.text.prerequisite_guides import GUIDES, SYNCED_GUIDES, Guide
from auditor.reports.text.service_table import sign
from auditor.words import capitalize, plural, shorten_list

_WIDE = 60
"""On a narrower terminal, each reason is below its label."""


class Reasons:
    """The explanations of a table. `explain` is the command that shows a problem, without its argument."""

    def __init__(self, report: Report, table: Readiness, width: int, explain: str) -> None:
        self._report, self._table, self._width, self._explain = report, table, width, explain
        problems = list_problems(report)
        self._targets = {
            key: [each.short_id for each in own if each.question.state == "open"]
            for key, own in questions.group_by_result(report).items()
        } | {result.key: [str(each.number)] for each in problems for result in each.results}
        """Result -> the number of its problem, or its open questions."""
        self._later_fixes = {
            result.key: number
            for each in problems
            for number, part in enumerate(each.parts[1:], 2)
            for result in part.results
        }
        """Result -> the number of its fix, unless its problem begins with this fix."""

    def describe_row(self, row: ReadinessRow, service: services.Row | None) -> Iterator[Line]:
        """Yield the six marks of a row. `service` is None if its people were not counted."""
        size = max(map(len, COLUMNS.values()))
        omitted = () if self._report.only else self._table.postponed
        columns = {family: title for family, title in COLUMNS.items() if family not in omitted}
        yield Line(Text(_state_verdict(row) if columns or row.kind != "service" else one_line(row.name), "bold"), 0, 2)
        yield from _describe_origin(row)
        has_images = bool(row.images) and row.images != [row.name] and not row.assumed
        yield from [Line(Text(one_line(f"It runs {shorten_list(row.images or [], 4)}."), "dim"), 0, 2)] * has_images
        yield from self._describe_running(row)
        labels = readiness.name_rows(self._table)
        if own := [labels[each.name] for each in self._table.shown if each.repository == row.name != each.name]:
            text = "These are the worst marks of all that it builds or deploys. " * bool(columns)
            yield Line(Text(f"{text}Its services: {shorten_list(own, 10)}.", "dim"), 0, 2)
        yield EMPTY
        people = services.describe_people(services.minimum(self._report))
        yield from self._entry(row.people, people, size, *self._describe_people(row, service))
        for family, title in columns.items():
            if not (row.runs_no_service and row.prerequisites[family].mark == "not_applicable"):
                yield from self._cell(row.prerequisites[family], title, size)
        yield from self._describe_containers(row)
        if postponed := readiness.describe_postponed(self._table):
            yield from (EMPTY, Line(Text(postponed)))
        lacking = [title for family, title in columns.items() if row.prerequisites[family].mark in ("fail", "partial")]
        if lacking:
            yield from (EMPTY, unbroken(f"For a safe order of the fixes: {self._explain} {lacking[0]}", 0, "dim"))

    def _describe_running(self, row: ReadinessRow) -> Iterator[Line]:
        """Yield what a service runs. A finding has its sign and the command that shows its problem."""
        for text, results in Statements(self._report).of(row):
            mark = (f"{SIGNS[results[0].status]} ", f"bold {COLORS[results[0].status]}") if results else ""
            yield Line(Text.assemble(mark, text), 0, 2)
            yield from (Line(step, 2) for step in self._refer(results))

    def _describe_containers(self, row: ReadinessRow) -> Iterator[Line]:
        """Yield the rows of the inventory that belong to a service."""
        own = [each for each in self._report.containers_running or () if row.name in each.services]
        yield from (EMPTY, Line(Text(f"Containers: {containers.count_states(own)}", "bold"))) if own else ()
        for each in own:
            place = f"{each.cluster}/{each.namespace}/{each.workload}, {each.container} in {plural(each.pods, 'Pod')}"
            yield Line(Text.assemble((containers.STATES[each.state], "bold"), one_line(f": {place}")), 2, 4)
            image = f"{each.image.partition('@')[0]}@{each.digest}" if each.digest else each.image
            origin = ", ".join(filter(None, (containers.describe_commit(each), each.location)))
            yield from (
                Line(Text(one_line(text)), 4, 4) for text in (shorten_digests(image), each.reason, origin) if text
            )

    def describe_column(self, family: str) -> Iterator[Line]:
        """Yield what a prerequisite prevents, the mark of each row with the worst first, and the order of the steps."""
        guide, labels = GUIDES[family], readiness.name_rows(self._table)
        yield from (Line(Text(FAMILIES[family], "bold")), Line(Text(guide.purpose)), EMPTY)
        size = max((size for size in map(cell_len, labels.values()) if size <= self._width // 4), default=0)
        for row in sorted(
            (row for row in self._table.shown if not row.runs_no_service),
            key=lambda row: MARKS.index(row.prerequisites[family].mark),
        ):
            yield from self._cell(row.prerequisites[family], labels[row.name], size)
        yield from [] if labels else [Line(Text("The audit has no services."))]
        yield from [Line(Text(readiness.describe_postponed(self._table)))] * (family in self._table.postponed)
        services = [row for row in self._table.shown if row.kind == "service"]
        synced = [row for row in services if row.synced and family in SYNCED_GUIDES]
        if len(synced) < len(services) or not synced:
            yield from self._describe_guide(guide, "To keep releases working")
        if synced:
            yield from self._describe_guide(SYNCED_GUIDES[family], "With Argo CD or Flux")

    def _describe_guide(self, guide: Guide, opening: str) -> Iterator[Line]:
        yield from (EMPTY, Line(Text(f"{opening}, complete the missing steps in this order:", "bold")))
        yield from (
            Line(Text(f"{number}. {step}"), 0, 3, keeps_code=True) for number, step in enumerate(guide.steps, 1)
        )
        if guide.manual_checks:
            yield from (EMPTY, Line(Text("Check these settings yourself, because no control evaluates them:", "bold")))
            yield from (Line(Text(f"- {check}"), 0, 2) for check in guide.manual_checks)
        fixes = (finding.fix for result in self._report.results for finding in result.findings)
        if guide.starter and any(f"`auditor init --starter {guide.starter}`" in fix for fix in fixes):
            text = f"For services on Kubernetes, `auditor init --starter {guide.starter}` writes the files."
            yield from (EMPTY, Line(Text(text), keeps_code=True))
        yield from (EMPTY, Line(Text(guide.examples, "dim")))
        yield from (unbroken(f"auditor explain release-workflow {section}", 2, "dim") for section in guide.sections)

    def _describe_people(self, row: ReadinessRow, service: services.Row | None) -> tuple[str, list[Text]]:
        """Return the reason and the next step for the first mark."""
        if row.people == "not_applicable":
            return "People are counted only for what changes production.", []
        if row.is_only_running:
            step = "Next: Clone the repository that builds the image, and run the audit there."
            return "No repository of the service was read.", [Text(step, "cyan")]
        if row.people_of_neighbor:
            reason = f"People are counted for {one_line(row.people_of or row.name)}, and someone changed another of its deliveries."
            return reason, [Text("Next: Restore this delivery from Git, and run the audit again.", "cyan")]
        if row.people == "unknown" and (service is None or service.is_met):
            return "Nothing that was read shows how the service is deployed.", []
        if service is None:
            return "The control that counts people has no result.", []
        origin = f"People are counted for {one_line(row.people_of)}" if row.people_of else ""
        if service.is_met:
            return sentences([f"A change needs {service.number}", origin]), []
        texts = [capitalize(service.number) if row.people != "unknown" else f"A change needs {service.number}"]
        if row.people == "partial":
            texts.append(f"This finding is {'waived' if service.result.status == 'waived' else 'in the baseline'}")
        has_plan = service.result.status in shared.FAILED and list_steps(self._report, row.counted)
        return sentences([*texts, origin]), [Text("Next: the steps below", "cyan")] if has_plan else self._refer(
            [service.result]
        )

    def _cell(self, cell: ReadinessCell, label: str, size: int) -> Iterator[Line]:
        results = [] if cell.mark == "pass" else [self._report.results[index] for index in cell.results]
        steps = [Text(f"Next: {one_line(cell.next_step)}", "cyan")] if cell.next_step else []
        lacking = [each for each in results if each.status != "pass"]
        ordered = sorted(lacking, key=lambda each: _needs_earlier_fix(self._report, each, lacking))
        steps += self._refer(ordered, "Also" if steps else "Next")
        return self._entry(cell.mark, label, size, readiness.describe_cell(cell), steps)

    def _refer(self, results: Sequence[Result], label: str = "Next") -> list[Text]:
        """Return the command for the first problem or question of these results. An accepted finding has neither."""
        if not results:
            return []
        targets = list(dict.fromkeys(target for result in results for target in self._targets.get(result.key, ())))
        command = f"{self._explain} {targets[0]}" if targets else command_for(results[0], self._explain)
        notes = [f"fix {number}"] if (number := self._later_fixes.get(results[0].key)) else []
        notes += [f"then explain {shorten_list(targets[1:], 4)}"] if targets[1:] else []
        others = f"  ({'; '.join(notes)})" if notes else ""
        return [Text.assemble((f"{label}: {command}", "cyan"), (others, "dim"), no_wrap=True)]

    def _entry(self, mark: Mark, label: str, size: int, reason: str, steps: list[Text]) -> Iterator[Line]:
        head, indent = Text.assemble(sign(mark), " ", (label, "bold")), size + 4 if self._width >= _WIDE else 2
        reason = f"Not evaluated. {reason}" if mark == "not_evaluated" else reason
        if head.cell_len + 2 > indent:
            yield from (Line(head, 0, 2), Line(Text(reason), indent, keeps_code=True))
        else:
            yield Line(head.append(" " * (indent - head.cell_len) + reason), 0, indent, keeps_code=True)
        yield from (Line(step, indent, keeps_code=not step.no_wrap) for step in steps)


def _needs_earlier_fix(report: Report, result: Result, results: Sequence[Result]) -> bool:
    """Return whether the fix of a result would block releases until one of the other results is fixed."""
    earlier = report.controls[result.control].fix_after or ()
    return any(each.control in earlier and each.status in ("fail", "unknown") for each in results)


def _describe_origin(row: ReadinessRow) -> Iterator[Line]:
    """Yield the folder of a service, and the lines that confirm or remove an assumed row."""
    if row.folder and row.folder != ".":
        yield Line(Text(one_line(f"Its code is in `{row.folder}`."), "dim"), 0, 2)
    if row.assumed:
        confirming, removing = list_entries(row)
        text = "It is only assumed to run in production. Add one of these lines to `services` in auditor.yaml:"
        yield Line(Text(text), 0, 2)
        yield unbroken(one_line(f"{confirming}  # it runs in production"), 2, "cyan")
        yield unbroken(one_line(f"{removing}  # it does not"), 2, "cyan")


def _state_verdict(row: ReadinessRow) -> str:
    name = one_line(row.name)
    if row.runs_no_service:
        return f"{name} changes production, but runs no service."
    if row.kind != "service":
        return f"{name}: the results of this {row.kind} that belong to no service."
    return f"{name} is {readiness.state_verdict(row)}."
