"""Edit a file that people and other commands also edit, without losing their changes."""

import contextlib
import hashlib
import os
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple
lazy import fcntl

from auditor.api.files import write_file
from auditor.config import NAME, Configuration
from auditor.errors import AuditorError


class EditedFile(NamedTuple):
    """A file with the content that a command has read."""

    path: Path
    data: bytes | None
    """None if the file did not exist."""

    def write(self, data: bytes) -> EditedFile:
        """Replace the content, and return the new state. Raises AuditorError if the file has changed meanwhile."""
        write_file(self.path, [data], is_shared=True, guard=self._while_unchanged())
        return EditedFile(self.path, data)

    def remove(self) -> None:
        """Delete the file, unless it has changed meanwhile."""
        with contextlib.suppress(AuditorError, OSError), self._while_unchanged():
            self.path.unlink()

    @contextlib.contextmanager
    def _while_unchanged(self) -> Iterator[None]:
        with _lock_folder(self.path.resolve().parent):
            if read_file(self.path) != self:
                raise _changed_error(self.path)
            yield


def read_file(path: Path) -> EditedFile:
    """Return a file as it is now. Raises AuditorError."""
    try:
        return EditedFile(path, path.read_bytes() if path.is_file() else None)
    except OSError as error:
        raise AuditorError(f"{path}: cannot read the file: {error.strerror or error}", "Check the file.") from None


def read_configuration(configuration: Configuration) -> EditedFile:
    """Return the `auditor.yaml` of a configuration. Raises AuditorError if it has changed since it was loaded."""
    path = configuration.path or Path(os.path.relpath(configuration.root / NAME))
    return _read_again(path, configuration.source[1].sha256 if configuration.source else "")


def read_baseline(configuration: Configuration) -> EditedFile:
    """Return the baseline of a configuration. Raises AuditorError if it has changed since it was loaded."""
    return _read_again(configuration.baseline, configuration.baseline_sha256)


def _read_again(path: Path, sha256: str) -> EditedFile:
    file = read_file(path)
    if sha256 != ("" if file.data is None else hashlib.sha256(file.data).hexdigest()):
        raise _changed_error(path)
    return file


def _changed_error(path: Path) -> AuditorError:
    return AuditorError(
        f"{path}: the file has changed while this command was running, so nothing was written",
        "Run the command again. If it contains numbers of problems or questions, first check them with `auditor audit`.",
    )


@contextlib.contextmanager
def _lock_folder(folder: Path) -> Iterator[None]:
    """Exclude other commands from a folder, if the system supports locks. A lock on the file would end with its
    replacement, and a lock file would remain after a kill."""
    with contextlib.ExitStack() as stack:
        with contextlib.suppress(ImportError, OSError):
            descriptor = os.open(folder, os.O_RDONLY)
            stack.callback(os.close, descriptor)
            fcntl.flock(descriptor, fcntl.LOCK_EX)
        yield
