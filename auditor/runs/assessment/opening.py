"""The statements that introduce the sections of the page and the workbook: the answer, and what was not observed."""

from collections import Counter
from collections.abc import Iterator, Sequence

from auditor.model.assessment import Assessment
from auditor.model.record import group_by
from auditor.reports.common.register.services import OTHER_SYSTEMS
from auditor.reports.common.words import one_line
from auditor.runs.assessment import case_text, company, deviation_text, findings, observation, rule_text, wording
from auditor.runs.assessment.answer import describe_answer
from auditor.words import capitalize, plural, shorten_list

MAX_STATEMENTS = 3
"""Maximum number of statements about processes, and about other systems, that are not folded."""
_MAX_PRINTED = 3
"""Maximum number of deviations in the terminal."""
_DAYS: dict[observation.Reason, str] = {
    "no run": "without a run",
    "run not written at its date": "with a run that was not written at its date",
    "evidence deleted": "with deleted evidence",
    "not evaluated": "on which runs skipped controls",
    "activity not read": "for which no run read merges and deployments",
}


def answer(assessment: Assessment) -> Iterator[str]:
    """Yield how many people it took to change production, and the results of the controls and of the changes."""
    yield from describe_answer(assessment)
    if assessment.company_controls:
        yield company.summarize(assessment)
    if assessment.controls:
        yield count_controls(assessment)
    if register := dict(assessment.register):
        yield f"Changes: {register['Results']}."


def count_controls(assessment: Assessment) -> str:
    """Return the number of controls with each result, as a sentence."""
    counts = Counter(map(wording.counted_result, assessment.controls.values()))
    results = ", ".join(
        f"{counts[result]:,} {name}" for result, name in wording.COUNTED_NAMES.items() if counts[result]
    )
    return f"{plural(counts.total(), 'control')}: {results}."


def other_systems(assessment: Assessment) -> list[str]:
    """Return what is assumed about each other system that deployed a service in the period."""
    names: dict[str, dict[str, None]] = {}
    for state in assessment.services:
        for text in state.other_systems:
            names.setdefault(text, {})[state.service] = None
    statements = [f"{text.removesuffix('.')} ({shorten_list(list(own), 2)})." for text, own in names.items()]
    return statements or [text for label, text in assessment.register if label == OTHER_SYSTEMS]


def describe_confirmations(assessment: Assessment) -> str:
    """Return how many questions management has confirmed."""
    count = len({period.confirmation.question for period in assessment.confirmations})
    return (
        f"Management has confirmed the answers to {plural(count, 'question')}. These statements were not tested. "
        "Results that rest on them count as unknown, and never as passed."
    )


def order_scope(assessment: Assessment, names: Sequence[str]) -> list[str]:
    """Return the names of repositories or clusters, with the services first."""
    services = {state.service for state in assessment.services}
    return sorted(names, key=lambda name: name not in services)


def describe_period(assessment: Assessment) -> str:
    """Return the period, and the part of it that has runs."""
    if not assessment.first:
        return "none"
    period = f"{format_dates(assessment.first, assessment.last)} in UTC, {plural(len(assessment.runs), 'run')}"
    days = sorted(run.as_of[:10] for run in assessment.runs)
    if not days or (days[0], days[-1]) == (assessment.first, assessment.last):
        return period
    period += f" {'on' if days[0] == days[-1] else 'from'} {format_dates(days[0], days[-1])}"
    has_activity = assessment.first < days[0] and (assessment.register or assessment.covered)
    return period + ". Before the first run, only past activity such as merges was tested" * bool(has_activity)


def format_dates(first: str, last: str) -> str:
    """Return one day, or the first and the last day."""
    return first if first == last else f"{first} to {last}"


def summarize(assessment: Assessment) -> Iterator[str]:
    """Yield the lines that `auditor export` prints about the findings and the period."""
    if lines := case_text.list_headlines(assessment, findings.list_cases(assessment)):
        yield f"Deviations: {deviation_text.summarize(assessment)}."
    for line in lines[:_MAX_PRINTED]:
        yield one_line(f"No. {line.number}, {line.day}: {line.text}")
    if observations := rule_text.describe_observations(assessment):
        yield f"Observations: {observations}."
    if upkeep := rule_text.describe_upkeep(assessment):
        yield f"Upkeep: {upkeep}."
    if assessment.company_controls:
        yield company.summarize(assessment)
    if assessment.controls or assessment.register:
        yield f"Period: {describe_period(assessment)}."


def describe_unobserved(assessment: Assessment) -> str:
    """Return what the evidence does not cover, in numbers."""
    parts = []
    notes = {"activity not read": " (the register can reach further back)" if assessment.register else ""}
    by_reason = group_by(observation.unobserved(assessment), lambda part: part.reason)
    for reason, text in _DAYS.items():
        if days := observation.day_numbers((part.first, part.last) for part in by_reason.get(reason, ())):
            parts.append(f"{plural(len(days), 'day')} {text}{notes.get(reason, '')}")
    controls = assessment.controls.values()
    if unknown := sum(any(test.undetermined for test in control.tests) for control in controls):
        parts.append(f"{plural(unknown, 'control')} with unknown results")
    if skipped := sum(any(test.why_not for test in control.tests) for control in controls):
        parts.append(f"{plural(skipped, 'control')} not or only partly evaluated")
    parts += assessment.register_limits
    conditions = {
        "the register of changes is not included": assessment.register_omitted,
        "files of unsupported products": assessment.unsupported,
        "parts that were excluded or assumed": assessment.has_assumptions,
        "paths to production without a configured source": any(state.not_evaluated for state in assessment.services),
        "what administrators can do by changing the rules": assessment.services,
        "changes between two runs": len(assessment.runs) > 1,
        "the state before and after the only run": len(assessment.runs) == 1,
    }
    parts += [text for text, applies in conditions.items() if applies]
    return f"{capitalize('; '.join(parts)) or 'Everything, because there is no run'}."
