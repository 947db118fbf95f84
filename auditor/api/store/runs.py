"""Compare a run with the previous one, and save it in the run store."""

from collections import Counter
from collections.abc import Callable, Mapping
from pathlib import Path

import msgspec
from msgspec import Struct

from auditor import evidence as documents
from auditor import package_data
from auditor.api.evaluation import run_policies
from auditor.api.runtime import Runtime
from auditor.api.store import lookup, writers
from auditor.config import Configuration
from auditor.errors import BundleError, EvidenceError, StoreError, UsageError
from auditor.model.comparison import Comparison
from auditor.model.configuration import StoreSettings
from auditor.model.evidence import Evidence
from auditor.model.report import Report
from auditor.model.run import Provenance, Run
from auditor.policy.library import Library, aliases
from auditor.readers.http.response_store import ResponseStore
from auditor.readers.text.durations import parse_duration
from auditor.readers.text.times import now, seconds_between
from auditor.reports import json
from auditor.runs.provenance import MAX_DELAY, describe_delay, find_timing
from auditor.runs.store import NewRun, Store
from auditor.runs.store import configuration as configured
from auditor.runs.store.objects import BUCKETS
from auditor.runs.store.origin import Audited, Objection, decide_official
from auditor.runs.store.previous_run import find_previous_run
from auditor.runs.store.pruning import prune
lazy from auditor.api.checks import check_since
lazy from auditor.api.store.starting_point import CompareWith, add_regressions
lazy from auditor.compare import Changes, Sides, compare
lazy from auditor.compare.regressions import without_start
lazy from auditor.compare.removed_results import LOSSES, count_losses
lazy from auditor.reports.common.regressions import describe_starting_point
lazy from auditor.runs.bundle.timestamp import stamp_run
lazy from auditor.runs.history import Names, past, register
lazy from auditor.runs.outbox import Outbox
lazy from auditor.runs.register import has_register, register_settings


class Runs(Struct, frozen=True):
    """The run store of this run."""

    store: Store
    settings: StoreSettings
    last: Run | None
    """Previous run. None for the first run."""
    runtime: Runtime
    writer: writers.StoreWriter
    provenance: Provenance
    """Who or what runs this audit."""
    objection: Objection | None
    """Why this run only reads the store. None if it may change it."""
    configuration: Mapping[str, str] = {}
    """Path -> text of auditor.yaml and the files that it refers to."""
    root: Path | None = None
    """Folder of auditor.yaml."""
    starts: bool = False
    """Whether a person has asked for a starting point."""

    def with_audited_files(self, evidence: Evidence) -> Runs:
        """Return the store for a run that has read these files. An uncommitted one can end its permission to write."""
        provenance, objection = self.writer.decide(evidence)
        return msgspec.structs.replace(self, provenance=provenance, objection=objection)

    def with_previous_schedule(self, configuration: Configuration) -> Configuration:
        """Return the configuration with the previous run, if auditor.yaml contains a schedule."""
        interval = parse_duration(self.settings.every)
        if not interval:
            return configuration
        last, as_of = self.last, self.runtime.time()
        if last is not None and _is_backdated(last, interval) and not _is_late(as_of, now(), interval):
            # A run that was added afterwards does not replace the scheduled one.
            timely = (run for run in reversed(self.store.runs()) if not _is_backdated(run, interval))
            last = next(timely, None)
            as_of = last.as_of if last is not None else as_of
        return msgspec.structs.replace(configuration, before=find_previous_run(self.store, last, interval, as_of))

    def with_earlier_runs(
        self, report: Report, evidence: Evidence, library: Library
    ) -> tuple[Report, Comparison | None]:
        """Return the report with the differences from the previous run, and the daily status of each control. If
        earlier runs cannot be read, report a warning and return the report without them.

        The second value is the comparison to show. With `fail_for: regressions`, it skips the runs that were not
        official, as the exit code does.
        """
        compared: dict[int, tuple[Sides, Comparison]] = {}

        def compare_with(run: Run) -> tuple[Sides, Comparison]:
            if run.number not in compared:
                compared[run.number] = self._compare_with(run, report, evidence, library)
            return compared[run.number]

        followed = None
        if report.fail_for:
            report, followed = self._with_regressions(report, evidence, library, compare_with)
        if self.last is None:
            return report, None
        names = Names(self.settings.renamed, lambda: aliases(library.controls))
        try:
            _, comparison = compare_with(self.last)
            report = msgspec.structs.replace(report, comparison=comparison)
            days = past(self.store, self.store.runs(), report, parse_duration(self.settings.every), names)
            _, shown = compare_with(followed or self.last)
        except (EvidenceError, StoreError) as error:
            self.runtime.warn(f"The report does not include earlier runs: {error}", error.hint)
            return report, report.comparison
        return msgspec.structs.replace(report, history=days), shown

    def _with_regressions(
        self, report: Report, evidence: Evidence, library: Library, compare_with: CompareWith
    ) -> tuple[Report, Run | None]:
        """Return the report in which only regressions count, and the latest run that it follows. If the earlier runs
        cannot be read, each problem counts."""

        def evaluate_again(run: Run) -> Report:
            earlier = self.store.evidence(run)
            # The earlier waivers and confirmations stay, because a finding whose waiver ends is a regression.
            settings = msgspec.structs.replace(earlier.configuration, controls=evidence.configuration.controls)
            earlier = msgspec.structs.replace(earlier, scope=evidence.scope, configuration=settings)
            return run_policies(earlier, library, self.runtime)

        try:
            report, followed = add_regressions(
                report,
                self.store,
                self.provenance,
                compare_with,
                evaluate_again,
                is_saved=self.objection is None,
                is_requested=self.starts,
            )
        except (EvidenceError, StoreError) as error:
            self.runtime.warn(f"The starting point cannot be read, so each problem fails this run: {error}", error.hint)
            return without_start(report), None
        if report.regressions is not None and report.regressions.replaces:
            self.runtime.warn(f"{describe_starting_point(report)}.", "Review the problems of this run.")
        return report, followed

    def with_register(self, report: Report, configuration: Configuration) -> Report:
        """Return the report with the months of the register of changes, if the store has one. If it cannot be read,
        report a warning and return the report without it."""
        try:
            return register.add_to_report(report, self.store, register_settings(configuration))
        except StoreError as error:
            self.runtime.warn(f"The report does not include the register of changes: {error}", error.hint)
            return report

    def _compare_with(
        self, previous: Run, report: Report, evidence: Evidence, library: Library
    ) -> tuple[Sides, Comparison]:
        """Return the comparison with an earlier run, and its sides."""
        old_evidence, old = self.store.evidence(previous), self.store.report(previous, report)
        renamed = {**self.settings.renamed, **(evidence.configuration.redirected or {})}
        changes, policies = Changes(old_evidence, evidence, renamed), (self.store.policies(previous), library.modules)
        name = f"run {previous.number}"
        sides = Sides(old, report, name, renamed, changes, policies=policies, root=self.root, current=True)
        sides = msgspec.structs.replace(
            sides,
            builds=(previous.build, package_data.build_hash()),
            check_commits=lambda servers: self._check_commits(old, servers, report.as_of),
        )
        return sides, msgspec.structs.replace(compare(sides), whole=True, decides=False)

    def _check_commits(self, old: Report, servers: Evidence, as_of: str) -> Report | None:
        if self.root is None or old.checkout is None:
            return None
        return check_since(self.root, old.checkout.revision, servers, as_of, self.runtime)

    def save(
        self,
        report: Report,
        evidence: Evidence,
        library: Library,
        answers: ResponseStore | None = None,
        before_record: Callable[[Run], None] = lambda _: None,
    ) -> Run:
        """Save this run and prune old ones. The comparison with the previous run is not saved, because it can be
        calculated from the runs. `before_record`: see `Store.add`."""
        differences = report.comparison.differences if report.comparison is not None else []
        changes = Counter("changed by the version" if one.upgrade == "only" else one.change for one in differences)
        alone = msgspec.structs.replace(report, comparison=None, history=None)
        run = self.store.add(
            NewRun(
                evidence=evidence,
                report=alone,
                evidence_sha256=documents.file_sha256(evidence, report.evidence_sha256),
                report_sha256=json.sha256(alone),
                policies=library.modules,
                configuration=self.configuration,
                causes=report.comparison.causes if report.comparison is not None else (),
                provenance=self.provenance,
                answers=answers,
                every=parse_duration(self.settings.every),
                lost=self._count_lost_results(report),
                changes=dict(sorted(changes.items())),
            ),
            before_record,
        )
        self._add_timestamp(run)
        try:
            gone = prune(self.store, parse_duration(self.settings.keep))
            if gone:
                Outbox(self.store).prune(max(old.number for old in self.store.runs() if old.month <= gone[-1].month))
        except StoreError as error:
            self.runtime.warn(f"This run was saved, but older runs were not pruned: {error}", error.hint)
        else:
            if gone:
                self.runtime.note(f"Deleted the evidence and reports of runs up to {gone[-1].month}.")
        return run

    def _add_timestamp(self, run: Run) -> None:
        """Add a timestamp to a run if an authority is configured. A failure does not affect the run."""
        if self.settings.timestamp_url and self.runtime.offline:
            self.runtime.note(f"Run {run.number} has no timestamp, because of --offline.")
        elif self.settings.timestamp_url:
            try:
                stamp_run(self.store, run, self.settings.timestamp_url)
            except (BundleError, StoreError) as error:
                self.runtime.warn(f"Run {run.number} was saved without a timestamp: {error}", error.hint)

    def _count_lost_results(self, report: Report) -> int:
        """Return the number of results of the previous run that are unknown or missing in this run."""
        differences = report.comparison.differences if report.comparison is not None else []
        differences = [difference for difference in differences if difference.upgrade != "only"]
        if self.last is None or not any(difference.change in LOSSES for difference in differences):
            return 0
        return count_losses(differences, self.store.report(self.last, report), report, self.settings.renamed)


def _is_backdated(run: Run, interval: int) -> bool:
    return _is_late(run.as_of, run.written_at, interval)


def _is_late(as_of: str, written_at: str, interval: int) -> bool:
    """Return whether a run is written too long after its date to be the scheduled run of that date."""
    try:
        return seconds_between(as_of, written_at) > min(MAX_DELAY, interval)
    except ValueError:
        return False  # `find_previous_run` reports it


def describe_saved(run: Run, store: Store) -> str:
    """Return the note for a saved run, with a warning if it was not written at its date."""
    note = f"Saved as run {run.number} in {store.objects.name}."
    if (timing := find_timing(run)) in {"late", "early"}:
        note += f" It was written {describe_delay(run.as_of, run.written_at)}, so it is marked as {timing}."
        note += " To evaluate another date without saving a run, add --no-store."
    return note


def open_for_run(
    configuration: Configuration, runtime: Runtime, place: str, *, save: bool, starts: bool = False
) -> Runs | None:
    """Open the run store of this run. Returns None if the run does not use it. Raises StoreError and UsageError."""
    if place and not save:
        raise UsageError("--store and --no-store cannot be combined.", "Remove one of the options.")
    settings = lookup.configured_store(configuration, place)
    if not save or settings is None:
        return None
    if configuration.resolved.only:
        runtime.note("This run is not saved, because it evaluates only some controls (--control).")
        return None
    writers.refuse_public_workflow()
    if runtime.offline and settings.place.startswith(BUCKETS):
        _, objection = decide_official(Audited(configuration.root))
        if objection is None or objection.is_fault:  # or else a job stops saving, and no one notices
            raise StoreError(
                f"This run cannot be saved in {settings.place}, because of --offline.",
                "Remove --offline, or add --no-store.",
            )
        runtime.note(f"This run is not saved in {settings.place}, because of --offline.")
        return None
    try:
        store = Store(settings.place)
        writer, latest = writers.StoreWriter(store, configuration, runtime), store.latest_run()
        provenance, objection = writer.decide()
        if objection is None:
            if provenance.official and latest is None:
                _take_over(store, configuration.scope.organization, runtime)
            store.claim(configuration.scope.organization)
        elif latest is not None:
            store.check_owner(configuration.scope.organization)
    except StoreError as error:
        without_it = "" if place else "To run the audit without the run store, add --no-store"
        hints = [hint.removesuffix(".") + "." for hint in (error.hint, without_it) if hint]
        raise StoreError(str(error), " ".join(hints)) from None
    if latest is not None and (wrong := lookup.clock_problem(latest, now())):
        runtime.warn(f"{store.objects.name}: {wrong}")
    files = configured.configuration_files(configuration)
    return Runs(store, settings, latest, runtime, writer, provenance, objection, files, configuration.root, starts)


def _take_over(store: Store, organization: str, runtime: Runtime) -> None:
    """Give a store without runs to the organization of its first official run. Raises StoreError.

    `auditor changes` can create a store from any auditor.yaml, whose `organization` must not lock out the job.
    """
    if store.organization.lower() != organization.lower() and has_register(store):
        runtime.warn(
            f"`auditor changes` created {store.objects.name} for {store.organization}. It now belongs to {organization}.",
            "Run `auditor changes`, and check that the register lists only your repositories.",
        )
        store.rename(organization)
