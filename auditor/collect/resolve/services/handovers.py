"""Follow a deployment to another repository: through a pull request or a dispatch."""

from collections.abc import Iterator, Mapping
from functools import partial

from msgspec.structs import replace

from auditor.analysis.people.permissions import UNNAMED_GATE, Branch, Gate, Group, Unread
from auditor.analysis.vocabulary.stages import names_other_environment
from auditor.collect.resolve.hosting import ENVIRONMENTS, PULL_REQUEST
from auditor.collect.resolve.services.accounts import Accounts
from auditor.collect.resolve.services.audit import Audit, ask, doubt
from auditor.collect.resolve.services.production_jobs import SelectedJob, list_changes
from auditor.collect.resolve.services.repository import Repository
from auditor.model.facts import pipelines
from auditor.model.facts.actions import Commit, Dispatch, Touch
from auditor.model.ids import id_prefix, repository_of
from auditor.model.place import At
from auditor.readers.text.recent_results import Memo
from auditor.readers.text.text_cache import cache_separately

_SKIP_REVIEW = frozenset({"pull request", "approvals"})


class Handovers:
    """The repositories in which the deployments of services continue."""

    def __init__(self, audit: Audit, accounts: Accounts) -> None:
        self._audit, self._accounts = audit, accounts
        self._repositories = Memo(32 * 1024 * 1024)
        self._jobs = cache_separately(partial(audit.read_repository, "job"), mebibytes=32)

    def other(self, name: str, at: At) -> Repository:
        """Return a repository that several services can share. `at`: where this service refers to it."""
        return self._repositories.evaluate((name, at), {}, lambda _: self._read(name, at))

    def _read(self, name: str, at: At) -> tuple[Repository, int]:
        """Return a repository, and the approximate bytes that it needs with its decoded facts."""
        hosted = self._audit.hosted_name(name)
        prefixes = {"pipeline": id_prefix(name), "branch": f"{hosted}@", "environment": hosted + ENVIRONMENTS}
        facts = sum(len(self._audit.list_ids(kind, prefix)) for kind, prefix in prefixes.items())
        return Repository(self._audit, self._accounts, name, at, f" in {name}"), 30_000 + 2000 * facts

    def find_review(self, item: SelectedJob) -> tuple[Gate, ...]:
        """Return the review of the pull request with which a job changes production, if it has no other changes.
        For a dispatch, return the unknown gate of the receiving workflow."""
        if item.changes and all(touch.tool.endswith("_dispatch") for touch in item.changes):
            at, gaps = item.changes[0].at, self._audit.gaps_around(item.identity, "job.gates")
            environments = self.other(repository_of(item.identity), at).environments
            return (environments.unread_gate(UNNAMED_GATE, gaps, at, kept_by_server=True),)
        commits = [commit for touch in item.changes for commit in touch.commits if commit.way == "pull request"]
        if not commits or len(commits) < len(item.changes):
            return ()
        reviews = [self._build_review(commit, item) for commit in commits]
        weakest = min(
            reviews, key=lambda gate: (gate.required > 0 or bool(gate.unread), not gate.unread, gate.required)
        )
        is_unknown = any(touch.namespace is None and touch.verb != "observe" for touch in item.job.touches or ())
        unread = self._audit.gaps_around(item.identity, "job.touches.namespace") if is_unknown else ()
        if item.identity + PULL_REQUEST not in (item.job.gates or ()):
            unread += self._audit.gaps_around(item.identity, "job.gates")
        weakest = replace(
            weakest, required=max(weakest.required, 1 if weakest.unread else 0), unread=weakest.unread + unread
        )
        return (weakest,) if weakest.required else ()

    def explain_unread_receivers(self, senders: Mapping[str, pipelines.Job]) -> Unread:
        """Return the gaps of dispatches that may deploy. Every writer of the receiver can send them without the job."""
        return tuple(
            gap
            for identity, job in senders.items()
            for command in job.unread
            if command.runs == "deployment" and command.command.endswith("_dispatch")
            for kind in ("job.gates", "job.touches.namespace", "job.touches.production")
            if kind != "job.gates" or any(each.production and each.at == command.at for each in job.touches or ())
            for gap in self._audit.gaps_around(identity, kind)
        )

    def follow(self, sender: str, dispatch: Dispatch) -> Iterator[tuple[tuple[Gate, ...], Unread, list[Touch]]]:
        """Yield for each production job that a dispatch starts in another repository: its gates, why it is unknown
        whether it deploys code of the sender, and its changes."""
        name = self._audit.repositories.find(dispatch.repository, sender)
        if name == repository_of(sender) or names_other_environment(dispatch.environment):
            return
        if unread := self._audit.gaps(name, "pipeline", "job"):
            yield (), unread, []
        target = self.other(name, dispatch.at)
        from auditor.collect.resolve.dispatches import receives

        started = {identity for identity, pipeline in target.pipelines.items() if receives(pipeline, dispatch)}
        for identity, job in self._jobs(name).items():
            changes = list_changes(job, self._audit.scope)
            if job.pipeline not in started or not (changes or job.dispatches or job.touches is None):
                continue
            is_received = any(image.trace.kind != "literal" for touch in changes for image in touch.images)
            reason = f"It is unknown whether `{identity}`, which this repository starts, deploys its code."
            hint, topic = "Pass the digest of the image to the workflow.", ask("dispatch", identity.replace("#", "/"))
            unread = () if is_received else doubt(reason, hint, dispatch.at, topic=topic)
            gates = (
                *self._list_environment_gates(identity, job, target),
                *self.find_review(SelectedJob(identity, job, changes)),
            )
            yield tuple(replace(gate, excludes="") for gate in gates), unread, changes

    def _list_environment_gates(self, identity: str, job: pipelines.Job, target: Repository) -> list[Gate]:
        if job.gates is None:
            unread = self._audit.gaps_around(identity, "job.gates")
            return [target.environments.unread_gate(UNNAMED_GATE, unread, job.at, kept_by_server=True)]
        names = [name for gate in job.gates if (name := gate.partition(ENVIRONMENTS)[2])]
        return [gate for name in names for gate in target.environments.find(name).gates]

    def _build_review(self, commit: Commit, item: SelectedJob) -> Gate:
        """Return the approvals that count for the final state. The token of the job can push after an approval."""
        target = self.other(self._audit.repositories.find(commit.repository, item.identity), item.job.at)
        branch = target.branches.named(commit.branch) if commit.branch else target.branches.default
        identity = item.identity + PULL_REQUEST
        fact: pipelines.Gate | None = self._audit.facts["gate"].get(identity)
        approvals = (fact and fact.required) or max(branch.approvals - bool(commit.skips_review), 0)
        required = approvals if branch.dismisses_stale else min(approvals, 1) if branch.last_push else 0
        bypasses = [bypass.group for bypass in branch.bypasses if not bypass.requirements.isdisjoint(_SKIP_REVIEW)]
        return Gate(
            name=f"the pull request into {branch.name}",
            required=0 if commit.skips_review == "bypass" else required,
            approvers=self._find_reviewers(fact, identity, target, branch) if required == 1 else branch.writers,
            kept_by_server=True,
            bypass=self._accounts.union(bypasses) if bypasses else None,
            unread=branch.unread,
            pull_request_into=target.branches.repository,
            at=branch.at,
        )

    def _find_reviewers(self, fact: pipelines.Gate | None, identity: str, target: Repository, branch: Branch) -> Group:
        """Return who can give the only required approval: a code owner of the changed files, or any writer."""
        if not branch.code_owner_review or (fact is not None and fact.code_owners is False):
            return branch.writers
        content = target.owners.of("")
        if content.is_replaceable and not branch.approvals:  # one writer can remove the owners
            return branch.writers
        if fact is not None and fact.code_owners:
            return target.owners.find_group([*fact.approvers, *fact.groups], branch.at)
        if len(content.owners) == 1 and not content.unread:
            return content.owners[0] or branch.writers
        reason = f"The code owners of the files that the job changes in {target.name} are unknown."
        hint = "Write the paths of these files into the job, or give all files the same code owners."
        unread = self._audit.gaps_around(identity, "gate.code_owners", "gate") or doubt(
            reason, hint, at=branch.at, topic=ask("code-owners", "changed-files", of=target.name)
        )
        return replace(branch.writers, accounts=frozenset(), unread=unread)
