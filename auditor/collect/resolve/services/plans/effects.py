"""Add to each step of a plan the jobs that work before it and not after it, and the settings that it deletes.

The effects follow from the step's `settings`, whichever fix has proposed them. A step that would leave a deployment
without a ref loses its settings, so that no format can print a command for it.
"""

from collections.abc import Collection, Iterable, Iterator, Mapping
from functools import cached_property

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.people import controls
from auditor.analysis.questions.identities import remove_variants
from auditor.collect.resolve.branch_users import list_pushes
from auditor.collect.resolve.services.accounts import Accounts
from auditor.collect.resolve.services.audit import Audit
from auditor.collect.resolve.services.credentials.key_holders import name_job
from auditor.collect.resolve.services.plans.job_refs import PULL_REQUEST, describe_refs, select_allowed
from auditor.collect.resolve.services.plans.secret_users import SecretUsers, replace_tags
from auditor.collect.resolve.services.production_jobs import list_changes
from auditor.collect.resolve.services.refs import ANY_REF, ANY_TAG
from auditor.collect.resolve.services.repository import Repository
from auditor.collect.resolve.services.service_paths import ServicePaths
from auditor.model.facts.pipelines import Job
from auditor.model.facts.services import FileEdit, FixEffect, ProvenFix
from auditor.model.ids import branch_id, join_id
from auditor.model.record import group_by
from auditor.model.setting_change import GithubSetting
from auditor.words import inflect, join_quoted

_ENVIRONMENT_TYPES = frozenset({"secret", "environment_branches"})


class Effects:
    """Completes the plans of an audit."""

    def __init__(self, audit: Audit) -> None:
        self._audit = audit

    @cached_property
    def _accounts(self) -> Accounts:
        """Return separate accounts, because those of the count must not change."""
        return Accounts(self._audit)

    def add_to(self, fixes: Iterable[ProvenFix], paths: ServicePaths) -> list[ProvenFix]:
        """Return the fixes with their effects and edits. The first fix of each step has those of the whole step."""
        result = list(map(_with_target, fixes))
        changing = [(index, fix, fix.settings[0].repository) for index, fix in enumerate(result) if fix.settings]
        for group in group_by(changing, lambda each: (each[1].target or each[0], each[2])).values():
            first, fix, hosted = group[0]
            name = self._audit.repositories.find(hosted, paths.repository) or hosted
            counted = {join_id(paths.repository, job) for job in paths.bases}
            step = _Step([each[1] for each in group], Repository(self._audit, self._accounts, name, fix.at), counted)
            effects, edits = list(step.list_effects()), [*(fix.edits or ()), *step.list_edits()]
            text = " ".join([fix.text, *(effect.text for effect in effects)])
            result[first] = replace(fix, text=text, effects=effects or UNSET, edits=edits or UNSET)
            for index, _, _ in group if step.ended else ():
                result[index] = replace(result[index], settings=UNSET)
        return result


def _with_target(fix: ProvenFix) -> ProvenFix:
    """Return a fix that forms one step with the other changes of its environment."""
    change = next((each for each in fix.settings or () if each.type in _ENVIRONMENT_TYPES), None)
    return replace(fix, target=f"environment `{change.name}` of {change.repository}") if change else fix


class _Step:
    """The workflows of a repository before and after a step. `counted`: the IDs of the service's production jobs."""

    def __init__(self, fixes: list[ProvenFix], repository: Repository, counted: Collection[str]) -> None:
        self._fixes, self._repository, self._jobs = fixes, repository, repository.workflow_jobs
        self._settings = list(dict.fromkeys(each for fix in fixes for each in fix.settings or ()))
        self._environment = next((each.name for each in self._select(*_ENVIRONMENT_TYPES)), "")
        self._allowed = [f"branch {name}" for name in self._list_values("environment_branches")]
        scope = repository.audit.scope
        self._deploying = [key for key, job in self._jobs.items() if key in counted or list_changes(job, scope)]
        self._users = SecretUsers(repository, self._environment, self._list_values("secret"), self._deploying)
        self._before = self._after = dict[str, list[str]]()
        if self._environment:
            self._before, self._after = repository.list_runs({}), repository.list_runs(self._limit_jobs())

    def _select(self, *types: str) -> list[GithubSetting]:
        return [each for each in self._settings if each.type in types]

    def _list_values(self, setting_type: str) -> list[str]:
        return sorted({value for each in self._select(setting_type) for value in each.values})

    def _limit_jobs(self) -> dict[str, list[str]]:
        """Return the refs that the environment allows after the step, for each job that then uses it."""
        allowed = self._allowed or self._repository.environments.list_possible_refs(self._environment)
        members = (key for key, job in self._jobs.items() if job.environment.lower() == self._environment.lower())
        return dict.fromkeys((*members, *self._users.joining), allowed)

    @cached_property
    def _retriggered(self) -> dict[str, Job]:
        """Return the jobs that get the environment and a manual start in one edit, because it rejects their tags."""
        joining = self._users.joining.items()
        return {key: job for key, job in joining if self._before[key] == [ANY_TAG] and not self._after[key]}

    @cached_property
    def ended(self) -> list[str]:
        """Return the IDs of the production jobs that could no longer run for any trigger. Those of pull requests count
        only if no other job remains, because a plan must stop them."""
        working = [key for key in self._deploying if self._before.get(key)]
        edited = {job.pipeline for job in self._retriggered.values()}
        remaining = {remove_variants(key) for key in working if self._after[key] or self._jobs[key].pipeline in edited}
        ended = [key for key in working if remove_variants(key) not in remaining]
        return [key for key in ended if not remaining or self._before[key] != [PULL_REQUEST]]

    def list_edits(self) -> Iterator[FileEdit]:
        """Yield the edits of workflows that the step needs."""
        for job in (self._jobs[key] for key in self.ended or self._retriggered):
            if self._repository.list_refs(job) == [ANY_TAG]:
                yield replace_tags(job, self._environment, self._repository)
        yield from () if self.ended else self._users.list_edits()

    def list_effects(self) -> Iterator[FixEffect]:
        """Yield what stops working, and what is deleted."""
        if self.ended:
            names = _name_jobs(self._jobs[key] for key in self.ended)
            refs = describe_refs(dict.fromkeys(ref for key in self.ended for ref in self._before[key]), "and")
            text = (
                f"This step has no command, because environment `{self._environment}` would reject {refs}, and "
                f"{join_quoted(names)} could no longer deploy. First deploy from a production branch, and run the "
                "audit again."
            )
            yield FixEffect(type="no_deployment", names=names, text=text)
            return
        for loss, jobs in group_by(self._list_losses(), lambda each: each[1]).items():
            names = sorted({name for name, _ in jobs})
            yield FixEffect(type="stops_jobs", names=names, text=f"{join_quoted(names)} can then not {loss}.")
        yield from self._list_shared_secrets()
        yield from self._list_stopped_keys()
        yield from self._list_deletions()

    def _list_losses(self) -> Iterator[tuple[str, str]]:
        """Yield the name of a job with something that it can do before the step, and not after it."""
        for key, job in self._jobs.items():
            yield from ((name_job(job), loss) for loss in self._list_job_losses(key, job))
        for branch in self._closed_branches:  # the fact also has the jobs of other repositories
            fact = self._repository.audit.facts["branch"].get(branch_id(self._repository.branches.repository, branch))
            yield from ((name, f"push to `{branch}`") for name in (fact and fact.pushing_jobs) or ())

    def _list_job_losses(self, key: str, job: Job) -> Iterator[str]:
        before, after = self._before.get(key, []), self._after.get(key, [])
        if lost := [ref for ref in before if ref not in select_allowed([ref], after)]:
            others = f"refs other than {describe_refs(after, 'and')}" if after else "any ref"
            yield f"run for {others if ANY_REF in lost else describe_refs(lost)}"
        if secrets := self._users.losing.get(key):
            place = f" outside environment `{self._environment}`" if job.unknown_environment else ""
            yield f"read {join_quoted(secrets)}{place}"
        elif needed := _name_jobs(self._jobs[each] for each in job.after if each in self._users.losing):
            yield f"run while {join_quoted(needed)} {inflect(len(needed), 'lacks', 'lack')} a secret"
        yield from self._list_lost_writes(key, job)
        if PULL_REQUEST in self._repository.list_refs(job) and not job.excludes_forks:
            used: Mapping[str, object] = {"secrets": job.secrets, "write tokens": job.token_writes}
            lost = [each for each in self._list_values("private_forks") if used[each]]
            yield from (f"use {each} for pull requests from forks" for each in lost)

    def _list_lost_writes(self, key: str, job: Job) -> Iterator[str]:
        """Yield the changes of the repository that GitHub rejects after the step."""
        actions = {use.action for use in job.accounts or () if use.type == "workflow token"}
        if self._select("workflow_approvals"):
            if "open" in actions:
                yield "open pull requests with the `GITHUB_TOKEN`, so first use the token of a GitHub App there"
            if "approve" in actions:
                yield "approve pull requests with the `GITHUB_TOKEN`"
        for branch, use in list_pushes(key, job, self._repository.audit.facts):
            # A new ruleset has no bypass list.
            for rule in self._select("pull_request", "bypass"):
                if branch == branch_id(rule.repository, rule.name) and rule.name in self._closed_branches:
                    yield f"push to `{rule.name}`"
                elif branch == branch_id(rule.repository, rule.name) and use.type != "workflow token":
                    yield f"push to `{rule.name}` with a bypass that this step ends"
        for rule in self._select("ref_rules") if job.tag_creations else ():
            if rule.name.startswith("refs/tags/"):
                yield f"replace the tag `{rule.name.removeprefix('refs/tags/')}`"

    @cached_property
    def _closed_branches(self) -> list[str]:
        """Return the branches that accept pushes before the step, and only pull requests after it."""
        settings = (each for fix in self._fixes if fix.control == controls.PULL_REQUEST for each in fix.settings or ())
        return sorted({each.name for each in settings if each.type == "pull_request"})

    def _list_shared_secrets(self) -> Iterator[FixEffect]:
        stored = {each.name for each in self._repository.settings.list_secrets()[0] if each.level == "organization"}
        if shared := [name for name in self._list_values("secret") if name.upper() in stored]:
            text = (
                f"Jobs in other repositories can then not read the organization's {join_quoted(shared)}. "
                "This step does not list these jobs, even for audited repositories, so search their workflows first."
            )
            yield FixEffect(type="stops_jobs", names=[], text=text)

    def _list_stopped_keys(self) -> Iterator[FixEffect]:
        facts, name = self._repository.audit.facts, self._repository.branches.repository
        listed = facts["deploy_keys"].get(join_id(name, "deploy-keys")) or facts["writing_keys"].get(
            join_id(name, "access")
        )
        titles = [key.title for key in listed.keys] if listed else []
        for branch in self._closed_branches if titles else ():
            text = f"The deploy {inflect(len(titles), 'key')} {join_quoted(titles)} can then not push to `{branch}`."
            yield FixEffect(type="stops_keys", names=titles, text=text)

    def _list_deletions(self) -> Iterator[FixEffect]:
        """Yield the deleted patterns of an environment. A fix itself names the secret or bypass that it deletes."""
        if not self._allowed or self._repository.branches.unhosted:
            return
        patterns = self._repository.environments.list_patterns(self._environment)
        start = f"In environment `{self._environment}`, this step deletes"
        if patterns is None:
            text = f"{start} all rules for other branches and tags. These rules were not read."
            yield FixEffect(type="deletes", names=[], text=text)
        elif deleted := [each for each in patterns if each not in self._allowed]:
            text = f"{start} the {inflect(len(deleted), 'rule')} for {join_quoted(deleted)}."
            yield FixEffect(type="deletes", names=deleted, text=text)


def _name_jobs(jobs: Iterable[Job]) -> list[str]:
    return sorted(set(map(name_job, jobs)))
