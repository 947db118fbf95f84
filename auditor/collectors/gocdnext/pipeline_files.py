"""Determine which files gocdnext loads, and which only look like pipeline files.

gocdnext reads the files of one folder, without subfolders, whose names end in `.yaml` or `.yml` in lowercase. If the
configured path of the project has such a name, it reads only that file. It fetches at most MAX_FILES files with
MAX_FILE_SIZE bytes each and MAX_TOTAL_SIZE bytes in total, and does not follow links.
"""

import os
import stat
from collections.abc import Iterable
from pathlib import Path, PurePosixPath
from typing import Literal

from msgspec import Struct

from auditor.readers.folders import walk_names
from auditor.readers.text.located import Diagnostic, position

FOLDER = ".gocdnext"
SUFFIXES = (".yaml", ".yml")
MAX_FILES = 128
MAX_FILE_SIZE = 1 << 20
MAX_TOTAL_SIZE = 2 << 20


class Entry(Struct, frozen=True):
    """A file, folder or link in a repository."""

    path: str
    """Relative to the repository, with `/`."""
    kind: Literal["file", "folder", "link"] = "file"
    size: int = 0
    """In bytes; 0 for folders and links."""


class SelectedFiles(Struct):
    """The result of `select_files`."""

    read: list[str] = []
    """The paths of the files that gocdnext reads, sorted."""
    ignored: list[tuple[str, Diagnostic]] = []
    """Files that look like pipeline files, but are not read, with the reason."""
    refused: list[tuple[str, Diagnostic]] = []
    """Files that exceed a limit, so that gocdnext rejects the whole folder. They are also in `read`."""


def is_single_file(config_path: str) -> bool:
    """Return whether the configured path of the project names a single file."""
    return _suffix(config_path) in SUFFIXES


def _suffix(path: str) -> str:
    """Return the part of the name from its last dot. Unlike in Python, `.yaml` alone is a suffix, as in Go."""
    name = path.rsplit("/", 1)[-1]
    return name[name.rfind(".") :] if "." in name else ""


def select_files(entries: Iterable[Entry], config_path: str = "") -> SelectedFiles:
    """Select the files that gocdnext reads. `config_path` is the configured path of the project, "" for the default
    folder."""
    wanted = str(PurePosixPath(config_path.strip("/") or FOLDER))
    selected, sizes = SelectedFiles(), {}
    for entry in sorted(entries, key=lambda entry: entry.path):
        if is_single_file(wanted):
            problem = "" if entry.path == wanted and entry.kind == "file" else _explain_ignored_entry(entry, wanted)
            is_in_folder = entry.path == wanted
        else:
            is_in_folder = entry.path.startswith(wanted + "/")
            problem = _why_ignored_in_folder(entry, entry.path[len(wanted) + 1 :]) if is_in_folder else ""
            if entry.path == wanted and entry.kind != "folder":
                problem = (
                    "the pipeline folder is a symbolic link, which gocdnext does not follow"
                    if entry.kind == "link"
                    else "it is not a folder"
                )
        if problem:
            selected.ignored.append((entry.path, Diagnostic("not-read", problem, position())))
        elif is_in_folder and entry.kind == "file" and _suffix(entry.path) in SUFFIXES:
            selected.read.append(entry.path)
            sizes[entry.path] = entry.size
    _check_limits(selected, sizes)
    return selected


def _why_ignored_in_folder(entry: Entry, name: str) -> str:
    """Return why gocdnext ignores an entry of the folder that looks like a pipeline file, or ""."""
    if _suffix(name).lower() not in SUFFIXES or entry.kind == "folder":
        return ""
    if "/" in name:
        return "gocdnext does not read subfolders of the pipeline folder"
    if entry.kind == "link":
        return "gocdnext does not follow symbolic links"
    return "" if _suffix(name) in SUFFIXES else "gocdnext reads only files that end in `.yaml` or `.yml` (lowercase)"


def _explain_ignored_entry(entry: Entry, wanted: str) -> str:
    """Return why gocdnext ignores an entry if the project reads only one file, or ""."""
    if entry.path == wanted:
        return "gocdnext does not follow symbolic links" if entry.kind == "link" else "it is not a file"
    if entry.kind != "folder" and entry.path.startswith(FOLDER + "/") and _suffix(entry.path).lower() in SUFFIXES:
        return f"the project reads only the file {wanted}"
    return ""


def _check_limits(selected: SelectedFiles, sizes: dict[str, int]) -> None:
    total = 0
    for count, path in enumerate(selected.read, start=1):
        total += sizes[path]
        for is_exceeded, reason in (
            (count == MAX_FILES + 1, f"there are more than {MAX_FILES} pipeline files"),
            (sizes[path] > MAX_FILE_SIZE, f"the file is larger than {MAX_FILE_SIZE >> 20} MiB"),
            (
                total > MAX_TOTAL_SIZE >= total - sizes[path],
                f"the pipeline files are larger than {MAX_TOTAL_SIZE >> 20} MiB in total",
            ),
        ):
            if is_exceeded:
                message = f"{reason}, so gocdnext rejects all files in the folder"
                selected.refused.append((path, Diagnostic("over-limit", message, position())))


def list_entries(root: Path, config_path: str = "") -> tuple[list[Entry], list[tuple[str, str]]]:
    """Return the entries below the configured path and the default folder, and those that could not be read, with the
    reason."""
    wanted = config_path.strip("/") or FOLDER
    folders = [FOLDER, wanted] if is_single_file(wanted) else [wanted]
    entries: dict[str, Entry] = {}
    unreadable: list[tuple[str, str]] = []
    for folder in dict.fromkeys(folders):
        start = root / folder
        if start.is_dir() and not start.is_symlink():
            prefix = f"{start.relative_to(root).as_posix()}/".removeprefix("./")
            for item in walk_names(start):
                if isinstance(item, tuple):
                    _add_entry(item[0].relative_to(root).as_posix(), item[1], root, entries, unreadable)
                else:
                    _add_entry(prefix + item.name, "", root, entries, unreadable)
        elif os.path.lexists(start):
            _add_entry(start.relative_to(root).as_posix(), "", root, entries, unreadable)
    return list(entries.values()), unreadable


def _add_entry(
    name: str, reason: str, root: Path, entries: dict[str, Entry], unreadable: list[tuple[str, str]]
) -> None:
    if name in entries:
        return
    if reason:
        unreadable.append((name, reason))
        return
    try:
        status = os.lstat(f"{root}/{name}")
    except OSError as error:
        unreadable.append((name, (error.strerror or str(error)).lower()))
        return
    is_link = stat.S_ISLNK(status.st_mode)
    entries[name] = Entry(name, "link" if is_link else "file", 0 if is_link else status.st_size)
