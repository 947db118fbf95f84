"""Find the project of a repository on the server, and read its pipelines and runs."""

from collections.abc import Iterator
from contextlib import suppress
from datetime import datetime, timedelta
from functools import partial
from itertools import islice

from auditor.collectors.gocdnext import ADMIN_TOKEN, PIPELINES, TOKEN, Config
from auditor.collectors.gocdnext.server import admin_file, records
from auditor.collectors.gocdnext.server.admin import Admin, AdminSource, log_start
from auditor.collectors.gocdnext.server.api import Api, entries_of, path_of
from auditor.collectors.gocdnext.server.definitions import POLICY_PIPELINE, Definition
from auditor.collectors.gocdnext.server.missing import Missing, Once
from auditor.collectors.gocdnext.server.people import People
from auditor.collectors.gocdnext.server.repository import Repository
from auditor.collectors.gocdnext.starts import normalize_url
from auditor.evidence.context import CollectContext
from auditor.readers.http.errors import RETRY_HINT
from auditor.readers.text.files import Unreadable
from auditor.readers.text.json_locations import ResponseDocument
from auditor.readers.text.times import parse_time
from auditor.words import sentence

MAX_WAIT = timedelta(days=7)
"""How long an approval gate waits by default. A run that is this much older than the audit period can deploy in it."""
type _Detail = tuple[records.ProjectDetail, ResponseDocument]


class Server:
    """A server with everything that its projects share."""

    def __init__(self, config: Config, context: CollectContext) -> None:
        self.config, self.context = config, context
        self.api = Api(config.url, TOKEN, context)
        self.temporary_errors = self.api.temporary_errors
        """The temporary errors of the server and of the proxy for administrative responses."""
        period = config.period(context.as_of)
        self.start, self.end = parse_time(period.start), parse_time(period.end)
        self.is_open = False
        """Whether the server is known to accept requests without credentials."""
        self.admin = Admin(self._open_admin)
        self.people = Once(lambda: People(context.scope, self.admin.users().values()))
        self.projects = Once(lambda: self.api.entries("/projects", "projects", records.Project, "slug"))
        self.gate_groups: set[str] = set()
        """Names of the groups in the approval gates that were read."""
        self._details: dict[str, Once[_Detail]] = {}

    def admin_server(self) -> AdminSource:
        """Return the server or the proxy that provides the administrative responses."""
        url = self.config.admin_url
        api = Api(url, ADMIN_TOKEN, self.context, "admin_url") if url else self.api
        api.temporary_errors = self.temporary_errors
        return AdminSource(api, log_start(self.start), self.end)

    def _open_admin(self) -> AdminSource:
        if self.is_open:
            reason = "Authentication is turned off in gocdnext, so anyone can approve a deployment or change a group."
            hint = "Turn on authentication first (credentials.auth_enabled)."
            raise Missing(reason, hint, code="gocdnext.no-authentication")
        if self.config.admin_file:
            return admin_file.read(self.context.root / self.config.admin_file, self.api.url, self.context)
        return self.admin_server()

    def _detail(self, slug: str) -> _Detail:
        read = partial(
            self.api.get, path_of("projects", slug, runs=1), records.ProjectDetail, path_of("projects", slug)
        )
        return self._details.setdefault(slug, Once(read))()

    def find_project(self, repository: Repository) -> Project:
        """Return the project that builds a repository. Raises Missing."""
        if self.config.project:
            if all(project.slug != self.config.project for project in self.projects()):
                reason = f"gocdnext has no project `{self.config.project}`."
                hint = "Correct `sources.gocdnext.project`, or remove it."
                raise Missing(
                    reason, hint, code="gocdnext.missing-project", values=(self.config.project,), hint_type="source"
                )
            return Project(self, repository, *self._detail(self.config.project))
        name = repository.name.rpartition("/")[2].lower()
        likely = [p for p in self.projects() if p.slug.lower() == name or repository.contains(_latest_commit(p))]
        if not repository.urls and len(self.projects()) == 1:
            likely = self.projects()

        def reads_repository(project: records.Project) -> bool:
            if (project.config_path.strip("/") or PIPELINES) != repository.config_path:
                return False
            source = self._detail(project.slug)[0].scm_source
            url = normalize_url(source.url) if source is not None else ""
            return url in repository.urls if repository.urls and url else project in likely

        slugs = sorted(project.slug for project in likely if reads_repository(project))
        if not slugs and repository.urls:
            slugs = [project.slug for project in islice(filter(reads_repository, self.projects()), 1)]
        if len(slugs) == 1:
            return Project(self, repository, *self._detail(slugs[0]))
        files = f"`{repository.config_path}` of {repository.name}"
        reason = f"No project in gocdnext reads {files}."
        if slugs:
            reason = f"The projects `{slugs[0]}` and `{slugs[1]}` in gocdnext both read {files}."
        hint = "Set `sources.gocdnext.project` to the slug of the project."
        values = (*slugs[:2], repository.config_path, repository.name)
        raise Missing(reason, hint, code="gocdnext.unknown-project", values=values, hint_type="source")


def _latest_commit(project: records.Project) -> str:
    return project.latest_run_meta.revision if project.latest_run_meta is not None else ""


class Project:
    """A project on the server with its repository. All methods raise Missing."""

    def __init__(
        self, server: Server, repository: Repository, detail: records.ProjectDetail, document: ResponseDocument
    ) -> None:
        self.server, self.repository, self.api = server, repository, server.api
        self.id, self.slug, self.location = detail.project.id, detail.project.slug, document.at("project", "slug")
        self._latest_run_at = detail.project.latest_run_at
        if detail.scm_source is not None and detail.scm_source.url:
            repository.urls.add(normalize_url(detail.scm_source.url))
            repository.default_branch = repository.default_branch or detail.scm_source.default_branch
        pipelines = entries_of(document, self.path(), "pipelines", records.ProjectPipeline)
        self.pipelines = {entry.name: entry for entry in pipelines if entry.name != POLICY_PIPELINE}
        self._definitions = {name: Once(partial(self._read_definition, name)) for name in self.pipelines}
        self.recent_runs = Once(lambda: list(self._list_runs()))
        """Returns the runs that can have deployed in the audit period, newest first."""
        self._runs: dict[str, Once[records.Run]] = {}

    def path(self, *parts: str, **parameters: str | int) -> str:
        """Return a path below the project. Its web pages have the same paths."""
        return path_of("projects", self.slug, *parts, **parameters)

    def definition(self, name: str) -> Definition:
        """Return the definition that the server runs for a pipeline."""
        return self._definitions[name]()

    def unread_jobs(self, name: str) -> list[str]:
        """Return the jobs of a pipeline whose effects are unknown. Git provides the parts that the YAML of the server
        lacks."""
        if unread := self.definition(name).unread_jobs:
            return unread
        git = self.repository.pipelines().get(name)
        return [] if git is None else [job for job in git.unread_jobs if job in git.incomplete_on_server]

    def readable_definitions(self) -> Iterator[Definition]:
        """Yield the definitions on the server and those of the default branch, as far as they can be read."""
        for read in self._definitions.values():
            with suppress(Missing):
                yield read()
        with suppress(Missing):
            yield from self.repository.pipelines().values()

    def _read_definition(self, name: str) -> Definition:
        path = path_of("pipelines", self.pipelines[name].id, "yaml")
        text, response = self.api.get(path, records.PipelineText, self.path())
        uri = f"{self.api.url}{self.path()}/{name}.yaml"
        document = self.server.context.rendered(uri, text.yaml.encode(errors="replace"), query=f"GET /api/v1{path}")
        try:
            return self.repository.parse(document, f"{name}.yaml")
        except Unreadable as error:
            reason = sentence(f"The definition of pipeline `{name}` on the server could not be read: {error.reason}")
            raise Missing(reason, code="gocdnext.unreadable-pipeline", values=(name,), source=response.source) from None

    def _list_runs(self) -> Iterator[records.RunSummary]:
        """Yield the runs, newest first. The list has no date filter, so it is read until the runs are old enough."""
        path, seen = path_of("runs", project=self.slug, limit=200), set()
        for run in self.api.paged(path, "runs", records.RunSummary, "cause", self.path("runs")):
            if run.created_at < self.server.start - MAX_WAIT:
                return
            if run.id not in seen:  # a new run moves the others to the next page
                seen.add(run.id)
                yield run
        if not seen and self._latest_run_at is not None:  # an unknown slug has an empty list
            reason = f"gocdnext lists no runs of project `{self.slug}`. It may have been renamed."
            raise Missing(reason, RETRY_HINT, code="gocdnext.no-runs", values=(self.slug,))

    def run(self, identity: str) -> records.Run:
        """Return a run with its jobs."""
        return self._runs.setdefault(identity, Once(partial(self._read_run, identity)))()

    def _read_run(self, identity: str) -> records.Run:
        run, document = self.api.get(path_of("runs", identity, logs=0), records.Run, path_of("runs", identity))
        run.location = document.at("counter")
        for number, stage in enumerate(run.stages or ()):
            locations = document.each("stages", number, "jobs", show="name") if stage.jobs else ()
            for job, (at, _) in zip(stage.jobs or (), locations, strict=True):
                job.location, job.stage = at, stage.ordinal
        return run

    def run_url(self, identity: str) -> str:
        """Return the web page of a run."""
        return self.api.url + path_of("runs", identity)

    def commit_of(self, run: records.Run) -> str:
        """Return the commit of this repository that a run used, or ""."""
        commits = [entry.revision for entry in (run.revisions or {}).values() if len(entry.revision) == 40]
        return next(filter(self.repository.contains, commits), commits[0] if commits else "")

    def is_in_period(self, time: datetime) -> bool:
        """Return whether a time is in the audit period."""
        return self.server.start <= time <= self.server.end

    def logged_events(self, action: str) -> list[records.Event]:
        """Return the events about this project in the audit period. Return [] if the audit log cannot be read."""
        try:
            events = self.server.admin.log(self.server.start, self.server.start).find(self.slug, action)
        except Missing:
            return []
        return [event for event in events if self.is_in_period(event.when)]

    def require_current_checkout(self) -> None:
        """Raise Missing if the server has built a commit of the default branch that the clone does not contain."""
        pushes = (run for run in self.recent_runs() if run.cause == "webhook" and run.created_at <= self.server.end)
        latest = next(pushes, None)
        if latest is None or not (self.repository.place.codeowners_root / ".git").exists():
            return
        revisions = (self.run(latest.id).revisions or {}).values()
        commits = [entry.revision for entry in revisions if entry.branch == self.repository.default_branch]
        if commits and not any(map(self.repository.contains, commits)):
            reason = f"The checkout of {self.repository.name} lacks commit {commits[0][:7]}, which gocdnext has built."
            values = (self.repository.name, commits[0][:7])
            raise Missing(reason, "Run `git pull`.", latest.location.source, code="git.missing-commit", values=values)
