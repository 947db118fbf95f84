"""Read from a report which jobs change production, or may do so."""

from auditor.model.report import Report, Result
from auditor.reports.common.shared import WHOLE_CONTROL


def list_deploying(report: Report) -> list[Result]:
    """Return one result for each production job, which states whether it needs an approval."""
    results = (
        result
        for result in report.results
        if result.control == "duties.production_gated" and result.status != "not_applicable"
    )
    return list({result.subject: result for result in results if result.subject != WHOLE_CONTROL}.values())


def has_unknown_target(report: Report, job: Result) -> bool:
    """Return whether it is unknown if a job changes production."""
    kinds = (report.gaps[reason.gap].kind for reason in job.reasons if reason.gap is not None)
    return any(kind.startswith("job.touches") for kind in kinds)


def list_doubtful(report: Report) -> list[str]:
    """Return the IDs of the jobs that may change production, and that a declaration in auditor.yaml settles."""
    # Only the hint distinguishes these gaps from those that no declaration settles.
    paths = {gap.path for gap in report.gaps if "`excluded_jobs`" in gap.hint}
    return [job.subject for job in list_deploying(report) if job.subject in paths and has_unknown_target(report, job)]
