"""One repository with its rules, and the jobs that run its branches."""

from collections.abc import Collection, Iterable, Iterator, Mapping
from functools import cached_property

from msgspec.structs import replace

from auditor.analysis.people.permissions import Branch, Group, Job, Unread
from auditor.analysis.plan_limits import find_limit
from auditor.analysis.scope.services import get_process
from auditor.collect.resolve.services import code_owners
from auditor.collect.resolve.services import environments as hosted_environments
from auditor.collect.resolve.services.accounts import Accounts
from auditor.collect.resolve.services.audit import Audit
from auditor.collect.resolve.services.branches import Branches
from auditor.collect.resolve.services.merges.app_rights import AppRights
from auditor.collect.resolve.services.plans import job_refs
from auditor.collect.resolve.services.plans.stages import is_for_other_stage
from auditor.collect.resolve.services.production_jobs import list_changes
from auditor.collect.resolve.services.refs import ANY_REF
from auditor.collect.resolve.services.settings import Settings
from auditor.collect.resolve.services.triggers import ON_PUSH
from auditor.model.facts import pipelines as facts
from auditor.model.facts.hosting import Change
from auditor.model.place import At
from auditor.model.setting_change import GithubSetting
from auditor.readers.text.ref_patterns import is_pattern


class Repository:
    """The facts of a repository, each decoded once. `at` and `label`: see `Branches`."""

    def __init__(self, audit: Audit, accounts: Accounts, name: str, at: At, label: str = "") -> None:
        self.audit, self.accounts, self.name, self.at = audit, accounts, name, at
        self.branches = Branches(audit, accounts, name, at, label)

    @cached_property
    def is_gated(self) -> bool:
        """Return whether the process of the repository requires approval gates, so that fixes can add them."""
        return get_process(self.audit.scope, self.name) == "gated"

    @cached_property
    def adds_reviewers(self) -> bool:
        """Return whether fixes add required reviewers to an environment. No proof depends on them, so they
        are left out if the plan may lack them."""
        return self.is_gated and not find_limit(self.branches.hosted, "reviewers")

    @cached_property
    def owners(self) -> code_owners.RepositoryOwners:
        return code_owners.RepositoryOwners(self.audit, self.accounts, self.name, self.branches)

    @cached_property
    def environments(self) -> hosted_environments.Environments:
        return hosted_environments.Environments(self.audit, self.accounts, self.branches)

    @cached_property
    def settings(self) -> Settings:
        return Settings(self.audit, self.branches)

    @cached_property
    def pipelines(self) -> dict[str, facts.Pipeline]:
        return self.audit.pipelines_of(self.name)

    @cached_property
    def merges(self) -> list[Change]:
        """Return the merged pull requests that involve a program or lack an independent approval, oldest first."""
        changes = (change for _, change in self.audit.select("change", f"{self.branches.repository}@"))
        merges = (each for each in changes if each.entered == "pull request" and not each.entered_with)
        notable = (each for each in merges if each.agents or each.program_approvers or not each.is_approved)
        return sorted(notable, key=lambda each: each.when)

    @cached_property
    def apps(self) -> AppRights:
        return AppRights(self.settings.list_apps(), self.merges)

    def _has_approving_app(self) -> bool:
        rights = self.apps.list_rights().values()
        return bool(self.audit.approval_waivers) or any("approve" in each for each in rights)

    def move_secrets(self, names: Iterable[str], environment: str = "") -> tuple[GithubSetting, ...]:
        """Return the changes that move secrets to an environment, by default that of production. They
        restrict it if any branch may use it."""
        secrets, environment = tuple(names), environment or self.environments.choose_production()
        places = {self.settings.find_secret(name, "").place if name.isidentifier() else "" for name in secrets}
        if not places or not places.isdisjoint({"", "nowhere"}):
            return ()
        move = GithubSetting(type="secret", repository=self.branches.repository, name=environment, values=secrets)
        move, protection = replace(move, is_shared="organization" in places), self.environments.find(environment)
        is_open = ANY_REF in protection.refs or bool(protection.unread)
        needed = self._list_deploying_branches(environment, secrets)
        is_ready = not is_open and job_refs.select_allowed(needed, protection.refs) == needed
        return (move,) if is_ready else (self.restrict(environment, secrets), move)

    def restrict(self, environment: str, secrets: Collection[str] = ()) -> GithubSetting:
        """Return the change after which an environment allows only the production branches, and those that its
        production jobs need. `secrets`: those whose users get the environment."""
        refs = [*self.branches.production_refs, *self._list_deploying_branches(environment, secrets)]
        names = tuple(ref.removeprefix("branch ") for ref in refs)
        return GithubSetting(
            type="environment_branches", repository=self.branches.repository, name=environment, values=names
        )

    def _list_deploying_branches(self, environment: str, secrets: Collection[str]) -> list[str]:
        found = set[str]()
        for job, refs in self._deploying_elsewhere:
            joins = not job.environment and any(secret.name in secrets for secret in job.secrets)
            found.update(refs if joins or job.environment.lower() == environment.lower() else ())
        return sorted(found)

    @cached_property
    def _deploying_elsewhere(self) -> list[tuple[facts.Job, list[str]]]:
        """Return the production jobs that no merge into a production branch starts, with the branches that do."""
        found = []
        for job in (job for job in self.workflow_jobs.values() if list_changes(job, self.audit.scope)):
            starts = filter(job_refs.follows_merge, self.list_starts(job))
            refs = job_refs.list_refs(job, starts, self.branches.default_ref)
            if not job_refs.select_allowed(refs, self.branches.production_refs):
                refs = job_refs.select_allowed(refs, self.environments.list_possible_refs(job.environment))
                found.append((job, [ref for ref in refs if not is_pattern(ref)]))
        return found

    @cached_property
    def workflow_jobs(self) -> dict[str, facts.Job]:
        """Return the jobs of GitHub Actions by ID."""
        jobs: dict[str, facts.Job] = self.audit.read_repository("job", self.name)
        return {identity: job for identity, job in jobs.items() if job.product == "GitHub Actions"}

    def has_other_stage(self, job: facts.Job) -> bool:
        """Return whether a job has an environment that belongs to another stage than production."""
        is_other = bool(job.environment) and not self.environments.is_production(job.environment)
        return is_other and is_for_other_stage(job, self.audit.scope)

    def list_refs(self, job: facts.Job) -> list[str]:
        """Return the refs for which the triggers start a job of GitHub Actions."""
        return job_refs.list_refs(job, self.list_starts(job), self.branches.default_ref)

    def list_runs(self, changed: Mapping[str, list[str]]) -> dict[str, list[str]]:
        """Return for each job the refs that start it, and that its environment and those of the jobs before it may
        allow. `changed`: ID of a job -> the refs that its environment allows after a fix."""
        jobs, find = self.workflow_jobs, self.environments.list_possible_refs
        allowed = {identity: changed.get(identity) or find(job.environment) for identity, job in jobs.items()}
        runs = {identity: self.list_refs(job) for identity, job in jobs.items()}
        for identity, job in jobs.items():
            for needed in filter(allowed.__contains__, (identity, *job.after)):
                runs[identity] = job_refs.select_allowed(runs[identity], allowed[needed])
        return runs

    def list_starts(self, job: facts.Job) -> list[facts.Start]:
        """Return the known triggers of a job."""
        return job_refs.list_starts(job, self.pipelines.get(job.pipeline))

    def list_deployments(
        self, ref: str, name: str, trigger: str, at: At, starters: Group | None = None
    ) -> Iterator[Job]:
        """Yield the paths through branches or tags that are deployed without a pipeline file."""
        for branch in self.branches.resolve(ref):
            yield from self.with_owners(Job(name=name, source=branch, trigger=trigger, starters=starters, at=at))

    def build_unproven(self, name: str, unread: Unread, at: At) -> Job:
        """Return a path on which any branch may reach production."""
        return Job(name=name, source=self.branches.any_branch, trigger=ON_PUSH, unread=unread, at=at)

    def with_owners(self, job: Job, folder: str = "") -> Iterator[Job]:
        """Yield a job with the code owners of the content and of the pipeline files in `folder`. If files may have no
        owner, and an owner's review may be the only one, also yield it without owners for the open run."""
        branches = [branch for branch in (job.source, job.definition, job.protected) if branch is not None]
        if not any(branch.code_owner_review for branch in branches):
            yield job
            return
        content, definition = self.owners.of(""), self.owners.of(folder) if folder else code_owners.FileOwners()
        yield replace(job, owners=content.required, definition_owners=definition.required)
        unread = (*content.unread, *definition.unread)
        if unread and (any(map(_depends_on_owners, branches)) or self._has_approving_app()):
            yield replace(
                job,
                owners=(None,) if content.unread else content.required,
                definition_owners=(None,) if definition.unread else definition.required,
                unread=(*job.unread, *unread),
            )


def _depends_on_owners(branch: Branch) -> bool:
    """Return whether the review of a code owner can be required in addition to the other approvals."""
    skips_approvals = any("code owner review" not in bypass.requirements for bypass in branch.bypasses)
    has_workflows = branch.workflows_approve is not None or bool(branch.workflows_unread)
    return branch.code_owner_review and (not branch.approvals or has_workflows or skips_approvals)
