"""The credentials that read the repositories of one owner: which of them can send requests, and waiting for a reset."""

import contextlib
import logging
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from typing import Any

from auditor.collectors.github import attempts, shortcuts
from auditor.collectors.github.api import Api, Organization
from auditor.collectors.github.credentials.auth import Credentials, read_all_credentials
from auditor.collectors.github.credentials.quota import Cost, Quota
from auditor.errors import UsageError
from auditor.evidence.context import CollectContext
from auditor.readers.http import rate_limits
from auditor.readers.http.errors import RequestError
from auditor.readers.http.rate_limits import format_reset

notes = logging.getLogger("auditor.notes")


@dataclass
class Run:
    """What the pools of all owners share."""

    patience: float = 0
    """The seconds that the run may still wait."""
    stopped: threading.Event = field(default_factory=threading.Event)
    quotas: dict[str, Quota] = field(default_factory=dict)
    """The quotas by audience."""
    users: dict[str, str] = field(default_factory=dict)
    """Audience -> the user of this token; "" if unknown."""
    rejected: dict[str, UsageError | None] = field(default_factory=dict)
    """The labels of the credentials that GitHub has rejected, each with its error if they were never accepted."""
    total: int = 0
    unread: int = 0
    """The number of repositories that were not read completely."""
    has_unlisted: bool = False
    """Whether the rate limit prevented listing the repositories of an owner."""
    reset: float = 0
    """The end of a rate limit that the run did not wait for, or 0."""
    to_resume: list[Callable[[], None]] = field(default_factory=list)
    """Functions that restore the checkpoints of the finished owners, if later requests reach the limit."""

    def wait_until(self, reset: float) -> bool:
        """Wait for the end of a rate limit. Return False at once if `max_wait` does not allow that."""
        seconds = max(0.0, reset - time.time())
        if seconds > self.patience:
            self.reset = reset
            return False
        self.patience -= seconds
        notes.warning("GitHub: the rate limit is reached. Waiting until %s.", format_reset(reset))
        return rate_limits.sleep(seconds, self.stopped)

    def report(self) -> None:
        """Print why the run could not use some credentials or read some repositories."""
        for label in self.rejected:
            notes.warning("GitHub rejected %s. Replace or remove these credentials.", label)
        if self.reset and (self.unread or self.has_unlisted):
            notes.warning(
                "GitHub: the rate limit is reached, so the results for %s repositories are unknown. To continue, run "
                "the command again after %s. To wait instead, increase `sources.github.max_wait`.",
                "the remaining" if self.has_unlisted else f"{self.unread:,} of {self.total:,}",
                format_reset(self.reset),
            )


class Pool:
    """An API for each credential. Raises UsageError for invalid variables.

    One credential reads everything outside of repositories, because GitHub shows each credential other teams and
    members, and the evidence contains one response for each request.
    """

    def __init__(self, url: str, owner: str, context: CollectContext, run: Run) -> None:
        self.owner, self.context, self.run = owner, context, run
        self.uses_network = not (context.answers.replay or context.answers.offline)
        self.organization = Organization(self._send_for_organization)
        credentials = read_all_credentials(owner) if self.uses_network else [Credentials()]
        self.apis = [self.open_api(url, one, context, self.organization) for one in credentials]
        self.unreadable: dict[Api, frozenset[str]] = dict.fromkeys(self.apis, frozenset())
        """The types of facts for which each credential lacked a permission so far."""
        self.unusable: dict[Api, str] = {}
        """Why a credential does not work for this owner, such as an App without an installation."""
        self.before_waiting: Callable[[], None] = lambda: None
        self._waiting = threading.Lock()
        self._readers = self.apis
        if len(self.apis) > 1:
            for api in self.apis:
                self._identify(api)
            self._readers = [api for api in self.apis if self._can_read_teams(api)] or self.apis
            for api in self.apis:
                api.can_read_members = api in self._readers

    def open_api(
        self,
        url: str,
        credentials: Credentials,
        context: CollectContext,
        organization: Organization | None = None,
        key_prefix: str = "",
    ) -> Api:
        """Return an API that belongs to this run."""
        api = Api(url, credentials, context, organization, key_prefix=key_prefix)
        api.quota = self.run.quotas.setdefault(api.client.audience, api.quota)
        api.client.stop_with(self.run.stopped)
        return api

    def plan_for(self, count: int) -> None:
        """Decide from the number of repositories whether to save requests."""
        for api in self.apis:
            api.takes_shortcuts = count >= shortcuts.MIN_REPOSITORIES

    @property
    def request_count(self) -> int:
        return sum(api.request_count for api in self.apis)

    def quotas(self) -> dict[Quota, list[Api]]:
        """Return the limits that GitHub reports, each with the credentials that share it."""
        shared: dict[Quota, list[Api]] = {}
        for api in self.apis:
            if self.is_accepted(api) and api.quota.size is not None:
                shared.setdefault(api.quota, []).append(api)
        return shared

    def left(self) -> Cost | None:
        """Return what all credentials have left, or None if GitHub reports no limit."""
        amounts = [left for quota in self.quotas() if (left := quota.left)]
        return sum(amounts, Cost()) if amounts else None

    def reset(self, resource: str) -> str:
        """Return the time of day at which the first of the limits of this type resets."""
        return format_reset(min((quota.reset(resource) for quota in self.quotas()), default=time.time()))

    def is_accepted(self, api: Api) -> bool:
        """Return whether a credential is valid for this owner, as far as known."""
        if api.client.is_rejected and len(self.apis) > 1:
            self.run.rejected.setdefault(api.credentials.label, None)
        return not (api.client.is_rejected or api.credentials.label in self.run.rejected or api in self.unusable)

    def available(self, apis: Sequence[Api]) -> list[Api]:
        """Return the APIs that can send requests now."""
        for api in apis:
            api.client.resume()
        return [api for api in apis if self.is_accepted(api) and not api.client.limited_until]

    def wait_for(self, apis: Sequence[Api]) -> list[Api]:
        """Return the APIs that can send requests. If there are none, wait for a reset as far as `max_wait` allows."""
        with self._waiting:
            while not (available := self.available(apis)):
                resets = [api.client.limited_until for api in apis if self.is_accepted(api)]
                if not resets:
                    break
                if min(resets) - time.time() <= self.run.patience:
                    self.before_waiting()
                if not self.run.wait_until(min(resets)):
                    break
        return available

    @contextlib.contextmanager
    def tolerating_rejection(self, api: Api) -> Iterator[None]:
        """Exclude a credential that GitHub has never accepted. Raises UsageError if no other one remains."""
        try:
            yield
        except UsageError as error:
            self.run.rejected[api.credentials.label] = error
            if all(self.run.rejected.get(other.credentials.label) for other in self.apis):
                raise

    def read_limits(self, api: Api) -> None:
        """Read both limits of a credential, which is free. Raises UsageError if all credentials are rejected."""
        try:
            with self.tolerating_rejection(api):
                api.quota.record_overview(api.client.decode(api.client.send("GET", "/rate_limit")))
        except RequestError as error:
            if api.credentials.app and not (error.status or error.is_stopped or error.is_unreachable):
                self.unusable[api] = error.reason

    def _identify(self, api: Api) -> None:
        """Read the limits of a credential. Tokens of the same user get the same quota."""
        self.read_limits(api)
        audience, users = api.client.audience, self.run.users
        if api.credentials.token and audience not in users and self.is_accepted(api):
            user = self._probe(api, "/user")
            login = str(user.get("login") or "") if isinstance(user, dict) else ""
            first = next((other for other, name in users.items() if login and name == login), audience)
            users[audience] = login
            api.quota = self.run.quotas[audience] = self.run.quotas[first]

    def _can_read_teams(self, api: Api) -> bool:
        return self.is_accepted(api) and self._probe(api, f"/orgs/{self.owner}/teams?per_page=1") is not None

    def _probe(self, api: Api, path: str) -> Any:
        """Return a response that is no evidence, or None for an error."""
        with contextlib.suppress(RequestError), self.tolerating_rejection(api):
            answer = api.client.send("GET", path)
            return api.client.decode(answer) if answer.status == 200 else None
        return None

    def _send_for_organization(self, request: Callable[[Api], Any]) -> Any:
        """Send requests with the first credential that can read the teams of the organization. Others would get only
        its public members, without an error. Raises RequestError."""
        attempt = attempts.current()
        error = RequestError(f"No credentials can read {self.owner} now.", "Run `auditor doctor`.", is_stopped=True)
        readers = list(self._readers)
        with attempts.observing(None):
            for _ in range(self.max_attempts):
                # a stopped attempt is repeated after the wait
                available = self.available(readers) if attempt and attempt.is_stopped else self.wait_for(readers)
                api = (available or [one for one in readers if self.is_accepted(one)] or readers)[0]
                try:
                    with self.tolerating_rejection(api):
                        return request(api)
                except RequestError as caught:
                    if caught.status in {403, 404} and len(available) > 1:  # another one may have the permission
                        readers.remove(api)
                    elif not caught.is_stopped:
                        raise
                    error = caught
                if not available:
                    break
        if attempt is not None:
            attempt.lacks_organization = True
        raise error

    @property
    def max_attempts(self) -> int:
        """Return how often one piece of work is started. This ends it if GitHub rejects every request."""
        return 3 * len(self.apis) + 2
