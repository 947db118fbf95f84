"""The gaps of a chart whose values or output are not all known."""

import re
from collections.abc import Iterable, Iterator
from pathlib import Path

import msgspec
from msgspec.structs import replace

from auditor.analysis.kinds import ROLLOUT_KINDS
from auditor.analysis.kubernetes.container_migrations import mentions_migration
from auditor.collectors.helm import KINDS, ChartSpec
from auditor.collectors.helm.chart import ChartFiles
from auditor.collectors.helm.deployments.deliveries import renders_deliveries
from auditor.collectors.helm.deployments.delivery_templates import render_deliveries
from auditor.collectors.helm.installations import PlannedChart
from auditor.collectors.helm.loading import LoadedChart
from auditor.collectors.helm.prepare import ChartError, resolve_path
from auditor.collectors.helm.rendered_chart import RenderedChart
from auditor.evidence.context import CollectContext
from auditor.model import Fact, Gap
from auditor.model.facts.charts import ChartContainer
from auditor.model.facts.rollouts import Rollout
from auditor.model.gap import gap_at
from auditor.readers.text import globs
from auditor.readers.text.document import Document
from auditor.readers.text.files import Unreadable
from auditor.words import sentence

_LAST_VARIABLE = re.compile(r"\$\{[^{}]*\}$")
HINT_PATH = "Correct `sources.helm.charts`, or remove the chart from it."
HINT_VARIABLE = (
    "Define it in `postBuild.substitute` or in a ConfigMap of an audited repository, "
    "or add the value to `set` of this chart in `sources.helm.charts`."
)
_CONNECTION_VARIABLE = re.compile(r"\bDB_(?!\w{0,60}(?:MIGRAT|UPGRAD|UPDAT|RESET|SETUP|INIT))[A-Z_]{1,60}\b")
"""A variable such as `DB_HOST`, which only begins like the name of a script for migrations."""


def ask_for_missing_values(folders: Iterable[Path], context: CollectContext) -> Iterator[Gap]:
    """Yield gaps for each entry of `scope.production.values` without a file. Any chart may then have other values."""
    for pattern in context.scope.production.values or ():
        if not any(path.is_file() for path in globs.find(pattern, context.root)):
            reason = f"`scope.production.values` names {pattern}, which is no file."
            hint = "Correct this path in auditor.yaml."
            for repository in sorted({context.place_of(folder).name for folder in folders}):
                for kind in KINDS:
                    yield Gap(kind, repository, reason, "file.missing", (pattern,), hint=hint, hint_type="declaration")


def clear_exposure(facts: Iterable[tuple[str, Fact] | Gap]) -> Iterator[tuple[str, Fact] | Gap]:
    """Remove the exposure from the facts of canary rollouts, because a deployment may change the number of replicas."""
    for item in facts:
        if isinstance(item, Gap) or not isinstance(item[1], Rollout) or item[1].strategy != "canary" or item[1].routed:
            yield item
            continue
        identity, rollout = item
        reason = "The chart is deployed with values that are not read here and that may change the number of replicas."
        hint = "Use values files from this repository."
        yield gap_at(rollout.at, "rollout.exposure", identity, reason, "helm.unread-replicas", hint=hint)
        yield identity, replace(rollout, exposure=None)


def ask_for_other_deliveries(item: PlannedChart, loaded: LoadedChart, context: CollectContext) -> Iterator[Gap]:
    """Yield gaps if a job makes a chart create other deliveries than its entry does. The search for deliveries runs
    before jobs are read, so it has used the entry."""
    if not item.steps or item.entry is None or not any(map(renders_deliveries, loaded.chart.files.values())):
        return
    place = context.place_of(item.folder)

    def render_with(spec: ChartSpec) -> object:
        values = [
            str(resolve_path(context.root, item.folder, each).absolute()) if isinstance(each, str) else each
            for each in spec.values
        ]
        return render_deliveries(item.folder, replace(item.spec, values=values, set=spec.set), place.root.absolute())

    if render_with(item.spec) != render_with(item.entry):
        step = item.steps[0]
        reason = f"{step.job} passes values with which chart {context.uri(item.folder)} creates deliveries that were not read."
        hint = (
            "Add its values file to `scope.production.values`. If it passes more, add the same `values` and `set` to this "
            "chart in `sources.helm.charts`."
        )
        values = (step.job, context.uri(item.folder))
        gap = gap_at(step.at, "", place.name, reason, "helm.unread-deliveries", values=values, hint=hint)
        yield from (replace(gap, kind=kind, hint_type="source") for kind in KINDS)


def ask_for_variables(containers: Iterable[ChartContainer], identity: str) -> Iterator[Gap]:
    """Yield one gap if images end with a variable, which may contain their digest."""
    for item in [each for each in containers if _LAST_VARIABLE.search(each.image)][:1]:
        reason = f"The image `{item.image}` of {item.object} ends with a variable whose value was not read."
        gap = gap_at(item.at, "chart.containers", f"{identity}/templates", reason, "helm.image-variable")
        yield replace(gap, values=(item.image, item.object), hint=HINT_VARIABLE, hint_type="source")


def list_unreadable_gaps(error: Unreadable, folder: Path, identity: str, context: CollectContext) -> Iterator[Gap]:
    source = context.mention(folder, status=error.reason).source
    reason = sentence(f"Chart {context.uri(folder)} could not be read: {error.reason}")
    hint = "" if folder.exists() else HINT_PATH
    for kind in KINDS:
        yield Gap(kind, identity, reason, "file.unreadable", hint=hint, hint_type="source", source=source)


def list_rendering_gaps(
    error: ChartError,
    result: RenderedChart,
    chart: ChartFiles,
    identity: str,
    document: Document,
    context: CollectContext,
) -> Iterator[Gap]:
    """Yield the gaps of a chart that could not be rendered completely. If only dependencies are missing, the containers
    of the chart itself are known. If these are charts of other publishers, its workloads are known too."""
    source = _find_source(*chart.locate(error.file), context) if error.file else document.source
    unread_part = "templates" if result.is_outline else "charts"
    paths = {"chart.containers": identity if result.containers is None else f"{identity}/{unread_part}"}
    kinds = ["chart.containers"]
    if result.objects is None:
        kinds += ["chart.objects", "chart.rollout_switches", "chart.rollout_needs"]
    elif result.may_have_deployments:
        kinds.append("chart.objects")
        paths["chart.objects"] = f"{identity}/templates"
    if result.migrations is None and _may_migrate(chart):
        kinds.append("workload_migration")
    for kind in (*kinds, *(ROLLOUT_KINDS if result.may_have_rollouts else ())):
        yield Gap(
            kind=kind,
            path=paths.get(kind, identity),
            reason=sentence(error.reason),
            code=error.code,
            values=error.values,
            hint=error.hint,
            hint_type=error.hint_type,
            source=source,
            line=error.line,
            topic=error.topic or msgspec.UNSET,
            controlled_namespaces=() if kind == "rollout" else msgspec.UNSET,  # they control only objects of this chart
            in_cluster="unread" if kind == "chart.containers" else msgspec.UNSET,
        )


def _may_migrate(chart: ChartFiles) -> bool:
    """Return whether a template of a chart may define a container that migrates."""
    templates = (data for name, data in chart.files.items() if "templates/" in name and b"ontainers:" in data)
    return any(mentions_migration(_CONNECTION_VARIABLE.sub("", data.decode(errors="replace"))) for data in templates)


def _find_source(path: Path, folder: Path, context: CollectContext) -> str:
    """Return the ID of the source for a file, also if it cannot be read."""
    try:
        return context.document(path, within=folder).source
    except Unreadable:
        return context.mention(path).source
