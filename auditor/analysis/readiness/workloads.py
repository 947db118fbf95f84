"""List the workloads that may be production, from manifests, charts and running clusters in one form."""

from collections import defaultdict
from collections.abc import Callable, Iterator

from auditor.analysis.readiness.candidates import is_auxiliary_folder
from auditor.analysis.readiness.footprint import Workload, name_image
from auditor.analysis.scope.declared import matches_any
from auditor.analysis.scope.unlisted_namespaces import is_other_stage
from auditor.model.evidence import Evidence
from auditor.model.ids import container_of, join_id, resource_id
from auditor.model.place import At
from auditor.model.record import group_by
from auditor.readers.text.images import split

type IsOwn = Callable[[str, str], bool]
"""Returns whether an image is first-party for a repository."""


def list_workloads(evidence: Evidence, locate: Callable[[At], str], is_own: IsOwn) -> list[Workload]:
    """Return the workloads with their rollouts. `locate` returns the repository of a file."""
    workloads = [*_list_in_clusters(evidence, locate, is_own), *_list_in_charts(evidence, is_own)]
    rollouts: dict[tuple[str, str], list[tuple[str, str, str, list[str]]]] = defaultdict(list)
    for facts in (evidence, evidence.live):
        for identity, rollout in facts.rollout.items():
            chart, target = rollout.chart, rollout.target or f"Rollout/{rollout.name}"
            cluster = "" if chart else container_of(identity, evidence.containers)
            for place in {chart, rollout.namespace} - {""}:
                analyses = [*map(resource_id, rollout.analyses)]
                rollouts[place, target].append((cluster, chart, resource_id(identity), analyses))
    migrations = {resource_id(identity): fact for identity, fact in evidence.workload_migration.items()}
    for workload in workloads:
        name = f"{workload.kind}/{workload.name}"
        own = evidence.workload_migration.get(join_id(workload.variant, name))
        if migration := own if workload.chart else migrations.get(workload.id):
            workload.migrates_for = set(map(resource_id, migration.workloads))
        found = rollouts.get((workload.variant, name)) or rollouts.get((workload.namespace, name), [])
        for cluster, variant, identity, analyses in found:
            if variant != workload.variant and resource_id(variant) == workload.chart:
                continue  # other values of its chart render this rollout
            if not (cluster and workload.cluster) or cluster == workload.cluster:
                workload.rollouts.setdefault(identity, []).extend(analyses)
    return workloads


def _list_in_clusters(evidence: Evidence, locate: Callable[[At], str], is_own: IsOwn) -> list[Workload]:
    """Return one workload for a manifest and its running object."""
    found: dict[str, Workload] = {}
    hiding = {gap.path for gap in evidence.gaps if gap.kind == "workload" and gap.origin == "live"}
    partly_read = hiding.intersection(evidence.live.cluster)
    for facts in (evidence, evidence.live):
        for variant, fact in facts.workload.items():
            is_possible = not matches_any(evidence.scope.production.namespaces, fact.namespace)
            if fact.ended or (is_possible and _is_elsewhere(fact.namespace, fact.at, evidence)):
                continue
            identity, cluster = resource_id(variant), container_of(variant, evidence.containers)
            new = Workload(
                id=identity, kind=fact.kind, name=fact.name, namespace=fact.namespace, cluster=cluster, has_tag=True
            )
            workload = found.setdefault(identity, new)
            workload.repository = workload.repository or locate(fact.at)
            workload.is_possible = is_possible
            workload.all_images = [_name(each.image) for each in fact.containers or ()]
            workload.has_tag &= bool(fact.containers) and all(each.digest == "" for each in fact.containers or ())
            workload.is_stepwise |= fact.rolled_out == "stepwise"
            workload.unsafe_migrations.update(
                each.unsafe_migration for each in fact.containers or () if each.unsafe_migration
            )
            own = [
                _name(each.image)
                for each in sorted(fact.containers or (), key=lambda each: each.role != "container")
                if each.own or is_own(name_image(each.image), "")
            ]
            if running := facts.running_containers.get(identity):  # a service stays one if its image is replaced
                own += (
                    name_image(each.replaces)
                    for each in running.containers
                    if each.replaces and each.state == "unexplained"
                )
            workload.images.update(own)
            workload.main_image = workload.main_image or next(iter(own), "")
            workload.is_synced |= bool(fact.synced)
            workload.is_running |= fact.origin == "live" or cluster in partly_read
            workload.source = workload.source or fact.at.source
    return list(found.values())


def _list_in_charts(evidence: Evidence, is_own: IsOwn) -> Iterator[Workload]:
    for variant, chart in evidence.chart.items():
        if chart.production is False:
            continue
        identity, repository = resource_id(variant), container_of(variant, evidence.containers)
        if image := name_image(chart.default_image or ""):  # its containers are unknown
            yield Workload(
                id=identity,
                kind="Deployment" if _has_deployment(identity, evidence) else "",
                name=chart.name,
                namespace=chart.namespace,
                repository=repository,
                main_image=image if is_own(image, repository) else "",
                all_images=[image],
                is_possible=True,
            )
        stepwise = {(each.kind, each.name) for each in chart.objects or () if each.rolled_out == "stepwise"}
        for target, containers in group_by(chart.containers or (), lambda each: each.object).items():
            kind, _, name = target.partition("/")
            ordered = sorted(containers, key=lambda each: each.role != "container")
            images = [(name_image(each.image), each.digest) for each in ordered]
            own = [image for image, _ in images if is_own(image, repository)]
            yield Workload(
                id=join_id(identity, target),
                kind=kind,
                name=name,
                namespace=containers[0].namespace or chart.namespace,
                has_own_namespace=bool(containers[0].namespace),
                chart=identity,
                variant=variant,
                repository=repository,
                images=set(own),
                main_image=next(iter(own), ""),
                injected_images={image for image, digest in images if image and digest == chart.given_digest != ""},
                missing_digest="" if chart.digest_in_values else chart.digest_value,
                is_stepwise=(kind, name) in stepwise,
                is_possible=chart.production is None,
                all_images=[_name(each.image) for each in ordered],
                has_tag=not any(digest for _, digest in images),
            )


def _has_deployment(chart: str, evidence: Evidence) -> bool:
    """Return whether a template of a chart has a Deployment."""
    name = container_of(chart, evidence.containers)
    paths = evidence.repository[name].deployment_files if name in evidence.repository else ()
    return any(f"{name}/{path}".startswith(f"{chart}/") for path in paths or ())


def _name(reference: str) -> str:
    return name_image(reference) or split(reference)[0]


def _is_elsewhere(namespace: str, at: At, evidence: Evidence) -> bool:
    """Return whether a workload outside of the production namespaces is clearly no part of production."""
    source = evidence.sources.get(at.source)
    if source is None or source.kind == "live" or is_other_stage(namespace, evidence.scope):
        return True
    folder = source.uri.rpartition("/")[0].replace("/base", "")  # a base of Kustomize is no base image
    return is_auxiliary_folder(folder, "")
