"""Decide which services the jobs, deployments and migration folders of a repository concern."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping

from auditor.analysis.readiness.folders import ImageGroup
from auditor.analysis.readiness.footprint import Deployment, Footprint
from auditor.analysis.readiness.inventory import Inventory
from auditor.model.ids import prefixes

Names = set[str]


class Attribution:
    """The services of images, charts, workloads and jobs. An empty result means that the evidence does not show them."""

    def __init__(self, groups: Mapping[str, ImageGroup], inventory: Inventory) -> None:
        self._inventory, self._groups = inventory, groups
        self.of_image: dict[str, Names] = defaultdict(set)
        self.of_chart: dict[str, Names] = defaultdict(set)
        self._of_variant: dict[str, Names] = defaultdict(set)
        """A chart with one set of values -> its services."""
        self.of_workload: dict[tuple[str, str], Names] = defaultdict(set)
        """Namespace and name of a workload -> its service."""
        self.of_name: dict[str, Names] = defaultdict(set)
        """Name of a workload in any namespace, or of an image -> its services."""
        self._of_source: dict[str, Names] = defaultdict(set)
        for name, group in groups.items():
            for image in {*group.images, *(image for each in group.workloads for image in each.images)}:
                self.of_image[image].add(name)
                self.of_name[image].add(name)
            for workload in group.workloads:
                self.of_workload[workload.namespace, workload.name].add(name)
                self.of_name[workload.name].add(name)
                self._of_variant[workload.variant].add(name)
                (self.of_chart[workload.chart] if workload.chart else self._of_source[workload.source]).add(name)
        for pair in inventory.aliases:  # such as a candidate, which a promotion copies to the name that runs
            for image, other in (pair, pair[::-1]):
                self.of_image[image] = self.of_image[image] or self.of_image[other]
        self._named: dict[str, Names] = defaultdict(set)
        """Job or pipeline -> the services whose images or workloads it names."""
        for footprint in inventory.footprints.values():
            for image, jobs in footprint.builders.items():
                names = unite(self.of_image, [image] if image else footprint.claimed_images)
                for job in jobs if names else ():
                    self._named[job] |= names
        self._pushing: set[str] = set()
        """The jobs and pipelines that push the image of a service, also to an unknown registry."""
        for name, group in groups.items():
            for job in (job for candidate in group.list_candidates() for job in candidate.jobs):
                self._named[job].add(name)
                self._pushing.add(job)
        self._building = {job: set(names) for job, names in self._named.items()}
        self._direct: dict[Deployment, Names] = {}
        for deployment in (each for footprint in inventory.footprints.values() for each in footprint.deployments):
            names = self._direct[deployment] = self._find_direct(deployment)
            for job in (deployment.job, deployment.pipeline):
                self._named[job] |= names

    def _find_direct(self, deployment: Deployment) -> Names:
        effect = deployment.effect
        images = unite(self.of_image, deployment.list_images(self._inventory.built_by))
        of_charts = unite(self._of_variant, effect.variants) or unite(self.of_chart, effect.charts)
        others = unite(self.of_workload, effect.workload_names) | unite(self._of_source, deployment.sources)
        return images | others | of_charts or unite(self._building, deployment.origins)

    def find_for_deployment(self, deployment: Deployment) -> Names:
        """Return the services that a deployment changes. If it sets an unknown image, they are those of its pipeline."""
        if (names := self._direct[deployment]) or not deployment.effect.sets_images:
            return names
        return self._named.get(deployment.job) or self._named.get(deployment.pipeline) or set()

    def find_for_jobs(self, footprint: Footprint) -> dict[str, Names]:
        """Return the services of the jobs and pipelines of a repository that build or deploy."""
        jobs = {job for found in footprint.builders.values() for job in found}
        found = {job: set(self._named.get(job, ())) for job in jobs}
        shared: set[str] = set()
        for deployment in footprint.deployments:
            names = self.find_for_deployment(deployment)
            for job in (deployment.job, deployment.pipeline):
                found.setdefault(job, set()).update(names)
                shared.update(() if names else [job])
        if "" in footprint.builders and not footprint.claimed_images:
            named = self._pushing - footprint.nameless_builders
            shared |= footprint.builders[""] - named - {each.job for each in footprint.deployments}
        return found | {job: set() for job in shared}

    def find_for_folders(self, repository: Footprint, services: Names) -> Iterator[tuple[str, Names]]:
        """Yield each migration folder of a repository with the services in the nearest folder around it. If there is
        none, yield those whose build context contains it, or else all `services`. An unknown folder may contain it."""
        by_folder: dict[str, Names] = defaultdict(set)
        by_context: dict[str, Names] = defaultdict(set)
        for name in services & self._groups.keys():
            own = self._groups[name].list_candidates()
            for candidate in (each for each in own if each.repository == repository.name and each.folder):
                by_folder[f"{repository.name}/{candidate.folder}"].add(name)
                for context in candidate.contexts or {candidate.folder}:
                    by_context[f"{repository.name}/{context}".removesuffix("/.")].add(name)
        unknown = services.difference(*by_folder.values())

        def find_nearest(path: str) -> Names:
            return by_folder.get(
                max((each for each in prefixes(path) if each in by_folder), key=len, default=""), set()
            )

        borrowing: dict[str, Names] = defaultdict(set)
        # A service also needs the migrations that it copies into its image, or has a link to.
        for path, folders in self._inventory.borrowed.get(repository.name, {}).items():
            for folder in folders:
                borrowing[f"{repository.name}/{folder}"] |= find_nearest(f"{repository.name}/{path}")
        for folder in self._inventory.migration_folders.get(repository.name, ()):
            containing = find_nearest(folder) or unite(by_context, prefixes(folder))
            yield folder, containing | unite(borrowing, prefixes(folder)) | unknown if containing else services


def unite[Key](rows: Mapping[Key, Names], keys: Iterable[Key]) -> Names:
    """Return the names of all these keys."""
    return {name for key in keys for name in rows.get(key, ())}
