"""Find references that gocdnext cannot resolve: to undeclared outputs, to jobs outside of `needs`, and in unsupported
keys."""

from __future__ import annotations

from auditor.collectors.gocdnext import Version
from auditor.collectors.gocdnext.expressions import JobText, Reference, find_references, job_texts
from auditor.collectors.gocdnext.pipeline import Job, Pipeline
from auditor.readers.text.located import Diagnostic


def find_unresolved_references(job: Job, pipeline: Pipeline, version: Version) -> list[Diagnostic]:
    """Return one diagnostic for each key and reference. With `version: documented`, expressions also work in scripts,
    and outputs of all jobs can be used."""
    diagnostics: list[Diagnostic] = []
    seen: set[tuple[str, str]] = set()
    for job_text in job_texts(job, containing="${{"):
        for reference in find_references(job_text.text.text):
            if reference.form == "variable" or (job_text.key, reference.raw) in seen:
                continue
            seen.add((job_text.key, reference.raw))
            code, problem = _find_problem(job, pipeline, version, job_text, reference)
            if problem:
                diagnostics.append(
                    Diagnostic(
                        code,
                        f'job "{job.name}": `{_format_reference(reference)}` in `{job_text.key}` {problem}',
                        job_text.text.at,
                    )
                )
    return diagnostics


def _format_reference(reference: Reference) -> str:
    return " ".join(reference.raw.split())[:120]


def _find_problem(
    job: Job, pipeline: Pipeline, version: Version, job_text: JobText, reference: Reference
) -> tuple[str, str]:
    """Return the code and the text of the problem with a reference, or two empty strings."""
    if not job_text.supports_expressions and (version == "0.93" or job_text.key != "script"):
        return "not-resolved", "is not resolved, because expressions are not supported there"
    if reference.form == "other":
        if job_text.supports_expressions:
            return "no-reference", "is not a valid reference, so the job fails"
        return "", ""
    if reference.form != "output":
        return "", ""
    other = pipeline.jobs.get(reference.job)
    if other is None:
        return "output-no-job", f'refers to "{reference.job}", which is not a job of this pipeline, so the job fails'
    if version == "0.93" and reference.job not in {need.text for need in job.needs}:
        return "output-not-needed", f'refers to "{reference.job}", which is not in `needs`, so the job fails'
    if reference.alias not in other.outputs:
        return "output-not-declared", f'refers to an output that "{reference.job}" does not declare, so the job fails'
    if other.matrix is not None and not reference.cell:
        return "output-no-cell", f'does not specify a matrix cell of "{reference.job}", so the job fails'
    return "", ""
