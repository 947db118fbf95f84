"""Compare GitHub's deployment records with the known paths to production.

A record shows that a path exists, but never that there is no other. It can add a system, confirm a job or withdraw a
pass. It cannot give a pass.
"""

import re
from collections.abc import Iterator
from functools import cached_property

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.people.permissions import Unread
from auditor.analysis.scope.declared import is_excluded, matches_any, remove_variants
from auditor.analysis.scope.recorded_systems import APP_SUFFIX, is_declared_creator
from auditor.analysis.scope.services import DeclaredService, find_service
from auditor.collect.resolve.gaps import UNREAD_PIPELINES
from auditor.collect.resolve.services import packages
from auditor.collect.resolve.services.audit import Audit, ask, doubt
from auditor.collect.resolve.services.production_jobs import select_jobs
from auditor.model.facts.deployments import RecordedDeployment
from auditor.model.facts.pipelines import Job
from auditor.model.facts.services import OtherSystem
from auditor.model.ids import id_prefix, local_name, remove_label, repository_of
from auditor.model.question import Topic
from auditor.words import clip, join_quoted, plural

KIND = "deployment_record"
_OUTSIDE_HINT = (
    "Review the commit, and stop deployments from other branches. If its branch is meant for production, add it to "
    "`scope.production.branches`. The question ends when the deployment leaves the audit period."
)
_UNLISTED_HINT = (
    "Add the job to `jobs` in the entry of the repository under `services`. If it does not change production, add it to "
    "`scope.production.excluded_jobs`."
)
_OTHER_REF_HINT = "Correct `branch` or `tags` in the entry, or change which branch the system deploys."
_UNREAD_HINT = "Check out the repository, or set `files: true` in `sources.github`."
type _Record = tuple[str, RecordedDeployment]


def mark_outside_changes(audit: Audit) -> Iterator[_Record]:
    """Yield the records whose field `outside` changes."""
    for repository in sorted({repository_of(identity) for identity in audit.facts[KIND]}):
        records = Records(audit, repository)
        for identity, record in records.all:
            if (is_outside := records.is_outside(record) is True) != bool(record.outside):
                yield identity, replace(record, outside=is_outside or UNSET)


class Records:
    """The records of one repository, oldest first."""

    def __init__(self, audit: Audit, repository: str) -> None:
        self._audit, self._repository, self._name = audit, repository, audit.hosted_name(repository)
        self.all: list[_Record] = sorted(audit.select(KIND, id_prefix(self._name)), key=lambda item: item[1].when)

    @cached_property
    def _service(self) -> DeclaredService | None:
        return find_service(self._audit.scope, self._repository)

    @cached_property
    def _creators(self) -> set[str]:
        return {record.creator for _, record in self.all if record.maker == "other"}

    def list_systems(self) -> Iterator[OtherSystem]:
        """Yield the systems that deployed without a job, and that `services` does not explain: one for each App, and one
        for the users of each environment. A record from before the audit period cannot contradict an entry."""
        by_system: dict[tuple[bool, str], list[RecordedDeployment]] = {}
        for _, record in self.all:
            is_current = record.outcome == "succeeded" and (record.recent or self._service is None)
            if is_current and record.maker == "other" and not self._is_declared(record):
                is_app = record.creator.endswith(APP_SUFFIX)
                by_system.setdefault((is_app, record.creator if is_app else record.environment), []).append(record)
        for _, records in sorted(by_system.items()):
            latest = records[-1]
            branches = set(latest.branches or ()).intersection(*(record.branches or () for record in records))
            tags = {_generalize(tag) for record in records if record.protected_tag for tag in record.tags or ()}
            yield OtherSystem(
                name=latest.creator,
                basis="observed",
                branch=branches.pop() if len(branches) == 1 else "",
                tags=sorted(tags),
                environment=latest.environment,
                at=latest.at,
            )

    def _is_declared(self, record: RecordedDeployment) -> bool:
        """Return whether the system in `deployed_by` made a record."""
        entry = self._service.entry if self._service else None
        return record.maker == "other" and is_declared_creator(
            entry, record.creator, record.environment, self._creators
        )

    def _is_of_other_ref(self, record: RecordedDeployment) -> bool:
        """Return whether the declared system deployed a production branch or protected tag that its entry omits."""
        if self._service is None or not self._is_declared(record) or not (record.branches or record.protected_tag):
            return False
        entry, hosted = self._service.entry, self._audit.facts["hosted_repository"].get(self._name)
        branch = entry.branch or (hosted.default_branch if hosted is not None and not entry.tags else "")
        is_on_branch = any(matches_any([branch], name) for name in record.branches or ())
        return not is_on_branch and not any(matches_any(entry.tag_patterns, tag) for tag in record.tags or ())

    def explain_doubts(self) -> Unread:
        """Return why the records do not allow a pass: a change outside the known paths, or records that were not read."""
        return (*self._explain_unread(), *self._explain_changes())

    def _explain_unread(self) -> Unread:
        """Return the gaps for missing records. Without an entry, they count only if records are known to exist."""
        gaps = self._audit.gaps(self._name, KIND)
        missing = self._audit.gaps_around(self._name, f"{KIND}.environment")
        if not (gaps or missing) or self._service is None:
            return tuple(gap for gap in gaps if "#" in gap.path)
        at = self._audit.scope.places.get(f"services.{self._service.name}:environment", self._service.at)
        environment = self._service.entry.environment
        topic = ask("deployments", "environment", known=environment, hidden=True)
        doubts = (doubt(gap.reason, gap.hint, at, topic=topic, by="declaration") for gap in missing)
        return (*gaps, *(each for own in doubts for each in own))

    def _explain_changes(self) -> Unread:
        """Return a gap for the latest change outside the known paths, and one for each kind of open question."""
        recent = [item for item in self.all if item[1].recent]
        outside = [item for item in recent if self.is_outside(item[1])]
        unknown = [item for item in recent if self.is_outside(item[1]) is None]
        unlisted = [item for item in recent if not self.is_outside(item[1]) and self._is_of_unlisted_job(item[1])]
        gaps: Unread = ()
        if outside:
            reason = f"{_describe(outside)} This commit was on no production branch and has no protected tag."
            gaps += doubt(reason, _OUTSIDE_HINT, outside[-1][1].at, topic=_ask("outside", outside))
        if unknown:
            identity, record = unknown[-1]
            fields = (f"{KIND}.{name}" for name in ("branches", "protected_tag", "maker", "workflow"))
            for cause in self._audit.gaps_around(identity, *fields)[:1]:
                reason = (
                    f"{_describe(unknown)} It is unknown whether it used a known path to production. {cause.reason}"
                )
                gaps += doubt(
                    reason,
                    cause.hint or _OUTSIDE_HINT,
                    record.at,
                    unconfigured=cause.unconfigured,
                    topic=_ask("unknown", unknown),
                )
        if other_refs := [item for item in recent if self._is_of_other_ref(item[1])]:
            identity, record = other_refs[-1]
            refs = (
                f"is on {join_quoted(record.branches)}"
                if record.branches
                else f"has the tag {join_quoted(record.tags or ())}"
            )
            reason = (
                f"{_describe(other_refs)} This commit {refs}, but not on the branch or tags that `services` declares."
            )
            gaps += self._audit.gaps_around(identity, f"{KIND}.tags") or doubt(
                reason, _OTHER_REF_HINT, record.at, topic=_ask("other-ref", other_refs), by="declaration"
            )
        if unlisted:
            reason = f"{_describe(unlisted)} The job that made this record does not count as production."
            workflows = sorted({record.workflow or "" for _, record in unlisted})
            topic = ask("deployments", "unlisted-job", known=" ".join(workflows))
            gaps += doubt(reason, _UNLISTED_HINT, unlisted[-1][1].at, topic=topic, by="declaration")
        if (of_jobs := [item for item in recent if item[1].maker == "job"]) and not self._has_files:
            reason = f"{_describe(of_jobs)} The workflows of {self._name} were not read."
            gaps += doubt(
                reason,
                _UNREAD_HINT,
                of_jobs[-1][1].at,
                unconfigured=self._service is None,
                topic=ask("workflows", can_confirm=False),
                by="source",
            )
        return gaps

    def is_outside(self, record: RecordedDeployment) -> bool | None:
        """Return whether a record is a change outside the known paths, None if this is unknown."""
        if not record.recent or record.branches or record.protected_tag:
            return False
        # The rules of the environment reject such a commit, so the run used another version of them or of the workflow.
        is_rejected = record.maker == "job" and record.environment.lower() in self._restricted
        if record.maker == "job" and not is_rejected and self._has_known_job(record):
            return False
        is_known = record.maker == "other" or is_rejected or (bool(record.workflow) and self._has_all_workflows)
        return True if is_known and record.protected_tag is False else None

    def list_confirmed_jobs(self) -> set[str]:
        """Return each job that is the only one of its workflow that can use the environment of a successful record."""
        confirmed: set[str] = set()
        for _, record in self.all:
            if record.workflow and not record.by_step and record.outcome == "succeeded" and self._has_all_workflows:
                jobs = self._find_makers(record)
                is_only = len(set(map(remove_variants, jobs))) == 1
                if is_only and (record.branches or record.protected_tag):
                    confirmed.update(key for key, job in jobs.items() if not _has_unknown_environment(job))
        return confirmed

    def _has_known_job(self, record: RecordedDeployment) -> bool:
        """Return whether a production job, or a job that uses the environment, can have made a record."""
        jobs = self._find_makers(record)
        return not self._counted.isdisjoint(jobs) or (bool(jobs) and not record.by_step)

    @cached_property
    def _restricted(self) -> set[str]:
        """The environments without an approval gate that only production branches can use, in lower case."""
        branches = {
            f"branch {fact.name}" for _, fact in self._audit.select("branch", f"{self._name}@") if fact.production
        }
        kinds = ("environment", "environment_refs")
        environments = (fact for kind in kinds for _, fact in self._audit.select(kind, id_prefix(self._name)))
        gated = {
            fact.name.lower() for _, fact in self._audit.select("environment", id_prefix(self._name)) if fact.reviews
        }
        return {fact.name.lower() for fact in environments if fact.refs and branches.issuperset(fact.refs)} - gated

    def _is_of_unlisted_job(self, record: RecordedDeployment) -> bool:
        """Return whether a job that does not count can still have deployed. GitHub also creates records for jobs that
        only need a secret of the environment. On another branch, such a job can have other steps."""
        jobs = self._find_makers(record)
        if not jobs or any(key in self._counted or is_excluded(key, self._audit.scope) for key in jobs):
            return False
        if not (record.branches or record.protected_tag):
            return True
        if record.outcome != "succeeded" or not self._counted.isdisjoint(self._list_jobs(record.workflow or "")):
            return False
        has_changes = any(touch.verb != "observe" for job in jobs.values() for touch in job.touches or ())
        return record.by_step or has_changes or any(job.unlisted for job in jobs.values())

    def _find_makers(self, record: RecordedDeployment) -> dict[str, Job]:
        """Return the jobs that can have made a record."""
        return {
            identity: job
            for identity, job in self._list_jobs(record.workflow or "").items()
            if record.by_step or job.environment.lower() == record.environment.lower() or _has_unknown_environment(job)
        }

    def _list_jobs(self, workflow: str) -> dict[str, Job]:
        return self._workflows.get(workflow, {}) if workflow else {}

    @cached_property
    def _jobs(self) -> dict[str, Job]:
        return {key: job for name in self._folders for key, job in self._audit.read_repository("job", name).items()}

    @cached_property
    def _workflows(self) -> dict[str, dict[str, Job]]:
        """The jobs by the file name of their workflow."""
        by_file: dict[str, dict[str, Job]] = {}
        for identity, job in self._jobs.items():
            if job.product == "GitHub Actions":
                by_file.setdefault(remove_label(local_name(job.pipeline)), {})[identity] = job
        return by_file

    @cached_property
    def _counted(self) -> set[str]:
        """The jobs whose paths the number of people includes, and the jobs that they wait for."""
        selected = select_jobs(self._jobs, self._audit)
        hands_over = self._service is not None and bool(self._service.entry.deployed_by)
        selected += list(packages.select_publishers(self._jobs, selected, self._audit, hands_over=hands_over))
        jobs = {item.identity: item.job for item in selected}
        jobs |= {identity: job for identity, job in self._jobs.items() if job.dispatches}
        return {name for identity, job in jobs.items() for name in (identity, *job.after)}

    @cached_property
    def _folders(self) -> list[str]:
        """The IDs under which the files of the repository were read."""
        audit, name = self._audit, self._name
        if audit.list_ids("job", id_prefix(name)):
            return [name]
        return sorted(
            each for each in audit.names if each.lower().startswith(name.lower()) and audit.hosted_name(each) == name
        )

    @cached_property
    def _has_files(self) -> bool:
        return bool(self._jobs) or any(name in self._audit.facts["repository"] for name in self._folders)

    @cached_property
    def _has_all_workflows(self) -> bool:
        return self._has_files and not any(self._audit.gaps(name, *UNREAD_PIPELINES) for name in self._folders)


def _has_unknown_environment(job: Job) -> bool:
    return job.unknown_environment or "${{" in job.environment


def _generalize(tag: str) -> str:
    """Return a pattern for a tag and its later versions: `v*` for `v1.4.0`."""
    return re.sub(r"[0-9].*", "*", tag)


def _describe(records: list[_Record]) -> str:
    """Return who deployed what in the latest record, as a sentence."""
    identity, record = records[-1]
    who = (
        f"Workflow `{clip(record.workflow)}`, started by `{record.creator}`,"
        if record.workflow
        else f"`{record.creator}`"
    )
    earlier = f" and {plural(len(records) - 1, 'earlier one')} like it" if len(records) > 1 else ""
    return (
        f"{who} deployed commit {record.commit[:7]} to `{clip(record.environment)}` on {record.when[:10]} "
        f"(deployment {identity.rpartition('/')[2]}{earlier})."
    )


def _ask(name: str, records: list[_Record]) -> Topic:
    """Return a question about deployments. Another deployment ends its confirmation."""
    return ask("deployments", name, known=records[-1][0].rpartition("/")[2])
