"""The context in which the steps of a job are analyzed: its pipeline, variables, secrets and artifacts."""

from collections.abc import Callable, Mapping
from functools import cached_property

from msgspec import Struct

from auditor.analysis.scope.declared import matches_any
from auditor.analysis.steps.context import Actions, Artifacts, Checkout, JobContext, Reference, TagKind
from auditor.analysis.steps.files.workspace import Workspace
from auditor.collectors.gocdnext import Version, expressions
from auditor.collectors.gocdnext.graph import JobOrder
from auditor.collectors.gocdnext.pipeline import Job, Pipeline, text_of
from auditor.model.configuration import Scope
from auditor.model.place import At
from auditor.readers.shell.constants import OPEN
from auditor.readers.shell.state import MAX_VALUES, Constants, Script
from auditor.readers.text.located import Text

OUTPUT_FILE = "${GOCDNEXT_OUTPUT_FILE}"
_RUN_VARIABLES = dict.fromkeys(("CI_BRANCH", "CI_CAUSE", "CI_PULL_REQUEST_BASE", "CI_TAG_NAME"), (OPEN,))
"""Built-in variables that differ between the runs of a pipeline."""


class PipelineContext(Struct, dict=True):
    """A pipeline, its file, and access to other files of the repository."""

    pipeline: Pipeline
    identity: str
    """The ID of the pipeline."""
    version: Version
    pipeline_ids: Mapping[str, str]
    """The ID of each pipeline of the repository, by name."""
    locate: Callable[[At], At]
    """Converts a position in the file to a location of the evidence."""
    locate_lines: Callable[[Text], Callable[[int], At]]
    """Returns, for a text of the file, a function from the number of a line (from 0) to its location."""
    find_script: Callable[[str], Script | None]
    """Returns a parsed script of the repository by its path."""
    trusted_projects: frozenset[str]
    """Names of the gocdnext project that are probably those of this repository."""
    file_id: str
    """The ID of the pipeline file."""
    scope: Scope
    workspace: Workspace
    read_values: Callable[[str], dict[str, str] | None] = lambda _: None
    """Returns the settings of a Helm values file of the repository by its path."""
    others: Mapping[str, Pipeline] = {}
    """The pipelines of the repository, by name."""

    @cached_property
    def order(self) -> JobOrder:
        """The order of the jobs."""
        return JobOrder(self.pipeline)

    @cached_property
    def tag_variables(self) -> dict[str, TagKind]:
        """Which kind of tag the built-in variables produce. `CI_BRANCH` contains the tag if only tags start the
        pipeline, and otherwise a branch."""
        # upstream: klinux/gocdnext server/internal/webhook/tag_push.go, up to 0.93
        causes = {start.cause for start in self.pipeline.starts}
        by_tags = "tag" in causes and causes.isdisjoint({"push", "pull_request", "poll"})
        return {"CI_PULL_REQUEST": "pull_request", "CI_BRANCH": "release" if by_tags else "moving"}

    @cached_property
    def production_secrets(self) -> frozenset[str]:
        """The secrets of the jobs and notifications that `scope.production.secrets` selects."""
        holders = (*self.pipeline.jobs.values(), *(self.pipeline.notifications or ()))
        names = {secret.text for holder in holders for secret in holder.secrets}
        return frozenset(name for name in names if matches_any(self.scope.production.secrets, name))

    @cached_property
    def causes(self) -> set[str]:
        """The causes that start the pipeline automatically, or `manual`."""
        return {start.cause for start in self.pipeline.starts if start.cause != "manual"} or {"manual"}

    @cached_property
    def branches(self) -> list[str]:
        """The branches whose pushes start the pipeline, if nothing else starts it automatically."""
        automatic = [start for start in self.pipeline.starts if start.cause != "manual"]
        has_branches = all(start.cause == "push" and start.branches for start in automatic)
        return [branch for start in automatic for branch in start.branches or ()] if has_branches else []

    def job_id(self, name: str) -> str:
        """Return the ID of a job."""
        return f"{self.identity}/{name}"

    def join_script(self, script: list[Text]) -> tuple[str, Callable[[int], At]]:
        """Join the entries of a script, and return the location of each line. gocdnext runs all entries in one shell
        with `set -e`."""
        # upstream: klinux/gocdnext server/pkg/parser/parse_job.go, up to 0.93
        places: list[At] = []
        for entry in script:
            places += map(self.locate_lines(entry), range(entry.text.count("\n") + 1))
        return "\n".join(entry.text for entry in script), lambda line: places[min(line, len(places) - 1)]


def job_variables(pipeline: Pipeline, job: Job) -> dict[str, tuple[str, ...]]:
    """Return the possible values of each variable. Variables of the job override those of the pipeline; dimensions of a
    matrix have several values."""
    values_by_name: dict[str, tuple[str, ...]] = {
        name: (value.text,) for name, value in (pipeline.variables | job.variables).items()
    }
    for name, values in (job.matrix or {}).items():
        unique_values = tuple(dict.fromkeys(value.text for value in values))
        if 0 < len(unique_values) <= MAX_VALUES:
            values_by_name[name] = unique_values
    return values_by_name


def job_context(job: Job, pipeline_context: PipelineContext, done: Mapping[str, Actions]) -> JobContext:
    """Build the context in which the steps of a job are analyzed. `done` contains the actions of other jobs by job
    ID."""
    secrets = frozenset(job.secret_names)
    context = JobContext(
        identity=pipeline_context.job_id(job.name),
        variables=job_variables(pipeline_context.pipeline, job),
        workspace=pipeline_context.workspace,
        secrets=secrets,
        production_secrets=secrets & pipeline_context.production_secrets,
        identity_tokens=tuple(token.name for token in job.id_tokens),
        environment=job.marked_environment,
        cluster=job.cluster.text if job.cluster is not None else None,
        outputs={alias: output.env.text for alias, output in job.outputs.items()},
        output_file=OUTPUT_FILE,
        artifacts=_artifacts(job, pipeline_context),
        has_cache=bool(job.cache),
        earlier_jobs=done,
        tag_variables=pipeline_context.tag_variables,
        references=_references(job, pipeline_context),
        resolves_in_scripts=pipeline_context.version == "documented",
        find_script=pipeline_context.find_script,
        read_values=pipeline_context.read_values,
        actions=Actions(checkouts={".": Checkout(".")}),  # the agent checks out the repository for every job
    )
    context.variables = {name: tuple(map(context.fill, values)) for name, values in context.variables.items()}
    return context


def script_constants(context: JobContext) -> Constants:
    """Return the values that select the branches of a job's script."""
    environment = {
        name: values
        for name, values in context.variables.items()
        if name not in context.secrets and not any("$" in value for value in values)
    }
    expressions = {f"${{{{ {name} }}}}": values for name, values in (_RUN_VARIABLES | environment).items()}
    return Constants(_RUN_VARIABLES, environment, expressions if context.resolves_in_scripts else {})


def _artifacts(job: Job, pipeline_context: PipelineContext) -> tuple[Artifacts, ...]:
    artifacts = []
    for needed in job.needs_artifacts:
        name, other = text_of(needed.from_job), needed.from_pipeline
        pipeline = pipeline_context.identity if other is None else pipeline_context.pipeline_ids.get(other.text, "")
        identity, paths = f"{pipeline}/{name}" if pipeline and name else "", tuple(path.text for path in needed.paths)
        artifacts.append(Artifacts(identity, paths, text_of(needed.dest), same_run=other is None))
    return tuple(artifacts)


def _references(job: Job, pipeline_context: PipelineContext) -> Callable[[str], list[Reference]]:
    """Return a function that finds the references in a text of the job. An output is resolved if its job declares it
    and, except in the documented version, is listed in `needs`."""
    jobs, needs = pipeline_context.pipeline.jobs, {need.text for need in job.needs}
    version = pipeline_context.version

    def resolve_reference(reference: expressions.Reference) -> Reference:
        if reference.form == "other":  # gocdnext evaluates no expressions
            return Reference("other", reference.raw, reference.start, reference.name, resolved=False)
        if reference.namespace and (reference.namespace == "secrets") != (reference.name in job.secret_names):
            name = f"{reference.namespace}.{reference.name}"  # the name alone has another value
            return Reference("other", reference.raw, reference.start, name, resolved=False)
        if reference.form != "output":
            return Reference("variable", reference.raw, reference.start, reference.name)
        other = jobs.get(reference.job)
        resolved = (
            other is not None
            and reference.alias in other.outputs
            and (other.matrix is None or bool(reference.cell))
            and (version == "documented" or reference.job in needs)
        )
        return Reference(
            "output", reference.raw, reference.start, reference.alias, pipeline_context.job_id(reference.job), resolved
        )

    return lambda text: list(map(resolve_reference, expressions.find_references(text, version))) if "$" in text else []
