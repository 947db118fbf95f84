"""State which findings count as deviations, and how many others there are. `enforcement` applies this rule."""

from collections import Counter
from collections.abc import Iterator
from itertools import pairwise

from auditor.model.assessment import Assessment, Deviation, Standing
from auditor.model.control import SEVERITIES
from auditor.reports.common.shared import name_severities
from auditor.runs.assessment import findings, wording
from auditor.words import plural

OBSERVATIONS = (
    "Observations are findings that the organization did not enforce: their control was only advised, or their severity "
    "was below the threshold `fail_on`. A finding that may have arisen under stricter settings is a deviation."
)
UPKEEP = (
    "These waivers and confirmations in `auditor.yaml` were unused, expired or invalid. Such an entry accepts nothing, "
    "so a finding or a question that it names is listed as if it did not exist."
)
REASONS: dict[Standing, str] = {
    "advised": "control only advised",
    "below threshold": "severity below the threshold",
    "upkeep": "upkeep of auditor.yaml",
}
"""Standing -> why the finding is no deviation."""


def describe_rule(assessment: Assessment) -> Iterator[str]:
    """Yield the definition of a deviation with the threshold of the period, and each change of this threshold."""
    if not assessment.thresholds:
        yield "A deviation is a failed test of a change."
        return
    start = " at first" * (len(assessment.thresholds) > 1)
    yield (
        "A deviation is a failed test of a change or of access, or a finding that reaches the organization's threshold "
        f"(`fail_on`:{start} {name_severities(assessment.thresholds[0].fail_on)}) or belongs to one of its own controls. "
        "Findings of controls that were only advised do not count. Other findings are listed as observations or upkeep."
    )
    for before, after in pairwise(assessment.thresholds):
        change = f"from {before.fail_on} to {after.fail_on} on {after.first.as_of[:10]}"
        if SEVERITIES.index(after.fail_on) > SEVERITIES.index(before.fail_on):
            yield f"Weaker rules: the threshold was raised {change}. Earlier deviations remain."
        else:
            yield f"The threshold was lowered {change}."
    if assessment.earlier_runs:
        yield f"No threshold applies to {plural(assessment.earlier_runs, 'run')} of earlier releases of `auditor`."


def describe_observations(assessment: Assessment) -> str:
    """Return the number of observations for each reason. Empty if there are none, and no control was advised."""
    entries = (case.lead.entry for case in findings.list_cases(assessment, "observations"))
    counts = Counter(entry.standing for entry in entries if isinstance(entry, Deviation))
    parts = []
    if counts["below threshold"]:
        parts.append(f"{plural(counts['below threshold'], 'finding')} with a severity below the threshold")
    if times := [wording.describe_advised(control) for control in assessment.controls.values() if control.advised]:
        when = times[0] if len(set(times)) == 1 else "for all or part of the period"
        controls = plural(len(times), "control that was", "controls that were")
        parts.append(f"{plural(counts['advised'], 'finding')} of {controls} only advised, {when}")
    return "; ".join(parts)


def describe_upkeep(assessment: Assessment) -> str:
    """Return the number of findings about the upkeep of `auditor.yaml`. Empty if there are none."""
    count = len(findings.list_cases(assessment, "upkeep"))
    return f"{plural(count, 'finding')} about unused, expired or invalid waivers and confirmations" if count else ""
