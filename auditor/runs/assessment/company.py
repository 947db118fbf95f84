"""The results of the company's own controls, from the controls that `company_controls` maps to them."""

from collections import Counter
from typing import NamedTuple

from auditor.model.assessment import Assessment, ControlEvidence
from auditor.model.configuration import CompanyControl
from auditor.policy.selection import matches_any
from auditor.runs.assessment import findings, wording
from auditor.words import plural

RESULTS = (
    "failed",
    "unknown",
    "partly unknown",
    "waived",
    "with observations",
    "advised",
    "partly evaluated",
    "passed, with limits",
    "passed",
    "not evaluated",
)
"""Results of a company control. The first one that applies counts."""
MEANING = (
    "The organization wrote these texts and chose the mapping. A result covers only the mapped controls, which can test "
    "less than the text states. A control without a tested resource is not evaluated, and needs other evidence."
)


class CompanyResult(NamedTuple):
    """A control of the company with its evidence."""

    id: str
    text: str
    result: str
    controls: dict[str, str]
    """Each mapped control, and each pattern that matches no control of the runs, with its result."""
    deviations: list[int]
    observations: list[int]


def list_results(assessment: Assessment) -> list[CompanyResult]:
    """Return the result of each control of the company, in the order of its list."""
    found = findings.list_all(assessment)
    return [_evaluate(assessment, own, found) for own in assessment.company_controls]


def list_unmapped(assessment: Assessment) -> list[str]:
    """Return the controls that no control of the company is mapped to."""
    return [name for name in assessment.controls if not findings.company_ids(assessment, [name])]


def summarize(assessment: Assessment) -> str:
    """Return the number of the company's controls with each result, as a sentence."""
    counts = Counter(own.result for own in list_results(assessment))
    results = "; ".join(f"{counts[result]:,} {result}" for result in RESULTS if counts[result])
    return f"{plural(counts.total(), 'company control')}: {results}."


def _evaluate(assessment: Assessment, own: CompanyControl, found: list[findings.Finding]) -> CompanyResult:
    controls = {
        name: _result(assessment, control)
        for name, control in assessment.controls.items()
        if matches_any(name, own.controls)
    }
    unmatched = [pattern for pattern in own.controls if not any(matches_any(name, [pattern]) for name in controls)]
    controls |= dict.fromkeys(unmatched, "not evaluated")
    related = [finding for finding in found if any(matches_any(name, own.controls) for name in finding.controls)]
    results = set(controls.values()) - {"not applicable"}
    results |= {"waived" if finding.is_waived else "failed" for finding in related if finding.is_from_register}
    if results > {"not evaluated"}:
        results.add("partly evaluated")
    return CompanyResult(
        own.id,
        own.text,
        min(results, key=RESULTS.index, default="not evaluated"),
        controls,
        sorted({finding.entry.number for finding in related if finding.section == "deviations"}),
        sorted({finding.entry.number for finding in related if finding.section != "deviations"}),
    )


def _result(assessment: Assessment, control: ControlEvidence) -> str:
    """Return the result of a mapped control. It passes only if each run enforced it and evaluated all its aspects."""
    result = wording.counted_result(control)
    if result == "conformed" and control.advised:
        return "advised"
    if result != "conformed":
        return wording.COUNTED_NAMES[result]
    if control.runs < len(assessment.runs) or any(test.why_not for test in control.tests):
        return "partly evaluated"
    return "passed, with limits" if control.limits else "passed"
