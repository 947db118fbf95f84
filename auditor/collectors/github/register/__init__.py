"""Read what the register of changes needs: first what GitHub deletes soonest, then the changes month by month."""

from __future__ import annotations

from collections.abc import Iterator

from auditor.collectors.github import Config
from auditor.collectors.github.auth import Credentials, read_credentials
from auditor.collectors.github.register import bypasses, deployments, releases, rules
from auditor.collectors.github.register.checks import Checks
from auditor.collectors.github.register.commits import Commits
from auditor.collectors.github.register.months import list_parts, read_months
from auditor.collectors.github.register.requests import Interrupted, InterruptingApi, stopping_on_errors
from auditor.collectors.github.register.retention import read_retention
from auditor.collectors.github.repositories import ConfiguredRepository, group_by_owner, list_repositories
from auditor.collectors.github.repository import GithubRepository
from auditor.collectors.github.steps import find_repository
from auditor.evidence.context import CollectContext
from auditor.model.readings import Interruption, Reading, Wanted

EXPIRING_PARTS = 4
"""Number of readings that `_read_repository` yields before the first month."""


def read(config: Config, context: CollectContext, wanted: Wanted) -> Iterator[Reading | Interruption]:
    """Yield the readings of all configured repositories. Nothing follows the interruption of a repository."""
    repositories: dict[str, GithubRepository] = {}
    for item in _find_repositories(config, context):
        if isinstance(item, Interruption):
            yield item
        else:
            repositories.setdefault(item.name, item)  # it can be configured with its previous name, too
    parts = [_read_until_interrupted(repository, wanted) for repository in repositories.values()]
    for _ in range(EXPIRING_PARTS):
        yield from (part for remaining in parts if (part := next(remaining, None)) is not None)
    while parts:  # one repository at a time, so that only its lists are in memory
        yield from parts.pop(0)


def _find_repositories(config: Config, context: CollectContext) -> Iterator[GithubRepository | Interruption]:
    uses_network = not (context.answers.replay or context.answers.offline)
    for owner, patterns in group_by_owner(config.repositories):
        api = InterruptingApi(config.api_url, read_credentials(owner) if uses_network else Credentials(), context)
        try:
            with stopping_on_errors():
                configured = list(list_repositories(api, patterns, config.without))
        except Interrupted as stop:
            yield from (_describe(pattern, stop) for pattern in patterns if not pattern.startswith("!"))
            continue
        for item in configured:
            if isinstance(item, tuple):
                yield _describe(item[0], Interrupted(item[1]))
            elif isinstance(item, ConfiguredRepository):
                yield _find_repository(api, item)


def _find_repository(api: InterruptingApi, configured: ConfiguredRepository) -> GithubRepository | Interruption:
    try:
        with stopping_on_errors():
            return find_repository(api, configured, files=False)
    except Interrupted as stop:
        return _describe(configured.name, stop)


def _read_until_interrupted(repository: GithubRepository, wanted: Wanted) -> Iterator[Reading | Interruption]:
    try:
        with stopping_on_errors():
            yield from _read_repository(repository, wanted)
    except Interrupted as stop:
        yield _describe(repository.name, stop)


def _read_repository(repository: GithubRepository, wanted: Wanted) -> Iterator[Reading]:
    yield bypasses.read(repository)
    retention = read_retention(repository)
    parts = list_parts(repository, wanted)
    commits = Commits(repository, parts[-1].start if parts else retention.now)
    yield deployments.read(repository, wanted, retention, commits)
    branch_rules = rules.read(repository, wanted.start)
    yield branch_rules
    yield releases.read(repository, wanted.start)
    yield from read_months(repository, parts, commits, Checks(repository, retention, branch_rules.rules))


def _describe(repository: str, stop: Interrupted) -> Interruption:
    return Interruption(repository=repository, unread=stop.unread, resumes_at=stop.resumes_at)
