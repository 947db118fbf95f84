"""Divide the options into parts that each read one repository."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator
from pathlib import Path

from auditor.collectors.repository import Config, MergedConfig, Part, repositories
from auditor.evidence.context import CollectContext, RepositoryRoot


def divide(config: Config, context: CollectContext) -> list[Part]:
    """Return a part for each repository below `config.path`."""
    absent = list(_absent_folders(config, context))
    parts = [Part(absent=absent)] if absent else []
    roots = {folder for folder, _ in repositories(config, context.root)}
    by_root = {place.root: place for place in context.places if place.root.is_dir() and _is_below(place.root, roots)}
    nested = _nested_repositories(context.places)
    entries = config.entries if isinstance(config, MergedConfig) else [config]
    numbers: dict[Path, list[int]] = defaultdict(list)
    declaring = [entry for entry in entries if entry.migrations]
    for number, entry in enumerate(declaring):
        for folder, _ in repositories(entry, context.root):
            numbers[folder].append(number)
    for root, place in by_root.items():
        applying = {number for folder in (root, *root.parents) for number in numbers.get(folder, ())} if numbers else ()
        declared = {str(number): declaring[number].migrations for number in sorted(applying)}
        parts.append(Part(repository=place, nested=nested[root], entries=declared))
    own = context.place_of(context.root)
    if own.root not in by_root and _is_below(context.root.absolute(), roots):
        parts.append(Part(repository=own, nested=nested[own.root], only_rule_files=True))
    return parts


def _is_below(path: Path, folders: Collection[Path]) -> bool:
    """Return whether the path is one of the folders, or inside of one."""
    return path in folders or any(folder in folders for folder in path.parents)


def _nested_repositories(roots: Iterable[RepositoryRoot]) -> dict[Path, list[Path]]:
    """Return for each folder the roots of the repositories inside of it."""
    nested: dict[Path, list[Path]] = defaultdict(list)
    for repository in roots:
        for folder in repository.root.parents:
            nested[folder].append(repository.root)
    return nested


def _absent_folders(config: Config, context: CollectContext) -> Iterator[tuple[str, str]]:
    """Yield the repository and the path for globs without a match, and for configured folders that do not exist."""
    for path in [config.path] if isinstance(config.path, str) else config.path:
        folders = [folder for folder, _ in repositories(Config(path=path), context.root)]
        if not folders:
            yield context.place_of(context.root).name, path
        yield from ((context.place_of(folder).name, path) for folder in folders if not folder.is_dir())
