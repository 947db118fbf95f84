"""A run store in a folder."""

import contextlib
import errno
import os
from collections.abc import Iterable, Iterator
from pathlib import Path

from auditor.errors import StoreError, StoreFullError
from auditor.readers.atomic_files import TEMPORARY_PREFIX, write_atomically

_NO_LINKS = frozenset({errno.EPERM, errno.ENOTSUP, errno.EOPNOTSUPP, errno.ENOSYS, errno.EMLINK, errno.EINVAL})


class Folder:
    """Objects as files. Other users cannot read them, because evidence is confidential."""

    def __init__(self, location: str) -> None:
        self.name = location
        self.root = Path(location)
        try:
            if self.root.exists() and not self.root.is_dir():
                raise StoreError(f"Store {location}: this is a file, not a folder.", "Use another location.")
        except OSError as error:
            raise self._store_error(error) from None

    def read(self, path: str) -> bytes | None:
        """See Objects."""
        try:
            return (self.root / path).read_bytes()
        except FileNotFoundError, NotADirectoryError:
            return None
        except OSError as error:
            raise self._store_error(error) from None

    def read_all(self, paths: Iterable[str]) -> Iterator[bytes | None]:
        """See Objects."""
        return map(self.read, paths)

    def create(self, path: str, data: bytes) -> bool:
        """See Objects. The file is complete before a hard link gives it its name, and a link never replaces a file."""
        target = self.root / path
        try:
            target.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
            return _create_file(target, data)
        except OSError as error:
            raise self._store_error(error) from None

    def create_all(self, objects: Iterable[tuple[str, bytes]]) -> None:
        """See Objects. Replacing a file is safe, because the same name always has the same content."""
        try:
            for path, data in objects:
                target = self.root / path
                target.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
                write_atomically(target, [data])
        except OSError as error:
            raise self._store_error(error) from None

    def replace(self, path: str, data: bytes) -> None:
        """See Objects."""
        self.create_all([(path, data)])

    def names(self, folder: str) -> Iterator[str]:
        """See Objects."""
        for parent, folders, files in os.walk(self.root / folder, onerror=self._raise_unless_missing):
            folders.sort()
            start = Path(parent, "_").relative_to(self.root).as_posix()[:-1]
            for name in sorted(files):
                if not name.startswith(TEMPORARY_PREFIX):
                    yield start + name

    def remove(self, paths: Iterable[str]) -> None:
        """See Objects."""
        for path in paths:
            try:
                (self.root / path).unlink(missing_ok=True)
                with contextlib.suppress(OSError):  # remove folders that are empty now
                    for folder in list(Path(path).parents)[:-2]:
                        (self.root / folder).rmdir()
            except OSError as error:
                raise self._store_error(error) from None

    def _raise_unless_missing(self, error: OSError) -> None:
        if not isinstance(error, FileNotFoundError):
            raise self._store_error(error) from None

    def _store_error(self, error: OSError) -> StoreError:
        location = f"{Path(os.path.relpath(error.filename, self.root)).as_posix()}: " if error.filename else ""
        message = f"Store {self.name}: {location}{(error.strerror or str(error)).lower()}."
        if error.errno in {errno.ENOSPC, errno.EDQUOT}:
            hint = (
                "Free some disk space. The existing runs are complete. To delete old ones, run `auditor store prune`."
            )
            return StoreFullError(message, hint)
        is_denied = error.errno in {errno.EACCES, errno.EPERM, errno.EROFS}
        return StoreError(
            message, "Give this user read and write access, or use another location." if is_denied else ""
        )


def _create_file(target: Path, data: bytes) -> bool:
    """Write a new file, or return False if it exists. Raises OSError."""
    try:
        write_atomically(target, [data], publish=os.link)
        _sync_folder(target.parent)
    except FileExistsError:
        return False
    except OSError as error:
        if error.errno not in _NO_LINKS:
            raise
        return _write_in_place(target, data)
    return True


def _sync_folder(folder: Path) -> None:
    """Flush the entries of a folder to the disk."""
    descriptor = os.open(folder, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


def _write_in_place(target: Path, data: bytes) -> bool:
    """Write a new file without links, for file systems that do not support them, such as Windows shares."""
    try:
        file = target.open("xb")
    except FileExistsError:
        return False
    try:
        with file:
            file.write(data)
            file.flush()
            os.fsync(file.fileno())
    except OSError:
        with contextlib.suppress(OSError):
            target.unlink()
        raise
    return True
