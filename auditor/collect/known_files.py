"""Provide workers with the files of other repositories, such as called workflows, that the main process has read.

Only the main process requests such files, because it limits the requests and must use one version of each file.
"""

from msgspec import Struct

from auditor.evidence.context import CollectContext, FileServer, HostedFile
from auditor.evidence.ledger import SourceLedger
from auditor.model.place import At
from auditor.readers.text.files import Unreadable

MAX_BYTES = 256 * 1024
"""Size of all known files, which are sent with each task."""
_ENTRY_BYTES = 2048
"""Approximate size of the sources of one file."""

Known = dict[tuple[str, str, str, str], tuple[HostedFile | Unreadable | None, SourceLedger]]
"""Collector, repository, ref and path -> the file or its error, and the responses that prove it."""


class KnownFiles(Struct):
    """A `FileServer` that keeps what it reads from `server`. Without a server, it has only the known files."""

    server: FileServer | None
    known: Known = {}
    size: int = 0
    missed: bool = False
    """Whether a request could not be served. Everything that depends on it is then unusable."""

    def read(self, repository: str, ref: str, path: str, context: CollectContext) -> HostedFile | None:
        key = (context.collector, repository, ref, path)
        file, ledger = self.known.get(key) or self._request(key, context.separate())
        context.ledger.merge(ledger)
        if isinstance(file, Unreadable):
            raise Unreadable(file.reason, file.hint, hint_type=file.hint_type)
        return file

    def _request(
        self, key: tuple[str, str, str, str], context: CollectContext
    ) -> tuple[HostedFile | Unreadable | None, SourceLedger]:
        file: HostedFile | Unreadable | None
        if self.server is None:
            self.missed = True
            return Unreadable("only the main process can read it"), context.ledger
        try:
            file = self.server.read(*key[1:], context)
        except Unreadable as error:
            file = Unreadable(error.reason, error.hint, hint_type=error.hint_type)
        size = _ENTRY_BYTES + (2 * len(file.data) if isinstance(file, HostedFile) else 0)
        if self.size + size <= MAX_BYTES:
            self.known[key], self.size = (file, context.ledger), self.size + size
        return file, context.ledger

    def find_immutable_release(self, repository: str, tag: str, context: CollectContext) -> At | None:
        self.missed |= self.server is None
        return None if self.server is None else self.server.find_immutable_release(repository, tag, context)

    def contains(self, repository: str, branch: str, commit: str, context: CollectContext) -> bool:
        if self.server is None:
            self.missed = True
            raise Unreadable("only the main process can read it")
        return self.server.contains(repository, branch, commit, context)
