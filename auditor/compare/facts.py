"""Find the facts that differ between two evidence documents, and those that a result depends on."""

from bisect import bisect_left
from collections import ChainMap, Counter
from collections.abc import Iterable, Iterator, Mapping
from functools import cached_property
from itertools import islice, takewhile
from typing import Any

import msgspec
from msgspec import Struct

from auditor.compare.pipelines import find_siblings, match_pipelines
from auditor.compare.renames import Leaves, find_new_id, find_successors, is_explanation, leaves
from auditor.evidence.compressed import has_same_record, list_different
from auditor.model.comparison import FactChange
from auditor.model.evidence import KINDS, Evidence
from auditor.model.facts.account_lists import LIST_KINDS
from auditor.model.facts.services import DERIVED_KINDS
from auditor.model.ids import is_within, parse_pipeline_id, prefixes, resource_id
from auditor.model.place import At, Source
from auditor.model.record import Fact, Origin
from auditor.model.report import AskedControl, Result
from auditor.words import shorten

MAX_FACTS = 6
"""Maximum number of changed fields to list with a result."""
MAX_LENGTH = 200
"""Maximum number of characters of a value."""
MIN_WORD = 5
"""Minimum number of characters of a text that identifies an edit."""
_LOCATION_FIELDS = frozenset({"at", "origin"})
"""Fields that contain locations. They change with each line that is added above."""
_DERIVED_FIELDS = frozenset({"cause", "runs", "ignore_set_by", "invalid_lines", "saved"})
"""Optional fields that classify or date other fields. The change of these fields is shown instead."""
_ACCOUNT_LISTS = frozenset(LIST_KINDS) - {"second_factors"}
_SCOPE_FIELDS = frozenset({"name", "namespace", "environment", "cluster", "credential"})
"""Fields that can decide whether a fact counts as production. After a renaming, it may no longer count."""
_PRODUCTION_FIELDS = frozenset({"production", "reaches_production"})
"""Fields that state whether a fact counts as production."""


class RemainingFact(Struct, frozen=True):
    """The newer version of a fact whose result is missing."""

    name: str
    """Current ID."""
    recent: bool | None
    """Value of the field `recent`. None if the fact has no such field."""
    only_renamed: bool
    """Whether the fact is the same except for its names."""


class Changes:
    """The differences between the facts of two evidence documents."""

    def __init__(self, old: Evidence, new: Evidence, renamed: Mapping[str, str]) -> None:
        """Compare two documents. `renamed` maps the beginning of a former ID to its new name. The renames that the older
        audit followed also apply, because its `auditor.yaml` has the former names."""
        followed = (old.configuration.redirected or {}).items()
        renamed = {**{former: current for former, current in followed if former not in old.containers}, **renamed}
        self.old, self.new = old, new
        self._matched_pipelines = match_pipelines(old.pipeline, new.pipeline, lambda name: rename_id(name, renamed))
        self.renamed = {**renamed, **self._matched_pipelines}
        self.former: dict[FactChange, tuple[At | None, Origin]] = {}
        """Entry of `all_changes` -> location of the fact in the older document, and its origin."""
        self._former_ids: dict[FactChange, str] = {}
        self._ids: dict[tuple[bool, str], list[str]] = {}
        self._far: dict[tuple[frozenset[tuple[str, ...]], str], list[FactChange]] = {}

    def current_id(self, identity: str) -> str:
        """Return the ID in the newer document."""
        return rename_id(identity, self.renamed)

    def former_id(self, change: FactChange) -> str:
        """Return the ID of a changed fact in the older document."""
        return self._former_ids.get(change, change.id)

    def sibling_ids(self, identity: str) -> list[str]:
        """Return the IDs that a resource of an added pipeline has in the earlier pipelines of the same workflow."""
        parts = parse_pipeline_id(identity)
        return [sibling + parts.rest for sibling in self._siblings.get(parts.pipeline, ())] if parts else []

    @cached_property
    def _siblings(self) -> dict[str, list[str]]:
        return find_siblings(self.old.pipeline, self.new.pipeline, self.current_id)

    @cached_property
    def all_changes(self) -> list[FactChange]:
        """All changed fields, by fact type. Services are omitted, because they only repeat changes of other facts.
        Lists of accounts are omitted, because comparisons are published."""
        changes = self.compare(kind for kind in KINDS if kind not in DERIVED_KINDS and kind not in _ACCOUNT_LISTS)
        return [change for change in changes if (change.kind, change.field) != ("second_factors", "logins")]

    def compare(self, kinds: Iterable[str]) -> list[FactChange]:
        """Return all changed fields of these fact types."""
        return [change for kind in kinds for change in self._compare_kind(kind)]

    def _compare_kind(self, kind: str) -> Iterator[FactChange]:
        for old_facts, new_facts in ((self.old, self.new), (self.old.live, self.new.live)):
            old, new = getattr(old_facts, kind), getattr(new_facts, kind)
            identities = {*old, *new} if self.renamed else list_different(old, new)
            before = {self.current_id(identity): identity for identity in sorted(identities) if identity in old}
            for identity in sorted({*before, *(identity for identity in identities if identity in new)}):
                if before.get(identity) == identity and has_same_record(old, new, identity):
                    continue
                was = old[before[identity]] if identity in before else None
                now = new.get(identity)
                latest = now or was
                if was == now or latest is None:
                    continue
                renamed = _with_short_names(self.renamed, before.get(identity, identity), identity)
                for change in _changed_fields(kind, identity, was, now, renamed):
                    self.former[change] = (was.at if was else None), latest.origin
                    if before.get(identity, identity) != identity:
                        self._former_ids[change] = before[identity]
                    yield change

    def relevant_changes(self, control: AskedControl, result: Result) -> list[FactChange]:
        """Return the changed facts that a result depends on. Prefer those of the resource and at the lines of its
        findings, then those of its container."""
        reads = frozenset(name.partition(".")[::2] for names in control.reads.values() for name in names)
        locations = {(finding.at.source, finding.at.line) for finding in result.findings}
        indices = {number for location in locations for number in self._by_location.get(location, ())}
        for identity in (result.subject, *self._variants.get(result.subject, ())):
            indices.update(self._indices_within(self.current_id(identity)))
        nearest = (self.all_changes[number] for number in sorted(indices))
        changes = list(islice((change for change in nearest if _is_read(reads, change)), MAX_FACTS))
        changes = list(dict.fromkeys(map(self._find_trigger, changes)))
        container = self.current_id(result.container)
        key = (reads, container)
        if not changes and key not in self._far:
            others = (self.all_changes[number] for number in sorted(self._indices_within(container)))
            self._far[key] = list(islice((change for change in others if _is_read(reads, change)), MAX_FACTS))
        return changes or self._far[key]

    def _find_trigger(self, change: FactChange) -> FactChange:
        """Return the changed trigger of a pipeline, if it explains why a job now runs the code of pull requests."""
        if (change.kind, change.field) != ("job", "runs_request_code") or change.id not in self.new.job:
            return change
        pipeline = self.new.job[change.id].pipeline
        inside = (self.all_changes[number] for number in self._indices_within(pipeline))
        own = takewhile(lambda other: other.id == pipeline, inside)
        return next((other for other in own if other.field == "starts"), change)

    def added_or_removed(self, identity: str) -> list[FactChange]:
        """Return the facts with this ID that only one document has."""
        changes = (self.all_changes[number] for number in self._indices_within(identity))
        return [change for change in takewhile(lambda change: change.id == identity, changes) if not change.field]

    def changed_words(self, change: FactChange) -> set[str]:
        """Return the texts that only one version of a changed field contains. Short ones are omitted."""
        facts = [getattr(evidence, change.kind).get(change.id) for evidence in (self.old, self.new)]
        if not change.field or None in facts:
            return set()
        values: list[object] = [getattr(fact, change.field) for fact in facts]
        values = [[] if value is msgspec.UNSET else value for value in values]
        old, new = ({text for _, text in leaves(msgspec.to_builtins(value))} for value in values)
        return {text for text in old ^ new if len(text) >= MIN_WORD}

    def is_near(self, change: FactChange, result: Result) -> bool:
        """Return whether a changed fact belongs to the resource of a result, or is at the line of a finding."""
        return is_within(change.id, self.current_id(result.subject)) or (
            change.at is not None
            and any((found.at.source, found.at.line) == (change.at.source, change.at.line) for found in result.findings)
        )

    @cached_property
    def _by_location(self) -> dict[tuple[str, int], list[int]]:
        """Source and line -> indices in `all_changes`."""
        indices: dict[tuple[str, int], list[int]] = {}
        for number, change in enumerate(self.all_changes):
            if change.at is not None:
                indices.setdefault((change.at.source, change.at.line), []).append(number)
        return indices

    @cached_property
    def _by_id(self) -> tuple[list[str], list[int]]:
        """Sorted IDs of `all_changes`, each with its index."""
        pairs = sorted((change.id, number) for number, change in enumerate(self.all_changes))
        return [identity for identity, _ in pairs], [number for _, number in pairs]

    def _indices_within(self, resource: str) -> Iterator[int]:
        """Return the indices in `all_changes` of everything that belongs to a resource."""
        ids, numbers = self._by_id
        return (numbers[index] for index in _range_within(ids, resource))

    def remaining_fact(self, control: AskedControl, subject: str) -> RemainingFact | None:
        """Return the newer version of the fact that a result was based on. None if it was removed."""
        for kind, identity in self._subject_facts(control, subject):
            name = self.successor_id(identity)
            for facts in (getattr(self.new, kind), getattr(self.new.live, kind)):
                if (fact := facts.get(name)) is not None:
                    only_renamed = self._is_only_renamed(control, identity, name)
                    return RemainingFact(
                        resource_id(name) + subject[len(resource_id(identity)) :],
                        getattr(fact, "recent", None),
                        only_renamed,
                    )
        return None

    def fact_source(self, control: AskedControl, subject: str) -> Source | None:
        """Return the source of the fact that a result was based on."""
        for kind, identity in self._subject_facts(control, subject):
            for facts in (getattr(self.old, kind), getattr(self.old.live, kind)):
                if (fact := facts.get(identity)) is not None:
                    return self.old.sources.get(fact.at.source)
        return None

    def successor_id(self, identity: str) -> str:
        """Return the ID in the newer document, or the ID of the fact that replaces this one there."""
        return find_new_id(identity, self._successors) or self.current_id(identity)

    @cached_property
    def _successors(self) -> dict[str, str]:
        return find_successors(self.old, self.new, self.current_id)

    @cached_property
    def _variants(self) -> dict[str, list[str]]:
        """Resource -> the IDs of its variants in both documents."""
        variants: dict[str, list[str]] = {}
        for identity in (name for side in (self.old, self.new) for kind in KINDS for name in getattr(side, kind)):
            if (resource := resource_id(identity)) != identity:
                variants.setdefault(resource, []).append(identity)
        return variants

    def _subject_facts(self, control: AskedControl, subject: str) -> Iterator[tuple[str, str]]:
        """Yield the type and ID of the innermost older facts that contain a resource."""
        kinds = list(dict.fromkeys(name.partition(".")[0] for name in control.reads.get("population", [])))
        for prefix in prefixes(subject):
            facts = [
                (kind, identity)
                for identity in (prefix, *self._variants.get(prefix, ()))
                for kind in kinds
                if identity in getattr(self.old, kind, {}) or identity in getattr(self.old.live, kind, {})
            ]
            if facts:
                yield from facts
                return

    def _is_only_renamed(self, control: AskedControl, before: str, after: str) -> bool:
        """Return whether a fact is the same as before, except for names that can decide whether it counts as
        production.

        If the fact did not change at all, the reason for the missing result is another fact, so the answer is also
        True.
        """
        fields_by_kind: dict[str, set[str]] = {}
        for name in control.reads.get("population", []):
            kind, _, field = name.partition(".")
            fields_by_kind.setdefault(kind, set()).add(field.partition(".")[0])
        old_values, new_values = (
            self._field_values(self.old, before, fields_by_kind),
            self._field_values(self.new, after, fields_by_kind),
        )
        removed, added = old_values - new_values, new_values - old_values
        if not removed and not added:
            return True
        changed_paths = {path for path, _ in added}
        for path, _ in removed:
            parent, _, name = path.rpartition(".")
            if name in _PRODUCTION_FIELDS or (
                name in _SCOPE_FIELDS
                and (path in changed_paths or _count_entries(new_values, parent) >= _count_entries(old_values, parent))
            ):
                return True
        return False

    def _field_values(self, evidence: Evidence, identity: str, fields_by_kind: Mapping[str, set[str]]) -> Leaves:
        """Return the values of these fields in a fact, its parts and its parents."""
        values: Leaves = Counter()
        for kind, fields in fields_by_kind.items():
            facts = getattr(evidence, kind, {})
            for fact_id in [
                *self._ids_within(evidence, kind, identity),
                *(prefix for prefix in prefixes(identity) if prefix in facts),
            ]:
                record = msgspec.to_builtins(facts[fact_id])
                selected = {field: value for field, value in record.items() if "" in fields or field in fields}
                values.update((f"{kind}.{path}", text) for path, text in leaves(selected))
        return values

    def _ids_within(self, evidence: Evidence, kind: str, parent: str) -> Iterator[str]:
        """Yield the sorted IDs of the facts that belong to another one."""
        key = (evidence is self.new, kind)
        if key not in self._ids:
            self._ids[key] = sorted(getattr(evidence, kind, {}))
        ids = self._ids[key]
        return (ids[index] for index in _range_within(ids, parent) if ids[index] != parent)


def _range_within(ids: list[str], resource: str) -> Iterator[int]:
    """Yield the indices of the sorted IDs that belong to a resource."""
    for index in range(bisect_left(ids, resource), len(ids)):
        if not ids[index].startswith(resource):
            return
        if is_within(ids[index], resource):
            yield index


def _is_read(reads: frozenset[tuple[str, ...]], change: FactChange) -> bool:
    """Return whether a control reads the changed field."""
    return (change.kind, "") in reads or (change.kind, change.field) in reads


def _count_entries(values: Leaves, parent: str) -> int:
    """Return the number of records in a list, such as `job.touches[]`."""
    counts: Counter[str] = Counter()
    for (path, _), count in values.items():
        if path.rpartition(".")[0] == parent:
            counts[path] += count
    return max(counts.values(), default=0)


def rename_id(identity: str, names: Mapping[str, str]) -> str:
    """Replace the innermost part of an ID that has a new name."""
    return find_new_id(identity, names) or identity


def _with_short_names(renamed: Mapping[str, str], old_id: str, new_id: str) -> Mapping[str, str]:
    """Return the new names. For a renamed fact, add the last part of its ID, which its fields can contain."""
    if old_id == new_id:
        return renamed
    return ChainMap({old_id.rpartition("/")[2]: new_id.rpartition("/")[2]}, renamed)  # type: ignore[arg-type]


def _changed_fields(
    kind: str, identity: str, was: Fact | None, now: Fact | None, renamed: Mapping[str, str]
) -> Iterator[FactChange]:
    """Yield the changed fields of a fact, without locations and references to `renamed` facts."""
    if was is None or now is None:
        exists = "there"
        yield FactChange(
            kind=kind,
            id=identity,
            field="",
            before=exists if was is not None else "",
            after=exists if now is not None else "",
            at=now.at if now is not None else None,
        )
        return
    records = [_drop_locations(msgspec.to_builtins(fact)) for fact in (was, now)]
    for field in was.__struct_fields__:
        old, new = (record.get(field, "") for record in records)
        if field in _DERIVED_FIELDS and not all(field in record for record in records):
            continue
        if field not in _LOCATION_FIELDS and old != new and _rename_ids(old, renamed) != new:
            before, after = _differing_parts(old, new)
            yield FactChange(
                kind=kind, id=identity, field=field, before=_format_value(before), after=_format_value(after), at=now.at
            )


def _rename_ids(value: Any, renamed: Mapping[str, str]) -> Any:
    """Return plain data in which all IDs have their new names."""
    if isinstance(value, dict):
        return {key: _rename_ids(item, renamed) for key, item in value.items()}
    if isinstance(value, list):
        return [_rename_ids(item, renamed) for item in value]
    return rename_id(value, renamed) if isinstance(value, str) else value


def _differing_parts(old: Any, new: Any) -> tuple[Any, Any]:
    """Return both values, reduced to their differences.

    Lists of the same length are compared by entry. In lists with several entries, each changed entry also keeps its
    unchanged texts, which identify it. If the length changed, both lists are complete, because otherwise one could seem
    empty.
    """
    if isinstance(old, dict) and isinstance(new, dict) and old.keys() ^ new.keys() <= _DERIVED_FIELDS:
        pairs = {key: _differing_parts(old[key], new[key]) for key in old if key in new and old[key] != new[key]}
        return {key: was for key, (was, _) in pairs.items()}, {key: now for key, (_, now) in pairs.items()}
    if not (isinstance(old, list) and isinstance(new, list) and len(old) == len(new)):
        return old, new
    if not all(isinstance(entry, dict) for entry in (*old, *new)):
        return old, new
    changed = [(was, now) for was, now in zip(old, new, strict=True) if was != now]
    unchanged = [_common_words(was, now) if len(old) > 1 else {} for was, now in changed]
    parts = [_differing_parts(was, now) for was, now in changed]
    return (
        [texts | was for texts, (was, _) in zip(unchanged, parts, strict=True)],
        [texts | now for texts, (_, now) in zip(unchanged, parts, strict=True)],
    )


def _common_words(old: dict[str, Any], new: dict[str, Any]) -> dict[str, str]:
    """Return the texts that both records have in common."""
    return {key: word for key, word in old.items() if word and isinstance(word, str) and new.get(key) == word}


def _drop_locations(value: Any, path: str = "") -> Any:
    """Return plain data without its locations and explanations."""
    if isinstance(value, dict):
        kept = ((key, item) for key, item in value.items() if not is_explanation(path, key))
        return {key: _drop_locations(item, f"{path}.{key}" if path else key) for key, item in kept}
    return [_drop_locations(item, f"{path}[]") for item in value] if isinstance(value, list) else value


def _format_value(value: Any) -> str:
    text = msgspec.json.encode(value, order="sorted").decode("utf-8", "replace")
    return shorten(text, MAX_LENGTH, keep_space=True)
