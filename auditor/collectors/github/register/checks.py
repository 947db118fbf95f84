"""Read the checks and commit statuses of changes as they were at the merge, for many commits with each query."""

import hashlib
import json
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any, Literal

from auditor.collectors.github import moment
from auditor.collectors.github.api import encode_path
from auditor.collectors.github.changes.connection import PAGE_INFO, commit_fields, query_repository
from auditor.collectors.github.changes.writers import actor_login
from auditor.collectors.github.register.requests import explain
from auditor.collectors.github.register.retention import Retention
from auditor.collectors.github.repository import GithubRepository
from auditor.collectors.github.texts import clean_title
from auditor.model.readings import BranchRules, CheckResult, Coverage, Unread
from auditor.readers.http.errors import RequestError

NEEDS = "Checks: read"
SOURCE = "GitHub's checks"
COMMITS_PER_QUERY = 40
MAX_PROBES = 10
"""Checks are read beyond the retention until this many changes in a row have none. The setting can be unreadable, or
shorter than it was."""
MAX_PAGES = 20
"""Limit for the check suites of a commit, and for the runs of a suite."""
_STATUSES = "status { contexts { context state createdAt creator { __typename login } } }"
"""The latest commit status of each context. Unlike `statusCheckRollup`, this list has no pages."""
type _State = Literal["passed", "failed", "skipped", "pending"]
_STATES: dict[str, _State] = {
    "SUCCESS": "passed",
    "SKIPPED": "skipped",
    "NEUTRAL": "skipped",
    "PENDING": "pending",
    "EXPECTED": "pending",
}
"""All other conclusions and states are failures. GitHub merges after a neutral check, but it tested nothing."""


@dataclass(frozen=True)
class Tested:
    """The commit whose checks count for a change."""

    commit: str
    pushed: str
    """The earliest time at which a check can have started."""
    merged: str


@dataclass(frozen=True)
class _Run:
    """One run of a check, or a commit status."""

    started: str
    result: CheckResult
    is_status: bool = False


class Checks:
    """The checks of a repository. `read` must be called for the newest changes first."""

    def __init__(self, repository: GithubRepository, retention: Retention, rules: list[BranchRules]) -> None:
        self._repository, self._retention = repository, retention
        self._required = {
            branch.branch: {
                check.name.lower()
                for rule in [*(branch.current or []), *(version.rule for version in branch.versions)]
                if rule.active
                for check in rule.checks
            }
            for branch in rules
        }
        self._batch_size = COMMITS_PER_QUERY
        self._refusal: Unread | None = None
        self._empty_probes = 0
        self._apps: dict[str, int] = {}
        """Slug -> ID of the apps that reported checks or statuses; 0 if it is unknown."""
        self._oldest = retention.now
        """The start of the oldest run that GitHub returned."""

    def coverage(self, start: str) -> Coverage:
        """Return from when the checks of the changes since `start` are complete."""
        if self._refusal is not None:
            return Coverage(topic="checks", source=SOURCE, start="", unread=self._refusal)
        complete = max(self._list_limits())
        unread = self._retention.explain_start("checks") if start < complete else None
        return Coverage(topic="checks", source=SOURCE, start=max(start, complete), unread=unread)

    def read(self, branch: str, changes: list[Tested]) -> dict[Tested, list[CheckResult] | Unread]:
        """Return the checks of each change, or why they are unknown."""
        runs: dict[str, list[_Run] | Unread] = {}
        pending = sorted(changes, key=lambda change: change.merged, reverse=True)
        while batch := [change for change in pending[: self._batch_size] if self._may_exist(change)]:
            try:
                runs |= self._read_batch([change.commit for change in batch])
            except RequestError as error:
                if error.too_large and len(batch) > 1:
                    self._batch_size = len(batch) // 2
                    continue
                unread = explain(self._repository, "The checks", error)
                runs |= {change.commit: unread for change in batch}
                self._refusal = None if error.too_large else unread
            for change in batch:
                if change.merged < self._retention.start:
                    self._empty_probes = 0 if runs[change.commit] else self._empty_probes + 1
            pending = pending[len(batch) :]
        return {change: self._evaluate(branch, change, runs.get(change.commit)) for change in changes}

    def _may_exist(self, change: Tested) -> bool:
        return self._refusal is None and (change.merged >= self._retention.start or self._empty_probes < MAX_PROBES)

    def _list_limits(self) -> set[str]:
        """Return the times before which checks may be deleted. A longer retention than the default has applied at
        least since the oldest run."""
        retention = self._retention
        return {retention.start, max(retention.start, min(retention.certain_start, self._oldest))}

    def _evaluate(self, branch: str, change: Tested, runs: list[_Run] | Unread | None) -> list[CheckResult] | Unread:
        if runs is None and self._refusal is not None and change.merged >= self._retention.start:
            return self._refusal
        if isinstance(runs, Unread) and change.merged >= self._retention.start:
            return runs
        runs = runs if isinstance(runs, list) else []
        try:
            runs = [*runs, *self._read_replaced_statuses(branch, change, runs)]
        except RequestError as error:
            return explain(self._repository, "The commit statuses at the time of the merge", error)
        results = _find_results(runs, change.merged)
        required = self._required.get(branch)
        # A remaining commit status does not prove that required check runs were kept as well.
        oldest = min((run.started for run in runs if not (run.is_status and required)), default=self._retention.now)
        if not any(change.pushed < limit <= oldest for limit in self._list_limits()):
            return results
        # GitHub deletes the oldest runs first, so the remaining results are the latest ones.
        if required and required <= {result.name.lower() for result in results}:
            return results
        if results:
            return self._retention.explain("any checks from the time of the last push", change.pushed)
        is_merge_expired = change.merged < self._retention.certain_start
        return self._retention.explain("the checks", change.merged if is_merge_expired else change.pushed)

    def _read_replaced_statuses(self, branch: str, change: Tested, runs: list[_Run]) -> Iterator[_Run]:
        """Yield all commit statuses if one that may be required was set again after the merge. GraphQL returns only the
        latest ones. Raises RequestError."""
        later = {run.result.name.lower() for run in runs if run.is_status and run.started > change.merged}
        if later & (self._required.get(branch) or later):
            for page in self._repository.pages(f"/commits/{change.commit}/statuses", needs="Commit statuses: read"):
                for status in page.value:
                    yield self._parse_status(change.commit, status | {"createdAt": status["created_at"]})

    def _read_batch(self, commits: list[str]) -> dict[str, list[_Run] | Unread]:
        """Return all runs of these commits. Raises RequestError."""
        fields = f"{_suites_query('first: 20')} {_STATUSES}"
        values = self._query(commits, fields)
        runs: dict[str, list[_Run] | Unread] = {}
        for commit, value in zip(commits, values, strict=True):
            if value is None:
                today = self._retention.now[:10]
                runs[commit] = Unread(reason=f"GitHub no longer had commit {commit[:12]} on {today}.", deleted=True)
                continue
            statuses = [self._parse_status(commit, status) for status in (value["status"] or {}).get("contexts", [])]
            runs[commit] = found = [*self._list_runs(commit, value["checkSuites"]), *statuses]
            self._oldest = min([self._oldest, *(run.started for run in found)])
        return runs

    def _query(self, commits: list[str], fields: str) -> list[Any]:
        text = commit_fields(commits, fields)
        name = f"checks:{hashlib.sha256(text.encode()).hexdigest()[:16]}"
        values = query_repository(self._repository, name, text, needs=NEEDS)
        return [values[f"c{number}"] for number in range(len(commits))]

    def _list_runs(self, commit: str, suites: dict[str, Any] | None) -> Iterator[_Run]:
        """Yield the runs of all check suites, beginning with their first page."""
        previous = ""
        for _ in range(MAX_PAGES):
            if suites is None:
                return
            for edge in suites["edges"]:
                yield from self._list_suite_runs(commit, edge["node"], previous)
                previous = edge["cursor"]
            if not suites["pageInfo"]["hasNextPage"]:
                return
            suites = self._query([commit], _suites_query(f"first: 100{_after(previous)}"))[0]["checkSuites"]
        raise _too_many(commit)

    def _list_suite_runs(self, commit: str, suite: dict[str, Any], previous: str) -> Iterator[_Run]:
        """Yield the runs of a check suite. `previous`: the cursor of the suite before it."""
        app = (suite["app"] or {}).get("databaseId") or 0
        if app:
            self._apps[suite["app"]["slug"]] = app
        for _ in range(MAX_PAGES):
            runs = suite["checkRuns"]
            if runs is None:
                return
            yield from (_parse_run(value, app) for value in runs["nodes"] if value["startedAt"] or value["completedAt"])
            if not runs["pageInfo"]["hasNextPage"]:
                return
            fields = _suites_query(f"first: 1{_after(previous)}", f"first: 100{_after(runs['pageInfo']['endCursor'])}")
            suite = self._query([commit], fields)[0]["checkSuites"]["edges"][0]["node"]
        raise _too_many(commit)

    def _parse_status(self, commit: str, status: dict[str, Any]) -> _Run:
        state, created = _STATES.get(status["state"].upper(), "failed"), moment(status["createdAt"])
        result = CheckResult(
            name=clean_title(status["context"]),
            state=state,
            finished="" if state == "pending" else created,
            app=self._find_app(actor_login(status["creator"])),
            page=self._repository.page(f"/commit/{commit}"),
        )
        return _Run(created, result, is_status=True)

    def _find_app(self, login: str) -> int:
        """Return the ID of the app with this account. 0 for a person, or if GitHub does not show the app."""
        slug = login.removesuffix("[bot]")
        if slug == login:
            return 0
        if slug not in self._apps:
            try:
                self._apps[slug] = int(self._repository.api.get(f"/apps/{encode_path(slug)}").value["id"])
            except RequestError:
                self._apps[slug] = 0
        return self._apps[slug]


def _suites_query(suites: str, runs: str = "first: 50") -> str:
    """Return the query for check suites with all their runs. Other lists omit runs that were repeated."""
    return (
        f"checkSuites({suites}) {{ {PAGE_INFO} edges {{ cursor node {{ app {{ databaseId slug }} "
        f"checkRuns({runs}, filterBy: {{checkType: ALL}}) {{ {PAGE_INFO} nodes {{ "
        "name conclusion startedAt completedAt url } } } } }"
    )


def _after(cursor: str) -> str:
    return f", after: {json.dumps(cursor)}" if cursor else ""


def _too_many(commit: str) -> RequestError:
    return RequestError(f"Commit {commit[:12]} has more than {MAX_PAGES} pages of checks.", too_large=True)


def _parse_run(value: dict[str, Any], app: int) -> _Run:
    finished = moment(value["completedAt"]) if value["conclusion"] and value["completedAt"] else ""
    state = _STATES.get(value["conclusion"], "failed") if finished else "pending"
    result = CheckResult(name=clean_title(value["name"]), state=state, finished=finished, app=app, page=value["url"])
    started = moment(value["startedAt"] or value["completedAt"])
    return _Run(min(started, finished or started), result)


def _find_results(runs: list[_Run], merged: str) -> list[CheckResult]:
    """Return the latest result of each check before the merge. A check that had only started is pending."""
    results: dict[tuple[str, int], CheckResult] = {}
    for run in runs:
        result = run.result
        if run.started > merged:
            continue
        if result.finished > merged:
            result = CheckResult(name=result.name, state="pending", app=result.app, page=result.page)
        other = results.get((result.name, result.app), result)
        results[result.name, result.app] = max(other, result, key=lambda one: (one.finished, one.state == "failed"))
    return [result for _, result in sorted(results.items())]
