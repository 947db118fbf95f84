"""Determine one status for each resource of a control, from the output of the policy and the gaps in the evidence.

Each resource has exactly one status. If facts are replaced by gaps, no additional result is `pass`, `fail`, `waived` or
`not_applicable`.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable
from functools import cached_property
from typing import NamedTuple

from msgspec import Struct

from auditor.model.control import ABSENT, Control, Status
from auditor.model.gap import Gap, contains_kind
from auditor.model.place import At
from auditor.model.record import ORGANIZATION, container_finder, prefixes

EVERYWHERE = "*"
ALL_REPOSITORIES = "**"
OPTIONAL_KEYS = frozenset({"absent", "risk", "fix", "example"})
FAILURE_KEYS = frozenset({"subject", "message", "at"}) | OPTIONAL_KEYS
"""Keys of the failures that a policy returns."""


class Failure(Struct, frozen=True):
    """A failure that a policy returned for a resource."""

    subject: str
    """ID of the resource."""
    message: str
    """Text of the finding."""
    at: At
    """Location of the finding."""
    absent: tuple[str, ...] = ()
    """Fact types, if the failure means that no suitable fact was found."""
    risk: str = ""
    """Headline for this failure. Empty for the `risk` of the control."""
    fix: str = ""
    """How to fix this failure. Empty for the remediation of the control."""
    example: str = ""
    """Text to paste for this fix."""


class ControlOutput(Struct):
    """What the policy of a control returned, for one or more containers."""

    subjects: set[str] = set()
    """IDs of the evaluated resources."""
    failures: list[Failure] = []
    """Failures of these resources."""
    errors: dict[str, str] = {}
    """Container -> error message of the engine."""
    uncertain_passes: set[str] = set()
    """Resources that pass only because of files that the product rejects (`Gap.unapplied`)."""

    def passing_resources(self) -> set[str]:
        """Return the resources without a failure."""
        return self.subjects - {failure.subject for failure in self.failures}

    def add(self, other: ControlOutput, passing_without_rejected: set[str] | None = None) -> None:
        """Add the output for another container. `passing_without_rejected`: the resources that also pass without the
        facts of rejected files, None if there are no such facts."""
        self.subjects |= other.subjects
        self.failures += other.failures
        self.errors |= other.errors
        if passing_without_rejected is not None:
            self.uncertain_passes |= other.passing_resources() - passing_without_rejected


class SubjectResult(Struct, frozen=True, gc=False):
    """The status of one resource."""

    subject: str
    """ID of the resource. For a gap, the path of the gap; for an error, the container."""
    container: str
    """Repository, cluster or organization that contains the resource."""
    status: Status
    failures: tuple[Failure, ...] = ()
    """Failures that are certain."""
    uncertain: tuple[Failure, ...] = ()
    """Failures that missing evidence could disprove."""
    gaps: tuple[int, ...] = ()
    """Indexes of the gaps that make the result unknown."""
    error: str = ""
    """Error message of the engine."""


class EvidenceIndex:
    """The containers and gaps of the evidence, and the fact types that the configured sources read."""

    def __init__(self, containers: dict[str, str], gaps: Iterable[tuple[int, Gap]], readable: Iterable[str]) -> None:
        self.containers = containers
        self._find_container = container_finder(containers)
        self.readable = frozenset(readable)
        self._container_by_path: dict[str, str] = {}  # a cache, because each control needs the container of a resource
        self.gaps: dict[str, list[tuple[int, str]]] = defaultdict(list)
        """Fact type or field -> number and path of each gap."""
        self.unapplied: dict[str, int] = {}
        """Path of a rejected file's content -> number of the gap."""
        for number, gap in gaps:
            if gap.unapplied:
                self.unapplied[gap.path] = number
            else:
                self.gaps[gap.kind].append((number, gap.path))

    def container(self, path: str) -> str:
        """Return the innermost container of a path, or the organization if it is in none."""
        container = self._container_by_path.get(path)
        if container is None:
            container = self._container_by_path[path] = self._find_container(path) or ORGANIZATION
        return container

    def unapplied_gaps(self, subject: str) -> list[int]:
        """Return the gaps for rejected files that contain a resource. If there are none, return those in its container,
        otherwise all."""
        containing = [self.unapplied[path] for path in prefixes(subject) if path in self.unapplied]
        return containing or self._unapplied_by_container.get(self.container(subject)) or list(self.unapplied.values())

    @cached_property
    def _unapplied_by_container(self) -> dict[str, list[int]]:
        numbers: dict[str, list[int]] = {}
        for path, number in self.unapplied.items():
            numbers.setdefault(self.container(path), []).append(number)
        return numbers

    def container_type(self, container: str) -> str:
        """Return `repository`, `cluster` or `organization`."""
        return self.containers.get(container, ORGANIZATION)


class _Effect(NamedTuple):
    """How a gap affects a resource."""

    kind: str
    """Fact type or field."""
    prevents_pass: bool
    """False if the control only searches for such facts (`absent`)."""


class _AffectingGaps:
    """The gaps that can affect a resource, by their number."""

    def __init__(self) -> None:
        self.by_subject: dict[str, dict[int, _Effect]] = defaultdict(dict)
        self.by_parent: dict[str, dict[int, _Effect]] = defaultdict(dict)
        """ID of a fact -> the gaps that affect the resources in it."""
        self.by_container: dict[str, dict[int, _Effect]] = defaultdict(dict)
        """The key EVERYWHERE contains the gaps that affect all containers, and ALL_REPOSITORIES those that affect all
        repositories."""

    def find_gaps(self, subject: str, container: str, container_type: str) -> list[tuple[int, _Effect]]:
        """Return the gaps that can affect a resource in this container."""
        places = [
            self.by_container.get(EVERYWHERE),
            self.by_container.get(ALL_REPOSITORIES) if container_type == "repository" else None,
            self.by_container.get(container),
            *(map(self.by_parent.get, prefixes(subject)) if self.by_parent else ()),
            self.by_subject.get(subject),
        ]
        return [entry for gaps in places if gaps for entry in gaps.items()]


def fold(control: Control, output: ControlOutput, index: EvidenceIndex) -> list[SubjectResult]:
    """Return the results of one control and aspect, sorted by resource."""
    results = {
        path: SubjectResult(path, index.container(path), "unknown", gaps=(number,))
        for kind, gaps in index.gaps.items()
        if contains_kind(control.subjects, kind)
        for number, path in gaps
        if path not in output.subjects
    }
    affecting = _affecting_gaps(control, {*output.subjects, *results}, index)
    failures: dict[str, list[Failure]] = defaultdict(list)
    for failure in output.failures:
        failures[failure.subject].append(failure)
    affects_many = affecting.by_container or affecting.by_parent
    special = output.subjects if affects_many else {*failures, *affecting.by_subject, *output.uncertain_passes}
    for subject in output.subjects | failures.keys():
        if subject not in special and subject not in failures:
            results[subject] = SubjectResult(subject, index.container(subject), "pass")
            continue
        results[subject] = _subject_result(
            subject, failures[subject], affecting, index, uncertain_pass=subject in output.uncertain_passes
        )
    for container, message in output.errors.items():
        result = results.get(container)
        if result is None or result.status != "fail":
            results[container] = SubjectResult(container, container, "error", error=message)
    if not results:
        return [SubjectResult("*", ORGANIZATION, "not_applicable")]
    return [results[subject] for subject in sorted(results)]


def _affecting_gaps(control: Control, subjects: set[str], index: EvidenceIndex) -> _AffectingGaps:
    """Find the gaps that can affect each resource. `subjects` also contains the paths of gaps that can be resources."""
    affecting = _AffectingGaps()
    parents: set[str] | None = None
    for kind, gaps in index.gaps.items():
        read, looked_up = _find_effect(control.reads, kind), _find_effect(control.looks_up, kind)
        if read is not None and parents is None:
            parents = {parent for subject in subjects for parent in prefixes(subject)}
        for number, path in gaps if read or looked_up else ():
            places: list[tuple[dict[int, _Effect], _Effect]] = []
            container = index.container(path)
            everywhere = _affected_containers(control, container, index)
            if read is not None:
                if containing := [parent for parent in prefixes(path) if parent in subjects]:
                    places += [(affecting.by_subject[subject], read) for subject in containing]
                elif "." not in kind or (path == container and path in (parents or ())):
                    places += [(affecting.by_container[name], read) for name in everywhere]
                elif path in (parents or ()):  # a missing field of any other fact does not affect the resources
                    places.append((affecting.by_parent[path], read))
            if looked_up is not None:
                if control.in_pipeline and kind.startswith("job.") and "#" in path:
                    places.append((affecting.by_parent[_find_pipeline(path)], looked_up))
                else:
                    places += [(affecting.by_container[name], looked_up) for name in everywhere]
            for effects, effect in places:
                effects[number] = max(effect, effects.get(number, effect))
    return affecting


def _find_effect(names: list[str], kind: str) -> _Effect | None:
    """Return the effect of a gap, if `reads` or `looks_up` contains its type."""
    if not contains_kind([name.removeprefix(ABSENT) for name in names], kind):
        return None
    return _Effect(kind, contains_kind([name for name in names if not name.startswith(ABSENT)], kind))


def _find_pipeline(job: str) -> str:
    """Return the ID of the pipeline that contains a job."""
    repository, _, name = job.partition("#")
    return f"{repository}#{name.partition('/')[0]}"


def _affected_containers(control: Control, container: str, index: EvidenceIndex) -> list[str]:
    """Return the containers whose resources a gap in `container` can affect."""
    container_type = index.container_type(container)
    if control.per != "either":
        return [container] if container_type == control.per else [EVERYWHERE]
    if container_type == "repository":
        return [container]
    if container_type == "cluster":  # repositories also read facts of clusters
        return [container, ALL_REPOSITORIES]
    return [EVERYWHERE]


def _subject_result(
    subject: str,
    failures: list[Failure],
    affecting: _AffectingGaps,
    index: EvidenceIndex,
    *,
    uncertain_pass: bool,
) -> SubjectResult:
    """Return the result of a resource. `uncertain_pass`: it passes only because of a file that the product rejects."""
    container = index.container(subject)
    gaps = affecting.find_gaps(subject, container, index.container_type(container))
    kinds = {effect.kind for _, effect in gaps}
    certain: list[Failure] = []
    uncertain: list[Failure] = []
    for failure in failures:
        unreadable = any(kind.partition(".")[0] not in index.readable for kind in failure.absent)
        affected = unreadable or any(contains_kind(failure.absent, kind) for kind in kinds)
        (uncertain if affected else certain).append(failure)
    if certain:
        return SubjectResult(subject, container, "fail", failures=tuple(certain))
    decisive_gaps = {
        number
        for number, (kind, prevents_pass) in gaps
        if prevents_pass or any(contains_kind(failure.absent, kind) for failure in uncertain)
    }
    if uncertain or decisive_gaps:
        return SubjectResult(
            subject, container, "unknown", uncertain=tuple(uncertain), gaps=tuple(sorted(decisive_gaps))
        )
    if uncertain_pass:
        return SubjectResult(subject, container, "unknown", gaps=tuple(sorted(index.unapplied_gaps(subject))))
    return SubjectResult(subject, container, "pass")
