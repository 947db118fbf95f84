"""Create the evidence for an assessor from the runs of a period."""

from collections import defaultdict
from collections.abc import Callable, Container, Iterator, Mapping, Sequence
from functools import partial
from itertools import count, zip_longest

from msgspec import UNSET, Struct
from msgspec.structs import replace

from auditor import __version__
from auditor.model.assessment import (
    AspectTest,
    Assessment,
    ControlEvidence,
    Criterion,
    Deployed,
    Deviation,
    Sample,
    Signature,
)
from auditor.model.configuration import CompanyControl, ManagementResponse
from auditor.model.control import PEOPLE_CONTROL, Aspect, Key, family_order
from auditor.model.framework import Framework
from auditor.model.history import Redefined
from auditor.model.layout import THIS_BUILD, Layout
from auditor.model.record import ORGANIZATION
from auditor.model.register import Register
from auditor.model.renames import resolve_renames
from auditor.model.report import AskedControl
from auditor.model.run import Run
from auditor.policy.frameworks import frameworks
from auditor.policy.selection import matches_any
from auditor.readers.text.times import parse_time
from auditor.reports.common import earlier_statements, view
from auditor.reports.common.shared import control_headline
from auditor.runs import provenance
from auditor.runs.assessment import acceptances, changes, findings, processes, questions, readiness, sampling, services
from auditor.runs.assessment.access.deriving import add_access
from auditor.runs.assessment.causes import StoredCauses
from auditor.runs.assessment.deployments import DeploymentLog
from auditor.runs.assessment.details import FRAMEWORKS, LoadedReport, load_details, load_report
from auditor.runs.assessment.enforcement import Enforcement
from auditor.runs.assessment.period import Period, PeriodCalendar, covered_periods
from auditor.runs.assessment.population import RunResults, summarize_aspect
from auditor.runs.assessment.responses import find_responses
from auditor.runs.assessment.spans import Span, find_skipped_runs, find_spans
from auditor.runs.history import NO_RENAMES, Names, days
from auditor.runs.history.reading import Reader, RunEntry, StoredResult, load_runs
from auditor.runs.history.timeline import Timeline, create_timeline, run_reference
from auditor.runs.store import Store
from auditor.runs.store.origin import find_stray_runs
from auditor.runs.store.renamed_branches import list_default_branches


class Options(Struct, frozen=True, kw_only=True):
    """The requested contents of an assessment. In a bundle, each option comes from `ExportInputs`, so that
    `auditor verify` can derive the files again."""

    framework: str
    """ID of the edition."""
    period: str = ""
    """Requested period, FROM..TO. Either date can be missing."""
    names: Names = NO_RENAMES
    sample: Sample | None = None
    pseudonyms: bool = False
    register: Register | None = None
    """The register of changes in the bundle. Its sample applies to all populations of changes."""
    register_omitted: bool = False
    """Whether the register was left out, because it contains names."""
    responses: Sequence[ManagementResponse] = ()
    company_controls: Sequence[CompanyControl] = ()
    version: str = __version__
    """Version of `auditor` that the page names as its author."""
    signature: Signature | None = "none"
    """How the bundle is signed. None for a bundle of a release that does not record it."""
    layout: Layout = THIS_BUILD

    def load_framework(self) -> Framework:
        """Return the edition as the layout has it."""
        return frameworks(self.layout.find_file(FRAMEWORKS))[self.framework]


def assess(store: Store, runs: Sequence[Run], options: Options) -> Assessment:
    """Return the evidence from the runs of the period. Raises StoreError."""
    all_runs = store.runs()
    strays = _find_strays(store, options.layout)
    unofficial = [run.number for run in runs if run.number in strays]
    runs, all_runs = ([run for run in some if run.number not in strays] for some in (runs, all_runs))
    assessment = replace(_assess_runs(store, runs, options), unofficial=unofficial)
    names = sorted({state.service for state in assessment.services})
    statements = processes.describe(all_runs, runs, names, resolve_renames(options.names.renamed))
    assessment = replace(assessment, processes=statements)
    if options.register is not None:
        assessment = changes.add_register(assessment, options.register, options.responses)
    return assessment if "ranked_numbers" in options.layout.lacks else findings.renumber(assessment)


def _find_strays(store: Store, layout: Layout) -> set[int]:
    """Return the numbers of the runs that do not count, because they can show files that were never merged."""
    if "official_runs" in layout.lacks:
        return set()
    runs = store.runs()
    strays = find_stray_runs(runs)
    if "renamed_branches" in layout.lacks:
        return strays
    return find_stray_runs(runs, list_default_branches(store, (run for run in runs if run.number in strays)))


def _assess_runs(store: Store, runs: Sequence[Run], options: Options) -> Assessment:
    entries, renamed = load_runs(store, runs), resolve_renames(options.names.renamed)
    summary = add_access(_summarize_runs(store, entries, options), store, entries, renamed)
    if len(summary.bare) == len(entries):
        return summary  # there are no runs, or only their records are left
    reader = Reader(store, renamed, options.names.controls())
    timeline = create_timeline(reader, entries)
    last = load_report(store, timeline.runs[-1].run, options.layout)
    controls = _load_controls(store, timeline, reader, last, options.layout)
    mapped = [pattern for own in options.company_controls for pattern in own.controls]
    relevant = {
        name: control
        for name, control in controls.items()
        if options.framework in control.frameworks or matches_any(name, mapped)
    }
    results = _group_results(timeline, relevant)
    details = load_details(_details_to_load(results), timeline, store, last, options.register)
    causes = StoredCauses(timeline, reader.aliases, controls)
    run_results = RunResults(timeline, reader, details, causes, find_skipped_runs(timeline))
    log = DeploymentLog(store, [entry.run for entry in timeline.runs], reader.names, options.register)
    enforcement = Enforcement(store, entries, reader.aliases, mapped)
    builder = _EvidenceBuilder(
        options, entries, run_results, results, partial(log.find, containers=last.report.containers), enforcement
    )
    order = sorted(
        relevant.items(),
        key=lambda entry: (
            findings.company_position(options.company_controls, [entry[0]]),
            family_order(entry[1].family),
            entry[0],
        ),
    )
    evidence = {name: builder.control_evidence(name, control) for name, control in order}
    states = services.find_states(timeline, reader)
    if "questions" in options.layout.lacks:
        states = [replace(state, assumptions=[]) for state in states]
    if PEOPLE_CONTROL in evidence:
        evidence[PEOPLE_CONTROL] = services.add_limits(evidence[PEOPLE_CONTROL], states)
    return replace(
        summary,
        answer=services.state_answer(last.report, options.layout),
        services=states,
        waiver_days=acceptances.find_waiver_days(store, entries),
        readiness=readiness.find_readiness(
            last.report, run_reference(timeline.runs[-1]), reader.current_names(timeline.runs[-1])
        ),
        confirmations=questions.find_confirmations(store, timeline.runs),
        redefined=[change for change in timeline.redefined if not _concerns_only(change, timeline.controls)],
        criteria=_criteria(options.load_framework(), evidence, relevant),
        controls=evidence,
        rule_changes=list(causes.rule_changes(relevant)),
        thresholds=list(enforcement.thresholds()),
        earlier_runs=enforcement.earlier_runs,
        others=sorted(controls.keys() - relevant.keys()),
        containers={name: kind for name, kind in last.report.containers.items() if name != ORGANIZATION},
        repositories=last.report.scope.production.repositories,
        production=view.production(last.report),
        questions=questions.list_unsettled(last.report),
        assumed=earlier_statements.list_assumed(last.report) if "questions" in options.layout.lacks else [],
        other_namespaces=view.other_namespaces(last.report),
        unsupported=view.describe_unsupported(last.report),
    )


def _summarize_runs(store: Store, entries: Sequence[RunEntry], options: Options) -> Assessment:
    """Return an assessment without controls, from the records of the runs."""
    framework = options.load_framework()
    runs = [entry.run for entry in entries]
    period = _find_period(options, entries)
    calendar = _create_calendar(options, entries) if entries else None
    all_days = sorted(run.as_of[:10] for run in store.runs())
    origins = {origin.number: origin for origin in provenance.describe_all(store, runs)}
    doubtful = {number for number, origin in origins.items() if origin.warning}
    return Assessment(
        organization=store.organization,
        tool=f"auditor {options.version}",
        framework=options.framework,
        title=framework.title,
        edition=framework.edition,
        url=framework.url,
        asked=options.period,
        first=period.first,
        last=period.last,
        kept=(all_days[0], all_days[-1]) if all_days else None,
        runs=[run_reference(entry) for entry in entries],
        origins=origins,
        late=calendar.days_of(doubtful) if calendar and doubtful else [],
        bare=[entry.run.number for entry in entries if entry.pieces is None],
        covered=covered_periods(runs),
        unobserved=calendar.days_without_run() if calendar else [],
        irregular=days.run_problems(entries, parse_time(runs[-1].as_of)) if entries else [],
        renamed={**options.names.renamed, **options.names.controls()},
        pseudonyms=options.pseudonyms,
        signature=options.signature,
        layout=options.layout,
        company_controls=list(options.company_controls),
        register_omitted=options.register_omitted,
        criteria={name: Criterion(text=clause.text) for name, clause in framework.clauses.items()},
    )


def _find_period(options: Options, entries: Sequence[RunEntry]) -> Period:
    """Return the period that the bundle states."""
    dates = (options.register.start, options.register.end) if options.register else ()
    return Period.parse(options.period).with_runs([entry.run for entry in entries], dates)


def _create_calendar(options: Options, entries: Sequence[RunEntry]) -> PeriodCalendar:
    if "register_days" in options.layout.lacks:
        return PeriodCalendar(entries, Period.parse(options.period))
    return PeriodCalendar(entries, _find_period(options, entries))


def _concerns_only(change: Redefined, controls: Container[str]) -> bool:
    """Return whether the change affects only one of these controls."""
    return change.what in {"parameter", "policy", "asked", "enforced"} and change.name.partition(":")[0] in controls


class _EvidenceBuilder:
    """Creates the evidence of each control, and gives each finding a provisional number."""

    def __init__(
        self,
        options: Options,
        runs: list[RunEntry],
        run_results: RunResults,
        results: Mapping[tuple[str, Aspect], Mapping[Key, list[Span]]],
        find_deployments: Callable[[Deviation], list[Deployed]],
        enforcement: Enforcement,
    ) -> None:
        self.find_deployments, self.enforcement = find_deployments, enforcement
        requested = Period.parse(options.period)
        self.options, self.runs, self.run_results, self.results = options, runs, run_results, results
        self.calendar = _create_calendar(options, runs)
        self.period = requested.with_runs([entry.run for entry in runs])
        self.number = count(1)
        self.responses = [
            replace(response, control=run_results.reader.aliases.get(response.control, response.control))
            for response in options.responses
            if self.period.contains(response.deviation)
        ]
        self.sampled_changes = {row.id for row in options.register.rows if row.sampled} if options.register else set()

    def control_evidence(self, name: str, control: AskedControl) -> ControlEvidence:
        """Return the evidence of a control."""
        timeline = self.run_results.timeline
        states = days.states_by_run(timeline.states.get(name, []), self.runs)
        runs = [entry.run for entry in self.runs]
        covered = covered_periods(runs, control.max_days) if control.max_days else []
        return ControlEvidence(
            covered=covered if covered and covered != covered_periods(runs) else [],
            title=control.title,
            risk=control_headline(control, "fail"),
            description=control.summary or control.description,
            severity=control.severity,
            enforced=control.enforced,
            advised=list(self.enforcement.advised_periods(name)),
            clauses=control.frameworks.get(self.options.framework, []),
            population=control.population.how,
            values=control.values,
            file=control.file,
            days=self.calendar.days(states),
            runs=sum(state not in {"not asked", "no longer kept"} for state in states),
            tests=[self.evaluate_aspect(name, control, aspect) for aspect in control.aspects],
            redefined=[change for change in timeline.redefined if _concerns_only(change, {name})],
        )

    def evaluate_aspect(self, name: str, control: AskedControl, aspect: Aspect) -> AspectTest:
        """Return the results of one aspect, with numbered findings and the selected sample."""
        result = summarize_aspect(aspect, self.results.get((name, aspect), {}), self.run_results, self.period.contains)
        if aspect not in control.assessed:
            result = replace(
                result,
                why_not=control.reason.get(aspect, "requires another source"),
                missing=control.missing_for(aspect) if aspect in control.reason else ["another source"],
                is_excluded=bool(control.excluded_by) and not control.replaced_by,
            )
        responses = find_responses(name, result.deviations, result.items, self.responses)
        deviations = [
            replace(
                deviation,
                number=next(self.number),
                standing=self.enforcement.classify(name, control, deviation),
                deployed=self.find_deployments(deviation),
                responses=matching,
            )
            for deviation, matching in zip(result.deviations, responses, strict=True)
        ]
        numbers: dict[str, list[int]] = defaultdict(list)
        for deviation in deviations:
            for where in deviation.subjects:
                numbers[where.subject].append(deviation.number)
        items = [replace(item, deviations=numbers.get(item.subject, [])) for item in result.items]
        result = replace(result, deviations=deviations, items=items)
        sample = self.options.sample
        if sample is None:
            return result
        has_changes = any(item.event is not None and item.event.change for item in items)
        if self.sampled_changes and has_changes and not _evaluates_bypasses(control):
            return sampling.mark_register_sample(result, sample, self.sampled_changes)
        return sampling.draw_sample(result, name, sample)


def _evaluates_bypasses(control: AskedControl) -> bool:
    """Return whether the events of a control are uses of a bypass. They have the same IDs as their changes."""
    return any(field.startswith("bypass_use.") for fields in control.reads.values() for field in fields)


def _load_controls(
    store: Store, timeline: Timeline, reader: Reader, last: LoadedReport, layout: Layout
) -> dict[str, AskedControl]:
    """Return the controls with the settings of the last run that contains them."""
    controls = {reader.aliases.get(name, name): control for name, control in last.report.controls.items()}
    removed: dict[int, list[str]] = defaultdict(list)
    for name in timeline.controls.keys() - controls.keys():
        runs = [
            (after[0] if after is not None else len(timeline.runs)) - 1
            for (_, state), after in zip_longest(timeline.states[name], timeline.states[name][1:])
            if state != "not asked"
        ]
        if runs:
            removed[runs[-1]].append(name)
    for number, names in removed.items():
        report = load_report(store, timeline.runs[number].run, layout).report
        old_controls = {reader.aliases.get(name, name): control for name, control in report.controls.items()}
        for name in names:
            reason = f"no run after {timeline.reference(number).as_of[:10]} evaluated it"
            controls[name] = replace(
                old_controls[name],
                assessed=[],
                reason=dict.fromkeys(old_controls[name].aspects, reason),
                missing=UNSET,
                excluded_by=UNSET,
            )
    return controls


def _group_results(
    timeline: Timeline, controls: Mapping[str, object]
) -> dict[tuple[str, Aspect], dict[Key, list[Span]]]:
    """Return the results by control and aspect, each as spans of runs with the same result."""
    groups: dict[tuple[str, Aspect], dict[Key, list[Span]]] = defaultdict(dict)
    for key, results in timeline.results.items():
        if key[0] in controls:
            groups[key[:2]][key] = find_spans(results, len(timeline.runs))
    return groups


def _details_to_load(
    results: Mapping[tuple[str, Aspect], Mapping[Key, list[Span]]],
) -> Iterator[tuple[Key, int, StoredResult]]:
    """Yield each result with a run from each of its spans."""
    for group in results.values():
        for key, spans in group.items():
            for span in spans:
                if span.answers:
                    yield key, span.detail_run, span.answers[-1]


def _criteria(
    framework: Framework, evidence: Mapping[str, ControlEvidence], controls: Mapping[str, AskedControl]
) -> dict[str, Criterion]:
    """Return each clause with its controls."""
    return {
        name: Criterion(
            text=clause.text,
            controls={
                control: clause.families.get(controls[control].family, "evidence_for")
                for control, control_evidence in evidence.items()
                if name in control_evidence.clauses
            },
        )
        for name, clause in framework.clauses.items()
    }
