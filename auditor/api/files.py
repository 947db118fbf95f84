"""Write a file completely or not at all."""

import contextlib
import os
from collections.abc import Iterable
from pathlib import Path

from auditor.errors import AuditorError
from auditor.readers.atomic_files import write_atomically

_STREAMS = ("/dev/std", "/dev/fd/", "/proc/")
"""Paths of streams and devices, which cannot be replaced by a file."""


def write_file(
    path: Path,
    pieces: Iterable[bytes],
    *,
    is_shared: bool = False,
    guard: contextlib.AbstractContextManager[None] | None = None,
) -> None:
    """Write a file completely or not at all. The content is written to a temporary file next to it, which then replaces
    it. The target of a symbolic link is replaced, not the link. Only the owner can read the file, because outputs
    contain what the token could read. `is_shared`: the file belongs in a repository, and gets the usual mode. `guard`: the
    context in which the file is replaced. Raises AuditorError."""

    def publish(temporary: str, target: Path) -> None:
        if is_shared:  # a temporary file is private
            os.chmod(temporary, target.stat().st_mode & 0o7777 if target.exists() else 0o666 & ~_umask())
        with guard or contextlib.nullcontext():
            os.replace(temporary, target)

    try:
        if str(path.absolute()).startswith(_STREAMS) or (path.exists() and not path.is_file()):
            with path.open("wb") as file:
                file.writelines(pieces)  # renaming a file over a device such as /dev/stdout would replace the device
            return
        path = path.resolve() if path.is_symlink() else path
        write_atomically(path, pieces, publish=publish)
    except OSError as error:
        raise AuditorError(f"{path}: cannot write the file: {error.strerror or error}") from None


def _umask() -> int:
    """Return the umask of the process."""
    mask = os.umask(0)
    os.umask(mask)
    return mask
