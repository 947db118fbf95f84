"""Divide the footprints of the repositories into those of their services.

A service gets the builds, deployments, workloads and migrations that concern it, from all repositories. What concerns no
known service belongs to all services of its repository.
"""

from collections import Counter, defaultdict
from collections.abc import Iterable

from msgspec.structs import replace

from auditor.analysis.readiness.attribution import Attribution, Names, unite
from auditor.analysis.readiness.candidates import Candidate
from auditor.analysis.readiness.folders import ImageGroup
from auditor.analysis.readiness.footprint import Footprint, Target
from auditor.analysis.readiness.images import Images
from auditor.analysis.readiness.inventory import Inventory
from auditor.analysis.readiness.provenance import Provenance
from auditor.analysis.readiness.synced import Synced
from auditor.analysis.scope.services import get_entry
from auditor.model.evidence import Evidence
from auditor.model.record import group_by


class Services:
    """The footprints of all rows: the services, and what remains of each repository and cluster."""

    def __init__(self, inventory: Inventory, evidence: Evidence) -> None:
        self.inventory, self._evidence = inventory, evidence
        self.provenance, self.synced = Provenance(evidence), Synced(evidence, inventory)
        self._images = Images(inventory, self.provenance.audited)
        groups = self._images.list_services()
        self.attribution = Attribution(groups, inventory)
        self.footprints = {name: self._start(name, group) for name, group in groups.items()}
        self.of_repository: dict[str, Names] = defaultdict(set)
        """Repository -> the services that it builds, describes or deploys."""
        self.of_resource: dict[str, Names] = {}
        """Job, pipeline, chart or migration folder -> its services. Empty for all services of its repository."""
        for name, footprint in self.footprints.items():
            for repository in footprint.repositories:
                self.of_repository[repository].add(name)
        self.of_cluster: dict[str, Names] = defaultdict(set)
        """Cluster -> its services without a repository."""
        for name, footprint in self.footprints.items():
            for cluster in footprint.clusters if footprint.is_only_running else ():
                self.of_cluster[cluster].add(name)
        users = {user for each in inventory.workloads for user in each.migrates_for or ()}
        self._with_migration = {
            name
            for name, group in groups.items()
            if any(each.id in users or each.migrates_for is not None for each in group.workloads)
        }
        """The services whose migrations run in the cluster."""
        named = group_by(self.footprints.values(), lambda each: each.repository)
        remaining = {name: self._divide(each, named.get(name, [])) for name, each in inventory.footprints.items()}
        self._add_other_workloads(remaining)
        self._share_migrations()
        proven = Counter(each.repository for each in self.footprints.values() if each.is_proven)
        for footprint in self.footprints.values():
            self._complete(footprint, is_alone=proven[footprint.repository] <= 1)
        self.footprints = remaining | self.footprints

    def _start(self, name: str, group: ImageGroup) -> Footprint:
        """Return a service with its workloads and builds."""
        home = self._find_home(group.repository)
        running = {image for workload in group.workloads for image in workload.images}
        names = running.union(group.images)
        footprint = Footprint(
            name=name,
            kind="service",
            is_listed=True,
            repository=home.name,
            own_images=group.images,
            images=running | (home.claimed_images & names),
            claimed_images=home.claimed_images & names,
            workloads=group.workloads,
            targets={target for workload in group.workloads for target in workload.targets},
            clusters={workload.cluster for workload in group.workloads} - {""},
            has_entry=home.has_entry,
            repositories={home.name, *(workload.repository for workload in group.workloads)} - {""},
            unread_images=[image for image in group.images if image not in self._images.built],
            is_proven=group.is_proven,
            is_assumed=not group.is_proven,
            possible_workloads=group.possible_workloads,
            on_kubernetes=bool(group.possible_workloads),
        )
        if home.name:
            footprint.entry = name if ":" in name else f"{name}:{_name_entry(group)}"
        if not group.is_proven:
            footprint.images.update(group.images)
        if group.candidate:
            _add_candidate(footprint, group.candidate, home)
        with_code = {
            image for image, each in group.companions.items() if each.has_code and each.repository == home.name
        }
        footprint.unread_images = [image for image in footprint.unread_images if image not in with_code]
        for workload in group.workloads:
            declaring = self.synced.declaring[workload.chart]
            footprint.repositories |= declaring
            workload.is_synced |= bool(declaring)
        for image in names:
            for builder in map(self.inventory.footprints.__getitem__, self._images.builders.get(image, ())):
                footprint.builders.setdefault(image, set()).update(builder.list_builders(image))
                footprint.code.update([builder.name] if image in group.images else ())
                footprint.repositories.add(builder.name)
        sources = unite(self._images.built_from, group.images)
        footprint.code |= sources
        footprint.repositories |= sources
        return footprint

    def _find_home(self, repository: str) -> Footprint:
        """Return the footprint of a repository, or an empty one for a service that only a cluster shows."""
        return self.inventory.footprints[repository] if repository else Footprint(name="", kind="repository")

    def _divide(self, repository: Footprint, named: list[Footprint]) -> Footprint:
        """Give the effects of a repository to its services, and return the rest. `named`: those with its name."""
        attribution, name = self.attribution, repository.name
        found = {each: attribution.find_for_deployment(each) for each in repository.deployments}
        services = self.of_repository[name]
        services.update(*found.values())
        if not services:
            return self._without_services(repository)
        # A row without proof gets a deployment of unknown images only if the repository has no other service.
        deployed = {each for each in services if self.footprints[each].is_proven} or services
        rest = Footprint(name=name, kind="service", is_listed=True, has_entry=repository.has_entry)
        for deployment in (each for each, names in found.items() if not names):
            rest.add(deployment.effect)
        rest.builders |= {key: jobs for key, jobs in repository.builders.items() if not attribution.of_image.get(key)}
        rest.other_systems = repository.other_systems
        keeps_row = repository.kind == "service" and not named and rest.deploys_code
        for deployment, names in found.items():
            for each in names or (() if keeps_row else deployed):
                self._add_effect(self.footprints[each], deployment.effect)
        jobs = attribution.find_for_jobs(repository)
        self.of_resource |= {job: names or ({name} if keeps_row else set()) for job, names in jobs.items()}
        for footprint in map(self.footprints.__getitem__, services):
            footprint.repositories.add(name)
            footprint.is_synced |= repository.is_synced
            footprint.has_unread_deployment |= repository.has_unread_deployment
            footprint.other_systems += [] if keeps_row else repository.other_systems
        if keeps_row:
            rest.migrating_jobs, rest.migration_folders = repository.migrating_jobs, repository.migration_folders
            self.inventory.complete(rest)
            return rest
        self._divide_migrations(repository, services, jobs)
        return Footprint(name=name, kind="repository", is_listed=repository.kind == "service" and not named)

    def _without_services(self, footprint: Footprint) -> Footprint:
        """Return the row of a repository or cluster that has no part of a service."""
        if footprint.kind != "service":
            workloads = [each for each in footprint.workloads if not unite(self.attribution.of_image, each.images)]
            rest = footprint if workloads else replace(footprint, images=set(), targets=set())
            if not workloads and self.of_cluster.get(footprint.name):  # its services get the results for the cluster
                rest.clusters = set()
            return replace(
                rest, workloads=workloads, is_listed=bool(workloads) or (footprint.is_listed and not self.footprints)
            )
        if not footprint.is_infrastructure:
            return footprint
        unread = self.synced.unread[footprint.name]
        return replace(footprint, unread_source=unread[0].source) if unread else replace(footprint, kind="repository")

    def _add_effect(self, footprint: Footprint, effect: Footprint) -> None:
        """Add a deployment without the images, charts and workloads of other services."""
        attribution, name = self.attribution, footprint.name

        def is_own(names: Names | None) -> bool:
            return not names or name in names

        footprint.add(
            replace(
                effect,
                builders={},
                images={image for image in effect.images if is_own(attribution.of_image.get(image))},
                targets={each for each in effect.targets if is_own(attribution.of_image.get(each.image))},
                charts={
                    chart: jobs for chart, jobs in effect.charts.items() if is_own(attribution.of_chart.get(chart))
                },
                workload_names={key for key in effect.workload_names if is_own(attribution.of_workload.get(key))},
            )
        )

    def _divide_migrations(self, repository: Footprint, services: Names, jobs: dict[str, Names]) -> None:
        """Give each migration folder to its services. A migration job belongs to those of its pipeline that have one,
        and to those that nothing else migrates, because the folder of a command is unknown."""
        with_folder = Names()
        for folder, names in self.attribution.find_for_folders(repository, services):
            self.of_resource[folder.rstrip("/")] = names
            with_folder |= names
            for name in names:
                self.footprints[name].migration_folders.add(folder)
                self.footprints[name].shares_migrations |= len(names) > 1
        self._doubt_assumed_folders(repository, services)
        own = {job: jobs.get(job) or jobs.get(self._evidence.job[job].pipeline) for job in repository.migrating_jobs}
        migrated = self._with_migration.union(*filter(None, own.values()))
        for job in repository.migrating_jobs:
            names = own[job] or services
            names = (names & with_folder or names) | (with_folder - migrated)
            self.of_resource.setdefault(job, names)
            for name in names:
                self.footprints[name].migrating_jobs.append(job)

    def _doubt_assumed_folders(self, repository: Footprint, services: Names) -> None:
        """Record the migration folders that a service would have if the assumed rows of its repository were wrong."""
        certain = {name for name in services if not self.footprints[name].is_assumed}
        for folder, names in self.attribution.find_for_folders(repository, certain) if certain != services else ():
            owners = self.of_resource[folder.rstrip("/")]
            for name in names if owners.isdisjoint(certain) else ():
                self.footprints[name].assumed_owner = self.footprints[min(owners)].entry

    def _add_other_workloads(self, remaining: dict[str, Footprint]) -> None:
        """Give a migration to the services whose database it migrates, and any other third-party workload to those of
        its repository with the same chart or namespace. Those with the same values of the chart have priority."""
        near: dict[tuple[str, ...], Names] = defaultdict(set)
        of_variant: dict[str, Names] = defaultdict(set)
        for name, footprint in self.footprints.items():
            for workload in footprint.workloads:
                for key in ((workload.id,), (workload.chart,), (workload.repository, workload.namespace)):
                    near[key].update([name] if all(key) else ())
                of_variant[workload.variant].update([name] if workload.variant else ())
        for workload in self.inventory.workloads:
            names = unite(near, [(user,) for user in workload.migrates_for or ()]) - near.get((workload.id,), set())
            if not workload.images:
                names = (
                    names or near.get((workload.chart,)) or near.get((workload.repository, workload.namespace), set())
                )
            for name in names & of_variant[workload.variant] or names:
                self.footprints[name].other_workloads.append(workload)
            if not (names or workload.images) and self.of_repository.get(workload.repository):
                home = self.footprints.get(workload.repository) or remaining[workload.repository]
                home.other_workloads.append(workload)

    def _share_migrations(self) -> None:
        """Give the unsafe migration commands of a service to the others that have one of its folders."""
        for footprint in self.footprints.values():
            unsafe = [each for each in (*footprint.workloads, *footprint.other_workloads) if each.unsafe_migrations]
            for name in self.list_sharing([footprint.name]) - {footprint.name} if unsafe else ():
                self.footprints[name].shared_migrations += unsafe

    def list_sharing(self, names: Iterable[str]) -> Names:
        """Return the services that have a migration folder of these rows."""
        folders = {folder.rstrip("/") for name in names for folder in self.footprints[name].migration_folders}
        return unite(self.of_resource, folders)

    def _complete(self, footprint: Footprint, *, is_alone: bool) -> None:
        """Add what a service takes from the repository with its name. `is_alone`: it has no other proven service."""
        home = self._find_home(footprint.repository)
        if home.name and (is_alone or not any(target.namespace for target in footprint.targets)):
            declared = get_entry(self._evidence.scope, home.name).namespaces or ()
            footprint.targets.update(Target("", namespace, "") for namespace in declared)
        if "" in home.builders:
            footprint.builders.setdefault("", home.builders[""])
        footprint.other_systems = list(dict.fromkeys(footprint.other_systems))
        self.inventory.complete(footprint)
        if footprint.is_proven and not footprint.clusters:
            footprint.clusters.update(*(self.inventory.footprints[name].clusters for name in footprint.repositories))

    def list_unread_images(self) -> list[str]:
        """Return the images in production whose code is in no audited repository."""
        return sorted(image for each in self.footprints.values() if each.is_proven for image in each.unread_images)


def _add_candidate(service: Footprint, candidate: Candidate, home: Footprint) -> None:
    """Add the folder and the pushes of a service."""
    service.folder, service.has_no_images = candidate.folder, candidate.has_no_images
    service.is_assumed &= not candidate.is_declared
    if candidate.has_code:  # only of its own images; a sidecar or Job needs its own folder
        service.code.add(home.name)
        with_code = {*service.own_images[:1], *candidate.images}
        service.unread_images = [image for image in service.unread_images if image not in with_code]
    if not (service.own_images or candidate.has_no_images):
        service.builders[""] = set(candidate.jobs or home.builders.get("", set()))


def _name_entry(group: ImageGroup) -> str:
    return group.candidate.name if group.candidate else group.images[0].rpartition("/")[2]
