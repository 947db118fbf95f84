"""Read a JSON report or a stored run, and check that its results belong into this `auditor.yaml`."""

from collections.abc import Iterator
from datetime import timedelta
from pathlib import Path

from msgspec.structs import asdict, replace

from auditor import config
from auditor.api.documents import read_report
from auditor.api.projects import Project, folder_to_audit, load_policies
from auditor.api.runtime import Runtime
from auditor.api.store import lookup
from auditor.collect.settings import check_names
from auditor.errors import UsageError
from auditor.model.configuration import Scope
from auditor.model.evidence import Checkout, Evidence
from auditor.model.record import ORGANIZATION
from auditor.model.report import Report
from auditor.model.run import SavedAs
from auditor.readers.git.checkout import find_checkout
from auditor.readers.git.remotes import remote_name, repository_key
from auditor.readers.text.times import parse_time
from auditor.reports.common.changes import without_previous_run
from auditor.reports.common.view import configuration_path
from auditor.reports.common.words import format_time, one_line
from auditor.runs.provenance import describe_writer
from auditor.version import full_version, is_same_version
from auditor.words import join_quoted

MAX_AGE = timedelta(days=30)
"""An older audit shows too little about the next run."""
_DERIVED = frozenset({"built_images", "organization", "places", "production", "running", "stage"})
"""The fields of the scope that an audit completes, so that they can differ from `auditor.yaml`."""


def load_without_sources(folder: str | Path | None, runtime: Runtime) -> Project:
    """Return the project in a folder, without looking for sources or credentials. Raises AuditorError."""
    start = folder_to_audit(folder)
    path = runtime.find_config(start)
    configuration = config.from_sources(start, {}, Scope()) if path is None else config.load(path)
    library = load_policies(configuration.policies)
    check_names(configuration, library)
    return Project(configuration, library)


def read(document: Path, store: str | None, project: Project, runtime: Runtime) -> tuple[Report, Evidence | None]:
    """Return the report of a file or run, and the evidence of a run that this program evaluates in the same way.
    Raises AuditorError if the report cannot be read, or does not fit the project."""
    stored = lookup.find_run(document, store, runtime, folder=project.configuration.root)
    report = stored.report if stored else read_report(document)
    name = f"run {stored.run.number}" if stored else str(document)
    _check_audit(name, report, runtime.time())
    _check_project(name, report, project.configuration)
    writer = f" ({describe_writer(stored.run.provenance)})" if stored and stored.run.provenance else ""
    runtime.note(f"Using {name} of {format_time(report.as_of)}{writer}.")
    if edited := list(_list_edited_settings(report, project.configuration)):
        runtime.warn(
            f"{name} used other values for {join_quoted(edited)}, so the next run can have other results.",
            "Pull the latest auditor.yaml. If you have edited it, merge the edit first, and use the next run.",
        )
    report = replace(report, saved_as=SavedAs(report=str(document), store=store or ""))
    # Other code or policies could give other items and fingerprints than the next run of the job.
    has_same_code = is_same_version(report.tool.get("version", ""), full_version())
    if stored and has_same_code and report.policies_sha256 == project.library.sha256:
        return report, stored.evidence
    unsettled = {each.control for each in report.results if each.enforced and each.status in {"fail", "unknown"}}
    if dependent := sorted(control for control in unsettled if report.controls[control].reads_table):
        runtime.warn(
            f"Waivers and confirmations can change the findings of {join_quoted(dependent)}, but {name} cannot show how.",
            "Use a stored run, with the version of `auditor` and the policies that wrote it.",
        )
    return report, None


def _check_audit(name: str, report: Report, now: str) -> None:
    """Raise UsageError unless the report is that of a recent audit."""
    if without_previous_run(report).comparison is not None:
        raise UsageError(
            f"{name}: this is a report of `auditor check` or `auditor diff`, which shows only differences.",
            "Use the report of an audit. To accept a finding of your branch, run the command there without --report.",
        )
    if parse_time(now) - parse_time(report.as_of) > MAX_AGE:
        raise UsageError(
            f"{name}: this audit of {report.as_of[:10]} is more than {MAX_AGE.days} days old.",
            "Use the latest run, or start a new one.",
        )


def _check_project(name: str, report: Report, configuration: config.Configuration) -> None:
    """Raise UsageError if the report belongs to another organization, repository, folder or configuration file."""
    hint = "Run the command in the folder that was audited, or use another report."
    audited, own = report.organization, configuration.scope.organization
    if ORGANIZATION not in {audited, own} and audited.lower() != own.lower():
        raise UsageError(f"{name}: this is an audit of {one_line(audited)}, not of {own}.", hint)
    checkout = find_checkout(configuration.root)
    if report.checkout and checkout and _name_folder(report.checkout) != _name_folder(checkout):
        raise UsageError(
            f"{name}: this is an audit in {_name_folder(report.checkout)}, not in {_name_folder(checkout)}.", hint
        )
    file = configuration_path(report)
    if file and (configuration.source is None or configuration.source[0] not in report.sources):
        raise UsageError(
            f"{name}: this audit used the configuration `{file}`, but this command does not.",
            "Run the command in the folder of this file, or select the file with --config.",
        )


def _name_folder(checkout: Checkout) -> str:
    """Return `owner/name`, followed by the folder of the configuration."""
    return one_line(f"{repository_key(remote_name(checkout.uri))}/{checkout.path}".rstrip("/"))


def _list_edited_settings(report: Report, configuration: config.Configuration) -> Iterator[str]:
    """Yield the settings of the scope that differ between `auditor.yaml` and the audit."""
    if not configuration_path(report):  # the audit has assumed all of them
        return
    scope, audited = configuration.scope, report.scope
    for name, value in asdict(scope).items():
        if name not in _DERIVED and value != getattr(audited, name):
            yield name
    for name, value in asdict(scope.production).items():
        if f"production.{name}" in scope.places and value and value != getattr(audited.production, name):
            yield f"production.{name}"
