"""Find the repositories of an audit by the names that workflows use, and the files in them."""

import re
from collections.abc import Mapping
from functools import cached_property

from auditor.collect.resolve.hosting import Hosting
from auditor.evidence.context import CollectContext
from auditor.model.ids import repository_of
from auditor.model.place import At, Source
from auditor.readers.github_servers import find_github_site

_ARCHIVED = re.compile(r"([^@]+)@[0-9a-f]{12}/(.+)")


class AuditedRepositories:
    """The repositories whose files or settings were read."""

    def __init__(self, context: CollectContext, hosting: Hosting, sources: Mapping[str, Source]) -> None:
        self.scope, self.hosting = context.scope, hosting
        self._context, self._sources = context, sources
        self._checked_out = context.by_name

    @cached_property
    def _names(self) -> dict[str, str]:
        return {name.lower(): name for name in (*self._checked_out, *self.hosting.hosted)}

    @cached_property
    def _folders(self) -> dict[str, list[str]]:
        """Return the IDs of the repositories without a remote, by the name of their folder."""
        folders: dict[str, list[str]] = {}
        for place in self._context.places:
            if not place.remote:
                folders.setdefault(place.root.name.lower(), []).append(place.name)
        return folders

    def find_site(self, at: At) -> str:
        """Return the address of the GitHub server that a response about a repository is from, "" for other sources."""
        source = self._context.sources.get(at.source) or self._sources.get(at.source)
        return find_github_site([source] if source else [])

    def find(self, written: str, job: str) -> str:
        """Return the ID of the repository that a job names, or the name as written if it is not audited. "" stands for
        the repository of the job. A folder without a remote has only the name of the repository, not its owner."""
        if not written:
            return repository_of(job)
        if written.lower() in self._names:
            return self._names[written.lower()]
        folders = self._folders.get(written.rpartition("/")[2].lower(), [])
        return folders[0] if len(folders) == 1 else written

    def is_checked_out(self, repository: str) -> bool:
        """Return whether the files of a repository are known by its name. Folders that only `sources.kubernetes` lists
        are not."""
        return repository in self._checked_out

    def file_of(self, at: At) -> str:
        """Return `REPOSITORY/PATH` for a location, "" if it is not in a file."""
        source = self._context.sources.get(at.source) or self._sources.get(at.source)
        if source is None or source.kind == "live":
            return ""
        return self.file_at(source.uri)

    def uri(self, source: str) -> str:
        """Return the path or the request of a source, "" if there is no such source."""
        found = self._context.sources.get(source) or self._sources.get(source)
        return "" if found is None else found.uri

    def file_at(self, uri: str) -> str:
        """Return `REPOSITORY/PATH` for the path of a file as reports show it."""
        if (archived := _ARCHIVED.fullmatch(uri)) is not None:
            return f"{archived[1]}/{archived[2]}"
        return self._context.fact_id(self._context.root / uri)
