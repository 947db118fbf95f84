"""Group the first-party images that run in production into services, and name these."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping
from itertools import chain

from auditor.analysis.kinds import JOBS
from auditor.analysis.readiness.candidates import write_name
from auditor.analysis.readiness.folders import Folders, ImageGroup
from auditor.analysis.readiness.footprint import Workload
from auditor.analysis.readiness.inventory import Inventory
from auditor.model.record import group_by


class Images:
    """The repositories of each first-party image, and the services that the images form."""

    def __init__(self, inventory: Inventory, built_from: Mapping[str, set[str]]) -> None:
        self._inventory = inventory
        self.built_from = built_from
        """Image -> the audited repositories that its trusted provenance names."""
        self.builders: dict[str, list[str]] = defaultdict(list)
        """Image -> the repositories whose jobs push it."""
        self._declaring: dict[str, list[str]] = defaultdict(list)
        """Image -> the repositories that name it in `auditor.yaml`, or for an unread workflow."""
        self._deploying: dict[str, list[str]] = defaultdict(list)
        for name, footprint in inventory.footprints.items():
            for image in {*footprint.builders, *footprint.claimed_images, *footprint.passed_images} - {""}:
                (self.builders if footprint.list_builders(image) else self._declaring)[image].append(name)
            deployed = {image for each in footprint.deployments for image in each.list_images(inventory.built_by)}
            declared = footprint.claimed_images if footprint.kind == "service" else set()
            for image in declared | {image for image in deployed if inventory.is_own(image, name)}:
                self._deploying[image].append(name)
        pairs = (pair for pair in inventory.aliases if not self.builders.keys().isdisjoint(pair))
        self.built = set(self.builders).union(built_from, *pairs)
        """The images that an audited repository builds, with all their names."""
        self._running = group_by((each for each in inventory.workloads if each.images), _find_main_image)
        self._leaders = {image: image for image in (*self._running, *self._deploying)}

    def list_services(self) -> dict[str, ImageGroup]:
        """Return the services by name. An image without a repository is a service if a cluster runs it, and has its full name."""
        self._join_companions()
        for first, second in self._inventory.aliases:
            if first in self._leaders and second in self._leaders:
                self._leaders[self._find(first)] = self._find(second)
        groups = [self._build_group(images) for images in group_by(sorted(self._leaders), self._find).values()]
        in_clusters = [
            group for group in groups if not group.repository and any(it.is_running for it in group.workloads)
        ]
        proven = [*in_clusters, *_join_jobs(group for group in groups if group.repository)]
        by_repository = group_by(Folders(self._inventory, self.built).complete(proven), lambda group: group.repository)
        named = {group.images[0]: group for group in by_repository.pop("", ())}
        for repository, own in by_repository.items():
            main = [group for group in own if group.is_proven] or own  # a guess renames no other service
            if len(main) == 1 and self._has_name_of_repository(main[0]):
                named[repository] = main[0]
            named |= _name_after_images(repository, [group for group in own if group is not named.get(repository)])
        return named

    def _has_name_of_repository(self, group: ImageGroup) -> bool:
        """Return whether the only service of a repository has its name. A repository that only has the manifests, such
        as `fleet`, is not what a team calls the service."""
        if group.candidate:
            return (
                not group.candidate.is_declared or group.candidate.name == group.repository.rpartition("/")[2].lower()
            )
        has_same_name = group.images[0].rpartition("/")[2].lower() == group.repository.rpartition("/")[2].lower()
        return group.images[0] in self.built or has_same_name

    def _join_companions(self) -> None:
        """Join the images of one workload. A sidecar of several services joins none of them, and is no service."""
        mains: dict[str, set[str]] = defaultdict(set)
        for main, workloads in self._running.items():
            for image in (image for each in workloads for image in each.images if image not in self._running):
                mains[image].add(main)
        for image, found in mains.items():
            if len(found) == 1:
                self._leaders[image] = min(found)
            else:
                self._leaders.pop(image, None)

    def _find(self, image: str) -> str:
        while (leader := self._leaders[image]) != image:
            image = leader
        return image

    def _build_group(self, images: list[str]) -> ImageGroup:
        main = [image for image in images if any(each.kind not in JOBS for each in self._running.get(image, ()))]
        images.sort(key=lambda image: image not in main)
        workloads = [each for image in images for each in self._running.get(image, ())]
        homes = chain(self._list_homes(main, workloads) if main else (), self._list_homes(images, workloads))
        return ImageGroup(images=images, workloads=workloads, repository=next(homes, ""))

    def _list_homes(self, images: list[str], workloads: list[Workload]) -> Iterator[str]:
        """Yield the repositories after which a service can be named, the best first."""
        footprints = self._inventory.footprints
        deploying = [name for image in images for name in self._deploying.get(image, ())]
        for names in (
            (name for image in images for name in self.builders.get(image, ())),
            (name for image in images for name in sorted(self.built_from.get(image, ()))),
            (name for image in images for name in self._declaring.get(image, ())),
            sorted(each.repository for each in workloads),
            deploying,
        ):
            yield from (name for name in names if name in footprints and footprints[name].is_repository)


def _find_main_image(workload: Workload) -> str:
    return workload.main_image if workload.main_image in workload.images else min(workload.images)


def _join_jobs(found: Iterable[ImageGroup]) -> list[ImageGroup]:
    """Add each image that runs only in Jobs to the only other service of its repository, or else of its namespaces."""
    groups = list(found)
    is_job = {each: bool(each.workloads) and all(one.kind in JOBS for one in each.workloads) for each in groups}
    others: dict[tuple[str, str], set[ImageGroup]] = defaultdict(set)
    for group in (each for each in groups if not is_job[each]):
        for key in (("repository", group.repository), *(("namespace", one.namespace) for one in group.workloads)):
            others[key].add(group)
    joined = set()
    for group in filter(is_job.__getitem__, groups):
        namespaces = [others["namespace", name] for name in {each.namespace for each in group.workloads} - {""}]
        near = set[ImageGroup]().union(*namespaces) if all(len(each) < 2 for each in namespaces) else set()
        for (target,) in [each for each in (others["repository", group.repository], near) if len(each) == 1][:1]:
            target.images += group.images
            target.workloads += group.workloads
            joined.add(group)
    return [group for group in groups if group not in joined]


def _name_after_images(repository: str, groups: list[ImageGroup]) -> Mapping[str, ImageGroup]:
    """Name each service after its repository and its entry or the last part of its image, or all of it if needed."""
    names = {group: _list_names(group) for group in groups}
    counts = Counter(short for short, _ in names.values())
    return {f"{repository}:{short if counts[short] == 1 else long}": group for group, (short, long) in names.items()}


def _list_names(group: ImageGroup) -> tuple[str, str]:
    """Return the short name of a service, and a unique one."""
    candidate = group.candidate
    if candidate and candidate.is_declared:
        return candidate.name, candidate.name
    if candidate and not group.images:
        folder = write_name(candidate.folder)
        return candidate.name, folder if folder.endswith(candidate.name) else write_name(candidate.dockerfile or folder)
    return group.images[0].rpartition("/")[2], group.images[0]
