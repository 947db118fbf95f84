"""Find the controls that edited rules would disable or relax after the merge."""

import json
from collections.abc import Container, Iterable, Iterator, Mapping
from pathlib import Path

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.extents import accepted_by, exceeds
from auditor.analysis.parameter_direction import is_stricter
from auditor.compare import declarations
from auditor.compare.causes.confirmations import list_new_confirmations
from auditor.compare.causes.controls import changed_parameters, raises_fail_on
from auditor.compare.causes.leavers import CONTROL, find_dropped_leavers
from auditor.compare.check.acceptances import describe_acceptances, list_wider_waivers
from auditor.config import NAMES, Configuration
from auditor.config.paths import configured_paths
from auditor.model.cause import Cause
from auditor.model.comparison import SettingChange
from auditor.model.control import SEVERITIES, Key
from auditor.model.facts.organization import CONFIRMATIONS
from auditor.model.ids import prefixes
from auditor.model.report import Report, Result
from auditor.policy.selection import matches_any
from auditor.policy.status_changes import UNDETERMINED
from auditor.words import and_more

_WAIVERS = "organization/waiver/"


def assign_relaxations(
    old_report: Report,
    reports: Iterable[tuple[list[Path], Report | str]],
    baselines: Container[Path],
    *,
    only_services: bool,
) -> dict[Path, list[str]]:
    """Return how each file relaxes the audit.

    Each entry of `reports` has edited files, and the report with these and all earlier edits. Of its files, the
    baseline or else the first other one counts as the cause. `only_services`: whether only `services` and `process`
    changed. Controls and passed results may then end, because they no longer apply.
    """
    assigned: dict[Path, list[str]] = {}
    causes: dict[str, Path] = {}
    relaxations: list[str] = []
    for paths, report in reports:
        relaxations = _list_relaxations(old_report, report, only_services) if isinstance(report, Report) else []
        accepted = set(_list_added_to_baseline(old_report, report) if isinstance(report, Report) else ())
        for text in relaxations:
            causes.setdefault(
                text, next((path for path in paths if (path in baselines) == (text in accepted)), paths[0])
            )
    for text in relaxations:  # a later edit can undo an earlier one
        assigned.setdefault(causes[text], []).append(text)
    return assigned


def describe_changes(
    edited: Mapping[Path, str],
    owners: Mapping[Path, list[str]],
    relaxations: Mapping[Path, list[str]],
    old_report: Report,
    new_report: Report | str,
    note: str,
) -> list[SettingChange]:
    """Return an entry for each edited file with rules.

    - `edited`: path -> `changed`, `added` or `removed`
    - `old_report`, `new_report`: reports according to the previous and the new rules, or why the latter are invalid
    - `note`: why the previous rules are invalid, "" if they are valid
    """
    entries = []
    errors = declarations.find_new_errors(old_report, new_report) if isinstance(new_report, Report) else {}
    misnamed = [f"{gap.reason} {gap.hint}" for name, gap in errors.items() if name not in old_report.containers]
    accepted = list(describe_acceptances(old_report, new_report)) if isinstance(new_report, Report) else []
    for path, change in edited.items():
        description = (
            f"{change}, but the new version is invalid: {new_report}" if isinstance(new_report, str) else change
        )
        if misnamed and path.name in NAMES:
            description = f"{change}. {misnamed[0]}"
        if note:
            description = f"{change}. The new version already applies, because the previous one is invalid: {note}"
        entries.append(
            SettingChange(
                file=path.as_posix(),
                change=description,
                owners=owners.get(path, []),
                switches_off=relaxations.get(path, []),
                breaks=isinstance(new_report, str),
                accepts=accepted if accepted and path.name in NAMES else UNSET,
                replaces_invalid=True if note else UNSET,
            )
        )
    return entries


def describe_pipelines(
    relaxations: Mapping[Path, list[str]], owners: Mapping[Path, list[str]], old: Path, new: Path
) -> list[SettingChange]:
    """Return an entry for each file that weakens a run of `auditor`. `old`, `new`: the root folders of both sides."""
    return [
        SettingChange(
            file=path.as_posix(),
            change="removed" if not (new / path).exists() else "changed" if (old / path).exists() else "added",
            owners=owners.get(path, []),
            switches_off=texts,
            runs_auditor=True,
        )
        for path, texts in relaxations.items()
    ]


def without_applied_fixes(causes: list[Cause], old: Configuration | None, new: Configuration | None) -> list[Cause]:
    """Return the causes. If the change already corrects the path of a moved source, its fix says so."""
    if old is None or new is None or old.source is None or new.source is None:
        return causes
    before, after = configured_paths(old.document), configured_paths(new.document)
    remaining = {entry.path for entry in after}
    corrected = {entry.line for entry in before if entry.path not in remaining}
    fix = (
        f"The change already corrects `{new.source[1].uri}`. The new path applies after the merge, or at once if "
        "a code owner must review this file and only `sources` changes."
    )
    return [replace(cause, fix=fix) if cause.fix and cause.line in corrected else cause for cause in causes]


def _list_relaxations(old: Report, new: Report, only_services: bool) -> list[str]:
    """Return each change to `process: reviewed` or `production: false`, and then the relaxed marks, controls and results."""
    repositories = declarations.list_repositories(old, new)
    processes = list(declarations.find_changed_processes(old.scope, new.scope, repositories))
    texts = [
        f"the requirement of an approval gate, because {declarations.describe_process(name, now, 'changes')}"
        for name, now in processes
        if now == "reviewed"
    ]
    texts += [
        f"the controls for the branches and changes of {name}, because it has `production: false`"
        for name in declarations.find_new_non_production(old.scope, new.scope, repositories)
    ]
    texts += [
        f"the marks of {key}, because {reason}"
        for key, was, now in declarations.find_changed_services(old.scope, new.scope)
        if (reason := declarations.describe_weaker_service(was, now))
    ]
    texts += [
        f"the migrations of {cell.service}, because they now belong to another service"
        for cell in declarations.find_lost_migrations(old, new)
    ]
    texts += [
        f"a part of the prerequisite `{cell.prerequisite}` for {cell.service}, which has fewer `images` or `namespaces`"
        for cell in declarations.find_unlinked_cells(old, new)
    ]
    changed = {entry.repository for entry in declarations.find_changed_entries(old.scope, new.scope, repositories)}
    results = dict(_hidden_results(old, new, old.containers if only_services else changed))
    others = () if only_services else _disabled_controls(old, new, results)
    return [*texts, *others, *results.values()]


def _hidden_results(old: Report, new: Report, containers: Container[str]) -> Iterator[tuple[Key, str]]:
    """Yield the findings and open questions in these containers that no longer exist, the most severe first."""
    current = {result.key: result for result in new.results if result.container in containers}
    results = [result for result in old.results if result.container in containers and result.status != "pass"]
    results.sort(key=lambda one: (one.status != "fail", -SEVERITIES.index(old.controls[one.control].severity)))
    hidden = declarations.HiddenResults(old, new)
    for was in results:
        if hidden.is_hidden(was, current.get(was.key)):
            what = "the open question" if was.status in UNDETERMINED else "the finding"
            yield was.key, f"{what} of {was.control} for {was.subject}"


def _disabled_controls(old_report: Report, new_report: Report, listed: Container[Key]) -> Iterator[str]:
    """Yield the controls and results that the new rules would no longer evaluate or enforce, except `listed` results."""
    for name, control in old_report.controls.items():
        new_control = new_report.controls.get(name)
        if new_control is not None and new_control.replaced_by and new_control.replaced_by != control.replaced_by:
            yield f"{name}: replaced by your control `{new_control.replaced_by}`"
        elif control.assessed and (new_control is None or not set(control.assessed) <= set(new_control.assessed)):
            yield f"{name}: no longer evaluated"
        elif new_control is not None and control.enforced and not new_control.enforced:
            yield f"{name}: no longer affects the exit code"
        elif new_control is not None:
            for key, before, after in changed_parameters(control, new_control):
                if not is_stricter(name, control.values, key, after):
                    yield f"{name}: `{key}` changes from {json.dumps(before)} to {json.dumps(after)}"
    yield from _list_added_to_baseline(old_report, new_report)
    yield from list_new_confirmations(old_report, new_report)
    yield from list_wider_waivers(old_report, new_report)
    if raises_fail_on(old_report, new_report):
        yield f"`fail_on` changes from {old_report.fail_on} to {new_report.fail_on}"
    if new_report.fail_for and not old_report.fail_for:
        yield "the exit code for existing problems, because `fail_for: regressions` is added"
    evaluated = {name for name, control in new_report.controls.items() if control.assessed}
    if accepted_unknown := sorted(
        control
        for control in evaluated
        if _is_unknown_accepted(control, new_report) and not _is_unknown_accepted(control, old_report)
    ):
        others = and_more(len(accepted_unknown) - 1, commas=False)
        yield f"`allow_unknown` accepts unknown results of {accepted_unknown[0]}{others}"
    dropped = find_dropped_leavers(old_report, new_report) if CONTROL in evaluated else {}
    yield from (f"{CONTROL} {subject}: removed, or has a later last day" for subject in dropped)
    new_results = {result.key: result for result in new_report.results}
    known_controls = {
        result.control for result in old_report.results if result.status not in {"unknown", "not_applicable"}
    }
    if any(
        each.replaced_by != old_report.controls.get(name, each).replaced_by
        for name, each in new_report.controls.items()
    ):
        evaluated -= {name for name, control in new_report.controls.items() if control.reads_table}  # the same cause
    for result in old_report.results:
        is_listed = result.key in listed or result.subject in dropped or result.subject.startswith(CONFIRMATIONS)
        # The ID of a waiver contains its control and resources. `list_wider_waivers` reports an edit of them.
        is_listed |= result.status == "pass" and result.subject.startswith(_WAIVERS) and result.key not in new_results
        if result.control in evaluated and result.status != "not_applicable" and not is_listed:
            keys = ((result.control, result.aspect, prefix) for prefix in prefixes(result.subject))
            candidates = [new_results[key] for key in keys if key in new_results]
            successors = (each for each in candidates if each.subject == result.subject or each.status == "unknown")
            new_result = next(successors, None)
            if reason := _explain_relaxation(result, new_result, old_report, new_report, known_controls):
                yield f"{result.control} {result.subject}: {reason}"


def _list_added_to_baseline(old_report: Report, new_report: Report) -> Iterator[str]:
    baselines = [
        {(finding.control, finding.subject) for finding in side.baseline_entries if finding.state == "known"}
        for side in (old_report, new_report)
    ]
    added = baselines[1] - baselines[0]
    yield from (f"{control} {subject}: in the baseline" for control, subject in sorted(added))
    bounds = {entry.key: accepted_by(entry) for entry in old_report.baseline_entries}
    for entry in new_report.baseline_entries:
        is_listed = (entry.control, entry.subject) in added
        if entry.key in bounds and not is_listed and exceeds(accepted_by(entry), bounds[entry.key]):
            yield f"{entry.control} {entry.subject}: the baseline accepts more"


def _explain_relaxation(
    old: Result, new: Result | None, old_report: Report, new_report: Report, known_controls: Container[str]
) -> str:
    """Return how the new rules relax a result. Empty if they do not.

    `known_controls` have known results. For other controls, accepting unknown results changes nothing.
    """
    if new is None:
        return "no longer evaluated"
    if old.status in {"fail", "unknown", "error"} and new.status not in {"fail", "unknown", "error"}:
        return {"waived": "waived", "pass": "passes"}.get(new.status, "not applicable")
    accepted = _is_unknown_accepted(old.control, new_report) and not _is_unknown_accepted(old.control, old_report)
    if old.status == "unknown" and old.control in known_controls and accepted:
        return "accepted by `allow_unknown`"
    return ""


def _is_unknown_accepted(control: str, report: Report) -> bool:
    return matches_any(control, report.allow_unknown)
