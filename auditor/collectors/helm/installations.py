"""Decide with which values a chart is rendered: once for each job and delivery that installs it in production.

What a job or delivery passes outranks `auditor.yaml`, and `auditor.yaml` outranks a guess. An entry that no job or
delivery replaces is rendered as it is. So is one with `production: false`, which excludes the chart.
"""

from pathlib import Path

from msgspec import Struct
from msgspec.structs import replace

from auditor.collectors.helm import DEFAULT_NAMESPACE, DEFAULT_RELEASE, ChartSpec
from auditor.collectors.helm.configured_values import ConfiguredValues
from auditor.collectors.helm.defaults import find_declared_values, list_declared_values
from auditor.collectors.helm.deployments.job_charts import FoundInstallation, read_job_installations
from auditor.collectors.helm.value_entries import ONE_OF, UNREAD_VALUES, is_unread
from auditor.evidence.context import ChartDeployment, CollectContext
from auditor.model.facts.charts import InstallingStep
from auditor.model.installation import UNKNOWN

_UNREAD_FILE = f"{UNREAD_VALUES}a file, which is unread"
_UNREAD_PIPELINE = f"{UNREAD_VALUES}a pipeline, which could not be read"


class PlannedChart(Struct, frozen=True):
    """A chart with one set of values."""

    spec: ChartSpec
    folder: Path
    identity: str = ""
    steps: list[InstallingStep] = []
    """The steps of jobs that pass these values."""
    with_configured: ChartSpec | None = None
    """The same with the configured values that the job or delivery does not pass. None if there are none."""
    entry: ChartSpec | None = None
    """The entry that the job or delivery replaces."""
    has_uncertain_numbers: bool = False
    """Whether production may have another number of replicas, which determines how many users a canary affects."""
    is_unused: bool = False
    """Whether the chart counts only if a job deploys it to production, and no job does."""


class _Found(Struct, frozen=True):
    """What installs a chart."""

    installations: list[FoundInstallation]
    is_certain: bool
    """False if the installations are those of jobs that may deploy another chart, or to another environment."""
    possible: list[ChartDeployment]
    """Further jobs that may install the chart, including those that could not be read."""


def plan_installations(specs: list[ChartSpec], folder: Path, context: CollectContext) -> list[PlannedChart]:
    """Return the renderings of one chart. An installation takes the position of its entry, so that IDs stay the same."""
    specs = [each for spec in specs for each in _select_declared(spec, folder, context)]
    entries = [ConfiguredValues(spec, folder, context) for spec in specs if not spec.delivery]
    found = _find_installations(specs, entries, folder, context)
    if entries:
        planned = _replace_entries(entries, found, folder)
    else:
        planned = [PlannedChart(each.spec, folder, steps=each.steps) for each in found.installations]
    if any(item.steps and item.entry is not None and item.entry.production == "unknown" for item in planned):
        # Besides the job, a file that could not be read may install the chart.
        planned.append(PlannedChart(ChartSpec(path=specs[0].path, values=[_UNREAD_FILE]), folder))
    return [
        replace(item, has_uncertain_numbers=_has_uncertain_numbers(item.spec, found.possible))
        for item in _merge_equal(planned)
    ]


def _select_declared(spec: ChartSpec, folder: Path, context: CollectContext) -> list[ChartSpec]:
    """Return an entry once for each file in `scope.production.values`, if it only guesses its values or has none."""
    candidates = [name.removeprefix(ONE_OF).split(", ") for name in spec.files if name.startswith(ONE_OF)]
    if spec.delivery or not (spec.values_assumed or not spec.values or candidates):
        return [spec]
    listed = [context.uri(file) for file in list_declared_values(context.scope, context.root)]
    names = [name for name in listed if any(name in each for each in candidates)]
    names = names or [context.uri(file) for file in find_declared_values(folder, context.scope, context.root)]
    return [replace(spec, values=[name], values_assumed=None) for name in names] or [spec]


def _find_installations(
    specs: list[ChartSpec], entries: list[ConfiguredValues], folder: Path, context: CollectContext
) -> _Found:
    deployments = context.deployed(context.fact_id(folder))
    possible = [each for each in deployments if each.doubt]
    certain = [FoundInstallation(spec) for spec in specs if spec.delivery]
    certain += read_job_installations([each for each in deployments if not each.doubt], specs[0].path, folder, context)
    if certain or any(entry.declares_values for entry in entries):
        return _Found(_remove_duplicates(certain), True, possible)
    # A job that only possibly installs the chart outranks nothing but a guess.
    installations = read_job_installations(possible, specs[0].path, folder, context)
    remaining = [each for each in possible if each.installation is None or not installations]
    return _Found(_remove_duplicates(installations), False, remaining)


def _replace_entries(entries: list[ConfiguredValues], found: _Found, folder: Path) -> list[PlannedChart]:
    """Let each installation replace the most similar entry. If several choose one entry, the further ones come last."""
    replacing: list[list[PlannedChart]] = [[] for _ in entries]
    for installation in found.installations:
        ranks = [entry.rank_similarity(installation.spec) for entry in entries]
        position = ranks.index(max(ranks))
        replacing[position].append(_combine(entries[position], installation, folder, is_certain=found.is_certain))
    planned = []
    for entry, installations in zip(entries, replacing, strict=True):
        if installations:
            planned.append(installations[0])
        elif not (found.installations and entry.spec.values_assumed):
            planned.append(_plan_entry(entry.spec, found, folder))
    return planned + [item for installations in replacing for item in installations[1:]]


def _combine(entry: ConfiguredValues, found: FoundInstallation, folder: Path, *, is_certain: bool) -> PlannedChart:
    if entry.spec.production is False:
        return PlannedChart(entry.spec, folder)
    spec = entry.complete(found.spec)
    with_configured = entry.add_remaining(spec)
    production = found.spec.production if is_certain else entry.spec.production
    return PlannedChart(
        replace(spec, production=production),
        folder,
        steps=found.steps,
        entry=entry.spec,
        with_configured=None if with_configured == spec else replace(with_configured, production=production),
    )


def _plan_entry(spec: ChartSpec, found: _Found, folder: Path) -> PlannedChart:
    """Return an entry that no installation replaces."""
    if spec.production == "if_deployed" and not (found.installations or found.possible):
        return PlannedChart(replace(spec, production=False), folder, is_unused=True)
    may_be_replaced = not found.installations and any(each.installation is None for each in found.possible)
    if may_be_replaced and spec.production is True and spec.values_assumed is not False:
        return PlannedChart(replace(spec, values=[*spec.values, _UNREAD_PIPELINE]), folder)
    return PlannedChart(spec, folder)


def _remove_duplicates(found: list[FoundInstallation]) -> list[FoundInstallation]:
    """Join a job with an earlier installation that has the same values and no other release or namespace. A second
    rendering would report each workload twice."""
    kept: list[FoundInstallation] = []
    for item in found:
        same = (number for number, other in enumerate(kept) if _is_same_release(item.spec, other.spec))
        if not item.steps or (number := next(same, None)) is None:
            kept.append(item)
            continue
        earlier = kept[number].spec
        release = item.spec.release if earlier.release == DEFAULT_RELEASE else earlier.release
        namespace = item.spec.namespace if earlier.namespace == DEFAULT_NAMESPACE else earlier.namespace
        spec = replace(earlier, release=release, namespace=namespace)
        kept[number] = FoundInstallation(spec, kept[number].steps + item.steps)
    return kept


def _is_same_release(one: ChartSpec, other: ChartSpec) -> bool:
    return (
        (one.values, one.set) == (other.values, other.set)
        and len({one.release, other.release} - {DEFAULT_RELEASE}) < 2
        and len({one.namespace, other.namespace} - {DEFAULT_NAMESPACE}) < 2
    )


def _merge_equal(planned: list[PlannedChart]) -> list[PlannedChart]:
    """Join the installations that an entry has made equal, such as those that its recording stands for."""
    merged: dict[str, PlannedChart] = {}
    for number, item in enumerate(planned):
        key = repr(item.spec) if item.steps or item.spec.production is False else str(number)
        merged[key] = replace(merged[key], steps=merged[key].steps + item.steps) if key in merged else item
    return list(merged.values())


def _has_uncertain_numbers(spec: ChartSpec, possible: list[ChartDeployment]) -> bool:
    """Return whether the replicas are set to an unknown value, or whether a job that may deploy the chart sets others."""
    if spec.production is not True:
        return False
    replicas = _list_replicas(spec.set)
    return UNKNOWN in replicas.values() or any(
        each.installation is None
        or any(map(is_unread, each.installation.files))
        or _list_replicas(each.installation.set).items() - replicas.items()
        for each in possible
    )


def _list_replicas(settings: dict[str, str]) -> dict[str, str]:
    return {key: value for key, value in settings.items() if "replica" in key.lower()}
