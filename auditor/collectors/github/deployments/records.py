"""Select environments, and read their deployment records (GitHub Docs, GraphQL, "Deployment" and "DeploymentStatus").

GitHub creates a record for each job that uses an environment, and other programs create records with the API.
"""

import json
import re
from dataclasses import dataclass, field
from typing import Any, Literal

from auditor.analysis.scope.recorded_systems import has_production_records, is_declared_environment
from auditor.analysis.scope.services import find_service, is_glob
from auditor.collectors.github import moment
from auditor.collectors.github.changes.connection import PAGE_INFO, read_pages
from auditor.collectors.github.repository import GithubRepository
from auditor.model.evidence import Period
from auditor.model.facts.hosting import GHOST
from auditor.model.place import At
from auditor.readers.http.errors import RequestError
from auditor.readers.text.decode import did_you_mean
from auditor.words import clip, shorten_list

NEEDS = "Deployments: read"
PAGE = "/deployments"
RETENTION_DAYS = 90
"""How many days GitHub keeps earlier statuses of a record and, by default, workflow runs."""
MAX_EARLIER = 300
"""Number of records before the audit period in which the last successful deployment is searched."""
_FIELDS = (
    "databaseId createdAt commitOid state creator { __typename login } "
    "statuses(first: 20) { totalCount nodes { state createdAt logUrl } }"
)
_RUN_URL = re.compile(r"https?://[^/]+/([^/]+/[^/]+)/actions/runs/(\d{1,18})\b(.*/jobs?/)?")
"""The URL of a run or job. It can contain a former name of the repository."""
_STARTED = {"IN_PROGRESS", "SUCCESS"}
_SUCCEEDED = {"ACTIVE", "SUCCESS"}
_ENDED = {"INACTIVE", "DESTROYED"}
"""States of a successful deployment after the next one has succeeded, and of a build that a platform has skipped."""
_FAILED = {"FAILURE", "ERROR"}


@dataclass(frozen=True)
class DeploymentRecord:
    """A deployment record with a summary of its statuses."""

    number: int
    at: At
    commit: str
    creator: str
    created: str
    released: str
    """The time when the protection rules let the job proceed; "" if they did not."""
    started: str
    """The time when the deployment started; "" if it did not."""
    outcome: Literal["succeeded", "failed", "running"]
    run: int
    """The ID of the workflow run that its statuses link to; 0 if there is none."""
    is_job: bool
    """Whether GitHub Actions created it for a job."""
    is_complete: bool
    """Whether GitHub returned all statuses that it ever had."""
    payload: str = ""
    """Additional data from the program that created it, if that was requested."""
    run_repository: str = ""
    """The repository in the link to the workflow run."""
    has_success: bool = False
    """Whether GitHub returned the status that reported the success. That of a job always links to its run."""


@dataclass
class Records:
    """The records of an environment in the audit period, and at least until the last successful one before it."""

    entries: list[DeploymentRecord] = field(default_factory=list)
    """Oldest first."""
    is_all: bool = False
    """Whether the environment has no older records."""
    error: RequestError | None = None
    """Why records of the audit period are missing."""


def has_records(repository: GithubRepository) -> bool:
    """Return whether the repository has any deployment record. Unlike a query, this request uses no quota while its
    response is unchanged. Raises RequestError."""
    if (repository.shortcuts.get("deployments") or {}).get("totalCount"):
        return True
    response = repository.once(PAGE, lambda: repository.get("/deployments", needs=NEEDS, page=PAGE, per_page=1))
    if not isinstance(response.value, list):
        raise TypeError("the deployments are not a list")
    return bool(response.value)


def get_period(repository: GithubRepository) -> Period:
    """Return the audit period. Without one, the period is empty, so that only the last successful record is searched."""
    context = repository.api.context
    return context.period or Period(start=context.as_of, end=context.as_of)


def read_once(repository: GithubRepository, environment: str) -> Records:
    """Return the records of an environment for the audit period. They are requested only once."""
    return repository.once(f"records {environment}", lambda: read(repository, environment, get_period(repository)))


def read(repository: GithubRepository, environment: str, period: Period, *, with_payload: bool = False) -> Records:
    """Read the records of an environment, from the latest one back to the audit period's start."""
    name, fields = ("payloads", f"{_FIELDS} payload") if with_payload else ("deployments", _FIELDS)
    spellings = sorted({environment, environment.lower(), environment.capitalize(), environment.upper()})
    text = (
        f"deployments(environments: {json.dumps(spellings, ensure_ascii=False)}, first: $first, after: $after, "
        f"orderBy: {{field: CREATED_AT, direction: DESC}}) {{ {PAGE_INFO} nodes {{ {fields} }} }}"
    )
    oldest_complete = moment(period.end, days_before=RETENTION_DAYS)
    context = repository.api.context
    keeps_success = None if context.earlier_rules else moment(context.as_of, days_before=RETENTION_DAYS)
    records = Records()
    by_number: dict[int, DeploymentRecord] = {}
    earlier: list[DeploymentRecord] = []
    try:
        for response, page in read_pages(
            repository, f"{name}:{environment}", text, "deployments", needs=NEEDS, page=PAGE, merged=False
        ):
            for at, value in response.each("data", "repository", "deployments", "nodes", show="databaseId"):
                record = _parse_record(at, value, oldest_complete, keeps_success)
                by_number[record.number] = record
                earlier += [record] if max(record.created, record.started) < period.start else []
            records.is_all = not page["pageInfo"]["hasNextPage"]
            if len(earlier) >= MAX_EARLIER or any(record.outcome == "succeeded" for record in earlier):
                break
    except RequestError as error:
        records.error = None if earlier else error
    records.entries = sorted(by_number.values(), key=lambda record: (record.created, record.number))
    return records


def _parse_record(at: At, value: dict[str, Any], oldest_complete: str, keeps_success: str | None) -> DeploymentRecord:
    """Summarize the statuses of a record. Raises RequestError.

    `oldest_complete`: the time before which GitHub deletes statuses, at the end of the audit period. `keeps_success`: the
    same time at the audit, from which a missing success proves that there was none. None counts each inactive record as
    successful, for `CollectContext.earlier_rules`.
    """
    if value["databaseId"] is None:
        raise RequestError(f"GitHub returned the deployment of {moment(value['createdAt'])[:10]} without its ID.")
    connection = value["statuses"] or {"totalCount": 0, "nodes": []}
    statuses = sorted(connection["nodes"], key=lambda status: moment(status["createdAt"]))
    times: dict[str, str] = {}
    for status in statuses:
        times.setdefault(status["state"], moment(status["createdAt"]))
    created, state = moment(value["createdAt"]), value["state"]
    is_complete = created >= oldest_complete and connection["totalCount"] <= len(statuses)
    has_failed = "SUCCESS" not in times and (state in _FAILED or not _FAILED.isdisjoint(times))
    has_all = keeps_success is not None and created >= keeps_success and 0 < connection["totalCount"] <= len(statuses)
    has_failed |= has_all and state in _ENDED and "IN_PROGRESS" in times and "SUCCESS" not in times
    implies_success = state in _SUCCEEDED or (state in _ENDED and not has_all)
    has_succeeded = "SUCCESS" in times or (implies_success and not has_failed and "WAITING" not in times)
    started = min((times[name] for name in _STARTED & times.keys()), default="")
    if not started and (has_succeeded or state == "IN_PROGRESS" or (has_failed and not is_complete)):
        started = created
    links = [match for status in statuses if (match := _RUN_URL.match(status["logUrl"] or ""))]
    creator = value["creator"] or {"login": GHOST}
    return DeploymentRecord(
        number=int(value["databaseId"]),
        at=at,
        commit=str(value["commitOid"]),
        creator=f"{creator['login']}[bot]" if creator.get("__typename") == "Bot" else str(creator["login"]),
        created=created,
        released=min(filter(None, (times.get("QUEUED"), started)), default=""),
        started=started,
        outcome="succeeded" if has_succeeded else "failed" if has_failed else "running",
        run=int(links[0][2]) if links else 0,
        run_repository=links[0][1] if links else "",
        has_success="SUCCESS" in times,
        is_job="WAITING" in times or any(match[3] for match in links),
        is_complete=is_complete,
        payload=value.get("payload") or "",
    )


def list_environments(repository: GithubRepository) -> list[str]:
    """Return the environments that are production by their name, by `scope` or by `services`. Raises RequestError."""
    scope, entry = repository.api.context.scope, repository.service
    return [name for name in _list_names(repository) if has_production_records(scope, entry, name)]


def find_missing_environment(repository: GithubRepository) -> RequestError | None:
    """Return the error for an `environment` in `services` that the repository does not have. An entry for several
    repositories can include some without any record. Raises RequestError."""
    service = find_service(repository.api.context.scope, repository.name)
    if service is None or not service.entry.environment:
        return None
    names, wanted = _list_names(repository), service.entry.environment
    if any(is_declared_environment(service.entry, name) for name in names):
        return None
    if is_glob(service.name) and not has_records(repository):
        return None
    others = f"Use one of its environments: {shorten_list([f'`{clip(name)}`' for name in names])}." if names else ""
    advice = did_you_mean(wanted, names) or others
    return RequestError(
        f"`services` names the environment `{clip(wanted)}`, but {repository.name} has no such environment on GitHub.",
        f"{advice} If the system writes no deployment records, remove `environment`.".lstrip(),
        source=repository.environment_pages[0].source,
    )


def _list_names(repository: GithubRepository) -> list[str]:
    """Return all environments. GitHub creates one with its first record."""
    entries = (entry for page in repository.environment_pages for entry in page.value["environments"])
    return list(dict.fromkeys(str(entry["name"]) for entry in entries))
