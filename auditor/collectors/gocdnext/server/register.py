"""Read the deployments of a gocdnext server for the register of changes."""

import math
import re
from collections import defaultdict
from collections.abc import Iterator

from msgspec.structs import replace

from auditor.analysis.scope.declared import matches_any
from auditor.collectors.gocdnext import Config
from auditor.collectors.gocdnext.server.collecting import find_checkouts, missing_checkout
from auditor.collectors.gocdnext.server.deployments import Deployments
from auditor.collectors.gocdnext.server.deployments.attempts import read_attempts
from auditor.collectors.gocdnext.server.missing import Missing
from auditor.collectors.gocdnext.server.projects import Server
from auditor.collectors.gocdnext.server.repository import Repository
from auditor.collectors.gocdnext.server.settings import server_facts
from auditor.evidence.context import CollectContext
from auditor.model.facts.deployments import Deployment
from auditor.model.gap import Gap
from auditor.model.readings import (
    Base,
    Coverage,
    DeploymentApprover,
    DeploymentRecord,
    Interruption,
    Reading,
    Unread,
    Wanted,
)
from auditor.readers.text.files import Unreadable
from auditor.readers.text.times import seconds_between

_DIGEST = re.compile(r"sha256:[0-9a-f]{64}\b")
_RUN_PATH = "/runs/"
"""The part of an error message which shows that the request was for a single run."""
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
    """Return the deployments of a repository. The store would keep incomplete records, so an error for a run omits the
    deployments that depend on it, and any other temporary error omits all."""
    earlier_errors = len(server.temporary_errors)
    try:
        source = Deployments(server.find_project(repository))
        deployments, gaps = _read_deployments(source)
        has_deployed = _has_deployed(source)
        all_gaps = [gap for of_path in gaps.values() for gap in of_path]
        reasons = {gap.reason for gap in all_gaps}
        failures = [
            failure
            for number, failure in enumerate(server.temporary_errors)
            if number >= earlier_errors or failure.reason in reasons  # all repositories share the audit log
        ]
        if other := next((failure for failure in failures if _RUN_PATH not in failure.request), None):
            return _interrupt(repository.name, other)
        deployments = {identity: entry for identity, entry in deployments.items() if entry.when >= start}
        omitted = _find_incomplete(source, deployments) if failures else set()
    except Missing as error:
        return _interrupt(repository.name, error)
    if omitted and omitted == deployments.keys():
        return _interrupt(repository.name, failures[0])
    bases = _Bases(repository)
    records = [
        _build_record(identity, deployment, gaps[identity], bases)
        for identity, deployment in deployments.items()
        if identity not in omitted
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
        omitted={entry.when: _explain(failures[0]) for identity, entry in deployments.items() if identity in omitted},
        has_earlier=has_deployed and not deployments,
    )
    return Reading(
        repository=repository.name, read_at=server.context.as_of, deployments=records, coverage=[listed, log]
    )


def _read_deployments(source: Deployments) -> tuple[dict[str, Deployment], dict[str, list[Gap]]]:
    """Return the facts by their ID, and the gaps by their path. Raises Missing."""
    deployments: dict[str, Deployment] = {}
    gaps: dict[str, list[Gap]] = defaultdict(list)
    for item in source.facts():
        match item:
            case Gap():
                gaps[item.path].append(item)
            case (str(identity), Deployment() as deployment):
                deployments[identity] = deployment
    return deployments, gaps


def _has_deployed(source: Deployments) -> bool:
    """Return whether a production environment has a deployment of any time. Raises Missing."""
    declared = source.project.server.context.scope.production.environments
    named = {
        name for definition in source.project.readable_definitions() for name in definition.deploying_jobs.values()
    }
    return any(
        environment.total_deploys and (environment.name in named or matches_any(declared, environment.name))
        for environment in source.finder.environments()
    )


def _find_incomplete(source: Deployments, deployments: dict[str, Deployment]) -> set[str]:
    """Return the IDs of the deployments whose run, or the run of whose release, was not read. Raises Missing."""
    staging = source.project.server.context.scope.stage.environments
    staged = {
        attempt.version
        for environment in source.finder.environments()
        if matches_any(staging, environment.name)
        for attempt in read_attempts(source.project, environment).attempts
        if attempt.version and attempt.run_id and attempt.status == "success"
    }
    return {
        identity
        for identity, entry in deployments.items()
        if (entry.run and not entry.commit) or (entry.version in staged and not entry.release_run)
    }


class _Bases:
    """Finds how much of the default branch deployed commits contain, according to the clone."""

    def __init__(self, repository: Repository) -> None:
        self._repository = repository
        self._parents: dict[str, str] = {}
        """The first-parent history as far as it was read: commit -> its first parent."""

    def find(self, commit: str, when: str) -> dict[str, Base]:
        """Return the base of a commit that was deployed at a time, by branch. Empty if the clone does not show it."""
        branch = self._repository.default_branch
        if not branch or not commit:
            return {}
        if commit in self._parents:
            return {branch: Base(commit=commit)}
        try:
            history, head = self._repository.history(), self._repository.head()
            lacking, base = {entry.id for entry in history.between(head, [commit])}, head
            while base in lacking:
                if base not in self._parents:
                    self._parents[base] = history.resolve(f"{base}^")
                base = self._parents[base]
        except Missing, Unreadable:
            return {}
        return {branch: Base(commit=base, since=when if commit != base == head else "")}  # the clone can be outdated


def _build_record(identity: str, deployment: Deployment, gaps: list[Gap], bases: _Bases) -> DeploymentRecord:
    by_field = {gap.kind.removeprefix("deployment."): gap for gap in gaps}
    decisive = ("approvals", "gates", "gates.label_set", "bypass", "approvals.author")
    gap = next((by_field[name] for name in decisive if name in by_field), None)
    approvers = [
        DeploymentApprover(
            by=approval.by,
            when=approval.when,
            machine=approval.machine,
            author=approval.author,
            gate=approval.gate,
            started=approval.by in (deployment.started_by or ()),
        )
        for approval in deployment.approvals or ()
    ]
    digests = _DIGEST.findall(deployment.version)
    commit = deployment.release_commit or deployment.commit
    return DeploymentRecord(
        id=identity,
        product="gocdnext",
        environment=deployment.environment,
        commit=commit,
        bases=bases.find(commit, deployment.when),
        when=deployment.when,
        outcome=deployment.outcome,
        digest=digests[0] if len(digests) == 1 else "",
        required=deployment.required,
        gates={gate.name: gate.required for gate in deployment.gates or ()},
        approvers=None if deployment.approvals is None else approvers,
        bypass=" and ".join(detail.message for detail in deployment.bypass_details) if deployment.bypass else "",
        unread=_explain(gap) if gap else None,
        page=deployment.page,
    )


def _explain(cause: Missing | Gap) -> Unread:
    return Unread(reason=cause.reason, hint=cause.hint)


def _interrupt(repository: str, cause: Missing | Gap) -> Interruption:
    return Interruption(repository=repository, unread=_explain(cause))
