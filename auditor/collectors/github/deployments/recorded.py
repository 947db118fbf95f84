"""Read who deployed which commit to production, whether it was a job or another system."""

from collections.abc import Collection, Iterable, Iterator
from contextlib import suppress
from typing import Any

from msgspec.structs import replace

from auditor.analysis.scope.recorded_systems import APP_SUFFIX, is_declared_creator, is_declared_environment
from auditor.collectors.github.changes import history
from auditor.collectors.github.deployments.ancestry import Ancestry
from auditor.collectors.github.deployments.records import (
    DeploymentRecord,
    find_missing_environment,
    get_period,
    has_records,
    list_environments,
    read_once,
)
from auditor.collectors.github.deployments.runs import get_runs
from auditor.collectors.github.repository import GithubRepository, Item, build_gap
from auditor.model.facts.deployments import RecordedDeployment
from auditor.model.facts.hosting import Environment
from auditor.model.gap import Gap
from auditor.model.ids import join_id
from auditor.readers.http.errors import RequestError

KIND = "deployment_record"
MAX_JOB_COMPARISONS = 10
"""Limit for the commits that jobs deployed. Their branches matter only if the job does not count as production."""
_UNKNOWN_MAKER = RequestError(
    "GitHub no longer has the statuses that show whether a job made the deployment.", code="deployment.deleted-statuses"
)


def read(repository: GithubRepository) -> Iterator[Item]:
    """Yield the records of the production environments. Raises RequestError."""
    yield from repository.once(KIND, lambda: list(_read_all(repository)))


def read_of_jobs(repository: GithubRepository, names: Collection[str]) -> Iterator[Item]:
    """Yield the records of further environments, which declared production jobs use. Raises RequestError."""
    if has_records(repository):
        with suppress(RequestError):  # one query instead of a comparison for each commit
            history.read(repository)
        yield from _Reader(repository).read(names)


def select_declared(repository: GithubRepository) -> dict[str, RecordedDeployment]:
    """Return the records of the system in `deployed_by` by their IDs, as far as they can be read."""
    entry = repository.service
    if entry is None or not entry.deployed_by:
        return {}
    try:
        facts = _select(read(repository), RecordedDeployment)
    except RequestError:
        return {}
    others = {identity: fact for identity, fact in facts.items() if fact.maker == "other"}
    creators = {fact.creator for fact in others.values()}
    return {
        identity: fact
        for identity, fact in others.items()
        if is_declared_creator(entry, fact.creator, fact.environment, creators)
    }


def mark_environments(repository: GithubRepository, items: list[Item]) -> list[Item]:
    """Return the items of a repository, with the environments marked that only an App or the system in `deployed_by`
    uses. If only its name suggests production, the entry answers that question for such an environment."""
    entry, records = repository.service, _select(items, RecordedDeployment)
    has_entry = entry is not None and bool(entry.deployed_by)
    if not (records or has_entry):
        return items
    declared = {fact.environment for fact in select_declared(repository).values()} if records else set()
    of_apps = {
        fact.environment
        for fact in records.values()
        if fact.outcome == "succeeded" and fact.creator.endswith(APP_SUFFIX)
    }
    of_jobs = {fact.environment for fact in records.values() if fact.maker != "other"}
    marked = {
        identity: replace(fact, other_system=True, production=bool(fact.production))
        for identity, fact in _select(items, Environment).items()
        if fact.name not in of_jobs
        and (
            fact.name in declared
            or (has_entry and is_declared_environment(entry, fact.name))
            or (fact.production and fact.name in of_apps)
        )
    }
    answered = {("environment.production", identity) for identity in marked}
    answered |= {("deployment", identity) for identity, fact in marked.items() if not fact.production}
    return [
        (item[0], marked.get(item[0], item[1]))
        if isinstance(item, tuple) and isinstance(item[1], Environment)
        else item
        for item in items
        if not (isinstance(item, Gap) and (item.kind, item.path) in answered)
    ]


def _select[F](items: Iterable[Item], kind: type[F]) -> dict[str, F]:
    return {item[0]: item[1] for item in items if isinstance(item, tuple) and isinstance(item[1], kind)}


def _read_all(repository: GithubRepository) -> Iterator[Item]:
    try:
        if error := find_missing_environment(repository):
            yield build_gap(f"{KIND}.environment", repository.name, error)
        names = list_environments(repository)
        names = names if names and has_records(repository) else []
    except RequestError as error:
        # A recording that lacks these responses keeps its results.
        if error.unrecorded or not has_records(repository):
            return
        raise
    yield from _Reader(repository).read(names)


class _Reader:
    """Reads the records of one repository."""

    def __init__(self, repository: GithubRepository) -> None:
        self._repository, self._period, self._runs = repository, get_period(repository), get_runs(repository)
        self._of_jobs, self._of_others = Ancestry(repository, MAX_JOB_COMPARISONS), Ancestry(repository)
        self._deploys_tags = repository.service is not None and bool(repository.service.tags)

    def read(self, names: Iterable[str]) -> Iterator[Item]:
        """Yield the records of environments: those of the audit period, and the last successful one."""
        for name in names:
            listed = read_once(self._repository, name)
            if listed.error is not None and not listed.error.unrecorded:
                yield build_gap(KIND, join_id(self._repository.name, f"environments/{name}"), listed.error)
            started = [record for record in listed.entries if "" < record.started <= self._period.end]
            last = next((record for record in reversed(started) if record.outcome == "succeeded"), None)
            selected = [record for record in started if record.started >= self._period.start or record is last]
            self._runs.load({record.run: record.started for record in selected if record.run})
            for record in reversed(selected):
                yield from self._build(name, self._runs.verify_link(record))

    def _build(self, environment: str, record: DeploymentRecord) -> Iterator[Item]:
        """Yield the fact of a record, and a gap for each unknown field."""
        identity, maker = join_id(self._repository.name, f"deployments/{record.number}"), self._runs.find_maker(record)
        ancestry = self._of_jobs if maker == "job" else self._of_others
        values: dict[str, Any] = {}
        errors = {"maker": _UNKNOWN_MAKER} if maker is None else {}
        try:
            values["workflow"] = self._find_workflow(record) if maker == "job" else ""
        except RequestError as error:
            errors["workflow"] = error
        try:
            values["branches"] = branches = ancestry.list_branches(record.commit, record.started)
            values["tags"] = ancestry.list_tags(record.commit) if self._deploys_tags or not branches else []
            values["protected_tag"] = not branches and ancestry.has_protected_tag(record.commit)
        except RequestError as error:
            errors |= {name: error for name in ("branches", "tags", "protected_tag") if name not in values}
        for name, cause in errors.items():  # a fact keeps its gap, even if a recording lacks the request
            yield replace(build_gap(f"{KIND}.{name}", identity, cause), unconfigured=False)
        fields: dict[str, Any] = {"maker": maker, **dict.fromkeys(errors), **values}
        fact = RecordedDeployment(
            at=record.at,
            origin="history",
            environment=environment,
            commit=record.commit,
            when=record.started,
            recent=record.started >= self._period.start,
            outcome=record.outcome,
            creator=record.creator,
            by_step=maker == "job" and not record.is_job,
            **fields,
        )
        yield identity, fact

    def _find_workflow(self, record: DeploymentRecord) -> str:
        if record.run and (workflow := self._runs.run(record.run).workflow):
            return workflow
        hint = "Set `log_url` of the deployment status to the workflow run."
        reason = "The deployment record does not name its workflow."
        raise RequestError(reason, hint, code="deployment.unknown-workflow")
