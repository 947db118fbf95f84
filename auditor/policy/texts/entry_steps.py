"""Add to the findings about outsiders where their value enters a job and where it becomes code."""

from msgspec.structs import replace

from auditor.model.evidence import Evidence
from auditor.model.report import Finding, FindingStep, Result

CONTROL = "pipelines.pr_never_publishes"


def with_steps(result: Result, evidence: Evidence) -> Result:
    """Return a result whose findings have steps if they point to an input that outsiders choose."""
    if result.control != CONTROL or not result.findings or result.subject not in evidence.job:
        return result
    job = evidence.job[result.subject]
    pipeline = evidence.pipeline.get(job.pipeline)
    starts = (pipeline.starts if pipeline is not None else None) or []

    def add_steps(finding: Finding) -> Finding:
        item = next((each for each in job.inputs or () if each.outsiders and each.at == finding.at), None)
        if item is None:
            return finding
        triggers = [start for start in starts if start.event == item.source][:1]
        steps = [FindingStep(text=f"`{start.event}` starts the workflow.", at=start.at) for start in triggers]
        if item.entered:
            steps.append(FindingStep(text=f"`{item.name}` enters the job.", at=item.entered))
        return replace(finding, steps=[*steps, FindingStep(text=f"`{item.name}` becomes code.", at=item.at)])

    return replace(result, findings=list(map(add_steps, result.findings)))
