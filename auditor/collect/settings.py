"""The settings that decide what is collected, and evidence that is evaluated with other settings."""

from collections.abc import Iterable
from datetime import date
from pathlib import Path
from typing import Any

import msgspec

from auditor.collect.repositories import expand_subject as meant_subject
from auditor.collect.repositories import repository_at
from auditor.collect.runner import Task
from auditor.config import Configuration
from auditor.config.renames import follow_renames
from auditor.errors import ConfigurationError, SettingError, UsageError
from auditor.model.configuration import REGISTER, DeclaredTool, Known, Resolved, Scope, WaiverSpec
from auditor.model.control import BYPASS_CONTROL, is_built_in
from auditor.model.evidence import Evidence
from auditor.policy import selection, waivers
from auditor.policy.library import Library, aliases
from auditor.policy.parameters import resolve
from auditor.readers.http.authentication import require_recipient
from auditor.readers.http.response_store import ResponseStore
from auditor.readers.text.decode import did_you_mean

RISK_PARAMETER = ("duties.code_owners_cover_risk", "paths")
PEOPLE_PARAMETER = ("duties.two_people_at_least", "minimum")
OLDER_PARAMETER = ("migrations.expand_contract", "older")


def parameter(name: tuple[str, str], resolved: Resolved, library: Library) -> Any:
    """Return the value of a parameter, None if the control does not exist."""
    return resolve(library.controls, resolved.controls.parameters).get(name[0], {}).get(name[1])


def list_merge_waivers(resolved: Resolved, library: Library, as_of: str) -> list[WaiverSpec]:
    """Return the valid waivers that the count of people reads: those with `approvers`, and those for bypasses."""
    found = [waiver for waiver in resolved.waivers if waiver.approvers or waiver.control == BYPASS_CONTROL]
    if not found:
        return []
    from auditor.policy.run_controls import DEFAULT_MAXIMUM_DAYS, WAIVER_CONTROL

    days = int(parameter((WAIVER_CONTROL, "maximum_days"), resolved, library) or DEFAULT_MAXIMUM_DAYS)
    return [waiver for waiver in found if not waivers.find_fault(waiver, date.fromisoformat(as_of[:10]), days)]


def evaluates_titles(library: Library) -> bool:
    """Return whether a custom control reads the titles of changes. Their outlines would give it wrong results."""
    custom = (control for control in library.controls.values() if not is_built_in(control.id))
    return any({"change", "change.title"}.intersection(control.kinds()) for control in custom)


def declared_tools(configuration: Configuration) -> list[DeclaredTool]:
    """Return the descriptions under `tools`. Raises ConfigurationError."""
    if not configuration.tools:
        return []
    from auditor.analysis.tools.validation import check_tools

    return check_tools(configuration.tools)


def check_selection(chosen: Resolved, library: Library, path: Path | None = None) -> None:
    """Check that settings and waivers name only existing controls. `path`: their file, None for recorded settings.

    Raises ConfigurationError.
    """
    selection.check(chosen.controls, library.controls)
    for number, pattern in enumerate(chosen.allow_unknown):
        selection.check_pattern(pattern, library.controls, "allow_unknown", number)
    known = {*library.controls, *(alias for control in library.controls.values() for alias in control.aliases)}
    for waiver in chosen.waivers:
        place = f"{path}:{waiver.at.line if waiver.at else 0}: " if path is not None else "waivers: "
        if waiver.control == REGISTER:
            continue
        if waiver.control not in known:
            raise ConfigurationError(
                f"{place}there is no control `{waiver.control}`", did_you_mean(waiver.control, known)
            )
        control = library.controls[aliases(library.controls).get(waiver.control, waiver.control)]
        if waiver.approvers and not (waivers.evaluates_changes(control) and "change.approvals" in control.reads):
            raise ConfigurationError(
                f"{place}a waiver for {waiver.control} cannot have `approvers`, because the control does not evaluate "
                "the approvals of changes",
                "Use `subject` instead, or the control `duties.changes_reviewed`.",
            )
        if waiver.authors and not waivers.evaluates_changes(control):
            able = [each.id for each in library.controls.values() if waivers.evaluates_changes(each)]
            raise ConfigurationError(
                f"{place}a waiver for {waiver.control} cannot have `authors`, because the control does not evaluate changes",
                f"Use `subject` instead. Only these controls support `authors`: {', '.join(able)}.",
            )


def check_logins(tasks: Iterable[Task], configuration: Configuration, answers: ResponseStore) -> None:
    """Refuse a configuration that would send credentials to another server than their own, before the first request.

    Raises UsageError with the line of each server that the environment does not name.
    """
    if answers.replay or answers.offline:
        return
    refusals: dict[str, str] = {}
    for task in (task for task in tasks if task.reads_server):
        for use in task.collector.list_credentials(task.options):
            try:
                require_recipient(use.url, use.credentials)
            except UsageError as error:
                location = Path(configuration.locate("sources", task.name, use.key)).name  # a check reads a copy
                refusals[f"{location}: {error}"] = error.hint
    if refusals:
        raise UsageError(" ".join(refusals), " ".join(refusals.values()))


def check_names(configuration: Configuration, library: Library) -> None:
    """Check the controls and parameters in auditor.yaml. Raises ConfigurationError with the line."""
    try:
        check_selection(configuration.resolved, library, configuration.path)
        resolve(library.controls, configuration.resolved.controls.parameters)
    except SettingError as error:
        raise ConfigurationError(f"{configuration.locate(*error.keys)}: {error}", error.hint) from None
    check_company_mapping(configuration, library)


def check_company_mapping(configuration: Configuration, library: Library) -> None:
    """Check that `company_controls` names only existing controls. Raises ConfigurationError with the line."""
    for entry, own in enumerate(configuration.company_controls):
        for number, pattern in enumerate(own.controls):
            try:
                selection.check_pattern(pattern, library.controls, "company_controls")
            except SettingError as error:
                place = configuration.locate("company_controls", entry, "controls", number)
                raise ConfigurationError(f"{place}: {error}", error.hint) from None


def check_controls(configuration: Configuration, library: Library) -> None:
    """Check that the configuration and the baseline name only existing controls. Raises ConfigurationError."""
    check_names(configuration, library)
    known = {*library.controls, *aliases(library.controls)}
    for finding in configuration.known:
        if finding.control not in known:
            raise ConfigurationError(
                f"{configuration.baseline}:{finding.line}: there is no control `{finding.control}`",
                did_you_mean(finding.control, known) or "Remove this entry.",
            )


def existing_findings(configuration: Configuration) -> list[Known]:
    """Return the findings of the baseline with the full IDs of their resources."""
    if not configuration.known:
        return []
    root = configuration.root.absolute()
    place = repository_at(root, root, configuration.scope.organization, named=False)
    return [
        msgspec.structs.replace(finding, subject=meant_subject(finding.subject, place))
        for finding in configuration.known
    ]


def reconfigure(evidence: Evidence, configuration: Configuration, library: Library) -> Evidence:
    """Return the evidence with another configuration.

    Raises ConfigurationError if other evidence would have been collected with it.
    """
    from auditor.collect import baseline_evidence

    check_controls(configuration, library)
    configuration = follow_renames(configuration, evidence.configuration.redirected or {})
    configuration = msgspec.structs.replace(
        configuration, scope=baseline_evidence.with_assumptions(configuration.scope, evidence)
    )
    before = _read_with(evidence.scope, evidence.configuration, library)
    for name, value in _read_with(configuration.scope, configuration.resolved, library).items():
        if before[name] != value:
            raise ConfigurationError(
                f"{configuration.locate(*name.split('.'))}: the evidence was collected with a different `{name}`",
                "Collect the evidence again with this configuration.",
            )
    return msgspec.structs.replace(
        evidence,
        scope=configuration.scope,
        configuration=configuration.resolved,
        known=existing_findings(configuration),
        baseline_version=configuration.baseline_version,
    )


def _read_with(scope: Scope, resolved: Resolved, library: Library) -> dict[str, Any]:
    """Return the settings that decide what is collected, by their names."""
    from auditor.collect import baseline_evidence

    parameters = (RISK_PARAMETER, OLDER_PARAMETER)
    read = {".".join(("controls.parameters", *name)): parameter(name, resolved, library) for name in parameters}
    read |= {"services": (scope.services, scope.named_services), "process": scope.process}
    return baseline_evidence.collection_settings(scope) | read
