"""Find the deployments to production: in the lists of environments, and in the runs of jobs without a `deploy` marker."""

from collections.abc import Iterator
from datetime import datetime
from functools import partial
from typing import Literal

from msgspec import Struct

from auditor.analysis.scope.declared import matches_any
from auditor.analysis.vocabulary.stages import names_production, undeclared_reason
from auditor.collectors.gocdnext.server.admin import LOOKBACK
from auditor.collectors.gocdnext.server.definitions import Definition
from auditor.collectors.gocdnext.server.deployments.attempts import FAILED, AttemptGroup, group_attempts, read_attempts
from auditor.collectors.gocdnext.server.missing import Missing, Once
from auditor.collectors.gocdnext.server.projects import Project
from auditor.collectors.gocdnext.server.records import Attempt, Environment, JobRun, Run
from auditor.model.gap import Gap
from auditor.model.ids import join_id
from auditor.model.place import At

Outcome = Literal["succeeded", "failed", "running"]
ADD_MARKER = "Add `deploy: {environment: production}` to the job."
DEFAULT_ENVIRONMENT = "production"
"""The environment of a job that names none."""


class RunContext(Struct, frozen=True):
    """A run with the definitions of its pipeline."""

    run: Run
    commit: str
    git: Definition | None
    """The definition that Git contained for this run, or today's. None if Git has no such pipeline."""
    is_historical: bool
    """Whether `git` is known to be the definition of that time."""
    server: Definition | None
    """Today's definition on the server."""

    @property
    def definitions(self) -> list[Definition]:
        return [definition for definition in (self.git, self.server) if definition is not None]

    def deploying_jobs(self) -> dict[str, str]:
        """Return the jobs that deploy to production, each with its environment or ""."""
        return {name: env for d in reversed(self.definitions) for name, env in d.deploying_jobs.items()}


class PastDeployment(Struct, kw_only=True):
    """A deployment to production, before its approvals are read."""

    environment: str
    times: list[datetime]
    """The start of each attempt or job, the earliest first."""
    outcome: Outcome
    location: At
    context: Once[RunContext]
    run_id: str = ""
    attempt: Attempt | None = None
    """Its first entry in the list of the environment. None if its jobs have no `deploy` marker."""
    is_repeat: bool = False
    environment_id: str = ""
    previous: PastDeployment | None = None
    """The last successful deployment to the environment."""

    @property
    def when(self) -> datetime:
        return self.times[0]


class Finder:
    """Finds the deployments of a project. `gaps` explains which ones may be missing."""

    def __init__(self, project: Project) -> None:
        self.project, self._scope = project, project.server.context.scope
        self.gaps: list[Gap] = []
        self._definitions = list(project.readable_definitions())
        path = project.path("environments")
        self.environments = Once(lambda: project.api.entries(path, "environments", Environment, page=path))
        self._contexts: dict[str, Once[RunContext]] = {}

    def add_gap(self, name: str, error: Missing) -> None:
        """Record that deployments may be missing. `name` distinguishes the causes."""
        self.gaps.append(error.gap("deployment", join_id(self.project.repository.name, name)))

    def context_of(self, run_id: str | None) -> Once[RunContext]:
        """Return the reader of a run."""
        return self._contexts.setdefault(run_id or "", Once(partial(self._read_context, run_id)))

    def _read_context(self, run_id: str | None) -> RunContext:
        if not run_id:
            raise Missing("gocdnext has deleted the run of this deployment.", code="deployment.deleted-run")
        project, repository = self.project, self.project.repository
        run = project.run(run_id)
        commit = project.commit_of(run)
        earlier = repository.reviewed_pipelines(commit, project.server.start - LOOKBACK)
        git = (repository.pipelines() if earlier is None else earlier).get(run.pipeline_name)
        try:
            server = project.definition(run.pipeline_name) if run.pipeline_name in project.pipelines else None
        except Missing:
            server = None
        return RunContext(run, commit, git, earlier is not None, server)

    def known_environments(self) -> set[str]:
        """Return the names that jobs deploy to."""
        named = {job.environment for definition in self._definitions for job in definition.jobs.values()}
        return named | {environment.name for environment in self.environments() if environment.total_deploys}

    def find(self) -> list[PastDeployment]:
        """Return the deployments of the audit period, oldest first. Raises Missing."""
        listed = [
            deployment
            for environment in self.environments()
            if self._is_production(environment)
            for deployment in self._listed(environment)
        ]
        self._check_definitions()
        self._check_deleted_environments()
        unlisted = self._unlisted({deployment.run_id for deployment in listed})
        found = sorted([*listed, *unlisted], key=lambda deployment: deployment.when)
        latest: dict[str, PastDeployment] = {}
        for deployment in found:
            deployment.previous = latest.get(deployment.environment)
            if deployment.outcome == "succeeded":
                latest[deployment.environment] = deployment
        return [deployment for deployment in found if any(map(self.project.is_in_period, deployment.times))]

    def _is_production(self, environment: Environment) -> bool:
        name, scope = environment.name, self._scope
        if matches_any(scope.production.environments, name):
            return True
        if any(name in definition.deploying_jobs.values() for definition in self._definitions):
            return True
        if environment.total_deploys and names_production(name) and not matches_any(scope.stage.environments, name):
            hint = "Add it to `scope.production.environments`."
            reason, source = undeclared_reason(name), environment.location.source
            missing = Missing(reason, hint, source, code="environment.undeclared", values=(name,))
            self.add_gap(f"environments/{name}", missing)
        return False

    def _listed(self, environment: Environment) -> Iterator[PastDeployment]:
        try:
            found = read_attempts(self.project, environment)
        except Missing as error:
            self.add_gap(f"environments/{environment.name}", error)
            return
        for group in group_attempts(found.attempts, partial(self._count_abandoned, environment.name)):
            yield PastDeployment(
                environment=environment.name,
                times=[attempt.created_at for attempt in group.attempts],
                outcome=_outcome(group.statuses),
                location=group.first.location,
                context=self.context_of(group.first.run_id),
                run_id=group.first.run_id or "",
                attempt=group.first,
                is_repeat=group.is_repeat or (not found.is_complete and self._is_old_run(group, found.attempts[0])),
                environment_id=environment.id,
            )

    def _count_abandoned(self, environment: str, run_id: str) -> int:
        """Return how many jobs of a run failed to deploy to an environment and never ran again."""
        try:
            context = self.context_of(run_id)()
        except Missing:  # the approvals of the deployment are then unknown
            return 0
        return sum(
            job.status in FAILED and not job.attempt
            for _, job in started_jobs(context.run, context.deploying_jobs())
            if any(definition.marked_environment(job.name) == environment for definition in context.definitions)
        )

    def _is_old_run(self, group: AttemptGroup, oldest: Attempt) -> bool:
        """Return whether a later attempt belongs to a run whose first attempt is older than the list."""
        if not group.first.attempt or not self.project.is_in_period(group.first.created_at):
            return False
        try:
            return self.context_of(group.first.run_id)().run.created_at < oldest.created_at
        except Missing:
            return False

    def _check_definitions(self) -> None:
        """Add a gap for each pipeline whose deployments the lists may not contain."""
        for name in self.project.pipelines:
            try:
                definition = self.project.definition(name)
                unread = [] if definition.deploying_jobs else self.project.unread_jobs(name)
            except Missing as error:
                self.add_gap(name, error)
                continue
            source, deploying = definition.document.source, definition.deploying_jobs
            if deploying and not any(map(definition.marked_environment, deploying)):
                reason = (
                    f"Job `{min(deploying)}` of pipeline `{name}` has no `deploy` marker, so gocdnext does not record "
                    "each of its deployments."
                )
                values = (min(deploying), name)
                missing = Missing(reason, ADD_MARKER, source, code="deployment.no-marker", values=values)
                self.add_gap(name, missing)
            elif unread:
                reason = f"It is unknown whether job `{unread[0]}` of pipeline `{name}` deploys."
                hint = "Add `deploy:` with its environment to each job that deploys."
                self.add_gap(
                    name, Missing(reason, hint, source, code="deployment.unknown-job", values=(unread[0], name))
                )

    def _check_deleted_environments(self) -> None:
        """Add a gap if an environment was deleted, because its deployments are deleted with it."""
        for event in self.project.logged_events("environment.delete")[-1:]:
            reason = f"An environment was deleted on {event.when:%Y-%m-%d}, so some deployments may be missing."
            values, source = (f"{event.when:%Y-%m-%d}",), event.location.source
            self.add_gap("environments", Missing(reason, source=source, code="environment.deleted", values=values))

    def _unlisted(self, listed_runs: set[str]) -> Iterator[PastDeployment]:
        """Yield the runs in which a job changed production without an entry in the list of an environment."""
        pipelines = {definition.pipeline.name for definition in self._definitions if definition.deploying_jobs}
        try:
            runs = self.project.recent_runs()
        except Missing as error:
            self.add_gap("runs", error)
            return
        for summary in runs:
            if summary.pipeline_name not in pipelines or summary.id in listed_runs:
                continue
            read = self.context_of(summary.id)
            try:
                context = read()
            except Missing as error:
                self.add_gap("runs", error)
                continue
            deploying = context.deploying_jobs()
            started = started_jobs(context.run, deploying)
            if started:
                yield PastDeployment(
                    environment=next(filter(None, (deploying[job.name] for _, job in started)), DEFAULT_ENVIRONMENT),
                    times=[time for time, _ in started],
                    outcome=_outcome([job.status for _, job in started]),
                    location=started[0][1].location,
                    context=read,
                    run_id=summary.id,
                )


def started_jobs(run: Run, names: dict[str, str]) -> list[tuple[datetime, JobRun]]:
    """Return the jobs with these names that have started, each with its last start, the earliest first."""
    started = [(job.started_at, job) for job in run.jobs if job.name in names and job.started_at is not None]
    return sorted(started, key=lambda pair: pair[0])


def _outcome(statuses: list[str]) -> Outcome:
    if any(status in FAILED for status in statuses):
        return "failed"
    return "succeeded" if all(status == "success" for status in statuses) else "running"
