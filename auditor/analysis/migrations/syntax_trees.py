"""Parse source code with tree-sitter, within limits for size and time."""

import time
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from tree_sitter import Node

MAX_SIZE = 1024 * 1024
"""Bytes of a file."""
_MAX_SECONDS = 0.5
_MAX_SECONDS_PER_MIB = 5
"""Processor time of the parser. Valid code needs about 1 second per MiB. The time for some invalid code grows with the
square of its size."""
_CHUNK = 4096
_MAX_READS = 20
"""How often the parser may read a chunk, on average. Real migrations need up to 6 reads."""


class InvalidCode(ValueError):
    """The grammar does not accept the code. The argument is the line of the first error."""


def parse(text: str, grammar: object) -> Node:
    """Return the root of the syntax tree. Raises ValueError if the code is invalid or too large, or if the
    parser needs too much time."""
    import tree_sitter

    data = text.encode(errors="replace")
    if len(data) > MAX_SIZE:
        raise ValueError
    remaining = _MAX_READS * (len(data) // _CHUNK + 50)
    end = time.thread_time() + _MAX_SECONDS + _MAX_SECONDS_PER_MIB * len(data) / 1024 / 1024

    def read(offset: int, _point: object) -> bytes:
        nonlocal remaining
        remaining = remaining - 1 if time.thread_time() < end else 0
        return data[offset : offset + _CHUNK] if remaining > 0 else b""

    def is_over(*_: object) -> bool:
        return time.thread_time() > end

    language = tree_sitter.Language(grammar)
    tree = tree_sitter.Parser(language).parse(read, progress_callback=is_over)
    if tree is None or remaining <= 0:
        raise ValueError
    if (node := tree.root_node).has_error:
        while inner := next((child for child in node.children if child.has_error), None):
            node = inner
        raise InvalidCode(line_of(node))
    # The nodes of the first tree would call `read` for their text. The second tree reuses them.
    return tree_sitter.Parser(language).parse(data, tree).root_node


def source_of(node: Node | None) -> str:
    """Return the code of a node as it is written."""
    return ((node.text if node is not None else None) or b"").decode(errors="replace")


def line_of(node: Node) -> int:
    return node.start_point.row + 1
