"""Join the candidates with the images that production runs, and give each remaining one a row of its own.

Doubt about production never removes a row. Such a row is *assumed*, until auditor.yaml declares it.
"""

from collections import Counter, defaultdict
from collections.abc import Container, Iterator

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.readiness.candidates import Candidate, is_auxiliary, simplify, simplify_name
from auditor.analysis.readiness.footprint import Footprint, Workload
from auditor.analysis.readiness.inventory import Inventory
from auditor.analysis.scope.first_party import is_well_known
from auditor.model.record import group_by


class ImageGroup(Struct, kw_only=True, eq=False):
    """The images of one service."""

    images: list[str]
    """The images that only this service runs. The first one gives it its name. Empty if they are unknown."""
    workloads: list[Workload] = []
    repository: str
    """The repository with the code of the first image, or else the one that declares, describes or deploys it. Empty if
    only a running cluster shows the image."""
    candidate: Candidate | None = None
    """Its name and folder in `repository`."""
    companions: dict[str, Candidate] = {}
    """Each of its other images, such as that of a sidecar or a Job -> its candidate."""
    is_proven: bool = True
    """Whether a workload or a deployment shows that it runs in production."""
    possible_workloads: list[Workload] = []
    """The workloads that may run it in production, but that no control has evaluated for it."""

    def list_candidates(self) -> list[Candidate]:
        """Return the candidates of all its images."""
        return [*filter(None, [self.candidate]), *self.companions.values()]


class Folders:
    """The candidates of all repositories. `built`: the images whose repository is known."""

    def __init__(self, inventory: Inventory, built: Container[str]) -> None:
        self._inventory, self._built = inventory, built
        candidates = [each for own in inventory.candidates.values() for each in own]
        self._by_image = {image: each for each in reversed(candidates) for image in each.images}
        self._by_name: dict[tuple[str, str], list[Candidate]] = defaultdict(list)
        self._everywhere: dict[str, set[Candidate]] = defaultdict(set)
        """The names that the image of a candidate can have in another repository."""
        for each in candidates:
            # The folder `orders/api` can have the image `orders-api`.
            nested = simplify_name("".join(each.folder.split("/")[-2:]), each.repository)
            for name in {simplify(each), nested} if "/" in each.folder else [simplify(each)]:
                self._by_name[each.repository, name].append(each)
                self._everywhere[name].add(each)
                self._everywhere[simplify_name(each.repository, "") + name].add(each)
        workloads = (*inventory.workloads, *inventory.possible_workloads)
        images = {(each.repository, image) for each in workloads for image in each.all_images}
        self._endings = Counter((repository, _find_ending(image)) for repository, image in images)
        self._joined: set[Candidate] = set()

    def complete(self, groups: list[ImageGroup]) -> list[ImageGroup]:
        """Return the groups with their candidates, and with a group for each other candidate and possible workload."""
        for candidate, same in group_by(groups, lambda each: self._find(each.images[0], each.repository)).items():
            if candidate is not None:
                self._join(candidate, same)
        groups = _unite_declared(groups)
        for group in groups:
            self._add_companions(group)
        described = group_by((each for each in groups if each.repository), lambda each: each.repository)
        shared = {it.repository for each in groups for it in each.workloads if it.repository != each.repository}
        added: list[ImageGroup] = []
        for name, repository in self._inventory.footprints.items():
            if len(own := described.get(name, [])) == 1 and name not in shared:
                self._join_only_folder(own[0], repository)
            added += self._list_remaining(repository, own)
        return self._add_possible_workloads([*groups, *added])

    def _find(self, image: str, repository: str) -> Candidate | None:
        """Return the candidate of an image. A name connects two repositories only if no other service has it."""
        if image in self._by_image or is_well_known(image):
            return self._by_image.get(image)
        found = self._by_name.get((repository, simplify_name(image, repository)), [])
        if not found and image not in self._built:
            found = self._find_by_ending(image, repository) or list(self._everywhere.get(simplify_name(image, ""), ()))
        # Only auditor.yaml can connect a name with an image that no file describes.
        return found[0] if len(found) == 1 and (repository or found[0].is_declared) else None

    def _find_by_ending(self, image: str, repository: str) -> list[Candidate]:
        """Return the folder `api` of a repository for its only image with a name such as `orders-api`."""
        key = repository, _find_ending(image)
        return [each for each in self._by_name.get(key, ()) if not each.images] if self._endings[key] == 1 else []

    def _join(self, candidate: Candidate, groups: list[ImageGroup]) -> None:
        """Give a candidate to the groups with one of its images, or else to the only one with its name."""
        self._joined.add(candidate)
        chosen = [each for each in groups if each.images[0] in candidate.images] or groups
        if len(chosen) > 1 and not candidate.images:  # such as `acme/shop/api` and `acme/billing/api`
            folder = f"/{candidate.repository.rpartition('/')[2].lower()}/"
            chosen = [each for each in chosen if folder in each.images[0]]
        if len(chosen) > 1 and chosen[0].images[0] not in candidate.images:
            chosen = []
        if not chosen and candidate.is_declared:
            self._joined.remove(candidate)
        for group in () if candidate.is_excluded else chosen:  # an entry cannot hide what production runs
            if candidate.repository == group.repository or group.images[0] not in self._built:
                group.repository, group.candidate = candidate.repository, candidate

    def _add_companions(self, group: ImageGroup) -> None:
        """Find the candidates of the other images of a service. They get no row, also if several services run them."""
        running = {image for workload in group.workloads for image in workload.images}
        for image in sorted(running.union(group.images) - {group.images[0]}):
            if (candidate := self._find(image, group.repository)) is not None:
                self._joined.add(candidate)
                if image in group.images and candidate is not group.candidate and not candidate.is_excluded:
                    group.companions[image] = candidate

    def _join_only_folder(self, group: ImageGroup, repository: Footprint) -> None:
        """Join the only service of a repository with its only code that no known image is built from."""
        candidates = self._inventory.candidates.get(repository.name, [])
        free = [
            each
            for each in candidates
            if each.is_likely and not (each in self._joined or each.images or each.is_excluded)
        ]
        if repository.migration_folders and not (candidates or repository.builders):
            free = [Candidate(repository=repository.name, name=repository.name.rpartition("/")[2], folder=".")]
        unnamed = [each for each in free if each.is_declared or not each.jobs]
        chosen = unnamed if len(unnamed) == 1 else [each for each in unnamed if each.folder == "."]
        if group.candidate is None and len(chosen) == 1 and group.images[0] not in self._built:
            (only,) = chosen
            # A repository of manifests can have a Dockerfile for a tool, which shows nothing about the image's code.
            is_code = only.is_declared or only.folder == "." or repository.builders or repository.migration_folders
            group.candidate = only if is_code else replace(only, has_code=False, folder="")
            self._joined.add(only)

    def _list_remaining(self, repository: Footprint, proven: list[ImageGroup]) -> Iterator[ImageGroup]:
        """Yield a group for each candidate of a repository that production is not known to run."""
        # A Dockerfile can be a second name for what is deployed, unless each service has a folder of its own.
        folders = {each.candidate.folder if each.candidate else "" for each in proven}
        trusts_folders = folders.isdisjoint({"", "."}) and not repository.deploys_only_files
        remaining = [
            each
            for each in self._inventory.candidates.get(repository.name, [])
            if each not in self._joined and self._gets_row(each, trusts_folders=trusts_folders)
        ]
        stands_alone = not proven and repository.is_own_service
        is_one_service = stands_alone and len(remaining) == 1
        deploying = {each.pipeline for each in repository.deployments if not each.effect.other_platforms}
        for each in remaining:
            if each.is_declared or not is_one_service:  # otherwise, the repository has its row
                is_proven = is_one_service or (stands_alone and not deploying.isdisjoint(each.jobs))
                yield ImageGroup(
                    images=list(each.images), repository=repository.name, candidate=each, is_proven=is_proven
                )

    def _gets_row(self, candidate: Candidate, *, trusts_folders: bool) -> bool:
        if candidate.is_declared:
            return not candidate.is_excluded
        is_pushed = bool(candidate.jobs or candidate.images)
        return candidate.is_likely and (is_pushed or trusts_folders) and not self._inventory.has_cluster

    def _add_possible_workloads(self, groups: list[ImageGroup]) -> list[ImageGroup]:
        """Give each workload whose stage or owner is unknown to its service, or to a new one."""
        of_candidate = {group.candidate: group for group in groups if group.candidate}
        of_image = {image: group for group in groups for each in group.workloads for image in each.images}
        of_image |= {image: group for group in groups for image in group.images}
        for workload in () if self._inventory.has_cluster else self._inventory.possible_workloads:
            for image in workload.all_images:
                candidate = self._find(image, workload.repository)
                group = of_image.get(image) or (of_candidate.get(candidate) if candidate else None)
                if group is None and candidate is None and self._is_new_service(image, workload):
                    group = of_image[image] = ImageGroup(
                        images=[image], repository=workload.repository, is_proven=False
                    )
                    groups.append(group)
                if group is not None:
                    group.possible_workloads.append(workload)
                elif candidate is not None and not candidate.is_excluded:  # its repository has the row
                    self._inventory.footprints[candidate.repository].possible_workloads.append(workload)
        return groups

    def _is_new_service(self, image: str, workload: Workload) -> bool:
        repository = self._inventory.footprints.get(workload.repository)
        if repository is None or image != workload.main_image or repository.has_no_images:
            return False
        return not (repository.is_own_service or is_auxiliary(image.rpartition("/")[2], repository.name))


def _unite_declared(groups: list[ImageGroup]) -> list[ImageGroup]:
    """Return one group for all images that an entry lists."""
    united = group_by(groups, lambda it: it.candidate if it.candidate and it.candidate.is_declared else it)
    for first, *others in united.values():
        first.images += [image for each in others for image in each.images]
        first.workloads += [workload for each in others for workload in each.workloads]
    return [first for first, *_ in united.values()]


def _find_ending(image: str) -> str:
    return simplify_name(image.rpartition("-")[2], "")
