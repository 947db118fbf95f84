"""Upgrade the waivers, the baseline and the placeholder for images in `auditor.yaml`.

Each entry gets the current IDs, and lists those of today's findings that it accepted before. An entry keeps its bounds if
this audit may not show all of its findings. The baseline also gets the findings that existed in its own commit.
"""

from pathlib import Path
from typing import Any, NamedTuple

from msgspec import UNSET
from msgspec.structs import replace

from auditor import config
from auditor.analysis.extents import has_fields
from auditor.api.baseline_upgrade import CommitComparison, summary, update_origin
from auditor.api.baseline_upgrade.entries import Entries
from auditor.api.baseline_upgrade.history import BaselineHistory
from auditor.api.baselines import edit_baseline
from auditor.api.edits import read_configuration
from auditor.api.evaluation import run_policies
from auditor.api.projects import Project
from auditor.api.runtime import Runtime
from auditor.api.upgrade.unread import UnreadEvidence
from auditor.api.waiver_updates import find_narrower_bounds, group_by_waiver, list_below
from auditor.collect.unread_sources import list_unread_sources
from auditor.config import baseline
from auditor.config.shared_edits import narrow_entries, rename_entry
from auditor.errors import ConfigurationError, UsageError
from auditor.model.configuration import UNEDITED_IMAGES, WaiverSpec
from auditor.model.evidence import Evidence
from auditor.model.facts.organization import CONFIRMATIONS
from auditor.model.report import Report
from auditor.policy.baseline import as_entry, is_worse, record_findings, with_baseline, with_extent
from auditor.policy.former_subjects import with_ids
from auditor.policy.library import aliases
from auditor.policy.upgrade.entries import accept_as_earlier, map_changed_ids, restate_entries
from auditor.policy.upgrade.extents import needs_bounds
from auditor.readers.text import memo
from auditor.readers.text.encoding import decode_text
from auditor.reports.common.words import one_line, sentences
from auditor.version import full_version, is_same_version

type _Bounds = dict[int, dict[str, Any]]
"""Index of a waiver -> its new `items`, `count` and `amount`."""

_READ_MORE = "Run `auditor upgrade` with the token that can read the most. If no token can read more, run `{}`."


class Outcome(NamedTuple):
    """The lines to print."""

    changed: list[str]
    open: list[str]
    """What needs a person, with the next step."""


def upgrade_entries(
    folder: Path | None, runtime: Runtime, *, probe: bool, project: Project, evidence: Evidence
) -> Outcome:
    """Upgrade the baseline and `auditor.yaml`, and write each at most once. Raises AuditorError if the policies cannot
    be evaluated, or if a file cannot be written."""
    upgrade = _Upgrade(project, runtime, evidence, summary.repeat_options(folder, runtime, probe=probe))
    upgrade.write_baseline()
    upgrade.write_configuration()
    return upgrade.outcome


class _Upgrade:
    """An audit with the restated entries. `options`: the arguments for the commands in the outcome."""

    def __init__(self, project: Project, runtime: Runtime, evidence: Evidence, options: str) -> None:
        self._project, self._configuration, self._runtime = project, project.configuration, runtime
        self._options, self._aliases = options, aliases(project.library.controls)
        report = run_policies(evidence, project.library, runtime)
        self._ids, self._evidence = map_changed_ids(evidence, report), restate_entries(evidence, report)
        is_restated = (self._evidence.known, self._evidence.configuration) != (evidence.known, evidence.configuration)
        report = run_policies(self._evidence, project.library, runtime) if is_restated else report
        self._report = accept_as_earlier(report, project.library)
        self._unread = UnreadEvidence(self._report)
        self.outcome = Outcome([], [])

    def write_configuration(self) -> None:
        """Edit the waivers, and remove the placeholder for images."""
        if self._configuration.path is None:
            return
        file = read_configuration(self._configuration)
        data = file.data or b""
        try:
            data = self._edit_waivers(file.path, data)
        except ConfigurationError as error:
            self.outcome.open.append(sentences([str(error), error.hint, "Then run `auditor upgrade` again."]))
        if UNEDITED_IMAGES in self._configuration.scope.places:
            text, encoding = decode_text(data)
            data = config.EMPTY_IMAGES.sub("", text).encode(encoding)
            self.outcome.changed.append(f"Removed the placeholder `images: []` from {file.path}.")
        if data != file.data:
            file.write(data)

    def _edit_waivers(self, path: Path, data: bytes) -> bytes:
        """Return the content of the file with the current IDs and bounds. Raises ConfigurationError."""
        covered = group_by_waiver(self._report)
        bounds = self._select_safe(self._select_visible(find_narrower_bounds(self._report, covered)))
        renamed, narrowed = [], {}
        for index, old in enumerate(self._configuration.resolved.waivers):
            new = with_ids(old, self._ids)
            if index in covered:  # without results, `auditor check` cannot tell that an alias names the same control
                new = replace(new, control=self._find_control(old))
            if new != old and self._report.waivers[index].is_valid:  # an invalid one is a finding with this name
                data = rename_entry(path, data, index, old, new)
                renamed.append(new)
            if index in bounds:
                narrowed[index] = new
        if narrowed:
            data = narrow_entries(path, data, narrowed, bounds)
        self.outcome.changed.extend(list_below(f"Updated the IDs of these waivers in {path}:", renamed))
        heading = f"Narrowed these waivers in {path} to the findings of today:"
        self.outcome.changed.extend(list_below(heading, narrowed.values()))
        return data

    def _select_visible(self, bounds: _Bounds) -> _Bounds:
        """Return the bounds of the waivers whose findings this audit shows completely, and report the others."""
        hidden = {}
        covering = {result.waiver for result in self._report.results}
        for index, waiver in enumerate(self._report.waivers):
            control = self._find_control(waiver)
            has_bounds = waiver.items or waiver.amount is not UNSET
            may_need_bounds = index not in covering and not has_bounds and self._can_grow(control)
            subjects = [*waiver.matched, *(waiver.subjects or [waiver.subject or "*"])]
            if (index in bounds or may_need_bounds) and any(self._unread.may_hide(control, it) for it in subjects):
                hidden[index] = waiver
        heading = f"These waivers were not narrowed, because evidence is missing. {_READ_MORE.format('auditor waive --narrow')}"
        self.outcome.open.extend(list_below(heading, hidden.values()))
        return {index: keys for index, keys in bounds.items() if index not in hidden}

    def _find_control(self, waiver: WaiverSpec) -> str:
        return self._aliases.get(waiver.control, waiver.control)

    def _can_grow(self, control: str) -> bool:
        """Return whether a control has findings that need bounds. Past activity has none."""
        return control in self._report.controls and self._report.controls[control].aspects != ["operation"]

    def _select_safe(self, bounds: _Bounds) -> _Bounds:
        """Return the bounds that accept no further result, and report the others. For example, the items of two resources
        together can cover a third resource that exceeds a `count`."""
        if not bounds:
            return bounds
        narrowed = [
            replace(replace(waiver, items=UNSET, count=UNSET), **bounds[index]) if index in bounds else waiver
            for index, waiver in enumerate(self._evidence.configuration.waivers)
        ]
        evidence = replace(self._evidence, configuration=replace(self._evidence.configuration, waivers=narrowed))
        reports = self._report, run_policies(evidence, self._project.library, self._runtime)
        before, after = ({each.key for each in report.results if each.status == "waived"} for report in reports)
        changed = {(control, subject) for control, _, subject in after - before}
        unsafe = {
            index: waiver
            for index, waiver in enumerate(self._report.waivers)
            if index in bounds and any((self._find_control(waiver), it) in changed for it in waiver.matched)
        }
        heading = (
            "These waivers were not narrowed, because they would then cover other results. Remove them, and run "
            "`auditor waive` for each problem."
        )
        self.outcome.open.extend(list_below(heading, unsafe.values()))
        return {index: keys for index, keys in bounds.items() if index not in unsafe}

    def write_baseline(self) -> None:
        """Add the findings of the baseline's commit, and edit its entries."""
        file, document = self._configuration.baseline, self._configuration.document
        content = baseline.read(file)
        if (origin := content.origin) is None:
            if document is not None and "baseline" in document.keys:
                self.outcome.open.append(f"The baseline {file} does not exist. Restore it, or run `auditor baseline`.")
            return
        existing = {line.key: as_entry(line) for line in self._report.baseline_entries}
        entries: Entries = existing
        if not is_same_version(origin.version, full_version()):
            try:
                entries, origin = self._add_from_commits(content, origin)
            except UsageError as error:
                text = sentences([str(error), error.hint, "Then run `auditor upgrade` again."])
                self.outcome.open.append(f"No finding was added to {file}. {text}")
        narrowed = self._narrow_baseline(entries)
        if edit_baseline(self._project, self._evidence, {**entries, **narrowed}, origin):
            added = [entry for key, entry in entries.items() if entry != existing.get(key)]
            self.outcome.changed.append(f"Upgraded {file} to this version.")
            self.outcome.changed.extend(list_below("Added these findings, which existed in its commit:", added))
            self.outcome.changed.extend(
                list_below("Narrowed these entries to the findings of today:", narrowed.values())
            )

    def _add_from_commits(self, content: baseline.Baseline, origin: baseline.Origin) -> tuple[Entries, baseline.Origin]:
        """Return the entries with the findings of the baseline's commits, and its new origin. Raises UsageError."""
        configuration, runtime, report = self._configuration, self._runtime, self._report
        is_offline = runtime.offline and not runtime.is_replay
        for source in list_unread_sources(configuration, self._evidence):
            if not (is_offline and source.is_server):
                raise UsageError(f"`sources.{source.name}` could not be read: {one_line(source.reason)}", source.hint)
        history = BaselineHistory(configuration, content)
        starts = history.find_starts(())
        with memo.share_caches():
            comparison = CommitComparison(self._project, runtime, history, starts, self._evidence, report)
            found = comparison.find_entries(is_selected=origin.selected)
        # The commit can show that an entry accepts a regression. It stays, so that the exit code does not change.
        kept = {line.key: as_entry(line) for line in report.baseline_entries if line.state != "worse"}
        current = record_findings(report)
        worse = [entry for key, entry in kept.items() if key in current and is_worse(current[key], found[key])]
        heading = "The baseline accepts these findings, but they became worse after its commit. Fix or review them:"
        self.outcome.open.extend(list_below(heading, worse))
        # A confirmation that was not converted also lapses in that commit, but was no finding then.
        entries = {key: entry for key, entry in found.items() if not entry.subject.startswith(CONFIRMATIONS)} | kept
        if any(summary.list_remaining(self._apply(entries), self._options)):
            if not starts:  # without a remaining problem, no one has to look for the commit
                missing = summary.describe_starts(configuration, history, starts, self._options)
                self.outcome.open.append(" ".join(missing))
            command = f"auditor audit{self._options}"
            self.outcome.open.append(f"Some problems are not in the baseline. To see them, run: {command}")
        return entries, update_origin(origin, starts)

    def _apply(self, entries: Entries) -> Report:
        """Return the report with a baseline whose entries still have their earlier meaning."""
        report = with_baseline(replace(self._report, known=[]), entries.values())
        return accept_as_earlier(report, self._project.library)

    def _narrow_baseline(self, entries: Entries) -> Entries:
        """Return the entries that get the bounds of today's findings, and report those with missing evidence."""
        results, current = {result.key: result for result in self._report.results}, record_findings(self._report)
        narrowed, hidden = {}, []
        for line in self._apply(entries).known:
            entry, findings = entries[line.key], results[line.key].findings if line.state == "known" else []
            if has_fields(findings) and needs_bounds(entry, findings):
                if self._unread.may_hide(entry.control, entry.subject):
                    hidden.append(entry)
                else:
                    narrowed[entry.key] = with_extent(entry, current[entry.key])
            elif line.state == "open" and not entry.items and entry.amount is UNSET and entry.aspect != "operation":
                hidden.append(entry)
        heading = f"These baseline entries were not narrowed, because evidence is missing. {_READ_MORE.format('auditor baseline --upgrade')}"
        self.outcome.open.extend(list_below(heading, hidden))
        return narrowed
