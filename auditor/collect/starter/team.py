"""Find the images that a team releases, and the workloads that run them in production."""

import posixpath
from collections.abc import Iterator, Sequence
from functools import cached_property
from pathlib import Path

from msgspec import Struct

from auditor.analysis.kubernetes.namespace_deployments import find_incomplete_charts
from auditor.analysis.scope.declared import matches_any, on_production
from auditor.analysis.vocabulary.controllers import ARGO_ROLLOUTS, FLAGGER
from auditor.collect.resolve.releases.tools import list_engines
from auditor.collect.starter.files import TextFile
from auditor.collect.starter.step import Ask, Step, Unsupported, check_name
from auditor.model.evidence import Evidence
from auditor.model.facts.actions import Build, ProductionImage, Touch
from auditor.model.facts.charts import Chart
from auditor.model.facts.deliveries import Delivery
from auditor.model.facts.kubernetes import PodSettings, Workload
from auditor.model.facts.pipelines import Job
from auditor.model.ids import repository_of, resource_id
from auditor.model.place import At
from auditor.readers.text.images import split
from auditor.words import join_quoted

GITHUB = "GitHub Actions"
SIGNING_ACTION = ".github/actions/sign-and-attest/action.yml"
SIGNING_SCRIPT = "ci/sign-and-attest.sh"
_ALL_CLONES = "If the pipeline and the manifests are in two repositories, run the command in the folder that contains both clones."


class Image(Struct, frozen=True):
    """An image that production runs, and a job that pushes it."""

    name: str
    job_id: str
    job: Job
    build: Build

    @property
    def short_name(self) -> str:
        """The last part of the name, such as `shop-api`."""
        return self.name.rpartition("/")[2]

    @property
    def repository(self) -> str:
        """The ID of the job's repository."""
        return repository_of(self.job_id)


class Runner(Struct, frozen=True, kw_only=True):
    """A production workload in a manifest or chart."""

    name: str
    namespace: str
    images: frozenset[str]
    at: At
    places: tuple[At, ...] = ()
    """Where its images are set."""
    is_deployment: bool
    """Whether it is a Deployment of a first-party image."""
    is_driven: bool
    """Whether a Rollout or Canary manages it."""
    pods: PodSettings
    chart: str = ""
    """ID of the chart that renders it."""
    delivery: Delivery | None = None


class Team:
    """The evidence about a team's files. `root`: the folder to which its paths are relative."""

    def __init__(self, evidence: Evidence, root: Path, ask: Ask) -> None:
        self.evidence, self.root, self.ask = evidence, root.absolute(), ask
        self._files: dict[Path, TextFile] = {}

    def read(self, place: At | Path) -> TextFile:
        """Return the file at a location or path. Raises UsageError."""
        path = place if isinstance(place, Path) else self.locate(place)
        if path not in self._files:
            self._files[path] = TextFile(path)
        return self._files[path]

    def locate(self, at: At) -> Path:
        """Return the path of a location."""
        return self.root / self.evidence.sources[at.source].uri

    def find_folder(self, repository: str) -> Path:
        """Return the folder of a repository."""
        fact = self.evidence.repository.get(repository)
        return self.root / fact.path if fact else self.root

    def find_clone(self, path: Path) -> Path:
        """Return the folder of the repository that contains a path."""
        folders = (self.find_folder(name) for name in self.evidence.repository)
        return max((each for each in folders if path.is_relative_to(each)), default=self.root)

    def find_source(self, delivery: Delivery) -> Path:
        """Return the folder of the repository that a delivery applies."""
        names = (name for name, each in self.evidence.repository.items() if each.remote == delivery.source)
        return next(map(self.find_folder, names), None) or self.find_clone(self.locate(delivery.at))

    def find_applied(self, delivery: Delivery) -> Path:
        """Return the folder that a delivery applies."""
        return self.find_source(delivery) / posixpath.normpath(delivery.path.lstrip("/") or ".")

    def list_deploys(self) -> Iterator[tuple[str, Job, Touch, bool]]:
        """Yield each deployment by a job, with the job's ID, the job, and whether it deploys production."""
        for identity, job in self.evidence.job.items():
            for touch in job.touches or ():
                if touch.verb == "deploy":
                    yield identity, job, touch, bool(on_production(touch, self.evidence.scope))

    @cached_property
    def images(self) -> list[Image]:
        """The images that production runs, once for each job that releases them."""
        return [
            Image(check_name(running.name, "image"), identity, job, build)
            for identity, job in self.evidence.job.items()
            for running in {each.name: each for each in self._list_released(identity, job)}.values()
            for build in [each for each in job.builds or () if each.pushes and each.image == running.image][:1]
        ]

    def _list_released(self, identity: str, job: Job) -> list[ProductionImage]:
        """Return the images of a job that it releases, or to which a later job that signs adds the release tag."""
        signing = (each for each in self.evidence.job.values() if each.signs and identity in (each.after or ()))
        released = {it.name for each in signing for it in each.production_images or () if it.is_release}
        return [each for each in job.production_images or () if each.is_release or each.name in released]

    def list_images_to_sign(self) -> list[Image]:
        """Return the images, except for those that the team signs in its own way. Raises Unsupported if none is left."""
        if not self.images:
            reason = "No job of GitHub Actions or gocdnext was found that pushes an image which your manifests or charts run in production."
            raise Unsupported(reason, _ALL_CLONES)
        images = [each for each in self.images if self.has_starter(each) or not self.is_signed(each)]
        if not images:
            hint = "`auditor explain signatures --edits` prints what is missing. Then run `auditor init --starter 2`."
            raise Unsupported("Your pipeline already signs its images, so step 1 would add a second signature.", hint)
        return images

    def is_signed(self, image: Image) -> bool:
        """Return whether the pipeline of an image signs it."""
        return any(True for _ in self._list_signatures(image))

    def has_starter(self, image: Image) -> bool:
        """Return whether the pipeline of an image already calls the starter's action or script."""
        callers = (self.read(job.at).text for job in self._list_signatures(image))
        return any(SIGNING_SCRIPT in text or posixpath.dirname(SIGNING_ACTION) in text for text in callers)

    def _list_signatures(self, image: Image) -> Iterator[Job]:
        for job in self.evidence.job.values():
            names = (each.image for each in job.signs or ()) if job.pipeline == image.job.pipeline else ()
            if any(name == image.build.image or "$" in name for name in names):
                yield job

    @cached_property
    def runners(self) -> list[Runner]:
        """The production workloads."""
        evidence = self.evidence
        written = (each for each in evidence.workload.values() if each.origin == "file")
        namespaces = evidence.scope.production.namespaces
        found = [self._describe_manifest(each) for each in written if matches_any(namespaces, each.namespace)]
        for identity, chart in evidence.chart.items():
            found += self._describe_chart(identity, chart) if chart.production else ()
        return found

    def list_deployments(self) -> list[Runner]:
        """Return the first-party Deployments. Raises Unsupported if they are unknown."""
        incomplete = find_incomplete_charts(self.evidence.gaps)
        for identity, chart in self.evidence.chart.items():
            if chart.production and (chart.objects is None or identity in incomplete):
                hint = "Run `auditor explain rollouts` to see what is missing."
                raise Unsupported(f"Chart `{chart.name}` could not be rendered, so its Deployments are unknown.", hint)
        if not self.runners:
            raise Unsupported("No manifest or chart was found that runs a workload in production.", _ALL_CLONES)
        return [each for each in self.runners if each.is_deployment]

    def list_runners(self, images: Sequence[str]) -> list[Runner]:
        """Return the workloads that run one of the images."""
        return [each for each in self.runners if not each.images.isdisjoint(images)]

    @cached_property
    def uses_flagger(self) -> bool:
        """Whether the cluster has Flagger instead of Argo Rollouts."""
        engines = list_engines({"cluster": self.evidence.cluster, "rollout": self.evidence.rollout})
        return FLAGGER in engines and ARGO_ROLLOUTS not in engines

    def note_other_deployers(self, step: Step, images: Sequence[Image]) -> None:
        """Add what to do for the images whose version no job sets."""
        names = {image.name for image in images}
        for update in self.evidence.image_update.values():
            if update.image in names and update.sets == "tag":
                step.edit(self.read(update.at).describe(update.at.line, update.fix))
        has_job = any(is_production and touch.images for _, _, touch, is_production in self.list_deploys())
        if not has_job:
            step.note(
                f"After the first signed release, set the digest of {join_quoted(sorted(names))} in production: as "
                "`digest` under `images` in a kustomization, in `image` of a manifest, or as `image.digest` of a chart."
            )

    @cached_property
    def _deliveries(self) -> list[Delivery]:
        return [each for each in self.evidence.delivery.values() if each.result == "production"]

    def _describe_manifest(self, workload: Workload) -> Runner:
        pods = workload.pods or PodSettings()
        folders = {self.root / each for each in pods.applied_folders}
        deliveries = [each for each in self._deliveries if workload.synced and not each.has_chart]
        deliveries.sort(key=lambda each: (self.find_applied(each) not in folders, each.namespace != workload.namespace))
        return Runner(
            name=workload.name,
            namespace=workload.namespace,
            images=frozenset(split(each.image)[0] for each in workload.containers),
            at=workload.at,
            places=tuple(each.at for each in workload.containers),
            is_deployment=bool(workload.rolled_out),
            is_driven=workload.rolled_out == "stepwise",
            pods=pods,
            delivery=next(iter(deliveries), None),
        )

    def _describe_chart(self, identity: str, chart: Chart) -> Iterator[Runner]:
        deliveries = [each for each in self._deliveries if resource_id(each.chart) == resource_id(identity)]
        deliveries.sort(key=lambda each: each.namespace != chart.namespace)
        objects = {f"{each.kind}/{each.name}": each for each in chart.objects or ()}
        for name in dict.fromkeys(each.object for each in chart.containers or ()):
            containers, rendered = [each for each in chart.containers or () if each.object == name], objects.get(name)
            yield Runner(
                name=name.partition("/")[2],
                namespace=containers[0].namespace or chart.namespace or "default",
                images=frozenset(split(each.image)[0] for each in containers),
                at=rendered.at if rendered else containers[0].at,
                is_deployment=bool(rendered and rendered.rolled_out),
                is_driven=bool(rendered and rendered.driven),
                pods=(rendered and rendered.pods) or PodSettings(),
                chart=identity,
                delivery=next(iter(deliveries), None),
            )
