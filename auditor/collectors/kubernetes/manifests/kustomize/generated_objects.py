"""Determines what the generators and charts of a kustomization can add to a cluster."""

import re
from collections.abc import Iterator
from pathlib import Path

from auditor.analysis.kinds import ADMISSION_KINDS
from auditor.analysis.kubernetes.installation import CHART, controller_of_chart
from auditor.analysis.kubernetes.names import nodes
from auditor.analysis.kubernetes.values import items
from auditor.collectors.kubernetes.engines import configures_controller
from auditor.collectors.kubernetes.manifests.kustomize.changes import Change
from auditor.collectors.kubernetes.manifests.kustomize.listed_files import ListedFiles, join
from auditor.collectors.kubernetes.manifests.kustomize.selecting import Target
from auditor.collectors.kubernetes.manifests.unread_file import facts_hidden_by_text
from auditor.collectors.kubernetes.policy_kinds import CONTROLLER_GROUPS
from auditor.evidence.context import CollectContext
from auditor.readers.folders import walk
from auditor.readers.text import files as text_files
from auditor.readers.text.yaml import Node

INFLATED = "HelmChartInflationGenerator"
"""Kind of object that stands for an entry of `helmCharts`."""
SUGGESTS_POLICIES = re.compile(r"(?i)kyverno|polic|sigstore|cosign|connaisseur|admission|gatekeeper")
"""Matches names and addresses of remote sources that may contain policies for images."""
_ADMISSION = frozenset(ADMISSION_KINDS)
_SETTINGS_GENERATOR = re.compile(r"(?i)\w*secrets?(?:generator|from\w+)?|configmapgenerator")
"""Matches kinds of generators that create only Secrets or ConfigMaps."""
_DECRYPTING = frozenset({"ksops", "kustomizesops", "sops"})
"""Kinds of generators that decrypt files with objects of any kind."""
_ENCRYPTED_KIND = re.compile(rb"^kind:[ \t\"']*ENC\[.*$", re.MULTILINE)
_SPEC = re.compile(rb"^(?:spec|items|webhooks|rules|subjects):", re.MULTILINE)
_DECIDING = re.compile(
    "|".join([*(re.escape(f"{group}/") for group in sorted(CONTROLLER_GROUPS)), r"kind\W+\w+AdmissionPolicy"])
)
"""Matches a text that contains an admission policy."""
_DEPLOYING = re.compile(r"kind\W+(?:Application|HelmRelease|Kustomization)")
"""Matches a file of a chart that installs further content."""
_DEPENDENCIES = re.compile(r"^dependencies:\s*[-#\[]", re.MULTILINE)


def owner_of(path: Path, context: CollectContext) -> str:
    """Return the owner of the repository that contains a file. If unknown, return a text that no address contains."""
    return context.place_of(path).remote.rpartition("/")[0].rpartition("/")[2].lower() or "\n"


def read_generators(node: Node, files: ListedFiles) -> Iterator[Change | Node]:
    """Yield the charts of admission controllers, and a change for all other objects that can affect results."""
    charts = [*items(node, "helmCharts"), *items(node, "helmChartInflationGenerator")]
    for entry in node.children("generators"):
        for generator in files.read(entry):
            if generator.text_at("kind") == INFLATED:
                charts.append(generator)
            elif (hides := _facts_hidden_by_generator(generator, files)) != frozenset():
                yield Change("the kustomization generates objects", entry.line, adds_objects=True, hides=hides)
    for chart in charts:
        if any(controller_of_chart(chart.text_at(key)) for key in ("name", "chartName")):
            yield chart
        else:
            hides = _facts_hidden_by_chart(chart, node.text_at("helmGlobals", "chartHome"), files)
            reason = "the kustomization renders a chart"
            missing = [
                name for name in _list_values(chart) if "://" not in name and not join(files.path, name).exists()
            ]
            yield Change(
                f"{reason} with {missing[0]}, which does not exist" if missing else reason,
                chart.line,
                names=tuple(missing[:1]),
                adds_objects=True,
                hides=hides or None,
                unrelated=hides == frozenset(),
            )
    for entry in (*items(node, "configMapGenerator"), *items(node, "secretGenerator")):
        files.inputs.update(join(files.path, name.rpartition("=")[2]) for name in entry.texts_at("files"))
    for entry in items(node, "configMapGenerator"):
        if configures_controller(name := entry.text_at("name")):
            reason = f"the kustomization generates ConfigMap `{name}`"
            yield Change(reason, entry.line, adds_objects=True, hides=_ADMISSION)
            yield Change(reason, entry.line, target=Target({"kind": "ConfigMap", "name": name}, any_name=True))


def _facts_hidden_by_generator(generator: Node, files: ListedFiles) -> frozenset[str] | None:
    """Return the kinds of fact that the objects of a generator can affect, None for any."""
    kind = generator.text_at("kind")
    if configures_controller(generator.text_at("metadata", "name")) and _SETTINGS_GENERATOR.fullmatch(kind):
        return _ADMISSION
    if kind.lower() not in _DECRYPTING:
        return frozenset() if _SETTINGS_GENERATOR.fullmatch(kind) else None
    # upstream: viaduct-ai/kustomize-sops ksops.go, since 4.0
    hidden = [_facts_hidden_by_encrypted_file(join(files.path, name), files) for name in generator.texts_at("files")]
    return None if None in hidden else frozenset[str]().union(*filter(None, hidden))


def _facts_hidden_by_encrypted_file(path: Path, files: ListedFiles) -> frozenset[str] | None:
    """Return the kinds of fact that the objects in a file of SOPS can affect. It encrypts values, but no keys."""
    files.inputs.add(path)
    try:
        data = text_files.read(path, root=files.context.root)
    except text_files.Unreadable:
        return None if path.exists() else frozenset()
    if _ENCRYPTED_KIND.search(data):
        return None if _SPEC.search(data) else frozenset()
    kinds = set(re.findall(rb"^kind:[ \t\"']*(\w+)", data, re.MULTILINE))
    return frozenset() if kinds == {b"Secret"} else facts_hidden_by_text(data)


def _list_values(chart: Node) -> list[str]:
    return [*chart.texts_at("additionalValuesFiles"), *filter(None, [chart.text_at("valuesFile")])]


def _facts_hidden_by_chart(chart: Node, home: str, files: ListedFiles) -> frozenset[str] | None:
    """Return the kinds of fact that the objects of a chart can affect, None for any. The collector `helm` evaluates the
    workloads and rollouts of charts in the repository, including their dependencies."""
    name, repository = (
        chart.text_at(key) or chart.text_at(old_key) for key, old_key in (("name", "chartName"), ("repo", "chartRepo"))
    )
    values = {path: _read_text(path, files) for path in (join(files.path, file) for file in _list_values(chart))}
    files.inputs.update(values)
    texts = [*values.values(), *(node.text for node in nodes(chart))]
    if any(text is None or _DECIDING.search(text) for text in texts):
        return None
    if repository:
        is_first_party = owner_of(files.path, files.context) in repository.lower()
        return None if is_first_party or SUGGESTS_POLICIES.search(f"{name} {repository}") else frozenset()
    folder = join(files.path, f"{chart.text_at('chartHome') or home or 'charts'}/{name}")
    if not (folder / CHART).exists() or not folder.resolve().is_relative_to(files.context.root.resolve()):
        return None
    hidden = frozenset[str]()
    for path in walk(folder):
        if isinstance(path, Path) and path.suffix == ".tgz":
            hidden = _ADMISSION
        elif not isinstance(path, Path) or (text := _read_text(path, files)) is None or _DEPLOYING.search(text):
            return None
        elif _DECIDING.search(text) or _DEPENDENCIES.search(text):
            hidden = _ADMISSION
    return hidden


def _read_text(path: Path, files: ListedFiles) -> str | None:
    try:
        return text_files.read(path, root=files.context.root).decode(errors="replace")
    except text_files.Unreadable:
        return None
