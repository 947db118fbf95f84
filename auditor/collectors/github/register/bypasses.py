"""Read the uses of bypasses in the last month."""

from auditor.collectors.github import moment
from auditor.collectors.github.register.requests import explain
from auditor.collectors.github.repository import GithubRepository
from auditor.collectors.github.rules import suites
from auditor.model.facts.hosting import BYPASS_DAYS, GHOST
from auditor.model.readings import BypassRecord, Coverage, Reading, Unread
from auditor.readers.http.errors import RequestError

SOURCE = "GitHub's rule insights"


def read(repository: GithubRepository) -> Reading:
    """Return the uses of bypasses on production branches that GitHub still has."""
    now = repository.api.context.as_of
    start = moment(now, days_before=BYPASS_DAYS)
    reason = f"GitHub keeps records of bypassed rules for one month, so those before {start[:10]} are deleted."
    unread = Unread(reason=reason, deleted=True)
    try:
        pages = suites.read_pages(repository)
    except RequestError as error:
        pages, start, unread = [], "", explain(repository, "The uses of bypasses", error)
    uses = [
        BypassRecord(
            branch=suite["ref"].removeprefix("refs/heads/"),
            commit=suite["after_sha"],
            actor=suite.get("actor_name") or GHOST,
            when=moment(suite["pushed_at"]),
        )
        for page in pages
        for suite in page.value
    ]
    return Reading(
        repository=repository.name,
        read_at=now,
        bypasses=[use for use in uses if repository.is_production(use.branch) and use.when <= now],
        coverage=[Coverage(topic="bypasses", source=SOURCE, start=start, unread=unread)],
    )
