"""Read how long GitHub keeps the checks, commit statuses and workflow runs of a repository."""

from dataclasses import dataclass

from auditor.collectors.github import moment
from auditor.collectors.github.deployments.records import RETENTION_DAYS
from auditor.collectors.github.repository import GithubRepository
from auditor.model.readings import Unread
from auditor.readers.http.errors import RequestError


@dataclass(frozen=True)
class Retention:
    """Today's retention period. A longer one than the default applies only to what was created after it was set."""

    days: int
    now: str

    @property
    def start(self) -> str:
        """Return the time before which everything has expired."""
        return moment(self.now, days_before=self.days)

    @property
    def certain_start(self) -> str:
        """Return the time from which nothing has expired."""
        return moment(self.now, days_before=min(self.days, RETENTION_DAYS))

    def explain(self, what: str, created: str) -> Unread:
        """Return when GitHub deleted `what`, such as "the checks", which was created before `certain_start`."""
        days = min(self.days, RETENTION_DAYS)
        if self.days > days and created < self.start:
            reason = f"GitHub deleted {what} by {_add_days(created, self.days)}, after at most {self.days} days."
        elif self.days > days:
            reason = (
                f"GitHub does not have {what}. Unless the retention was already longer than {days} days, GitHub deleted "
                f"them on {_add_days(created, days)}."
            )
        else:
            reason = f"GitHub deleted {what} on {_add_days(created, days)}, after {days} days."
        return Unread(reason=reason, deleted=True)

    def explain_start(self, what: str) -> Unread:
        """Return why `what`, such as "checks", is incomplete before `certain_start`."""
        days = min(self.days, RETENTION_DAYS)
        exception = ", unless the retention was longer when they were created" if self.days > days else ""
        reason = f"GitHub deleted the {what} from before {self.certain_start[:10]} after {days} days{exception}."
        return Unread(reason=reason, deleted=True)


def read_retention(repository: GithubRepository) -> Retention:
    """Return the retention of a repository, or GitHub's default if the setting cannot be read."""
    try:
        setting = repository.get("/actions/permissions/artifact-and-log-retention", needs="Administration: read")
        days = int(setting.value["days"])
    except RequestError:
        days = RETENTION_DAYS
    return Retention(days, repository.api.context.as_of)


def _add_days(time: str, days: int) -> str:
    return moment(time, days_before=-days)[:10]
