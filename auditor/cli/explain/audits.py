"""The audit that `auditor explain` answers from: a saved report, the audit that has just run, or a new one."""

from collections.abc import Mapping
from pathlib import Path
from typing import NamedTuple

import click
from msgspec.structs import replace

from auditor.api import recent
from auditor.api.runtime import Runtime, current_folder
from auditor.cli import common
from auditor.errors import UsageError
from auditor.model.control import Control
from auditor.model.evidence import Evidence, ProductionFacts
from auditor.model.report import Report
from auditor.model.run import SavedAs
from auditor.readers.text.decode import did_you_mean
from auditor.words import plural
lazy from auditor.api.collection import collect_project
lazy from auditor.api.evaluation import run_policies
lazy from auditor.api.projects import load_policies, load_project, policy_folders
lazy from auditor.api.store import lookup
lazy from auditor.policy.library import aliases


class Audit(NamedTuple):
    """A new, recent or saved audit."""

    report: Report
    control: str
    """ID of the requested control in the report. Empty if none is requested."""
    root: Path
    """The folder that paths in the report are relative to."""
    production: ProductionFacts | None
    """None for a saved report."""


def find_audit(
    control: str, document: Path | None, store: str | None, runtime: Runtime, *, shows_passes: bool = True
) -> Audit:
    """Return the saved report in `document`, or else the recent audit, or else a new one. `shows_passes`: whether the
    output can contain a ✓, which must hold now. Raises UsageError if `control` does not exist."""
    if document is not None:
        return _read_report(document, store, control, runtime)
    if audit := _reuse_audit(runtime, shows_passes=shows_passes):
        is_known = not control or control in audit.report.controls
        return audit._replace(control=control if is_known else resolve_id(control, load_controls(runtime)))
    return _run_audit(control, runtime)[0]


def find_settings(document: Path | None, store: str | None, runtime: Runtime) -> tuple[Report, Evidence | None]:
    """Return a saved report, or a new one with its evidence. A recent audit is never used, because an owner lists the
    settings again after changes on GitHub."""
    if document is not None:
        return _read_report(document, store, "", runtime).report, None
    audit, evidence = _run_audit("", runtime)
    return audit.report, evidence


def find_production(document: Path | None, store: str | None, runtime: Runtime) -> ProductionFacts:
    """Return the jobs and deliveries of a run, of the recent audit, or of the sources. Raises UsageError for a report,
    which contains no jobs."""
    if document is not None:
        if (run := lookup.find_run(document, store, runtime)) is None:
            raise UsageError(
                f"{document}: a report does not contain the jobs.", "Remove --report, or use it with a run."
            )
        return ProductionFacts.of(run.evidence)
    if (audit := _reuse_audit(runtime, shows_passes=False)) and audit.production:
        return audit.production
    return ProductionFacts.of(collect_project(load_project(None, runtime), runtime, probe=False))


def _reuse_audit(runtime: Runtime, *, shows_passes: bool) -> Audit | None:
    """Return the last audit if nothing has changed since then, and tell the user."""
    arguments = click.get_current_context().params
    found = None if arguments["no_reuse"] else recent.find_audit(current_folder(), runtime, probe=arguments["probe"])
    if found is None:
        return None
    audit, age = found
    if shows_passes and audit.reads_servers:
        return None
    elapsed = plural(int(age // 60), "minute") if age >= 60 else "less than a minute"
    common.print_note(f"Using the audit from {elapsed} ago. To audit again, add --no-reuse.")
    return Audit(audit.report, "", current_folder() if runtime.demo else Path(audit.root), audit.production)


def _run_audit(control: str, runtime: Runtime) -> tuple[Audit, Evidence]:
    """Return a new audit and its evidence, and keep its report as the latest one. If the control does not exist, this
    is an error before the audit starts."""
    probe = click.get_current_context().params["probe"]
    keeper = recent.start_keeping(None, runtime, probe=probe)
    project = load_project(None, runtime)
    control = resolve_id(control, project.library.controls) if control else ""
    if keeper:
        keeper.watch(project.configuration)
    evidence = collect_project(project, runtime, probe=probe)
    report = run_policies(evidence, project.library, runtime)
    if keeper:
        keeper.keep(report, evidence, project.configuration.root, ())
    root = current_folder() if runtime.demo else project.configuration.root
    return Audit(report, control, root, ProductionFacts.of(evidence)), evidence


def _read_report(document: Path, store: str | None, control: str, runtime: Runtime) -> Audit:
    """Return a saved report."""
    report = lookup.find_report(document, store, runtime)
    if control and control not in report.controls:
        control = resolve_id(control, load_controls(None))
    if control and control not in report.controls:
        raise UsageError(
            f"{document}: the report does not include {control}",
            "Run the audit without --control, or without --report.",
        )
    report = replace(report, saved_as=SavedAs(report=str(document), store=store or ""))
    return Audit(report, control, current_folder(), None)


def load_controls(runtime: Runtime | None) -> Mapping[str, Control]:
    """Return the built-in controls. With a runtime, also return those that auditor.yaml adds."""
    return load_policies(policy_folders(runtime) if runtime else []).controls


def resolve_id(control: str, controls: Mapping[str, Control]) -> str:
    """Return the ID of a control. Former IDs are accepted. Raises UsageError."""
    identity = aliases(controls).get(control, control)
    if identity not in controls:
        hint = did_you_mean(control, controls) or "To list the controls, run `auditor controls`."
        raise UsageError(f"There is no control `{control}`.", hint)
    return identity
