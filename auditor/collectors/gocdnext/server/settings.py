"""Facts about settings: authentication, pipeline files of pull requests, and secrets."""

from collections.abc import Iterator
from datetime import UTC
from itertools import chain

from auditor.collectors import Yielded
from auditor.collectors.gocdnext.server import records
from auditor.collectors.gocdnext.server.api import Api, entries_of
from auditor.collectors.gocdnext.server.missing import Fields, Missing
from auditor.collectors.gocdnext.server.projects import Project, Server
from auditor.model.facts.ci_server import CiServer, ServerProject, ServerSecret
from auditor.model.ids import join_id
from auditor.model.place import At
from auditor.model.record import ORGANIZATION, Remark
from auditor.readers.text.times import format_time

MAX_SKEW = 300
"""Seconds by which the clock of the server may differ."""
_DAY = 86400


def server_facts(server: Server) -> Iterator[Yielded]:
    """Yield whether the server accepts a request without credentials, and set `server.is_open`."""
    api = Api(server.config.url, "", server.context)
    identity = f"{ORGANIZATION}/gocdnext/{api.host}"
    try:
        answer = api.request("/projects")
        if answer.status in {401, 403}:
            at = api.record(answer, {"status": answer.status}).at("status")
        else:
            document = api.decode(answer, "/projects")
            entries_of(document, "/projects", "projects", records.Project)
            server.is_open, at = True, At(source=document.source, line=1)
    except Missing as error:
        yield error.gap("ci_server", identity)
        return
    yield identity, CiServer(at=at, origin="live", url=api.url, anonymous=server.is_open)


def clock_error(server: Server, tolerance: int = MAX_SKEW) -> Missing | None:
    """Return the error for a server whose clock is off by more than `tolerance` seconds."""
    skew = server.api.skew
    if abs(skew) <= tolerance:
        return None
    amount = f"{round(abs(skew) / 60)} minutes" if abs(skew) < 7200 else f"{round(abs(skew) / 3600)} hours"
    reason = f"The clock of gocdnext is {amount} {'ahead' if skew > 0 else 'behind'}, so its dates may be wrong."
    return Missing(reason, "Synchronize the clocks of the server and of this machine.", code="gocdnext.wrong-clock")


def project_facts(project: Project) -> Iterator[Yielded]:
    """Yield whether pull requests run their own pipeline files."""
    identity, at, enabled = join_id(project.repository.name, f"projects/{project.slug}"), project.location, None
    try:
        setting, document = project.api.get(project.path("pr-head-config"), records.Setting, project.path("settings"))
        at, enabled = document.at("enabled"), setting.enabled
    except Missing as error:
        yield error.gap("server_project.pull_request_definitions", identity)
    earlier = [] if enabled else list(_earlier_uses(project))
    fact = ServerProject(
        at=at, origin="live", name=project.slug, pull_request_definitions=enabled, earlier_uses=earlier
    )
    yield identity, fact


def _earlier_uses(project: Project) -> Iterator[Remark]:
    """Yield each time in which the setting was on. An event that turns it off does not show that it was on before."""
    start = None
    for event in project.logged_events("project_trust_same_repo_pr_config.set"):
        if (event.metadata or {}).get("enabled") is True:
            start = start or event
        elif start is not None:
            times = (f"{entry.when.astimezone(UTC):%Y-%m-%d %H:%M}" for entry in (start, event))
            yield Remark(message="from {} to {} UTC".format(*times), at=start.location)
            start = None


def secret_facts(project: Project) -> Iterator[Yielded]:
    """Yield the secrets of the project, and the global secrets that its jobs receive. Raises Missing."""
    path, page = project.path("secrets", limit=200), project.path("secrets")
    own = {secret.name: secret for secret in project.api.paged(path, "secrets", records.Secret, page=page)}
    definitions = list(project.readable_definitions())
    received = {secret.name for d in definitions for job in d.jobs.values() for secret in job.secrets}
    credentials = {touch.credential for d in definitions for name in d.jobs for touch in d.production_changes(name)}
    inherited: list[records.Secret] = []
    if not received <= own.keys():
        document = project.api.fetch(path, page)
        inherited = entries_of(document, path, "inherited", records.Secret) if "inherited" in document.value else []
    for secret in chain(own.values(), (entry for entry in inherited if entry.name in received - own.keys())):
        fields = Fields("server_secret", join_id(project.repository.name, f"secrets/{secret.name}"))
        fact = ServerSecret(
            at=secret.location,
            origin="live",
            name=secret.name,
            inherited=secret.name not in own,
            deploys=secret.name in credentials,
            written=fields.read("written", lambda secret=secret: _written(secret, project.server)),  # type: ignore[misc]
        )
        yield from fields.gaps
        yield fields.identity, fact


def _written(secret: records.Secret, server: Server) -> str:
    if secret.source not in {"", "db"}:
        reason = f"The value of `{secret.name}` is in `{secret.source}`, so gocdnext does not know when it was written."
        hint = "Check its rotation there."
        values = (secret.name, secret.source)
        raise Missing(reason, hint, secret.location.source, code="gocdnext.external-secret", values=values)
    if error := clock_error(server, _DAY):
        raise error
    return format_time(secret.updated_at.astimezone(UTC))
