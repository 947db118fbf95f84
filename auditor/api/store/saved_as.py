"""Record in a report where people find the run that a job has saved."""

from msgspec.structs import replace

from auditor.model.report import Report
from auditor.model.run import Run, SavedAs
from auditor.readers import ci_environment
from auditor.runs.store import Store


def add_saved_as(report: Report, run: Run | None, store: Store) -> Report:
    """Return the report with `saved_as`. It is unchanged if it was not saved, or if a person ran the audit."""
    if run is None or not is_job(run):
        return report
    place = store.objects.name
    workflow_run = ci_environment.find_workflow_run() if ci_environment.is_runs_artifact(place) else ""
    return replace(report, saved_as=SavedAs(report=str(run.number), store=place, workflow_run=workflow_run))


def is_job(run: Run) -> bool:
    """Return whether a CI system or a scheduler has written a run."""
    return run.provenance is not None and bool(run.provenance.system)
