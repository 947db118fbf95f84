"""Follow a deployment to another repository: through a pull request, a dispatch, or a branch that is deployed."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache, lru_cache

from msgspec.structs import replace

from auditor.analysis.people.permissions import Gate, Job, Unread
from auditor.analysis.production.declared import matches_any
from auditor.analysis.production.names import names_other_environment
from auditor.collect.resolve.dispatches import receives
from auditor.collect.resolve.hosting import ENVIRONMENTS
from auditor.collect.resolve.services.accounts import Accounts
from auditor.collect.resolve.services.audit import Audit, doubt
from auditor.collect.resolve.services.production_jobs import SelectedJob, list_changes
from auditor.collect.resolve.services.repository import Repository
from auditor.collect.resolve.services.triggers import MANUALLY, ON_PUSH
from auditor.model.facts import pipelines
from auditor.model.facts.actions import Commit, Dispatch
from auditor.model.facts.kubernetes import DeployedBranch
from auditor.model.place import At
from auditor.model.record import container_of
from auditor.readers.text.images import split

_SKIP_REVIEW = frozenset({"pull request", "approvals"})


class Handovers:
    """The repositories in which the deployments of services continue."""

    def __init__(self, audit: Audit, accounts: Accounts) -> None:
        self._audit, self._accounts = audit, accounts
        self._repositories: dict[str, Repository] = {}
        self._jobs = lru_cache(16)(lambda name: dict(audit.select("job", f"{name}#")))
        self._by_image = cache(self._index_images)
        self.deployed: dict[str, list[DeployedBranch]] = {}
        """Repository -> its branches that Argo CD or Flux deploys."""
        for fact in audit.facts["deployed_branch"].values():
            self.deployed.setdefault(audit.repositories.find(fact.repository, ""), []).append(fact)

    def other(self, name: str, at: At) -> Repository:
        """Return a repository that several services can share."""
        if name not in self._repositories:
            self._repositories[name] = Repository(self._audit, self._accounts, name, at, f" in {name}")
        return self._repositories[name]

    def list_deployments(self, fact: DeployedBranch, repository: Repository) -> Iterator[Job]:
        """Yield the paths through a branch that Argo CD or Flux deploys."""
        name = f"{fact.tool} `{fact.name}`"
        reason = f"It is unknown who can start the sync of {name}."
        unread = doubt(reason, "The permissions in Argo CD are not read. Review them manually.", unconfigured=True)
        starters = replace(self._accounts.group("a person who can sync", "argocd", [], fact.at), unread=unread)
        for branch in repository.branches.resolve(fact.ref or repository.branches.default_ref):
            job = Job(name=name, source=branch, trigger=ON_PUSH, at=fact.at)
            yield from repository.with_owners(
                job if fact.automatic else replace(job, trigger=MANUALLY, starters=starters)
            )

    def find_deployers(self, jobs: dict[str, pipelines.Job]) -> list[str]:
        """Return the repositories with a deployed branch whose production workloads run an image of these jobs."""
        images = {publish.image for job in jobs.values() for publish in job.publishes or ()} if self.deployed else ()
        return sorted({name for image in images for name in self._by_image().get(image, ())})

    def find_review(self, item: SelectedJob) -> tuple[Gate, ...]:
        """Return the review of the pull request with which a job changes production, if it has no other changes."""
        commits = [commit for touch in item.changes for commit in touch.commits if commit.way == "pull request"]
        if not commits or len(commits) < len(item.changes):
            return ()
        reviews = [self._build_review(commit, item) for commit in commits]
        weakest = min(
            reviews, key=lambda gate: (gate.required > 0 or bool(gate.unread), not gate.unread, gate.required)
        )
        is_unknown = any(touch.namespace is None and touch.verb != "observe" for touch in item.job.touches or ())
        unread = self._audit.gaps_around(item.identity, "job.touches.namespace") if is_unknown else ()
        if f"{item.identity}#pull-request" not in (item.job.gates or ()):
            unread += self._audit.gaps_around(item.identity, "job.gates")
        weakest = replace(
            weakest, required=max(weakest.required, 1 if weakest.unread else 0), unread=weakest.unread + unread
        )
        return (weakest,) if weakest.required else ()

    def follow(self, sender: str, dispatch: Dispatch) -> Iterator[tuple[tuple[Gate, ...], Unread, pipelines.Job]]:
        """Yield the production jobs in another repository that a dispatch starts, each after its gates and after why it
        is unknown whether it deploys code of the sender."""
        name = self._audit.repositories.find(dispatch.repository, sender)
        if name == sender.partition("#")[0] or names_other_environment(dispatch.environment):
            return
        target = self.other(name, dispatch.at)
        started = {identity for identity, pipeline in target.pipelines.items() if receives(pipeline, dispatch)}
        for identity, job in self._jobs(name).items():
            changes = list_changes(job, self._audit.scope)
            if job.pipeline not in started or not (changes or job.dispatches or job.touches is None):
                continue
            is_received = any(image.trace.kind != "literal" for touch in changes for image in touch.images)
            reason = f"It is unknown whether `{identity}`, which this repository starts, deploys its code."
            unread = () if is_received else doubt(reason, "Pass the digest of the image to the workflow.", dispatch.at)
            gates = (
                *self._list_environment_gates(identity, job, target),
                *self.find_review(SelectedJob(identity, job, changes)),
            )
            yield tuple(replace(gate, excludes="") for gate in gates), unread, job

    def _list_environment_gates(self, identity: str, job: pipelines.Job, target: Repository) -> list[Gate]:
        if job.gates is None:
            unread = self._audit.gaps_around(identity, "job.gates")
            return [target.environments.unread_gate("an environment", unread, job.at, kept_by_server=True)]
        names = [name for gate in job.gates if (name := gate.partition(ENVIRONMENTS)[2])]
        return [gate for name in names for gate in target.environments.find(name).gates]

    def _build_review(self, commit: Commit, item: SelectedJob) -> Gate:
        """Return the approvals that count for the final state. The token of the job can push after an approval."""
        target = self.other(self._audit.repositories.find(commit.repository, item.identity), item.job.at)
        branch = target.branches.named(commit.branch) if commit.branch else target.branches.default
        fact: pipelines.Gate | None = self._audit.facts["gate"].get(f"{item.identity}#pull-request")
        approvals = (fact and fact.required) or max(branch.approvals - bool(commit.skips_review), 0)
        required = approvals if branch.dismisses_stale else min(approvals, 1) if branch.last_push else 0
        bypasses = [bypass.group for bypass in branch.bypasses if not bypass.requirements.isdisjoint(_SKIP_REVIEW)]
        owners = target.owners.of("").owners if branch.code_owner_review and required == 1 else (None,)
        groups = [group for group in owners if group is not None]
        return Gate(
            name=f"the pull request into {branch.name}",
            required=0 if commit.skips_review == "bypass" else required,
            approvers=self._accounts.union(groups) if len(groups) == len(owners) else branch.writers,
            kept_by_server=True,
            bypass=self._accounts.union(bypasses) if bypasses else None,
            unread=branch.unread,
            at=branch.at,
        )

    def _index_images(self) -> dict[str, set[str]]:
        by_image: dict[str, set[str]] = {}
        audit, production = self._audit, self._audit.scope.production.namespaces
        for workload in audit.facts["workload"].values():
            if not matches_any(production, workload.namespace):
                continue
            name = container_of(audit.repositories.file_of(workload.at), self.deployed)
            for container in workload.containers if name else ():
                by_image.setdefault(split(container.image or "")[0], set()).add(name)
        return by_image
