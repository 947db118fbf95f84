"""Read workflow runs and their reviews (GitHub Docs, REST, "Workflow runs")."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from typing import Any, Literal

from auditor.collectors.github import moment
from auditor.collectors.github.accounts.collaborators import ADMIN
from auditor.collectors.github.deployments import summaries
from auditor.collectors.github.deployments.records import RETENTION_DAYS, DeploymentRecord, get_period
from auditor.collectors.github.repository import GithubRepository
from auditor.model.evidence import Period
from auditor.model.facts.hosting import GHOST, Environment
from auditor.model.place import At
from auditor.readers.http.errors import RequestError

NEEDS = "Actions: read"
_ACTIONS_APP = "github-actions[bot]"
_DELETED = "The workflow run of the deployment was deleted, or belongs to another repository."
_RETENTION_HINT = f"By default, GitHub deletes runs after {RETENTION_DAYS} days. Audit more often, and keep the results in a run store."


@dataclass(frozen=True)
class WorkflowRun:
    """A workflow run with its latest attempt."""

    actor: str
    """The account that started the first attempt."""
    triggering_actor: str
    """The account that started the latest attempt."""
    is_rerun: bool
    created: str
    restarted: str
    """The time when the latest attempt started."""
    finished: str
    """The time of its last update; "" while it is running."""
    workflow: str = ""
    """The file name of its workflow."""

    def was_active(self, time: str) -> bool:
        """Return whether the run can have started a deployment at this time."""
        return self.created <= time <= (self.finished or time)


@dataclass(frozen=True)
class Review:
    """A review of the waiting jobs of one environment."""

    by: str
    is_app: bool
    environment: str
    state: str
    """`approved`, `rejected`, or another state that is neither."""
    at: At
    account_id: int = 0


class Runs:
    """The workflow runs of a repository's deployments. Each run and its reviews are requested at most once."""

    def __init__(self, repository: GithubRepository, period: Period) -> None:
        self._repository = repository
        self._oldest_kept = moment(period.end, days_before=RETENTION_DAYS)
        self._runs: dict[int, WorkflowRun | RequestError] = {}
        self._summaries: dict[int, summaries.Summary] = {}

    def load(self, times: Mapping[int, str]) -> None:
        """Read the runs with these IDs. `times`: for each ID, the time of its deployment.

        One run reveals its workflow, and the list of this workflow contains 100 runs on each page.
        """
        listed = self._load_summaries({number: times[number] for number in times.keys() - self._runs.keys()})
        general_error: RequestError | None = None
        for number in sorted(times, reverse=True):
            if number in self._runs:
                continue
            if general_error is not None:
                self._runs[number] = general_error
                continue
            try:
                value = self._repository.get(f"/actions/runs/{number}", needs=NEEDS, page=_page(number)).value
            except RequestError as error:
                self._runs[number] = cause = _explain(error)
                if error.status == 403 or (error.status == 404 and times[number] < self._oldest_kept):
                    general_error = cause  # a permission is missing, or all older runs have expired too
                continue
            self._runs[number] = _parse_run(value)
            if (workflow := int(value["workflow_id"])) not in listed:
                listed.add(workflow)
                self._load_workflow(workflow, times.keys() - self._runs.keys())

    def _load_summaries(self, times: Mapping[int, str]) -> set[int]:
        """Read the summaries of runs, and the lists of the workflows that they reveal. Return these workflows."""
        found = dict(summaries.read(self._repository, times)) if self._repository.shortcuts else {}
        self._summaries |= found
        workflows = {summary.workflow for summary in found.values()}
        for workflow in sorted(workflows):
            self._load_workflow(workflow, {number for number in found if found[number].workflow == workflow})
        return workflows

    def _load_workflow(self, workflow: int, missing: set[int]) -> None:
        """Read runs from the list of a workflow, as long as this takes fewer requests than reading each of them."""
        if len(missing) < 2:
            return
        saved = 1
        try:
            # with the filter `created`, GitHub would return only 1,000 runs
            for page in self._repository.pages(
                f"/actions/workflows/{workflow}/runs", needs=NEEDS, page="/actions", exclude_pull_requests="true"
            ):
                values = {int(value["id"]): value for value in page.value["workflow_runs"]}
                resolved = missing & values.keys()
                self._runs |= {number: _parse_run(values[number]) for number in resolved}
                missing = {number for number in missing - resolved if number < min(values, default=0)}
                saved += len(resolved) - 1
                if not missing or saved < 0:
                    return
        except RequestError:
            return  # the remaining runs are read one by one

    def verify_link(self, record: DeploymentRecord) -> DeploymentRecord:
        """Return the record, without its run if that was not active when the deployment started. Anyone who can create
        a status can link it to an approved run."""
        run = self._runs.get(record.run)
        is_wrong = isinstance(run, WorkflowRun) and record.started and not run.was_active(record.started)
        return replace(record, run=0, is_job=False) if is_wrong else record

    def find_maker(self, record: DeploymentRecord) -> Literal["job", "other"] | None:
        """Return whether a job of this repository made a record that `verify_link` has returned. None if this is
        unknown, because GitHub has deleted its statuses."""
        run = self._runs.get(record.run)
        is_missing = isinstance(run, RequestError) and run.reason == _DELETED
        if is_missing and record.run_repository.lower() != self._repository.name.lower():
            return "other"
        if record.run or record.is_job or record.creator == _ACTIONS_APP:
            return "job"
        return "other" if record.is_complete or record.has_success else None

    def run(self, number: int) -> WorkflowRun:
        """Return a run that `load` has read. Raises RequestError."""
        run = self._runs[number]
        if isinstance(run, RequestError):
            raise run
        return run

    def reviews(self, number: int, gate: Environment) -> list[Review]:
        """Return the reviews of a run that deployed to `gate`. They have no time, attempt or job. Raises RequestError."""
        approvals = self._find_approvals(number)
        is_approved = any(review.environment.lower() == gate.name.lower() for review in approvals or ())
        if approvals is not None and (is_approved or not gate.reviews):  # only the REST API proves a bypass
            return approvals
        try:
            return self._repository.once(f"reviews {number}", lambda: list(self._read_reviews(number)))
        except RequestError as error:
            raise _explain(error) from None

    def _find_approvals(self, number: int) -> list[Review] | None:
        """Return the reviews in the summary of a finished run with one attempt, if all are approvals of collaborators
        who are not administrators. GraphQL does not tell Apps from people here, and has no state for a bypass."""
        summary, run = self._summaries.get(number), self._runs.get(number)
        if summary is None or summary.approvals is None or not isinstance(run, WorkflowRun):
            return None
        if run.is_rerun or run.finished != summary.updated:
            return None
        try:
            collaborators = self._repository.collaborators
            people = {user["login"]: user.get("id") or 0 for user in collaborators.users if user.get("type") == "User"}
            for login in collaborators.with_permission(ADMIN).values():
                people.pop(login, None)
        except RequestError, ValueError:
            people = {}
        reviews = [
            Review(login, False, environment, "approved", at, people.get(login, 0))
            for login, environment, at in summary.approvals
        ]
        return reviews if all(review.by in people for review in reviews) else None

    def _read_reviews(self, number: int) -> Iterator[Review]:
        response = self._repository.get(f"/actions/runs/{number}/approvals", needs=NEEDS, page=_page(number))
        if not isinstance(response.value, list):
            raise TypeError("the reviews are not a list")
        for index, review in enumerate(response.value):
            login = _login(review["user"])
            for environment in review["environments"]:
                yield Review(
                    by=login,
                    is_app=login.endswith("[bot]") or (review["user"] or {}).get("type") == "Bot",
                    environment=str(environment["name"]),
                    state=str(review["state"]),
                    at=response.at(index, "user", "login"),
                    account_id=(review["user"] or {}).get("id") or 0,
                )


def get_runs(repository: GithubRepository) -> Runs:
    """Return the runs that all steps of an audit share."""
    return repository.once("runs", lambda: Runs(repository, get_period(repository)))


def _page(number: int) -> str:
    return f"/actions/runs/{number}"


def _login(account: dict[str, Any] | None) -> str:
    return str(account["login"]) if account else GHOST


def _explain(error: RequestError) -> RequestError:
    """Return the error of a request for a run. A missing permission has status 403, not 404."""
    if error.status != 404:
        return error
    return RequestError(_DELETED, _RETENTION_HINT, code="deployment.deleted-run", source=error.source)


def _parse_run(value: dict[str, Any]) -> WorkflowRun:
    return WorkflowRun(
        actor=_login(value["actor"]),
        triggering_actor=_login(value.get("triggering_actor", value["actor"])),
        is_rerun=int(value["run_attempt"]) > 1,
        created=moment(value["created_at"]),
        restarted=moment(value["run_started_at"]),
        finished=moment(value["updated_at"]) if value["status"] == "completed" else "",
        workflow=str(value.get("path") or "").partition("@")[0].rpartition("/")[2],
    )
