"""Read the deployments of a gocdnext server for the register of changes."""

from __future__ import annotations

import math
import re
from collections import defaultdict
from collections.abc import Iterator

from msgspec.structs import replace

from auditor.collectors.gocdnext import Config
from auditor.collectors.gocdnext.server.collecting import find_checkouts, missing_checkout
from auditor.collectors.gocdnext.server.deployments import Deployments
from auditor.collectors.gocdnext.server.missing import Missing
from auditor.collectors.gocdnext.server.projects import Project, Server
from auditor.collectors.gocdnext.server.repository import Repository
from auditor.collectors.gocdnext.server.settings import server_facts
from auditor.evidence.context import CollectContext
from auditor.model.facts.deployments import Deployment
from auditor.model.gap import Gap
from auditor.model.readings import Coverage, DeploymentApprover, DeploymentRecord, Interruption, Reading, Unread, Wanted
from auditor.readers.text.times import seconds_between

_DIGEST = re.compile(r"sha256:[0-9a-f]{64}\b")
_DAY = 24 * 60 * 60


def read_changes(config: Config, context: CollectContext, wanted: Wanted) -> Iterator[Reading | Interruption]:
    """Yield one reading for each repository, or why it could not be read. Raises UsageError if the server rejects the
    token."""
    days = max(1, math.ceil(seconds_between(wanted.start, context.as_of) / _DAY))
    config = replace(config, since=f"{days}d")
    paths = find_checkouts(config, context)
    if not paths:
        yield _interrupt(context.place_of(context.root).name, missing_checkout(config))
        return
    server = Server(config, context)
    list(server_facts(server))  # finds out whether anyone can approve without logging in
    for path in paths:
        repository = Repository(path, config.version, context)
        context.progress(f"gocdnext: {repository.name}")
        yield _read_repository(server, repository, wanted.start)


def _read_repository(server: Server, repository: Repository, start: str) -> Reading | Interruption:
    """Return the deployments of a repository. After a temporary error, none are returned, because the store would keep
    incomplete records."""
    earlier_errors = len(server.temporary_errors)
    try:
        deployments, gaps = _read_deployments(server.find_project(repository))
    except Missing as error:
        return _interrupt(repository.name, error)
    all_gaps = [gap for of_path in gaps.values() for gap in of_path]
    reasons = {gap.reason for gap in all_gaps}
    for number, failure in enumerate(server.temporary_errors):
        if number >= earlier_errors or failure.reason in reasons:  # all repositories share the audit log
            return _interrupt(repository.name, failure)
    records = [
        _build_record(identity, deployment, gaps[identity])
        for identity, deployment in deployments.items()
        if deployment.when >= start
    ]
    unlisted = next((gap for gap in all_gaps if gap.kind == "deployment"), None)
    try:
        server.admin.log(server.end, server.end)
        log = Coverage(topic="deployment approvals", source="gocdnext's audit log", start=start)
    except Missing as error:
        log = Coverage(topic="deployment approvals", source="gocdnext's audit log", start="", unread=_explain(error))
    listed = Coverage(
        topic="deployments",
        source="gocdnext's deployments",
        start="" if unlisted else start,
        unread=_explain(unlisted) if unlisted else None,
    )
    return Reading(
        repository=repository.name, read_at=server.context.as_of, deployments=records, coverage=[listed, log]
    )


def _read_deployments(project: Project) -> tuple[dict[str, Deployment], dict[str, list[Gap]]]:
    """Return the facts by their ID, and the gaps by their path. Raises Missing."""
    deployments: dict[str, Deployment] = {}
    gaps: dict[str, list[Gap]] = defaultdict(list)
    for item in Deployments(project).facts():
        match item:
            case Gap():
                gaps[item.path].append(item)
            case (str(identity), Deployment() as deployment):
                deployments[identity] = deployment
    return deployments, gaps


def _build_record(identity: str, deployment: Deployment, gaps: list[Gap]) -> DeploymentRecord:
    by_field = {gap.kind.removeprefix("deployment."): gap for gap in gaps}
    gap = next(
        (by_field[name] for name in ("approvals", "gates", "bypass", "approvals.author") if name in by_field), None
    )
    approvers = [
        DeploymentApprover(
            by=approval.by,
            when=approval.when,
            machine=approval.machine,
            author=approval.author,
            started=approval.by in (deployment.started_by or ()),
        )
        for approval in deployment.approvals or ()
    ]
    digests = _DIGEST.findall(deployment.version)
    return DeploymentRecord(
        id=identity,
        product="gocdnext",
        environment=deployment.environment,
        commit=deployment.release_commit or deployment.commit,
        when=deployment.when,
        outcome=deployment.outcome,
        digest=digests[0] if len(digests) == 1 else "",
        required=deployment.required,
        approvers=None if deployment.approvals is None else approvers,
        bypass=" and ".join(detail.message for detail in deployment.bypass_details) if deployment.bypass else "",
        unread=_explain(gap) if gap else None,
        page=deployment.page,
    )


def _explain(cause: Missing | Gap) -> Unread:
    return Unread(reason=cause.reason, hint=cause.hint)


def _interrupt(repository: str, cause: Missing | Gap) -> Interruption:
    return Interruption(repository=repository, unread=_explain(cause))
