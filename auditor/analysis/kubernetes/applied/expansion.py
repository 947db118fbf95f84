"""Expand an ApplicationSet. If only a cluster or server has a parameter, existing paths show its possible values."""

import glob
import re
from collections.abc import Iterator
from os.path import normpath
from pathlib import Path

from auditor.analysis.kubernetes.generators import (
    EXPRESSION,
    Parameters,
    expression_name,
    fill,
    generate_folders,
    generate_parameters,
    has_unread_generator,
)
from auditor.analysis.kubernetes.names import nodes
from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.vocabulary.stages import names_production
from auditor.readers.text.yaml import Node

_VARIABLE = re.compile(r"\$\{[^{}]*\}|\$\([^()]*\)|\$\w+")
_ANY_EXPRESSION = re.compile(r"\{\{.*?\}\}")
_GENERATED_PATH = re.compile(r"\{\{[ -]*\.?path(?:\.path)?[ -]*\}\}")


def list_parameters(obj: Object, repository: Path) -> list[Parameters]:
    """Return the known parameters of each Application that an object stands for, at least one set."""
    generated = generate_parameters(obj, repository)
    if not generated or has_unread_generator(obj, repository):
        generated.append({})
    clusters = (node.get("clusters") for node in _generator_nodes(obj))
    of_clusters = [
        {f"values.{key}": value.text for key, value in values.pairs()} if (values := cluster.get("values")) else {}
        for cluster in clusters
        if cluster is not None
    ]
    combined = (values | known for known in generated for values in of_clusters or [{}])
    return list({frozenset(parameters.items()): parameters for parameters in combined}.values())


def expand(obj: Object, path: str, values_files: list[str], repository: Path) -> list[Parameters]:
    """Return the parameters of each Application that may apply a source, at least one set."""
    if obj.kind != "ApplicationSet":
        return [{}]
    expanded = [
        known | folder | values
        for known in list_parameters(obj, repository)
        for folder in _match_folders(obj, fill(path, known), repository) or [{}]
        for values in _match_production_values([fill(file, known | folder) for file in values_files], repository)
        or [{}]
    ]
    return list({frozenset(parameters.items()): parameters for parameters in expanded}.values())


def _match_folders(obj: Object, path: str, repository: Path) -> list[Parameters]:
    """Return the parameters of the folders that a path with expressions can refer to."""
    if _GENERATED_PATH.search(path):
        return [parameters for node in _generator_nodes(obj) for parameters in generate_folders(node, repository, {})]
    if "{{" not in path or not re.search(r"\w", EXPRESSION.sub("", path)):
        return []
    return [{"path.basename": Path(fill(path, found)).name} | found for found in match_paths(f"{path}/", repository)]


def _match_production_values(files: list[str], repository: Path) -> list[Parameters]:
    """Return the parameters with which a name such as `envs/{{env}}.yaml` refers to a file for production."""
    template = next((file for file in files if "{{" in file), "")
    return [found for found in match_paths(template, repository) if any(map(names_production, found.values()))]


def match_paths(template: str, repository: Path) -> Iterator[Parameters]:
    """Yield the parameters with which a template is an existing path in the repository."""
    if not template or template.startswith("/") or ".." in template or "\0" in template:
        return
    parts = EXPRESSION.split(template)
    pattern = re.compile("([^/]+)".join(map(re.escape, parts[::2])))
    for path in sorted(glob.glob("*".join(map(glob.escape, parts[::2])), root_dir=repository)):  # noqa: PTH207 - Path.glob has no escapes
        if match := pattern.fullmatch(path):
            yield dict(zip(map(expression_name, parts[1::2]), match.groups(), strict=True))


def find_patterns(obj: Object, path: str, expanded: list[Parameters]) -> list[str]:
    """Return globs for the folders that a source may apply besides those in `expanded`. `**` stands for any text, `*`
    for a part of a name."""
    if obj.node.get("spec", "templatePatch") is not None or any(
        node.get("template") is not None for node in _generator_nodes(obj)
    ):
        return ["**"]
    if "{{" not in path:
        return [_VARIABLE.sub("**", path)] if "$" in path else []
    generators = list(obj.node.children("spec", "generators"))
    if all("{{" not in fill(path, parameters) for parameters in expanded) and all(
        kind in {"list", "git"} and all(options.get(key) is None for key in ("elementsYaml", "files"))
        for generator in generators
        for kind, options in generator.pairs()
    ):
        return []
    directories = [generator.get("git", "directories") for generator in generators]
    if _GENERATED_PATH.fullmatch(path) and generators and None not in directories:
        return [
            normpath(entry.text_at("path"))
            for generator in generators
            for entry in generator.children("git", "directories")
            if entry.text_at("exclude") != "true"
        ]
    return [_ANY_EXPRESSION.sub("**", path)]


def _generator_nodes(obj: Object) -> Iterator[Node]:
    return (node for generator in obj.node.children("spec", "generators") for node in nodes(generator))
