"""Determine the numbers, such as replicas, that a chart is deployed with, if its deployments do not use the configured
values."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path, PurePosixPath

import msgspec

from auditor.collectors.helm import ChartSpec
from auditor.collectors.helm.chart import flatten_values
from auditor.collectors.helm.prepare import resolve_path
from auditor.collectors.helm.value_entries import MAX_VALUES_SIZE, ONE_OF
from auditor.evidence.context import ChartDeployment, CollectContext
from auditor.model import Fact, Gap
from auditor.model.facts.rollouts import Rollout
from auditor.model.gap import gap_at
from auditor.readers.text import files
from auditor.readers.text.regex import compile_lazily
from auditor.readers.text.yaml import TextError, parse

_NUMBER = compile_lazily(r"[0-9]{1,3}%?")


def list_deployed_variants(spec: ChartSpec, folder: Path, identity: str, context: CollectContext) -> list[ChartSpec]:
    """Return the chart once for each different set of numbers that its production deployments use: the number of
    replicas determines how many users a canary affects. `production` stays open only if it is uncertain whether any
    deployment is for production."""
    all_deployments = context.deployed(identity)
    certain = [chosen for chosen in all_deployments if not chosen.doubt]
    if isinstance(spec.production, str) and certain:
        spec = msgspec.structs.replace(spec, production=True)
    elif spec.production == "if_deployed" and not all_deployments:
        spec = msgspec.structs.replace(spec, production=False)
    return [
        variant
        for chosen, deployments in _group_by_values_files(spec, certain, folder, context)
        for variant in _build_variants(chosen, folder, deployments, context) or [chosen]
    ]


def list_unlisted_values(specs: list[ChartSpec], folder: Path, context: CollectContext) -> list[ChartSpec]:
    """Return the chart once for each production deployment with a values file that none of its entries lists."""
    production = [spec for spec in specs if spec.production]
    if not production or any(spec.values_assumed or "".join(spec.values).startswith(ONE_OF) for spec in production):
        return []
    listed = {PurePosixPath(name).name for spec in specs for name in spec.values}
    passed = (
        _passed_values_files(deployment, production[0], folder, context)
        for deployment in context.deployed(context.fact_id(folder))
        if not deployment.doubt and deployment.settings is not None
    )
    return [
        msgspec.structs.replace(production[0], values=list(names))
        for names in dict.fromkeys(passed)
        if any(PurePosixPath(name).name not in listed for name in names)
    ]


def _group_by_values_files(
    spec: ChartSpec, certain: list[ChartDeployment], folder: Path, context: CollectContext
) -> list[tuple[ChartSpec, list[ChartDeployment]]]:
    """Return which of the possible values files deployments use, with these deployments. Assumed values files are
    replaced by those that deployments pass."""
    if not certain or not spec.values or not (spec.values_assumed or spec.values[0].startswith(ONE_OF)):
        return [(spec, certain)]
    groups: dict[tuple[str, ...], list[ChartDeployment]] = {}
    if spec.values_assumed:
        for deployment in certain:
            groups.setdefault(_passed_values_files(deployment, spec, folder, context), []).append(deployment)
        return [(msgspec.structs.replace(spec, values=list(names)), group) for names, group in groups.items()]
    for deployment in certain:
        passed = {PurePosixPath(name).name for name in deployment.values}
        names = spec.values[0].removeprefix(ONE_OF).split(", ")
        groups.setdefault(tuple(name for name in names if PurePosixPath(name).name in passed), []).append(deployment)
    return [(msgspec.structs.replace(spec, values=list(names)), group) for names, group in groups.items()]


def _passed_values_files(
    deployment: ChartDeployment, spec: ChartSpec, folder: Path, context: CollectContext
) -> tuple[str, ...]:
    """Return the values files that a deployment passes. If a name contains a variable, return the assumed files."""
    if any("$" in name for name in deployment.values):
        return tuple(spec.values)
    root = context.place_of(folder).root
    return tuple(context.uri(root / name.removeprefix("/workspace/")) for name in deployment.values)


def may_have_other_numbers(spec: ChartSpec, folder: Path, identity: str, context: CollectContext) -> bool:
    """Return whether the chart may be deployed with numbers other than those in `list_deployed_variants`."""
    deployments = context.deployed(identity)
    if any(item.settings is None for item in deployments):
        return True
    uncertain = [item for item in deployments if item.doubt]
    known_settings = [item.set for item in list_deployed_variants(spec, folder, identity, context)] if uncertain else []
    return any(item.set not in known_settings for item in _build_variants(spec, folder, uncertain, context))


def _build_variants(
    spec: ChartSpec, folder: Path, deployments: Iterable[ChartDeployment], context: CollectContext
) -> list[ChartSpec]:
    """Return the chart with the numbers of each deployment whose settings are known, without duplicates."""
    readable = [item for item in deployments if item.settings is not None] if spec.production else []
    if not readable:
        return []
    default_numbers = _read_numbers(folder / "values.yaml", folder)
    numbers_by_file = {
        name: _read_numbers(resolve_path(context.root, folder, name), context.root) for name in spec.values
    }
    variants = [_apply_deployed_numbers(spec, default_numbers, numbers_by_file, item) for item in readable]
    return [item for number, item in enumerate(variants) if item not in variants[:number]]


def clear_exposure(facts: Iterable[tuple[str, Fact] | Gap]) -> Iterator[tuple[str, Fact] | Gap]:
    """Remove the exposure from the facts of canary rollouts, because a deployment may change the number of replicas."""
    for item in facts:
        if (
            isinstance(item, tuple)
            and isinstance(item[1], Rollout)
            and item[1].strategy == "canary"
            and not item[1].routed
        ):
            identity, fact = item
            yield gap_at(
                fact.at,
                "rollout.exposure",
                identity,
                "The chart is deployed with values that are not read here and that may change the number of replicas.",
                hint="Use values files from this repository.",
            )
            yield identity, msgspec.structs.replace(fact, exposure=None)
        else:
            yield item


def _apply_deployed_numbers(
    spec: ChartSpec,
    default_numbers: Mapping[str, str],
    numbers_by_file: Mapping[str, Mapping[str, str]],
    deployment: ChartDeployment,
) -> ChartSpec:
    """Return the chart with the numbers of a deployment. Values that it does not pass keep the default of the chart."""
    passed = {PurePosixPath(name).name for name in deployment.values}
    unset_keys = {
        key for name, numbers in numbers_by_file.items() if PurePosixPath(name).name not in passed for key in numbers
    }
    unset_keys |= {key for key, value in spec.set.items() if _NUMBER.fullmatch(value)}
    numbers = {key: default_numbers[key] for key in unset_keys if key in default_numbers} | {
        key: value for key, value in (deployment.settings or {}).items() if _NUMBER.fullmatch(value)
    }
    return msgspec.structs.replace(spec, set=spec.set | dict(sorted(numbers.items())))


def _read_numbers(path: Path, root: Path) -> dict[str, str]:
    """Return the small numbers in a values file. Return {} if it cannot be read; rendering reports that."""
    try:
        documents = parse(files.read(path, root=root, limit=MAX_VALUES_SIZE))
    except (files.Unreadable, TextError):
        return {}
    return (
        {key: node.text for key, node in flatten_values(documents[0], "", 0) if _NUMBER.fullmatch(node.text)}
        if documents
        else {}
    )
