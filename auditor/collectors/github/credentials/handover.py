"""Choose the credential for a repository, and hand over to another one if it cannot read everything.

All responses about a repository come from one credential. Mixing them could turn a response that means "no permission"
into "does not exist".
"""

import hashlib
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

from auditor.collectors.github import attempts, shortcuts
from auditor.collectors.github.api import Api
from auditor.collectors.github.attempts import Attempt
from auditor.collectors.github.credentials.pool import Pool
from auditor.collectors.github.repositories import ConfiguredRepository
from auditor.collectors.github.steps import Content, read_repository, unread_repository
from auditor.model.gap import Gap
from auditor.readers.http.errors import RequestError
from auditor.readers.http.response_store import UsedResponse
from auditor.readers.text import times


@dataclass(frozen=True)
class Result:
    """The last attempt to read a repository."""

    content: Content
    attempt: Attempt
    since: str
    """No response that depends on the time is older than this."""

    @property
    def is_complete(self) -> bool:
        return not (self.attempt.is_stopped or self.attempt.lacks_organization)


def previous_reader(pool: Pool, name: str) -> Api | None:
    """Return the API whose stored responses about a repository can be used for conditional requests."""
    stored = pool.context.answers.find_with_audience(shortcuts.overview_key(name))
    return next((api for api in pool.apis if stored is not None and stored[1] == api.client.audience), None)


def read_with_any(pool: Pool, repository: ConfiguredRepository, *, files: bool, since: str = "") -> Result:
    """Read a repository. `since`: responses that were received from this time on can be reused. Raises UsageError if
    GitHub rejects all credentials."""
    return read_part(pool, repository, partial(read_repository, configured=repository, files=files), files, since)


def read_part(
    pool: Pool, repository: ConfiguredRepository, read: Callable[[Api], Content], files: bool = False, since: str = ""
) -> Result:
    """Call `read` with the best credential for a repository, like `read_with_any`."""
    candidates = _rank(pool, repository.name)
    gaps: dict[Api, frozenset[str]] = {}
    start, used = times.now(), pool.context.answers.used
    replaced: dict[str, UsedResponse] = {}
    result: Result | None = None
    for _ in range(pool.max_attempts):
        available = pool.wait_for(candidates)
        if not available and result is not None and result.attempt.is_stopped:
            break
        if result is not None and used is not None:  # another credential can get other responses, which is no change
            replaced |= {key: used.pop(key) for key in result.attempt.requested if key in used}
        api = _choose(pool, available, gaps) if available else next(filter(pool.is_accepted, candidates), candidates[0])
        attempt_start = times.now()
        result = _attempt(pool, api, repository, read, files, since, start)
        since = result.attempt.since or attempt_start  # after a change, earlier responses are outdated
        if not available or (result.attempt.lacks_organization and not result.attempt.is_stopped):
            break
        if result.attempt.is_stopped:
            continue
        if not result.attempt.is_visible:
            candidates.remove(api)
            if not candidates:
                break
            continue
        gaps[api] = _find_unreadable(pool, result.content)
        pool.unreadable[api] |= gaps[api]
        if _choose(pool, [api, *pool.available(candidates)], gaps) is api:
            break
    if used is not None:
        used.update({key: response for key, response in replaced.items() if key not in used})
    assert result is not None
    return result


def _attempt(
    pool: Pool,
    api: Api,
    repository: ConfiguredRepository,
    read: Callable[[Api], Content],
    files: bool,
    since: str,
    start: str,
) -> Result:
    attempt = Attempt(since, has_free_checks=not api.credentials.app)
    with attempts.observing(attempt), pool.tolerating_rejection(api):
        content = read(api)
        return Result(content, attempt, min([start, *attempt.reused.values()]))
    attempt.is_stopped = True
    error = RequestError(f"GitHub rejected {api.credentials.label}.", "Run `auditor doctor`.")
    return Result((repository.name, list(unread_repository(api, repository, error, files=files))), attempt, start)


def _rank(pool: Pool, name: str) -> list[Api]:
    """Return the APIs in the order in which they are tried. A repository stays with its credential; new repositories
    are distributed evenly."""
    if len(pool.apis) == 1:
        return list(pool.apis)
    previous = previous_reader(pool, name)
    return sorted(
        [api for api in pool.apis if api not in pool.unusable] or pool.apis,
        key=lambda api: (api is not previous, hashlib.sha256(f"{api.credentials.number} {name}".encode()).digest()),
    )


def _choose(pool: Pool, available: list[Api], gaps: dict[Api, frozenset[str]]) -> Api:
    """Return the API for the next attempt. `gaps`: what the earlier attempts could not read.

    After an attempt with gaps, each credential is tried that may have more permissions. Then the best one is used.
    """
    best = min((api for api in available if api in gaps), key=lambda api: len(gaps[api]), default=None)
    untried = [api for api in available if api not in gaps]
    if best is not None:
        return next((api for api in untried if not gaps[best] <= pool.unreadable[api]), best)
    return next(api for api in untried if not any(pool.unreadable[one] < pool.unreadable[api] for one in untried))


def _find_unreadable(pool: Pool, content: Content) -> frozenset[str]:
    """Return the types of facts that need more permissions."""
    gaps = (item for item in content[1] or () if isinstance(item, Gap))
    return frozenset(gap.kind for gap in gaps if gap.hint in pool.organization.access_hints)
