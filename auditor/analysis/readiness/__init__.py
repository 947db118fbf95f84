"""The table of services, which all formats show.

`pipelines` and `workloads` find what each repository builds and runs, `candidates` what else may be a service, and
`inventory` joins them. `images` groups the images that run into services, and `folders` adds the candidates.
`attribution` finds the services of each job, and `services` gives each service its own footprint. `owners` assigns the
results to the rows. `requirements` lists what must have passed for each essential part, `weakened` finds the settings
that prevent a ✓, `cells` decides the marks, `rows` adds the people, and `certainty` applies the doubts. `controllers`
names what a ✓ assumes to be installed, and `unlisted` what has no row. `provenance` finds the repositories of images in
registries, and `questions` asks for the code and namespaces that the table lacks. `shares` divides a result among the
services of one chart or pipeline. `containers` lists what they run, and `deliveries` what applies them. `facts`
gives the table to the controls that read it, `identities` has the IDs of these facts, and `proposals` serves `init`.

The table is built as the last step of an evaluation, and the report stores it. Formats and `auditor check` read it with
`readiness_of`. Each prerequisite gets the worst mark of its results and requirements. In METADATA, `essential` names
the parts that a control proves, and `safeguard` decides between ✕ and `!`.
"""

from collections.abc import Collection
from functools import cached_property
from typing import TYPE_CHECKING

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.readiness.cells import Cells
from auditor.analysis.readiness.certainty import Certainty
from auditor.analysis.readiness.containers import Containers
from auditor.analysis.readiness.controllers import Controllers
from auditor.analysis.readiness.deliveries import Deliveries
from auditor.analysis.readiness.footprint import Footprint
from auditor.analysis.readiness.inventory import Inventory
from auditor.analysis.readiness.owners import ServiceOwners
from auditor.analysis.readiness.questions import ask_for_code, ask_for_namespaces
from auditor.analysis.readiness.requirements import Requirements, list_requirements, list_unrecorded
from auditor.analysis.readiness.rows import Rows
from auditor.analysis.readiness.services import Services
from auditor.analysis.readiness.shared_charts import divide_by_values
from auditor.analysis.readiness.shared_findings import SharedFindings
from auditor.analysis.readiness.shares import Shares
from auditor.analysis.readiness.unlisted import list_unlisted
from auditor.analysis.readiness.weakened import list_weakening_settings
from auditor.model.control import PARTS, PREREQUISITE_FAMILIES, Key
from auditor.model.evidence import Evidence
from auditor.model.question import UNREAD_CODE
from auditor.model.readiness import Mark, Readiness, ReadinessCell, ReadinessRow, worst_mark
from auditor.model.report import Report, Result

if TYPE_CHECKING:
    from auditor.analysis.readiness.facts import TableFacts


class TableOfServices:
    """The services of an audit."""

    def __init__(self, report: Report, evidence: Evidence) -> None:
        self._sources, self._evidence = report.sources, evidence
        self._has_table = any(control.essential for control in report.controls.values())

    @cached_property
    def _inventory(self) -> Inventory:
        return Inventory(self._evidence, self._sources)

    @cached_property
    def _services(self) -> Services:
        return Services(self._inventory, self._evidence)

    def add_questions(self, report: Report) -> Report:
        """Return the report with the questions about what the table lacks, so that a confirmation can name them."""
        controls = (each for each in report.controls.values() if each.prerequisite == PARTS["migrations_evaluated"])
        needs_code = self._has_table and any(each.enforced and not each.excluded_by for each in controls)
        found = [*(ask_for_code(self._services) if needs_code else ()), *ask_for_namespaces(self._evidence.scope)]
        return replace(report, questions=[*report.questions, *found]) if found else report

    def add_table(
        self, report: Report, variants: Collection[Result] = (), otherwise_passed: Collection[Key] = ()
    ) -> Report:
        """Return the report with its table. Policies that name no essential parts give no table.
        `variants`: the results for the single variants of charts. `otherwise_passed`: the failed results that would pass
        without their findings."""
        if not self._has_table:
            return report
        containers = Containers(self._evidence, report)
        table = self._build_services(report, variants, otherwise_passed, containers)
        controllers = Controllers(self._evidence, report.controls)
        table = table.with_cells(lambda cell: _name_assumptions(cell, report, controllers))
        assumed = [question for question in controllers.list_questions() if question not in report.questions]
        running = containers.list_rows(self._services.footprints) or UNSET
        return replace(report, readiness=table, containers_running=running, questions=[*report.questions, *assumed])

    def list_facts(self, report: Report) -> TableFacts:
        """Return the input of the controls that read the table of a finished report."""
        from auditor.analysis.readiness.facts import TableFacts

        footprints = self._services.footprints
        unread_code = {name for name, each in footprints.items() if each.unread_images}
        main_images = {name: each.own_images[0] for name, each in footprints.items() if each.own_images}
        homes = {each.repository for each in footprints.values() if each.is_assumed}
        deploying = {name for name in homes if self._inventory.footprints[name].is_own_service}
        return TableFacts(report, readiness_of(report), self._evidence, unread_code, main_images, deploying)

    def _build_services(
        self, report: Report, variants: Collection[Result], otherwise_passed: Collection[Key], containers: Containers
    ) -> Readiness:
        services = self._services
        owners = ServiceOwners(services, self._evidence, report.controls)
        shares = list(divide_by_values(report, variants, self._evidence.chart, services.footprints))
        divided = {share.index_of_whole for share in shares}
        shares += SharedFindings(services, self._evidence, otherwise_passed).divide(report, owners.find, divided)
        shared = Shares(report, shares)
        weakening = list_weakening_settings(report.controls)
        cells = Cells(shared.report, owners.is_beside_manifests, weakening, self._inventory.namespaces.attesting)
        rows = Rows(shared.report, cells, shared)
        is_confirmed = any(each.id == UNREAD_CODE and each.state == "confirmed" for each in report.questions)

        def find_requirements(footprint: Footprint) -> Requirements:
            """A custom control can prove a part with a result for any repository of the service."""
            found = list_requirements(footprint, self._inventory, has_no_database=is_confirmed)
            others = footprint.repositories - {footprint.home}
            return {part: [it._replace(resources=[*it.resources, *others]) for it in found[part]] for part in found}

        def describe(row: ReadinessRow) -> ReadinessRow:
            footprint = services.footprints[row.name]
            row = certainty.correct(_describe_service(row, footprint, deliveries), footprint)
            return containers.complete(row, footprint, rows.cells)

        deliveries, certainty = (
            Deliveries(self._evidence, self._sources),
            Certainty(self._evidence, shared.report, cells),
        )
        built = rows.build(services.footprints, owners.find, find_requirements)
        shown = rows.sort(describe(row) if row.kind == "service" else row for row in built)
        table = _complete(rows.join(shown, services.of_repository | services.of_cluster), rows)
        return replace(table, services=shown, unlisted=list(list_unlisted(services, self._evidence)) or UNSET)


def _describe_service(row: ReadinessRow, footprint: Footprint, deliveries: Deliveries) -> ReadinessRow:
    row = replace(row, deliveries=deliveries.find(footprint) or UNSET)
    row = replace(row, images=sorted(footprint.own_images), synced=footprint.is_only_synced or UNSET)
    row = replace(row, folder=footprint.folder or UNSET, entry=footprint.entry or UNSET)
    others = sorted(footprint.repositories - {footprint.home})
    row = replace(row, assumed=footprint.is_assumed or UNSET, other_repositories=others or UNSET)
    if footprint.is_only_running and row.people == "not_evaluated":
        row = replace(row, people="unknown")
    return replace(row, repository="" if footprint.is_only_running else footprint.home)


def _name_assumptions(cell: ReadinessCell, report: Report, controllers: Controllers) -> ReadinessCell:
    """Return a ✓ whose reason names the controllers that no source installs, and other cells unchanged."""
    assumed = controllers.assume(report.results[index] for index in cell.results) if cell.mark == "pass" else []
    return replace(cell, reason=" ".join([cell.reason, *assumed])) if assumed else cell


def readiness_of(report: Report) -> Readiness:
    """Return the table of services. If no control names an essential part, the report has none. The rows then have the
    findings of their own repository or cluster, and no `pass`."""
    if report.readiness is not None:
        return report.readiness
    footprints, rows = Footprint.for_containers(report.containers, report.services), Rows(report)
    return _complete(rows.build(footprints, lambda result: [result.container], lambda _: list_unrecorded()), rows)


def matches_results(report: Report) -> bool:
    """Return whether the stored table agrees with itself, and has no ✓ beside a result of its own that prevents it."""
    if report.readiness is None:
        return True
    rows = [*report.readiness.rows, *report.readiness.services]
    failed = {index for index, mark in Cells(report).not_passed.items() if mark != "pass"}
    passed = (cell for row in rows for cell in row.prerequisites.values() if cell.mark == "pass")
    return (
        all(failed.isdisjoint(cell.results) for cell in passed)
        and all(row.meets_prerequisites and row.people == "pass" for row in rows if row.ready)
        and report.readiness.overall
        == _list_worst_marks(report.readiness.rows)
        == _list_worst_marks(report.readiness.shown)
    )


def _list_worst_marks(rows: list[ReadinessRow]) -> dict[str, Mark]:
    families = sorted(PREREQUISITE_FAMILIES.values())
    return {family: worst_mark(row.prerequisites[family].mark for row in rows) for family in families}


def _complete(found: list[ReadinessRow], rows: Rows) -> Readiness:
    return Readiness(
        rows=found, services=found, overall=_list_worst_marks(found), postponed=rows.cells.list_postponed()
    )
