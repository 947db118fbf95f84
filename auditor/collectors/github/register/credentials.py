"""The credentials that read the changes of one owner, and the repositories that they can read together."""

import contextlib
import logging
from collections.abc import Iterator
from typing import Any

from auditor.collectors.github import Without
from auditor.collectors.github.credentials.auth import NUMBERS, Credentials, read_all_credentials
from auditor.collectors.github.listing import combine_lists, list_prefix
from auditor.collectors.github.register.requests import Interrupted, InterruptingApi, stopping_on_errors
from auditor.collectors.github.repositories import EXCLUDE, ConfiguredRepository, list_repositories, read_available
from auditor.errors import UsageError
from auditor.evidence.context import CollectContext
from auditor.readers.http.errors import RequestError

notes = logging.getLogger("auditor.notes")


class OwnerCredentials:
    """An API for each credential, in the order of their numbers. Raises UsageError for invalid variables."""

    def __init__(self, url: str, owner: str, context: CollectContext) -> None:
        self._url, self._owner, self._context = url, owner, context
        self._uses_network = not (context.answers.replay or context.answers.offline)
        credentials = read_all_credentials(owner) if self._uses_network else [Credentials()]
        self.apis = [InterruptingApi(url, one, context) for one in credentials]
        self._rejected: set[Credentials] = set()

    @contextlib.contextmanager
    def using(self, credentials: Credentials) -> Iterator[None]:
        """Raise Interrupted if reading cannot continue with these credentials, and UsageError if GitHub has rejected
        all credentials."""
        rejection = RequestError(f"GitHub rejected {credentials.label}.", "Run `auditor doctor`.", is_stopped=True)
        if credentials in self._rejected:
            raise Interrupted(rejection)
        try:
            with stopping_on_errors():
                yield
        except UsageError:
            self._rejected.add(credentials)
            if len(self._rejected) == len(self.apis):
                raise
            notes.warning("%s Replace or remove these credentials.", rejection.reason)
            raise Interrupted(rejection) from None

    def list_repositories(
        self, patterns: list[str], without: Without
    ) -> Iterator[ConfiguredRepository | tuple[str, Interrupted]]:
        """Yield the repositories that any credential can read, and each pattern that may match others, with the reason.
        Raises UsageError."""
        stops: list[Interrupted] = []
        try:
            with stopping_on_errors():
                items = list(list_repositories(self.apis[0], patterns, without, lambda: self._read_lists(stops)))
        except Interrupted as stop:
            yield from ((pattern, stop) for pattern in patterns if not pattern.startswith(EXCLUDE))
            return
        exact = {item.name for item in items if isinstance(item, ConfiguredRepository) and item.exactly}
        globs = [pattern for pattern in patterns if pattern not in exact and not pattern.startswith(EXCLUDE)]
        yield from ((glob, stop) for glob in globs for stop in stops)
        for item in items:
            if isinstance(item, tuple):
                yield item[0], Interrupted(item[1])
            elif isinstance(item, ConfiguredRepository):
                yield item

    def _read_lists(self, stops: list[Interrupted]) -> dict[str, dict[str, Any]]:
        """Return the repositories in the lists of all credentials, and add to `stops` why a list is missing. If there
        is no list, raise RequestError if no credential has access, else Interrupted."""
        lists, refusals = [], []
        for api in self._open_list_apis():
            try:
                with self.using(api.credentials):
                    lists.append(read_available(api, self._owner))
            except Interrupted as stop:
                # recorded responses contain lists only for the numbers that were set
                if _is_refusal(api, stop) or stop.error.unrecorded:
                    refusals.append(stop.error)
                else:
                    stops.append(stop)
        if not lists:
            raise select_stop(stops) if stops else refusals[0]
        return combine_lists(lists)

    def _open_list_apis(self) -> Iterator[InterruptingApi]:
        """Yield APIs that store the list of each number separately, as an audit does."""
        others = (
            [api.credentials for api in self.apis] if self._uses_network else [Credentials(number=n) for n in NUMBERS]
        )
        for credentials in others:
            if credentials.number == 1:
                yield self.apis[0]
            else:
                yield InterruptingApi(self._url, credentials, self._context, key_prefix=list_prefix(credentials))


def _is_refusal(api: InterruptingApi, stop: Interrupted) -> bool:
    """Return whether credentials have no access to an owner. An App without an installation gets no response."""
    error = stop.error
    if error.is_stopped or stop.is_outage:
        return False
    return error.status in {403, 404} or (bool(api.credentials.app) and not error.status and not error.source)


def select_stop(stops: list[Interrupted]) -> Interrupted:
    """Return the reason to report for several credentials: the rate limit that ends first, or else an error of one
    that has access."""
    return min(stops, key=lambda stop: (not stop.resumes_at, stop.resumes_at, stop.error.status == 404))
