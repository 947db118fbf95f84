"""Add what the register of changes found to an assessment, so that one list contains all deviations."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence

from msgspec.structs import replace

from auditor.model.assessment import Assessment, ChangeDeviation, ChangeTotals, CoveredPeriod, DeviatingChange
from auditor.model.configuration import ManagementResponse
from auditor.model.register import Register, Row, TestName, TestResult
from auditor.reports.common.register import marks, services, summary, values, wording
from auditor.reports.common.shared import web_url
from auditor.reports.common.words import sentences
from auditor.runs.assessment.responses import find_change_responses
from auditor.words import plural, shorten_list

_SAME_REQUIREMENT: Mapping[TestName, tuple[str, ...]] = {
    "approved": ("duties.changes_reviewed", "duties.no_direct_pushes"),
    "approved_as_merged": ("duties.changes_reviewed",),
    "deployed_with_approval": (
        "duties.deployments_approved",
        "duties.author_exclusion_in_force",
        "duties.no_gate_bypass",
    ),
}
"""Test of the register -> controls that report the same deviation."""
_SAME_PURPOSE: Mapping[TestName, tuple[str, ...]] = {
    "approved": ("duties.changes_reviewed",),
    "approved_as_merged": ("duties.changes_reviewed",),
    "tested": ("branches.required_checks",),
    "under_rule": ("branches.pull_request_required",),
    "deployed_with_approval": ("duties.deployments_approved", "duties.no_gate_bypass"),
}
"""Test of the register -> controls with which its deviations are listed, also under the company's controls."""


def add_register(assessment: Assessment, register: Register, responses: Sequence[ManagementResponse]) -> Assessment:
    """Return the assessment with the statements, limits and deviations of the register."""
    count = sum(len(test.deviations) for control in assessment.controls.values() for test in control.tests)
    sample = [("Sample", summary.describe_sample(register))] if register.sample is not None else []
    found = [*_failed_tests(register, _reported_events(assessment)), *_contradictions(register)]
    if "register_deviations" in assessment.layout.lacks:
        found = []
    return replace(
        assessment,
        register=[fact for fact in (*summary.facts(register)[1:], *sample) if assessment.layout.has_label(fact[0])],
        processes=[*assessment.processes, *_describe_processes(register, assessment)],
        change_totals=_count_changes(register, assessment.covered),
        register_limits=list(_limits(register)),
        change_deviations=[
            replace(entry, number=number, responses=list(find_change_responses(entry, responses)))
            for number, entry in enumerate(found, count + 1)
        ],
        later_reviews={mark.row: marks.describe(mark) for mark in register.marked or ()},
    )


def _count_changes(register: Register, covered: Sequence[CoveredPeriod]) -> ChangeTotals:
    counts = Counter(row.status for row in register.rows)
    deployments = Counter(map(values.classify_deployment, register.rows))
    return ChangeTotals(
        deployed=deployments["deployed"],
        not_deployed=deployments["not deployed"],
        other_commits=sum(bool(row.is_deployment) for row in register.rows),
        passed=counts["pass"],
        deviating=counts["fail"] + counts["waived"],
        unknown=counts["unknown"],
        tested={name: sum(_is_tested(wording.result_of(row, name)) for row in register.rows) for name in wording.TESTS},
        standard=sum(wording.result_of(row, "requested").cause == "standard" for row in register.rows),
        outside_runs=sum(not any(time.start <= row.merged_at <= time.end for time in covered) for row in register.rows),
        imported=summary.count_imported(register),
        is_whole=_is_whole(register),
        has_all_evidence=not any(source.missing for source in register.sources),
    )


def _is_tested(result: TestResult) -> bool:
    return result.status not in {"not_applicable", "pending"} and result.cause != "standard"


def _is_whole(register: Register) -> bool:
    branches = register.completeness
    return bool(branches) and not register.notices and not any(branch.not_read for branch in branches)


def _describe_processes(register: Register, assessment: Assessment) -> Iterator[str]:
    """Yield the processes of the register that no run states, and how it tests the changes from before them."""
    unstated = [
        service
        for service in register.services or ()
        if not assessment.processes or not service.since or service.since > assessment.runs[-1].as_of[:10]
    ]
    if text := sentences([*services.describe_processes(unstated), *services.describe_switches(register)]):
        yield f"In the register: {text}"


def _reported_events(assessment: Assessment) -> set[tuple[str, str, bool]]:
    """Return the control and the event of each deviation, and whether it is waived. An event is the ID of a change, or
    the repository and the time of a deployment."""
    return {
        (name, event.change or f"{where.container} {event.when}", not deviation.unwaived)
        for name, control in assessment.controls.items()
        for test in control.tests
        for deviation in test.deviations
        if (event := deviation.event) is not None and deviation.standing == "deviation"
        for where in deviation.subjects
    }


def _failed_tests(register: Register, reported: set[tuple[str, str, bool]]) -> list[ChangeDeviation]:
    """Return the failed tests that no control reports. The changes of one deployment share its deviation."""
    found: dict[tuple[str, ...], ChangeDeviation] = {}
    for row in register.rows:
        for name, test, result in wording.list_results(row):
            if result.status not in wording.DEVIATIONS:
                continue
            event, key = row.id, (name, row.id, "")
            if name == "deployed_with_approval":  # with several deployments, the row does not show which one failed
                event = f"{row.repository} {row.deployments[0].when}" if len(row.deployments) == 1 else ""
                event = f"{row.repository} {row.merged_at}" if row.is_deployment else event
                key = (name, row.repository, wording.explain_result(result))
            if any((control, event, bool(result.waiver)) in reported for control in _SAME_REQUIREMENT.get(name, ())):
                continue
            if key not in found:
                found[key] = ChangeDeviation(
                    number=0,
                    event="" if name == "deployed_with_approval" else row.id,
                    found_on=(result.origin or row.origin).on,
                    controls=_SAME_REQUIREMENT[name]
                    if name == "approved" and not row.number
                    else _SAME_PURPOSE.get(name, ()),
                    test=test.heading,
                    failure=f"A change was {test.failure.lower()}",
                    changes=[],
                    found=result.detail,
                    origin=str(result.origin or row.origin),
                    waiver=result.waiver,
                )
            found[key].changes.append(_describe_change(row, row.merged_at[:10]))
    return list(found.values())


def _describe_change(row: Row, date: str) -> DeviatingChange:
    return DeviatingChange(
        id=row.id,
        date=date,
        page=web_url(row.page),
        title=row.title or "",
        authors=[each.name for each in row.contributors or ()],
        merged_by=row.merged_by,
        is_deployed=bool(row.deployments),
    )


def _contradictions(register: Register) -> Iterator[ChangeDeviation]:
    rows = {row.id: row for row in register.rows}
    for entry in register.contradictions:
        change = DeviatingChange(id=register.organization, date=entry.found_on)
        yield ChangeDeviation(
            number=0,
            found_on=entry.found_on,
            test="Contradiction",
            failure="A source later returned another value",
            changes=[_describe_change(rows[entry.row], entry.found_on) if entry.row in rows else change],
            found=entry.message,
        )


def _limits(register: Register) -> Iterator[str]:
    if systems := sorted({row.unrecorded_system for row in register.rows if row.unrecorded_system}):
        yield f"deployments by {shorten_list(systems, 3)}, which GitHub does not record"
    if unknown := sum(any(summary.unknown_values(row)) for row in register.rows):
        yield f"{unknown:,} of {plural(len(register.rows), 'change')} with unknown results"
    if imported := summary.count_imported(register):
        yield f"{plural(imported, 'change')} with results from a file of readings that the company could have edited"
    if omitted := sum(service.omitted_changes or 0 for service in register.services or ()):
        yield f"{plural(omitted, 'untested change')} in repositories that the company declares not to be production"
    if not _is_whole(register):
        yield "the register does not cover the whole period"
    elif not all(map(summary.sources_agree, register.completeness)):
        yield "the number of changes is not confirmed"
