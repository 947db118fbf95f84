"""Find the changed files, settings and events that can reach a result, if two versions of `auditor` read them.

Facts then also differ because of the version, and responses of servers differ all the time. An input therefore counts
only if both its source and a fact that the control reads changed. In doubt, it counts.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cached_property
from typing import Any

import msgspec
from msgspec import Struct

from auditor.compare.causes.origins import Origin, Origins
from auditor.compare.facts import Changes
from auditor.compare.renames import leaves
from auditor.evidence.upgrade.facts import UNRECORDED_FIELDS
from auditor.model.comparison import FactChange
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.evidence import AUDIT_KINDS, KINDS, Evidence
from auditor.model.facts.account_lists import LIST_KINDS
from auditor.model.facts.services import DERIVED_KINDS
from auditor.model.gap import Gap
from auditor.model.ids import container_of, is_within, resource_id
from auditor.model.place import Source
from auditor.model.record import ORGANIZATION, Fact, group_by
from auditor.model.report import AskedControl, Report, Result
from auditor.model.titles import outline_title
from auditor.sources import readers

_ACTIVITY_FIELDS = frozenset({("branch", "changed"), ("branch", "created")})
"""Fields of settings that only show when a branch was used."""
_ACCOUNT_KINDS = frozenset({*LIST_KINDS, "team"})
"""Fact types that change whenever a person joins or leaves. Of the facts about files, only gates depend on them."""
_GATES = frozenset({"job", "job.gates"})
_MISSING = frozenset({'""', "null"})
"""Values of `FactChange` for a field that was not read."""


class _Change(Struct, frozen=True):
    """A changed fact with its sources."""

    fact: FactChange
    origin: str
    """`file`, `live` or `history`."""
    sources: frozenset[str]
    """URIs of all locations in both versions of the fact."""
    is_activity: bool
    """Whether it is an event or a working branch, and thus no setting."""


class ChangedInputs(Struct, frozen=True, dict=True):
    """The changes of the audited systems between two audits."""

    origins: Origins

    def reaching(self, name: str, results: tuple[Result | None, Result | None]) -> list[Origin]:
        """Return what may have changed the older result of a control into the newer one, the nearest first."""
        if not self.origins.changed_files and not self._responses:
            return []
        audits, result = self.origins.audits, results[1] or results[0]
        reports = (audits.old, audits.new)
        reads = {kind for report in reports for kind in _reads(report.controls.get(name))}
        container = self._container(result.subject) if result is not None else ORGANIZATION
        quoted = {
            uri for one, report in zip(results, reports, strict=True) if one for uri in _quoted_sources(one, report)
        }
        found = list(self._unread(*results))
        if audits.changes is None:
            found += [*self._files(quoted), *self._without_facts(reads, container)]
        elif result is not None:
            subjects = {resource_id(one.subject) for one in results if one is not None} - {container}
            found += self._through_facts(reads, container, subjects, result, quoted)
        return list(dict.fromkeys(found))

    def is_new_event(self, subject: str) -> bool:
        """Return whether a resource is an event that took place after the older audit."""
        audits = self.origins.audits
        return audits.changes is not None and is_event_after(audits.changes.new, subject, audits.old.as_of)

    def change_names(self, words: frozenset[str], ignored: set[Origin]) -> bool:
        """Return whether a changed file or setting may add or remove one of these names, in lower case."""
        changes = self.origins.audits.changes
        if changes is None:
            return bool(self.origins.changed_files or self._responses)
        for change in (change for own in self._changes.values() for change in own):
            if set(self._files(change.sources)) - ignored or (not change.is_activity and self._is_live_change(change)):
                old, new = (words & set(_texts(msgspec.to_builtins(fact))) for fact in _versions(changes, change.fact))
                if old != new:
                    return True
        return False

    def _through_facts(
        self, reads: set[str], container: str, subjects: set[str], result: Result, quoted: set[str]
    ) -> Iterator[Origin]:
        """Yield the inputs behind the changed facts that a control reads. Facts about files and the number of people
        also depend on settings, and on files without facts of their own, such as scripts."""
        visible = self._visible(container)
        kinds = {name.partition(".")[0] for name in reads}
        is_derived = not kinds.isdisjoint(DERIVED_KINDS)
        collectors: set[str] = set()
        for change in visible:
            fact = change.fact
            is_read = fact.kind in reads or (f"{fact.kind}.{fact.field}" in reads if fact.field else fact.kind in kinds)
            if change.origin == "file" and (is_read or is_derived):
                collectors.update(self._readers.get(fact.kind, ()))
                yield from self._files(change.sources)
                yield from [Origin("setting", fact.id)] if change.sources & self._responses else []
            elif is_read and change.origin != "file":
                is_own = any(is_within(resource_id(fact.id), subject) for subject in subjects)
                if is_own or not change.is_activity or (not subjects and result.aspect == "operation"):
                    yield from self._live_origin(change)
        if is_derived or collectors:
            yield from self._files(quoted)
            yield from self._settings(
                container, with_accounts=is_derived or not reads.isdisjoint(_GATES) or "gate" in kinds
            )
            yield from self._supporting_files(container, None if is_derived else collectors)

    def _live_origin(self, change: _Change) -> Iterator[Origin]:
        fact = change.fact
        if fact.field == "recent":
            yield Origin("time", "")
        elif self._is_live_change(change):
            yield Origin("event" if change.origin == "history" else "setting", fact.id)

    def _is_live_change(self, change: _Change) -> bool:
        """Return whether a fact of a server may differ because the server does, and not only the version."""
        fact, changes = change.fact, self.origins.audits.changes
        assert changes is not None
        if change.origin == "file" or not self._responses:
            return False
        if (fact.kind in changes.old.readable) != (fact.kind in changes.new.readable):
            return False  # if the reason is not the version, `sources` changed
        if fact.field in UNRECORDED_FIELDS.get(fact.kind, ()) and not {*_MISSING, "[]"}.isdisjoint(
            (fact.before, fact.after)
        ):
            return False
        if fact.field == "title" and fact.kind == "change":  # releases before 3.0 stored the whole title
            old, new = (getattr(version, "title", "") or "" for version in _versions(changes, fact))
            if outline_title(old) == outline_title(new) in {old, new}:
                return False
        needs_own_source = fact.before in _MISSING or (change.origin == "history" and bool(fact.field))
        return not needs_own_source or not self._responses.isdisjoint(change.sources)

    def _settings(self, container: str, *, with_accounts: bool) -> list[Origin]:
        """Return the changed settings of servers that apply to a repository or cluster."""
        changes = (
            change
            for change in self._visible(container)
            if not change.is_activity and (with_accounts or change.fact.kind not in _ACCOUNT_KINDS)
        )
        return [Origin("setting", change.fact.id) for change in changes if self._is_live_change(change)]

    def _supporting_files(self, container: str, collectors: set[str] | None) -> Iterator[Origin]:
        """Yield the changed files that these collectors (None: all) read, and that have no facts of their own."""
        for origin in self._container_files(container):
            source = self._sources.get(origin.name)
            if origin.name not in self.origins.files_with_facts and (
                collectors is None or source is None or source.collector in collectors
            ):
                yield origin

    def _without_facts(self, reads: set[str], container: str) -> Iterator[Origin]:
        """Yield each changed source that can affect a control, as far as two reports show it."""
        kinds = {name.partition(".")[0] for name in reads}
        collectors = {
            name for kind in (KINDS if kinds & DERIVED_KINDS else kinds) for name in self._readers.get(kind, ())
        }
        for origin in self._container_files(container):
            if origin.name not in self._sources or self._sources[origin.name].collector in collectors:
                yield origin
        yield from (Origin("setting", uri) for uri in sorted(self._responses)[:1])

    def _unread(self, was: Result | None, now: Result | None) -> Iterator[Origin]:
        """Yield the changed files and responses because of which only one of two results lacks evidence."""
        audits = self.origins.audits
        old, new = _gaps(was, audits.old), _gaps(now, audits.new)
        for gaps, others, report in ((new, old, audits.new), (old, new, audits.old)):
            for gap in (gaps[key] for key in sorted(gaps.keys() - others.keys())):
                source = report.sources.get(gap.source)
                yield from self._files([source.uri] if source else [])
                if source.uri in self._responses if source else self._lost_responses and gap.origin != "file":
                    yield Origin("setting", gap.path)

    def _files(self, uris: Iterable[str]) -> list[Origin]:
        current = sorted(set(map(self.origins.current_uri, uris)))
        return [Origin("file", uri) for uri in current if uri in self.origins.changed_files]

    def _container_files(self, container: str) -> list[Origin]:
        """Return the changed files of a repository, and those outside of all repositories."""
        containers = self.origins.audits.new.containers
        is_repository = containers.get(container) == "repository" and self.origins.audits.changes is not None
        return [
            Origin("file", uri)
            for uri in self.origins.changed_files
            if not is_repository or self.origins.repository_of(uri) in {"", container}
        ]

    def _container(self, identity: str) -> str:
        return container_of(identity, self._containers) or ORGANIZATION

    def _visible(self, container: str) -> Sequence[_Change]:
        """Return the changed facts that a policy sees: those of a repository or cluster, and those of no repository."""
        return [
            change
            for name, changes in self._changes.items()
            if container in {name, ORGANIZATION} or self._containers.get(name) != "repository"
            for change in changes
        ]

    @cached_property
    def _containers(self) -> dict[str, str]:
        return self.origins.audits.old.containers | self.origins.audits.new.containers

    @cached_property
    def _readers(self) -> Mapping[str, list[str]]:
        return readers()

    @cached_property
    def _sources(self) -> dict[str, Source]:
        audits = self.origins.audits
        sources = (source for report in (audits.old, audits.new) for source in report.sources.values())
        return {self.origins.current_uri(source.uri): source for source in sources}

    @cached_property
    def _states(self) -> list[dict[str, tuple[str, str]]]:
        """Request -> hash and status of its response, in the older and the newer audit."""
        audits = self.origins.audits
        return [
            {one.uri: (one.sha256, one.status) for one in report.sources.values() if one.kind == "live"}
            for report in (audits.old, audits.new)
        ]

    @cached_property
    def _responses(self) -> set[str]:
        """The requests whose response may have changed. Empty if the newer audit only made further requests."""
        old, new = self._states
        changed = {uri for uri, state in old.items() if new.get(uri) != state or state == ("", "read")}
        return changed and changed | (new.keys() - old.keys())

    @cached_property
    def _lost_responses(self) -> bool:
        """Whether a request succeeded in only one of the audits."""
        old, new = self._states
        return any(status != new.get(uri, ("", ""))[1] for uri, (_, status) in old.items())

    @cached_property
    def _changes(self) -> dict[str, list[_Change]]:
        """Repository, cluster or `organization` -> its changed facts."""
        changes = self.origins.audits.changes
        assert changes is not None
        found = []
        for fact in changes.compare(kind for kind in KINDS if kind not in DERIVED_KINDS | AUDIT_KINDS):
            versions, origin = _versions(changes, fact), changes.former[fact][1]
            sources = frozenset(
                evidence.sources[name].uri
                for evidence, version in zip((changes.old, changes.new), versions, strict=True)
                for name in _locations(msgspec.to_builtins(version))
                if name in evidence.sources
            )
            is_working = fact.kind == "branch" and not any(getattr(one, "production", False) for one in versions)
            is_activity = origin == "history" or is_working or (fact.kind, fact.field) in _ACTIVITY_FIELDS
            found.append(_Change(fact, origin, sources, is_activity))
        return group_by(found, lambda change: self._container(change.fact.id))


def is_event_after(evidence: Evidence, subject: str, time: str) -> bool:
    """Return whether a resource is an event that took place after a time (RFC 3339)."""
    events = (facts[subject] for kind in KINDS if subject in (facts := getattr(evidence, kind)))
    return any(one.origin == "history" and (getattr(one, "when", "") or "") > time for one in events)


def _reads(control: AskedControl | None) -> set[str]:
    """Return the fact types and their top-level fields that a control reads."""
    return {".".join(name.split(".")[:2]) for names in (control.reads.values() if control else ()) for name in names}


def _gaps(result: Result | None, report: Report) -> dict[tuple[str, str], Gap]:
    gaps = (report.gaps[reason.gap] for reason in (result.reasons if result else ()) if reason.gap is not None)
    return {(gap.kind, gap.path): gap for gap in gaps}


def _quoted_sources(result: Result, report: Report) -> set[str]:
    """Return the URIs of the findings and gaps of a result, and of the paths behind a number of people."""
    names = {*(one.at.source for one in result.findings), *(gap.source for gap in _gaps(result, report).values())}
    if result.control == PEOPLE_CONTROL:
        names.update(_locations(msgspec.to_builtins(report.services.get(result.subject))))
    return {report.sources[name].uri for name in names if name in report.sources}


def _versions(changes: Changes, change: FactChange) -> tuple[Fact | None, Fact | None]:
    """Return the older and the newer version of a changed fact."""

    def find(evidence: Evidence, identity: str) -> Fact | None:
        facts = (getattr(side, change.kind).get(identity) for side in (evidence, evidence.live))
        return next((fact for fact in facts if fact and fact.origin == changes.former[change][1]), None)

    return find(changes.old, changes.former_id(change)), find(changes.new, change.id)


def _locations(value: Any) -> Iterator[str]:
    """Yield the source of each location in plain data."""
    if isinstance(value, dict) and {"source", "line"} <= value.keys():
        yield value["source"]
    for item in value.values() if isinstance(value, dict) else value if isinstance(value, list | tuple) else ():
        yield from _locations(item)


def _texts(value: Any) -> Iterator[str]:
    return (text.lower() for _, text in leaves(value))
