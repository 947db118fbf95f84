"""The audit whose results `waive` and `confirm` accept: a new one, a stored run or a JSON report.

Each token reads other settings, and thus has other findings and questions. Only a saved audit shows a person what the
token of a scheduled job needs.

A saved audit keeps its numbers, while `auditor.yaml` gets further waivers and confirmations. With evidence, it is
evaluated again with these entries, as the next run will be. Without evidence, `reported_waivers` and
`reported_statements` work on the results and answers in the report.
"""

from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

from msgspec import Struct
from msgspec.structs import replace

from auditor import config
from auditor.api.acceptance import saved_audits
from auditor.api.acceptance.reported_statements import ReportedStatements
from auditor.api.acceptance.reported_waivers import apply_waivers
from auditor.api.collection import collect_project
from auditor.api.evaluation import run_policies
from auditor.api.projects import Project, load_project
from auditor.api.runtime import Runtime
from auditor.errors import UsageError
from auditor.evidence.redaction import without_secrets
from auditor.model.configuration import ConfirmationSpec, WaiverSpec
from auditor.model.evidence import Evidence
from auditor.model.report import Report
from auditor.policy.confirmations import Confirmations
from auditor.policy.current_people import CurrentPeople
from auditor.policy.run_controls import DEFAULT_MAXIMUM_DAYS, WAIVER_CONTROL
from auditor.reports.common.words import one_line


class Selection(NamedTuple):
    """The options of a command that select the audit."""

    folder: str | Path | None = None
    probe: bool = False
    report: str | Path | None = None
    """JSON report, or name of a stored run. None for a new audit."""
    store: str | None = None

    def load_project(self, runtime: Runtime) -> Project:
        """Return the project whose `auditor.yaml` gets the entries. Raises AuditorError."""
        if self.report is None:
            return load_project(self.folder, runtime)
        options = {
            "--probe": self.probe,
            "--context": runtime.contexts,
            "--registry": runtime.registries,
            "--control": runtime.controls,
        }
        if other := next((name for name, value in options.items() if value), ""):
            raise UsageError(f"--report and {other} cannot be combined.", f"Remove {other}. Only a new audit uses it.")
        return saved_audits.load_without_sources(self.folder, runtime)

    def open_audit(self, project: Project, runtime: Runtime) -> Audit:
        """Collect the evidence, or read the saved audit. Raises AuditorError."""
        if self.report is None:
            return Audit(project, runtime, collect_project(project, runtime, probe=self.probe))
        report, evidence = saved_audits.read(Path(self.report), self.store, project, runtime)
        if evidence is not None:  # new entries are valid from today, and earlier ones may have expired since the run
            evidence = replace(evidence, as_of=runtime.time())
        return Audit(project, runtime, evidence, report)


class Audit(Struct, frozen=True):
    """The evidence of a new audit, or the report of a saved one. A stored run can have both."""

    project: Project
    runtime: Runtime
    evidence: Evidence | None
    saved: Report | None = None
    """The report whose numbers people use. None for a new audit."""

    def check_people(self, approval: WaiverSpec) -> None:
        """Raise UsageError if the evidence shows that the requester or the approver is no current person."""
        people = CurrentPeople() if self.evidence is None else CurrentPeople.of(self.evidence)
        for option, name in (("--requested-by", approval.requested_by), ("--approved-by", approval.approved_by)):
            fault = people.check_name(name)
            if fault == "names a leaver":
                raise UsageError(f"{option}: `{one_line(name)}` has left the organization.", "Name a current person.")
            if fault:
                raise UsageError(
                    f"{option}: `{one_line(name)}` is not in the organization on GitHub.",
                    "Use the login of the person, or add this name to the person in `scope.people`.",
                )

    def evaluate(
        self, waivers: Sequence[WaiverSpec] = (), confirmations: Sequence[ConfirmationSpec] | None = None
    ) -> tuple[Report, Confirmations | ReportedStatements]:
        """Return the report with the entries of `auditor.yaml`, and the object that drafts confirmations for it.

        `waivers` are added to those of the file. `confirmations` replace those of the file, but only with evidence.
        """
        declared = without_secrets(self.project.configuration.resolved)
        all_waivers = [*declared.waivers, *waivers]
        if self.evidence is None:
            assert self.saved is not None
            days = find_maximum_days(self.project.configuration)
            report = apply_waivers(replace(self.saved, as_of=self.runtime.time()), all_waivers, days)
            return report, ReportedStatements(report, days)
        settings = replace(
            self.evidence.configuration,
            waivers=all_waivers,
            confirmations=declared.confirmations if confirmations is None else list(confirmations),
        )
        found: list[Confirmations] = []
        evidence = replace(self.evidence, configuration=settings)
        report = run_policies(evidence, self.project.library, self.runtime, on_confirmations=found.append)
        return report, found[0]


def find_maximum_days(configuration: config.Configuration) -> int:
    """Return the number of days that a waiver can last."""
    parameters = configuration.resolved.controls.parameters.get(WAIVER_CONTROL, {})
    return int(parameters.get("maximum_days", DEFAULT_MAXIMUM_DAYS))
