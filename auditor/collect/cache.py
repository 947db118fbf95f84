"""A cache of what the collectors of files yielded, for `auditor check`, which reads two similar folders."""

import os
from collections.abc import Callable
from contextlib import nullcontext
from functools import partial
from typing import Any

import msgspec
from msgspec import Struct

from auditor.collect.document import repository_folders
from auditor.collect.runner import EvidenceBuilder, Task
from auditor.collect.unread_files import UnreadFiles, list_checkouts
from auditor.discovery import unsupported_deployments
from auditor.evidence import other_side
from auditor.evidence.context import CollectContext
from auditor.evidence.ledger import SourceLedger
from auditor.readers.git.placeholders import mark_searches
from auditor.readers.text import files

_INPUT = (
    "as_of",
    "scope",
    "places",
    "own",
    "risk_paths",
    "rule_paths",
    "tools",
    "period",
    "products",
    "older",
    "deployed_merges",
)
"""Fields of the context that change what the collectors of files yield."""


class _Entry(Struct, frozen=True):
    output: Any
    ledger: SourceLedger
    opened: files.Opened
    """The files that the collector opened or searched."""


class CollectorCache:
    """Keeps the output of each collector while the first folder is read, and reuses it for the second one."""

    def __init__(self) -> None:
        self.touched: other_side.Touched | None = None
        """Compares the folders, None while the first one is read."""
        self._entries: dict[bytes, _Entry] = {}
        self._comparison = object()

    def begin(self) -> None:
        """Clear the cache before another first folder is read."""
        self.touched = None
        self._entries.clear()
        self._comparison = object()

    def search[T](self, key: bytes, search: Callable[[], T]) -> T:
        """Return what `search` finds in the folder, or found in the first folder if the change cannot affect it. The
        result must not contain absolute paths. `key`: a name, and all input except the files."""
        entry = self._entries.get(key)
        if entry is None or self.touched is None or self.touched(entry.opened, ()):
            with files.track_opened_files() as opened:
                entry = _Entry(search(), SourceLedger(), opened)
            if self.touched is None:
                self._entries[key] = entry
        found: T = entry.output
        return found

    def add_unread_files(self, unread: UnreadFiles, context: CollectContext) -> None:
        """Add the files that no collector reads. The search for deployment tools opens most files, so it is reused."""
        for root, prefix, is_outermost in list_checkouts(context, repository_folders(context)):
            unread.add_checkout(root, prefix, False, context.products)
            if is_outermost:
                key = os.fsencode(f"deployments {root.name} {prefix}")
                unread.add_files(self.search(key, partial(unsupported_deployments.find, root, prefix)))

    def read(self, tasks: list[Task], context: CollectContext) -> tuple[EvidenceBuilder, list[Task]]:
        """Run the collectors of files separately. Return the evidence and the remaining tasks."""
        of_files = [task for task in tasks if list(task.aspects) == ["design"] and not task.collector.NEEDS]
        gathered, ledgers = EvidenceBuilder(), []
        for number, task in enumerate(of_files):
            context.progress(task.name)
            output, ledger = self.run(number, task, context, _gather)
            if output.stopped or not gathered.merge(output):
                return EvidenceBuilder(), tasks  # if they run together, the error names the two sources
            ledgers.append(ledger)
        for ledger in ledgers:
            context.ledger.merge(ledger)
        return gathered, [task for task in tasks if task not in of_files]

    def run[T](
        self, number: int, task: Task, context: CollectContext, read: Callable[[Task, CollectContext], T]
    ) -> tuple[T, SourceLedger]:
        """Return the output of `read` and its sources, or those of the first folder if the change cannot affect them."""
        key = read.__name__.encode() + _key(number, task, context)
        entry = self._entries.get(key)
        compare = self.touched
        if entry is not None and compare is not None and not compare(entry.opened, entry.ledger.sources.values()):
            return entry.output, entry.ledger
        separate = context.separate()
        run = other_side.CollectorRun((self._comparison, key), compare)
        with other_side.activate(run), files.track_opened_files() as opened:
            output = read(task, separate)
        if self.touched is None:
            self._entries[key] = _Entry(output, separate.ledger, opened)
        return output, separate.ledger


def _gather(task: Task, context: CollectContext) -> EvidenceBuilder:
    gathered = EvidenceBuilder()
    gathered.compress_late()
    with mark_searches("manifests") if task.collector.name == "kubernetes" else nullcontext():
        gathered.run(task, context)
    return gathered


def _key(number: int, task: Task, context: CollectContext) -> bytes:
    """Return all input of a collector, with paths relative to the folder."""
    return msgspec.json.encode(
        (number, task.name, task.options, {name: getattr(context, name) for name in _INPUT}),
        enc_hook=lambda path: os.path.relpath(path, context.root),
        order="deterministic",
    )
