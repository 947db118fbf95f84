"""A file that was read, and locations in it."""

from msgspec import Struct

from auditor.model.place import At
from auditor.readers.text.yaml import Node


class Document(Struct, frozen=True):
    """The content of a file that was read."""

    source: str
    """The ID of its Source."""
    uri: str
    """The path relative to the folder of the configuration."""
    data: bytes

    def at(self, node: Node | None = None, *, line: int = 0, column: int = 0) -> At:
        """Return the location of a node or line. Line 0 means the whole file."""
        if node is not None:
            return At(source=node.source or self.source, line=node.line, column=node.column, pointer=node.pointer)
        return At(source=self.source, line=line, column=column)
