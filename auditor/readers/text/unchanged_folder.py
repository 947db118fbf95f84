"""The state of `folders.list_once`: the listing and the small files of a folder that does not change meanwhile."""

import os
from collections.abc import Hashable
from contextvars import ContextVar
from pathlib import Path
from typing import Any

from msgspec import Struct

MAX_FILE = 64 * 1024
"""Size of the largest file that is kept. For larger files, opening takes little of the time."""
MAX_BYTES = 8 * 1024 * 1024
"""Size of all files that are kept."""


class ListedFile(Struct, frozen=True):
    """A file, or a link to a file or folder."""

    name: str
    """Its path from the root of the walk, with `/`."""
    folder: Path
    entry: os.DirEntry[str]


class UnchangedFolder(Struct):
    """What discovery and the collectors have read from a folder."""

    root: Path
    listing: list[ListedFile | tuple[Path, str]] = []
    contents: dict[str, tuple[bytes, int] | None] = {}
    """The path of each listed file that is no link -> its content and inode, if they are kept."""
    searches: dict[Hashable, Any] = {}
    """The results of `folders.search_once`."""
    _size: int = 0
    has_ended: bool = False

    def set_listing(self, listing: list[ListedFile | tuple[Path, str]]) -> None:
        """Keep the result of a walk."""
        self.listing = listing
        entries = (item.entry for item in listing if isinstance(item, ListedFile))
        self.contents = {entry.path: None for entry in entries if not entry.is_symlink()}

    def has_file(self, path: str, within: Path | None) -> bool:
        """Return whether a file is listed, and the listing shows that no link is between `within` and the file."""
        return path in self.contents and (
            within is None or (path.startswith(start := f"{within}/") and start.startswith(f"{self.root}/"))
        )

    def keep(self, path: str, data: bytes, inode: int) -> None:
        """Keep the content of a listed file if there is room."""
        if len(data) <= min(MAX_FILE, MAX_BYTES - self._size):
            self.contents[path] = data, inode
            self._size += len(data)

    def end(self) -> None:
        """Stop sharing, and free the memory."""
        self.listing, self.contents, self.searches, self.has_ended = [], {}, {}, True


active: ContextVar[UnchangedFolder | None] = ContextVar("unchanged folder", default=None)


def get_unchanged_folder() -> UnchangedFolder | None:
    """Return the folder of `list_once`, None outside of its context or after its end."""
    folder = active.get()
    return None if folder is None or folder.has_ended else folder
