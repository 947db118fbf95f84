"""The location of the run store for users who have configured none."""

import hashlib
import os
from pathlib import Path

from auditor.api.runtime import Runtime
from auditor.model.run import READINGS_FILE
from auditor.readers.text.files import git_root


def default_place(root: Path) -> str:
    """Return the store of a folder in the user's data directory. There, it is neither committed nor removed with a
    cache."""
    data = Path(os.environ.get("XDG_DATA_HOME") or Path.home() / ".local" / "share")
    root = root.resolve()
    return str(data / "auditor" / "stores" / f"{root.name}-{hashlib.sha256(os.fsencode(root)).hexdigest()[:8]}")


def has_default_store(root: Path) -> bool:
    """Return whether a folder or its Git repository has a store in the user's data directory."""
    return any(Path(default_place(folder)).is_dir() for folder in (root, git_root(root) or root))


def note_default_register(root: Path, runtime: Runtime) -> None:
    """After an audit without a store, report that the register of this folder was not updated, if there is one. With a
    file of readings, the nightly audit continues the register."""
    if has_default_store(root) and not (root / READINGS_FILE).exists():
        runtime.note(
            "The register of changes was not updated, because no run store is configured. Run `auditor changes`, or "
            "add `store: {place: PLACE}` to auditor.yaml."
        )
