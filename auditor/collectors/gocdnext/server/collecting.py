"""Collect the facts of a server and of the projects of the configured repositories."""

from collections.abc import Iterable, Iterator
from pathlib import Path

from auditor.collectors import Yielded
from auditor.collectors.gocdnext import SERVER_KINDS, TOKEN, Config
from auditor.collectors.gocdnext.server import admin_file, approvers, groups, pipelines, settings
from auditor.collectors.gocdnext.server.deployments import Deployments
from auditor.collectors.gocdnext.server.missing import Missing
from auditor.collectors.gocdnext.server.projects import Project, Server
from auditor.collectors.gocdnext.server.repository import Repository
from auditor.errors import UsageError
from auditor.evidence.context import CollectContext
from auditor.readers.text import globs

_PROJECT_KINDS = tuple(kind for kind in SERVER_KINDS if kind not in {"ci_server", "server_group"})


def collect(config: Config, context: CollectContext) -> Iterator[Yielded]:
    """Yield the facts of the types in SERVER_KINDS. Raises UsageError if the server rejects the token."""
    server = Server(config, context)
    yield from settings.server_facts(server)
    paths = find_checkouts(config, context)
    if not paths:
        error = missing_checkout(config)
        yield from (error.gap(kind, context.place_of(context.root).name) for kind in _PROJECT_KINDS)
    for path in paths:
        repository = Repository(path, config.version, context)
        context.progress(f"gocdnext: {repository.name}")
        try:
            project = server.find_project(repository)
        except Missing as error:
            yield from (error.gap(kind, repository.name) for kind in _PROJECT_KINDS)
        else:
            yield from _project_facts(project)
    yield from groups.group_facts(server, server.gate_groups)


def find_checkouts(config: Config, context: CollectContext) -> list[Path]:
    """Return the pipeline folder of each configured repository."""
    return [path for path in globs.expand_path(config.path, context.root) if globs.may_exist(path)]


def missing_checkout(config: Config) -> Missing:
    """Return the error for a `path` that matches nothing."""
    hint = "Set `sources.gocdnext.path` to the pipeline folders of the clones."
    reason = f"There is no checkout at {config.path} to compare with gocdnext."
    return Missing(reason, hint, code="file.missing", values=(config.path,), hint_type="source")


def _project_facts(project: Project) -> Iterator[Yielded]:
    def or_gap(kind: str, items: Iterable[Yielded]) -> Iterator[Yielded]:
        try:
            yield from items
        except Missing as error:
            yield error.gap(kind, project.repository.name)

    deployments = Deployments(project)
    yield from settings.project_facts(project)
    yield from or_gap("server_secret", settings.secret_facts(project))
    api = project.server.api
    earlier = len(api.temporary_errors)
    yield from or_gap("deployment", deployments.facts())
    transient = api.client.answers.outages.reasons
    outage = next((error for error in api.temporary_errors[earlier:] if error.reason in transient), None)
    yield from or_gap("server_pipeline", pipelines.pipeline_facts(project, deployments.pipelines))
    yield from approvers.gate_facts(project, deployments.commits, outage)


def collect_admin_file(config: Config, context: CollectContext) -> bytes:
    """Return the file with the administrative responses. Raises UsageError."""
    server = Server(config, context)
    try:
        return admin_file.write(server.admin_server(), server.api.url)
    except Missing as error:
        hint = f"Set {TOKEN} to a token with the role `admin`." if error.needs_admin else error.hint
        raise UsageError(error.reason, hint) from None
