"""Find the sources in a folder without `auditor.yaml`. Each collector selects the files that it can read."""

import json
from collections.abc import Collection
from pathlib import Path

from auditor import collectors
from auditor.analysis.production.mentions import UNDECLARED
from auditor.discovery.base import Discovery, File, Presence, Tree
from auditor.model.configuration import Scope
from auditor.model.evidence import KINDS, Assumed
from auditor.readers.folders import BeyondLimit, walk_names
from auditor.readers.git.placeholders import mark_searches
from auditor.readers.text.flow_style import flow_style
from auditor.readers.text.unchanged_folder import ListedFile
from auditor.readers.text.yaml import Node
from auditor.words import and_more

MOST_NAMED = 5


class DiscoveryResult:
    """The sources in a folder.

    `base`: folder to which the paths in `sources` are relative (default: `root`). `repository`: treat the folder as a
    repository, whatever it contains. `only`: the name of the only collector to search for. For the other
    arguments, see `Tree`.
    """

    def __init__(
        self,
        root: Path,
        base: Path | None = None,
        *,
        repository: bool = False,
        only: str = "",
        scope: Scope = UNDECLARED,
        outside_charts: Collection[Path] = (),
        chart_entries: Collection[Node] = (),
    ) -> None:
        self.tree = Tree(root, base or root, scope, outside_charts, chart_entries)
        self.by_collector: dict[str, Discovery] = {
            collector.name: collector.discover(self.tree)
            for collector in sorted(collectors.load_all().values(), key=_evidence_order)
            if collector.discover is not None
        }
        with mark_searches("sources"):
            self._search(only)
        self.tree.require_used_files()
        if repository:
            self.tree.repositories.add(root)

    def _search(self, only: str) -> None:
        files, unlisted = _list_files(self.tree, self.by_collector.values())
        if only:
            self.by_collector = {only: self.by_collector[only]}
        skipped = _skip_unused_folders(self.tree, files)
        discoveries = self.by_collector.values()
        _show_files(files, unlisted, discoveries)
        self._load_present(files, unlisted)
        while added := {path for discovery in discoveries for path in discovery.leads_to()} - self.tree.used:
            self.tree.used |= added
            if _enter_folders(skipped, added):
                for discovery in discoveries:
                    discovery.see_entered()
                self._load_present(files, unlisted)
        for discovery in discoveries:
            discovery.settle()
        self.tree.repositories.update(path for discovery in discoveries for path in discovery.repositories())

    def _load_present(self, files: list[File], unlisted: dict[File, bool]) -> None:
        """Replace each `Presence` that has found a file with its discovery."""
        if loaded := {
            name: discovery.load()
            for name, discovery in self.by_collector.items()
            if isinstance(discovery, Presence) and discovery.is_present
        }:
            _show_files(files, unlisted, loaded.values())
            self.by_collector |= loaded

    @property
    def left_out(self) -> dict[str, list[Path]]:
        """Return the files and folders with examples, tests and archives that each collector ignores, by collector."""
        return {name: discovery.left_out for name, discovery in self.by_collector.items() if discovery.left_out}

    @property
    def incomplete(self) -> bool:
        """Return whether an unreadable file may define what counts as production."""
        return any(discovery.incomplete() for discovery in self.by_collector.values())


def _list_files(tree: Tree, discoveries: Collection[Discovery]) -> tuple[list[File], dict[File, bool]]:
    """Return the files and the folders that cannot be listed, and for each such folder whether a limit is the cause."""
    files, unlisted = [], {}
    for item in walk_names(tree.root):
        if isinstance(item, ListedFile):
            file = File(tree, item.folder, item.entry.name, item.name, is_link=item.entry.is_symlink())
        else:
            file = File(tree, item[0].parent, item[0].name, tree.relative_path(item[0]))
            unlisted[file] = isinstance(item, BeyondLimit)
        files.append(file)
    for discovery in discoveries:
        for file in filter(discovery.owns_file, files):
            file.owners += (discovery,)
    return files, unlisted


def _skip_unused_folders(tree: Tree, files: list[File]) -> list[File]:
    """Mark and return the files in examples, tests and archives, except those that are part of a chart in use."""
    charts = tuple(
        file.relative.removesuffix(file.name)
        for file in files
        if file.name == "Chart.yaml" and (tree.in_use(file.folder) or tree.in_use(file.path))
    )
    for file in files:
        folder = tree.find_unused_folder(file.relative.rpartition("/")[0])
        if folder and not file.relative.startswith(charts):
            file.skipped_folder = folder
    return [file for file in files if file.skipped_folder]


def _enter_folders(skipped: list[File], used: set[Path]) -> bool:
    """Stop skipping the folders that contain a used file. Return whether there are any."""
    names = {path.name for path in used} if skipped else set()
    folders = {file.skipped_folder for file in skipped if file.name in names and file.path in used} - {""}
    for file in skipped:
        if file.skipped_folder in folders:
            file.skipped_folder = ""
    return bool(folders)


def _show_files(files: list[File], unlisted: dict[File, bool], discoveries: Collection[Discovery]) -> None:
    """Pass each file to all discoveries."""
    readers = [discovery.see for discovery in discoveries]
    for file in files:
        if file in unlisted:
            for discovery in discoveries:
                discovery.add_unlisted_folder(file, bounded=unlisted[file])
        else:
            for see in readers:
                see(file)


def _evidence_order(collector: collectors.Collector) -> int:
    """Return the position of the collector's first fact type in the evidence document."""
    kind = collector.KINDS[0]
    if kind not in KINDS:
        raise LookupError(
            f"The collector {collector.name} reads {kind}, which auditor/model/evidence.py does not contain."
        )
    return list(KINDS).index(kind)


def sources(result: DiscoveryResult) -> dict[str, object]:
    """Return the `sources` section of an `auditor.yaml` for the folder, as plain data."""
    return {name: options for name, discovery in result.by_collector.items() if (options := discovery.sources())}


def notes(result: DiscoveryResult) -> list[Assumed]:
    """Return the assumptions that were made. The last ones name the ignored examples, tests and archives."""
    out = [note for discovery in result.by_collector.values() for note in discovery.notes()]
    for name, left_out in result.left_out.items():
        paths = [result.tree.relative_path(path) for path in left_out]
        value = json.dumps(paths[:MOST_NAMED])[:-1] + and_more(len(paths) - MOST_NAMED, ", ", commas=False) + "]"
        line = f"sources: {{{name}: {flow_style(result.by_collector[name].options(paths[:1]))}}}"
        relation = "may have files for" if result.by_collector[name].lists_unread_folders else "are not in"
        what = f"{result.tree.name_dependencies(left_out)}examples, tests and archives that {relation} sources.{name}"
        values = tuple(paths[:MOST_NAMED])
        out.append(Assumed(what=what, value=value, line=line, code="source.ignored-folders", values=values))
    return out
