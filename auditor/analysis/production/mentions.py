"""Guess which namespaces and environments are production or staging if `scope` does not declare them, based on names in
files and the deployments of jobs."""

import re
from collections.abc import Iterable

from msgspec import Struct, field
from msgspec.structs import replace

from auditor.analysis.production.built_images import name_pattern
from auditor.analysis.scope.declared import is_unlisted
from auditor.analysis.vocabulary import purposes
from auditor.analysis.vocabulary.stages import (
    ends_with_production,
    is_platform_namespace,
    names_other_environment,
    names_production,
    names_stage,
)
from auditor.model.configuration import Production, Scope, Stage
from auditor.model.facts.pipelines import Job
from auditor.model.ids import local_name, name_below

_NAMESPACE = re.compile(r"[a-z0-9](?:[a-z0-9-]*[a-z0-9])?")
"""Matches the names that Kubernetes accepts. Others, such as `SERVICE_NAME-prod`, are placeholders."""

UNDECLARED = Scope(production=Production(namespaces=[], environments=[], secrets=[]))
"""A scope that lists nothing, so that `Touch.production` shows all changes of production."""


def _is_name(text: str) -> bool:
    """Return whether a text is a name. Variables can have another value in each job, unless the text names production."""
    return text != "" and ("$" not in text or names_production(text))


def _without_other_environments(names: Iterable[str]) -> set[str]:
    return {name for name in names if _NAMESPACE.fullmatch(name) and not names_other_environment(name)}


def stages_of_job(job: Job) -> set[purposes.Stage]:
    """Return the stages in the name of a job, or else in the name of its pipeline."""
    return purposes.stages_of_title(job.name) or purposes.stages_of_title(local_name(job.pipeline))


def remove_guesses(identity: str, job: Job, scope: Scope) -> Job:
    """Return a job without its changes of production if the entry of its repository in `services` does not list it.
    Otherwise, its inferred target would count."""
    if not job.touches or names_production(job.environment) or not is_unlisted(identity, scope):
        return job
    return replace(job, touches=[touch for touch in job.touches if not touch.production])


class Mentions(Struct):
    """The namespaces and environments that files mention."""

    namespaces: set[str] = set()
    """Namespaces whose names indicate production."""
    environments: set[str] = set()
    """Environments whose names indicate production."""
    gating_environments: set[str] = set()
    """Environments of GitHub whose names indicate production, including those of jobs that deploy nothing."""
    patterns: set[str] = set()
    """Globs of such namespaces in policies, such as `prod-*`."""
    gitops_namespaces: set[str] = set()
    """Namespaces to which Argo CD or Flux deploy from files whose names indicate production."""
    other_targets: tuple[set[str], set[str]] = field(default_factory=lambda: (set(), set()))
    """Namespaces and environments of deployments without an approval gate that are assumed to be production."""
    rollout_namespaces: set[str] = set()
    """Namespaces with progressive delivery, unless their names indicate another environment."""
    stages: tuple[set[str], set[str]] = field(default_factory=lambda: (set(), set()))
    """Namespaces and environments whose names indicate staging."""
    has_production_names: bool = False
    """Whether any name indicates production, including names of credentials."""
    applied_namespaces: set[str] = set()
    """Namespaces to which Argo CD or Flux deploy without naming an environment."""
    manifests: dict[str, set[str]] = {}
    """Path in its repository -> namespaces of the workloads, without other environments and cluster components."""
    deployed_namespaces: set[str] = set()
    """The only namespace of `manifests` if production jobs deploy them, or else those of a folder such as `k8s/prod`."""
    built_images: set[str] = set()
    """Images that jobs and scripts build. `*/NAME` if a variable sets the account."""

    def merge(self, other: Mentions) -> None:
        """Add the mentions in another repository."""
        self.namespaces |= other.namespaces
        self.environments |= other.environments
        self.gating_environments |= other.gating_environments
        self.patterns |= other.patterns
        self.gitops_namespaces |= other.gitops_namespaces
        self.applied_namespaces |= other.applied_namespaces
        for own, others in zip(self.stages, other.stages, strict=True):
            own.update(others)
        self.has_production_names |= other.has_production_names

    def add_manifest(self, names: Iterable[str]) -> None:
        """Add the namespaces that a manifest mentions."""
        for name in filter(names_production, names):
            self.has_production_names = True
            if _NAMESPACE.fullmatch(name):
                self.namespaces.add(name)
            elif _NAMESPACE.fullmatch(name.replace("*", "x").replace("?", "x")):
                self.patterns.add(name)

    def add_deliveries(self, names: Iterable[str]) -> None:
        """Add the namespaces of production deployments, unless their names indicate another environment."""
        self.gitops_namespaces |= _without_other_environments(names)

    def add_applied(self, names: Iterable[str]) -> None:
        """Add namespaces to which Argo CD or Flux deploy, unless their names indicate another environment."""
        self.applied_namespaces |= _without_other_environments(names)

    def add_rollouts(self, names: Iterable[str]) -> None:
        """Add the namespaces of rollouts, unless their names indicate another environment."""
        self.rollout_namespaces |= _without_other_environments(names)

    def add_built_images(self, references: Iterable[str]) -> None:
        """Add the names of images that the repository builds."""
        self.built_images |= set(map(name_pattern, references)) - {""}

    def add_jobs(self, jobs: Iterable[Job]) -> None:
        """Add the targets of the jobs that change production or staging. They were read with the scope UNDECLARED."""
        jobs = list(jobs)
        self.add_built_images(publish.image for job in jobs for publish in job.publishes or () if publish.image)
        named = (name_below(gate, "environments/") for job in jobs for gate in job.gates or ())
        self.gating_environments |= set(filter(names_production, named))
        touches = [(job, touch) for job in jobs for touch in job.touches or () if touch.tool != "github-pages"]
        shared = {  # such as a cluster that staging also uses
            name
            for _, touch in touches
            if not touch.production and touch.verb != "observe" and not names_production(touch.environment)
            for name in (touch.namespace, touch.environment, touch.cluster)
        }
        namespaces = _without_other_environments(name for names in self.manifests.values() for name in names)
        if len(namespaces) == 1 and namespaces.isdisjoint(shared) and self._deploy_manifests(jobs, namespaces):
            self.deployed_namespaces = namespaces
        else:
            files = (file for file in self.manifests if any(map(ends_with_production, file.split("/")[:-1])))
            self.deployed_namespaces = {name for file in files for name in self.manifests[file] & namespaces} - shared
        for job, touch in touches:
            namespace, environments = touch.namespace or "", set(filter(_is_name, [touch.environment, touch.cluster]))
            self.has_production_names |= any(map(names_production, {namespace, *environments, touch.credential}))
            self.stages[0].update(filter(names_stage, [namespace]))
            self.stages[1].update(filter(names_stage, environments))
            self.namespaces |= set(filter(names_production, [namespace]))
            self.environments |= set(filter(names_production, environments - shared))
            if touch.production:
                is_certain = touch.production == "named" or bool(job.gates)
                targets = (self.namespaces, self.environments) if is_certain else self.other_targets
                targets[0].update(_without_other_environments({namespace} - shared) if touch.verb == "deploy" else ())
                targets[1].update(name for name in environments - shared if not names_other_environment(name))

    def _deploy_manifests(self, jobs: list[Job], namespaces: set[str]) -> bool:
        """Return whether production jobs deploy the manifests in these namespaces.

        Return False if declaring the namespaces could change which jobs are production jobs.
        """
        is_deployed = False
        for job in jobs:
            changes = [touch for touch in job.touches or () if touch.production]
            named = {touch.namespace for touch in changes if touch.namespace}
            commits = [commit for touch in job.touches or () for commit in touch.commits]
            if not named <= namespaces or (commits and not changes and stages_of_job(job) != {"production"}):
                return False
            is_deployed |= (
                bool(named)
                or any(touch.tool == "kubectl" and touch.verb == "deploy" for touch in changes)
                or any(file in self.manifests for commit in commits if not commit.repository for file in commit.files)
            )
        return is_deployed

    def assume_production(self, images: list[str], *, whole: bool) -> Production:
        """Return the assumed production scope.

        If no name indicates production and there is no approval gate, the missing gates must not exclude anything.
        Production is then what jobs deploy to, or the only namespace with progressive delivery. Otherwise, the default
        names apply. Unless a namespace is named after production, everything that Argo CD or Flux applies is added.
        If no rule gives a namespace, `deployed_namespaces` applies.
        `whole`: whether everything could be read.
        """
        defaults = Production()
        applications = {name for name in self.gitops_namespaces if not is_platform_namespace(name)}
        namespaces = self.namespaces | applications or self.gitops_namespaces or self.patterns
        environments = self.environments
        if whole and not self.has_production_names and not namespaces and not environments:
            only_rollout = self.rollout_namespaces if len(self.rollout_namespaces) == 1 else set()
            namespaces, environments = self.other_targets[0] or only_rollout, self.other_targets[1]
        if not any(map(names_production, namespaces)):
            namespaces = namespaces | self.applied_namespaces
        if whole and not namespaces:
            namespaces = self.deployed_namespaces
        return Production(
            images=images,
            namespaces=sorted(namespaces) or defaults.namespaces,
            environments=sorted(environments | self.gating_environments) or defaults.environments,
        )

    def assume_staging(self) -> Stage:
        """Return the assumed staging scope: the targets with such names, otherwise the default names."""
        namespaces, environments = map(sorted, self.stages)
        return Stage(namespaces=namespaces or Stage().namespaces, environments=environments or Stage().environments)
