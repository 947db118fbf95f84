"""Determines the parameters that the generators of an ApplicationSet produce."""

import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from itertools import islice
from os.path import normpath
from pathlib import Path
from typing import Any

from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.values import items
from auditor.readers.text import files
from auditor.readers.text.yaml import Node, TextError, parse

Parameters = dict[str, str]
"""Name in an expression, such as `path.basename` -> value."""
MAX_PARAMETERS = 2_000
EXPRESSION = re.compile(r"\{\{([^{}]*)\}\}")
_INDEX = re.compile(r"index\s+\.?([\w.]+)\s+\"?(\w+)\"?")
_BRACKETS = re.compile(r"^path(?:\.segments)?\[(\d+)\]$")
_NOT_NORMAL = re.compile(r"[^-a-z0-9.]")


def fill(text: str, parameters: Mapping[str, str]) -> str:
    """Return a text with the known expressions replaced."""
    return EXPRESSION.sub(lambda match: _evaluate(match, parameters), text)


def _evaluate(expression: re.Match[str], parameters: Mapping[str, str]) -> str:
    """Return the value of a parameter or of a function of parameters, otherwise the expression."""
    name = expression_name(expression[1])
    if name in parameters or not parameters or " " not in name:
        return parameters.get(name, expression[0])
    from auditor.analysis.kubernetes.template_functions import evaluate, is_unknown, to_text

    data: dict[str, Any] = {}
    for key, text in sorted(parameters.items(), reverse=True):  # `path.basename` takes precedence over `path`
        *parents, last = key.split(".")
        mapping = data
        for parent in parents:
            mapping = mapping.setdefault(parent, {})
        mapping.setdefault(last, text)
    value = to_text(evaluate(expression[1].strip(" -"), {"$": [data], ".": [data]}))
    return expression[0] if is_unknown(value) else value


def expression_name(expression: str) -> str:
    """Return the name in an expression, such as `env` for `{{env}}` and `{{- .env }}`."""
    name = expression.strip(" -")
    if (index := _INDEX.fullmatch(name)) is not None:
        return f"{index[1]}.{index[2]}"
    if (index := _BRACKETS.match(name.removeprefix("."))) is not None:
        return f"path.segments.{index[1]}"
    return name.removeprefix(".")


def deploys_previews(obj: Object) -> bool:
    """Return whether an object is an ApplicationSet that only generates Applications for pull requests."""
    generators = list(items(obj.node, "spec", "generators")) if obj.kind == "ApplicationSet" else []
    return bool(generators) and all(
        any(part.get("pullRequest") is not None for part in (generator, *items(generator, "matrix", "generators")))
        for generator in generators
    )


def generate_parameters(obj: Object, home: Path) -> list[Parameters]:
    """Return the parameters of each Application that an ApplicationSet generates. `home`: the root of the repository
    that its generators read. Parameters that only a cluster or server knows are missing."""
    return [
        parameters
        for generator in items(obj.node, "spec", "generators")
        for parameters in islice(_generate(generator, home, {}), MAX_PARAMETERS)
    ]


def has_unread_generator(obj: Object, home: Path) -> bool:
    """Return whether a cluster or server adds Applications to those of `generate_parameters`, other than previews."""
    return any(
        all(generator.get(kind) is None for kind in ("list", "git", "pullRequest"))
        and not any(_generate(generator, home, {}))
        for generator in items(obj.node, "spec", "generators")
    )


# upstream: argoproj/argo-cd applicationset/generators, since 2.3
def _generate(generator: Node, home: Path, known: Parameters) -> Iterator[Parameters]:
    """Return the parameters of one generator. `known`: those of the generators before it in a matrix."""
    for element in items(generator, "list", "elements"):
        yield dict(_flatten(element))
    git = generator.get("git")
    if git is not None:
        yield from generate_folders(git, home, known)
        yield from _files(git, home, known)
    for kind in ("matrix", "merge"):
        children = list(items(generator, kind, "generators"))
        if len(children) > 1:
            yield from _combine(children, home, known, generator.texts_at(kind, "mergeKeys"))


def _combine(children: list[Node], home: Path, known: Parameters, merge_keys: list[str]) -> Iterator[Parameters]:
    """Return each combination in a matrix, or the first generator's parameters with those of the others that have the
    same `mergeKeys`."""
    for first in _generate(children[0], home, known):
        if not merge_keys:
            others = _generate(children[1], home, known | first)
            yield from (first | other for other in others)
            continue
        merged = dict(first)
        for child in children[1:]:
            for other in _generate(child, home, known):
                if all(other.get(key) == first.get(key) for key in merge_keys):
                    merged |= other
        yield merged


def generate_folders(git: Node, home: Path, known: Parameters) -> Iterator[Parameters]:
    """Return the parameters of each folder that matches `directories`."""
    patterns = [
        (fill(entry.text_at("path"), known).strip("/"), entry.text_at("exclude") == "true")
        for entry in items(git, "directories")
    ]
    excluded = {folder for pattern, exclude in patterns if exclude for folder in _glob(home, pattern)}
    included = {folder for pattern, exclude in patterns if not exclude for folder in _glob(home, pattern)}
    for folder in sorted(included - excluded):
        if folder.is_dir() and not any(part.startswith(".") for part in folder.relative_to(home).parts):
            yield _path_parameters(folder.relative_to(home).as_posix())


def _files(git: Node, home: Path, known: Parameters) -> Iterator[Parameters]:
    """Return the content of each file that matches `files`, with the parameters of its folder."""
    for entry in items(git, "files"):
        for file in sorted(_glob(home, fill(entry.text_at("path"), known).strip("/"))):
            if not file.is_file():
                continue
            folder = _path_parameters(file.parent.relative_to(home).as_posix()) | {"path.filename": file.name}
            try:
                documents = parse(files.read(file, root=home))
            except files.Unreadable, TextError:
                yield folder
                continue
            for document in documents:
                for content in document.items if document.items is not None else [document]:
                    yield dict(_flatten(content)) | folder


def _glob(home: Path, pattern: str) -> list[Path]:
    if pattern and "{{" not in pattern and ".." not in pattern:
        with suppress(ValueError, NotImplementedError, OSError):
            return list(islice(home.glob(pattern), MAX_PARAMETERS))
    return []


def _path_parameters(path: str) -> Parameters:
    parts = normpath(path).split("/")
    return {
        "path": path,
        "path.path": path,
        "path.basename": parts[-1],
        "path.basenameNormalized": _NOT_NORMAL.sub("-", parts[-1].lower()),
        **{f"path.segments.{number}": part for number, part in enumerate(parts)},
    }


def _flatten(node: Node, prefix: str = "") -> Iterator[tuple[str, str]]:
    """Return the scalars in a mapping, each with its path, such as `cluster.name`."""
    for key, value in node.pairs():
        if value.entries is not None:
            yield from _flatten(value, f"{prefix}{key}.")
        elif value.kind == "scalar":
            yield prefix + key, value.text
