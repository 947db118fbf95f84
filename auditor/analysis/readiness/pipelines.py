"""Record what the jobs of each repository build, deploy and migrate."""

from collections.abc import Iterator, Mapping

from msgspec import UNSET

from auditor.analysis.readiness.footprint import Deployment, Footprint, Target, name_image
from auditor.analysis.scope.declared import on_production
from auditor.evidence.compressed import candidates, with_entries
from auditor.model.evidence import Evidence
from auditor.model.facts.actions import HOSTS, KUBERNETES_TOOLS, LISTED_JOB, Touch
from auditor.model.facts.pipelines import Job
from auditor.model.ids import container_finder, resource_id
from auditor.model.record import ORGANIZATION, group_by


def record_jobs(evidence: Evidence, footprints: Mapping[str, Footprint]) -> list[tuple[str, str]]:
    """Add the effects of all jobs to the footprints of their repositories. Return the pairs of names of one image."""
    find_repository, aliases = container_finder(footprints), list[tuple[str, str]]()
    for identity, job in with_entries(evidence.job, "touches", "builds", "publishes"):
        footprint = footprints[find_repository(identity) or ORGANIZATION]
        pushed = [(build.image, "") for build in job.builds or () if build.pushes]
        running = {each.image: each.name for each in job.production_images or () if each.is_release}
        for image, origin in (*pushed, *((each.image, each.source.job) for each in job.publishes or ())):
            footprint.builders.setdefault(name_image(image) or running.get(image, ""), set()).update(
                (identity, job.pipeline, origin or identity)
            )
        aliases += _list_aliases(job)
        for touch in job.touches or ():
            if touch.verb == "observe" or not on_production(touch, evidence.scope):
                continue
            is_unknown = bool(touch.unread) or touch.tool == LISTED_JOB
            if is_unknown or (touch.verb == "change" and find_platform(touch) == "other"):
                is_terraform = touch.folder is not UNSET and not is_unknown
                footprint.has_unread_deployment = True
                footprint.applies_terraform |= is_terraform
                footprint.has_unknown_step |= not is_terraform
            if touch.verb == "migrate":
                footprint.migrating_jobs.append(identity)
            elif touch.verb == "deploy" and not touch.third_party:
                is_known = evidence.containers.get(touch.cluster) == "cluster"
                effect = Footprint(name=footprint.name, kind=footprint.kind)
                _record_deployment(effect, identity, job, touch, touch.cluster if is_known else "")
                footprint.add(effect)
                origins = frozenset(each.trace.job for each in touch.images) - {""}
                sources = frozenset(at.source for at in touch.manifests or ())
                footprint.deployments.append(Deployment(identity, job.pipeline, touch.at, effect, origins, sources))
    for identity, job in candidates(evidence.job, "touches", None):
        if job.touches is None:
            footprint = footprints[find_repository(identity) or ORGANIZATION]
            footprint.has_unread_deployment = footprint.has_unknown_step = True
    for identity, job in with_entries(evidence.job, single="possible_release"):
        footprint = footprints[find_repository(identity) or ORGANIZATION]
        footprint.may_push_unread = True
        footprint.passed_images.update(map(name_image, job.possible_images or ()))
    return aliases


def _list_aliases(job: Job) -> Iterator[tuple[str, str]]:
    """Yield two names of one image: those of one build in two registries, or the source and target of a promotion."""
    builds = group_by(job.builds or (), lambda each: (each.at, name_image(each.image).rpartition("/")[2]))
    pairs = [(same[0].image, each.image) for same in builds.values() for each in same[1:]]
    pairs += [(each.source.text, each.image) for each in job.publishes or () if "/" in each.source.text]
    named = ((name_image(first), name_image(second)) for first, second in pairs)
    yield from ((first, second) for first, second in named if first and second and first != second)


def _record_deployment(footprint: Footprint, identity: str, job: Job, touch: Touch, cluster: str) -> None:
    footprint.deploying_jobs.append(identity)
    references = (each.trace.text for each in touch.images if each.form == "reference" and "/" in each.trace.text)
    images = set(map(name_image, references)) - {""}
    footprint.images |= images
    footprint.sets_images |= bool(touch.images) and not images
    if touch.builds_image:
        footprint.builders.setdefault("", set()).update((identity, job.pipeline))
    platform = find_platform(touch)
    is_pod = platform == "task" and touch.tool in KUBERNETES_TOOLS  # a Job or a Pod passes admission control too
    if platform != "kubernetes" and not is_pod:
        runs_images = platform in ("containers", "task") or bool(touch.images)
        (footprint.image_platforms if runs_images else footprint.other_platforms).add(touch.program or touch.tool)
        return
    footprint.on_kubernetes = True
    if touch.images and not (touch.commits or touch.manifests or is_pod):
        footprint.command_namespaces.add(touch.namespace or "")
    destination = Target(cluster, touch.namespace or "", "")
    releases = [each for each in job.releases or () if each.at == touch.at]
    releases = [each for each in releases if each.name == touch.name] or releases  # those of its leg of a matrix
    charts = [resource_id(each.chart) for each in releases if each.chart]
    for chart in charts:
        footprint.charts.setdefault(chart, {}).setdefault(identity, set()).add(destination)
    for variant in (variant for each in releases for variant in each.rendered_as or ()):
        footprint.variants.setdefault(variant, set()).add(identity)
    if not charts and (touch.namespace or touch.images):
        footprint.targets.update(destination._replace(image=image) for image in images or [""])
    footprint.workload_names.update((destination.namespace, name) for name in touch.workloads or ())


def find_platform(touch: Touch) -> str:
    """Return `kubernetes` or a value of `Touch.platform`, like `of` in policies/lib/platforms.rego."""
    if touch.platform or touch.unread:
        return touch.platform or "other"
    if touch.tool in HOSTS:
        return "source"
    if touch.tool in KUBERNETES_TOOLS or touch.commits or touch.namespace:
        return "kubernetes"
    return "containers" if touch.tool in ("aws", "az", "gcloud") else "other"
