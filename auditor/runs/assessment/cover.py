"""The rows of the cover, which state what happened in the period.

Each row counts the records that the tables show, and links to the section with these tables.
"""

from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from auditor.model.assessment import Assessment, ChangeTotals, Deviation, Signature
from auditor.model.record import group_by
from auditor.model.register import TestName
from auditor.reports.common import readiness
from auditor.reports.common.words import sentences
from auditor.runs.assessment import case_text, findings, observation
from auditor.runs.assessment.access.leavers import describe_leavers
from auditor.runs.assessment.answer import summarize_answer
from auditor.words import capitalize, inflect, join_words, plural

_TESTED_FOR: Mapping[TestName, str] = {
    "requested": "a ticket",
    "approved": "approval by another person",
    "approved_as_merged": "approval of the merged version",
    "tested": "status checks",
    "under_rule": "a branch rule",
    "deployed_with_approval": "a valid deployment",
}
"""Test of the register -> its name on the cover."""
_SIGNATURES: Mapping[Signature, str] = {
    "none": "The bundle is not signed, so anyone who had access to it could have changed it.",
    "key": "The export signed the bundle with a key. To check the signature, run `auditor verify` with `--key`.",
    "keyless": "The export signed the bundle with Sigstore. To check the signature, run `auditor verify` with `--identity`.",
    "example key": "The export signed the bundle with the example key of `--demo`. Anyone can sign with this key.",
}
_MAX_DUTY_LINES = 4
"""Maximum number of lines about the separation of duties that are not folded."""


class Row(NamedTuple):
    """A row of the cover."""

    label: str
    text: str
    link: str
    target: str
    """ID of the section. Empty if the page lacks it."""
    lines: Sequence[case_text.Line] = ()
    folded: Sequence[case_text.Line] = ()
    """Further lines, which a click shows."""


def list_rows(assessment: Assessment) -> list[Row]:
    """Return the rows of the cover."""
    is_tested = bool(assessment.controls or assessment.register)
    cases = findings.list_cases(assessment)
    duties = [] if "duty_lines" in assessment.layout.lacks else [case for case in cases if _is_about_duties(case)]
    duties_row = _create_duties_row(assessment, duties)
    others = [case for case in cases if not _is_about_duties(case)] if duties else cases
    rows = [
        Row("Changes", _describe_changes(assessment), "Register", "register" * bool(assessment.register)),
        Row("Access", sentences(_describe_access(assessment)), "Access list", "access" * bool(assessment.access)),
        duties_row,
        Row(
            "Deviations",
            _count_deviations(cases) if is_tested else "Unknown, because nothing was tested.",
            "All deviations",
            "deviations" * is_tested,
            case_text.list_headlines(assessment, others, case_text.MAX_HEADLINES - len(duties_row.lines)),
        ),
        Row("Coverage", sentences(_describe_coverage(assessment)), "Limits", "limits"),
    ]
    if assessment.signature is not None:
        rows.append(Row("Signature", _SIGNATURES[assessment.signature], "", ""))
    return rows


def has_details(assessment: Assessment) -> bool:
    """Return whether the page has a section about the separation of duties."""
    return bool(assessment.services or assessment.processes or assessment.confirmations or assessment.register)


def has_marks(assessment: Assessment) -> bool:
    """Return whether the cover shows the table of prerequisites. It does not if all are postponed."""
    return assessment.readiness is not None and bool(readiness.list_columns(assessment.readiness.table))


def _describe_changes(assessment: Assessment) -> str:
    totals = assessment.change_totals
    if totals is None:
        reason = ", because it contains names" * assessment.register_omitted
        return f"The bundle has no register of changes{reason}."
    if not totals.count and not totals.is_whole:
        return "No change was found in the part that was read."
    if not totals.count:  # a deployment in the period can still contain earlier changes
        return "The register lists no change."
    results = {
        f"passed the tests that apply to {inflect(totals.passed, 'it', 'them')}": totals.passed,
        f"{inflect(totals.deviating, 'has', 'have')} a deviation": totals.deviating,
        f"{inflect(totals.unknown, 'lacks', 'lack')} evidence": totals.unknown,
    }
    imported = f"The results of {plural(totals.imported, 'change')} rely on a file that the company could have edited"
    return sentences(
        [
            *_describe_population(assessment, totals),
            join_words([f"{number:,} {text}" for text, number in results.items() if number]),
            *_describe_tests(assessment, totals),
            imported * bool(totals.imported),
        ]
    )


def _describe_population(assessment: Assessment, totals: ChangeTotals) -> Iterator[str]:
    """Yield the number of changes in the register, and how many of them were deployed."""
    if "deployed_counts" in assessment.layout.lacks:
        yield f"{'At least ' * (not totals.is_whole)}{plural(totals.count, 'change')} reached production"
        return
    population = f"The register lists {plural(totals.count - totals.other_commits, 'change')}"
    if totals.other_commits:
        population += f" and {plural(totals.other_commits, 'deployment')} of another commit"
    if not totals.is_whole:
        population += " in the part that was read"
    states = {
        "deployed": totals.deployed,
        "not deployed": totals.not_deployed,
        "with an unknown deployment": totals.count - totals.deployed - totals.not_deployed,
    }
    yield f"{population}: {join_words([f'{number:,} {state}' for state, number in states.items() if number])}"


def _describe_tests(assessment: Assessment, totals: ChangeTotals) -> Iterator[str]:
    """Yield which tests apply to all, some and none of the changes."""

    def name_changes(test: TestName) -> str:
        number = totals.tested[test]
        if number in {0, totals.count}:
            return "Each was" if number else "None was"
        if "deployed_counts" in assessment.layout.lacks:
            return f"{number:,} {inflect(number, 'was', 'were')}"
        return "Only some were"  # a number would look like another population

    ordered = sorted(_TESTED_FOR, key=lambda test: -totals.tested[test])
    for changes, names in group_by(ordered, name_changes).items():
        tests = [_TESTED_FOR[name] for name in names]
        yield f"{changes} tested for {join_words(tests, 'and' if totals.tested[names[0]] else 'or')}"
    if totals.standard:
        yield f"{plural(totals.standard, 'standard change needs', 'standard changes need')} no ticket"


def _describe_access(assessment: Assessment) -> Iterator[str]:
    if not assessment.access_tables:
        yield "No run recorded who can change production"
        return
    who = assessment.access_count
    yield (
        f"{capitalize(who)} can take part in changing production"
        if who
        else "No account is known to have access to production"
    )
    yield from describe_leavers(assessment.leavers)


def _is_about_duties(case: findings.Case) -> bool:
    return any(finding.is_about_duties for finding in case.findings)


def _create_duties_row(assessment: Assessment, cases: Sequence[findings.Case]) -> Row:
    """Return the row with the number of people, and with all of these deviations."""
    text = summarize_answer(assessment)
    if cases:
        text += f" {plural(len(cases), 'deviation concerns', 'deviations concern')} the separation of duties."
    lines = case_text.list_duty_lines(assessment, cases)
    target = "services" if has_details(assessment) else ""
    return Row("Separation of duties", text, "Details", target, lines[:_MAX_DUTY_LINES], lines[_MAX_DUTY_LINES:])


def _count_deviations(cases: Sequence[findings.Case]) -> str:
    if not cases:
        return "None was found in the available evidence."
    accepted = sum(map(case_text.is_accepted, cases))
    events = sum(case.lead.is_from_register or bool(case.lead.event_id) for case in cases)
    states = [case.lead.entry for case in cases if not case_text.is_accepted(case)]
    still_open = sum(isinstance(entry, Deviation) and entry.correction.kind == "not corrected" for entry in states)
    others = len(cases) - events
    kinds = [plural(events, "event")] * bool(events) + [f"{others:,} in settings or access"] * bool(others)
    return sentences(
        [
            f"{plural(len(cases), 'deviation')}: {join_words(kinds)}",
            f"{f'{accepted:,}' if accepted else 'None'} {inflect(accepted or 1, 'is', 'are')} accepted",
            f"{still_open:,} {inflect(still_open, 'is', 'are')} still open" * bool(still_open),
        ]
    )


def _describe_coverage(assessment: Assessment) -> Iterator[str]:
    yield _describe_activity(assessment)
    if outside := assessment.changes_outside_runs:
        yield f"The tables of the controls lack {outside:,} of the register's changes, from times that no run covers"
    days = sorted({run.as_of[:10] for run in assessment.runs if run.run not in assessment.bare})
    if days[1:]:
        total = len(observation.day_numbers([(assessment.first, assessment.last)]))
        yield f"Settings were read on {len(days):,} of {plural(total, 'day')}, from {days[0]}"
    else:
        yield f"Settings were read only on {days[0]}" if days else "The bundle has no evidence about settings"
    if unknown := sum(any(test.undetermined for test in control.tests) for control in assessment.controls.values()):
        yield f"{plural(unknown, 'control lacks', 'controls lack')} some evidence"
    if late := sum(bool(origin.warning) for origin in assessment.origins.values()):
        yield f"{plural(late, 'run was', 'runs were')} not written at {inflect(late, 'its', 'their')} date"
    if assessment.bare:
        yield f"The evidence of {plural(len(assessment.bare), 'run')} was deleted"
    if relaxed := len({change.run for change in assessment.rule_changes if change.cause.weakens}):
        yield "The rules of the audit were relaxed " + {1: "once", 2: "twice"}.get(relaxed, f"{relaxed:,} times")
    elif assessment.rule_changes:
        yield "The rules of the audit changed, and may be weaker"


def _describe_activity(assessment: Assessment) -> str:
    """Return for which part of the period the merges were read."""
    if totals := assessment.change_totals:
        if not totals.is_whole:
            return "Merges and deployments were read only for a part of the period"
        if not totals.has_all_evidence:
            return "Merges were read for the whole period, but some records about them are missing"
        return "Merges and deployments were read for the whole period"
    if not assessment.covered:
        return "Merges and deployments were not read"
    unread = [
        (part.first, part.last) for part in observation.unobserved(assessment) if part.reason == "activity not read"
    ]
    days = len(observation.day_numbers(unread))
    exception = f", except for all or part of {plural(days, 'day')}" * bool(days)
    return f"Merges and deployments were read for the period{exception}"
