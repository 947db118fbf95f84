"""Give each service the findings about its own image, if a pipeline, a job or a chart has one result for several images.

The location of a finding shows its image: it is a step that builds, signs, attests or deploys, or an object in a chart.
A finding at any other location counts for all services of the result.
"""

from collections import defaultdict
from collections.abc import Callable, Container, Iterator
from functools import cached_property

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.readiness.attribution import Names, unite
from auditor.analysis.readiness.footprint import name_image
from auditor.analysis.readiness.services import Services
from auditor.analysis.readiness.shares import Share
from auditor.analysis.shown_names import show_name
from auditor.evidence.compressed import with_entries
from auditor.model.control import Key, is_built_in
from auditor.model.evidence import Evidence
from auditor.model.facts.actions import Touch
from auditor.model.place import At
from auditor.model.report import Finding, Reason, Report, Result
from auditor.words import list_cited


class SharedFindings:
    """The shares of failed results. `otherwise_passed`: the results that would pass without their findings."""

    def __init__(self, services: Services, evidence: Evidence, otherwise_passed: Container[Key]) -> None:
        self._services, self._evidence, self._otherwise_passed = services, evidence, otherwise_passed

    def divide(
        self, report: Report, find_owners: Callable[[Result], Names], divided: Container[int]
    ) -> Iterator[Share]:
        """Yield the shares of the results whose findings concern only some of their services. `divided`: the indexes of
        the results that have shares already."""
        for index, result in enumerate(report.results):
            # These controls report each image. Another one may stop at its first finding.
            reports_each_image = report.controls[result.control].essential and is_built_in(result.control)
            if result.findings and reports_each_image and index not in divided:
                yield from self._divide(index, result, find_owners(result))

    def _divide(self, index: int, result: Result, owners: Names) -> Iterator[Share]:
        if len(owners) < 2:
            return
        findings: dict[str, list[Finding]] = {name: [] for name in sorted(owners)}
        for finding in result.findings:
            keys = (item.split()[1] for item in finding.items or () if item.startswith(("digest: ", "tag: ")))
            names = self._of_setting.get((finding.at, next(keys, ""))) or self._services_at.get(finding.at, set())
            cited = self._find_cited(finding.message, result.container)
            if len(cited) == 1 and cited < names:  # the legs of a matrix have the same location
                names = cited
            for name in names & owners or owners:
                findings[name].append(finding)
        if all(own == result.findings for own in findings.values()):
            return
        for name, own in findings.items():
            yield Share(index, self._limit_to(result, own), {name}, owners)

    def _find_cited(self, message: str, repository: str) -> Names:
        """Return the services of the images that a message names."""
        cited = list_cited(message)
        written = [image for image in self._variable_images if show_name(image, repository) in cited]
        return unite(self._services.attribution.of_image, [*cited, *written])

    @cached_property
    def _variable_images(self) -> list[str]:
        return [image for image in self._services.attribution.of_image if "$" in image]

    def _limit_to(self, result: Result, findings: list[Finding]) -> Result:
        """Return a result with only these findings. A failure hides what is unknown about the other images, so the
        absence of a finding alone is no pass."""
        if findings == result.findings:
            return result
        is_certain = result.key in self._otherwise_passed
        if is_certain and findings:
            return replace(result, findings=findings)
        if is_certain:
            return replace(result, status="pass", findings=[], reasons=[], waiver=None)
        doubt = Reason(
            text=f"`{result.control}` fails for another image, and evidence for this image may be missing.",
            code="readiness.fails-for-other-image",
            hint=f"Fix that finding, and run the audit again. To see it, run `auditor explain {result.control}`.",
        )
        if not findings:
            return replace(result, status="unknown", findings=[], reasons=[doubt], doubt=UNSET, waiver=None)
        has_only_safeguards = all(finding.safeguard for finding in findings)
        return replace(result, findings=findings, doubt=doubt if has_only_safeguards else UNSET)

    @cached_property
    def _services_at(self) -> dict[At, Names]:
        """Return the services of each location, unless it also has an image or a deployment of an unknown service."""
        found: dict[At, Names] = defaultdict(set)
        unknown: set[At] = set()
        for at, names in (*self._list_images(), *self._list_deployments(), *self._list_chart_objects()):
            found[at] |= names
            if not names:
                unknown.add(at)
        return {at: names for at, names in found.items() if at not in unknown}

    @cached_property
    def _of_setting(self) -> dict[tuple[At, str], Names]:
        """Return the services of each key in a command that names a separate image for each service that it deploys."""
        found: dict[tuple[At, str], Names] = defaultdict(set)
        of_image = self._services.attribution.of_image
        for _, job in with_entries(self._evidence.job, "touches"):
            for touch in (each for each in job.touches or () if len(each.images or ()) > 1):
                named = [of_image.get(name_image(each.trace.text), set()) for each in touch.images]
                if all(named) and set[str]().union(*named) == self._services_at.get(touch.at):
                    for setting, names in zip(touch.images, named, strict=True):
                        found[setting.at, setting.key] |= names
        return found

    def _list_images(self) -> Iterator[tuple[At, Names]]:
        of_image = self._services.attribution.of_image
        for _, job in with_entries(self._evidence.job, "builds", "publishes", "signs", "attests"):
            for steps in (job.builds, job.publishes, job.signs, job.attests):
                for step in steps or ():
                    yield step.at, of_image.get(name_image(step.image), set())

    def _list_deployments(self) -> Iterator[tuple[At, Names]]:
        services = self._services
        of_step: dict[tuple[str, At], list[Names]] = defaultdict(list)
        for footprint in services.inventory.footprints.values():
            for deployment in footprint.deployments:
                of_step[deployment.job, deployment.at].append(services.attribution.find_for_deployment(deployment))
        for identity, job in with_entries(self._evidence.job, "touches"):
            for touch in (each for each in job.touches or () if each.verb == "deploy"):
                for deployed in of_step.get((identity, touch.at), [set()]):
                    names = self._with_changed_workloads(touch, deployed)
                    yield touch.at, names
                    yield from ((setting.at, names) for setting in touch.images)

    def _with_changed_workloads(self, touch: Touch, names: Names) -> Names:
        """Return the services of a deployment, with those whose workloads get its image from `set image`. They are
        unknown if the command names no workload, as with `--all` or a label selector."""
        sets_image = touch.command == "set image" or (touch.tool == "argo-rollouts" and bool(touch.images))
        if not (sets_image and names):
            return names
        if not (touch.workloads or touch.name):
            return set()
        return names | unite(self._services.attribution.of_name, touch.workloads or [touch.name])

    def _list_chart_objects(self) -> Iterator[tuple[At, Names]]:
        of_object: dict[tuple[str, str], Names] = defaultdict(set)
        for name, footprint in self._services.footprints.items():
            for workload in footprint.workloads:
                of_object[workload.variant, f"{workload.kind}/{workload.name}"].add(name)
        for variant, chart in self._evidence.chart.items():
            if chart.production is False:
                continue
            for each in chart.objects or ():
                yield each.at, of_object[variant, f"{each.kind}/{each.name}"]
            for container in chart.containers or ():
                yield container.at, of_object[variant, container.object]
