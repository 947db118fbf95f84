"""Reuse the objects of unchanged manifests for the newer side of a change in `auditor check`.

Only the objects of the edited files are built again, and those for which a kustomization sets new tags or digests. All
files are read again after other edits of a kustomization, or if an edited file was also read for another purpose, for
example as a patch, an Application or a source of variables.
"""

import hashlib
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from copy import copy
from itertools import groupby
from os.path import normpath, relpath
from pathlib import Path

from msgspec import Struct
from msgspec.structs import asdict, replace

from auditor.analysis.kubernetes.objects import Manifests
from auditor.collectors.kubernetes.manifests.kustomize.building import Build, Step, Way
from auditor.evidence import other_side
from auditor.evidence.context import CollectContext
from auditor.evidence.ledger import SourceLedger
from auditor.readers.text import files, memo
from auditor.readers.text.document import Document

Rebuild = Callable[[Document, list[Way]], Manifests | None]
"""Returns the objects of another version of a file and of its ways, None if this version can affect other files."""
_LISTS = tuple(name for name, value in asdict(Manifests()).items() if isinstance(value, list))
_FILE_BYTES = 2_000
"""Memory for the objects of a file, without its text and its parsed YAML."""
_CHARACTER_BYTES = 15
"""Memory for a character of a typical manifest, with its share of the parsed YAML."""


class _Part(Struct, frozen=True):
    """The entries that one file has added to the lists of the manifests."""

    rebuild: Rebuild
    ways: list[Way]
    positions: dict[str, slice]

    def has_changes(self, steps: dict[int, Step]) -> bool:
        """Return whether one of the changes with these `id`s applies to the file."""
        return bool(steps) and any(id(change) in steps for way in self.ways for _, change in way.steps)

    def update(self, manifests: Manifests, newer: Document, steps: dict[int, Step]) -> bool:
        """Replace the entries, and return whether this is possible. `steps`: `id` of a change -> its new version."""
        ways = [replace(way, steps=tuple(steps.get(id(step[1]), step) for step in way.steps)) for way in self.ways]
        if (rebuilt := self.rebuild(newer, ways)) is None:
            return False
        for field, position in self.positions.items():
            getattr(manifests, field)[position] = getattr(rebuilt, field)
        return True


class Recording:
    """The objects of all files before they are divided by environment, and what they depend on."""

    def __init__(self, root: Path, *, is_kept: bool = False) -> None:
        self.manifests = Manifests()
        self._built: tuple[Build, set[str]] | None = None
        self._root, self._is_kept = root, is_kept
        self._opened: files.Opened = set()
        self._tracker: files.Opened = set()
        self._sources: dict[Path, str] = {}
        self._kustomizations: dict[Path, str] = {}
        self._parts: dict[Path, _Part] = {}

    @contextmanager
    def track_shared_files(self) -> Iterator[None]:
        """Record that all objects can depend on the files that are read within the context."""
        if not self._is_kept:
            yield
            return
        with files.track_opened_files() as self._tracker:
            yield
        self._opened |= self._tracker

    def keep_build(self, build: Build, image_sources: set[str]) -> None:
        """Keep the arguments of `update_versions`."""
        self._built = (build, image_sources) if self._is_kept else None

    def read_kustomization(self, path: Path, context: CollectContext) -> Document | None:
        """Return a kustomization without counting it as a shared file, None if it cannot be read."""
        self._opened |= self._tracker
        document = self._read(path, context, self._kustomizations)
        self._tracker.clear()
        return document

    def read_file(self, path: Path, context: CollectContext) -> Document | None:
        """Return a file that is read for its own objects, None if it cannot be read."""
        return self._read(path, context, self._sources)

    def _read(self, path: Path, context: CollectContext, sources: dict[Path, str]) -> Document | None:
        try:
            document = context.document(path)
        except files.Unreadable:  # reported when the file is parsed
            return None
        if self._is_kept:
            sources[path] = document.source
        return document

    @contextmanager
    def track_objects(self, path: Path, ways: list[Way], rebuild: Rebuild) -> Iterator[None]:
        """Record that the entries which are added to the manifests within the context belong to one file."""
        starts = {name: len(getattr(self.manifests, name)) for name in _LISTS} if self._is_kept else {}
        yield
        if self._is_kept:
            positions = {name: slice(start, len(getattr(self.manifests, name))) for name, start in starts.items()}
            self._parts[path] = _Part(rebuild, ways, positions)

    def measure(self) -> int:
        """Return the approximate memory in bytes."""
        texts = {obj.document.source: len(obj.document.data) for obj in self.manifests.objects}
        return _FILE_BYTES * len(self._sources) + _CHARACTER_BYTES * sum(texts.values())

    def update(self, ledger: SourceLedger, touched: other_side.Touched, context: CollectContext) -> Manifests | None:
        """Return the manifests of the newer side and add their sources. Return None if they can differ from the result
        of reading all files. `ledger`: the sources of the older side."""
        own = {*self._sources.values(), *self._kustomizations.values()}
        if touched(self._opened, [source for identity, source in ledger.sources.items() if identity not in own]):
            return None
        manifests = _copy(self.manifests)
        try:
            edited = self._apply_edits(manifests, ledger, context.root)
        except files.Unreadable:
            return None
        if edited is None:
            return None
        _add_sources(ledger, edited, context)
        manifests.applied = {
            at: [Path(self._move(folder, context.root)) for folder in folders]
            for at, folders in manifests.applied.items()
        }
        manifests.delivered = {Path(self._move(path, context.root)): uris for path, uris in manifests.delivered.items()}
        return manifests

    def _apply_edits(self, manifests: Manifests, ledger: SourceLedger, root: Path) -> dict[str, Path] | None:
        """Update the manifests, and return the edited files by source, None if it is impossible. Raises Unreadable."""
        from auditor.collectors.kubernetes.manifests.kustomize.new_versions import update_versions

        edited, steps = dict[str, Path](), dict[int, Step]()

        def read(path: Path, identity: str) -> Document:
            name, source = self._move(path, root), ledger.sources[identity]
            data = files.read(name, root=root)
            if hashlib.sha256(data).hexdigest() != source.sha256:
                edited[identity] = Path(name)
            return Document(identity, source.uri, data)

        for path, identity in self._kustomizations.items():
            newer = read(path, identity)
            if identity in edited:
                if self._built is None or (new_steps := update_versions(*self._built, path, newer, manifests)) is None:
                    return None
                steps |= new_steps
        for path, identity in reversed(self._sources.items()):  # the positions of earlier files stay valid
            newer, part = read(path, identity), self._parts.get(path)
            is_affected = identity in edited or (part is not None and part.has_changes(steps))
            if is_affected and (part is None or not part.update(manifests, newer, steps)):
                return None
        return edited

    def _move(self, path: Path, root: Path) -> str:
        """Return the same path on the newer side."""
        name, start = str(path), f"{self._root}/"
        return f"{root}/{name[len(start) :]}" if name.startswith(start) else normpath(root / relpath(path, self._root))


class _OlderSide(Struct, frozen=True):
    run: other_side.CollectorRun
    recording: Recording
    ledger: SourceLedger


def read_side(cluster: str, context: CollectContext, read: Callable[[Recording], None]) -> Manifests:
    """Return the objects that `read` adds to a recording. Keep those of the older side for the newer side."""
    run, key = other_side.current.get(), ("older manifests", cluster)
    if run is not None and (reused := _reuse(memo.take(key), run, context)) is not None:
        return reused
    recording = Recording(context.root, is_kept=run is not None and run.touched is None)
    read(recording)
    if run is not None and run.touched is None:
        ledger = SourceLedger()
        ledger.merge(context.ledger)
        memo.keep(key, _OlderSide(run, recording, ledger), recording.measure())
    return _copy(recording.manifests)


def _reuse(older: _OlderSide | None, run: other_side.CollectorRun, context: CollectContext) -> Manifests | None:
    if older is None or run.touched is None or older.run.key != run.key:
        return None
    return older.recording.update(older.ledger, run.touched, context)


def _add_sources(ledger: SourceLedger, edited: dict[str, Path], context: CollectContext) -> None:
    """Add the sources of the older side in their order. Read the edited files instead of their older versions."""
    for path, sources in groupby(ledger.sources.items(), lambda item: edited.get(item[0])):
        if path is not None:
            context.document(path)
        else:
            unchanged = replace(ledger, sources=dict(sources))
            context.ledger.add_again(unchanged, collector=context.collector, read_at=context.as_of)


def _copy(manifests: Manifests) -> Manifests:
    """Return manifests to which later steps can add objects and problems."""
    return Manifests(**{name: copy(value) for name, value in asdict(manifests).items()})
