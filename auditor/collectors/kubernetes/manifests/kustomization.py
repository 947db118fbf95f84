"""Reads a kustomization: the files that it lists, and its changes to objects."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from contextlib import suppress
from pathlib import Path

from msgspec import Struct

from auditor.analysis.kubernetes.installation import controller_of_chart
from auditor.analysis.kubernetes.names import KUSTOMIZATIONS
from auditor.analysis.kubernetes.values import items
from auditor.collectors.kubernetes.manifests.changes import Change
from auditor.collectors.kubernetes.manifests.patches import Patch, named_target
from auditor.collectors.kubernetes.manifests.transforming import (
    field_changes,
    join,
    label_changes,
    name_changes,
    read_listed_files,
)
from auditor.evidence.context import CollectContext
from auditor.readers.text.document import Document
from auditor.readers.text.files import Unreadable
from auditor.readers.text.node_builder import parse_embedded, with_source
from auditor.readers.text.yaml import Node, TextError, parse, text_of

NAMES = KUSTOMIZATIONS
_ELSEWHERE = re.compile(r"(?i)kyverno|polic|sigstore|cosign|connaisseur|admission|gatekeeper")
"""Matches names and addresses of remote sources that may contain policies for images."""
_SETTINGS_GENERATOR = re.compile(r"(?i)ksops|\w*secrets?(?:generator)?|configmapgenerator")
"""Matches kinds of generators for Secrets and ConfigMaps, such as KSOPS."""
_PUBLISHER = re.compile(r"(?:github|githubusercontent|gitlab)\.com[/:]([^/]+)/")
_CHARTS = ("helmCharts", "helmChartInflationGenerator")
INFLATED = "HelmChartInflationGenerator"
"""Kind of object that stands for an entry of `helmCharts`."""
_ENGINE_SETTINGS = re.compile(
    r"^(kyverno|config-policy-controller|.{0,40}connaisseur.{0,40})$"
)  # ConfigMaps of admission controllers


class Kustomization(Struct):
    """The content of a kustomization."""

    component: bool = False
    """Whether it is a Component."""
    listed: list[Path] = []
    """Files and folders with objects."""
    components: list[Path] = []
    """Folders of components."""
    patches: set[Path] = set()
    """Files that are patches, not objects."""
    changes: list[Change] = []
    """Changes in the order in which they apply."""
    charts: list[Node] = []
    """Charts of admission controllers."""


def is_kustomization(path: Path) -> bool:
    return path.name in NAMES


def configures_controller(name: str) -> bool:
    """Return whether a ConfigMap or Secret with this name contains settings of an admission controller."""
    return _ENGINE_SETTINGS.match(name) is not None


def read_kustomization(path: Path, document: Document, nodes: list[Node], context: CollectContext) -> Kustomization:
    """Return the content of a kustomization. Files outside the folder of auditor.yaml are not read."""
    kustomization = Kustomization()
    for node in nodes:
        kustomization.component = kustomization.component or node.text_at("kind") == "Component"
        kustomization.listed += _local_paths(path, _entries(node, "resources", "bases"), context, kustomization)
        kustomization.components += _local_paths(
            path, _entries(node, "components"), context, kustomization, changing=True
        )
        _record_generated(path, node, context, kustomization)
        # upstream: kubernetes-sigs/kustomize api/internal/target/kusttarget_configplugin.go, since 5.5
        for patch in _entries(node, "patchesStrategicMerge", "patches"):
            kustomization.changes += _read_patch(path, document, patch, context, kustomization)
        kustomization.changes += name_changes(node)
        kustomization.changes += label_changes(document, node)
        for patch in _entries(node, "patchesJson6902"):
            kustomization.changes += _read_patch(path, document, patch, context, kustomization)
        kustomization.changes += field_changes(path, document, node, context)
    return kustomization


def _record_generated(path: Path, node: Node, context: CollectContext, kustomization: Kustomization) -> None:
    """Record the objects that a kustomization generates."""
    charts = [chart for key in _CHARTS for chart in items(node, key)]
    generators = node.get("generators")
    if generators is not None:
        generated = list(read_listed_files(path, generators, context))
        charts += [generator for generator in generated if generator.text_at("kind") == INFLATED]
        if any(generator.text_at("kind") != INFLATED and not _generates_settings(generator) for generator in generated):
            kustomization.changes.append(
                Change("the kustomization generates objects", generators.line, adds_objects=True)
            )
    for chart in charts:
        if any(controller_of_chart(chart.text_at(key)) for key in ("name", "chartName")):
            kustomization.charts.append(chart)
        else:
            names = [chart.text_at(key) for key in ("name", "chartName", "repo", "chartRepo")]
            is_first_party = not any(names[2:]) or _owner(path, context) in " ".join(names[2:]).lower()
            foreign = not is_first_party and not _ELSEWHERE.search(" ".join(names))
            kustomization.changes.append(
                Change("the kustomization renders a chart", chart.line, adds_objects=True, unrelated=foreign)
            )
    for entry in items(node, "configMapGenerator"):
        name = entry.text_at("name")
        if configures_controller(name):
            kustomization.changes.append(
                Change(f"the kustomization generates ConfigMap `{name}`", entry.line, adds_objects=True)
            )


def _generates_settings(generator: Node) -> bool:
    """Return whether a generator produces only Secrets or ConfigMaps that no admission controller reads."""
    if configures_controller(generator.text_at("metadata", "name")):
        return False
    return _SETTINGS_GENERATOR.fullmatch(generator.text_at("kind")) is not None


def _read_patch(
    path: Path, document: Document, patch: Node, context: CollectContext, kustomization: Kustomization
) -> Iterator[Change]:
    """Return the change of a patch, which is inline or in a file. Without `target`, it affects the object that it
    names."""
    inline, target, name = patch.get("patch"), patch.get("target"), patch.text_at("path") or patch.text
    bodies: list[Node] = []
    with suppress(Unreadable, TextError):
        if inline is not None or "\n" in name:
            bodies = [with_source(body, document.source) for body in parse_embedded(inline or patch, document)]
        elif name:
            file = join(path, name)
            kustomization.patches.add(file)
            patch_file = context.document(file)
            bodies = [with_source(body, patch_file.source) for body in parse(patch_file.data)]
    selected = (
        {part: text_of(expression) for part, expression in target.pairs()}
        if target is not None and not target.is_null
        else None
    )
    for body in bodies or [patch]:
        selector = selected if selected is not None else named_target(body)
        followed = (
            bool(bodies) and patch.get("options") is None and (selector if selected is None else len(bodies) == 1)
        )
        yield Change("the kustomization patches objects", patch.line, patch=Patch(selector, body if followed else None))


def _is_unrelated(address: str, path: Path, context: CollectContext) -> bool:
    """Return whether content has another publisher than the repository, and a name that does not suggest policies."""
    publisher = _PUBLISHER.search(address)
    is_first_party = publisher is None or publisher[1].lower() == _owner(path, context)
    return not is_first_party and not _ELSEWHERE.search(address)


def _owner(path: Path, context: CollectContext) -> str:
    """Return the owner of the repository that contains a file. If unknown, return a text that no address contains."""
    return context.place_of(path).remote.rpartition("/")[0].rpartition("/")[2].lower() or "\n"


def _local_paths(
    path: Path,
    entries: Iterable[Node],
    context: CollectContext,
    kustomization: Kustomization,
    *,
    changing: bool = False,
) -> Iterator[Path]:
    """Return the listed files and folders that can be read. Others are recorded as unknown objects or, with `changing`,
    as unknown changes."""
    for item in entries:
        if item.kind != "scalar":
            continue
        target = join(path, item.text)
        remote = "://" in item.text or item.text.startswith(("git@", "github.com/"))
        if not remote and not exists(target):
            kustomization.changes.append(
                Change(
                    f"the kustomization lists {item.text}, which does not exist",
                    item.line,
                    adds_objects=True,
                    lists_missing_path=True,
                )
            )
        elif remote:
            kustomization.changes.append(
                Change(
                    f"the kustomization fetches {item.text}",
                    item.line,
                    adds_objects=True,
                    unrelated=not changing and _is_unrelated(item.text, path, context),
                )
            )
        elif not target.resolve().is_relative_to(context.root.resolve()):
            kustomization.changes.append(
                Change(
                    f"the kustomization lists {item.text}, which is outside the folder of auditor.yaml",
                    item.line,
                    adds_objects=True,
                )
            )
        else:
            yield target


def _entries(node: Node, *keys: str) -> Iterator[Node]:
    """Return the entries of the lists at these keys."""
    return (entry for key in keys for entry in (node.get(key) or node).children())


def exists(path: Path) -> bool:
    """Return whether a path exists. Invalid paths do not."""
    try:
        return path.exists()
    except (OSError, ValueError):
        return False
