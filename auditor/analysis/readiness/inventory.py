"""Join pipelines, workloads, images and namespaces to their repositories, by the fields of facts."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping

from auditor.analysis.readiness.candidates import list_candidates
from auditor.analysis.readiness.footprint import Footprint, Target, Workload, name_image
from auditor.analysis.readiness.namespaces import Namespaces
from auditor.analysis.readiness.pipelines import record_jobs
from auditor.analysis.readiness.workloads import list_workloads
from auditor.analysis.scope.declared import matches_images
from auditor.analysis.scope.first_party import declares_images, is_well_known
from auditor.analysis.scope.services import find_service, get_entry, list_declared_images
from auditor.evidence.compressed import with_entries
from auditor.model.evidence import Evidence
from auditor.model.ids import container_finder, container_of
from auditor.model.place import At, Source
from auditor.model.record import ORGANIZATION, group_by, parent_folders
from auditor.readers.text.images import is_first_party


class Inventory:
    """The footprints of all repositories and clusters, and the facts that several of them share."""

    def __init__(self, evidence: Evidence, sources: Mapping[str, Source]) -> None:
        self._scope, self._sources = evidence.scope, sources
        self._folders = {fact.path: name for name, fact in evidence.repository.items()}
        self.footprints = Footprint.for_containers(evidence.containers, evidence.service)
        self.namespaces = Namespaces(evidence)
        self.migrations = Counter(each.folder for each in evidence.migration.values())
        """Migration folder -> number of migrations that were read."""
        past = (evidence.migration.get(each.migration) for each in evidence.schema_change.values() if not each.recent)
        self.with_past_changes = {each.folder for each in past if each is not None}
        """Folders with a breaking or blocking statement that was released before the audit period."""
        folders = sorted({*evidence.migration_folder, *self.migrations})
        self.migration_folders = group_by(folders, container_finder(self.footprints))
        """Repository -> its migration folders."""
        self.borrowed = {name: fact.borrowed for name, fact in evidence.repository.items() if fact.borrowed}
        """Repository -> `Repository.borrowed`."""
        self.searched = set(evidence.repository if "migration" in evidence.readable else ())
        """Repositories that were searched for migrations."""
        self.in_registry: dict[str, set[str]] = defaultdict(set)
        """Image -> IDs of its versions in the registry."""
        for facts in (evidence, evidence.live):
            for identity, image in facts.image.items():
                self.in_registry[name_image(image.repository)].add(identity)
        self.producers: dict[str, list[Footprint]] = defaultdict(list)
        """Image -> the repositories that push or declare it."""
        self.aliases = record_jobs(evidence, self.footprints)
        """Pairs of names of one image."""
        self.built_by: dict[str, set[str]] = defaultdict(set)
        """Job -> the images that it pushes."""
        for name, jobs in (pair for each in self.footprints.values() for pair in each.builders.items()):
            for job in jobs:
                self.built_by[job].add(name)
        self._record_deployers(evidence)
        for footprint in self.footprints.values():
            self._record_entry(footprint)
        workloads = list_workloads(evidence, self.locate, self.is_own)
        self.workloads = [each for each in workloads if not each.is_possible]
        self.possible_workloads = [each for each in workloads if each.is_possible or not each.images]
        """The workloads whose stage is unknown, or whose images are not known to be first-party."""
        self.has_cluster = bool(evidence.live.workload)
        """Whether a running cluster shows which services exist."""
        self._assign(self.workloads)
        for footprint in self.footprints.values():
            self.complete(footprint)
            footprint.migration_folders.update(self.migration_folders.get(footprint.name, ()))
        self._list_other_rows()
        building = group_by(dict(with_entries(evidence.job, "builds", "publishes")), container_finder(self.footprints))
        self.candidates = {
            name: list_candidates(evidence, footprint, building.get(name, ()))
            for name, footprint in self.footprints.items()
            if footprint.is_repository
        }
        """Repository -> what may be its services."""

    def locate(self, at: At) -> str:
        """Return the innermost repository that contains the file of a location, "" if there is none."""
        source = self._sources.get(at.source)
        if source is None or source.kind not in ("file", "rendered"):
            return ""
        folders = [*reversed(parent_folders(source.uri)), *["."] * (not source.uri.startswith("../"))]
        return next((self._folders[folder] for folder in folders if folder in self._folders), "")

    def _record_deployers(self, evidence: Evidence) -> None:
        for name, service in with_entries(evidence.service, "deployed_by"):
            self.footprints[name].other_systems = list(dict.fromkeys(each.name for each in service.deployed_by or ()))
        for identity, branch in evidence.deployed_branch.items():
            if footprint := self.footprints.get(branch.repository):
                footprint.is_synced = True
                footprint.clusters.add(container_of(identity, evidence.containers))

    def _record_entry(self, footprint: Footprint) -> None:
        """Add `images` and `namespaces` of the entry in `services`."""
        if not footprint.is_repository:
            return
        entry = get_entry(self._scope, footprint.name)
        has_none = declares_images(self._scope) and not self._scope.production.images
        footprint.has_entry = find_service(self._scope, footprint.name) is not None
        images = list_declared_images(self._scope, footprint.name)
        footprint.has_no_images = images == [] or has_none
        footprint.claimed_images = set(map(name_image, images or ()))
        footprint.images |= footprint.claimed_images
        footprint.targets.update(Target("", namespace, "") for namespace in entry.namespaces or ())
        for image in {*footprint.builders, *footprint.claimed_images} - {""}:
            self.producers[image].append(footprint)

    def is_own(self, image: str, repository: str) -> bool:
        """Return whether an image is first-party. Without a repository, only builds and declarations decide."""
        if image in self.producers or not (image and repository):
            return image in self.producers
        patterns = (*self._scope.production.images, *(self._scope.built_images or ()), *self._scope.running_images)
        owner = repository.partition("/")[0] if "/" in repository else self._scope.organization
        return matches_images(patterns, image) or bool(is_first_party(image, owner))

    def _assign(self, workloads: list[Workload]) -> None:
        """Give each workload to the services that deploy it or its image, or else to its repository or cluster."""
        deployers: dict[str | tuple[str, str], set[str]] = defaultdict(set)
        for name, footprint in self.footprints.items():
            foreign = {image for image in footprint.images if is_well_known(image) and not self.is_own(image, name)}
            for each in (footprint, *(deployment.effect for deployment in footprint.deployments)) if foreign else ():
                each.images -= foreign
                each.targets = {target for target in each.targets if target.image not in foreign}
            named = {*footprint.charts, *footprint.images, *footprint.builders} - {""}
            for key in named | footprint.workload_names:
                deployers[key].add(name)
        served: dict[str, list[Footprint]] = defaultdict(list)
        # Charts name the objects in clusters, and a migration follows the workloads that it runs for.
        for workload in sorted(workloads, key=lambda each: (not each.chart, bool(each.migrates_for))):
            installers = [self.footprints[name] for name in deployers.get(workload.chart, ())]
            for footprint in (each for each in installers if each.builders):
                injected = {image for image in workload.injected_images if not is_well_known(image)}
                footprint.claimed_images |= injected
                workload.images |= injected
            keys = (workload.chart or (workload.namespace, workload.name), *workload.images)
            names = {name for key in keys for name in deployers.get(key, ())}
            found = [self.footprints[name] for name in {workload.repository, *names} if name in self.footprints]
            targets = workload.targets = _list_targets(workload, installers)
            services = [each for each in found if each.kind == "service"]
            users = {each.name: each for user in workload.migrates_for or () for each in served[user]}
            served[workload.id] += services
            if names.isdisjoint(each.name for each in services):  # at most its repository shows whose it is
                for footprint in (each for each in users.values() if each.name != workload.repository):
                    footprint.other_workloads.append(workload)
            if users and not services and not workload.images:
                continue
            for footprint in services or found or [self.footprints[workload.cluster or ORGANIZATION]]:
                own = _list_targets(workload, [footprint]) if workload.chart in footprint.charts else targets
                _add_workload(footprint, workload, own)
                for target in own if workload.chart else ():
                    deployers[target.namespace, workload.name].add(footprint.name)

    def complete(self, footprint: Footprint) -> None:
        """Fill in the images and clusters of the targets."""
        rendered = {workload.chart for workload in (*footprint.workloads, *footprint.other_workloads)}
        for chart in footprint.charts.keys() - rendered:
            footprint.targets.update(*footprint.charts[chart].values())
        is_declared = bool(get_entry(self._scope, footprint.home).namespaces)
        images = footprint.images or set(footprint.builders) or {""}
        footprint.targets = self.namespaces.resolve(footprint.targets, images, is_declared=is_declared)
        if footprint.command_namespaces > {""} and not is_declared:  # the manifests may describe only the named ones
            footprint.targets.add(Target("", "", ""))
        footprint.clusters |= {target.cluster for target in footprint.targets} - {""}
        footprint.on_kubernetes |= bool(footprint.targets)

    def count_migrations(self, folders: Iterable[str]) -> int:
        """Return the number of migrations that were read in these folders."""
        return sum(self.migrations[folder] for folder in folders)

    def _list_other_rows(self) -> None:
        """List what runs first-party images. In an audit without services, also list what migrates, or else the
        clusters."""
        has_services = any(each.kind == "service" for each in self.footprints.values())
        for name, footprint in self.footprints.items():
            footprint.is_listed |= bool(footprint.workloads) or (name in self.migration_folders and not has_services)
        if not any(each.is_listed for each in self.footprints.values()):
            for footprint in self.footprints.values():
                footprint.is_listed = footprint.kind == "cluster"


def _list_targets(workload: Workload, installers: list[Footprint]) -> set[Target]:
    """Return where a workload runs its first-party images. `installers`: those whose jobs install its chart."""
    places = {place for each in installers for places in each.charts[workload.chart].values() for place in places}
    if any(workload.variant in each.variants for each in installers):  # other values go to other namespaces
        places = {place for place in places if place.namespace == workload.namespace} or places
    fixed = workload.namespace if workload.has_own_namespace else ""
    return {
        Target(place.cluster, fixed or place.namespace or workload.namespace, image)
        for place in places or [Target(workload.cluster, "", "")]
        for image in workload.images
    }


def _add_workload(footprint: Footprint, workload: Workload, targets: set[Target]) -> None:
    footprint.clusters |= {workload.cluster} - {""}
    if workload.images:
        footprint.workloads.append(workload)
        footprint.images |= workload.images
        footprint.targets |= targets
    else:
        footprint.other_workloads.append(workload)
