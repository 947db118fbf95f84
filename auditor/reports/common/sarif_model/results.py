"""Results for both SARIF profiles. The first finding is the location of a result, and the others are related
locations, as are the steps of a path to production."""

from collections.abc import Callable, Iterator

import sarif_om

from auditor.errors import NothingToUpload
from auditor.model.place import At
from auditor.model.report import Finding, Report, Result
from auditor.reports.common.fallback_locations import FileLocator
from auditor.reports.common.questions import list_ids
from auditor.reports.common.sarif_model import baseline, locations, messages, upload_check
from auditor.reports.common.sarif_model.identity import fingerprints
from auditor.reports.common.sarif_model.rules import rule_indices
from auditor.reports.common.services import proof
from auditor.reports.common.shared import LEVELS, describe_waiver, reasons, severity, waiver_of, worst_first
from auditor.reports.common.words import CONFIRMED, KNOWN

KINDS = {
    "fail": "fail",
    "waived": "fail",
    KNOWN: "fail",
    "pass": "pass",
    "not_applicable": "notApplicable",
    "unknown": "open",
    CONFIRMED: "review",
    "error": "open",
}
"""Status -> kind in SARIF."""
_SUPPRESSED = frozenset({"waived", KNOWN})
MOST_LOCATIONS = 100
"""Maximum number of locations of a result that code scanning stores."""

type Physical = Callable[[Finding], sarif_om.PhysicalLocation | None]
"""Returns the location of a finding, or None if it has no address."""


def all_results(report: Report) -> Iterator[sarif_om.Result]:
    """Yield every result of every status, worst first."""
    waived = any(result.status in _SUPPRESSED for result in report.results)
    sarif_results = _results(report)
    if report.comparison is not None:
        sarif_results = iter(baseline.with_baseline_state(report, report.comparison, list(sarif_results)))
    for sarif_result in sarif_results:
        if waived:  # SARIF 2.1.0, 3.27.23: either all results of a run have suppressions, or none
            sarif_result.suppressions = sarif_result.suppressions or []
        yield sarif_result


def _results(report: Report) -> Iterator[sarif_om.Result]:
    """Yield the results for the full profile."""
    indices, ids = rule_indices(report), list_ids(report)
    for result in worst_first(report):
        sarif_result = _result(
            report,
            result,
            indices,
            lambda finding: locations.physical_location(report, finding.at),
            limit=messages.UNLIMITED,
        )
        kind = KINDS[result.status]
        sarif_result.kind, sarif_result.level = kind, LEVELS[severity(report, result)] if kind == "fail" else "none"
        sarif_result.locations = [_location(report, result)]
        sarif_result.properties = {
            "aspect": result.aspect,
            "container": result.container,
            "enforced": result.enforced,
            "status": result.status,
            "subject": result.subject,
            **({"questions": ids[result.key]} if result.key in ids else {}),
        }
        sarif_result.suppressions = [_suppression(report, result)] if result.status in _SUPPRESSED else None
        yield sarif_result


def uploadable_results(report: Report) -> list[sarif_om.Result]:
    """Return the results for code scanning, worst first, each with a file of the repository (see `upload_check`).

    Raises NothingToUpload if there is no file to show a result in. Leaving the result out would close its alert.
    """
    locator, indices, ids = FileLocator(report), rule_indices(report), list_ids(report)

    def physical_location_of(finding: Finding) -> sarif_om.PhysicalLocation | None:
        location = locator.in_repository(finding.at)
        return locations.below_root(location.path, location.at) if location else None

    sarif_results = []
    for result in upload_check.results_to_upload(report):
        location = locator.locate(result)
        if location is None:
            raise NothingToUpload(
                f"No file was written: no file of the repository was read, so {result.control} for {result.subject} has no location.",
                "Commit an `auditor.yaml`, or use `--format sarif`, which does not need a location.",
            )
        sarif_result = _result(report, result, indices, physical_location_of, location.real_location)
        sarif_result.level = LEVELS[severity(report, result)] if result.status == "fail" else "warning"
        sarif_result.properties = (
            {"questions": ids[result.key]} if result.status == "unknown" and result.key in ids else None
        )
        sarif_result.locations = [sarif_om.Location(physical_location=locations.below_root(location.path, location.at))]
        sarif_result.related_locations = [
            location for location in sarif_result.related_locations or [] if location.physical_location
        ][:MOST_LOCATIONS] or None
        sarif_results.append(sarif_result)
    return sarif_results


def _result(
    report: Report,
    result: Result,
    indices: dict[str, int],
    physical: Physical,
    real_location: str = "",
    limit: int = messages.LONGEST_SENTENCE,
) -> sarif_om.Result:
    """Return the parts of a result that both profiles have."""
    related: list[sarif_om.Location] = []

    def relate(finding: Finding) -> sarif_om.PhysicalLocation | None:
        where, message = physical(finding), sarif_om.Message(text=messages.plain_text(finding.message, limit))
        related.append(sarif_om.Location(id=len(related) + 1, physical_location=where, message=message))
        return where

    further = []
    for number, finding in enumerate(result.findings[1:], 1):
        linked = relate(finding) and (number <= MOST_LOCATIONS or limit == messages.UNLIMITED)
        further.append((finding, number if linked else 0))
    path = proof(report, result)
    for number, step in enumerate(path.steps if path is not None else (), 1):
        relate(Finding(message=f"Step {number}: {step.text}", at=step.at))
    flows = [_code_flow(finding, physical, limit) for finding in result.findings[:MOST_LOCATIONS] if finding.steps]
    return sarif_om.Result(
        code_flows=list(filter(None, flows)) or None,
        rule_id=result.control,
        rule_index=indices[result.control],
        message=sarif_om.Message(text=messages.text(report, result, further, real_location, limit=limit)),
        partial_fingerprints=fingerprints(result),
        related_locations=related or None,
    )


def _code_flow(finding: Finding, physical: Physical, limit: int) -> sarif_om.CodeFlow | None:
    """Return the steps of a finding, None if none of them has a file."""
    steps = [
        sarif_om.Location(physical_location=where, message=sarif_om.Message(text=messages.plain_text(step.text, limit)))
        for step in finding.steps or ()
        if (where := physical(Finding(message=step.text, at=step.at)))
    ]
    thread = sarif_om.ThreadFlow(locations=[sarif_om.ThreadFlowLocation(location=step) for step in steps])
    return sarif_om.CodeFlow(thread_flows=[thread]) if steps else None


def _location(report: Report, result: Result) -> sarif_om.Location:
    """Return the location of a result. It contains the file, if there is one, the resource, and the first finding as
    the message."""
    location = sarif_om.Location(logical_locations=[locations.logical_location(report, result)])
    gap = next((report.gaps[reason.gap] for reason in result.reasons if reason.gap is not None), None)
    if result.findings:
        finding = result.findings[0]
        location.physical_location = locations.physical_location(report, finding.at)
        location.message = sarif_om.Message(text=messages.plain_text(finding.message, messages.UNLIMITED))
    elif gap is not None and gap.source:
        location.physical_location = locations.physical_location(report, At(source=gap.source, line=gap.line))
    elif result.reasons and (at := result.reasons[0].at):
        location.physical_location = locations.physical_location(report, at)
    return location


def _suppression(report: Report, result: Result) -> sarif_om.Suppression:
    """Return the suppression of a waived or existing finding. Its `state` is written as `status` (see `serialize`)."""
    line = waiver_of(report, result)
    location = locations.physical_location(report, line.at) if line is not None and line.at else None
    return sarif_om.Suppression(
        kind="external",
        state="accepted",
        justification=describe_waiver(report, result) or " ".join(reasons(report, result)) or "waived",
        location=sarif_om.Location(physical_location=location) if location else None,
    )
