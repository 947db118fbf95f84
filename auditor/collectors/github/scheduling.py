"""Read the repositories of an owner in parallel, in the order that makes the most of the rate limit."""

import sys
import time
from collections import Counter
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from functools import partial

from auditor.analysis.scope.services import find_service, is_glob
from auditor.collectors.github import Config, renames
from auditor.collectors.github.api import Api
from auditor.collectors.github.attempts import Attempt
from auditor.collectors.github.checkpoint import Checkpoint
from auditor.collectors.github.credentials.handover import Result, previous_reader, read_part, read_with_any
from auditor.collectors.github.credentials.pool import Pool, Run, notes
from auditor.collectors.github.credentials.quota import GRAPHQL, REST, Cost
from auditor.collectors.github.repositories import ConfiguredRepository, group_by_owner
from auditor.collectors.github.repository import Item
from auditor.collectors.github.steps import Content, arrange, unread_repository
from auditor.evidence.collected import Output, RenamedRepository, WantedSettings
from auditor.evidence.context import CollectContext
from auditor.model.evidence import Assumed
from auditor.model.gap import Gap
from auditor.readers.http.errors import RequestError

AT_ONCE = 2
"""Repositories that are read in parallel. GitHub recommends sequential requests, and more parallel ones would only
reach its limits sooner."""
MIN_MEASURED = 3
"""The number of repositories that are measured before a run announces that it exceeds the limit."""
TYPICAL = Cost(requests=19, points=12)
"""The first audit of an active repository, as `make bench` counts it."""
_FOR_SETTINGS = 7
"""The requests that are kept for the secrets and runners of each repository, which are read after all files."""
_UNDECLARED = 2


def read_repositories(
    pool: Pool, repositories: list[ConfiguredRepository], seen: set[str], config: Config
) -> Iterator[Item | Output]:
    """Yield what GitHub returns about these repositories, in their order, except the repositories and teams in `seen`.

    Declared services are read first. After a run that reached the limit, the repositories of the same day come next,
    because they cost almost nothing. Those that were unread for the longest time follow.
    """
    pool.plan_for(len(repositories))
    checkpoint = Checkpoint(pool)
    pool.before_waiting = checkpoint.save
    since = {one: checkpoint.read_today(one.name) if config.resume else "" for one in repositories}
    ranks = {one: _rank(pool.context, one.name) for one in repositories}
    queue = sorted(repositories, key=lambda one: (ranks[one], not since[one], checkpoint.last_read(one.name)))
    forecast = _Forecast(pool, since, {one for one in repositories if ranks[one] != _UNDECLARED})
    forecast.announce()
    results: dict[ConfiguredRepository, Result] = {}

    def read(repository: ConfiguredRepository) -> Result:
        if error := forecast.reserve(repository):
            gaps = list(unread_repository(pool.apis[0], repository, error, files=config.files))
            return Result((repository.name, gaps), Attempt(is_stopped=True), "")
        result = read_with_any(pool, repository, files=config.files, since=since[repository])
        if result.is_complete:
            checkpoint.record(repository.name, result.since)
        elif checkpoint.read_today(repository.name) not in {"", result.attempt.since}:
            checkpoint.forget(repository.name)  # the changed response is stored, so the next run would find no change
        return result

    for repository, result in _read_in_parallel(pool.run, read, queue):
        results[repository] = result
        forecast.record(repository, result)
    unread = sum(not result.is_complete for result in results.values())
    pool.run.total += len(results)
    pool.run.unread += unread
    if unread:
        checkpoint.save()
    elif results:
        checkpoint.clear()
        pool.run.to_resume.append(checkpoint.restore)
    if resumed := [result.since for one, result in results.items() if since[one] and result.attempt.reused]:
        values = (min(resumed),)
        what = f"settings of {len(resumed):,} repositories of {pool.owner}, from a run that reached the rate limit"
        value = f"unchanged since {min(resumed)}"
        line = "sources: {github: {resume: false}}"
        yield Assumed(
            code="github.resumed-settings", subject=pool.owner, values=values, what=what, value=value, line=line
        )
    yield from arrange(((one, results.pop(one).content) for one in repositories), seen)


def find_former_names(pool: Pool, own: Collection[str], known: Collection[str]) -> Iterator[Item | Output]:
    """Yield the former names of the repositories in `own`, and gaps for the names whose request failed. `known`: all
    names that were read."""

    def read(former: ConfiguredRepository, api: Api) -> Content:
        try:
            return renames.read_current_name(api, former.name), []
        except RequestError as error:
            return former.name, list(unread_repository(api, former, error, files=False))

    for former in map(ConfiguredRepository, renames.list_candidates(pool.apis[0], own, known)):
        current, gaps = read_part(pool, former, partial(read, former)).content
        yield from [RenamedRepository(former.name, current)] if current in own else gaps or ()


def read_settings(
    config: Config, run: Run, names: Collection[str], wanted: Mapping[str, WantedSettings], context: CollectContext
) -> Iterator[Item]:
    """Yield the settings on which jobs depend, for the repositories in `names`."""
    from auditor.collectors.github import job_settings

    def read(pool: Pool, repository: ConfiguredRepository) -> Result:
        return read_part(pool, repository, partial(job_settings.read, repository.name, wanted[repository.name]))

    unread = 0
    for owner, selected in group_by_owner(name for name in wanted if name in names):
        pool, queue = Pool(config.api_url, owner, context, run), [ConfiguredRepository(name) for name in selected]
        queue.sort(key=lambda one: _rank(context, one.name))
        for number, (_, result) in enumerate(_read_in_parallel(run, partial(read, pool), queue), 1):
            context.progress(f"github: secrets and runners of {number} of {len(queue)} repositories")
            unread += not result.is_complete
            yield from (item for item in result.content[1] or () if isinstance(item, tuple | Gap))
    for restore in run.to_resume if unread else ():
        restore()
    if unread and not run.unread:
        run.unread = unread
        run.report()


def _rank(context: CollectContext, name: str) -> int:
    """Return 0 for a repository that `services` names, and 1 for one that matches a glob there."""
    service = find_service(context.scope, name)
    return _UNDECLARED if service is None else int(is_glob(service.name))


def _read_in_parallel(
    run: Run, read: Callable[[ConfiguredRepository], Result], queue: Sequence[ConfiguredRepository]
) -> Iterator[tuple[ConfiguredRepository, Result]]:
    threads = ThreadPoolExecutor(AT_ONCE, thread_name_prefix="github")
    try:
        each = map if sys.platform == "emscripten" else threads.map  # `verify.html` has no threads
        yield from zip(queue, each(read, queue), strict=True)
    except BaseException:
        run.stopped.set()
        raise
    finally:
        threads.shutdown(cancel_futures=True)


class _Forecast:
    """Estimates the cost of the remaining repositories from those that this run has read, and shows it."""

    def __init__(self, pool: Pool, since: dict[ConfiguredRepository, str], declared: set[ConfiguredRepository]) -> None:
        self._pool, self._declared, self._started = pool, declared, set[ConfiguredRepository]()
        self._groups = {
            one: "resumed" if start else "stored" if self._has_free_checks(one) else "new"
            for one, start in since.items()
        }
        self._remaining, self._measured = Counter(self._groups.values()), Counter[str]()
        self._costs: dict[str, Cost] = {}
        self._is_announced = False

    def _has_free_checks(self, repository: ConfiguredRepository) -> bool:
        api = previous_reader(self._pool, repository.name) if self._pool.uses_network else None
        return api is not None and not api.credentials.app

    def announce(self) -> None:
        """Warn before the first repository if those without stored responses probably exceed the limit."""
        pool, count = self._pool, self._remaining["new"]
        if not pool.uses_network or count < MIN_MEASURED:
            return
        if len(pool.apis) == 1 and not pool.apis[0].client.is_anonymous:  # those of several credentials are known
            pool.read_limits(pool.apis[0])
        self._warn(count, TYPICAL * count)

    def _warn(self, count: int, needed: Cost) -> None:
        pool, left = self._pool, self._pool.left()
        if left is not None and needed.exceeds(left) and not self._is_announced:
            self._is_announced = True
            reset = pool.reset(REST if needed.requests > left.requests else GRAPHQL)
            advice = " Declared services are read first." if self._declared else ""
            advice += "" if pool.run.patience else " To wait for the reset, set `sources.github.max_wait`."
            notes.warning(
                "GitHub: %s unread repositories of %s need about %s, but only %s are left until %s.%s",
                *(f"{count:,}", pool.owner, needed, left, reset, advice),
            )

    def reserve(self, repository: ConfiguredRepository) -> RequestError | None:
        """Return why a repository must stay unread: otherwise, no requests remain for the secrets of services."""
        pool, left = self._pool, self._pool.left()
        if self._groups[repository] != "new" or not self._declared or left is None:
            return None
        if self._is_announced and self._started:
            quotas = pool.quotas()
            most = sum(size.requests for quota in quotas if (size := quota.size)) / 2  # so that each run advances
            reset = min((quota.reset(REST) for quota in quotas), default=0)
            kept = min(most, _FOR_SETTINGS * len(self._started) + AT_ONCE * TYPICAL.requests)
            if left.requests < kept and reset - time.time() > pool.run.patience:
                pool.run.reset = reset
                reason = f"Declared services need the rest of the rate limit of GitHub until {pool.reset(REST)}."
                return RequestError(reason, "Run the command again after that time.", is_stopped=True)
        self._started.add(repository)
        return None

    def record(self, repository: ConfiguredRepository, result: Result) -> None:
        """Record a repository that was read, and update the progress line."""
        group, pool = self._groups[repository], self._pool
        self._remaining[group] -= 1
        if result.is_complete:
            self._measured[group] += 1
            self._costs[group] = self._costs.get(group, Cost()) + result.attempt.cost
        total, needed, left = len(self._groups), self._estimate(), pool.left()
        done = total - self._remaining.total()
        if left is None or needed is None:
            pool.context.progress(f"github: {done} of {total} repositories, {pool.request_count} requests")
            return
        if needed.points * left.requests > needed.requests * left.points:
            amounts, reset = f"{needed.points:,.0f} points, {left.points:,.0f}", pool.reset(GRAPHQL)
        else:
            amounts, reset = f"{needed.requests:,.0f} requests, {left.requests:,.0f}", pool.reset(REST)
        pool.context.progress(f"github {done}/{total}: needs {amounts} left, reset {reset}")
        if self._measured.total() - self._measured["resumed"] >= MIN_MEASURED:
            self._warn(total - done, needed)

    def _estimate(self) -> Cost | None:
        """Return the cost of the remaining repositories. For a group without a measurement, it uses another group."""
        averages = {group: cost * (1 / self._measured[group]) for group, cost in self._costs.items()}
        other = averages.get("new") or averages.get("stored")
        costs = [(averages.get(group, other), count) for group, count in self._remaining.items() if count]
        if any(cost is None for cost, _ in costs):
            return None
        return sum((cost * count for cost, count in costs if cost is not None), Cost())
