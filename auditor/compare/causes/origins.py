"""Find the file, setting or event that a changed fact comes from."""

import re
from functools import cached_property

from msgspec import Struct

from auditor.compare.causes.context import Audits
from auditor.compare.facts import rename_id
from auditor.model.cause import CauseKind
from auditor.model.comparison import FactChange
from auditor.model.evidence import KINDS, ORGANIZATION_KINDS
from auditor.model.ids import container_of, prefixes
from auditor.model.place import Source

_ARCHIVE = re.compile(r"[^/@]+/[^/@]+@[0-9a-f]{12}/")
"""Matches the repository and the commit in the path of a downloaded file."""


class Origin(Struct, frozen=True, order=True):
    """Something that changed in the audited systems."""

    kind: CauseKind
    name: str
    """Path of the file, or ID of the setting or event."""


class Origins(Struct, frozen=True, dict=True):
    """The origins of the changes between two audits."""

    audits: Audits

    @cached_property
    def changed_files(self) -> dict[str, tuple[str, str]]:
        """Path -> older and newer SHA-256 of each changed file. A file that was only moved did not change, nor
        did one that only another version of `auditor` reads. Across versions, a deleted file counts even if
        neither audit read it, because the newer version might have."""
        old, new = self.audits.file_hashes
        old = {self.current_uri(uri): digest for uri, digest in old.items()}
        for folder in self._repositories if self.audits.is_upgrade else ():
            old = self.audits.checkouts.list_deleted(folder, self.audits.old.as_of) | old
        return {
            uri: (old.get(uri, ""), new.get(uri, ""))
            for uri in sorted({*old, *new})
            if old.get(uri) != new.get(uri) and " (" not in uri  # not a rendering
            if not (self.audits.is_upgrade and self._is_only_read_once(uri, old.get(uri, ""), new.get(uri, "")))
        }

    def current_uri(self, uri: str) -> str:
        """Return the path of a file in the newer audit. That of a file in an archive contains the commit."""
        return uri if uri in self.audits.file_hashes[1] else rename_id(uri, self._moved_folders)

    @cached_property
    def _moved_folders(self) -> dict[str, str]:
        folders = {
            folder: self.audits.folders.get(rename_id(name, self.audits.renamed), folder)
            for name, folder in self.audits.former_folders.items()
        }
        return {was: now for was, now in folders.items() if was != now}

    def _is_only_read_once(self, uri: str, before: str, after: str) -> bool:
        """Return whether a file is the same, although only one of the versions read it.

        Audits record the commit only of the repository with `auditor.yaml`, and of archives. For other clones, the
        reflog or the dates of the commits decide. A commit can be pushed long after its date, so this applies only to
        files that add no resource, such as scripts.
        """
        if before and after:
            return False
        if (archive := _ARCHIVE.match(uri)) is not None:
            return archive[0] in self._common_archives
        is_supporting = self.audits.changes is not None and uri not in self.files_with_facts
        return self.audits.checkouts.is_unchanged(uri, before, after, self.audits.old.as_of if is_supporting else "")

    @cached_property
    def _common_archives(self) -> set[str]:
        old, new = ({match[0] for match in map(_ARCHIVE.match, side) if match} for side in self.audits.file_hashes)
        return old & new

    @cached_property
    def files_with_facts(self) -> set[str]:
        """The files that define a resource in one of the audits."""
        changes = self.audits.changes
        uris = {
            evidence.sources[fact.at.source].uri
            for evidence in ((changes.old, changes.new) if changes is not None else ())
            for kind in KINDS
            for fact in getattr(evidence, kind).values()
            if fact.at.source in evidence.sources
        }
        return set(map(self.current_uri, uris))

    def repository_of(self, uri: str) -> str:
        """Return the repository that contains a file, "" if there is none."""
        folder = next((prefix for prefix in prefixes(uri) if prefix in self._repositories), ".")
        return self._repositories.get(folder, "")

    @cached_property
    def _repositories(self) -> dict[str, str]:
        return {folder: name for name, folder in self.audits.folders.items()}

    def of_source(self, *versions: Source | None) -> Origin | None:
        """Return the first of these sources that is a changed file."""
        uris = (source.uri for source in versions if source is not None)
        return next((Origin("file", uri) for uri in uris if uri in self.changed_files), None)

    def of_fact(self, change: FactChange) -> Origin | None:
        """Return the origin of a changed fact. None if it follows from something other than its own source."""
        assert self.audits.changes is not None
        old_at, origin = self.audits.changes.former[change]
        was = self.audits.old.sources.get(old_at.source) if old_at is not None else None
        now = self.audits.new.sources.get(change.at.source) if change.at is not None else None
        if origin == "file":
            return self.of_source(now, was)
        if change.field == "recent" or (change.field.endswith(("days", "age")) and change.field != "image"):
            return Origin("time", "")
        source = now or was
        if source is not None and self._responses[0].get(source.uri) == self._responses[1].get(source.uri):
            return None
        return Origin("event" if origin == "history" else "setting", change.id)

    @cached_property
    def _responses(self) -> list[dict[str, str]]:
        """URI -> SHA-256 of the sources of each audit."""
        reports = (self.audits.old, self.audits.new)
        return [{source.uri: source.sha256 or source.read_at for source in r.sources.values()} for r in reports]

    @cached_property
    def _by_container(self) -> dict[str, dict[Origin, FactChange | None]]:
        """Repository or cluster -> the files and settings that changed in it, each with a changed fact."""
        origins: dict[str, dict[Origin, FactChange | None]] = {}
        containers = {**self.audits.old.containers, **self.audits.new.containers}
        for change in self.audits.changes.all_changes if self.audits.changes is not None else ():
            origin = self.of_fact(change)
            if origin is not None and origin.kind in {"file", "setting"} and change.kind not in ORGANIZATION_KINDS:
                origins.setdefault(container_of(change.id, containers), {}).setdefault(origin, change)
        for uri in self.changed_files:
            origins.setdefault(self.repository_of(uri), {}).setdefault(Origin("file", uri), None)
        return origins

    def in_container(self, container: str) -> dict[Origin, FactChange | None]:
        """Return the files and settings that changed in a repository or cluster."""
        return self._by_container.get(rename_id(container, self.audits.renamed), {})
