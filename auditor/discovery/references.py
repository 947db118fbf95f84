"""Search a repository for anything that may deploy a folder: its name, or a pattern that matches it."""

import re
from collections.abc import Callable, Collection
from pathlib import Path

from auditor.discovery.base import MAX_FILE
from auditor.readers.folders import is_below, walk
from auditor.readers.text import files

_WITHOUT_COMMANDS = frozenset({".md", ".rst", ".adoc", ".png", ".jpg", ".jpeg", ".gif", ".svg", ".pdf", ".ico"})
"""Suffixes of documents and pictures, which deploy nothing."""
_TOOL_SETTINGS = re.compile(r"CODEOWNERS|\.?(?:renovate|dependabot|labeler|yamllint|pre-commit-config).*|\.\w+ignore")
"""Matches the settings of tools that list folders, but deploy nothing."""
_ANY_FOLDER = rb"kind\W{1,4}ApplicationSet\b|helm(?<!\whelm) (?:package|push)\b|chart-releaser|helm-gh-pages"
"""Matches what can deploy or publish a folder without naming it."""
_OWN_FOLDER = re.compile(
    rb"""(?:-R?f|--filename|find(?<!\wfind))[ =]["']?\./?(?![\w./$-])|for(?<!\wfor) \w+ in (?:\./)?\*"""
)
"""Matches a command that reads everything in its working folder."""
_PATH_FILTER = re.compile(rb"^[ \t]+paths(?:-ignore)?:[^\n]*\n(?:[ \t]+[-#][^\n]*\n)*", re.MULTILINE)
"""Matches the paths that start a workflow."""


def find_unreferenced(
    folders: Collection[Path], root: Path, *, listings: Collection[Path] = (), ignores_loops: bool = False
) -> set[Path]:
    """Return the folders to which no file outside of them refers. Return none if a file cannot be read.

    `listings`: files whose deployments are all known, and that are therefore not searched.
    `ignores_loops`: commands that read everything in their working folder do not count.
    """
    patterns = {folder: reference_pattern(folder.relative_to(root).parts) for folder in folders if folder != root}

    def find_referenced(path: Path, data: bytes, among: Collection[Path]) -> set[Path]:
        parts = path.parts[len(root.parts) :]
        is_pipeline = parts[0].startswith(".")
        reads_own_folder = not ignores_loops and _OWN_FOLDER.search(data) is not None
        return {
            folder
            for folder in among
            if path != folder
            and not is_below(path, folder)
            and (patterns[folder].search(data) or (reads_own_folder and (is_pipeline or path.parent in folder.parents)))
        }

    return search_references(patterns, root, find_referenced, listings)


def search_references(
    targets: Collection[Path],
    root: Path,
    find: Callable[[Path, bytes, Collection[Path]], set[Path]],
    listings: Collection[Path],
) -> set[Path]:
    """Return the targets that `find` returns for no file. Return none if a file that may deploy cannot be read."""
    remaining = set(targets)

    def find_referenced(path: Path, data: bytes, among: Collection[Path]) -> set[Path]:
        is_workflow = path.parts[len(root.parts) : -1] == (".github", "workflows")
        return find(path, _PATH_FILTER.sub(b"", data) if is_workflow else data, among)

    def summarize(path: Path, data: bytes) -> object:
        if not is_below(path, root):  # `root` can be another name for its folder
            return data
        return len(data) <= MAX_FILE and find_referenced(path, data, targets)

    if not remaining:
        return remaining
    files.add_opened({summarize})
    for path in walk(root):
        if isinstance(path, tuple):
            return set()
        if path in listings or path.suffix.lower() in _WITHOUT_COMMANDS or _is_tool_setting(path):
            continue
        try:
            data = files.read_listed(path, root=root, limit=MAX_FILE, is_tracked=False)
        except files.Unreadable:
            if _is_large_data(path):
                continue
            return set()
        remaining -= find_referenced(path, data, remaining)
        if not remaining:
            break
    return remaining


def _is_large_data(path: Path) -> bool:
    """Return whether a file is too large for a script or for settings."""
    try:
        return path.suffix not in {".yaml", ".yml", ".sh"} and path.stat().st_size > MAX_FILE
    except OSError:
        return False


def _is_tool_setting(path: Path) -> bool:
    return _TOOL_SETTINGS.fullmatch(path.name) is not None or path.parent.name.lstrip(".") == "renovate"


def reference_pattern(parts: tuple[str, ...], *, by_name: bool = True) -> re.Pattern[bytes]:
    """Return a pattern for the name of a folder, for a glob or variable in its place, and for a command that reads a
    folder around it. Each alternative begins with a literal, which makes the search faster."""
    names = [re.escape(part.encode(errors="surrogateescape")) for part in parts]
    parents = names[:-1] or [rb"\."]
    return re.compile(
        b"|".join(
            [
                *([rb"%s(?<![\w-]%s)(?![\w-])" % (names[-1], names[-1])] if by_name else []),
                *(rb"""%s(?<![\w-]%s)["']?/["']?[\w-]{0,60}(?:[*$%%{]| ?\+)""" % (name, name) for name in parents),
                *(
                    rb"""%s[ =]["']?[\w./${}-]{0,200}?(?:%s)/?(?![\w./-])""" % (command, b"|".join(parents))
                    for command in (rb"-(?:R?f|-filename)", rb"find(?<!\wfind)", rb"ls(?<!\wls)")
                ),
                _ANY_FOLDER,
            ]
        )
    )
