"""Write a file completely or not at all. This module needs only the standard library."""

import os
import tempfile
from collections.abc import Callable, Iterable
from contextlib import closing
from pathlib import Path

TEMPORARY_PREFIX = ".new-"
"""The prefix of temporary files. They remain if the process ends while it writes them."""


def write_atomically(
    path: Path, pieces: Iterable[bytes], *, is_durable: bool = True, publish: Callable[[str, Path], None] = os.replace
) -> None:
    """Write a temporary file beside `path`, which only the owner can read, and give it its name. Raises OSError.

    `is_durable`: flush the content to the disk first, which a cache does not need. `publish` receives the temporary
    file and `path`. With `os.link`, an existing file stays unchanged and raises FileExistsError.
    """
    with tempfile.NamedTemporaryFile(prefix=TEMPORARY_PREFIX, dir=path.parent, delete_on_close=False) as file:
        with closing(file):
            file.writelines(pieces)
            file.flush()
            if is_durable:
                os.fsync(file.fileno())
        publish(file.name, path)
