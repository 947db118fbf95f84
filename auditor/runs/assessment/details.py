"""Load details that only complete reports and evidence contain: locations, events and waivers.

Loading them is slow, so they are read from as few runs as possible: the last one, and runs that many results have in
common.
"""

from collections import defaultdict
from collections.abc import Iterable, Mapping
from functools import cache, cached_property
from itertools import chain

from msgspec import Struct
from msgspec.structs import replace

from auditor.model.assessment import DEVIATING, Event
from auditor.model.control import Key
from auditor.model.evidence import KINDS, Evidence
from auditor.model.gap import contains_kind
from auditor.model.ids import repository_of_branch
from auditor.model.layout import THIS_BUILD, Layout
from auditor.model.place import At
from auditor.model.register import Register
from auditor.model.report import Report, Result, WaiverLine
from auditor.model.run import Run
from auditor.model.titles import is_outline
from auditor.policy import library
from auditor.policy.frameworks import cited_frameworks, normalize
from auditor.policy.texts import change_text, deployment_text
from auditor.reports.common import same_fix, shared
from auditor.reports.common.words import one_line
from auditor.runs.history.reading import StoredResult
from auditor.runs.history.timeline import Timeline
from auditor.runs.store import Store

FRAMEWORKS = "policy/frameworks.yaml"


class Detail(Struct, frozen=True):
    """Details of a result in one run."""

    container: str
    place: str = ""
    """Location of the finding, else of the resource."""
    page: str = ""
    """URL of the same location."""
    why: list[str] = []
    """Reasons why the result is unknown."""
    listed: bool = True
    """Whether the resource itself is known. If not, the result stands for a part of the population that could not be
    listed."""
    event: Event | None = None
    waiver: WaiverLine | None = None
    requirement: str = ""
    """Title of the control in this run."""
    problem: str = ""
    """For a finding, the ID of its problem."""


class LoadedReport(Struct, dict=True):
    """A run with its report. The evidence is loaded on first use."""

    store: Store
    run: Run
    report: Report

    @cached_property
    def evidence(self) -> Evidence:
        """Evidence of the run. Raises StoreError."""
        return self.store.evidence(self.run)

    @cached_property
    def locations(self) -> dict[str, dict[str, At]]:
        """Fact type -> ID -> location, for the types that were requested."""
        return {}

    @cached_property
    def problems(self) -> dict[Key, str]:
        """Finding, also a waived one -> ID of its problem."""
        failed = [result for result in self.report.results if result.status in DEVIATING]
        problems = {}
        for group in same_fix.group(self.report, failed):
            for result in chain(group.results, *group.resolved.values()):
                problems[result.key] = group.id
        # A defect in both the files and a cluster has the problem of the files, as in the report.
        problems |= {each.key: problems[each.repeats] for each in self.report.results if each.repeats in problems}
        return problems

    def find_location(self, kinds: Iterable[str], subject: str) -> At | None:
        """Return the location of the fact that a result is about."""
        for kind in dict.fromkeys(kind.partition(".")[0] for kind in kinds):
            if kind not in self.locations and kind in KINDS:
                sides = (self.evidence, self.evidence.live)
                self.locations[kind] = {name: fact.at for side in sides for name, fact in getattr(side, kind).items()}
            if at := self.locations.get(kind, {}).get(subject):
                return at
        return None


def load_report(store: Store, run: Run, layout: Layout) -> LoadedReport:
    """Load the report of a run, with the compliance mapping of a layout. Raises StoreError."""
    return LoadedReport(store, run, with_current_mapping(store.report(run), layout))


type RequestedDetails = Iterable[tuple[Key, int, StoredResult]]
"""Results by their current keys, each with the index of a run and the result in that run."""


def load_details(
    requests: RequestedDetails, timeline: Timeline, store: Store, last: LoadedReport, register: Register | None
) -> dict[tuple[Key, int], Detail]:
    """Return the details of each result in each requested run. `last` is the last run. Raises StoreError."""
    by_run: dict[int, list[tuple[Key, StoredResult]]] = defaultdict(list)
    for key, number, answer in requests:
        by_run[number].append((key, answer))
    titles = {row.id: row.title for row in register.rows} if register else {}
    loaded = {}
    for number, requested in sorted(by_run.items()):
        run = timeline.runs[number].run
        run_report = last if run.number == last.run.number else LoadedReport(store, run, store.report(run))
        keys = {(answer.control, answer.aspect, answer.subject): key for key, answer in requested}
        for result in run_report.report.results:
            if result.key in keys:
                loaded[keys[result.key], number] = _detail(run_report, result, titles)
    return loaded


def _detail(run_report: LoadedReport, result: Result, titles: Mapping[str, str | None]) -> Detail:
    report = run_report.report
    reads = report.controls[result.control].reads.get("population", [])
    event = _event(run_report.evidence, result.subject, titles) if result.aspect == "operation" else None
    listed = event is not None or not _is_unlisted(report, result, reads)
    at = result.findings[0].at if result.findings else None
    if at is None and listed:
        at = run_report.find_location(reads, result.subject)
    page = shared.escape_url(result.page) if result.page.startswith(("https://", "http://")) else ""
    return Detail(
        container=result.container,
        place=shared.evidence_location(report, at) if at is not None else "",
        page=page or (shared.page_url(report, at) if at is not None else ""),
        why=_reasons(report, result) if not result.findings else [],
        listed=listed,
        event=event,
        waiver=shared.waiver_of(report, result),
        requirement=report.controls[result.control].title,
        problem=run_report.problems.get(result.key, "") if result.status in DEVIATING else "",
    )


def _reasons(report: Report, result: Result) -> list[str]:
    """Return why a result is unknown. Prefer what could not be read, because assessors do not know fact types."""
    gaps = [report.gaps[reason.gap] for reason in result.reasons if reason.gap is not None]
    reasons = [f"{one_line(gap.path)} could not be read: {one_line(gap.reason)}" for gap in gaps]
    return list(dict.fromkeys(reasons)) or [reason.text for reason in shared.unknown_reasons(report, result)]


def _is_unlisted(report: Report, result: Result, reads: list[str]) -> bool:
    """Return whether the result stands for a part of the population that could not be listed."""
    if result.status == "error":
        return result.subject == result.container
    if result.subject == shared.WHOLE_CONTROL:
        return True
    gaps = (report.gaps[reason.gap] for reason in result.reasons if reason.gap is not None)
    return any(gap.path == result.subject and "." not in gap.kind and contains_kind(reads, gap.kind) for gap in gaps)


def _event(evidence: Evidence, subject: str, titles: Mapping[str, str | None]) -> Event | None:
    """Return the event that the result is about, or None if it is about a state."""
    if (deployment := evidence.deployment.get(subject)) is not None:
        starters = f", started by {' and '.join(deployment.started_by)}" if deployment.started_by else ""
        return Event(
            when=deployment.when,
            what=deployment_text.title(deployment) + starters,
            authors=deployment_text.authors(deployment),
            approvers=deployment_text.approvers(deployment),
        )
    if (record := evidence.deployment_record.get(subject)) is not None:
        what = f"Deployment of commit {record.commit[:7]} to {record.environment}, recorded by {record.creator}"
        return Event(when=record.when, what=what)
    change = evidence.change.get(subject)
    bypass_use = evidence.bypass_use.get(subject)
    if change is None:
        return Event(when=bypass_use.when, merged_by=bypass_use.actor) if bypass_use is not None else None
    name = f"{repository_of_branch(change.branch)}#{change.number}" if change.number else change.entered_with or subject
    if is_outline(change.title):  # only the register has the words, and only for the period
        change = replace(change, title=titles.get(name))
    return Event(
        when=change.when,
        what=change_text.title(change),
        authors=None if change.people is None else change_text.writers(change),
        approvers=change_text.approvers(change),
        merged_by=bypass_use.actor if bypass_use is not None else change_text.pusher(change),
        change=name,
    )


def with_current_mapping(report: Report, layout: Layout = THIS_BUILD) -> Report:
    """Return the report with the current clauses of the built-in controls. Other controls keep their clauses.

    A run contains the mapping of the version that wrote it, which can lack a framework or name clauses that were corrected
    since. The mapping never changes a result, so an export can replace it.

    The result does not depend on `auditor.yaml` or on the user's policy folders, so that `auditor verify` gets it too.
    """
    built_in = list_clauses() if layout.clauses is None else layout.clauses
    controls = {}
    for name, control in report.controls.items():
        is_built_in = name in built_in and control.file.startswith("policies/controls/")
        controls[name] = replace(control, frameworks=normalize(built_in[name] if is_built_in else control.frameworks))
    cited = cited_frameworks((control.frameworks for control in controls.values()), layout.find_file(FRAMEWORKS))
    return replace(report, controls=controls, frameworks=cited)


@cache
def list_clauses() -> dict[str, dict[str, list[str]]]:
    """Return the `frameworks` of each built-in control, also by its former IDs."""
    controls = library.load().controls.values()
    return {name: control.frameworks for control in controls for name in (control.id, *control.aliases)}
