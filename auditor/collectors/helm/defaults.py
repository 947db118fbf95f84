"""Create the entries of `sources.helm.charts` for charts without configuration, based on GitOps deployments, file names
and folder names.

A chart gets the first of these values that exist: those of a deployment to production, those of a deployment that
names no environment, or its own values with a file for production beside it. Several such files give an unknown
result.
"""

import re
from collections.abc import Collection, Iterable, Iterator, Sequence
from os.path import normpath, relpath
from pathlib import Path

from auditor.analysis.kubernetes.applied.sources import EXTERNAL_FILE
from auditor.analysis.kubernetes.values_names import SUFFIXES, VALUES_FOLDERS, is_named_like_values
from auditor.analysis.vocabulary.stages import ends_with_other_environment, names_other_environment, names_production
from auditor.collectors.helm.chart import flatten_values
from auditor.collectors.helm.deployments import gitops
from auditor.collectors.helm.deployments.deliveries import CHART_FILE, Delivery
from auditor.collectors.helm.value_entries import MAX_VALUES_SIZE, ONE_OF
from auditor.model.configuration import Scope
from auditor.model.installation import InlineValues, Layer
from auditor.readers.text import files, globs
from auditor.readers.text.yaml import Node, TextError, parse

_EXAMPLE = re.compile(r"(?i)example|sample")
_VARIABLE = re.compile(r"\$\{\{[^{}]*\}\}|\$\{[^{}]*\}|\$\([^()]*\)|\$\w+|<[\w-]+>")
_VALUES_PATTERN = re.compile(r"(?!/|.*\.\.)[\w./-]{1,200}\*[\w./-]{0,200}")
_NOT_VALUES = re.compile(r"(?i)(?<![a-z])(?:secrets?|examples?|samples?|templates?|schema|enc)(?![a-z])")
"""Words in file names that show that the file does not contain the values of a deployment."""


def default_entries(
    chart: Path,
    deliveries: Sequence[Delivery],
    unread: Sequence[Path],
    base: Path,
    root: Path,
    *,
    values_files: Sequence[Path] = (),
    is_declared: bool = False,
    is_unused: bool = False,
    separate: Collection[str] = (),
) -> list[dict[str, object]]:
    """Return the entries of `sources.helm.charts` for a chart, with paths relative to `base`: one for each different
    deployment.

    Without a known deployment, the entry uses the default values, production values files beside the chart, and the
    setting that enables its rollout, unless one of these files contains it. Whether real deployments enable it is
    evaluated by a control. If the name of the chart or of a folder below `root` indicates testing or staging, or if the
    chart is for self-hosting, it counts as production only if a pipeline deploys it there.

    `unread`: files that may deploy the chart, but could not be read. They make its deployment unknown.
    `values_files`: the files that may be production's. With `is_declared`, each of them is.
    `is_unused`: whether the repository lists what it deploys to production, without this chart.
    `separate`: the releases that keep their own entry, even if another has the same values.
    """
    path = relpath(chart, base)
    if not deliveries and is_declared:
        return [{"path": path, "values": [relpath(file, base)]} for file in values_files]
    if not deliveries:
        names = [relpath(file, base) for file in values_files]
        overrides = gitops.find_override_settings(chart) if any(chart.glob(".argocd-source*")) else {}
        switch = _rollout_switch(chart, values_files)
        defaults: dict[str, object] = {
            "values": names if len(names) < 2 else [ONE_OF + ", ".join(names)],
            "values_assumed": len(names) == 1 or bool(switch),
            "production": _default_production(chart, unread, root, is_unused=is_unused),
            "set": switch | overrides,
        }
        return [{"path": path} | {key: value for key, value in defaults.items() if value}]
    entries: dict[str, dict[str, object]] = {}
    sources: list[Delivery | Path] = [*deliveries, *unread[:1]]
    # sorted by file, so that an unread file does not change the IDs of the other entries
    for source in sorted(sources, key=lambda way: way if isinstance(way, Path) else way.declared_in):
        if isinstance(source, Path):  # missing values make the result unknown, even if other files deploy the chart
            entries[""] = {
                "path": path,
                "values": [f"$values of {source.name}, which is unread"],
                "production": "unknown",
            }
            continue
        entry = {"path": path} | _describe_delivery(chart, source, base)
        # Releases with the same values have the same results, so one rendering stands for them.
        keys = ["values", "set", "changed_by", "default_values"]
        keys += ["release", "namespace"] if source.changed_by or source.release in separate else []
        identity = repr([entry.get(key) for key in keys])
        entries[identity] = entry | entries.get(identity, {})
    return list(entries.values())


def omit_delivered_values(entries: list[dict[str, object]]) -> list[dict[str, object]]:
    """Return entries without inline values, which can be secrets, and without what each audit reads from deliveries."""
    kept: list[dict[str, object]] = []
    for entry in entries:
        omitted = {"delivery", "set", "default_values", "digest_value"} if "delivery" in entry else set()
        values = entry.get("values")
        names = [layer for layer in values if isinstance(layer, str)] if isinstance(values, list) else []
        short = {key: value for key, value in (entry | {"values": names}).items() if key not in omitted and value != []}
        kept += [] if short in kept else [short]
    return kept


def _describe_delivery(chart: Path, delivery: Delivery, base: Path) -> dict[str, object]:
    """Return the keys of the entry for a delivery."""

    def describe(layer: Layer) -> object:
        if isinstance(layer, InlineValues):
            return {"inline": layer.inline}
        if EXTERNAL_FILE.match(layer) or layer.startswith(ONE_OF):
            return layer
        return relpath(delivery.repository / layer, base)

    options: dict[str, object] = {
        "values": list(map(describe, delivery.values)),
        "set": delivery.set,
        "release": delivery.release,
        "namespace": delivery.namespace,
        "changed_by": [relpath(file, base) for file in delivery.changed_by],
        "delivery": "" if delivery.is_from_script else relpath(delivery.declared_in, base),
    }
    entry = {key: value for key, value in options.items() if value}
    if delivery.is_from_script and not delivery.production:  # it may only be for a developer's machine
        entry["values_assumed"] = True
    if not delivery.default_values:
        entry["default_values"] = False
    if delivery.is_object and not delivery.gets_digest and _omits_digest(chart, delivery):
        entry["digest_value"] = ""
    return entry


def _omits_digest(chart: Path, delivery: Delivery) -> bool:
    """Return whether a deployment has no value for a digest, or leaves one empty. An example digest would hide this."""
    given = _flatten(parse_file(chart / "values.yaml")) if delivery.default_values else {}
    for layer in delivery.values:
        if isinstance(layer, InlineValues):
            given |= _flatten(parse(layer.inline))
        elif not EXTERNAL_FILE.match(layer):
            given |= _flatten(parse_file(delivery.repository / layer))
    digests = [value for key, value in (given | delivery.set).items() if f".{key}".endswith(".image.digest")]
    return not digests or not {"", "null", "~"}.isdisjoint(digests)


def _flatten(documents: list[Node]) -> dict[str, str]:
    return {key: node.text for document in documents[:1] for key, node in flatten_values(document, "", 0)}


def _default_production(chart: Path, unread: Sequence[Path], root: Path, *, is_unused: bool) -> str:
    """Return the `production` option for a chart without a known deployment, "" for production."""
    if unread:
        return "unknown"
    return "if_deployed" if is_unused or _is_named_for_testing(chart, root) or _is_for_self_hosting(chart, root) else ""


def _is_for_self_hosting(chart: Path, root: Path) -> bool:
    """Return whether a chart is offered to others: it has a README, and values only as an example for its users."""
    others = [file.name for file in _find_values_files(chart) if file != chart / "values.yaml"]
    has_only_examples = bool(others) and all(map(_EXAMPLE.search, others)) and (chart / "README.md").is_file()
    return has_only_examples and not find_production_values(chart, root)


def _is_named_for_testing(chart: Path, root: Path) -> bool:
    """Return whether the name of the chart, or of a folder that contains it, indicates an environment other than
    production."""
    names = [document.text_at("name") for document in parse_file(chart / CHART_FILE)]
    return is_production_name([*names, *folder_names(chart, root)]) is False


def folder_names(path: Path, root: Path) -> Iterator[str]:
    """Yield the names of a folder and its parents up to the repository, innermost first."""
    for folder in (path, *path.parents):
        if folder == root or (folder / ".git").exists():
            break
        yield folder.name


def is_production_name(names: Iterable[str]) -> bool | None:
    """Return whether the first of these names that indicates an environment indicates production. Return None if none
    does."""
    return next(
        (names_production(name) for name in names if ends_with_other_environment(name) or names_production(name)), None
    )


def find_production_values(chart: Path, root: Path) -> list[Path]:
    """Return the values files for production in the folder of the chart, such as `values-prod.yaml` and
    `env/prod.yaml`. Also search the parent folder, unless it contains other charts."""
    files = [file for file in _find_values_files(chart) if names_production(_environment_name(file))]
    parent = chart.parent
    if chart != root and _is_only_chart(chart):
        keys = {key for document in parse_file(chart / "values.yaml")[:1] for key, _ in document.pairs()}
        files += [
            file
            for file in _find_values_files(parent)
            if names_production(_environment_name(file))
            and not keys.isdisjoint(key for document in parse_file(file)[:1] for key, _ in document.pairs())
        ]
    return files


def list_declared_values(scope: Scope, base: Path) -> list[Path]:
    """Return the existing files in `scope.production.values`. `base`: the folder of the configuration."""
    paths = (path for pattern in scope.production.values or () for path in globs.find(pattern, base))
    return sorted({Path(normpath(path.absolute())) for path in paths if path.is_file()})


def find_declared_values(chart: Path, scope: Scope, base: Path) -> list[Path]:
    """Return the files in `scope.production.values` that belong to a chart: those in it, and those for which it is the
    only chart beside them. `base`: the folder of the configuration."""
    files = list_declared_values(scope, base)
    beside = set(_find_values_files(chart.parent)) if files and _is_only_chart(chart) else set()
    return [file for file in files if file.is_relative_to(chart) or file in beside]


def list_possible_values(folder: Path) -> list[Path]:
    """Return the values files in a folder whose names do not show that they are for another environment."""
    names = {file: _environment_name(file) for file in _find_values_files(folder) if file != folder / "values.yaml"}
    return [file for file, name in names.items() if name and not names_other_environment(name)]


def _is_only_chart(chart: Path) -> bool:
    return sum((folder / CHART_FILE).is_file() for folder in _list_folder(chart.parent)) == 1


def choose_production_file(path: str, root: Path) -> str:
    """Return the only values file for production that a path such as `values-$STAGE.yaml` matches, otherwise the path."""
    pattern, count = _VARIABLE.subn("*", path)
    if count != 1 or not _VALUES_PATTERN.fullmatch(pattern):
        return path
    start, _, end = pattern.removeprefix("./").partition("*")
    names = [file.relative_to(root).as_posix() for file in root.glob(pattern) if file.suffix in {".yaml", ".yml"}]
    parts = {name: name.removeprefix(start).removesuffix(end) for name in names}
    matching = [name for name, part in parts.items() if names_production(part) and not _NOT_VALUES.search(part)]
    return matching[0] if len(matching) == 1 else path


def _find_values_files(folder: Path) -> Iterator[Path]:
    """Yield the files in a folder whose names, or whose folders' names, indicate values for an environment."""
    for path in _list_folder(folder):
        if is_named_like_values(path.name):
            yield path
        elif path.name in VALUES_FOLDERS:
            for inner in _list_folder(path):
                yield from [inner] if inner.suffix in SUFFIXES else filter(Path.is_file, [inner / "values.yaml"])


def _environment_name(file: Path) -> str:
    """Return the part of a path that names the environment: `prod` for `values-prod.yaml` and `prod/values.yaml`.
    Return "" for files that do not contain complete values."""
    if _NOT_VALUES.search(file.stem):
        return ""
    return file.parent.name if file.stem == "values" else file.stem


def _list_folder(folder: Path) -> list[Path]:
    try:
        return sorted(folder.iterdir())
    except OSError:  # not a folder, or not readable: the chart's own gap reports that
        return []


def parse_file(path: Path) -> list[Node]:
    """Parse a file of a chart. Return an empty list if it cannot be read; the chart's own gap reports that."""
    try:
        return parse(files.read(path, root=path.parent, limit=MAX_VALUES_SIZE))
    except files.Unreadable, TextError:
        return []


def _rollout_switch(chart: Path, values_files: Sequence[Path]) -> dict[str, str]:
    """Return the setting that enables the rollout of a chart, if it is disabled by default and no values file sets
    it."""
    for name, node in [pair for document in parse_file(chart / "values.yaml")[:1] for pair in document.pairs()]:
        if "rollout" in name.lower() and "." not in name and node.raw_text_at("enabled") == "false":
            settings = [document.get(name, "enabled") for file in values_files for document in parse_file(file)[:1]]
            return {} if any(settings) else {f"{name}.enabled": "true"}
    return {}
