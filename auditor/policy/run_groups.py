"""Run the policies of controls in groups that need the same evidence, and determine the status of each resource."""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterator, Mapping

import msgspec

from auditor.evidence.views import concerns_origin, evidence_for_origin
from auditor.model.control import Aspect, Control
from auditor.model.evidence import AUDIT_KINDS, Evidence
from auditor.model.ids import join_id
from auditor.policy.engine import Policies
from auditor.policy.fold import ControlOutput, EvidenceIndex, SubjectResult, fold
from auditor.policy.items.repeated import number_items
from auditor.policy.processes import ServiceProcesses
from auditor.policy.run_shards import run_shards
from auditor.policy.shards import Shards, origin_for, reads_clusters

type Results = dict[tuple[str, Aspect], tuple[list[SubjectResult], int]]
"""Control ID and aspect -> the results, and the number of evaluated resources."""
type _Groups = dict[tuple[str, str, bool], list[tuple[Control, Aspect]]]
"""Container type, origin, and whether `follows` is missing -> the controls that share their documents."""


def run_groups(
    evidence: Evidence,
    chosen: list[tuple[Control, Aspect]],
    processes: ServiceProcesses,
    policies: Policies,
    timeout: float,
    jobs: int,
    progress: Callable[[str], None],
) -> Results:
    """Return the results and the number of resources for each control and aspect. Controls that need the same evidence
    run together."""
    outputs: dict[tuple[str, Aspect], ControlOutput] = {
        (control.id, aspect): ControlOutput() for control, aspect in chosen
    }
    uniform = all(
        AUDIT_KINDS.issuperset(evidence.assessable.get(aspect, ())) for aspect in ("implementation", "operation")
    )  # then all facts are from files, except those about the audit itself
    groups: _Groups = defaultdict(list)
    for control, aspect in chosen:
        origin = origin_for(control, aspect)
        shard_origin = "" if uniform and origin in {"", "file"} else origin
        groups[control.per, shard_origin, control.follows is None].append((control, aspect))
    indexes = {origin: _evidence_index(evidence, origin) for origin in {"", *(origin_for(*pair) for pair in chosen)}}
    views = {origin: evidence_for_origin(evidence, origin) for _, origin, _ in groups}
    _join_groups(groups, views, indexes[""])
    for (per, origin, _), pairs in groups.items():
        group = [control for control, _ in pairs]

        def run(
            without: Collection[str], per: str = per, origin: str = origin, group: list[Control] = group
        ) -> Iterator[tuple[str, list[ControlOutput]]]:
            for container_type in ("repository", "cluster") if per == "either" else (per,):
                shards = Shards(views[origin], group, container_type, origin, indexes[""], without)
                yield from run_shards(shards, group, policies, indexes[""], timeout=timeout, jobs=jobs)

        unapplied = indexes[origin].unapplied
        passing = (
            {
                container: [output.passing_resources() for output in shard_outputs]
                for container, shard_outputs in run(unapplied)
            }
            if unapplied
            else {}
        )
        for container, shard_outputs in run(()):
            progress(container)
            for number, (control, aspect) in enumerate(pairs):
                outputs[control.id, aspect].add(
                    shard_outputs[number], passing[container][number] if container in passing else None
                )
    rows: Results = {}
    for control, aspect in chosen:
        output = outputs.pop((control.id, aspect))
        origin = origin_for(control, aspect)
        unrelated = _gaps_of_other_products(evidence, control)
        index = _evidence_index(evidence, origin, unrelated) if unrelated else indexes[origin]
        results = [number_items(control.id, result) for result in fold(control, output, index)]
        rows[control.id, aspect] = processes.apply(control, results, output.subjects)
    return rows


def _join_groups(groups: _Groups, views: Mapping[str, Evidence], index: EvidenceIndex) -> None:
    """Evaluate the controls for repositories together if `follows` excludes no facts."""
    for origin, view in views.items():
        following, others = ("repository", origin, False), ("repository", origin, True)
        controls = [control for control, _ in groups.get(following, ())]
        if controls and others in groups and not reads_clusters(view, controls, index):
            groups[others] += groups.pop(following)


def _gaps_of_other_products(evidence: Evidence, control: Control) -> set[int]:
    """Return the gaps in the deployments of other servers, if a control evaluates only those of gocdnext. A gap without
    a response can be about any server."""
    if "deployment.product" not in control.subjects or set(control.sources) != {"gocdnext"}:
        return set()
    return {
        number
        for number, gap in enumerate(evidence.gaps)
        if gap.kind.partition(".")[0] == "deployment"
        and (source := evidence.sources.get(gap.source)) is not None
        and source.kind == "live"
        and source.collector not in control.sources
    }


def _evidence_index(evidence: Evidence, origin: str, without: Collection[int] = ()) -> EvidenceIndex:
    """Return the containers, and the gaps that affect evidence of this origin. `without`: numbers of gaps to omit."""
    gaps = [
        (number, gap)
        for number, gap in enumerate(evidence.gaps)
        if number not in without and concerns_origin(gap, evidence, origin)
    ]
    is_limited = any(gap.controlled_namespaces is not msgspec.UNSET for _, gap in gaps)
    deployments = _list_deployments(evidence) if is_limited else None
    return EvidenceIndex(evidence.containers, gaps, evidence.readable, evidence.job, deployments)


def _list_deployments(evidence: Evidence) -> dict[str, str]:
    """Return the namespace of each first-party Deployment in manifests, running clusters and charts."""
    workloads = (item for facts in (evidence.live, evidence) for item in facts.workload.items())
    return {identity: each.namespace for identity, each in workloads if each.rolled_out} | {
        join_id(identity, f"{each.kind}/{each.name}"): chart.namespace
        for identity, chart in evidence.chart.items()
        for each in chart.objects or ()
        if each.rolled_out
    }
