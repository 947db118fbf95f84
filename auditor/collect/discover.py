"""Find the sources in a folder without `auditor.yaml`. Each collector selects the files that it can read."""

from __future__ import annotations

import json
from pathlib import Path

from auditor import collectors
from auditor.discovery.base import Discovery, File, Tree
from auditor.model.evidence import KINDS, Assumed
from auditor.readers.folders import BeyondLimit, walk
from auditor.readers.text.flow_style import flow_style

MOST_NAMED = 5


class DiscoveryResult:
    """The sources in a folder.

    `base`: folder to which the paths in `sources` are relative (default: `root`). `repository`: treat the folder as a
    repository, whatever it contains.
    """

    def __init__(self, root: Path, base: Path | None = None, *, repository: bool = False) -> None:
        self.tree = Tree(root, base or root)
        self.by_collector: dict[str, Discovery] = {
            collector.name: collector.discover(self.tree)
            for collector in sorted(collectors.load_all().values(), key=_evidence_order)
            if collector.discover is not None
        }
        discoveries = list(self.by_collector.values())
        for entry in walk(root):
            path, reason = entry if isinstance(entry, tuple) else (entry, "")
            file = File(path, root, [discovery for discovery in discoveries if discovery.owns(path)])
            for discovery in discoveries:
                if reason:
                    discovery.add_unlisted_folder(file, bounded=isinstance(entry, BeyondLimit))
                else:
                    discovery.see(file)
        while added := {path for discovery in discoveries for path in discovery.leads_to()} - self.tree.used:
            self.tree.used |= added
        for discovery in discoveries:
            discovery.settle()
        self.tree.repositories.update(path for discovery in discoveries for path in discovery.repositories())
        if repository:
            self.tree.repositories.add(root)

    @property
    def left_out(self) -> dict[str, list[Path]]:
        """Return the files in examples, tests and archives that each collector ignores, by collector."""
        return {name: discovery.left_out for name, discovery in self.by_collector.items() if discovery.left_out}

    @property
    def incomplete(self) -> bool:
        """Return whether an unreadable file may define what counts as production."""
        return any(discovery.incomplete() for discovery in self.by_collector.values())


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
        value = json.dumps(paths[:MOST_NAMED])[:-1] + (
            f", and {len(paths) - MOST_NAMED} more]" if len(paths) > MOST_NAMED else "]"
        )
        line = f"sources: {{{name}: {flow_style(result.by_collector[name].options(paths[:1]))}}}"
        out.append(Assumed(what=f"examples, tests and archives that are not in sources.{name}", value=value, line=line))
    return out
