"""One version of a pipeline, from Git or from the server, and what its jobs do to production."""

from collections.abc import Iterable
from functools import cached_property, partial

from auditor.analysis.production.decision import decide
from auditor.analysis.scope.declared import matches_any, on_production
from auditor.analysis.scope.services import find_service
from auditor.analysis.steps.files.workspace import Workspace
from auditor.collectors.gocdnext import Version, files
from auditor.collectors.gocdnext.context import PipelineContext
from auditor.collectors.gocdnext.graph import JobOrder
from auditor.collectors.gocdnext.jobs import analyze_jobs, job_facts
from auditor.collectors.gocdnext.pipeline import Approval, Pipeline
from auditor.evidence.context import CollectContext
from auditor.model.facts import pipelines as facts
from auditor.model.facts.actions import Touch
from auditor.model.ids import id_prefix
from auditor.readers.text.document import Document

POLICY_PIPELINE = "_compliance"
"""The pipeline that the server adds for its compliance policies."""
POLICY_PREFIX = "_compliance_"
"""The beginning of the names of stages and jobs that these policies add."""


class Definition:
    """A pipeline and the document that contains it. `workspace` provides the scripts that its jobs run."""

    def __init__(
        self,
        pipeline: Pipeline,
        document: Document,
        version: Version,
        workspace: Workspace,
        context: CollectContext,
        repository: str = "",
    ) -> None:
        self._prefix = id_prefix(repository) if repository and find_service(context.scope, repository) else ""
        self.pipeline, self.document, self.order = pipeline, document, JobOrder(pipeline)
        self._version, self._workspace, self._scope = version, workspace, context.scope
        self.locate = partial(files.locate_in, document)

    @cached_property
    def jobs(self) -> dict[str, facts.Job]:
        """Return the effects of each job, by name."""
        name = self.pipeline.name
        context = PipelineContext(
            self.pipeline,
            self._prefix + name,
            self._version,
            {name: self._prefix + name},
            self.locate,
            files.line_finder(self.document),
            self._workspace.script,
            frozenset(),
            self.document.uri,
            self._scope,
            self._workspace,
        )
        analyzed = analyze_jobs(context)
        decide(list(analyzed.values()), self._scope, is_complete=False)
        jobs = (item[1] for item in job_facts(context, analyzed) if isinstance(item, tuple))
        return {job.name: job for job in jobs if isinstance(job, facts.Job)}

    def production_changes(self, name: str) -> list[Touch]:
        """Return the actions of a job that are known to change production."""
        touches = self.jobs[name].touches or ()
        return [touch for touch in touches if touch.verb != "observe" and on_production(touch, self._scope)]

    @cached_property
    def production_jobs(self) -> list[str]:
        """Return the jobs that change production."""
        return [name for name in self.jobs if self.production_changes(name) or self._is_marked_production(name)]

    @cached_property
    def deploying_jobs(self) -> dict[str, str]:
        """Return the jobs that deploy to production or migrate it, each with the name of its environment."""
        jobs = {}
        for name in self.production_jobs:
            changes = [touch for touch in self.production_changes(name) if touch.verb != "rollback"]
            if marked := self.marked_environment(name):
                jobs[name] = marked
            elif changes and name in self.pipeline.jobs:
                jobs[name] = changes[0].environment
        return jobs

    @cached_property
    def unread_jobs(self) -> list[str]:
        """Return the jobs whose commands could not be analyzed, so that they may change production."""
        return [name for name, job in self.jobs.items() if job.touches is None]

    @cached_property
    def incomplete_on_server(self) -> set[str]:
        """Return the jobs whose effects the YAML of the server can hide, because it lacks notifications and
        `id_tokens`."""
        return {name for name, job in self.jobs.items() if job.notification or job.id_tokens}

    def marked_environment(self, name: str) -> str:
        """Return the environment in the `deploy` marker of a job, or ""."""
        job = self.pipeline.jobs.get(name)
        environment = job.deploy.environment if job is not None and job.deploy is not None else None
        return environment.text.strip() if environment is not None else ""

    def _is_marked_production(self, name: str) -> bool:
        environment = self.marked_environment(name)
        return bool(environment) and matches_any(self._scope.production.environments, environment)

    def receives_production_secret(self, name: str) -> bool:
        """Return whether a job receives a secret in `scope.production.secrets`."""
        return any(matches_any(self._scope.production.secrets, secret.name) for secret in self.jobs[name].secrets)

    def follows_production(self, name: str) -> bool:
        """Return whether a job changes production, or runs after a job that does."""
        return any(job == name or self.order.precedes(job, name) for job in self.production_jobs)

    def gates_before(self, names: Iterable[str]) -> dict[str, Approval]:
        """Return the approval gates that one of these jobs waits for, by name."""
        jobs = (job for name in names for job in self.order.jobs_before(name))
        return {job.name: job.approval for job in jobs if job.approval is not None}


type Definitions = dict[str, Definition]
"""Name of a pipeline -> its definition."""
