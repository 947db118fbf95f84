"""The paths of one service, while they are collected.

A *path* is one way to change production, such as a job with one of its triggers. `analysis/people` later counts the
people that each path needs.
"""

from collections.abc import Iterator
from typing import NamedTuple

from msgspec import Struct, field

from auditor.analysis.people.permissions import DirectAccess, Gate, Group, Job, JobInput, Owners, Unread
from auditor.model.control import Process
from auditor.model.facts.access import GrantState, Permission
from auditor.model.facts.machines import BotUpdates
from auditor.model.facts.pipelines import Basis
from auditor.model.facts.services import Administrators, OtherSystem
from auditor.model.gap import Gap
from auditor.model.place import At
from auditor.model.question import Assumption

WORKFLOWS = ".github/workflows"

# Kinds of paths that an audit may not evaluate.
TRUST_POLICIES = "cloud trust policies"
SERVER_SETTINGS = "permissions and settings on the gocdnext server"
UNAPPLIED = "who can change the trust policy of the production role"
UNHELD = "who can use the machine accounts and Apps that no person lists in `scope.people`"


class Holding(NamedTuple):
    """A group with a permission. The fields are those of `Grant`."""

    permission: Permission
    group: Group
    state: GrantState = "granted"
    through: str = ""
    at: At | None = None


class Effort(Struct):
    """The work for the inputs of a service. It grows with the square of the jobs if these share caches or outputs."""

    inputs: int = 0
    paths: int = 0
    indirect_paths: int = 0
    """Paths through the inputs of other jobs."""


class _PathKey(NamedTuple):
    """The properties of a job that decide who must act and what to fix. Jobs with the same key are one path."""

    pipeline: str
    job: str
    """Empty, unless each job needs its own path."""
    cause: object
    """Identifies the fix: the name of a secret, or the settings or location to change."""
    owners: Owners
    definition_owners: Owners
    source_branch: str
    definition_branch: str | None
    trigger: str
    gates: tuple[Gate, ...]
    is_uncertain: bool
    needs_edit: bool
    input: JobInput | None


class ServicePaths(Struct):
    """Everything that can change production with one repository."""

    repository: str
    at: At | None = None
    """Location of the first job, GitOps object or other system that changes production. None if there is none."""
    jobs: list[Job] = []
    process: Process = "gated"
    committed: set[tuple[str, str]] = set()
    """Name of a job, and of a branch whose commits by this job change production."""
    triggers: dict[str, list[str]] = {}
    """Name of a job that changes production, or may do so -> how it starts."""
    systems: list[OtherSystem] = []
    """The other systems that deploy the repository."""
    bases: dict[str, Basis] = {}
    """Name of a job that is known or assumed to change production -> why it counts."""
    direct: list[DirectAccess] = []
    namespaces: set[str] = set()
    """Production namespaces that the service deploys to. See also `clusters.SOME_NAMESPACE`."""
    assumptions: list[Assumption] = []
    unmodeled: list[Assumption] = []
    """Assumptions about paths that the count does not model. They matter only if 1 person is not enough."""
    not_evaluated: set[str] = set()
    """Paths that no source covers. `assumptions.py` has the assumption for each one."""
    gate_limits: set[str] = set()
    """Paths around the gates that a server keeps. They are not evaluated, and matter only if 1 person is not enough."""
    administrators: list[Administrators] = []
    others: list[Holding] = []
    """Permissions that the count leaves out, such as those of administrators."""
    unread_lists: list[tuple[str, Unread]] = []
    """Systems for which `others` can be incomplete, with the reasons."""
    unread: Unread = ()
    """Why there may be jobs that change production."""
    is_optional: bool = False
    """Whether the repository only publishes packages, outside of production environments. Its gaps then do not affect
    the exit code."""
    updates: BotUpdates | None = None
    update_gaps: Unread = ()
    """Why it is unknown whether some of `updates` need a person."""
    effort: Effort = field(default_factory=Effort)
    _keys: dict[_PathKey, Unread] = {}
    """The key of each job in `jobs` -> its gaps."""
    _omitted: dict[Unread, dict[Gap, None]] = {}
    """The gaps of a job in `jobs` -> the gaps of the jobs that were omitted because they have the same key."""

    def list_groups(self) -> Iterator[Group]:
        """Yield the groups that can push, bypass rules, start jobs, approve them or change production directly."""
        for job in self.jobs:
            for branch in filter(None, (job.source, job.definition)):
                yield from filter(None, (branch.writers, branch.pushers, *(entry.group for entry in branch.bypasses)))
            yield from filter(None, (job.starters, *(group for g in job.gates for group in (g.approvers, g.bypass))))
        yield from (access.group for access in self.direct)

    def add(self, job: Job, pipeline: str = "", secret: str = "") -> None:
        """Add a job, unless an earlier job of the same pipeline needs the same actions and the same fix. `secret`: the
        unprotected secret of the job, which one fix protects for all jobs."""
        key = _PathKey(
            pipeline=pipeline or job.name,
            job=job.name if self.process == "reviewed" else "",  # `job_reviews` needs the paths of each job
            cause=secret or _identify_fix(job),
            owners=job.owners,
            definition_owners=job.definition_owners,
            source_branch=job.source.name,
            definition_branch=job.definition.name if job.definition else None,
            trigger=job.trigger,
            gates=job.gates,
            is_uncertain=bool(job.unread),
            needs_edit=job.needs_edit,
            input=job.input,
        )
        if key not in self._keys:
            self._keys[key] = job.unread
            self.jobs.append(job)
            return
        gaps_of_kept_job = self._keys[key]
        if job.unread != gaps_of_kept_job:
            self._omitted.setdefault(gaps_of_kept_job, {}).update(dict.fromkeys(job.unread))

    def complete(self, gaps: Unread) -> Unread:
        """Return the gaps of a count, followed by those of the jobs that `add` has omitted in favor of a job with such
        gaps. Each gap is a question that needs its own answer, so none may be lost with its job."""
        if not self._omitted:
            return gaps
        all_gaps, listed = list(gaps), set(gaps)
        for gaps_of_kept_job, omitted_gaps in self._omitted.items():
            if listed.issuperset(gaps_of_kept_job):
                all_gaps += omitted_gaps
        return tuple(all_gaps)


def _identify_fix(job: Job) -> object:
    """Return a value that is equal for jobs that one fix protects. None if the job is uncertain or has no fix."""
    if job.unread or job.definition is None or job.definition.fix is None:
        return None
    fix = job.definition.fix
    return fix.settings or fix.at, job.credential_name
