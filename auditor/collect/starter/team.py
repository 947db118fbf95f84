"""Find the images that a team releases, and the workloads that run them in production."""

import posixpath
from collections.abc import Callable, Iterator, Sequence
from functools import cached_property
from pathlib import Path

from msgspec import UNSET, Struct

from auditor.analysis.kubernetes.namespace_deployments import find_incomplete_charts
from auditor.analysis.scope.declared import matches_any, on_production
from auditor.analysis.vocabulary.controllers import ARGO_ROLLOUTS, FLAGGER
from auditor.collect.resolve.releases.running import normalize_name, select_possible
from auditor.collect.resolve.releases.tools import list_engines
from auditor.collect.starter.files import TextFile
from auditor.collect.starter.images import Image, list_pushes, mark_push, match_pushes, select_releases, shorten_names
from auditor.collect.starter.step import BUILD_JOB, IMAGE, Ask, Step, Unsupported
from auditor.errors import UsageError
from auditor.model.evidence import Evidence
from auditor.model.facts.actions import Touch
from auditor.model.facts.charts import Chart
from auditor.model.facts.deliveries import Delivery
from auditor.model.facts.kubernetes import PodSettings, Workload
from auditor.model.facts.pipelines import Job
from auditor.model.ids import local_name, remove_label, resource_id
from auditor.model.place import At
from auditor.model.report import Report
from auditor.readers.text.images import split
from auditor.words import join_quoted

GITHUB = "GitHub Actions"
SIGNING_ACTION = ".github/actions/sign-and-attest"
SIGNING_SCRIPT = "ci/sign-and-attest.sh"
_ALL_CLONES = "If the pipeline and the manifests are in two repositories, run the command in the folder that contains both clones."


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
    """The evidence about a team's files. `root`: the folder to which its paths are relative. `evaluate` returns its report."""

    def __init__(self, evidence: Evidence, root: Path, ask: Ask, evaluate: Callable[[], Report]) -> None:
        self.evidence, self.root, self.ask, self._evaluate = evidence, root.absolute(), ask, evaluate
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

    def list_service_images(self, *, assumed: bool) -> list[str]:
        """Return the images of the services that are assumed to run in production, or else those of the other services."""
        readiness = self._evaluate().readiness
        rows = (row for row in (readiness.services if readiness else ()) if bool(row.assumed) == assumed)
        return sorted({normalize_name(name) for row in rows for name in row.images or ()} - {""})

    @cached_property
    def written_tags(self) -> set[str]:
        """The images that manifests name by a tag, as `NAME:TAG`."""
        workloads = (each for each in self.evidence.workload.values() if each.origin == "file")
        parts = (split(container.image) for each in workloads for container in each.containers)
        return {f"{normalize_name(name)}:{tag or 'latest'}" for name, tag, digest in parts if not digest}

    @cached_property
    def images(self) -> list[Image]:
        """The images of the services that a job is known to push. Without any, all images that jobs build."""
        declared = set(map(normalize_name, self.evidence.scope.production.images)) - {""}
        built = sorted({each.name for each in list_pushes(self.evidence) if each.name and each.build.tags})
        known = (
            self.list_service_images(assumed=False),
            sorted(declared),
            self.list_service_images(assumed=True),
            built,
        )
        return next((found for names in known if (found := match_pushes(self.evidence, names))), [])

    def list_images_to_sign(self) -> list[Image]:
        """Return the images of step 1, or none if an option is missing. Raises UsageError."""
        names = sorted({each.name for each in self.images})
        suggested = names or self.list_service_images(assumed=False) or self.list_service_images(assumed=True)
        value = IMAGE._replace(default=",".join(suggested))
        if hidden := sorted({each.build.image for each in list_pushes(self.evidence) if not each.name}):
            # The rows can show only a placeholder for such a name.
            value = IMAGE._replace(default=",".join(names), description=f"the real names of {join_quoted(hidden)}")
        answer = self.ask(value)
        names = sorted({normalize_name(name) for name in answer.split(",") if name})
        if "" in names:
            raise UsageError("--image: this is no name of an image.", f"Enter a name such as `{IMAGE.example}`.")
        images = match_pushes(self.evidence, names)
        for name in sorted(set(names) - {each.name for each in images}):
            images += self._ask_for_job(name)
        unsigned = [each for each in images if self.has_starter(each) or not self.is_signed(each)]
        return shorten_names(unsigned or images)

    def _ask_for_job(self, name: str) -> list[Image]:
        """Return an image that no job is known to push, with the job from the option, or the only one that may push."""
        if not self.evidence.job:
            hint = f"{_ALL_CLONES} Then `auditor init --stdout` shows the pipelines that are read, under `sources`."
            raise Unsupported("No job of GitHub Actions or gocdnext was found.", hint)
        jobs = [Image(name, identity, job, mark_push(name, job)) for identity, job in self.evidence.job.items()]
        labels = {_label(each) for each in select_releases(self.evidence, [it for it in jobs if _may_push(it.job)])}
        value = BUILD_JOB._replace(example=min(labels, default=BUILD_JOB.example))
        answer = self.ask(value._replace(default=value.example) if len(labels) == 1 else value)
        chosen = select_releases(self.evidence, [each for each in jobs if _label(each) == answer])
        if answer and not chosen:
            raise UsageError(
                "--build-job: no such job.", f"The jobs are {join_quoted(sorted(set(map(_label, jobs))))}."
            )
        return chosen

    def is_signed(self, image: Image) -> bool:
        """Return whether the pipeline of an image signs it."""
        return any(True for _ in self._list_signatures(image))

    def has_starter(self, image: Image) -> bool:
        """Return whether the pipeline of an image already calls the starter's action or script."""
        callers = (self.read(job.at).text for job in self._list_signatures(image))
        return any(SIGNING_SCRIPT in text or SIGNING_ACTION in text for text in callers)

    def _list_signatures(self, image: Image) -> Iterator[Job]:
        for job in self.evidence.job.values():
            names = (each.image for each in job.signs or ()) if job.pipeline == image.job.pipeline else ()
            if any(normalize_name(name) == image.name or select_possible(name, [image.name]) for name in names):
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
        if not any(is_production and touch.images for _, _, touch, is_production in self.list_deploys()):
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
            images=frozenset(normalize_name(each.image) for each in workload.containers),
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
                images=frozenset(normalize_name(each.image) for each in containers),
                at=rendered.at if rendered else containers[0].at,
                is_deployment=bool(rendered and rendered.rolled_out),
                is_driven=bool(rendered and rendered.driven),
                pods=(rendered and rendered.pods) or PodSettings(),
                chart=identity,
                delivery=next(iter(deliveries), None),
            )


def _label(image: Image) -> str:
    """Return the name of an image's job as `WORKFLOW/JOB`."""
    return f"{remove_label(local_name(image.job.pipeline))}/{remove_label(image.job.name)}"


def _may_push(job: Job) -> bool:
    """Return whether a job builds or copies an image, or runs an unread command or workflow that can do so."""
    calls_unread = job.runner is UNSET and any(each.role == "workflow" for each in job.images)
    return bool(job.possible_release) or calls_unread or job.builds != [] or job.publishes != []
