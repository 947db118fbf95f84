"""Collect all paths on which a repository can change production."""

from collections.abc import Mapping
from functools import cached_property
from typing import TYPE_CHECKING

from msgspec.structs import replace

from auditor.analysis.people.permissions import Gate, Unread
from auditor.analysis.scope.services import get_process
from auditor.collect.resolve.gaps import UNREAD_PIPELINES
from auditor.collect.resolve.services import bot_updates, changed_deliveries, cluster_access, clusters, gitops, packages
from auditor.collect.resolve.services.accounts import GITHUB, Accounts
from auditor.collect.resolve.services.assumptions import list_unmodeled
from auditor.collect.resolve.services.audit import Audit, ask, doubt
from auditor.collect.resolve.services.bases import find_basis
from auditor.collect.resolve.services.bot_updates import find_bots
from auditor.collect.resolve.services.credentials.listed_secrets import add_listed_secrets
from auditor.collect.resolve.services.credentials.machines import Machines
from auditor.collect.resolve.services.credentials.outsider_credentials import OutsiderCredentials
from auditor.collect.resolve.services.handovers import Handovers
from auditor.collect.resolve.services.inputs import add_input_paths
from auditor.collect.resolve.services.inputs.assumptions import list_assumptions
from auditor.collect.resolve.services.inputs.registries import list_replaceable_images, list_uncounted_images
from auditor.collect.resolve.services.inputs.writes import list_inputs, list_uses
from auditor.collect.resolve.services.merges.one_person import add_merges
from auditor.collect.resolve.services.other_systems import OtherSystems
from auditor.collect.resolve.services.production_jobs import (
    SelectedJob,
    is_deployment,
    list_changes,
    rate_as_deployment,
    select_jobs,
)
from auditor.collect.resolve.services.repository import Repository
from auditor.collect.resolve.services.service_paths import UNHELD, Holding, ServicePaths
from auditor.collect.resolve.services.triggers import describe_trigger
from auditor.model.facts import pipelines
from auditor.model.facts.actions import ProductionImage
from auditor.model.facts.services import UNREAD_FILES, Administrators
from auditor.model.ids import container_of, id_prefix

if TYPE_CHECKING:
    from auditor.collect.resolve.services.credentials.role_access import RoleAccess
    from auditor.collect.resolve.services.workflows import WorkflowJobs

type _GatedJob = tuple[SelectedJob, tuple[Gate, ...]]
"""A job, and the gates in another repository that follow it."""


class PathFinder:
    """The lookups that all services share."""

    def __init__(self, audit: Audit) -> None:
        self._audit = audit
        self.accounts = Accounts(audit)
        self._handovers = Handovers(audit, self.accounts)
        has_clusters = (
            audit.live["cluster_access"] or audit.live["cluster_user"] or _has_evidence(audit, "cluster_user")
        )
        self._clusters = cluster_access.Clusters(audit, self.accounts) if has_clusters else None
        has_deliveries = audit.live["applied"] or audit.live["delivery_sync"] or audit.live["running_containers"]
        self._changed = changed_deliveries.list_changed_deliveries(audit, self.accounts) if has_deliveries else {}
        self._has_gitops = _has_evidence(audit, "deployed_branch")
        self._deployed = self._gitops.deployed if self._has_gitops else {}
        self._unread_manifests = self._gitops.unread if self._has_gitops else {}
        self._machines = Machines(audit, self.accounts, self._handovers)
        self._outsiders = OutsiderCredentials(audit, self._handovers, self._machines)

    @cached_property
    def _gitops(self) -> gitops.GitOps:
        return gitops.GitOps(self._audit, self._handovers)

    @cached_property
    def _workflows(self) -> WorkflowJobs:
        from auditor.collect.resolve.services.workflows import WorkflowJobs

        return WorkflowJobs(self._audit)

    @cached_property
    def _roles(self) -> RoleAccess:
        from auditor.collect.resolve.services.credentials.role_access import RoleAccess

        return RoleAccess(self._audit, self._handovers)

    def find(self, name: str) -> ServicePaths:
        """Return the paths of a repository. It is a service if they have a location."""
        audit, paths = self._audit, ServicePaths(name, process=get_process(self._audit.scope, name))
        jobs = audit.open_jobs(name)
        selected, deployed = select_jobs(jobs, audit), self._deployed.get(name, [])
        if any(item.job.product == "gocdnext" for item in selected):
            from auditor.collect.resolve.services.credentials.gocdnext_tokens import select_token_holders

            selected += select_token_holders(name, selected, jobs, audit)
        others = OtherSystems(audit, name)
        unread, paths.not_evaluated = others.divide_gaps(audit.gaps(name, *UNREAD_PIPELINES))
        unread += self._unread_manifests.get(name, ())
        senders = {identity: job for identity, job in jobs.items() if job.dispatches}
        locations = [*(item.job.at for item in selected if item.changes), *(fact.at for fact in deployed)]
        hands_over = bool(deployed or senders or others.declared)
        synced = [job.at for job, each in _list_releases(jobs) if self._has_gitops and self._gitops.deploys(each)]
        published = list(
            packages.select_publishers(jobs, selected, audit, hands_over=hands_over, is_synced=bool(synced))
        )
        paths.is_optional = bool(published) and not any(packages.is_declared(it.job, audit.scope) for it in published)
        paths.is_optional &= not (others.systems or others.doubts)
        selected += published
        locations += [it.job.at for it in (*published, *(it for it in selected if it.unread and is_deployment(it)))]
        locations += [*(system.at for system in others.systems), *synced]
        if not locations and not senders:
            doubts = self._explain_possible(name, selected, (*unread, *others.doubts))
            return replace(paths, unread=doubts or self._explain_unapplied(name, jobs))
        paths.at = locations[0] if locations else None
        repository = Repository(audit, self.accounts, name, paths.at or next(iter(senders.values())).at)
        confirmed = others.records.list_confirmed_jobs()
        paths.bases = {
            it.name: find_basis(it, it.changes, audit.scope, confirmed) for it in selected if it.changes or it.publishes
        }
        dispatches = self._follow_dispatches(paths, senders, confirmed)
        every = [*selected, *(item for item, _ in dispatches)]
        paths.triggers = {
            item.name: sorted(set(map(describe_trigger, repository.list_starts(item.job))))
            for item in every
            if item.changes or item.unread or item.job.dispatches
        }
        self._add_jobs(
            paths, [*((item, self._handovers.find_review(item)) for item in selected), *dispatches], repository
        )
        paths.assumptions += list_assumptions([item.job for item in every], repository, self._handovers)
        if any(item.changes and item.job.cloud_logins for item in selected):
            for item, owner in self._roles.select_jobs(paths, selected, jobs, repository):
                self._add_jobs(paths, [(item, ())], owner)
        if self._has_gitops or any(change.commits for item in selected for change in item.changes):
            self._gitops.add_paths(paths, selected, jobs, repository)
        others.add_paths(paths, jobs, repository)
        unread = (*unread, *self._unread_manifests.get("", ()))
        if gaps := (*unread, *audit.gaps_around(name, "service"), *self._handovers.explain_unread_receivers(senders)):
            paths.add(repository.build_unproven(UNREAD_FILES, gaps, repository.at))
        self._check_deployments(paths, [] if deployed or dispatches or others.systems else selected, repository)
        _add_tag_creations(paths, jobs, repository)
        self._machines.add_to(paths, jobs, repository)
        if (bots := find_bots(jobs, repository)) and paths.at is not None:
            bot_updates.add_updates(paths, bots, repository)
        self._outsiders.add_to(paths, jobs, published, repository)
        _add_listed_entries(paths, selected, jobs, repository)
        paths.unread = self._explain_possible(name, every, unread) + others.doubts
        self._add_direct_access(paths, repository)
        paths.unmodeled = list(list_unmodeled(paths, selected, deployed, repository))
        add_merges(paths, repository, self._handovers)
        return paths

    def _check_deployments(self, paths: ServicePaths, selected: list[SelectedJob], repository: Repository) -> None:
        """Add a doubt if only workflows deploy a service, and none of them can run."""
        changing = [item for item in selected if item.changes or item.publishes]
        if {item.job.product for item in changing} == {"GitHub Actions"}:
            self._workflows.add_unknown_deployment(paths, [*filter(is_deployment, changing)] or changing, repository)

    def _add_direct_access(self, paths: ServicePaths, repository: Repository) -> None:
        """Add the permissions in clusters and of administrators, and the permissions that are not evaluated."""
        paths.direct += self._changed.get(paths.repository, []) if paths.at is not None else []
        if paths.at is not None and paths.namespaces:
            paths.direct += self._clusters.list_access(paths.namespaces, paths.at) if self._clusters else []
            is_cluster = paths.namespaces != {clusters.MAYBE_CLUSTER}
            limit = clusters.NOT_EVALUATED if is_cluster else clusters.TARGET_NOT_EVALUATED
            paths.not_evaluated.update([] if self._clusters and self._clusters.is_evaluated else [limit])
        if any(map(self.accounts.has_unheld_account, paths.list_groups())):
            paths.not_evaluated.add(UNHELD)
        admins = self.accounts.role(repository.branches.repository, "admin", repository.at)
        paths.administrators.insert(0, Administrators(system="GitHub", people=self.accounts.list_people(admins)))
        paths.others.append(Holding("change the rules", admins))
        if any(job.source.code_owner_review for job in paths.jobs):
            paths.unread_lists.append((GITHUB, self._audit.gaps(paths.repository, "code_owners")))

    def _explain_possible(self, name: str, selected: list[SelectedJob], unread: Unread) -> Unread:
        """Return why a repository may be a service. Without GitHub, the gaps do not affect the exit code, so those of
        the most likely deployments are enough."""
        possible = [item for item in selected if item.unread]
        if possible and any(gap.unconfigured for gap in self._audit.explain_unhosted(name)):
            ratings = [(rate_as_deployment(item.name), rate_as_deployment(item.job.name)) for item in possible]
            best = max(ratings)
            possible = [item for item, rating in zip(possible, ratings, strict=True) if rating == best]
        return (*(gap for item in possible for gap in item.unread), *unread)

    def _explain_unapplied(self, name: str, jobs: Mapping[str, pipelines.Job]) -> Unread:
        """Return a doubt if production runs an image of a repository, and nothing is known to apply its manifest."""
        audit = self._audit
        for _, image in _list_releases(jobs):
            owner = container_of(audit.repositories.file_of(image.at), audit.names)
            if not (owner and any(list_changes(job, audit.scope) for _, job in audit.select("job", id_prefix(owner)))):
                reason = f"Production runs `{image.name}`, but it is unknown what deploys its manifest."
                hint = (
                    "Add the repository with the pipeline, or with the objects of Argo CD or Flux, to `sources`. If another "
                    f"system deploys it, name this system in `deployed_by` for `{name}` under `services`."
                )
                return doubt(
                    reason, hint, image.at, topic=ask("manifests", "deployment", known=image.name, hidden=True)
                )
        return ()

    def _add_jobs(self, paths: ServicePaths, selected: list[_GatedJob], repository: Repository) -> None:
        gocdnext = None
        if in_gocdnext := {item.job.pipeline for item, _ in selected if item.job.product == "gocdnext"}:
            from auditor.collect.resolve.services.gocdnext import GocdnextJobs

            gocdnext = GocdnextJobs(repository, in_gocdnext)
        for item, later in selected:
            paths.namespaces.update(clusters.list_namespaces(item.changes, self._audit.scope))
            paths.not_evaluated.update(list_uncounted_images(item.job, item.changes))
            if gocdnext is not None and item.job.product == "gocdnext":
                runs = gocdnext.add(paths, item, later)
            else:
                runs = self._workflows.add(paths, item, repository, later)
            inputs = [*list_inputs(item.job, repository), *list_replaceable_images(item, repository)]
            uses = list_uses(inputs, item.job, repository, self._handovers, paths.not_evaluated)
            add_input_paths(paths, uses, runs, later)
        if gocdnext is not None:
            gocdnext.add_server_access(paths)

    def _follow_dispatches(
        self, paths: ServicePaths, senders: Mapping[str, pipelines.Job], confirmed: set[str]
    ) -> list[_GatedJob]:
        """Return the jobs that start a deployment in another repository, and add the namespaces that it changes."""
        added = []
        for identity, job in senders.items():
            for dispatch in job.dispatches:
                for gates, unread, changes in self._handovers.follow(identity, dispatch):
                    sender = SelectedJob(identity, replace(job, authentication="secret"), unread=unread)
                    paths.namespaces.update(clusters.list_namespaces(changes, self._audit.scope))
                    paths.at = paths.at or (None if unread else job.at)
                    if changes and not unread and paths.bases.get(sender.name, "assumed") == "assumed":
                        paths.bases[sender.name] = find_basis(sender, changes, self._audit.scope, confirmed)
                    added.append((sender, gates))
        return added


def _list_releases(jobs: Mapping[str, pipelines.Job]) -> list[tuple[pipelines.Job, ProductionImage]]:
    """Return the jobs that release an image in production, each with the image."""
    return [(job, image) for job in jobs.values() for image in job.production_images or () if image.is_release]


def _has_evidence(audit: Audit, kind: str) -> bool:
    """Return whether there is a fact or a gap of a type."""
    return bool(audit.facts[kind] or audit.all_gaps(kind))


def _add_listed_entries(
    paths: ServicePaths, selected: list[SelectedJob], jobs: Mapping[str, pipelines.Job], repository: Repository
) -> None:
    """Account for the secrets and runners of a service that no workflow names."""
    if paths.at is not None and not repository.branches.unhosted:
        add_listed_secrets(paths, selected, jobs, repository)
        paths.assumptions += repository.settings.assume_runners() if any(it.job.runner for it in selected) else []


def _add_tag_creations(paths: ServicePaths, jobs: Mapping[str, pipelines.Job], repository: Repository) -> None:
    """Add the paths through release jobs, if tags deploy and only certain accounts can create them. The token of such a
    job may belong to one of these accounts. For another system, this is also the path that remains after a fix."""
    branches = repository.branches
    creators = [job for job in jobs.values() if job.tag_creations]
    exposed = [job for job in creators if job.product == "GitHub Actions" and job.secrets and not job.environment]
    source = branches.any_branch if exposed else branches.default
    creator = next(iter(exposed or creators), None)
    by_tag = [job for job in paths.jobs if job.source.type == "tags"]
    for job in [job for job in by_tag if job.source.pushers is not None or job.other_system]:
        who = f"job `{creator.name}`" if creator else "a program"
        reason = f"It is unknown whether {who} can create the tags that deploy."
        hint = "Store its token in an environment that only production branches can use."
        hint = hint if exposed else "Deploy from a production branch instead of a tag."
        topic = ask("tag-creation", job.name, known=creator.name if creator else "", hidden=True)
        unread = (*job.unread, *doubt(reason, hint, (creator or job).at, topic=topic))
        gates = tuple(replace(gate, excludes="") for gate in job.gates)
        definition = None if job.other_system else source
        paths.add(replace(job, source=source, definition=definition, protected=None, gates=gates, unread=unread))
