"""Find the resources whose IDs were different before, so that waivers and baselines with the former IDs remain valid.

An ID can be from before a workflow got or lost an event, from before the image of a service was known, or from before a
rename in `store.renamed`. It can also name one variant of a resource (`model/ids.py`).
"""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cached_property

from msgspec.structs import replace

from auditor.analysis.questions.identities import spell_organization
from auditor.model.configuration import Known, WaiverSpec
from auditor.model.control import PEOPLE_CONTROL, is_built_in
from auditor.model.evidence import KINDS, Evidence
from auditor.model.facts.pipelines import Pipeline, is_untrusted
from auditor.model.ids import (
    PipelineId,
    group_by_workflow,
    is_within,
    join_id,
    parse_pipeline_id,
    prefixes,
    rename_in_message,
    resource_id,
    split_id,
)
from auditor.model.record import ORGANIZATION
from auditor.model.renames import resolve_renames
from auditor.policy.fold import SubjectResult
from auditor.policy.items.renamed_deliveries import follow_deliveries
from auditor.policy.items.renamed_workflows import RenamedWorkflows
from auditor.policy.waivers import matches_any


def with_ids[T: WaiverSpec](waiver: T, ids: Mapping[str, list[str]]) -> T:
    """Return a waiver that names its resources by their current IDs. `ids`: former ID -> current IDs."""
    if waiver.subject:
        first, *others = ids.get(waiver.subject, [waiver.subject])
        return replace(waiver, subject="", subjects=[first, *others]) if others else replace(waiver, subject=first)
    subjects = [each for subject in waiver.subjects for each in ids.get(subject, [subject])]
    matched = (each for old, new in ids.items() if matches_any(subjects, old) for each in new)
    return replace(waiver, subjects=[*subjects, *(each for each in matched if not matches_any(subjects, each))])


def _completed_renames(evidence: Evidence) -> dict[str, str]:
    """Return the declared renames whose former name no longer exists. Otherwise, a rename would extend a waiver to a
    second resource."""
    renames = resolve_renames(evidence.configuration.renamed or {})
    if not renames:
        return {}
    facts = (identity for side in (evidence, evidence.live) for kind in KINDS for identity in getattr(side, kind))
    existing = {
        prefix for identity in (*evidence.containers, *facts) for prefix in prefixes(identity) if prefix in renames
    }
    return {former: current for former, current in renames.items() if former not in existing}


class FormerSubjects:
    """Translates the resources in waivers and baselines. `marks`: former -> current IDs of the facts of the table of
    services, which the evidence does not contain."""

    def __init__(self, evidence: Evidence, marks: Mapping[str, list[str]] | None = None) -> None:
        self._renamed_workflows = RenamedWorkflows(evidence)
        self._ids = marks or {}
        self._renames = _completed_renames(evidence)
        self._evidence = evidence
        self._pipelines = evidence.pipeline
        self._workflows = group_by_workflow(evidence.pipeline)

    def update_waiver(self, waiver: WaiverSpec, subjects: Iterable[str] = ()) -> WaiverSpec:
        """Return a waiver that also covers the resources whose former ID it contains or matches. `subjects` are the
        resources of its control."""
        subjects = list(subjects)
        waiver = self._with_current_ids(waiver, subjects)
        patterns = [waiver.subject] if waiver.subject else waiver.subjects
        has_label = any(" (" in pattern for pattern in patterns)
        variants = [
            subject
            for subject in subjects
            for name in (resource_id(subject), *(self._with_label(subject) if has_label else ()))
            if name != subject and (name == waiver.subject if waiver.subject else matches_any(patterns, name))
        ]
        return replace(waiver, subject="", subjects=[*patterns, *variants]) if variants else waiver

    def update_for_results(self, waiver: WaiverSpec, results: Sequence[SubjectResult]) -> WaiverSpec:
        """Return a waiver that also follows a renamed workflow or delivery. `results` are those of its control."""
        waiver = self.update_waiver(waiver, (result.subject for result in results))
        return self._renamed_workflows.follow(self._with_current_deliveries(waiver), results)

    def _with_current_deliveries[T: (WaiverSpec, Known)](self, entry: T) -> T:
        if entry.control != PEOPLE_CONTROL or not entry.items or entry.subject not in self._evidence.service:
            return entry
        service, deliveries = self._evidence.service[entry.subject], self._evidence.delivery.values()
        return replace(entry, items=follow_deliveries(entry.items, service, deliveries))

    def _with_label(self, subject: str) -> Iterator[str]:
        """Yield the ID that a resource has if there is another variant of it."""
        for prefix in prefixes(subject):
            if (chart := self._evidence.chart.get(prefix)) is not None:
                labels = [", ".join(chart.values) or "default values"]
            else:
                facts = (getattr(self._evidence, kind).get(prefix) for kind in KINDS)
                sources = (self._evidence.sources.get(fact.at.source) for fact in facts if fact is not None)
                labels = [source.uri for source in sources if source is not None]
            yield from (f"{resource_id(prefix)} ({label}){subject[len(prefix) :]}" for label in labels)

    def _with_current_ids(self, waiver: WaiverSpec, subjects: list[str]) -> WaiverSpec:
        if waiver.subject:
            return replace(waiver, subject=self._current_id(waiver.subject))
        waiver = with_ids(waiver, self._ids)
        covered = [
            subject
            for subject in (subjects if self._renames else ())
            for former, current in self._renames.items()
            if is_within(subject, current) and matches_any(waiver.subjects, former + subject[len(current) :])
        ]
        covered += [
            pipeline + parts.rest
            for parts in filter(None, map(parse_pipeline_id, waiver.subjects))
            for workflow in self._workflows
            if matches_any([parts.workflow], workflow) and (pipeline := self._find_successor(workflow, parts.label))
        ]
        return replace(waiver, subjects=[*waiver.subjects, *covered]) if covered else waiver

    def update_finding(self, entry: Known) -> Known:
        """Return an entry of the baseline with the current ID of its resource."""
        subject = self._current_id(entry.subject)
        renamed = self.rename(entry.subject)
        has_events = not is_built_in(entry.control)
        messages = [
            rename_in_message(self._rename_in_message(message), renamed, subject, has_events=has_events)
            for message in entry.findings
        ]
        return self._with_current_deliveries(replace(entry, subject=resource_id(subject), findings=messages))

    def rename(self, subject: str) -> str:
        """Return an ID with the current name of its repository, cluster or namespace."""
        former = next((prefix for prefix in prefixes(subject) if prefix in self._renames), None)
        return subject if former is None else self._renames[former] + subject[len(former) :]

    def spell_question(self, identity: str) -> list[str]:
        """Return the IDs that the question of a confirmation can have today. Questions about third parties start with
        the value of `organization`, which can have been set, removed or written in another letter case since."""
        container, name = split_id(identity)
        current = self._evidence.scope.organization
        is_removed = current == ORGANIZATION and container.lower() in map(str.lower, self._owners)
        is_organization = container == ORGANIZATION or is_removed or container.lower() == current.lower()
        spellings = self._spellings if is_organization else []
        return [identity, *(join_id(each, name) for each in spellings), self.rename(identity)]

    @cached_property
    def _spellings(self) -> list[str]:
        """The forms of `organization` in IDs."""
        written = self._evidence.scope.organization
        return [written, spell_organization(written, self._evidence.containers)]

    @cached_property
    def _owners(self) -> set[str]:
        return {name.partition("/")[0] for name in self._evidence.containers if "/" in name}

    def _rename_in_message(self, message: str) -> str:
        for former in sorted(self._renames, key=len, reverse=True):
            name = re.compile(rf"(?<![\w./-]){re.escape(former)}(?![\w-]|\.\w)")
            message = self._renames[former].join(name.split(message))
        return message

    def _current_id(self, written: str) -> str:
        subject = self.rename(written)
        parts = parse_pipeline_id(subject)
        if parts and (pipeline := self._find_successor(parts.workflow, parts.label)):
            return pipeline + parts.rest
        return self._ids.get(subject, [subject])[0]

    def _find_successor(self, workflow: str, label: str) -> str:
        """Return the pipeline that replaces one that no longer exists, "" unless there is exactly one.

        An ID without events does not show which event was added. It never passes to a pipeline for pull requests or
        comments, except to `pull_request` in a workflow that has only such pipelines.
        """
        candidates = self._workflows.get(workflow, [])
        if PipelineId(workflow, label, "").pipeline in candidates:
            return ""
        pipelines = {identity: self._pipelines[identity] for identity in candidates}
        if label:
            events = {event.partition(" ")[0] for event in label.split(", ")}
            found = [identity for identity, pipeline in pipelines.items() if events & _event_names(pipeline)]
        else:
            found = [identity for identity, pipeline in pipelines.items() if not is_untrusted(pipeline)]
            found = found or [name for name, pipeline in pipelines.items() if "pull_request" in _event_names(pipeline)]
        return found[0] if len(found) == 1 else ""


def _event_names(pipeline: Pipeline) -> set[str]:
    """Return the events of a pipeline as they are written in IDs."""
    special = {("push", "tag"): "tag", ("pull_request", "push"): "merged", ("pull_request_target", "push"): "merged"}
    return {special.get((start.event, start.cause or ""), start.event) for start in pipeline.starts or ()}
