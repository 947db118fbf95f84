"""Distinguish a removed danger, which is a fix, from a removed protection and from something that is no longer read."""

from collections.abc import Iterator, Mapping, Sequence
from functools import cached_property

from msgspec import Struct
from msgspec.structs import replace

from auditor.compare.facts import Changes
from auditor.evidence.compressed import has_same_record
from auditor.model.cause import RULE_KINDS, Cause
from auditor.model.comparison import Difference
from auditor.model.control import Key
from auditor.model.facts.pipelines import Job
from auditor.model.ids import container_of, prefixes
from auditor.model.record import group_by
from auditor.model.report import Report, Result, needs_unconfigured_source

_PIPELINES = frozenset({"job", "pipeline", "pipeline_file", "service"})
_DANGERS = frozenset(
    (
        *("bot_updates", "chart", "cluster_access", "deployer", "exemption", "federation_trust", "fetched", "job"),
        *("pipeline", "quorum_override", "schema_change", "secret", "server_secret", "service", "waiver", "workload"),
        "image_update",
    )
)
"""Fact types that can harm production. Other types are protections, such as admission policies and rollouts."""
_PROTECTIONS = ("attests", "digest_checks", "gates", "run_checks", "scans", "signs", "smokes")
"""Fields of a job that protect production."""
_OF_PROTECTIONS = frozenset({"pipelines.pr_validates"})
"""Controls whose resources are protections, although their fact type does not show it."""


class RemovedDangers(Struct, frozen=True, dict=True):
    """Classifies the findings that no longer exist."""

    old: Report
    new: Report
    earlier: Mapping[Key, Result]
    """Results of the older report, by their current keys."""
    changes: Changes | None
    """Facts that changed. None if only the reports are available."""
    edits_unread: bool
    """Whether a file of an unsupported product or of an unevaluated pipeline changed."""

    def reclassify(self, differences: Sequence[Difference]) -> list[Difference]:
        """Return the differences, corrected in two cases. A result is not lost if the change only takes access to
        production away. A finding is not fixed if the change removes its approval gate or invalidates its file."""
        kept = []
        for difference in differences:
            if difference.change != "no longer judged" or not self._lost_access(difference):
                kept.append(difference)
            elif difference.before not in {"pass", "waived"}:
                kept.append(replace(difference, change="gone", why="the change removes its access to production"))
        lost = (one for one in kept if one.change == "no longer judged")
        gates = {fact for one in lost for fact in one.facts if (fact.field, fact.after) == ("gates", "[]")}
        for number, difference in enumerate(kept):
            if difference.change != "fixed":
                continue
            if not gates.isdisjoint(difference.facts):
                kept[number] = replace(difference, change="no longer judged", why="its approval gate was removed")
            elif any(finding.at.source in self._rejected for finding in self.earlier[difference.key].findings):
                kept[number] = replace(difference, change="no longer judged", why="its file is rejected now")
        return kept

    def mark_fixed(self, differences: Sequence[Difference], obscured: set[str]) -> list[Difference]:
        """Return the differences with `fixed` for each finding whose danger was removed."""
        moved = {
            (one.control, container_of(one.subject, self.new.containers))
            for one in differences
            if one.before is None and one.after in {"fail", "unknown"}
        }
        return [
            replace(one, fixed=True)
            if (one.change, one.before) == ("gone", "fail")
            and (container := container_of(one.subject, self.new.containers)) not in obscured
            and (one.control, container) not in moved
            and self._is_removed_danger(one)
            else one
            for one in differences
        ]

    def obscured(self, differences: Sequence[Difference], causes: Sequence[Cause], *, same_rules: bool) -> set[str]:
        """Return the repositories and clusters whose resources may still exist, but are no longer evaluated.
        `same_rules`: whether both sides were evaluated with the same rules."""
        kinds = {"move"} if same_rules else RULE_KINDS | {"build", "move"}
        kinds |= {"unknown"} if any(cause.kind in kinds for cause in causes) else set()
        keys = {key for cause in causes if cause.kind in kinds for key in cause.results}
        keys |= {one.key for one in differences if one.change == "no longer judged"}
        needs_server = {one.key for one in self.new.results if needs_unconfigured_source(one, self.new.gaps)}
        unknown = {one.key for one in differences if one.change == "newly unknown" and "#" in one.subject}
        subjects = [subject for _, _, subject in keys | (unknown - needs_server)]
        subjects += [name for name, (was, now) in self._changed_jobs.items() if _count_unread(now) > _count_unread(was)]
        names = {container_of(subject, self.new.containers) for subject in subjects}
        reads_less = not same_rules and not _systems(self.old) <= _systems(self.new)
        return names | {name for name in self.old.services if reads_less or self._has_new_gap(name, _PIPELINES)}

    def _is_removed_danger(self, difference: Difference) -> bool:
        population = self.old.controls[difference.control].reads.get("population", [])
        kinds = [name.partition(".")[0] for name in population]
        container = container_of(difference.subject, self.new.containers)
        if not (container and kinds and kinds[0] in _DANGERS) or difference.aspect == "operation":
            return False
        if difference.control in _OF_PROTECTIONS or any(f"job.{name}" in population for name in _PROTECTIONS):
            return False
        if self._has_new_gap(container, _PIPELINES if kinds[0] in _PIPELINES else frozenset(kinds)):
            return False
        was, now = next(
            (self._versions(name) for name in prefixes(difference.subject) if name in self._jobs), (None, None)
        )
        if was is None:
            return not difference.why or self._is_job_with_less_access(difference.subject)
        if now is None:
            return bool(_access(was) or was.publishes) or not any(getattr(was, name) for name in _PROTECTIONS)
        if any(len(getattr(now, name) or ()) < len(getattr(was, name) or ()) for name in _PROTECTIONS):
            return False
        return not difference.why or _access(now) < _access(was)  # not for a job that only built for a removed one

    def _is_job_with_less_access(self, subject: str) -> bool:
        """Return whether a resource is a job that lost access to production, a part of it, or its pipeline."""
        return any(name in self._with_less_access for name in prefixes(subject))

    def _lost_access(self, difference: Difference) -> bool:
        """Return whether a resource is no longer evaluated only because deployments or credentials were removed."""
        was = self.earlier.get(difference.key)
        if self.changes is None or was is None or was.container not in self._only_reduced:
            return False
        fact = self.changes.remaining_fact(self.old.controls[was.control], was.subject)
        if fact is None or self._has_new_gap(was.container, _PIPELINES):
            return False
        has_stopped = was.container in self.old.services and was.container not in self.new.services
        return has_stopped or self._is_job_with_less_access(difference.subject)

    @cached_property
    def _jobs(self) -> dict[str, str]:
        """Current ID -> older ID of each job of both sides; "" for a new job."""
        if self.changes is None:
            return {}
        before = {self.changes.successor_id(name): name for name in self.changes.old.job}
        return dict.fromkeys(self.changes.new.job, "") | before

    def _versions(self, name: str) -> tuple[Job | None, Job | None]:
        """Return the older and the newer version of a job in `_jobs`."""
        assert self.changes is not None
        return self.changes.old.job.get(self._jobs[name]), self.changes.new.job.get(name)

    @cached_property
    def _changed_jobs(self) -> dict[str, tuple[Job | None, Job | None]]:
        """Current ID -> both versions of each job that differs. The others are not decoded."""
        old, new = (self.changes.old.job, self.changes.new.job) if self.changes else ({}, {})
        names = (name for name, before in self._jobs.items() if name != before or not has_same_record(old, new, name))
        return {name: self._versions(name) for name in names}

    @cached_property
    def _with_less_access(self) -> set[str]:
        """IDs of the jobs that lost a deployment or a credential, and of their pipelines."""
        jobs = {
            name: now for name, (was, now) in self._changed_jobs.items() if was and now and _access(now) < _access(was)
        }
        return set(jobs) | {job.pipeline for job in jobs.values()}

    @cached_property
    def _only_reduced(self) -> set[str]:
        """Repositories whose jobs lost deployments or credentials, got no others, and kept their approval gates."""
        names = set()
        for name, jobs in group_by(self._changed_jobs, lambda job: container_of(job, self.new.containers)).items():
            pairs = [self._changed_jobs[job] for job in jobs]
            is_kept = all(
                not was or not now or (was.environment, was.gates) == (now.environment, now.gates) for was, now in pairs
            )
            is_reduced = any(_access(now) < _access(was) for was, now in pairs)
            if is_kept and is_reduced and all(_access(now) <= _access(was) for was, now in pairs):
                names.add(name)
        return names

    @cached_property
    def _rejected(self) -> dict[str, str]:
        """Source -> ID of each pipeline file that the CI system rejects since the change."""
        before, after = (self.changes.old.pipeline_file, self.changes.new.pipeline_file) if self.changes else ({}, {})
        return {
            file.at.source: name
            for name, file in after.items()
            if file.refused and not (name in before and before[name].refused)
        }

    @cached_property
    def _new_gaps(self) -> dict[str, set[str]]:
        """Container, or "" for all -> the fact types of which less was read than before."""
        known = {(gap.kind, gap.path, gap.reason) for gap in self.old.gaps}
        gaps = [
            (gap.path, gap.kind.partition(".")[0])
            for gap in self.new.gaps
            if not gap.unconfigured
            and not gap.kind.startswith("service")
            and (gap.kind, gap.path, gap.reason) not in known
        ]
        gaps += [(name, "pipeline") for name in self._rejected.values()]
        if self.edits_unread or set(_unsupported(self.new)) - set(_unsupported(self.old)):
            gaps.append(("", "pipeline"))
        kinds: dict[str, set[str]] = {}
        for path, kind in gaps:
            kinds.setdefault(container_of(path, self.new.containers), set()).add(kind)
        return kinds

    def _has_new_gap(self, container: str, kinds: frozenset[str]) -> bool:
        return any(
            not kinds.isdisjoint(self._new_gaps.get(name, ())) for name in (container, "", self.new.organization)
        )


def _access(job: Job | None) -> set[object]:
    """Return the targets and credentials of a job."""
    if job is None:
        return set()
    targets = {(touch.verb, touch.namespace, touch.environment, touch.cluster) for touch in job.touches or ()}
    return {*targets, *(secret.name for secret in job.secrets), *(("role", login.role) for login in job.cloud_logins)}


def _count_unread(job: Job | None) -> int:
    """Return the number of changes that a job makes with commands that are not understood."""
    return sum(touch.unread is True for touch in job.touches or ()) if job is not None else 0


def _systems(report: Report) -> set[str]:
    """Return the clusters of a report, and the collectors that read a live system."""
    clusters = {name for name, kind in report.containers.items() if kind == "cluster"}
    return clusters | {source.collector for source in report.sources.values() if source.kind == "live"}


def _unsupported(report: Report) -> Iterator[str]:
    return (file for entry in report.unsupported for file in entry.files)
