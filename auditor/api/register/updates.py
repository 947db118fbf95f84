"""Add readings to the register of changes, for `auditor changes` and `auditor audit`."""

import time
from collections.abc import Sequence

from msgspec.structs import replace

from auditor.api.register.readings_file import import_readings
from auditor.api.runtime import Runtime
from auditor.collect.register import ChangeSources
from auditor.config import Configuration
from auditor.errors import AuditorError
from auditor.model.accounts import AccountIndex
from auditor.model.readings import Interruption, Reading
from auditor.model.run import READINGS_FILE
from auditor.readers.http.response_store import ResponseStore
from auditor.readers.text import times
from auditor.runs.register import has_register, intervals, load_readings, planning, register_settings
from auditor.runs.register.facts import combine
from auditor.runs.register.imports import select_own
from auditor.runs.register.patterns import select_searched
from auditor.runs.register.requests import Tickets
from auditor.runs.register.storing import ReadingWriter
from auditor.runs.register.words import explain
from auditor.runs.store import Store
from auditor.words import plural

MIN_WAIT, MAX_WAIT = 5, 3660
"""Limits of one wait in seconds, in case the clocks differ. GitHub's rate limit ends within an hour."""
MAX_USELESS_WAITS = 3
"""Number of consecutive waits after which no further month was read, before the command gives up."""
MAX_LISTED = 10


class Update:
    """Reads what the register lacks, and stores each reading at once."""

    def __init__(
        self,
        store: Store,
        sources: ChangeSources,
        earlier: Sequence[Reading],
        renamed: dict[str, str],
        runtime: Runtime,
    ) -> None:
        self.new: list[Reading] = []
        self.interruptions: list[Interruption] = []
        """Why the last attempt did not read everything."""
        self._store, self._sources, self._renamed = store, sources, renamed
        self._earlier = select_searched(select_own(earlier), sources.ticket_pattern)
        self._runtime, self._as_of = runtime, runtime.time()
        self._writer: ReadingWriter | None = None

    def run(self, organization: str, start: str, *, wait: bool) -> None:
        """Read from `start` on. Raises StoreError, and UsageError if a server rejects the credentials."""
        is_live = not self._runtime.is_replay
        if is_live and abs(times.seconds_between(self._as_of, times.now())) > MAX_WAIT:
            self._runtime.note(f"Because of --as-of, the register records today's responses as read at {self._as_of}.")
        useless = 0
        while True:
            months = sum(len(reading.spans) for reading in self.new)
            self._read(organization, start)
            useless = 0 if sum(len(reading.spans) for reading in self.new) > months else useless + 1
            limit = max(self.interruptions, key=lambda interruption: interruption.resumes_at, default=None)
            if limit is None or not limit.resumes_at or not wait or useless > MAX_USELESS_WAITS:
                return
            self._runtime.note(f"{self.describe(limit)} To stop, press Ctrl-C. What was read is stored.")
            time.sleep(min(max(times.seconds_between(times.now(), limit.resumes_at) + 1, MIN_WAIT), MAX_WAIT))

    def _read(self, organization: str, start: str) -> None:
        wanted = planning.plan(self._earlier, self.new, self._renamed, start, self._as_of)
        answers = replace(self._runtime.responses, used={})
        self.interruptions = []
        with self._runtime.steps("Reading") as progress:
            for item in self._sources.read(wanted, self._as_of, answers, progress):
                if isinstance(item, Interruption):
                    self.interruptions.append(item)
                    continue
                if self._writer is None:  # a command that reads nothing creates no store
                    self._store.claim(organization)
                    self._writer = ReadingWriter(self._store)
                self._writer.add(item, _take_used(answers))
                self.new.append(item)

    def describe(self, interruption: Interruption, *, continues: bool = True) -> str:
        """Return how far a repository was read and why not further, as sentences."""
        name = interruption.repository
        if not interruption.resumes_at:
            return f"{name}: {explain(interruption.unread)}"
        reached = planning.read_back_to([*self._earlier, *self.new], self._renamed, name, self._as_of)
        state = f"read back to {reached[:10]}" if reached else "not read yet"
        moment = f"{intervals.shift(interruption.resumes_at, 0)[11:16]} UTC"
        then = f"continues at {moment}" if continues else f"continues at {moment} or later, when you run it again"
        return f"{name}: {state}, {then}. {interruption.unread.reason}"

    def notices(self) -> list[str]:
        """Return why repositories are not read completely."""
        return list(dict.fromkeys(self.describe(entry, continues=False) for entry in self.interruptions))


def _take_used(answers: ResponseStore) -> ResponseStore:
    """Return the responses that were used since the last call."""
    used = answers.used or {}
    return replace(answers, used={request: used.pop(request) for request in list(used)})


def update_after_audit(store: Store, configuration: Configuration, runtime: Runtime) -> None:
    """Add the new changes to the register, if there is one, `changes` is configured, or there are readings to import.
    Errors and contradictions are warnings, and do not change the exit code of the audit."""
    try:
        is_wanted = configuration.changes is not None or (configuration.root / READINGS_FILE).exists()
        if not runtime.offline and (is_wanted or has_register(store)):
            _update(store, configuration, runtime)
    except AuditorError as error:
        runtime.warn(f"The register of changes was not updated: {error}", error.hint)


def _update(store: Store, configuration: Configuration, runtime: Runtime) -> None:
    sources = ChangeSources(configuration)
    if not sources.tasks:
        runtime.note("The register of changes was not updated, because `sources.github` is not configured.")
        return
    settings, earlier = register_settings(configuration), load_readings(store)
    update = Update(store, sources, earlier, settings.renamed, runtime)
    start = planning.start_of_update(earlier, settings.renamed, runtime.time(), settings.ticket)
    update.run(store.organization, start, wait=False)
    stored = [*earlier, *update.new]
    imported = import_readings(configuration.root, store, stored, settings.renamed, runtime)
    if imported and not update.interruptions:
        first = planning.start_of_update([*stored, *imported], settings.renamed, runtime.time(), settings.ticket)
        if first < start:
            update.run(store.organization, first, wait=False)
    tickets, people = (
        Tickets(settings, [*earlier, *update.new]),
        AccountIndex(settings.people, settings.machine_accounts),
    )
    before, after = (
        combine(readings, settings.renamed, tickets.in_description, people)
        for readings in (earlier, [*earlier, *update.new])
    )
    known = {(each.commit, each.message) for repository in before for each in repository.conflicts.values()}
    problems = [f"The register of changes is incomplete. {notice}" for notice in update.notices()]
    contradictions = [
        f"Contradiction in the register of changes: {' '.join(filter(None, [repository.name, conflict.commit[:7]]))}: "
        f"{conflict.message}"
        for repository in after
        for conflict in repository.conflicts.values()
        if (conflict.commit, conflict.message) not in known
    ]
    for messages in (problems, contradictions):
        for message in messages[:MAX_LISTED]:
            runtime.warn(message)
        if len(messages) > MAX_LISTED:
            runtime.warn(f"{len(messages) - MAX_LISTED:,} more. To list them, run `auditor changes`.")
    old, total = (
        sum(len(branch.changes) for repository in side for branch in repository.branches.values())
        for side in (before, after)
    )
    if update.new:
        hint = "" if earlier or imported else " To add earlier changes, run `auditor changes --since 365d`."
        runtime.note(f"Added {plural(max(total - old, 0), 'change')} to the register.{hint}")
