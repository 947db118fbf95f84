"""Collect what GitHub rejects and ignores in a file."""

from collections.abc import Callable

from msgspec import Struct

from auditor.model.place import At
from auditor.readers.text.block_lines import Position, line_finder
from auditor.readers.text.document import Document
from auditor.readers.text.located import Diagnostic, key_position
from auditor.readers.text.yaml import Node
from auditor.words import clip


class Diagnostics(Struct):
    """The diagnostics of one file, as in `WorkflowFile`."""

    document: Document
    refused: list[Diagnostic] = []
    ignored: list[Diagnostic] = []
    unclear: list[Diagnostic] = []
    _find_lines: Callable[[int, int], Callable[[int], Position]] | None = None

    def refuse(self, message: str, at: Node | At) -> None:
        """Add a reason why GitHub rejects the file."""
        self.refused.append(Diagnostic("invalid", message, at if isinstance(at, At) else self.document.at(at)))

    def ignore(self, message: str, at: Node | At) -> None:
        """Add a setting without effect."""
        self.ignored.append(Diagnostic("no-effect", message, at if isinstance(at, At) else self.document.at(at)))

    def key_location(self, mapping: Node, key: str) -> At:
        """Return the location of a key."""
        return key_position(mapping, key, self.document.source)

    def line_location(self, node: Node, number: int) -> At:
        """Return the location of a line in a text, counted from 0."""
        self._find_lines = self._find_lines or line_finder(self.document.data)
        line, column = self._find_lines(node.line, node.column)(number)
        return At(source=node.source or self.document.source, line=line, column=column, pointer=node.pointer)


def describe_path(pointer: str) -> str:
    """Return a JSON pointer as a path for messages, such as `jobs.deploy.steps[0].run`."""
    path = ""
    for part in pointer.split("/")[1:]:
        name = clip(part.replace("~1", "/").replace("~0", "~"))
        path += f"[{name}]" if name.isdecimal() and path else f".{name}" if path else name
    return f"`{path}`" if path else "the file"
