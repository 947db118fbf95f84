"""Generate `index.html`, the page for the assessor. It requires no scripts and no network, and can be printed.

It begins with one screen. All other sections are folded on a screen, and open in print.
"""

from collections import Counter
from collections.abc import Container, Mapping, Sequence
from datetime import date
from typing import Any

from markupsafe import Markup
from msgspec import Struct
from msgspec.structs import replace

from auditor.model.assessment import AspectTest, Assessment, ControlEvidence, Criterion, Item
from auditor.model.control import Aspect
from auditor.model.history import IN_FORCE, State
from auditor.model.layout import Layout
from auditor.reports.common import readiness, services
from auditor.reports.common.readiness import layout as readiness_layout
from auditor.reports.common.register.wording import ORIGIN_MEANINGS
from auditor.reports.common.shared import web_url
from auditor.reports.common.words import ORIGIN_SIGNS, format_time, one_line
from auditor.reports.html import templates
from auditor.reports.html.pages import mark_code
from auditor.runs.assessment import (
    case_text,
    company,
    cover,
    deviation_text,
    findings,
    observation,
    opening,
    rule_text,
    tables,
    wording,
)
from auditor.runs.assessment.access.tables import excerpts
from auditor.runs.assessment.answer import describe_answer
from auditor.runs.assessment.readiness import list_lines
from auditor.runs.assessment.services import describe_number, list_statements
from auditor.words import plural, shorten, shorten_list

MAX_EVENTS = 25
"""Maximum number of events of a control on the page, if there is no sample. The table of the control contains all."""
MAX_CONTAINERS = 30
"""Maximum number of repositories and clusters on the page. The workbook contains all."""
MAX_SERVICES = 200
"""Maximum number of rows in the table of services. The workbook contains all."""
MAX_READINESS = 10
"""Maximum number of services on the first screen. The workbook contains all."""
MAX_QUESTIONS = 100
"""Maximum number of questions, and of confirmations, on the page. The workbook contains all."""
_CSS_CLASSES: dict[State, str] = {
    "fail": "bad",
    "error": "open",
    "unknown": "open",
    "waived": "waived",
    "not asked": "none",
}


class CriterionSummary(Struct, frozen=True):
    """A criterion with its controls, grouped by result."""

    name: str
    text: str
    evaluated: list[str]
    """Controls with results, the most severe first."""
    nothing: list[str]
    """Controls that are not applicable."""
    not_tested: list[str]
    """Controls that were not evaluated."""


class Cause(Struct, frozen=True):
    """A reason for unknown results, with the runs and controls that it affects."""

    why: str
    when: str
    controls: list[str]


def render(assessment: Assessment) -> str:
    """Return the page. The same assessment always gives the same content."""
    sheets = ["page.css", "readiness.css"] if assessment.readiness else ["page.css"]
    style = "".join(templates.read_file(__package__, name, assessment.layout) for name in sheets)
    tests = [test for control in assessment.controls.values() for test in control.tests]
    results = {name: wording.result(control) for name, control in assessment.controls.items()}
    not_tested = _group_by_reason(assessment)
    untested = {name for name, result in results.items() if result == "not tested"}
    footer = templates.css_string(
        f"{one_line(assessment.organization)}: evidence relevant to {assessment.title}, {assessment.first} to {assessment.last}"
    )
    deviations = findings.list_cases(assessment)
    observations, upkeep = findings.list_cases(assessment, "observations"), findings.list_cases(assessment, "upkeep")
    by_criterion: dict[str, list[findings.Finding]] = {name: [] for name in assessment.criteria}
    deviating = [finding for case in deviations for finding in case.findings]
    for finding in deviating:
        for name in findings.list_criteria(assessment, finding):
            by_criterion.setdefault(name, []).append(finding)
    text: str = (
        _environment(assessment.layout)
        .get_template("page.html.j2")
        .render(
            assessment=assessment,
            style=Markup(style.replace('"RUNNING"', footer)),  # noqa: S704 - ours, and a quoted text
            clause="criterion" if wording.is_soc2(assessment) else "clause",
            clauses="criteria" if wording.is_soc2(assessment) else "clauses",
            readiness_lines=list_lines(assessment),
            sections=_order_sections(assessment),
            COLUMNS=_result_columns(assessment),
            notes=list(wording.limits(assessment)),
            summary={
                name: _count_results(assessment, criterion.controls, by_criterion[name])
                for name, criterion in assessment.criteria.items()
            },
            total=_count_results(assessment, assessment.controls, deviating),
            numbers={name: sorted({each.entry.number for each in found}) for name, found in by_criterion.items()},
            criteria=[_summarize_criterion(name, each, results) for name, each in assessment.criteria.items()],
            results=results,
            causes=_causes(assessment),
            deviations=deviations,
            observations=observations,
            upkeep=upkeep,
            leads={case.number: case.lead.entry for case in (*deviations, *observations, *upkeep)},
            late_marks=_mark_late_days(assessment),
            unobserved=observation.unobserved(assessment),
            not_tested=not_tested,
            anchor={
                name: reason for reason, controls in reversed(not_tested) for name, _ in controls if name in untested
            },
            containers=list(assessment.containers),
            live=any(test.aspect == "implementation" and test.asked for test in tests),
            register_sample=any(test.register_sample for test in tests),
            sample=next((test.sample for test in tests if test.sample and not test.register_sample), None),
        )
    )
    return text


def _environment(layout: Layout) -> Any:
    environment = templates.environment(__package__, layout)
    environment.globals.update(
        wording=wording,
        access_excerpts=excerpts,
        deviation_text=deviation_text,
        observation=observation,
        opening=opening,
        rule_text=rule_text,
        services=services,
        describe_number=describe_number,
        list_statements=list_statements,
        readiness=readiness,
        readiness_layout=readiness_layout,
        MAX_READINESS=MAX_READINESS,
        MAX_SERVICES=MAX_SERVICES,
        MAX_QUESTIONS=MAX_QUESTIONS,
        company=company,
        cover=cover,
        case_text=case_text,
        describe_answer=describe_answer,
        findings=findings,
        IN_FORCE=IN_FORCE,
        ORIGIN_MEANINGS=ORIGIN_MEANINGS,
        ORIGIN_SIGNS=ORIGIN_SIGNS,
        CSS_CLASSES=_CSS_CLASSES,
        MAX_CONTAINERS=MAX_CONTAINERS,
        table=tables.csv_path,
        shown=_events_to_show,
    )
    environment.filters.update(
        moment=format_time,
        plural=plural,
        web_url=web_url,
        one_line=one_line,
        shorten=shorten_list,
        names=wording.format_names,
        code=mark_code,
    )
    # only the templates of earlier releases use these
    environment.globals.update(replace=replace)
    environment.filters.update(cut=shorten)
    return environment


def _order_sections(assessment: Assessment) -> list[tuple[str, ControlEvidence]]:
    """Return the controls in the order of the company's list, and then in the order of their findings."""

    def key(entry: tuple[str, ControlEvidence]) -> tuple[int, bool, int]:
        numbers = [finding.number for test in entry[1].tests for finding in test.deviations]
        return findings.company_position(assessment.company_controls, [entry[0]]), not numbers, min(numbers, default=0)

    return sorted(assessment.controls.items(), key=key)


def _result_columns(assessment: Assessment) -> dict[wording.CountedResult, str]:
    """Return the heading for each result in the summary. Observations have a column only if there can be any."""
    has_others = any(
        control.advised or wording.counted_result(control) == "observed" for control in assessment.controls.values()
    )
    return {result: name for result, name in wording.COUNTED_NAMES.items() if has_others or result != "observed"}


def _count_results(
    assessment: Assessment, controls: Container[str], deviations: Sequence[findings.Finding]
) -> dict[wording.CountedResult, int]:
    """Return the number of controls for each result. A control with a deviation has failed, also if a waiver accepts
    it. The register counts as one more control if it has a deviation."""
    failed = {finding.controls[0] for finding in deviations if not finding.is_from_register}
    counts = Counter[wording.CountedResult](
        "deviated" if name in failed else wording.counted_result(control)
        for name, control in assessment.controls.items()
        if name in controls
    )
    counts["deviated"] += any(finding.is_from_register for finding in deviations)
    return {name: counts[name] for name in _result_columns(assessment) if name != "waived"}


def _summarize_criterion(name: str, criterion: Criterion, results: Mapping[str, str]) -> CriterionSummary:
    """Group the controls of a criterion. `results`: control -> its result."""
    by_result: dict[str, list[str]] = {"nothing in scope": [], "not tested": [], "": []}
    for control in criterion.controls:
        by_result.get(results[control], by_result[""]).append(control)
    evaluated = sorted(by_result[""], key=lambda control: wording.RESULTS.index(results[control]))
    return CriterionSummary(name, criterion.text, evaluated, by_result["nothing in scope"], by_result["not tested"])


def _events_to_show(test: AspectTest) -> list[Item]:
    """Return the events to show on the page: those in the sample, else all if there are only a few."""
    events = [item for item in test.items if item.event is not None]
    if test.sample is not None:
        return [item for item in events if item.sampled]
    return events if len(events) <= MAX_EVENTS else []


def _mark_late_days(assessment: Assessment) -> list[tuple[int, bool]]:
    """Return the days of the bar of a control: the number of consecutive days, and whether their runs are late."""
    days = next((control.days for control in assessment.controls.values()), [])
    if not days:
        return []
    marks, position = [], 0
    for late in assessment.late:
        start = (date.fromisoformat(late.first) - date.fromisoformat(days[0].first)).days
        marks += [(start - position, False), (late.count, True)]
        position = start + late.count
    return [*marks, (sum(part.count for part in days) - position, False)]


def _causes(assessment: Assessment) -> list[Cause]:
    """Return each reason once, starting with the one that affects most controls."""
    groups: dict[tuple[str, str], dict[str, None]] = {}
    for name, control in assessment.controls.items():
        for part in (part for test in control.tests for part in test.undetermined):
            for reason in part.why:
                groups.setdefault((reason, wording.format_runs(part.first, part.last)), {})[name] = None
    causes = [Cause(reason, when, list(controls)) for (reason, when), controls in groups.items()]
    return sorted(causes, key=lambda cause: (-len(cause.controls), cause.why, cause.when))


def _group_by_reason(assessment: Assessment) -> list[tuple[str, list[tuple[str, list[Aspect]]]]]:
    """Return the reasons for missing evaluations, each with its controls and aspects. Start with the most frequent
    reason."""
    groups: dict[str, dict[str, list[Aspect]]] = {}
    for name, control in assessment.controls.items():
        for test in control.tests:
            if test.why_not:
                groups.setdefault(wording.explain_not_evaluated(test), {}).setdefault(name, []).append(test.aspect)
    return sorted(
        ((reason, list(controls.items())) for reason, controls in groups.items()),
        key=lambda entry: (-len(entry[1]), entry[0]),
    )
