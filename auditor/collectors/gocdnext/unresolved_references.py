"""Find references that gocdnext cannot resolve: to undeclared outputs, to jobs outside of `needs`, from one variable
to another, and in unsupported keys."""

from collections.abc import Iterator

from auditor.collectors.gocdnext import NEWEST, Version
from auditor.collectors.gocdnext.expressions import JobText, Reference, find_references, job_texts
from auditor.collectors.gocdnext.pipeline import UNCLEAR, Job, Pipeline
from auditor.readers.text.located import Diagnostic

_SECRET_NOT_LISTED = "secret-not-listed", "refers to a secret that is not in `secrets`, so the job fails"


def find_unresolved_references(job: Job, pipeline: Pipeline, version: Version) -> Iterator[Diagnostic]:
    """Return one diagnostic for each key and reference. With `version: documented`, expressions also work in scripts,
    and outputs of all jobs can be used."""
    seen: set[tuple[str, str]] = set()
    for job_text in job_texts(job, containing="${{"):
        for reference in find_references(job_text.text.text, version):
            if reference.form == "variable" or (job_text.key, reference.raw) in seen:
                continue
            seen.add((job_text.key, reference.raw))
            code, problem = _find_problem(job, pipeline, version, job_text, reference)
            if problem:
                yield _diagnostic(job, job_text, reference, code, problem)


def find_in_pipeline_variables(pipeline: Pipeline, version: Version) -> Iterator[Diagnostic]:
    """Return one diagnostic for each variable of the pipeline with a reference that a job cannot resolve. Every job
    resolves all these variables, even if it does not use them."""
    for name, text in pipeline.variables.items():
        job_text = JobText(f"variables.{name}", text)
        problems = (
            (job, reference, *_find_problem(job, pipeline, version, job_text, reference))
            for reference in find_references(text.text, version)
            if reference.form != "variable"
            for job in pipeline.jobs.values()
            if job.approval is None and name not in job.variables and name not in job.secret_names
        )
        for job, reference, code, problem in problems:
            if problem:
                yield _diagnostic(job, job_text, reference, code, problem)
                break


def _diagnostic(job: Job, job_text: JobText, reference: Reference, code: str, problem: str) -> Diagnostic:
    written = " ".join(reference.raw.split())[:120]
    message = f'job "{job.name}": `{written}` in `{job_text.key}` {problem}'
    return Diagnostic(code, message, job_text.text.at)


def _problem_of_variable(job: Job, pipeline: Pipeline, name: str) -> tuple[str, str]:
    """Return the problem with `${{ NAME }}` in a variable, which can refer only to secrets and built-in variables."""
    # upstream: klinux/gocdnext server/internal/scheduler/assignment.go, up to 0.93
    if job.approval is not None or name in job.secret_names or name == "CI" or name.startswith(("CI_", "GOCDNEXT")):
        return "", ""
    if name in pipeline.variables or name in job.variables or name in (job.matrix or {}):
        return "variable-of-variable", "refers to a variable instead of a secret in `secrets`, so the job fails"
    return _SECRET_NOT_LISTED


def _problem_of_namespace(job: Job, pipeline: Pipeline, reference: Reference) -> tuple[str, str]:
    """Return the problem with `${{ vars.NAME }}` or `${{ secrets.NAME }}`."""
    name = reference.name
    if reference.namespace == "secrets":
        return ("", "") if name in job.secret_names else _SECRET_NOT_LISTED
    if name in pipeline.variables or name in job.variables or name in (job.matrix or {}):
        return "", ""
    return "variable-not-declared", "refers to a variable that is not in `variables`, so the job fails"


def _find_problem(
    job: Job, pipeline: Pipeline, version: Version, job_text: JobText, reference: Reference
) -> tuple[str, str]:
    """Return the code and the text of the problem with a reference, or two empty strings."""
    if not job_text.supports_expressions and (version != "documented" or job_text.key != "script"):
        return "not-resolved", "is not resolved, because expressions are not supported there"
    if reference.form == "other":
        if version == NEWEST:
            return UNCLEAR, "is an unknown kind of reference"
        if job_text.supports_expressions:
            return "no-reference", "is not a valid reference, so the job fails"
        return "", ""
    if reference.namespace:
        return _problem_of_namespace(job, pipeline, reference)
    if reference.form == "name" and version != "documented" and job_text.key.startswith("variables."):
        return _problem_of_variable(job, pipeline, reference.name)
    if reference.form != "output":
        return "", ""
    other = pipeline.jobs.get(reference.job)
    if other is None:
        return "output-no-job", f'refers to "{reference.job}", which is not a job of this pipeline, so the job fails'
    if version != "documented" and reference.job not in {need.text for need in job.needs}:
        return "output-not-needed", f'refers to "{reference.job}", which is not in `needs`, so the job fails'
    if reference.alias not in other.outputs:
        return "output-not-declared", f'refers to an output that "{reference.job}" does not declare, so the job fails'
    if other.matrix is not None and not reference.cell:
        return "output-no-cell", f'does not specify a matrix cell of "{reference.job}", so the job fails'
    return "", ""
