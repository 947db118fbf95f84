"""Sentences that the page, the workbook and the tables share. Their readers, assessors, know neither `auditor` nor
Rego.

No sentence states that a criterion is met, and no unknown result is presented as passed.
"""

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from typing import Literal

from auditor.model.assessment import (
    OUTCOMES,
    AspectTest,
    Assessment,
    ControlEvidence,
    Deviation,
    Event,
    Exemption,
    Item,
    Outcome,
    RuleChange,
)
from auditor.model.control import Aspect, Status
from auditor.model.history import IN_FORCE, Days, Irregular, Redefined, Seen, State
from auditor.reports.common import causes
from auditor.reports.common.words import format_time, one_line
from auditor.runs.assessment import observation, services
from auditor.runs.history.wording import describe_change, describe_problem, format_run
from auditor.runs.register.words import describe_people
from auditor.words import capitalize, inflect, plural, shorten_list

Result = Literal[Outcome, "nothing in scope", "not tested"]
RESULTS: tuple[Result, ...] = (*OUTCOMES, "nothing in scope", "not tested")
"""Results of a control, the most severe first."""
RESULT_NAMES: dict[Result, str] = {
    "deviated": "failed",
    "not determined": "unknown",
    "partly determined": "partly unknown",
    "waived": "waived",
    "conformed": "passed",
    "nothing in scope": "not applicable",
    "not tested": "not evaluated",
}
"""Result -> its name in every text."""
CountedResult = Literal[Result, "observed"]
COUNTED_NAMES: dict[CountedResult, str] = {
    **{result: RESULT_NAMES[result] for result in RESULTS},
    "observed": "with observations",
}
"""Result in totals -> its name."""
ASPECTS: dict[Aspect, str] = {
    "design": "configuration files",
    "implementation": "settings of live systems",
    "operation": "past activity",
}
_SOC2_TERMS = (
    "Suitability of design is whether a control, as it is set up, can achieve its objective. The results for "
    "configuration files (design) and live settings (implementation) are evidence relevant to it. Operating "
    "effectiveness is whether the control worked as designed throughout the period. The results of repeated runs and "
    "for past activity (operation) are evidence relevant to it. The opinion on both is the assessor's."
)
_GENERAL_TERMS = (
    "The results for configuration files (design) and live settings (implementation) show how a control is set up. "
    "The results of repeated runs and for past activity (operation) show whether it worked throughout the period."
)
DAY_NAMES: dict[State, str] = {
    "fail": "failed",
    "error": "unknown",
    "unknown": "unknown",
    "waived": "waived",
    "not asked": "not evaluated",
    "no longer kept": "evidence deleted",
    "not observed": "no run",
}
_SOC2_CATEGORIES = {
    "CC2": "Communication and information",
    "CC4": "Monitoring activities",
    "CC5": "Control activities",
    "CC6": "Logical and physical access controls",
    "CC7": "System operations",
    "CC8": "Change management",
    "A1": "Availability",
    "PI1": "Processing integrity",
}
STATUS_NAMES: dict[Status | None, str] = {
    "pass": "passed",
    "fail": "failed",
    "waived": "waived",
    "unknown": "unknown",
    "error": "unknown",
    None: "not evaluated",
}
"""Status of a service -> its name."""
_SOURCES = {
    "github": "GitHub",
    "github_actions": "GitHub Actions workflows",
    "gocdnext": "gocdnext pipelines",
    "gocdnext.url": "a gocdnext server",
    "helm": "Helm charts",
    "kubernetes": "Kubernetes manifests",
    "kubernetes.context": "a running cluster",
    "registry": "an image registry",
    "repository": "repository files",
    "terraform": "Terraform files",
}
_SOURCE = re.compile(r"\bsources\.(\w+(?:\.\w+)*)")


def is_soc2(assessment: Assessment) -> bool:
    """Return whether the texts use the terms of SOC 2, such as criterion and operating effectiveness."""
    return assessment.framework.startswith("soc2-")


def name_criterion(assessment: Assessment, clause: str) -> str:
    """Return the ID of a clause with its category, such as `CC8.1 Change management`. Only SOC 2 has categories."""
    category = _SOC2_CATEGORIES.get(clause.partition(".")[0], "") if is_soc2(assessment) else ""
    return f"{clause} {category}".strip()


def describe_mapping(assessment: Assessment) -> str:
    """Return where the mapping of the built-in controls comes from."""
    return (
        f"The mapping of built-in controls to {'criteria' if is_soc2(assessment) else 'clauses'} is model-labelled: a "
        "language model created it, and no assessor has reviewed it."
    )


def explain_aspects(assessment: Assessment) -> str:
    """Return what the aspects show, in the terms of the framework."""
    return _SOC2_TERMS if is_soc2(assessment) else _GENERAL_TERMS


def result(control: ControlEvidence) -> Result:
    """Return the worst result of a control in the period."""
    results: set[Result] = set()
    for test in control.tests:
        if not test.asked:
            continue
        results.update(item.outcome for item in test.items)
        if test.undetermined:
            has_known_results = bool(test.items) or any(day.state in IN_FORCE for day in control.days)
            results.add("partly determined" if has_known_results else "not determined")
        results.add("conformed" if test.items else "nothing in scope")
    return next((result for result in RESULTS if result in results), "not tested")


def counted_result(control: ControlEvidence) -> CountedResult:
    """Return the result of a control for totals. It is `observed` if none of its findings is a deviation."""
    found = [finding.standing != "deviation" for test in control.tests for finding in test.deviations]
    return "observed" if found and all(found) else result(control)


def describe_advised(control: ControlEvidence) -> str:
    """Return when a control was only advised, such as `since 2026-11-04`. Empty if it was always enforced."""
    texts = []
    for period in control.advised:
        first = period.first.as_of[:10] + ("" if period.is_start_known else " or earlier")
        texts.append(f"from {first} to {period.last.as_of[:10]}" if period.last else f"since {first}")
    return " and ".join(texts)


def count_outcomes(test: AspectTest) -> dict[Outcome, int]:
    """Return the number of resources for each outcome."""
    counts = Counter(item.outcome for item in test.items)
    return {outcome: counts[outcome] for outcome in OUTCOMES}


def describe_result(control: ControlEvidence) -> str:
    """Return the result of a control in one line, such as `2 of 4 failed (finding 1); partly unknown on 2026-11-18`."""
    counts = Counter(item.outcome for test in control.tests for item in test.items)
    total = sum(counts.values())
    numbers = [*dict.fromkeys(str(deviation.number) for test in control.tests for deviation in test.deviations)]
    parts = [
        f"{counts[outcome]:,} of {total:,} {RESULT_NAMES[outcome]}"
        for outcome in ("deviated", "waived")
        if counts[outcome]
    ]
    if parts:
        parts[-1] += f" ({inflect(len(numbers), 'finding')} {shorten_list(numbers)})"
    elif counts["conformed"] or counts["partly determined"]:
        parts = ["no findings"]
    unknown_days = [format_days(period) for period in control.days if DAY_NAMES.get(period.state) == "unknown"]
    if counts["not determined"]:
        parts.append(f"{counts['not determined']:,} of {total:,} unknown")
    elif unknown_days:
        parts.append(f"partly unknown on {shorten_list(unknown_days, most=3)}")
    if parts and control.limits:
        parts.append("some paths are not covered (see the services)")
    text = "; ".join(parts) or "no resource to evaluate in the available evidence"
    text += f"; advised {describe_advised(control)}" if control.advised else ""
    dates = dict.fromkeys(change.run.as_of[:10] for change in control.redefined if change.what == "parameter")
    return f"{text}; parameters changed on {shorten_list(list(dates), most=3)}" if dates else text


def tally(test: AspectTest) -> str:
    """Return the results of one aspect, such as `4 resources: 2 failed, 2 passed`."""
    if not test.items:
        return "no resource to evaluate"
    events = all(item.event is not None for item in test.items)
    return f"{plural(len(test.items), 'event' if events else 'resource')}: " + ", ".join(
        f"{count:,} {RESULT_NAMES[outcome]}" for outcome, count in count_outcomes(test).items() if count
    )


def describe_completeness(assessment: Assessment, control: ControlEvidence) -> str:
    """Return the number of runs that evaluated the control, and of those with a complete population."""
    unlisted = [part for test in control.tests for part in test.undetermined if not part.listed]
    incomplete_runs = sum(
        any(part.first.as_of <= run.as_of <= part.last.as_of for part in unlisted) for run in assessment.runs
    )
    completeness = "with the complete population" + (
        f" in {max(control.runs - incomplete_runs, 0)} of them" if incomplete_runs else ""
    )
    limit = f", only for {format_covered_periods(control)}" if control.covered else ""
    if not limit and evaluates_events(control) and assessment.covered and assessment.changes_outside_runs:
        limit = f", only for {format_covered_periods(assessment)}"
    limit += ", but not on every path to production" if control.limits else ""
    return f"evaluated in {plural(control.runs, 'run')}, {completeness}{limit}"


def describe_relevance(control: ControlEvidence) -> str:
    """Return whether the evidence is relevant to the suitability of design, to operating effectiveness, or to both. One
    run shows only how a control is set up at one moment."""
    aspects = {test.aspect for test in control.tests if test.asked}
    is_state = bool(aspects - {"operation"})
    topics = ["suitability of design"] if is_state else []
    topics += ["operating effectiveness"] if "operation" in aspects or (is_state and control.runs > 1) else []
    return " and ".join(topics)


def evaluates_events(control: ControlEvidence) -> bool:
    """Return whether the control evaluates past activity, and not a state."""
    evaluated = [test for test in control.tests if test.asked]
    return all(test.aspect == "operation" and any(item.event for item in test.items) for test in evaluated)


def explain_not_evaluated(test: AspectTest) -> str:
    """Return why an aspect was not evaluated."""
    if source := one_line(" or ".join(test.missing)):
        source_names = _SOURCE.sub(lambda match: _SOURCES.get(match[1], match[0]), source)
        return f"it requires {source_names}, which is not configured"
    return "the configuration excludes it" if test.is_excluded else one_line(test.why_not)


def describe_other_version(assessment: Assessment, run: Seen) -> str:
    """Return the addition for a run that has another version or build than the run before it, else ""."""
    now = assessment.origins[run.run]
    before = assessment.origins.get(run.run - 1, now)
    return ", with another version of auditor" * ((before.version, before.build) != (now.version, now.build))


def format_runs(first: Seen, last: Seen) -> str:
    """Return runs as text, such as `run 17 of 2026-11-18` or `runs 6 to 9, 2026-11-06 to 2026-11-09`."""
    if first == last:
        return format_run(first)
    if first.as_of[:10] == last.as_of[:10]:
        return f"runs {first.run} to {last.run} of {first.as_of[:10]}"
    return f"runs {first.run} to {last.run}, {first.as_of[:10]} to {last.as_of[:10]}"


def format_days(days: Days) -> str:
    """Return days as text, such as `2026-11-14` or `2026-11-06 to 2026-11-09`."""
    return days.first if days.count == 1 else f"{days.first} to {days.last}"


def describe_days(assessment: Assessment, control: ControlEvidence) -> str:
    """Return the days on which the control passed, failed or was not evaluated."""
    days_by_state: dict[str, list[str]] = {}
    for period in control.days:
        if period.state not in IN_FORCE:
            days_by_state.setdefault(f"{DAY_NAMES[period.state]} on", []).append(format_days(period))
    passed = sum(period.count for period in control.days if period.state in IN_FORCE)
    total = plural(sum(period.count for period in control.days), "day")
    parts = [f"passed on {passed} of {total}"] if passed else []
    parts += [f"{state} {', '.join(dates)}" for state, dates in days_by_state.items()]
    if assessment.late:
        late = shorten_list([format_days(period) for period in assessment.late])
        parts.append(f"known from runs that were not written at their date: {late}")
    return capitalize("; ".join(parts))


def describe_event_history(finding: Deviation) -> str:
    """Return when the event of a finding happened, and which runs found it."""
    assert finding.event is not None
    return (
        f"On {format_time(finding.event.when)}: {describe_event(finding.event)}. Found in "
        f"{format_runs(finding.first, finding.last)}."
    )


def describe_event(event: Event) -> str:
    """Return an event in one line, such as `#7 Rename customers, written by ada, approved by no one, merged by ada`."""
    parts = [one_line(event.what)] if event.what else []
    if event.authors != []:
        parts += [
            f"written by {format_names(event.authors)}",
            f"approved by {format_names(event.approvers) or 'no one'}",
        ]
    return ", ".join([*parts, *([f"merged or pushed by {one_line(event.merged_by)}"] if event.merged_by else [])])


def describe_sample(sampled: Sequence[Item], test: AspectTest) -> str:
    """Return the size and the result of a sample, such as `5 of 39 events, selected with seed 7; 4 passed`."""
    assert test.sample is not None
    events = sum(item.event is not None for item in test.items)
    passed = sum(item.outcome == "conformed" for item in sampled)
    how = "from the sample of the register" if test.register_sample else f"selected with seed {test.sample.seed}"
    return f"{len(sampled):,} of {events:,} events, {how}; {passed:,} passed"


def describe_waiver(waiver: Exemption) -> str:
    """Return the reason of a waiver, its requester and its approver according to auditor.yaml."""
    people = describe_people(one_line(waiver.requested_by), one_line(waiver.approved_by))
    return (
        f"“{one_line(waiver.reason)}” The waiver {people}. "
        f"Valid until {one_line(waiver.expires)}. Applied in {format_runs(waiver.first, waiver.last)}."
    )


def describe_unwaived_runs(finding: Deviation) -> str:
    """Return the number of runs without a valid waiver, as a sentence."""
    if not finding.waivers:
        return "There is no waiver."
    return f"There was no valid waiver in {plural(finding.unwaived, 'run')}." if finding.unwaived else ""


def format_change(change: Redefined) -> str:
    """Return a change of scope or controls, with its run."""
    return f"{describe_change(change)} (run {change.run.run} of {change.run.as_of[:10]})"


def format_changes(changes: Iterable[Redefined]) -> str:
    """Return changes of a control in one line."""
    return "; ".join(map(format_change, changes))


MAX_RULE_CHANGES = 3
"""Maximum number of changed rules among the limits. A separate list contains all."""


def format_rule_change(change: RuleChange) -> str:
    """Return a change of the rules with its date, and whether it is known to weaken them."""
    label = causes.label(change.cause) if change.cause.weakens else "Rules may be weaker"
    return f"{label} since {format_run(change.run)}: {causes.describe(change.cause)}"


def _rule_limits(assessment: Assessment) -> Iterator[str]:
    changes = sorted(
        assessment.rule_changes, key=lambda change: (not change.cause.weakens, change.cause.kind == "waiver")
    )
    yield from (f"{format_rule_change(change)}." for change in changes[:MAX_RULE_CHANGES])
    if (more := len(changes) - MAX_RULE_CHANGES) > 0:
        yield f"The list of changed rules contains {more:,} more."


REGISTER_OMITTED = (
    "The register of changes is not included, because it contains names and free text that pseudonyms cannot replace."
)


def limits(assessment: Assessment) -> Iterator[str]:
    """Yield the limits of the evidence: late and missing runs, weakened rules, missing data and pseudonyms."""
    if late := observation.describe_late_runs(assessment):
        yield late
    yield from _rule_limits(assessment)
    yield from _run_limits(assessment)
    if assessment.services:
        yield f"The number of people covers only the evaluated paths. {services.describe_limits(assessment.services)}"
    if assessment.register_omitted:
        yield REGISTER_OMITTED


def _run_limits(assessment: Assessment) -> Iterator[str]:
    if not assessment.runs:
        available = (
            f"The available runs are from {assessment.kept[0]} to {assessment.kept[1]}"
            if assessment.kept
            else "There are no runs at all"
        )
        evidence = "only the register of changes" if assessment.register else "no evidence for the period"
        yield f"There is no run in this period. {available}. This page contains {evidence}."
        return
    if not assessment.controls and len(assessment.bare) < len(assessment.runs):
        yield "No evaluated control has evidence relevant to this framework."
    if missing := " ".join(_missing_runs(assessment)):
        yield missing
    if assessment.bare:
        numbers = shorten_list([str(number) for number in assessment.bare])
        yield f"The evidence of {plural(len(assessment.bare), 'run')} was deleted. Only the record is left: {numbers}."
    if problems := [describe_problem(entry) for entry in assessment.irregular if not _is_listed(entry, assessment)]:
        yield f"Problems with the runs: {shorten_list(problems, between='; ')}."
    yield from _activity_limits(assessment)
    if assessment.has_assumptions:
        yield "Some parts were excluded or assumed. They are listed under Questions."
    if assessment.unsupported:
        yield f"The repositories contain files that the audit does not support: {assessment.unsupported}."
    if assessment.renamed:
        renames = "; ".join(one_line(f"{old} is now {new}") for old, new in sorted(assessment.renamed.items()))
        yield f"The organization declares these renames. Results under both names count as one: {renames}."
    if assessment.pseudonyms:
        yield (
            "Names of people are replaced by pseudonyms, except for those in the configuration. Each person has the same "
            "pseudonym everywhere. Quotes from files, server responses and the texts of waivers, company controls, confirmations and management's responses are omitted. "
            "original-records.txt contains the hash of each original record."
        )


def _missing_runs(assessment: Assessment) -> Iterator[str]:
    """Yield sentences about the days without a run."""
    first, last = assessment.first, assessment.last
    if "register_days" in assessment.layout.lacks:
        first, _, last = assessment.asked.partition("..")
    if assessment.unobserved:
        count = sum(period.count for period in assessment.unobserved)
        yield f"There was no run on {plural(count, 'day')}: {shorten_list([format_days(period) for period in assessment.unobserved])}."
    if assessment.kept and first and first < assessment.kept[0]:
        yield f"There is no run before {assessment.kept[0]}."
    if assessment.kept and last and last > assessment.kept[1]:
        yield f"There is no run after {assessment.kept[1]}."


def _is_listed(problem: Irregular, assessment: Assessment) -> bool:
    """Return whether the days without a run account for all missing runs of a problem."""
    if problem.what != "missed" or problem.earlier is None or problem.run is None:
        return False
    first, last = problem.earlier.as_of[:10], problem.run.as_of[:10]
    return sum(days.count for days in assessment.unobserved if first < days.first < last) >= problem.count


def _activity_limits(assessment: Assessment) -> Iterator[str]:
    """Yield the times for which past activity is available."""
    if assessment.covered:
        yield f"Past activity (operation) was read only for {format_covered_periods(assessment)}."
        for name, control in assessment.controls.items():
            if control.covered and result(control) != "not tested":
                yield f"{name} covers only {format_covered_periods(control)}, because GitHub deletes older records."
    elif assessment.controls:
        yield "Past changes were not evaluated, because their authors, approvals and merges were not read."
    if assessment.register and assessment.controls:
        yield "These limits apply to the controls. The register of changes states its own, and can reach further back."


def format_covered_periods(evidence: Assessment | ControlEvidence) -> str:
    """Return the times for which past activity was read."""
    return shorten_list([f"{format_time(period.start)} to {format_time(period.end)}" for period in evidence.covered])


def format_names(people: Iterable[str] | None) -> str:
    """Return names as text, such as `ada, ben`."""
    return "unknown" if people is None else ", ".join(one_line(name) for name in people)
