"""Find files by a path from auditor.yaml, which can contain wildcards.

Folders such as `cluster [prod]` look like a pattern. A part of the path that exists with exactly this name is not one.
"""

import glob
import os
from collections.abc import Sequence
from pathlib import Path


def has_pattern(path: str, root: Path) -> bool:
    """Return whether a path contains wildcards."""
    return glob.has_magic(path) and _escape(path, root) is not None


def find(path: str, root: Path, *, hidden: bool = False, recursive: bool = False) -> list[Path]:
    """Return the existing files and folders that a path or pattern matches, sorted."""
    pattern = _escape(path, root) if glob.has_magic(path) else None
    if pattern is None:
        return [root / path] if os.path.lexists(root / path) else []
    matches = glob.glob(pattern, recursive=recursive, include_hidden=hidden)  # noqa: PTH207 - absolute patterns too
    return sorted(map(Path, matches))


def expand_path(path: str, root: Path) -> list[Path]:
    """Return the absolute path of a configured file or folder, or of all that match a pattern. Without a pattern, the
    path may not exist."""
    if not has_pattern(path, root):
        return [(root / path).absolute()]
    return [match.absolute() for match in find(path, root, hidden=True)]


def literal_paths(path: str, root: Path) -> list[tuple[Path, str]]:
    """Return the result of `expand_path`, each with a path for auditor.yaml that names only this file or folder."""
    start = f"{root.absolute()}{os.sep}"
    return [(match, str(match).removeprefix(start)) for match in expand_path(path, root)]


def may_exist(path: Path) -> bool:
    """Return whether the path exists. Return True if that cannot be determined."""
    try:
        path.lstat()
    except OSError as error:
        return not isinstance(error, FileNotFoundError | NotADirectoryError)
    return True


def _escape(path: str, root: Path) -> str | None:
    """Escape the folder `root` and the parts that exist with exactly this name. Return None if no wildcard is left."""
    absolute = Path(path).is_absolute()
    literal = Path(Path(path).anchor) if absolute else root
    pattern, is_pattern = [glob.escape(str(literal))], False
    for part in Path(path).parts[1 if absolute else 0 :]:
        if not is_pattern and (not glob.has_magic(part) or os.path.lexists(literal / part)):
            literal /= part
            pattern.append(glob.escape(part))
        else:
            is_pattern = True
            pattern.append(part)
    return os.path.join(*pattern) if is_pattern else None  # noqa: PTH118 - a pattern, not a path


def matches_pieces(pieces: Sequence[str], text: str) -> bool:
    """Return whether a text matches a pattern that is split at its `*`."""
    if len(pieces) == 1:
        return pieces[0] == text
    position, end = len(pieces[0]), len(text) - len(pieces[-1])
    if not text.startswith(pieces[0]) or not text.endswith(pieces[-1]) or end < position:
        return False
    for piece in pieces[1:-1]:
        position = text.find(piece, position, end)
        if position < 0:
            return False
        position += len(piece)
    return True
