"""Read what the register of changes needs: first what GitHub deletes soonest, then the changes month by month."""

from collections.abc import Iterator, Mapping
from itertools import islice

from msgspec import UNSET
from msgspec.structs import replace

from auditor.collectors.github import Config, renames
from auditor.collectors.github.register import bypasses, deployments, releases, rules
from auditor.collectors.github.register.checks import Checks
from auditor.collectors.github.register.commits import Commits
from auditor.collectors.github.register.credentials import OwnerCredentials, select_stop
from auditor.collectors.github.register.months import list_parts, read_months
from auditor.collectors.github.register.requests import Interrupted
from auditor.collectors.github.register.retention import read_retention
from auditor.collectors.github.repositories import ConfiguredRepository, group_by_owner
from auditor.collectors.github.repository import GithubRepository
from auditor.collectors.github.steps import find_repository
from auditor.evidence.context import CollectContext
from auditor.model.ids import branch_id
from auditor.model.readings import Interruption, Reading, Wanted
from auditor.model.record import group_by
from auditor.model.renames import rename_in_scope

EXPIRING_PARTS = 4
"""Number of readings that `_read_repository` yields before the first month."""


def read(config: Config, context: CollectContext, wanted: Wanted) -> Iterator[Reading | Interruption]:
    """Yield the readings of all configured repositories. Nothing follows the interruption of a repository."""
    found = list(_find_repositories(config, context))
    redirected, failures = _find_former_names(found)
    yield from failures
    if (scope := rename_in_scope(context.scope, redirected)) != context.scope:
        found = list(_find_repositories(config, replace(context, scope=scope)))
    readers: dict[str, _Reader] = {}
    for item in found:
        if isinstance(item, Interruption):
            yield item
        else:
            readers.setdefault(item.name, item)  # it can be configured with its previous name, too
    parts = [reader.read(wanted, redirected) for reader in readers.values()]
    readers.clear()
    found.clear()
    for _ in range(EXPIRING_PARTS):
        yield from (part for remaining in parts if (part := next(remaining, None)) is not None)
    while parts:  # one repository at a time, so that only its lists are in memory
        yield from parts.pop(0)


def _find_repositories(config: Config, context: CollectContext) -> Iterator[_Reader | Interruption]:
    for owner, patterns in group_by_owner(config.repositories):
        credentials = OwnerCredentials(config.api_url, owner, context)
        for item in credentials.list_repositories(patterns, config.without):
            if isinstance(item, tuple):
                yield _describe(*item)
            else:
                reader = _Reader(credentials, item)
                yield reader.describe_stop() if reader.repository is None else reader


def _find_former_names(found: list[_Reader | Interruption]) -> tuple[dict[str, str], list[Interruption]]:
    """Return the current name for each former name that is still in use, and why others are unknown."""
    readers = [item for item in found if isinstance(item, _Reader)]
    redirected = {
        each.configured.name: each.name for each in readers if each.configured.name.lower() != each.name.lower()
    }
    known = {*redirected, *(item.name if isinstance(item, _Reader) else item.repository for item in found)}
    failures = []
    for credentials, group in group_by(readers, lambda reader: reader.credentials).items():
        own = {reader.name for reader in group}
        api = next(reader.repository.api for reader in group if reader.repository is not None)
        for former in renames.list_candidates(api, own, known):
            try:
                with credentials.using(api.credentials):
                    current = renames.read_current_name(api, former)
                redirected |= {former: current} if current in own else {}
            except Interrupted as stop:
                failures += [] if stop.error.unrecorded else [_describe(former, stop)]
    return redirected, failures


class _Reader:
    """Reads a repository with one credential after another. Each reading comes from one of them."""

    def __init__(self, credentials: OwnerCredentials, configured: ConfiguredRepository) -> None:
        self.credentials, self.configured = credentials, configured
        self._untried = iter(credentials.apis)
        self._stops: list[Interrupted] = []
        self.repository = self._find_with_next()
        self.name = configured.name if self.repository is None else self.repository.name

    def read(self, wanted: Wanted, redirected: Mapping[str, str]) -> Iterator[Reading | Interruption]:
        """Yield each reading once, and then an interruption if no credential can read the rest."""
        count, former = 0, sorted(name for name, current in redirected.items() if current == self.name)
        months: dict[str, list[tuple[str, str]]] = {}
        settled: set[str] = set()
        while self.repository is not None:
            try:
                with self.credentials.using(self.repository.api.credentials):
                    for reading in islice(_read_repository(self.repository, wanted), min(count, EXPIRING_PARTS), None):
                        count += 1
                        for span in reading.spans:
                            months.setdefault(branch_id(self.name, span.branch), []).append((span.start, span.end))
                        settled |= {entry.id for entry in reading.deployments if entry.approvers is not None}
                        identity = self.repository.settings.value.get("id") or UNSET
                        yield replace(reading, repository_id=identity, former_names=former or UNSET)
                return
            except Interrupted as stop:
                self._stops.append(stop)
            self.repository = self._find_with_next()
            if self.repository is not None:
                stored = {branch: [*wanted.stored.get(branch, []), *times] for branch, times in months.items()}
                wanted = replace(
                    wanted, stored=wanted.stored | stored, settled_deployments=wanted.settled_deployments | settled
                )
        yield self.describe_stop()

    def describe_stop(self) -> Interruption:
        return _describe(self.name, select_stop(self._stops))

    def _find_with_next(self) -> GithubRepository | None:
        """Return the repository with the next credential that can read it, or None."""
        for api in self._untried:
            if self._stops and self._stops[-1].is_outage:
                break
            try:
                with self.credentials.using(api.credentials):
                    return find_repository(api, self.configured, files=False)
            except Interrupted as stop:
                self._stops.append(stop)
        return None


def _read_repository(repository: GithubRepository, wanted: Wanted) -> Iterator[Reading]:
    yield bypasses.read(repository)
    retention = read_retention(repository)
    parts = list_parts(repository, wanted)
    commits = Commits(repository, parts[-1].start if parts else retention.now)
    yield deployments.read(repository, wanted, retention, commits)
    branch_rules = rules.read(repository, wanted)
    yield branch_rules
    yield releases.read(repository, wanted.start)
    yield from read_months(repository, parts, commits, Checks(repository, retention, branch_rules.rules))


def _describe(repository: str, stop: Interrupted) -> Interruption:
    return Interruption(repository=repository, unread=stop.unread, resumes_at=stop.resumes_at)
