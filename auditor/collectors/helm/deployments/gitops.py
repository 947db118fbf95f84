"""Find what Argo CD and Flux deploy from a repository: folders, namespaces, and charts with their values."""

from __future__ import annotations

import contextlib
import glob
import json
import re
from collections.abc import Iterator, Mapping, Sequence
from os.path import normpath
from pathlib import Path

from msgspec.structs import replace

from auditor.analysis.kubernetes.applications_in_values import applications_in_document
from auditor.analysis.kubernetes.definitions import parse_manifest
from auditor.analysis.kubernetes.generators import deploys_previews, fill, generate_parameters
from auditor.analysis.kubernetes.names import nodes
from auditor.analysis.kubernetes.objects import Object, objects
from auditor.analysis.kubernetes.releases import Layer, Release, deployed_sources, releases
from auditor.analysis.vocabulary.stages import (
    ends_with_other_environment,
    ends_with_production,
    names_other_environment,
    names_production,
)
from auditor.collectors.helm.deployments.deliveries import CHART_FILE, EXTERNAL_FILE, Delivery, may_declare_deliveries
from auditor.collectors.helm.value_entries import POST_RENDERED, UNREAD_VALUES
from auditor.readers.folders import is_below, parents_of
from auditor.readers.git.remotes import remote_name
from auditor.readers.git.repository import git_info
from auditor.readers.text import files, redact
from auditor.readers.text.document import Document
from auditor.readers.text.node_builder import build_node
from auditor.readers.text.regex import compile_lazily
from auditor.readers.text.yaml import Node, TextError, is_template, parse, text_of

MAX_PARAMETERS = 200
"""Maximum number of parameter sets of one ApplicationSet."""
_NO_FILE = Document("", "", b"")
_EXPRESSION = compile_lazily(r"\{\{.*?\}\}")
_VARIABLE = compile_lazily(r"\$\{[^{}]*\}|\$\([^()]*\)|\$\w+")
_GENERATED_PATH = compile_lazily(r"\{\{ *\.?path(?:\.path)? *\}\}")


def find_deliveries(
    data: bytes, path: Path, root: Path, charts: Mapping[Path, str] | None = None
) -> Iterator[Delivery]:
    """Yield the deployments that the objects of a file declare. Templates and external charts are ignored. Raises
    TextError for invalid YAML. `charts`: folder -> name of the charts that the repository may publish."""
    if not may_declare_deliveries(data):
        return
    try:
        documents = parse_manifest(data)
    except TextError:
        if is_template(data):
            return
        raise
    for release in [
        release
        for document in documents
        for obj in (*objects(document, _NO_FILE), *applications_in_document(document, _NO_FILE))
        for release in (
            *(_locate_published(item, charts or {}, root) for item in releases(obj, [])),
            *_find_flux_kustomization(obj),
        )
        if release.path
    ]:
        relative = normpath(release.path.lstrip("/"))
        parents = [] if relative.startswith("..") else [root, *_list_folders_between(root, path)]
        repository = next((folder for folder in parents if (folder / relative / CHART_FILE).is_file()), root)
        yield from _build_deliveries(release, relative, repository, path, root)


def _locate_published(release: Release, charts: Mapping[Path, str], root: Path) -> Release:
    """Return a release with the folder of its chart, if Argo CD installs it from the registry of the repository's
    owner, and with the values files that it takes from this repository."""
    folders = [folder for folder, name in charts.items() if name and name == release.chart]
    if release.path or len(folders) != 1 or (top := files.git_root(root)) is None:
        return release
    remote = (git_info(top).remote or "").lower()
    sources = [source for _, _, source in deployed_sources(release.object)]
    address = next((item.text_at("repoURL") for item in sources if item.text_at("chart") == release.chart), "")
    owner = remote.partition("/")[2].partition("/")[0]
    if not owner or owner not in re.split(r"[/.]", address.lower()):
        return release
    own = tuple(
        f"${item.text_at('ref')}/" for item in sources if remote_name(item.text_at("repoURL")).lower() == remote
    )
    layers = [
        (
            kind,
            build_node("/" + node.text.partition("/")[2], node)
            if kind == "inside" and node.text.startswith(own)
            else node,
        )
        for kind, node in release.layers
    ]
    return replace(release, path=folders[0].relative_to(root).as_posix(), layers=layers)


def _list_folders_between(root: Path, path: Path) -> list[Path]:
    """Return the parents of a path that are below `root`, the outermost first."""
    return [folder for folder in reversed(parents_of(path)) if is_below(folder, root)]


def _find_flux_kustomization(obj: Object) -> Iterator[Release]:
    """Yield the folder that a Flux Kustomization applies."""
    if obj.is_a("kustomize.toolkit.fluxcd.io", "Kustomization"):
        spec = obj.node.get("spec")
        yield Release(obj, path=text_of(spec, "path"), name=obj.name, namespace=text_of(spec, "targetNamespace"))


def _build_deliveries(
    release: Release, written: str, repository: Path, declared_in: Path, root: Path
) -> Iterator[Delivery]:
    """Yield the deployments of a release: for an ApplicationSet, one for each production parameter set."""
    is_set = release.object.kind == "ApplicationSet"
    ignores_missing = _ignores_missing_values(release.object)
    generated = _generate_folders(release, written, repository) if is_set else []
    patterns = (
        [] if generated and _is_generated_from_files(release.object) else _folder_patterns(release.object, written)
    )
    fallback: list[dict[str, str]] = [{}] if patterns else []
    for parameters in (generated or _find_parameters(release, written, repository) or fallback) if is_set else [{}]:
        folder = normpath(_fill_template(written, parameters)) if generated else written
        application = _fill_template(release.name if is_set else release.object.name, parameters)
        layers, unread_files = (
            _apply_argocd_overrides(release.layers, repository / folder, application)
            if release.object.group == "argoproj.io"
            else (release.layers, [])
        )
        values_files = [*_list_values_files(release, folder, layers), *unread_files]
        name, namespace, object_name = (
            _fill_template(template, parameters) for template in (release.name, release.namespace, release.object.name)
        )
        values = [
            file
            for file in (_fill_template(template, parameters) for template in values_files)
            if file != normpath(f"{folder}/values.yaml")
        ]
        names = (name, namespace, object_name)
        paths = (folder, *values, declared_in.relative_to(root).as_posix())
        folders = [part.partition(".")[0] for path in paths for part in path.split("/")]
        is_product = names_production(namespace) or (  # `dev-portal` can be an application of production
            not names_other_environment(namespace) and any(map(ends_with_production, folders))
        )
        production = (
            False
            if any(map(ends_with_other_environment if is_product else names_other_environment, names))
            or deploys_previews(release.object)
            else any(map(names_production, (*names, *paths)))
            or (False if any(map(ends_with_other_environment, folders)) else None)
        )
        if ignores_missing:
            values = [file for file in values if EXTERNAL_FILE.match(file) or (repository / file).is_file()]
        settings = {key: value for kind, node in layers for key, value in layer_settings(kind, node, parameters)}
        if any(
            kind == "text" and _is_invalid_yaml(_fill_template(node.text, parameters)) for kind, node in release.layers
        ):
            values.append(
                f"$values of {object_name}, a template"
            )  # a missing file makes the values of production unknown
        if _uses_plugin(release):
            values.insert(0, f"{UNREAD_VALUES}the Argo CD plugin in {declared_in.name}{POST_RENDERED}")
        yield Delivery(
            repository / folder,
            repository,
            values,
            settings,
            "" if "{{" in name else name,
            "" if "{{" in namespace else namespace,
            declared_in,
            production,
            patterns,
            _is_recursive(release),
            is_object=True,
        )


def _uses_plugin(release: Release) -> bool:
    """Return whether Argo CD leaves the rendering of the folder to a plugin."""
    return any(
        source.text_at("path") == release.path and (plugin := source.get("plugin")) is not None and not plugin.is_null
        for _, _, source in deployed_sources(release.object)
    )


def _is_recursive(release: Release) -> bool:
    """Return whether Flux applies the folder, or Argo CD does with `recurse` and without a filter."""
    obj = release.object
    return obj.kind == "Kustomization" or any(
        text_of(source, "path") == release.path
        and text_of(source, "directory", "recurse") == "true"
        and not any(text_of(source, "directory", key) for key in ("include", "exclude"))
        for _, _, source in deployed_sources(obj)
    )


def _folder_patterns(obj: Object, path: str) -> list[str]:
    """Return globs for a path with expressions. `**` stands for any text, `*` for a part of a name."""
    if obj.node.get("spec", "templatePatch") is not None or any(
        node.get("template") is not None
        for generator in obj.node.children("spec", "generators")
        for node in nodes(generator)
    ):
        return ["**"]
    if "{{" not in path:
        return [_VARIABLE.sub("**", path)] if "$" in path else []
    generators = list(obj.node.children("spec", "generators"))
    directories = [generator.get("git", "directories") for generator in generators]
    if _GENERATED_PATH.fullmatch(path) and generators and None not in directories:
        return [
            normpath(entry.text_at("path"))
            for generator in generators
            for entry in generator.children("git", "directories")
            if entry.text_at("exclude") != "true"
        ]
    return [_EXPRESSION.sub("**", path)]


# upstream: argoproj/argo-cd reposerver/repository/repository.go, since 2.0
def _apply_argocd_overrides(layers: list[Layer], chart: Path, name: str) -> tuple[list[Layer], list[str]]:
    """Return the values of a release after applying the `.argocd-source*.yaml` files beside the chart, which the image
    updater writes. If one of them cannot be read, also return the name of a missing values file."""
    for file in (chart / ".argocd-source.yaml", chart / f".argocd-source-{name}.yaml"):
        if not file.is_file():
            continue
        try:
            overrides = [document.get("helm") for document in parse(files.read(file, root=chart))[:1]]
        except (files.Unreadable, TextError):
            return layers, [f"$values of {file.name}, which is unread"]
        for kind, key in (("set", "parameters"), ("inside", "valueFiles")):
            override = overrides[0].get(key) if overrides and overrides[0] is not None else None
            if override is not None:
                layers = [layer for layer in layers if layer[0] != kind] + [
                    (kind, node) for node in override.children()
                ]
    return layers, []


def find_override_settings(chart: Path) -> dict[str, str]:
    """Return the parameters in the `.argocd-source*.yaml` files of a chart whose Application is not in the repository.
    The file of an Application counts if it is the only one of production, or the only one and named like the chart."""
    prefix = ".argocd-source-"
    names = [path.stem.removeprefix(prefix) for path in chart.glob(f"{prefix}*.yaml")]
    chosen = names if names == [chart.name] else list(filter(names_production, names))
    layers, _ = _apply_argocd_overrides([], chart, chosen[0] if len(chosen) == 1 else "")
    return {name: value for kind, node in layers for name, value in layer_settings(kind, node, {})}


def _list_values_files(release: Release, chart: str, layers: Sequence[Layer] | None = None) -> list[str]:
    return [
        _resolve_values_file(node.text, release, chart)
        for kind, node in (release.layers if layers is None else layers)
        if kind == "inside"
    ]


def _is_invalid_yaml(text_of_values: str) -> bool:
    try:
        parse(text_of_values)
    except TextError:
        return True
    return False


def _resolve_values_file(path: str, release: Release, chart: str) -> str:
    """Return the path of a values file relative to the repository. Paths are relative to the chart; with a leading `/`,
    and in Flux, to the repository. `$NAME/` refers to another source, which can be the same repository."""
    # upstream: argoproj/argo-cd util/io/path/resolved.go, since 2.6
    reference, _, rest = path.partition("/")
    if reference.startswith("$"):
        sources = [source for _, _, source in deployed_sources(release.object)]
        same_repository = {source.text_at("repoURL") for source in sources if source.text_at("path") == release.path}
        return (
            normpath(rest)
            if any(
                source.text_at("ref") == reference[1:] and source.text_at("repoURL") in same_repository
                for source in sources
            )
            else path
        )
    if EXTERNAL_FILE.match(path):
        return path
    return normpath(
        path.lstrip("/") if path.startswith("/") or release.object.kind == "HelmRelease" else f"{chart}/{path}"
    )


def _find_parameters(release: Release, folder: str, repository: Path) -> list[dict[str, str]]:
    """Return the values of the expressions in an ApplicationSet: those for production, otherwise all that its
    generators produce, such as one set for each service."""
    values_files = _list_values_files(release, folder)
    if production := _find_production_parameters(values_files, repository):
        return production
    return _generate_values(release, values_files, repository)[:MAX_PARAMETERS]


def _generate_folders(release: Release, path: str, repository: Path) -> list[dict[str, str]]:
    """Return the values of the expressions in an ApplicationSet for each folder that its generators select. Return none
    if a path is unknown or outside the repository."""
    generated = _generate_values(release, [], repository) if "{{" in path else []
    folders = (normpath(_fill_template(path, parameters)) for parameters in generated)
    return [] if any("{{" in folder or folder.startswith(("/", "..")) for folder in folders) else generated


def _is_generated_from_files(obj: Object) -> bool:
    """Return whether lists and folders alone determine the Applications of an ApplicationSet."""
    return obj.node.get("spec", "templatePatch") is None and all(
        kind in {"list", "git"} and all(options.get(key) is None for key in ("template", "elementsYaml", "files"))
        for generator in obj.node.children("spec", "generators")
        for kind, options in generator.pairs()
    )


def _generate_values(release: Release, paths: list[str], repository: Path) -> list[dict[str, str]]:
    """Return the values of the expressions for each generated Application in which these paths are known."""
    expressions = {found for node in nodes(release.object.node) for found in _EXPRESSION.findall(node.text)}
    return [
        {expression: fill(expression, parameters) for expression in sorted(expressions)}
        for parameters in generate_parameters(release.object, repository)
        if all("{{" not in fill(path, parameters) for path in paths)
    ]


def _find_production_parameters(files: list[str], repository: Path) -> list[dict[str, str]]:
    """Return the values of the expressions in an ApplicationSet for production: `envs/{{env}}.yaml` is compared with
    existing files, and the names must indicate production."""
    templated = next((file for file in files if "{{" in file), "")
    if not templated:
        return [{}]
    parts, expressions = _EXPRESSION.split(templated), _EXPRESSION.findall(templated)
    pattern = re.compile("([^/]+)".join(map(re.escape, parts)))
    paths = sorted(glob.glob("*".join(map(glob.escape, parts)), root_dir=repository))  # noqa: PTH207 - Path.glob knows no escapes
    matches = [
        match.groups()
        for path in paths
        if (match := pattern.fullmatch(path)) and any(map(names_production, match.groups()))
    ]
    return [dict(zip(expressions, values, strict=True)) for values in matches[:MAX_PARAMETERS]]


def _fill_template(template: str, parameters: Mapping[str, str]) -> str:
    for expression, value in parameters.items():
        template = template.replace(expression, value)
    return template


def _ignores_missing_values(obj: Object) -> bool:
    """Return whether missing values files are ignored."""
    return any(
        key in {"ignoreMissingValueFiles", "ignoreMissingValuesFiles"} and value.text == "true"
        for node in nodes(obj.node)
        for key, value in node.pairs()
    )


def layer_settings(kind: str, node: Node, parameters: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    """Yield the values that an object contains, as with `--set`. Values that look like secrets are omitted, because
    they must not be copied. Invalid YAML yields nothing, because Helm rejects it."""
    settings: list[tuple[str, str]] = []
    if kind == "set" and node.text_at("name"):
        settings = [(node.text_at("name"), _escape_value(_fill_template(node.text_at("value"), parameters)))]
    elif kind == "values":
        settings = [(name, _fill_template(value, parameters)) for name, value in flatten_settings(node.plain(), "")]
    elif kind == "text":
        with contextlib.suppress(TextError):
            settings = [
                pair
                for document in parse(_fill_template(node.text, parameters))[:1]
                for pair in flatten_settings(document.plain(), "")
            ]
    for name, value in settings:
        if not redact.is_secret_setting(name, value):
            yield name, value


def flatten_settings(value: object, name: str) -> Iterator[tuple[str, str]]:
    """Yield each scalar with its path for `--set`. An empty list counts as null. Texts with several lines are omitted,
    because `--set` does not support them."""
    if isinstance(value, dict):
        for key, inner in value.items():
            if not set(key) & set("[]=,\\"):
                yield from flatten_settings(inner, ".".join(filter(None, [name, key.replace(".", "\\.")])))
    elif isinstance(value, list) and value:
        for number, inner in enumerate(value):
            yield from flatten_settings(inner, f"{name}[{number}]")
    elif name and "\n" not in str(value):
        yield (
            name,
            _escape_value(value)
            if isinstance(value, str)
            else json.dumps(value or None if isinstance(value, list) else value),
        )


def _escape_value(value: str) -> str:
    escaped = re.sub(r"([\\,])", r"\\\1", value)
    return f"\\{escaped}" if escaped.startswith("{") else escaped
