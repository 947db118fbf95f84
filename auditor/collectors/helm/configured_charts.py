"""Complete the charts in auditor.yaml with deployments and post-renderers that their entries do not name."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from os.path import normpath
from pathlib import Path

from msgspec.structs import replace

from auditor.collectors.helm.value_entries import POST_RENDERED
from auditor.readers.text import globs
from auditor.readers.text.node_builder import build_node
from auditor.readers.text.yaml import Node

_DEPLOYMENT_KEYS = ("release", "namespace", "values", "set")
"""The keys that tell the deployments of a chart apart, the most reliable first."""
Discover = Callable[[Path, bool], list[dict[str, object]]]


def find_charts(root: Path, path: str) -> list[Path]:
    """Return the folders that the `path` of an entry stands for."""
    if not globs.has_pattern(path, root):
        return [(root / path).absolute()]
    return [folder.absolute() for folder in globs.find(path, root) if (folder / "Chart.yaml").is_file()]


def complete_charts(options: Node, root: Path, discover: Discover) -> Node:
    """Return the options of `sources.helm` with what the files of the repository add. `discover` returns the entries
    for the production deployments of a chart, with or without those of commands."""
    configured = list(options.children("charts"))
    charts: list[Node] = []
    changing: dict[str, Node] = {}
    matched: set[str] = set()
    for entry in _update_values(configured, root, discover):
        path, is_open = entry.text_at("path"), entry.text_at("production") == "if_deployed"
        folders = find_charts(root, path) if path else []
        versions: dict[Path, list[Node]] = {}
        for folder in folders:
            found = [build_node(item, entry) for item in discover(Path(normpath(folder)), not is_open)]
            if is_open and found:
                guesses = dict.fromkeys(("production", "values", "values_assumed", "set"))
                versions[folder] = [_update(entry, guesses | dict(item.pairs())) for item in found]
                matched.update(map(_text, found))
            elif entry.text_at("production").lower() != "false" and any(map(_is_changed, found)):
                changing |= {_text(item): item for item in found if _is_changed(item)}
                closest = _find_closest(entry, found)
                versions[folder] = list({_text(item): item for item in _add_changes(entry, closest)}.values())
                matched.update(map(_text, closest))
        if not versions:
            charts.append(entry)
            continue
        for folder in folders:
            charts += [_update(item, {"path": _relative(folder, root)}) for item in versions.get(folder, [entry])]
    charts += [item for text, item in changing.items() if text not in matched]
    return options if charts == configured else _update(options, {"charts": charts})


def _update_values(entries: list[Node], root: Path, discover: Discover) -> Iterator[Node]:
    """Yield the entries with the values of their deployments. Further entries come last, so that IDs stay the same."""
    from auditor.collectors.helm.configured_values import Changes, compare_values

    paths = [find_charts(root, entry.text_at("path")) if _is_valid(entry) else [] for entry in entries]
    folders = [[Path(normpath(path)) for path in group] for group in paths]
    changes: list[dict[Path, list[Changes]]] = [{} for _ in entries]
    for folder in dict.fromkeys(folder for group in folders for folder in group):
        numbers = [number for number, group in enumerate(folders) if folder in group]
        own = [entries[number] for number in numbers]
        found = [build_node(item, own[0]) for item in discover(folder, False)]
        for number, versions in zip(numbers, compare_values(own, found, folder, root), strict=True):
            changes[number][folder] = versions
    further: list[Node] = []
    for entry, by_folder in zip(entries, changes, strict=True):
        if not any(map(any, by_folder.values())):
            yield entry
            continue
        for folder, versions in by_folder.items():
            first, *others = (_update(entry, item | {"path": _relative(folder, root)}) for item in versions)
            yield first
            further += others
    yield from further


def _is_valid(entry: Node) -> bool:
    """Return whether an entry has a path and well-formed values. Others stay unchanged, so that validation fails."""
    values, settings = entry.get("values"), entry.get("set")
    return (
        bool(entry.text_at("path"))
        and (values is None or values.items is not None)
        and (settings is None or settings.entries is not None)
        and all(node.kind == "scalar" for node in (*entry.children("values"), *dict(entry.pairs("set")).values()))
    )


def _relative(folder: Path, root: Path) -> str:
    return (folder.relative_to(root) if folder.is_relative_to(root) else folder).as_posix()


def _find_closest(entry: Node, found: list[Node]) -> list[Node]:
    """Return the deployments that agree best with what an entry sets."""
    ranks = [[_text(entry.get(key)) in {"", _text(item.get(key))} for key in _DEPLOYMENT_KEYS] for item in found]
    return [item for item, rank in zip(found, ranks, strict=True) if rank == max(ranks)]


def _add_changes(entry: Node, deployments: list[Node]) -> Iterator[Node]:
    """Yield an entry with the changes of each deployment. `changed_by: []` declares only programs to be harmless."""
    listed = _texts(entry, "changed_by")
    is_answered = entry.get("changed_by") is not None and not listed
    for item in deployments:
        changes: dict[str, object] = {}
        if manifests := _texts(item, "changed_by"):
            changes = {key: entry.get(key) or item.get(key) for key in ("release", "namespace")}
            changes["changed_by"] = list(dict.fromkeys([*manifests, *listed]))
        if _programs(item) and not is_answered and not _programs(entry):
            changes["values"] = [*_programs(item), *entry.children("values")]
        yield _update(entry, changes)


def _is_changed(entry: Node) -> bool:
    return bool(_texts(entry, "changed_by") or _programs(entry))


def _programs(entry: Node) -> list[str]:
    return [name for name in _texts(entry, "values") if name.endswith(POST_RENDERED)]


def _texts(entry: Node, key: str) -> list[str]:
    return [node.text for node in entry.children(key)]


def _text(node: Node | None) -> str:
    return "" if node is None else repr(node.plain())


def _update(node: Node, changes: Mapping[str, object]) -> Node:
    """Return a mapping with other values. None removes a key."""
    return replace(node, entries=build_node({**dict(node.pairs()), **changes}, node).entries)
