"""Read the files of a repository that can be migrations, within a limit for their total size."""

import hashlib

from auditor.evidence.context import CollectContext, RepositoryRoot
from auditor.readers.text import files
from auditor.readers.text.document import Document
from auditor.readers.text.files import Unreadable

HINT_READABLE = "Make it readable for the user who runs the audit."
MAX_DUMP = 64 * 1024 * 1024
"""Maximum size of an SQL file with rows. Without them, it can have `MAX_BYTES`."""
MAX_DUMPS = 2 * MAX_DUMP
"""Maximum size of all dumps of a repository."""
MAX_TOTAL = 96 * 1024 * 1024


class RepositoryReader:
    """The files of a repository. `peek` reads a file without adding it to the sources of the report, `open` adds it."""

    def __init__(self, place: RepositoryRoot, context: CollectContext) -> None:
        self.place, self.context = place, context
        self.total = self.dumps = 0
        self.documents: dict[str, Document] = {}
        self._objects: dict[str, str] = {}

    def peek(self, path: str) -> bytes:
        if self.total > MAX_TOTAL:
            raise Unreadable(f"the repository has more than {MAX_TOTAL // 1024 // 1024} MiB of SQL")
        limit = MAX_DUMP if path.endswith(".sql") and self.dumps < MAX_DUMPS else files.MAX_BYTES
        data = files.read(self.place.root / path, root=self.place.root, limit=limit)
        if len(data) > files.MAX_BYTES:  # does not prevent that other files are read
            self.dumps += len(data)
        else:
            self.total += len(data)
        return data

    def open(self, path: str) -> Document:
        if path not in self.documents:
            limit = MAX_DUMP if path.endswith(".sql") else files.MAX_BYTES
            self.documents[path] = self.context.document(self.place.root / path, within=self.place.root, limit=limit)
        return self.documents[path]

    def object(self, path: str) -> str:
        """Return the Git object ID of a file's content, "" if the file cannot be read."""
        if path not in self._objects:
            try:
                self._objects[path] = object_of(self.open(path).data)
            except Unreadable:
                self._objects[path] = ""
        return self._objects[path]

    def identify(self, path: str) -> str:
        return f"{self.place.name}/{path}"


def object_of(data: bytes) -> str:
    """Return the Git object ID of a file with this content."""
    return hashlib.sha1(b"blob %d\0%b" % (len(data), data), usedforsecurity=False).hexdigest()


def describe_read_error(identity: str, reason: str) -> str:
    """Return the reason of a gap for a file or folder that could not be read."""
    return f"{identity} could not be read: {reason}."
