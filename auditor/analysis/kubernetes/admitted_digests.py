"""Decide whether files show how a running workload names its image, if admission may have added the digest."""

from collections.abc import Iterator, Mapping
from fnmatch import fnmatchcase
from typing import Any

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.questions.identities import build_id
from auditor.analysis.scope.declared import matches_any, on_production
from auditor.model.configuration import Scope
from auditor.model.facts.kubernetes import Workload, WorkloadContainer
from auditor.model.gap import Gap, gap_at
from auditor.model.ids import resource_id
from auditor.model.question import Topic
from auditor.model.record import group_by
from auditor.readers.text.images import split

Facts = Mapping[str, Mapping[str, Any]]
_HINT = "Add the repository that deploys the workload: run `auditor` in its checkout, or add it to `sources`."


def resolve_admitted_digests(facts: Facts, live: Facts, scope: Scope) -> Iterator[tuple[str, Workload] | Gap]:
    """Yield each running workload whose files decide about its digests, and a gap for each other one."""
    doubtful = [item for item in live["workload"].items() if any(map(_is_doubtful, item[1].containers))]
    if not doubtful:
        return
    files = _DeployingFiles(facts, scope)
    for identity, workload in doubtful:
        containers = [
            replace(each, digest_source="files")
            if _is_doubtful(each) and files.name_image(identity, workload, each)
            else each
            for each in workload.containers
        ]
        yield identity, replace(workload, containers=containers)
        if (container := next(filter(_is_doubtful, containers), None)) is not None:
            reason = (
                f"Kyverno may have added the digest to the tag `{container.tag}` of {workload.kind} `{workload.name}`, "
                "and no file that deploys this workload was read."
            )
            name = build_id(identity.partition("/")[0], "admitted-digests")
            topic = Topic(id=name, known=identity, is_hidden=True)
            yield gap_at(
                container.at,
                "workload.containers.digest_source",
                identity,
                reason,
                "kubernetes.admitted-digest",
                values=(container.tag, workload.kind, workload.name),
                hint=_HINT,
                hint_type="source",
                origin="live",
                topic=topic if matches_any(scope.production.namespaces, workload.namespace) else UNSET,
            )


def _is_doubtful(container: WorkloadContainer) -> bool:
    return container.digest_source is None


class _DeployingFiles:
    """The manifests, charts and jobs that set the images of production workloads."""

    def __init__(self, facts: Facts, scope: Scope) -> None:
        self._manifests = set(map(resource_id, facts["workload"]))
        jobs = [job for job in facts["job"].values() if job.touches]
        touches = (touch for job in jobs for touch in job.touches if touch.verb == "deploy" and touch.images)
        self._touches = [touch for touch in touches if on_production(touch, scope)]
        installed = {resource_id(release.chart) for job in jobs for release in job.releases or () if release.chart}
        rendered = (
            (container.namespace or chart.namespace, container)
            for identity, chart in facts["chart"].items()
            if chart.production
            for container in chart.containers or ()
            # A chart that was rendered with a test digest does not show what its deployment passes.
            if container.digest != chart.given_digest
            or not chart.given_digest
            or chart.digest_in_values
            or resource_id(identity) in installed
        )
        self._rendered = group_by(rendered, lambda item: split(item[1].image)[0])

    def name_image(self, identity: str, workload: Workload, container: WorkloadContainer) -> bool:
        """Return whether a file sets the image of a running container."""
        name = f"{workload.kind}/{workload.name}"
        in_chart = any(
            namespace in {"", workload.namespace} and fnmatchcase(name, each.object.replace("release-name", "*"))
            for namespace, each in self._rendered.get(split(container.image)[0], ())
        )
        in_job = any(
            touch.namespace in {"", None, workload.namespace}
            and workload.name in (touch.name, *(touch.workloads or ()))
            for touch in self._touches
        )
        return identity in self._manifests or in_chart or in_job
