"""The statements on the first screen of the page: the answer, the main deviations, and what was not observed."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from typing import NamedTuple

from auditor.model.assessment import Assessment
from auditor.model.control import SEVERITIES
from auditor.model.record import group_by
from auditor.reports.common.words import one_line
from auditor.runs.assessment import deviation_text, observation, services, wording
from auditor.words import capitalize, plural, shorten_list

MAX_HEADLINES = 4
"""Maximum number of deviations on the first screen."""
_MAX_NUMBERS = 3
"""Maximum number of different numbers of people in the answer."""
_DAYS: dict[observation.Reason, str] = {
    "no run": "without a run",
    "run not written at its date": "with a run that was not written at its date",
    "evidence deleted": "with deleted evidence",
    "not evaluated": "on which runs skipped controls",
    "activity not read": "for which no run read merges and deployments",
}


class Headline(NamedTuple):
    """A deviation in one line."""

    number: int
    text: str
    resource: str
    dates: str


def answer(assessment: Assessment) -> Iterator[str]:
    """Yield how many people it took to change production, and the results of the controls and of the changes."""
    if assessment.services:
        groups = group_by(services.lowest_states(assessment.services), lambda state: state.number)
        numbers = [
            f"{number} ({one_line(states[0].service) if len(states) == 1 else plural(len(states), 'service')})"
            for number, states in groups.items()
        ]
        yield f"Fewest people needed to change production, on the evaluated paths: {shorten_list(numbers, _MAX_NUMBERS, '; ')}."
    elif assessment.controls:
        yield "No run recorded how many people it takes to change production."
    if counts := Counter(map(wording.result, assessment.controls.values())):
        results = ", ".join(
            f"{counts[result]:,} {name}" for result, name in wording.RESULT_NAMES.items() if counts[result]
        )
        yield f"{plural(counts.total(), 'control')}: {results}."
    if register := dict(assessment.register):
        yield f"Changes: {register['Results']}."


def headlines(assessment: Assessment) -> list[Headline]:
    """Return the most severe deviations of different controls, and the latest ones of the register."""
    ranked = sorted(
        (
            (not deviation.unwaived, -SEVERITIES.index(control.severity), deviation.number, control.risk, deviation)
            for control in assessment.controls.values()
            for test in control.tests
            for deviation in test.deviations
        ),
        key=lambda entry: entry[:3],
    )
    controls: dict[str, Headline] = {}
    for _, _, number, risk, deviation in ranked:
        resources = shorten_list([where.subject for where in deviation.subjects], 1)
        controls.setdefault(risk, Headline(number, risk, resources, deviation_text.format_dates(deviation)))
    changes = [
        Headline(entry.number, entry.failure, shorten_list(list(entry.changes), 1), entry.when)
        for entry in sorted(
            assessment.change_deviations, key=lambda entry: (not entry.waiver, entry.when), reverse=True
        )
    ]
    first = list(controls.values())[: MAX_HEADLINES - min(len(changes), MAX_HEADLINES // 2)]
    return [*first, *changes][:MAX_HEADLINES]


def describe_unobserved(assessment: Assessment) -> str:
    """Return what the evidence does not cover, in numbers."""
    parts = []
    by_reason = group_by(observation.unobserved(assessment), lambda part: part.reason)
    for reason, text in _DAYS.items():
        if days := observation.day_numbers((part.first, part.last) for part in by_reason.get(reason, ())):
            parts.append(f"{plural(len(days), 'day')} {text}")
    controls = assessment.controls.values()
    if unknown := sum(any(test.undetermined for test in control.tests) for control in controls):
        parts.append(f"{plural(unknown, 'control')} with unknown results")
    if skipped := sum(any(test.why_not for test in control.tests) for control in controls):
        parts.append(f"{plural(skipped, 'control')} not or only partly evaluated")
    parts += assessment.register_limits
    conditions = {
        "the register of changes is not included": assessment.register_omitted,
        "files of unsupported products": assessment.unsupported,
        "parts that were excluded or assumed": assessment.assumed,
        "paths to production without a configured source": any(state.not_evaluated for state in assessment.services),
        "what administrators can do by changing the rules": assessment.services,
        "changes between two runs": len(assessment.runs) > 1,
        "the state before and after the only run": len(assessment.runs) == 1,
    }
    parts += [text for text, applies in conditions.items() if applies]
    return f"{capitalize('; '.join(parts)) or 'Everything, because there is no run'}."
