"""Keep the inputs of the page in the folder of `.ci/tools`."""

import contextlib
import hashlib
import os
import subprocess
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path

from auditor.errors import UsageError
from auditor.readers.atomic_files import write_atomically

ROOT = Path(__file__).parents[3]
_KEPT_FILES = 8
_INSTALL = "Install Git, uv and Node.js with npm, and run `make verify-page`."


def tools_folder() -> Path:
    """Return the folder in which `.ci/tools` installs programs."""
    cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")
    return Path(os.environ.get("TOOLS") or cache / "auditor-tools").absolute()


def cache_path(name: str) -> Path:
    """Return the path of a cached file."""
    return tools_folder() / "verify-page" / name


def cached(name: str, create: Callable[[], bytes], *, keep: str = "") -> bytes:
    """Return the content of a cached file, and create it if it is missing. `name` must identify the content. Of the
    files that match the pattern `keep`, only the newest ones remain."""
    path = cache_path(name)
    if path.is_file():
        return path.read_bytes()
    data = create()
    path.parent.mkdir(parents=True, exist_ok=True)
    write_atomically(path, [data])
    if keep:
        with contextlib.suppress(FileNotFoundError):  # another build deletes the same files
            for old in sorted(path.parent.glob(keep), key=os.path.getmtime)[:-_KEPT_FILES]:
                old.unlink()
    return data


def hash_files(files: Mapping[str, bytes]) -> str:
    """Return a short hash of the names and contents of files, for the name of a cached file."""
    digest = hashlib.sha256()
    for name, data in sorted(files.items()):
        digest.update(f"{name}\0".encode() + hashlib.sha256(data).digest())
    return digest.hexdigest()[:24]


def run(command: Sequence[str | Path], folder: Path, environment: Mapping[str, str] | None = None) -> bytes:
    """Run a program in a folder and return its output. Raises UsageError."""
    name = Path(command[0]).name
    try:
        done = subprocess.run(
            command, cwd=folder, env=environment, stdin=subprocess.DEVNULL, capture_output=True, check=False
        )
    except FileNotFoundError:
        raise UsageError(f"Cannot build the page: `{name}` is not installed.", hint=_INSTALL) from None
    if done.returncode:
        raise UsageError(f"Cannot build the page: `{name}` failed.\n{done.stderr.decode(errors='replace')[-3000:]}")
    return done.stdout
