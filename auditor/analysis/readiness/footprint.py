"""What a row of the table builds, deploys and runs in production."""

from collections.abc import Collection, Mapping
from typing import NamedTuple, cast

from msgspec import Struct

from auditor.analysis.kinds import JOBS
from auditor.model.place import At
from auditor.model.readiness import RowKind
from auditor.model.record import ORGANIZATION
from auditor.readers.text.images import NotAnImage, parse, split
from auditor.readers.text.text_cache import cache_by_text


class Target(NamedTuple):
    """An image in a namespace. A field is empty if it is unknown."""

    cluster: str
    namespace: str
    image: str


class Workload(Struct, kw_only=True):
    """A workload in a manifest, a chart or a running cluster."""

    id: str
    """ID of its results."""
    kind: str
    name: str
    namespace: str
    cluster: str = ""
    """Empty for a chart."""
    chart: str = ""
    variant: str = ""
    """ID of its chart with the values that render it."""
    repository: str = ""
    """Repository with its manifest or chart. Empty if there is none."""
    images: set[str] = set()
    """Names of its first-party images."""
    main_image: str = ""
    """The image of its first container that is first-party and no init container."""
    all_images: list[str] = []
    """Names of the images of all its containers, as they are written if they contain a variable."""
    has_tag: bool = False
    """Whether no container has a digest, or a variable that may contain one."""
    is_possible: bool = False
    """Whether it is unknown if it belongs to production."""
    is_synced: bool = False
    """Whether a delivery of Argo CD or Flux applies its manifest or chart."""
    is_running: bool = False
    """Whether a running cluster has it, or may have it in a list that could not be read."""
    source: str = ""
    """ID of its manifest. Empty for a chart."""
    targets: set[Target] = set()
    """Where it runs its first-party images."""
    injected_images: set[str] = set()
    """Images whose digest is a value that the deployment must pass to the chart."""
    missing_digest: str = ""
    """Chart value for the digest, if the values that were read leave it empty."""
    has_own_namespace: bool = False
    """Whether its template overrides the namespace of the release."""
    unsafe_migrations: set[str] = set()
    """Migration commands of its running containers that are not known to go forward."""
    migrates_for: set[str] | None = None
    """IDs of the other workloads whose database it migrates. None if its manifest or template has no migration."""
    is_stepwise: bool = False
    """Whether a Rollout or Canary controls it, also through another object."""
    rollouts: dict[str, list[str]] = {}
    """ID of each Rollout and Canary that names it -> IDs of the analyses."""


class Deployment(Struct, frozen=True, eq=False):
    """A step of a job that deploys to production."""

    job: str
    pipeline: str
    at: At
    effect: Footprint
    """A footprint with only this step."""
    origins: frozenset[str]
    """The jobs that provide its digests."""
    sources: frozenset[str]
    """IDs of the manifests that it applies."""

    def list_images(self, built_by: Mapping[str, Collection[str]]) -> set[str]:
        """Return the images that it names, or else those of the jobs with one image that provide its digests."""
        built = (built_by.get(job, ()) for job in self.origins if not self.effect.charts)
        return self.effect.images or {image for images in built if len(images) == 1 for image in images if image}


class Footprint(Struct, kw_only=True):
    """The resources of a repository, a cluster or a service."""

    name: str
    kind: RowKind
    is_listed: bool = False
    """Whether it has a row even if all its results pass."""
    builders: dict[str, set[str]] = {}
    """Each image that the repository pushes -> the jobs and pipelines that do so. The key is empty for unknown names."""
    nameless_builders: set[str] = set()
    """The jobs and pipelines that push an image of which not even the last part is known."""
    images: set[str] = set()
    """First-party images that it deploys or declares."""
    deployed_images: set[str] = set()
    """Images that its deploying jobs name."""
    claimed_images: set[str] = set()
    """Images that its builds with unknown names push, according to a declaration or to the deployed digest."""
    has_no_images: bool = False
    """Whether `auditor.yaml` states that it has no first-party images."""
    has_entry: bool = False
    """Whether `services` in `auditor.yaml` has an entry for it."""
    sets_images: bool = False
    """Whether a job passes the tag or digest of an image whose name it does not show."""
    command_namespaces: set[str] = set()
    """Namespaces in which its commands set an image directly. An unknown one is empty."""
    targets: set[Target] = set()
    clusters: set[str] = set()
    """Clusters in which it has a target or a manifest."""
    charts: dict[str, dict[str, set[Target]]] = {}
    """Each chart that its jobs install -> job -> destinations."""
    variants: dict[str, set[str]] = {}
    """ID of a chart with one set of values -> the jobs that pass these values."""
    workload_names: set[tuple[str, str]] = set()
    """Namespace and name of each workload that its jobs update."""
    workloads: list[Workload] = []
    """Its workloads with first-party images."""
    other_workloads: list[Workload] = []
    """Its workloads with only third-party images."""
    deploying_jobs: list[str] = []
    migrating_jobs: list[str] = []
    on_kubernetes: bool = False
    is_synced: bool = False
    """Whether Argo CD or Flux deploys the repository."""
    image_platforms: set[str] = set()
    """Tools that deploy its images outside of Kubernetes."""
    other_platforms: set[str] = set()
    """Tools that deploy its code or files."""
    has_unread_deployment: bool = False
    other_systems: list[str] = []
    """Systems that deploy it and that `auditor` does not read."""
    migration_folders: set[str] = set()
    deployments: list[Deployment] = []
    """The steps whose effects a repository has."""
    may_push_unread: bool = False
    """Whether one of its jobs calls an unread workflow that may push images."""
    passed_images: set[str] = set()
    """Images whose names its jobs pass to an unread workflow that may push them."""
    applies_terraform: bool = False
    has_unknown_step: bool = False
    """Whether a step other than Terraform changes production in an unknown way."""
    unread_source: str = ""
    """For a repository of manifests, an address from which it deploys, and that was not read."""
    repository: str = ""
    """For a service of images, the repository after which it is named, or "" if only a running cluster shows it. The
    following fields are empty for other rows."""
    own_images: list[str] = []
    """Its images without the sidecars that it shares with other services."""
    repositories: set[str] = set()
    """The repositories that build, describe or deploy it."""
    code: set[str] = set()
    """The repositories with the code of its images."""
    unread_images: list[str] = []
    """Its own images whose code is in no audited repository."""
    entry: str = ""
    """The key that declares it in `services`, such as `my-org/shop:api`."""
    folder: str = ""
    """Its folder in `repository`: `.` for the root, "" if it is unknown."""
    is_proven: bool = True
    """Whether a workload or a deployment shows that it runs in production."""
    is_assumed: bool = False
    """Whether it is neither proven nor declared."""
    possible_workloads: list[Workload] = []
    """The workloads that may run it in production, but that no control has evaluated for it."""
    shares_migrations: bool = False
    """Whether one of its migration folders also counts for another service."""
    assumed_owner: str = ""
    """The entry of an assumed row with a migration folder that would otherwise belong to this service."""
    shared_migrations: list[Workload] = []
    """The workloads of other services that run these migrations with a command that is not known to be safe."""

    @property
    def home(self) -> str:
        """Return the repository or cluster that stands for it in `auditor.yaml` and in custom controls."""
        return self.repository or self.name

    @property
    def is_repository(self) -> bool:
        return self.kind in ("service", "repository")

    @property
    def is_only_running(self) -> bool:
        """Return whether it is a service that only a running cluster shows."""
        return bool(self.own_images) and not self.repository

    @property
    def is_only_synced(self) -> bool:
        """Return whether Argo CD or Flux applies all of its workloads."""
        return bool(self.workloads) and all(each.is_synced for each in self.workloads)

    @property
    def runs_only_jobs(self) -> bool:
        return bool(self.workloads) and all(each.kind in JOBS for each in self.workloads)

    @property
    def deploys_code(self) -> bool:
        """Return whether it deploys something other than manifests, also without showing the name of an image."""
        deploys_build = bool(self.builders and self.deploying_jobs) and (self.sets_images or not self.on_kubernetes)
        return deploys_build or bool(self.image_platforms or self.other_platforms or self.other_systems)

    @property
    def is_infrastructure(self) -> bool:
        """Return whether it changes production only with Terraform, or with manifests without a first-party image."""
        has_code = self.deploys_code or self.builders or self.images or self.sets_images or self.migration_folders
        is_unread = self.has_unknown_step or self.migrating_jobs or (self.on_kubernetes and not self.other_workloads)
        has_manifests = self.is_synced or self.on_kubernetes
        return not (has_code or is_unread) and (self.applies_terraform or has_manifests)

    @property
    def deploys_only_files(self) -> bool:
        """Return whether all its deployments are known to run no image, such as those of functions or a site."""
        may_run_images = self.on_kubernetes or self.image_platforms or self.has_unread_deployment
        return bool(self.other_platforms or self.other_systems) and not may_run_images

    @property
    def is_own_service(self) -> bool:
        """Return whether a repository deploys something whose image is unknown, and therefore stands for a service."""
        return self.kind == "service" and not self.is_infrastructure and (self.deploys_code or not self.images)

    def add(self, effect: Footprint) -> None:
        """Add the effect of a deployment."""
        self.deploying_jobs += effect.deploying_jobs
        self.images |= effect.images
        self.deployed_images |= effect.images
        self.sets_images |= effect.sets_images
        self.on_kubernetes |= effect.on_kubernetes
        self.image_platforms |= effect.image_platforms
        self.other_platforms |= effect.other_platforms
        self.command_namespaces |= effect.command_namespaces
        self.targets |= effect.targets
        self.workload_names |= effect.workload_names
        for image, jobs in effect.builders.items():
            self.builders.setdefault(image, set()).update(jobs)
        for variant, jobs in effect.variants.items():
            self.variants.setdefault(variant, set()).update(jobs)
        for chart, by_job in effect.charts.items():
            for job, destinations in by_job.items():
                self.charts.setdefault(chart, {}).setdefault(job, set()).update(destinations)

    def list_builders(self, image: str) -> set[str]:
        """Return its jobs and pipelines that push an image."""
        return self.builders.get(image) or (self.builders.get("", set()) if image in self.claimed_images else set())

    @classmethod
    def for_containers(cls, containers: Mapping[str, str], services: Collection[str]) -> dict[str, Footprint]:
        """Return an empty footprint for each service, repository and cluster, and for the organization."""
        kinds = {**containers, ORGANIZATION: ORGANIZATION, **dict.fromkeys(services, "service")}
        return {
            name: cls(name=name, kind=cast("RowKind", kind), is_listed=kind == "service")
            for name, kind in sorted(kinds.items())
        }


@cache_by_text
def name_image(reference: str) -> str:
    """Return the registry and repository of an image, "" if they contain a variable."""
    try:
        return parse(split(reference)[0]).name
    except NotAnImage:
        return ""
