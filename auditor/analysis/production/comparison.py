"""Compare a change with the other changes of its repository."""

from collections.abc import Sequence
from functools import cached_property
from itertools import pairwise

from msgspec.structs import replace

from auditor.analysis.production.changes import PAGES_TOOLS, Change, is_deployment, list_credentials
from auditor.analysis.production.conflicts import has_production_job_name, is_unexplained
from auditor.analysis.production.options import MAY_BE_PRODUCTION
from auditor.analysis.production.other_stages import (
    has_only_channels,
    has_only_side_branches,
    is_side_job,
)
from auditor.analysis.production.signs import JobSigns, Word
from auditor.analysis.scope.declared import list_targets, list_telling_namespaces
from auditor.analysis.steps.outlines import BRANCH_PUSH
from auditor.analysis.vocabulary.purposes import names_backup
from auditor.analysis.vocabulary.stages import (
    PRODUCTION_WORDS,
    names_other_environment,
    names_production,
    production_counterparts,
)
from auditor.model.configuration import Production

_ENVIRONMENT_OPTIONS = frozenset({"--env", "--environment", "--stage"})
_NAME_OPTIONS = frozenset({"--app", "--function-name", "-a"})
_PRERELEASES = frozenset({"next", "nightly", "unstable"})
_EACH_PUSH = frozenset({"push", "upstream"})


class Repository:
    """The changes of a repository. A change has the result of its rule, or its sign if no rule has applied yet."""

    def __init__(self, jobs: Sequence[JobSigns], changes: Sequence[Change], *, is_complete: bool) -> None:
        """`is_complete`: these are all of its jobs."""
        self.jobs, self.changes, self.is_complete = jobs, changes, is_complete
        self.named = self._select({"declared", "named", "production"})
        self.assumed = self._select({"assumed"})

    @cached_property
    def declared(self) -> list[Change]:
        """The changes of the jobs that `auditor.yaml` lists."""
        return [each for each in self.named if each.is_listed or each.declaration == "production"]

    def _select(self, states: set[str]) -> list[Change]:
        return [each for each in self.changes if (each.result or each.sign) in states]

    def _select_deployments(self, states: set[str]) -> list[Change]:
        return [each for each in self._select(states) if is_deployment(each.touch, each.job) and not each.touch.commits]

    @cached_property
    def open_jobs(self) -> set[str]:
        """The jobs with a change whose sign is not `other`."""
        return {each.job.identity for each in self.changes if each.sign != "other"}

    @cached_property
    def open_pipelines(self) -> set[str]:
        """The names of the pipelines in which a sign or the name of a job leaves production possible."""
        return {each.job.pipeline_names[0] for each in self.changes if self.is_open(each)}

    def is_open(self, change: Change) -> bool:
        """Return whether the names in the job of a change leave it possible that it changes production."""
        if change.sign != "other" or change.is_side_site:
            return True
        return change.job.identity not in self.open_jobs and (has_production_job_name(change) or is_unexplained(change))

    @cached_property
    def has_named(self) -> bool:
        """Whether a deployment is known to go to production."""
        named = filter(_ends_assumptions, self.named)
        return not self.is_complete or any(is_deployment(each.touch, each.job) for each in named)

    @cached_property
    def application_jobs(self) -> set[str]:
        """The jobs for releases that deploy something other than documentation, and name no stage."""
        unnamed = (each for each in self._select_deployments({"unnamed"}) if each.touch.tool not in PAGES_TOOLS)
        jobs = (each.job for each in unnamed if each.touch.verb == "deploy")
        return {job.identity for job in jobs if job.is_releasing and not is_side_job(job)}

    @cached_property
    def credentials(self) -> set[str]:
        """The credentials of production jobs."""
        return {name for each in self.named for name in _list_production_credentials(each)}

    @cached_property
    def stage_credentials(self) -> set[str]:
        """The credentials of jobs with the environment of another stage. Each environment can have its own value."""
        others = (each for each in self.changes if names_other_environment(each.job.context.environment))
        return {name for each in others for name in list_credentials(each.touch, each.job)}

    @cached_property
    def stage_repositories(self) -> set[str]:
        """The other repositories to which jobs commit for another stage."""
        others = (each for each in self._select({"no", "other"}) if each.job.named_stages == {"other"})
        return {commit.repository for each in others for commit in each.touch.commits} - {""}

    @cached_property
    def gated_tools(self) -> set[str]:
        """The tools of jobs with the environment `production`."""
        return {each.touch.tool for each in self.named if each.job.context.environment.lower() in PRODUCTION_WORDS}

    @cached_property
    def counterparts(self) -> set[str]:
        """The environments that exist again for another stage, as `shop` does beside `shop-staging`."""
        environments = {each.job.context.environment for each in self.changes}
        return production_counterparts({name for name in environments if name and not name.endswith("test")})

    @cached_property
    def has_only_releases(self) -> bool:
        """Whether no push starts a production job."""
        return all(_EACH_PUSH.isdisjoint(each.job.causes) for each in self.named)

    @cached_property
    def branches(self) -> set[str]:
        """The branches whose pushes start a production job. "" stands for the default branch."""
        return {name for each in self.named for name in _list_pushed_branches(each.job)}

    @cached_property
    def applications(self) -> set[str]:
        """The names of the applications that only production jobs change."""
        return set(map(find_application, self.named)) - {"", *map(find_application, self._select({"no", "other"}))}

    @cached_property
    def deployments(self) -> set[tuple[str, ...]]:
        """The deployments to production, as in `_identify_deployment`."""
        return set(filter(None, map(_identify_deployment, self.named)))

    @cached_property
    def preceding(self) -> set[str]:
        """The IDs of the jobs that a production job waits for."""
        return {name for each in self.named for name in each.job.context.earlier_jobs}

    @cached_property
    def job_tools(self) -> set[tuple[str, str]]:
        """The job and tool of each known or assumed change of production."""
        return {(each.job.identity, each.touch.tool) for each in (*self.named, *self.assumed)}


def precedes_production(change: Change, repository: Repository) -> bool:
    """Return whether a job pushes a branch that starts a production job, or deploys to another environment before
    production while only its pipeline names production."""
    touch, job = change.touch, change.job
    if touch.tool == "git" and not touch.commits:
        pushes = {BRANCH_PUSH + name for name in repository.branches}
        return any(effect.command in pushes for effect in job.actions.unknown_effects if effect.at == touch.at)
    if not (job.context.environment and touch.tool in repository.gated_tools and job.identity in repository.preceding):
        return False
    if any(map(names_production, list_targets(touch))) or MAY_BE_PRODUCTION.search(job.context.environment):
        return False
    return replace(job, pipeline_names=[]).find_stage(touch.at) is None


def copies_production(change: Change, repository: Repository) -> bool:
    """Return whether a deployment has the target and secrets of a production job. It can still differ in its region."""
    return not change.declaration and _identify_deployment(change) in repository.deployments


def deploys_main_site(change: Change, repository: Repository) -> bool:
    """Return whether a change deploys the main site of a project, and no production job is known to have another one."""
    site, has_production = change.clues.main_site, repository.has_named or repository.application_jobs
    return not has_production or any(each.clues.main_site == site for each in repository.named)


def _may_be_other_stage(change: Change, repository: Repository) -> bool:
    """Return whether an unnamed deployment has no clear connection to the target of a production job."""
    if change.sign != "unnamed" or (change.job.offers_all_environments and change.touch.tool in repository.gated_tools):
        return False
    return not (change.job.is_for_feature_branches and find_application(change) in repository.applications)


def may_be_side_job(change: Change, repository: Repository) -> bool:
    """Return whether the names or triggers of a job suggest a side purpose, and another job deploys the application."""
    job = change.job
    if not _may_be_other_stage(change, repository):
        return False
    if not repository.has_named:
        return (is_side_job(job) or has_only_channels(job)) and bool(repository.application_jobs - {job.identity})
    if is_side_job(job) or set(job.causes) == {"call"}:
        return True
    if not job.has_gate:
        return has_only_side_branches(job) or has_only_channels(job)
    branches = _list_pushed_branches(job)
    return bool(branches and repository.branches) and branches.isdisjoint(repository.branches)


def deploys_each_push(change: Change, repository: Repository) -> bool:
    """Return whether a job deploys each push to an environment of its own, while production gets only releases."""
    touch, job = change.touch, change.job
    if not (_may_be_other_stage(change, repository) and repository.has_named and repository.has_only_releases):
        return False
    has_environment = bool(job.context.environment) or touch.environment in _PRERELEASES
    return has_environment and touch.tool in repository.gated_tools and not _EACH_PUSH.isdisjoint(job.causes)


def is_last_commit(change: Change, repository: Repository) -> bool:
    """Return whether a job commits to the same repository as a job for another stage, and no job names production."""
    touch, is_last = change.touch, change.job.is_releasing and not repository.has_named
    is_shared = any(commit.repository in repository.stage_repositories for commit in touch.commits[:1])
    return is_last and is_shared and not touch.environment


def has_unnamed_target(change: Change) -> bool:
    """Return whether a deployment names no stage, and is no commit whose files decide about its target."""
    return change.sign == "unnamed" and bool(change.touch.environment or not change.touch.commits)


def can_select_production(change: Change, repository: Repository) -> bool:
    """Return whether the person who starts a job can select the environment of a production job."""
    return change.job.offers_all_environments and any(each.job.context.environment for each in repository.named)


def has_own_gate(change: Change, repository: Repository) -> bool:
    """Return whether a job deploys to a target behind an approval gate. GitHub creates the environment of Pages."""
    touch, job = change.touch, change.job
    is_gated = job.has_gate and touch.tool not in PAGES_TOOLS and bool(list_targets(touch)) and not job.is_for_requests
    deploys = any(each.verb == "deploy" for each in job.actions.touches)
    return is_gated and deploys and not _selects_other_environment(change, repository)


def may_release(change: Change, repository: Repository) -> bool:
    """Return whether a deployment with an unnamed target runs for events that usually change production."""
    if not has_unnamed_target(change) or _selects_other_environment(change, repository):
        return False
    is_same = not repository.has_named or find_application(change) in repository.applications
    return change.job.is_releasing or ("schedule" in change.job.causes and is_same)


def find_shared_credential(change: Change, repository: Repository) -> Word | bool:
    """Return a credential that a change shares with a production job, False if there is none."""
    shared = repository.credentials & list_credentials(change.touch, change.job)
    shared -= set() if find_application(change) in repository.applications else repository.stage_credentials
    return bool(shared) and Word(min(shared), "credentials")


def is_only_deployment(change: Change, repository: Repository) -> bool:
    """Return whether no job names production, and the scope does not list other namespaces than that of a change."""
    namespaces = list_telling_namespaces(change.scope)
    has_namespaces = bool(change.touch.namespace and namespaces) and namespaces != Production().namespaces
    return not repository.has_named and (change.is_in_scope or not has_namespaces)


def repeats_tool(change: Change, repository: Repository) -> bool:
    """Return whether the job of a change that is no deployment already changes production with the same tool."""
    touch = change.touch
    return touch.verb == "change" and not touch.commits and (change.job.identity, touch.tool) in repository.job_tools


def _has_same_push(change: Change, repository: Repository) -> bool:
    """Return whether a push starts both a production job and the deployment of another application."""
    is_started = not _list_pushed_branches(change.job).isdisjoint(repository.branches)
    if not is_started or any(change.job.pipeline == each.job.pipeline for each in repository.named):
        return False
    return find_application(change).rpartition("-")[0] not in repository.applications


def _selects_other_environment(change: Change, repository: Repository) -> bool:
    """Return whether a job selects an environment for a tool that also deploys to `production`. That is usually another
    stage, unless environments are named after regions, customers or components."""
    touch, job = change.touch, change.job
    options = {word.partition("=")[0] for word in change.clues.arguments}
    is_selected = bool(options & _ENVIRONMENT_OPTIONS) and "$" not in touch.environment
    is_selected = bool(job.context.environment) or (is_selected and not MAY_BE_PRODUCTION.search(touch.environment))
    is_tenant = len(repository.counterparts) > 1 and job.has_gate and job.is_releasing
    is_gated = touch.tool in repository.gated_tools
    return is_selected and is_gated and not (is_tenant or _has_same_push(change, repository))


def find_application(change: Change) -> str:
    """Return the literal name of what a command changes, "" if it has none."""
    touch = change.touch
    values = (value for option, value in pairwise(change.clues.arguments) if option in _NAME_OPTIONS)
    name = touch.name or (next(values, "") if touch.verb == "deploy" and touch.tool != "rsync" else "")
    return "" if "$" in name else name


def _ends_assumptions(change: Change) -> bool:
    """Return whether a change of production shows that the repository names its production jobs. A backup does not, and
    neither does the answer to the question about one job."""
    touch, job = change.touch, change.job
    is_answer = change.declaration and not change.is_in_scope
    if is_answer and (job.is_for_requests or job.find_stage(touch.at) != "production"):
        return False
    return touch.verb == "deploy" or not any(map(names_backup, job.all_names))


def _identify_deployment(change: Change) -> tuple[str, ...]:
    """Return the arguments and secrets of a deployment to a literal service. Empty if they do not show its target."""
    touch, context = change.touch, change.job.context
    is_literal = touch.name and touch.cluster and "$" not in touch.name + touch.cluster
    if touch.verb != "deploy" or not (is_literal and touch.credential) or context.environment:
        return ()
    return (touch.cluster, touch.name, *change.job.clues(touch.at).arguments, *sorted(context.secrets))


def _list_production_credentials(change: Change) -> set[str]:
    names, selection = list_credentials(change.touch, change.job), change.job.selection
    return (names - selection.other_secrets or names) if selection is not None else names


def _list_pushed_branches(job: JobSigns) -> set[str]:
    return set() if _EACH_PUSH.isdisjoint(job.causes) else set(job.branches or [""])
