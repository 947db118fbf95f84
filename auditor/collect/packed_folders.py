"""Move a small folder from a worker to the main process, with its links and its placeholders for large files."""

import os
from pathlib import Path

from auditor.readers.text.files import MAX_BYTES

Packed = dict[str, bytes | int | str | None]
"""Path -> content of a file, size of a file that is too large to be read, target of a link, or None for a folder."""


def pack(folder: Path) -> Packed:
    """Return everything below a folder, parents first."""
    packed: Packed = {}
    for parent, folders, files in os.walk(folder):
        for path in (Path(parent, name) for name in (*folders, *files)):
            packed[str(path.relative_to(folder))] = _content(path)
    return packed


def _content(path: Path) -> bytes | int | str | None:
    if path.is_symlink():
        return str(path.readlink())
    if path.is_dir():
        return None
    size = path.stat().st_size
    return size if size > MAX_BYTES else path.read_bytes()


def unpack(packed: Packed, folder: Path) -> None:
    """Add the result of `pack` to a folder."""
    for name, content in packed.items():
        path = folder / name
        if content is None:
            path.mkdir(exist_ok=True)
        elif isinstance(content, str):
            path.symlink_to(content)
        elif isinstance(content, bytes):
            path.write_bytes(content)
        else:
            with path.open("xb") as file:
                file.truncate(content)
