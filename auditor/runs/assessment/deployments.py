"""Find the deployments to production during a deviation, in the evidence of the runs and in the register of changes.

The result is "no" only if the deployments of every CI system that deploys the repository were read for the whole time.
"""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from functools import cached_property
from typing import NamedTuple

from msgspec import Struct
from msgspec.structs import replace

from auditor.compare.facts import rename_id
from auditor.model.assessment import Deployed, DeployedState, DeploymentEvent, Deviation, Event
from auditor.model.evidence import Evidence
from auditor.model.facts.deployments import Deployment
from auditor.model.ids import is_within, join_id, local_name, repository_of
from auditor.model.readings import DeploymentRecord, Reading
from auditor.model.record import ORGANIZATION
from auditor.model.register import Register, Row
from auditor.model.run import Run
from auditor.policy.waivers import matches_any
from auditor.reports.common.shared import web_url
from auditor.reports.common.words import format_time, one_line
from auditor.runs.register import facts, intervals, load_readings
from auditor.runs.register.identities import Identities
from auditor.runs.register.intervals import Interval
from auditor.runs.register.shipping import Listing
from auditor.runs.store import Store


class _RunWithActivity(NamedTuple):
    """A run with the time for which it read past activity."""

    start: str
    end: str
    run: Run


class _Records(Struct):
    """What one run, or the register, contains about the deployments of a repository."""

    events: dict[str, DeploymentEvent] = {}
    """Deployments, by their IDs."""
    commits: dict[str, list[str]] = {}
    """ID of a deployment -> the commits that it brought to production, as far as they are known."""
    deploying: set[str] = set()
    """CI systems with a job that may deploy to production, and other systems, whose records are never known to be
    complete."""
    recording: set[str] = set()
    """CI systems whose server was read, and records deployments to production."""
    gap: str = ""
    """Why deployments can be missing. Empty if none can."""


class DeploymentLog:
    """The deployments of a period. Evidence is loaded on demand, from as few runs as possible."""

    def __init__(
        self, store: Store, runs: Sequence[Run], renamed: Mapping[str, str], register: Register | None
    ) -> None:
        """`runs` must not be empty or pruned. Readings are used only with a `register`, because a bundle without one
        does not contain them."""
        self._store, self._renamed, self._register = store, renamed, register
        self._last = runs[-1].as_of
        heads = ((run.report.head.get("period"), run) for run in runs)
        self._runs = {run.number: _RunWithActivity(head["start"], head["end"], run) for head, run in heads if head}
        self._chain = _fewest_runs(list(self._runs.values()))
        self._loaded: dict[int, dict[str, _Records]] = {}
        self._found: dict[tuple[object, ...], Deployed] = {}
        """Results by repository or cluster and by runs, which many deviations have in common."""

    def find(self, deviation: Deviation, containers: Mapping[str, str]) -> list[Deployed]:
        """Return the deployments during a deviation, for each of its repositories and clusters. `containers` contains
        their types. Raises StoreError."""
        names = dict.fromkeys(where.container for where in deviation.subjects)
        if deviation.event is not None:
            return [self._find_event(name, deviation, deviation.event) for name in names]
        closing = deviation.correction.run
        window = ((deviation.earlier or deviation.first).as_of, closing.as_of if closing else self._last)
        found = []
        for name in names:
            key = (name, deviation.earlier, deviation.first, deviation.last, closing, deviation.correction.kind)
            if key not in self._found:
                is_repository = name != ORGANIZATION and containers.get(name) != "cluster"
                search = self._find_in_repository if is_repository else self._find_anywhere
                self._found[key] = search(name, deviation, window)
            found.append(self._found[key])
        return found

    def _find_in_repository(self, name: str, deviation: Deviation, window: Interval) -> Deployed:
        sources = [(self._load(entry).get(name.lower()), entry) for entry in self._select_runs(deviation, window)]
        read = [(records, (entry.start, entry.end)) for records, entry in sources if records is not None]
        if (repository := self._repositories.get(self._new_names.get(name, name).lower())) is not None:
            read.append((_from_register(repository, window), window))
        events = _during([records for records, _ in read], deviation, window)
        why = _explain_missing(read, window)
        if events:
            state: DeployedState = "yes" if any(event.certain for event in events) else "possibly"
            return Deployed(container=name, state=state, during=window, deployments=events, why=why)
        why = why or _explain_open_end(deviation)
        return Deployed(container=name, state="unknown" if why else "no", during=window, why=why)

    def _find_anywhere(self, name: str, deviation: Deviation, window: Interval) -> Deployed:
        """Return the deployments of all repositories, for a deviation that belongs to none of them."""
        read = [records for entry in self._select_runs(deviation, window) for records in self._load(entry).values()]
        read += [_from_register(repository, window) for repository in self._repositories.values()]
        events = _during(read, deviation, window)
        why = "The resource belongs to no repository, and deployments are recorded only for repositories."
        return Deployed(
            container=name, state="possibly" if events else "unknown", during=window, deployments=events, why=why
        )

    def _find_event(self, name: str, deviation: Deviation, event: Event) -> Deployed:
        """Return the deployments that contain a change, or the deployment that is the event."""
        subject = deviation.subjects[0].subject
        commit = subject.rpartition("/")[2] if "@" in subject else ""
        events = [
            deployment
            for entry in self._select_runs(deviation, (event.when, self._last))
            if (records := self._load(entry).get(name.lower())) is not None
            for identity, deployment in records.events.items()
            if identity == subject or (commit and any(other.startswith(commit) for other in records.commits[identity]))
        ]
        row = self._rows.get(rename_id(event.change, self._new_names)) if event.change else None
        events = events or [
            DeploymentEvent(repository=name, when=entry.when, environment=entry.environment, page=web_url(entry.page))
            for entry in (row.deployments if row is not None else ())
        ]
        if events:
            return Deployed(container=name, state="yes", deployments=sorted(set(events), key=_order))
        why = "No deployment that was read lists this change."
        if row is not None and self._register is not None:
            is_pending = "deployment" not in row.unknown
            pending = f"The register has no successful deployment of this change until {self._register.last_read_on}."
            why = pending if is_pending else one_line(row.unknown["deployment"])
            if row.unrecorded_system:
                why = f"GitHub has no records of the deployments by {one_line(row.unrecorded_system)}."
        return Deployed(container=name, state="unknown", why=why)

    def _select_runs(self, deviation: Deviation, window: Interval) -> list[_RunWithActivity]:
        """Return the runs that read activity in this time: those of the chain, and the one that ends the deviation."""
        closing = self._runs.get((deviation.correction.run or deviation.last).run)
        entries = [*self._chain, *([closing] if closing is not None and deviation.event is None else [])]
        return [entry for entry in entries if entry.start <= window[1] and window[0] <= entry.end]

    def _load(self, entry: _RunWithActivity) -> dict[str, _Records]:
        if entry.run.number not in self._loaded:
            self._loaded[entry.run.number] = _from_evidence(self._store.evidence(entry.run), self._renamed)
        return self._loaded[entry.run.number]

    @cached_property
    def _readings(self) -> list[Reading]:
        return load_readings(self._store) if self._register is not None else []

    @cached_property
    def _new_names(self) -> dict[str, str]:
        """The names in the register of the repositories that were renamed after a run."""
        return Identities(self._readings, self._renamed).former_names

    @cached_property
    def _repositories(self) -> dict[str, facts.Repository]:
        return {repository.name.lower(): repository for repository in facts.combine(self._readings, self._renamed)}

    @cached_property
    def _rows(self) -> dict[str, Row]:
        return {row.id: row for row in self._register.rows} if self._register is not None else {}


def _fewest_runs(runs: Sequence[_RunWithActivity]) -> list[_RunWithActivity]:
    """Return few runs that together read the activity of the same times as all runs."""
    chain: list[_RunWithActivity] = []
    while rest := [entry for entry in runs if not chain or entry.start < chain[-1].start]:
        reach = min(max(entry.end for entry in rest), chain[-1].start if chain else "9")
        chain.append(min((entry for entry in rest if entry.end >= reach), key=lambda entry: entry.start))
    return chain[::-1]


def _from_evidence(evidence: Evidence, renamed: Mapping[str, str]) -> dict[str, _Records]:
    """Return the records of each repository, by its current name in lower case."""
    found: dict[str, _Records] = defaultdict(_Records)

    def records_of(identity: str) -> _Records:
        return found[repository_of(rename_id(identity, renamed)).lower()]

    for stored, deployment in evidence.deployment.items():
        identity, records = rename_id(stored, renamed), records_of(stored)
        records.events[identity] = _event(repository_of(identity), deployment)
        records.commits[identity] = [deployment.commit, *(deployment.commits or ())]
        records.recording.add(deployment.product)
    for identity, product in _recording_systems(evidence):
        records_of(identity).recording.add(product)
    for identity, job in evidence.job.items():
        is_production = matches_any(evidence.scope.production.environments, job.environment)
        if is_production or (not job.environment and job.touches != []):
            records_of(identity).deploying.add(job.product)
    for identity, service in evidence.service.items():
        records_of(identity).deploying.update(system.name for system in service.deployed_by or ())
    for gap in (gap for gap in evidence.gaps if gap.kind == "deployment" and gap.origin != "file"):
        path = rename_id(gap.path, renamed).lower()
        for name, records in found.items():
            if path == ORGANIZATION or is_within(path, name) or is_within(name, path):
                records.gap = records.gap or one_line(gap.reason)
    return dict(found)


def _recording_systems(evidence: Evidence) -> Iterator[tuple[str, str]]:
    """Yield the facts that show that a server records deployments to production, each with its CI system."""
    if "deployment" in evidence.readable:
        environments = {**evidence.environment, **evidence.live.environment}
        yield from ((name, "GitHub Actions") for name, environment in environments.items() if environment.production)
        yield from ((name, "gocdnext") for name in {**evidence.server_project, **evidence.live.server_project})


def _from_register(repository: facts.Repository, window: Interval) -> _Records:
    stored = [deployment.record for deployment in repository.deployments.values()]
    return _Records(
        events={join_id(repository.name, local_name(record.id)): _event(repository.name, record) for record in stored},
        recording={record.product for record in stored},
        gap=one_line(Listing(repository, "deployments").find_gap(*window)),
    )


def _event(repository: str, deployment: Deployment | DeploymentRecord) -> DeploymentEvent:
    return DeploymentEvent(
        repository=repository,
        when=deployment.when,
        environment=deployment.environment,
        commit=deployment.commit,
        outcome=deployment.outcome,
        page=web_url(deployment.page),
    )


def _during(read: Sequence[_Records], deviation: Deviation, window: Interval) -> list[DeploymentEvent]:
    """Return each deployment in the window once, the oldest first."""
    events = {identity: event for records in read for identity, event in records.events.items()}
    return [
        replace(event, certain=deviation.first.as_of <= event.when <= deviation.last.as_of)
        for event in sorted(events.values(), key=_order)
        if window[0] <= event.when <= window[1]
    ]


def _order(event: DeploymentEvent) -> tuple[str, ...]:
    return event.when, event.repository, event.environment, event.commit, event.outcome, event.page


def _explain_missing(read: Sequence[tuple[_Records, Interval]], window: Interval) -> str:
    """Return why deployments in the window can be missing, or "" if none can. `read` contains the records of one
    repository, each with the time for which they were read."""
    gap = next((records.gap for records, _ in read if records.gap), "")
    products = {product for records, _ in read for product in records.deploying | records.recording}
    if not products:
        return gap or "No source that records the deployments of this repository was read."
    whole = (window[0], max(window[1], intervals.shift(window[0], 1)))
    for product in sorted(products):
        covered = [(start, intervals.shift(end, 1)) for records, (start, end) in read if _lists(records, product)]
        if not covered:
            return gap or f"{product} may deploy this repository, but no records of its deployments were read."
        if missing := intervals.subtract(whole, covered):
            start, end = missing[0]
            return f"Deployments were not read for {format_time(start)} to {format_time(end)}. {gap}".strip()
    return ""


def _lists(records: _Records, product: str) -> bool:
    """Return whether the records contain all deployments of a CI system."""
    return product in records.recording and not records.gap


def _explain_open_end(deviation: Deviation) -> str:
    """Return why a deviation can have existed outside the time that was searched, or "" if it cannot."""
    if deviation.earlier is None:
        return "No deployment is recorded for this time, but the deviation may have begun earlier."
    if deviation.correction.kind != "corrected":
        return "No deployment is recorded for this time, but the deviation may have continued after it."
    return ""
