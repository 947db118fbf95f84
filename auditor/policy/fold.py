"""Determine one status for each resource of a control, from the output of the policy and the gaps in the evidence.

`auditor verify` evaluates stored runs with this module and their own policies, so a new rule needs a new key in
METADATA, or a new field of the evidence.

1. A gap for a type in `subjects` is an unknown result itself.
2. A gap for a type in `reads` affects the resource that contains it. A gap for a type in `looks_up`, or outside of all
   resources, affects its whole container. If the control evaluates another kind of container, it affects every resource.
   It does not affect a Deployment outside of its `controlled_namespaces`.
3. A failure stands, unless its `absent` names the type of an affecting gap, or a type that no configured source reads.
4. Containers with an `unapplied` gap are evaluated again without these facts. A resource that passes only with them is
   unknown.

Each resource has exactly one status. If facts are replaced by gaps, no additional result is `pass`, `fail`, `waived` or
`not_applicable`.
"""

import re
from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping
from functools import cache, cached_property

from msgspec import UNSET, Struct, UnsetType
from msgspec.structs import replace

from auditor.model.control import ABSENT, Control, Process, Status
from auditor.model.facts.pipelines import Job
from auditor.model.gap import Gap, contains_kind
from auditor.model.ids import container_finder, pipeline_of, prefixes
from auditor.model.place import At
from auditor.model.plans import Feature
from auditor.model.record import ORGANIZATION, group_by
from auditor.model.setting_change import GithubSetting

_LEG = re.compile(r" \([^()]*\)$")
EVERYWHERE = "*"
ALL_REPOSITORIES = "**"
OPTIONAL_KEYS = frozenset(
    {"absent", "risk", "fix", "example", "needs", "edit", "items", "amount", "values", "settings", "safeguard"}
    | {"related", "fix_at", "missing"}
)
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
    needs: Feature | UnsetType = UNSET
    """Feature of GitHub's plan that the instruction uses. Missing if there is none."""
    edit: str = ""
    """What the fix changes, as in a finding."""
    items: tuple[str, ...] | UnsetType = UNSET
    """Stable names of what the failure is about, as in a finding."""
    amount: float | UnsetType = UNSET
    """Size of the failure. A higher number is worse."""
    values: tuple[str, ...] = ()
    """What the message states apart from its quoted code. Empty if only the whole message identifies the failure."""
    unaccepted: str = ""
    """What the waiver of the resource does not accept, as a sentence. A policy cannot set it."""
    settings: tuple[GithubSetting, ...] = ()
    """The settings on GitHub that the fix changes."""
    safeguard: bool | UnsetType = UNSET
    """Whether the prerequisite still protects the service. Missing if `safeguard` of the control applies."""
    missing: bool = False
    """Whether a safeguard is absent altogether, as opposed to a wrong line or setting."""
    related: At | None = None
    """A second location, which the message of the finding names."""
    fix_at: At | None = None
    """Location of the line that the fix changes. None for `at`."""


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
    process: Process | None = None
    """Process of the service, if the control is not applicable because of it."""
    passes_otherwise: bool = False
    """Whether the resource would pass without its `failures`. It is set only for essential controls, whose findings the
    table of services divides among images."""

    @property
    def lacks_only_safeguards(self) -> bool:
        """Return whether each failure is marked as a safeguard. `uncertain` and `gaps` then describe the other
        requirements of the control."""
        return bool(self.failures) and all(failure.safeguard for failure in self.failures)


class EvidenceIndex:
    """The containers and gaps of the evidence, and the fact types that the configured sources read."""

    def __init__(
        self,
        containers: dict[str, str],
        gaps: Iterable[tuple[int, Gap]],
        readable: Iterable[str],
        jobs: Mapping[str, Job] | None = None,
        deployments: Mapping[str, str] | None = None,
    ) -> None:
        self.jobs = jobs or {}
        self.deployments = deployments or {}
        """ID of a first-party Deployment -> its namespace, "" if it is unknown."""
        self._controlled: dict[int, tuple[str, ...]] = {}
        self.containers = containers
        find_container = container_finder(containers)
        self.container: Callable[[str], str] = cache(lambda path: find_container(path) or ORGANIZATION)
        """Returns the innermost container of a path, or the organization if it is in none."""
        self.readable = frozenset(readable)
        self.gaps: dict[str, list[tuple[int, str]]] = defaultdict(list)
        """Fact type or field -> number and path of each gap."""
        self.unapplied: dict[str, int] = {}
        """Path of a rejected file's content -> number of the gap."""
        for number, gap in gaps:
            if gap.kind == "rollout" and gap.controlled_namespaces is not UNSET:
                self._controlled[number] = gap.controlled_namespaces
            if gap.unapplied:
                self.unapplied[gap.path] = number
            else:
                self.gaps[gap.kind].append((number, gap.path))

    def may_control(self, number: int, deployment: str) -> bool:
        """Return whether a gap may hide the Rollout or Canary of a Deployment."""
        namespaces, own = self._controlled.get(number), self.deployments[deployment]
        return namespaces is None or (own in namespaces if own else bool(namespaces))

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

    def find_jobs_up_to(self, identity: str) -> set[str]:
        """Return a job and those that end before it starts, with success or failure."""
        found, pending = {identity}, [identity]
        while pending:
            if (job := self.jobs.get(pending.pop())) is not None:
                legs = [leg for name in job.needs or () for leg in self._legs.get(_LEG.sub("", name), ())]
                earlier = {*legs, *(job.after or ())} - found
                found |= earlier
                pending += earlier
        return found

    @cached_property
    def _legs(self) -> dict[str, list[str]]:
        """Return the jobs by their ID without parentheses, because `needs` does not name the legs of a matrix."""
        return group_by(self.jobs, lambda identity: _LEG.sub("", identity))

    def container_type(self, container: str) -> str:
        """Return `repository`, `cluster` or `organization`."""
        return self.containers.get(container, ORGANIZATION)


class _AffectingGaps:
    """The gaps that can affect a resource, as number -> fact type or field."""

    def __init__(self) -> None:
        self.by_subject: dict[str, dict[int, str]] = defaultdict(dict)
        self.by_pipeline: dict[str, dict[int, str]] = defaultdict(dict)
        """With `in_pipeline`, the unread fields of other jobs."""
        self.by_container: dict[str, dict[int, str]] = defaultdict(dict)
        """The key EVERYWHERE contains the gaps that affect all containers, and ALL_REPOSITORIES those that affect all
        repositories."""

    def find_gaps(self, subject: str, container: str, container_type: str) -> dict[int, str]:
        """Return the gaps that can affect a resource in this container."""
        return {
            **self.by_container.get(EVERYWHERE, {}),
            **(self.by_container.get(ALL_REPOSITORIES, {}) if container_type == "repository" else {}),
            **self.by_container.get(container, {}),
            **self.by_subject.get(subject, {}),
        }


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
    affects_many = affecting.by_container or affecting.by_pipeline
    special = output.subjects if affects_many else {*failures, *affecting.by_subject, *output.uncertain_passes}
    for subject in output.subjects | failures.keys():
        if subject not in special and subject not in failures:
            results[subject] = SubjectResult(subject, index.container(subject), "pass")
            continue
        results[subject] = _subject_result(
            control, subject, failures[subject], affecting, index, uncertain_pass=subject in output.uncertain_passes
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
    reads, looks_up = ([name.removeprefix(ABSENT) for name in names] for names in (control.reads, control.looks_up))
    subjects_and_parents: set[str] | None = None
    by_job: dict[str, list[str]] = defaultdict(list)
    has_job_gaps = control.in_pipeline and any(kind.startswith("job.") for kind in index.gaps)
    for subject in subjects if has_job_gaps else ():
        for parent in prefixes(subject):
            by_job[parent].append(subject)
    for kind, gaps in index.gaps.items():
        read, looked_up = contains_kind(reads, kind), contains_kind(looks_up, kind)
        if not read and not looked_up:
            continue
        if subjects_and_parents is None:
            subjects_and_parents = {parent for subject in subjects for parent in prefixes(subject)}
        for number, path in gaps:
            if control.in_pipeline and kind.startswith("job.") and "#" in path:
                is_ordered = kind in control.in_later_jobs and path in index.jobs
                jobs = index.find_jobs_up_to(path) if is_ordered else {path} if read else set()
                for subject in (subject for job in jobs for subject in by_job.get(job, ())):
                    affecting.by_subject[subject][number] = kind
                if looked_up and not is_ordered:
                    affecting.by_pipeline[pipeline_of(path)][number] = kind
                continue
            containing = [parent for parent in prefixes(path) if parent in subjects] if read else []
            for subject in containing:
                affecting.by_subject[subject][number] = kind
            # A missing field of another fact, which neither is a resource nor contains one, does not affect resources.
            field_elsewhere = "." in kind and path not in subjects_and_parents
            if looked_up or not (containing or field_elsewhere):
                for container in _affected_containers(control, index.container(path), index):
                    affecting.by_container[container][number] = kind
    return affecting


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
    control: Control,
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
    if subject in index.deployments:
        gaps = {number: kind for number, kind in gaps.items() if index.may_control(number, subject)}
    of_other_jobs = affecting.by_pipeline.get(pipeline_of(subject), {})
    kinds = {*gaps.values(), *of_other_jobs.values()}
    certain: list[Failure] = []
    uncertain: list[Failure] = []
    for failure in failures:
        unreadable = any(kind.partition(".")[0] not in index.readable for kind in failure.absent)
        affected = unreadable or any(contains_kind(failure.absent, kind) for kind in kinds)
        (uncertain if affected else certain).append(failure)
    if certain:
        failed = SubjectResult(subject, container, "fail", failures=tuple(certain))
        if control.essential and not (uncertain or index.unapplied):
            without_failures = _subject_result(control, subject, [], affecting, index, uncertain_pass=False)
            failed = replace(failed, passes_otherwise=without_failures.status == "pass")
        if control.safeguard or not failed.lacks_only_safeguards:
            return failed
        others = [failure for failure in uncertain if not failure.safeguard]
        rest = _subject_result(control, subject, others, affecting, index, uncertain_pass=False)
        return replace(failed, uncertain=rest.uncertain, gaps=rest.gaps)
    deciding = [name for name in (*control.reads, *control.looks_up) if not name.startswith(ABSENT)] if gaps else []
    decisive = {kind for kind in kinds if contains_kind(deciding, kind)} if gaps else ()
    decisive_gaps = {number for number, kind in gaps.items() if kind in decisive} if decisive else set()
    decisive_gaps |= {number for number, kind in of_other_jobs.items() if contains_kind(control.looks_up, kind)}
    if uncertain:
        decisive_gaps |= {
            number
            for number, kind in (gaps | of_other_jobs).items()
            if any(contains_kind(failure.absent, kind) for failure in uncertain)
        }
    if uncertain or decisive_gaps:
        return SubjectResult(
            subject, container, "unknown", uncertain=tuple(uncertain), gaps=tuple(sorted(decisive_gaps))
        )
    if uncertain_pass:
        return SubjectResult(subject, container, "unknown", gaps=tuple(sorted(index.unapplied_gaps(subject))))
    return SubjectResult(subject, container, "pass")
