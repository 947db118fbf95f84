"""Let a waiver follow a renamed workflow: its file no longer exists, and `services` lists one with the same findings.

Only waivers with `items` follow, because nothing else shows that the findings are the same.
"""

import re
from collections.abc import Collection, Iterator, Sequence
from functools import cached_property

from msgspec.structs import replace

from auditor.analysis.extents import accepted_by, find_excess, is_listed, measure
from auditor.analysis.scope.services import get_entry
from auditor.model.configuration import WaiverSpec
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.evidence import Evidence
from auditor.model.ids import join_id, local_name, parse_pipeline_id, remove_label, repository_of, split_job_pattern
from auditor.policy.fold import SubjectResult
from auditor.policy.waivers import matches, matches_any

_TARGET = re.compile(r"(?:^| to )pipeline ([^\s/:]+\.ya?ml)(?=$|[: ])")
"""Matches the workflow that a path to production reaches (`analysis/path_items.py`)."""


class RenamedWorkflows:
    """Translates the workflow in the resource or the items of waivers."""

    def __init__(self, evidence: Evidence) -> None:
        self._evidence = evidence

    def follow(self, waiver: WaiverSpec, results: Sequence[SubjectResult]) -> WaiverSpec:
        """Return a waiver with the current name of its workflow. `results` are those of its control."""
        if not waiver.items or not waiver.subject or not self._evidence.scope.services:
            return waiver
        if waiver.control == PEOPLE_CONTROL:
            found = measure(
                [each for result in results if result.subject == waiver.subject for each in result.failures]
            )
            return replace(waiver, items=self._rename_paths(waiver.subject, waiver.items, found.items))
        successors = set(self._find_successors(waiver, results))
        return replace(waiver, subject=successors.pop()) if len(successors) == 1 else waiver

    def _find_successors(self, waiver: WaiverSpec, results: Sequence[SubjectResult]) -> Iterator[str]:
        """Yield the resources in listed workflows that have the name and the findings of the waiver, and no waiver."""
        old, accepted = parse_pipeline_id(waiver.subject), accepted_by(waiver)
        if old is None or old.workflow in self._existing:
            return
        repository = repository_of(old.workflow)
        others = [each for each in self._evidence.configuration.waivers if each.control == waiver.control]
        for result in results:
            new = parse_pipeline_id(result.subject) if result.status == "fail" else None
            if (
                new is not None
                and (new.label, new.rest) == (old.label, old.rest)
                and repository_of(new.workflow) == repository
                and self._is_listed(new.workflow)
                and not any(matches(each, result.subject) for each in others)
                and not find_excess(accepted, result.failures)
            ):
                yield result.subject

    def _rename_paths(self, service: str, accepted: list[str], found: Collection[str]) -> list[str]:
        """Return the accepted paths, in which each workflow that no longer exists has at most one successor."""
        before, now = _list_targets(accepted), _list_targets(found)
        former = sorted(name for name in before - now if join_id(service, name) not in self._existing)
        for name in sorted(name for name in now - before if self._is_listed(join_id(service, name))):
            own = [item for item in found if name in _TARGET.findall(item)]
            for candidate in former:
                pattern = re.compile(rf"(?<= ){re.escape(candidate)}(?=$|[:, ])")
                renamed = [name.join(pattern.split(item)) for item in accepted]
                if all(is_listed(item, renamed) for item in own):
                    accepted = renamed
                    former.remove(candidate)
                    break
        return accepted

    def _is_listed(self, workflow: str) -> bool:
        jobs = get_entry(self._evidence.scope, workflow).jobs
        names = (remove_label(split_job_pattern(job).name.partition("/")[0]) for job in jobs)
        return matches_any(names, local_name(workflow))

    @cached_property
    def _existing(self) -> set[str]:
        """Return the IDs of all workflows, also of those that could not be read."""
        identities = (*self._evidence.pipeline, *self._evidence.pipeline_file, *(it.path for it in self._evidence.gaps))
        parsed = (parse_pipeline_id(each.replace("/.github/workflows/", "#")) for each in identities)
        return {parts.workflow for parts in parsed if parts}


def _list_targets(items: Collection[str]) -> set[str]:
    return {name for item in items for name in _TARGET.findall(item)}
