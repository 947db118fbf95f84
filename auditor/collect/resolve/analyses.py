"""Find the ClusterAnalysisTemplates of a rollout in other sources."""

from collections.abc import Collection, Iterator, Mapping

import msgspec

from auditor.collect.resolve.gaps import build_gap
from auditor.model.facts.rollouts import Analysis, AnalysisTemplate
from auditor.model.gap import Gap
from auditor.model.ids import container_of

CLUSTER = "ClusterAnalysisTemplate"


def resolve_analyses(
    analyses: Mapping[str, Analysis], templates: Mapping[str, AnalysisTemplate], containers: Collection[str]
) -> Iterator[tuple[str, Analysis] | Gap]:
    """Yield the analyses that refer to a template outside their own source, with its metrics.

    If no source contains the template, yield a gap, because it may exist in the cluster.
    """
    templates_of_clusters = {
        template.name: (container_of(identity, containers), template)
        for identity, template in templates.items()
        if template.kind == CLUSTER
    }
    plain = {template.name for template in templates.values() if template.kind != CLUSTER}
    for identity, analysis in list(analyses.items()):
        names = {name.partition("/")[2] for name in analysis.missing or () if name.startswith(f"{CLUSTER}/")}
        elsewhere = [
            templates_of_clusters[name][1]
            for name in sorted(names & templates_of_clusters.keys())
            if templates_of_clusters[name][0] in containers
            and templates_of_clusters[name][0] != container_of(identity, containers)
        ]
        missing_names = sorted(names - templates_of_clusters.keys() - plain)
        if elsewhere:
            missing = {*(analysis.missing or ()), *(name for template in elsewhere for name in template.missing)}
            missing -= {f"{CLUSTER}/{template.name}" for template in elsewhere}
            analysis = msgspec.structs.replace(  # noqa: PLW2901
                analysis,
                missing=sorted(missing),
                metrics=[*analysis.metrics, *(metric for template in elsewhere for metric in template.metrics)],
            )
        if missing_names:
            reason = f"No source of this audit contains {CLUSTER} `{missing_names[0]}`."
            hint = "Add the manifest that contains it to `sources.kubernetes.manifests`."
            gap = build_gap("analysis.missing", identity, analysis.at, reason, hint, "analysis.missing-template")
            yield msgspec.structs.replace(gap, values=(missing_names[0],), hint_type="source")
            analysis = msgspec.structs.replace(analysis, missing=None)  # noqa: PLW2901
        if elsewhere or missing_names:
            yield identity, analysis
