"""Create the trace of a workload: how it is updated, what its containers run in the cluster and in manifests, and the
traces of its first-party images."""

from collections.abc import Iterator
from typing import Literal

from msgspec import Struct

from auditor.analysis.scope.declared import matches_any
from auditor.evidence.views import evidence_for_origin
from auditor.model.evidence import Evidence
from auditor.model.facts.images import Image
from auditor.model.facts.kubernetes import Workload, WorkloadContainer
from auditor.model.facts.rollouts import Rollout
from auditor.model.gap import Gap
from auditor.model.ids import is_within
from auditor.model.place import At
from auditor.model.record import ORGANIZATION
from auditor.readers.text.images import NotAnImage, parse
from auditor.runs.trace.image_page import CLUSTER_HINT, format_location, trace_image
from auditor.runs.trace.page import Page, Section, Statement, unknown
from auditor.runs.trace.workloads import find_cluster

_ROLES = {"container": "", "init": " (init container)", "ephemeral": " (ephemeral container)", "volume": ""}
_STRATEGIES = {
    "canary": "in steps (canary)",
    "blue-green": "all at once, after a test of the new Pods (blue-green)",
    "a/b": "for some users first (A/B test)",
    "none": "all at once",
}


def trace_workload(evidence: Evidence, identity: str) -> Page:
    """Return the trace of a workload."""
    trace = _WorkloadTrace(evidence, evidence_for_origin(evidence, ""), identity)
    first_party = [container for container in trace.workload.containers if container.own]
    images = {name: image for container in first_party for name, image in trace.images(container)}
    pages = [trace_image(trace.view, name, image) for name, image in images.items()]
    sections = [Section("Workload", list(trace.workload_details())), Section("Containers", list(trace.containers()))]
    for page in pages:
        first, *rest = page.sections
        sections += [Section(first.title, [Statement(text=page.name), *first.statements]), *rest]
    if not first_party:
        sections.append(Section("Images", [Statement(text="It has no first-party images")]))
    return Page(name=identity, as_of=evidence.as_of, sections=sections)


class _WorkloadTrace(Struct, frozen=True):
    """A workload in the evidence."""

    evidence: Evidence
    view: Evidence
    """Evidence in which the data of running clusters replaces that of files."""
    identity: str

    @property
    def live(self) -> Workload | None:
        """Return the workload in the running cluster."""
        return self.evidence.live.workload.get(self.identity)

    @property
    def manifest(self) -> Workload | None:
        """Return the workload in manifests."""
        return self.evidence.workload.get(self.identity)

    @property
    def workload(self) -> Workload:
        return self.live or self.evidence.workload[self.identity]

    @property
    def cluster(self) -> str:
        return find_cluster(self.identity, self.workload)

    def _at(self, at: At, text: str, state: Literal["", "pass"] = "") -> Statement:
        """Return a statement with its location."""
        return Statement(text=text, state=state, place=format_location(self.evidence, at))

    def workload_details(self) -> Iterator[Statement]:
        workload = self.workload
        yield self._at(
            workload.at, f"{workload.kind} {workload.name} in namespace {workload.namespace} of cluster {self.cluster}"
        )
        if self.live is None and self._was_read and not self._find_gap("workload"):
            yield Statement(text="It exists in manifests, but not in the cluster")
        if self.manifest is None:
            yield from self._describe_charts()
        if workload.ended:
            yield Statement(text="It is completed, and no Pod runs")
        else:
            yield self._describe_updates()

    def _describe_charts(self) -> Iterator[Statement]:
        """Yield the charts that contain the workload, if no manifest does."""
        charts = [
            (identity, chart)
            for identity, chart in self.evidence.chart.items()
            if any((obj.kind, obj.name) == (self.workload.kind, self.workload.name) for obj in chart.objects or ())
        ]
        for identity, chart in charts:
            yield self._at(chart.at, f"The chart {identity} contains this {self.workload.kind}")
        if not charts and "kubernetes" in self.evidence.assessable["design"]:
            yield Statement(text="No available manifest contains it")

    def _describe_updates(self) -> Statement:
        """Return how changes reach the Pods."""
        workload = self.workload
        for identity, rollout in self.view.rollout.items():
            if (
                is_within(identity, self.cluster)
                and rollout.namespace == workload.namespace
                and self._is_target(identity, rollout)
            ):
                kind = "Canary" if rollout.engine == "flagger" else "Rollout"
                text = f"The {kind} {rollout.name} updates it {_STRATEGIES[rollout.strategy]}"
                return self._at(rollout.at, text)
        if workload.rolled_out == "stepwise":
            return Statement(text="A Rollout or a Canary updates it")
        if gap := self._find_gap("rollout"):
            return unknown(f"It is unknown how it is updated: {gap.reason}", gap.hint)
        text = "No Rollout or Canary updates it"
        if workload.rolled_out != "at_once":
            return Statement(text=text)
        production = matches_any(self.evidence.scope.production.namespaces, workload.namespace)
        return Statement(text=f"{text}, so that a change affects all users at once", state="fail" if production else "")

    def _is_target(self, identity: str, rollout: Rollout) -> bool:
        original_name = (
            self.workload.name.removesuffix("-primary") if rollout.engine == "flagger" else self.workload.name
        )
        return identity == self.identity or rollout.target in {
            f"{self.workload.kind}/{name}" for name in (self.workload.name, original_name)
        }

    def containers(self) -> Iterator[Statement]:
        """Yield the containers. For third-party images, only the name is included."""
        for container in self.workload.containers:
            yield self._at(container.at, f"{container.name}{_ROLES[container.role]}: {container.image}")
            if container.own:
                yield from self._running_images(container)
                yield from self._compare_manifest(container)

    def _running_images(self, container: WorkloadContainer) -> Iterator[Statement]:
        """Yield the digests that Pods run."""
        for digest in container.running:
            yield Statement(
                text=f"{container.name} {'ran' if container.role == 'init' else 'runs'} {digest}",
                state="pass" if digest == container.digest and not container.only_in_pods else "",
            )
        if len(container.by_tag) > 1:
            yield Statement(
                text=f"{container.tag or container.image} refers to {len(container.by_tag)} different running images",
                state="fail",
            )
        if self.live is None:
            gap = self._find_gap("workload")
            reason = f": {gap.reason}" if gap is not None else ""
            if gap is not None or not self._was_read:
                text = f"The digest that {container.name} runs is unknown{reason}"
                yield unknown(text, CLUSTER_HINT if gap is None else gap.hint)
        elif not container.running:
            yield Statement(text=f"No Pod runs {container.name}")

    def _compare_manifest(self, container: WorkloadContainer) -> Iterator[Statement]:
        """Yield how the container differs from its manifest."""
        if self.live is None or self.manifest is None or container.role in {"ephemeral", "volume"}:
            return
        declared = next((candidate for candidate in self.manifest.containers if candidate.name == container.name), None)
        if declared is None:
            yield self._at(self.manifest.at, f"Its manifest has no container {container.name}")
        elif declared.image == container.image:
            yield self._at(declared.at, "Its manifest specifies the same image", "pass")
        else:
            yield self._at(declared.at, f"Its manifest specifies another image: {declared.image}")

    def images(self, container: WorkloadContainer) -> Iterator[tuple[str, Image]]:
        """Yield the ID and image of each running or declared image of a container. Images that were not read from a
        registry contain only what the cluster or the manifest shows."""
        try:
            reference = parse(container.image)
        except NotAnImage:
            return
        for digest in container.running or [container.digest or ""]:
            tag = reference.tag if digest in container.by_tag or not container.running else ""
            from_registry = next(
                (
                    (identity, image)
                    for identity, image in self.evidence.image.items()
                    if image.repository == reference.name
                    and (image.digest == digest if digest else image.tag == (tag or "latest"))
                ),
                None,
            )
            yield from_registry or (
                f"{ORGANIZATION}/image/{reference.name}{f'@{digest}' if digest else f':{tag}'}",
                Image(
                    at=container.at,
                    repository=reference.name,
                    digest=digest or None,
                    tag=tag,
                    tagged=None,
                    observed=bool(container.running),
                    own=True,
                    used_by=[self.identity],
                    platforms=[],
                ),
            )

    @property
    def _was_read(self) -> bool:
        """Return whether the workloads of the cluster were read."""
        return "workload" in self.evidence.observed.get(self.cluster, ())

    def _find_gap(self, kind: str) -> Gap | None:
        """Return why facts of this type may be missing in the cluster."""
        return next(
            (
                gap
                for gap in self.evidence.gaps
                if gap.kind == kind
                and is_within(self.identity, gap.path)
                and (gap.origin != "file" or not self._was_read)
            ),
            None,
        )
