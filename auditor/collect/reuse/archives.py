"""Reuse what was read from the archive of a repository. Its commit stands for all of its files."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import msgspec
from msgspec.structs import replace

from auditor import collectors
from auditor.analysis.production.mentions import Mentions
from auditor.collect.archives import UnpackedRepositories, delete_except, read_mentions
from auditor.collect.reuse import Reuse, file_access
from auditor.collect.reuse.entries import Entry
from auditor.collect.reuse.outcomes import Outcomes
from auditor.collect.reuse.recording import PATH_QUERIES, Inputs, Recording
from auditor.collect.runner import EvidenceBuilder, Task
from auditor.errors import ConfigurationError
from auditor.evidence.collected import Archive
from auditor.evidence.context import CollectContext, RepositoryRoot
from auditor.evidence.ledger import Excerpt
from auditor.readers.text import files, redact
from auditor.readers.text.files import Unreadable

_FIXED_BY_COMMIT = PATH_QUERIES | {"checkout", "deployed"}


def find_mentions(reuse: Reuse, archive: Archive) -> Mentions:
    """Return the names of environments in the files of a repository. Raises Unreadable."""
    key = reuse.entries.key("names", archive.remote, archive.name, archive.commit)
    entry = reuse.entries.find(key)
    if entry is not None:
        reuse.entries.keep(key)
        return msgspec.json.decode(entry.extra, type=Mentions)
    mentions = read_mentions(archive)
    reuse.entries.add(key, Entry(Inputs([], b"", [], ""), extra=reuse.folder.encode(mentions)))
    return mentions


class ReusedRepositories(UnpackedRepositories):
    """Unpacks only the archives that have changed.

    The files of a cluster are read together, and the cache contains no files. If one of these repositories changes, the
    others are unpacked again, but only these files are read.
    """

    def __init__(
        self, reuse: Reuse, base: Path, context: CollectContext, gathered: EvidenceBuilder, configured: list[Task]
    ) -> None:
        super().__init__(base, context, gathered, configured)
        self._reuse = reuse
        self._recording: Recording | None = None
        self._shared = super()._context([], {})
        self._outcomes = Outcomes(self._shared, reuse.folder)
        self._inherited = {name: options for name, options in self.configured.items() if collectors.load(name).inherit}
        self._document: dict[str, object] | None = None
        """The discovered sources of the repository that is read. None if it could not be unpacked."""
        self._packed: list[tuple[Archive, list[str]]] = []
        """Reused repositories with the patterns of the files that are read together."""

    def read_repository(self, archive: Archive) -> dict[str, Task]:
        """See UnpackedRepositories."""
        entries = self._reuse.entries
        described = (archive.name, archive.remote, archive.branch, archive.commit, archive.page, archive.named)
        key = entries.key("archive", described, self._inherited, sorted(self.declared))
        entry = self._add_reused(key)
        self._reuse.count(archive.name, is_reused=entry is not None)
        if entry is not None:
            document = json.loads(entry.extra)
            page = {f"{_folder_name(archive)}/": f"{archive.page}/"}
            if patterns := super()._take_joint_sources(document, archive, page):
                self._packed.append((archive, patterns))
            entries.commits.append(f"{archive.name}@{archive.commit}")
            return {task.name: task for task in self._tasks(document)}
        self._document = None
        with self._separately() as (gathered, recording):
            done = super().read_repository(archive)
        text = json.dumps(self._document)
        is_public = redact.remove_secrets(text) == text and not gathered.unsupported_texts
        if self._document is not None and is_public and self._save(key, gathered, recording, text.encode()):
            entries.commits.append(f"{archive.name}@{archive.commit}")
        return done

    def read_joint_sources(self) -> dict[str, Task]:
        """See UnpackedRepositories."""
        if not self.joint:
            return {}
        keys = [self._hash_public_key(signer.public_key) for signer in self.context.scope.signers]
        key = self._reuse.entries.key("archives", self.joint, list(self.pages.items()), keys, self._inherited)
        if self._add_reused(key) is not None:
            return {task.name: task for task in self._tasks(dict(self.joint))}
        unread = self._unpack_reused()
        with self._separately() as (gathered, recording), file_access.watch(recording):
            done = super().read_joint_sources()
        if not unread:
            self._save(key, gathered, recording)
        return unread | done

    def _unpack_reused(self) -> dict[str, Task]:
        """Unpack the files that are read together. Return the collectors that have a gap, by name."""
        unread: dict[str, Task] = {}
        for archive, patterns in self._packed:
            self.context.progress(f"files of {archive.name}")
            folder = self.base / _folder_name(archive)
            folder.mkdir(parents=True)
            try:
                self.unpack(archive, folder)
            except Unreadable as trouble:
                unread |= self.add_gaps(archive, trouble)
                patterns = []  # noqa: PLW2901
            delete_except(folder, patterns)
        return unread

    def _hash_public_key(self, path: str) -> str:
        try:
            return hashlib.sha256(files.read(self.context.root / path, root=self.context.root)).hexdigest()
        except Unreadable:
            return ""

    def _add_reused(self, key: bytes) -> Entry | None:
        """Add the output of the previous audit and return it, if its inputs are unchanged."""
        entry = self._reuse.entries.find(key)
        if entry is None or entry.inputs is None or not entry.inputs.is_current(self._outcomes, self._reuse.folder):
            return None
        context = self._shared.separate()
        if not entry.inputs.has_same_hosted_files(context):
            return None
        self.gathered.add_sources(context.ledger)
        for identity, excerpt in entry.sources.items():
            self.gathered.add_source(identity, replace(excerpt.source, read_at=context.as_of))
        _check_merged(entry.add_to(self.gathered))
        self._reuse.entries.keep(key)
        return entry

    @contextmanager
    def _separately(self) -> Iterator[tuple[EvidenceBuilder, Recording]]:
        """Collect the output within the context in a builder of its own, and add it to the evidence afterwards."""
        whole, own, server_context = self.gathered, EvidenceBuilder(), self._shared.separate()
        self.gathered = own
        self._recording = Recording(self._outcomes, self._reuse.folder, server_context, _FIXED_BY_COMMIT)
        try:
            yield own, self._recording
        finally:
            self.gathered = whole
            whole.add_sources(server_context.ledger)
            for identity, source in own.sources.items():
                whole.add_source(identity, source)
            whole.unread.merge(own.unread)
            whole.unsupported_texts += own.unsupported_texts
            _check_merged(whole.merge(own))

    def _save(self, key: bytes, gathered: EvidenceBuilder, recording: Recording, extra: bytes = b"") -> bool:
        sources = {identity: Excerpt(replace(source, read_at="")) for identity, source in gathered.sources.items()}
        entry = Entry.of(gathered, recording.finish(), sources)
        return entry is not None and self._reuse.entries.add(key, replace(entry, unread=gathered.unread, extra=extra))

    def _take_joint_sources(self, document: dict[str, object], archive: Archive, page: dict[str, str]) -> list[str]:
        self._document = dict(document)
        return super()._take_joint_sources(document, archive, page)

    def _run(self, tasks: list[Task], archive: Archive, page: dict[str, str]) -> None:
        assert self._recording is not None
        with file_access.watch(self._recording):
            super()._run(tasks, archive, page)

    def _context(self, places: list[RepositoryRoot], pages: dict[str, str]) -> CollectContext:
        assert self._recording is not None
        return self._recording.observe(super()._context(places, pages))


def _folder_name(archive: Archive) -> str:
    return f"{archive.name}@{archive.commit[:12]}"


def _check_merged(is_merged: bool) -> None:
    if not is_merged:
        raise ConfigurationError("Two repositories define the same resource.", "Remove one of them from the sources.")
