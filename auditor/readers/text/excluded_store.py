"""Recognize the files of a run store inside an audited folder, because they are not sources."""

import re
import stat
from collections.abc import Iterable
from pathlib import Path

import msgspec

from auditor.readers.atomic_files import TEMPORARY_PREFIX

FILE = "auditor-store.json"
NOTIFICATIONS = "notifications"
CACHE = "cache"
MAX_RECORD = 1024 * 1024
_CONTENT_PATH = re.compile(
    rf"(?:contents/\d{{4}}-\d\d|register/contents)/[0-9a-f]{{2}}/[0-9a-f]{{62}}|(?:.*/)?{re.escape(TEMPORARY_PREFIX)}\w+"
    rf"|{NOTIFICATIONS}/[0-9a-f-]+\.sent|timestamps/\d{{8}}\.tsr|{CACHE}/[a-z0-9-]+\.bin"
)


def is_store_file(path: Path, stores: Iterable[Path]) -> bool:
    """Return whether a file belongs to a run store in one of these folders.

    A record must be valid. Otherwise, a manifest with the name of a record would be excluded. The names of other store
    files are not recognized as manifests by any tool.
    """
    return any(_belongs_to(path, store) for store in stores)


def _belongs_to(path: Path, store: Path) -> bool:
    name = path.relative_to(store).as_posix()
    if _CONTENT_PATH.fullmatch(name):
        return True
    kind = _find_record_type(name)
    if kind is None:
        return False
    try:
        state = path.lstat()
        if not stat.S_ISREG(state.st_mode) or state.st_size > MAX_RECORD:
            return False
        msgspec.json.decode(path.read_bytes(), type=kind)
    except OSError, msgspec.MsgspecError, UnicodeDecodeError:
        return False
    return True


def _find_record_type(name: str) -> type[msgspec.Struct] | None:
    from auditor.model.notification import Notification
    from auditor.model.readings import StoredReading
    from auditor.model.run import PrunedRuns, Run, StoreFile

    types: dict[str, type[msgspec.Struct]] = {
        re.escape(FILE): StoreFile,
        r"runs/\d{8}\.json": Run,
        r"register/readings/\d{8}\.json": StoredReading,
        r"pruned/\d{4}-\d\d\.json": PrunedRuns,
        rf"{NOTIFICATIONS}/[0-9a-f-]+\.json": Notification,
    }
    return next((kind for pattern, kind in types.items() if re.fullmatch(pattern, name)), None)
