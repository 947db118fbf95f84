"""Read the deployment lists of environments. Only these lists show each attempt: a run keeps the times of its last."""

from collections import defaultdict
from collections.abc import Callable
from datetime import timedelta

from msgspec import Struct

from auditor.collectors.gocdnext.server.admin import LOOKBACK
from auditor.collectors.gocdnext.server.api import entries_of, too_many_pages
from auditor.collectors.gocdnext.server.missing import Missing
from auditor.collectors.gocdnext.server.projects import Project
from auditor.collectors.gocdnext.server.records import Attempt, Environment
from auditor.readers.http.client import MAX_PAGES
from auditor.readers.http.errors import RETRY_HINT

RETRY_WINDOW = timedelta(hours=24)
"""How long an approval covers another attempt after a failed one."""
FAILED = frozenset({"failed", "canceled"})
"""The statuses of jobs and attempts that ended without success."""


class AttemptList(Struct, frozen=True):
    """The attempts in one environment, oldest first."""

    attempts: list[Attempt]
    is_complete: bool
    """Whether there are no older attempts."""


def read_attempts(project: Project, environment: Environment) -> AttemptList:
    """Return the attempts of the audit period and of the time before it. Raises Missing."""
    attempts: dict[str, Attempt] = {}
    parameters: dict[str, str | int] = {"limit": 100}
    for _ in range(MAX_PAGES if environment.id else 0):
        path = project.path("environments", environment.id, "deployments", **parameters)
        document = project.api.fetch(path, project.path("environments"))
        page = entries_of(document, path, "deployments", Attempt, "version")
        attempts |= {attempt.id: attempt for attempt in page}
        cursor = document.value.get("next_cursor")
        if not cursor and len(attempts) < environment.total_deploys:
            reason = (
                f"Environment `{environment.name}` has {environment.total_deploys} deployments, but gocdnext returned "
                f"only {len(attempts)}."
            )
            values = (environment.name,)
            raise Missing(reason, RETRY_HINT, document.source, code="deployment.incomplete-list", values=values)
        if not cursor or any(attempt.created_at < project.server.start - LOOKBACK for attempt in page):
            return AttemptList(sorted(attempts.values(), key=lambda attempt: attempt.created_at), not cursor)
        parameters["cursor"] = str(cursor)
    if environment.id:
        raise too_many_pages(project.path("environments", environment.id, "deployments"))
    return AttemptList([], is_complete=True)


class AttemptGroup(Struct):
    """The attempts that make one deployment: those of the jobs of a run, and retries after they failed."""

    attempts: list[Attempt]
    is_repeat: bool
    """Whether it deploys a run again."""
    retries: int = 0
    """Number of attempts that replace a failed one."""

    @property
    def first(self) -> Attempt:
        return self.attempts[0]

    @property
    def failures(self) -> list[Attempt]:
        return [attempt for attempt in self.attempts if attempt.status in FAILED]

    @property
    def statuses(self) -> list[str]:
        """Return the status of each attempt, without the failures that were retried."""
        others = [attempt for attempt in self.attempts if attempt.status not in FAILED]
        return [attempt.status for attempt in (*others, *self.failures[self.retries :])]


def group_attempts(attempts: list[Attempt], count_abandoned: Callable[[str], int]) -> list[AttemptGroup]:
    """Return the deployments of an environment, oldest first.

    An attempt does not name its job. `count_abandoned` returns how many jobs of a run failed and never ran again, so
    that their failures do not make the rerun of another job a retry.
    """
    groups: list[AttemptGroup] = []
    by_run: dict[str, list[AttemptGroup]] = defaultdict(list)
    for attempt in attempts:
        earlier = by_run[attempt.run_id] if attempt.run_id else []
        if earlier and not attempt.is_rollback and attempt.attempt == 0:  # another job of the run
            earlier[0].attempts.append(attempt)
        elif earlier and earlier[-1] is groups[-1] and _is_retry(attempt, groups[-1], count_abandoned):
            groups[-1].attempts.append(attempt)
            groups[-1].retries += 1
        else:
            groups.append(AttemptGroup([attempt], is_repeat=bool(earlier) or attempt.is_rollback))
            earlier.append(groups[-1])
    return groups


def _is_retry(attempt: Attempt, group: AttemptGroup, count_abandoned: Callable[[str], int]) -> bool:
    remaining = len(group.failures) - group.retries
    if attempt.is_rollback or not remaining or attempt.created_at - group.failures[-1].created_at > RETRY_WINDOW:
        return False
    return group.is_repeat or remaining > count_abandoned(attempt.run_id or "")
