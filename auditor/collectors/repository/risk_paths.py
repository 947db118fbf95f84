"""Find the existing files and folders that match the globs of risk paths."""

from collections.abc import Iterable, Iterator

from msgspec import Struct

from auditor.collectors.repository.patterns import ANY_DEPTH, ANY_NAME, Pattern, tree_pattern
from auditor.readers.text.text_cache import cache_by_arguments

PARENT_SUFFIX = "/.."
"""Suffix of a glob that selects the folder of the matching files."""

_State = tuple[int, ...]
"""The state of each pattern in a folder."""


def is_content(glob: str) -> bool:
    """Return whether the name stands for files with a certain content instead of a path."""
    return glob.startswith("<") and glob.endswith(">")


class Hit(Struct):
    """A file or folder that matches."""

    path: str
    """Without a trailing slash."""
    folder: bool
    patterns: list[str] = []
    """The globs that match it."""
    files: list[str] = []
    """The files in the folder, or the file itself."""

    @property
    def name(self) -> str:
        return self.path + "/" if self.folder else self.path


class _Globs(Struct, eq=False):
    """Parsed globs. They are compared by identity, so that they are a fast key for caches."""

    patterns: list[tuple[str, Pattern, str | None]]
    """Each glob without `/..`, its pattern, and a text in each matching file name. None if it matches only folders."""
    start: _State
    holding: list[tuple[str, tuple[str, ...]]]
    """Each glob `FILE/..`, with the globs that find these files."""
    excluded_beside: list[Pattern]
    excluded_files: list[Pattern]


def find_hits(globs: Iterable[str], files: Iterable[str]) -> list[Hit]:
    """Return the existing files and folders that match a glob, sorted by path.

    - A glob is anchored to the root unless it starts with `**/`. With a trailing slash, it matches only folders.
    - Matches within a folder that the same glob matches belong to that folder.
    - `FILE/..` selects the folders that contain such a file, unless they belong to another hit.
    - `!GLOB` excludes folders with their content, and single files. `!FILE/..` excludes everything beside and below
      such a file.
    - Names in `<>` are ignored here.

    `files` are relative to the root. Raises PatternError for an invalid glob.
    """
    parsed, files = _parse_globs(tuple(globs)), list(files)
    return _find_hits(parsed, files) if files or parsed.holding else []


def _find_hits(globs: _Globs, files: Iterable[str]) -> list[Hit]:
    files = _exclude_files(_exclude_folders_with(files, globs.excluded_beside), globs.excluded_files)
    globs_by_folder: dict[str, list[str]] = {}
    for glob, holding in globs.holding:
        for folder in _find_holding_folders(holding, files):
            globs_by_folder.setdefault(folder, []).append(glob)
    states: dict[str, tuple[_State, tuple[str, ...]]] = {"": (globs.start, ())}
    hits_by_path: dict[str, Hit] = {}
    for path in files:
        parent, _, name = path.rpartition("/")
        state, enclosing_hits = states.get(parent) or _enter_folder(
            parent, globs, states, hits_by_path, globs_by_folder
        )
        matching_globs = _match_file(globs, state, _simplify_name(globs, state, name))
        if matching_globs and not _has_exclusion(matching_globs):
            hits_by_path[path] = Hit(path, folder=False, patterns=[*matching_globs], files=[path])
        for folder in enclosing_hits:
            hits_by_path[folder].files.append(path)
    return [hits_by_path[path] for path in sorted(hits_by_path)]


@cache_by_arguments
def _parse_globs(texts: tuple[str, ...]) -> _Globs:
    globs = [glob for glob in dict.fromkeys(texts) if not is_content(glob)]
    beside = [glob for glob in globs if glob.startswith("!") and glob.endswith(PARENT_SUFFIX)]
    globs = [glob for glob in globs if glob not in beside]
    exclusions = [glob for glob in globs if glob.startswith("!")]
    patterns = [
        (glob, pattern, None if glob.endswith("/") else pattern.segments[-1].mark)
        for glob in globs
        if not glob.endswith(PARENT_SUFFIX)
        for pattern in [tree_pattern(glob.removeprefix("!"))]
    ]
    return _Globs(
        patterns=patterns,
        start=tuple(pattern.start() for _, pattern, _ in patterns),
        holding=[
            (glob, (glob.removesuffix(PARENT_SUFFIX), *exclusions)) for glob in globs if glob.endswith(PARENT_SUFFIX)
        ],
        excluded_beside=[tree_pattern(glob[1:].removesuffix(PARENT_SUFFIX)) for glob in beside],
        excluded_files=[tree_pattern(glob[1:]) for glob in exclusions if not glob.endswith("/")],
    )


def _simplify_name(globs: _Globs, state: _State, name: str) -> str:
    """Return "" for a name that only `*` and `**` can match, so that all such names share one result."""
    literals, marks = _list_expected(globs, state)
    return name if name in literals or any(map(name.__contains__, marks)) else ""


@cache_by_arguments
def _list_expected(globs: _Globs, state: _State) -> tuple[set[str], set[str]]:
    """Return the names that match in a folder with this state, and a text of each name that a wildcard matches."""
    segments = [
        segment
        for (_, pattern, _), positions in zip(globs.patterns, state, strict=True)
        for position, segment in enumerate(pattern.segments)
        if positions >> position & 1 and segment is not ANY_DEPTH and segment is not ANY_NAME
    ]
    return {item.literal for item in segments if item.literal}, {item.mark for item in segments if not item.literal}


@cache_by_arguments
def _match_file(globs: _Globs, state: _State, name: str) -> tuple[str, ...]:
    """Return the globs that match a file in a folder with this state."""
    return tuple(
        glob
        for (glob, pattern, mark), before in zip(globs.patterns, state, strict=True)
        if before and mark is not None and mark in name and pattern.step(before, name) & pattern.final
    )


@cache_by_arguments
def _match_folder(globs: _Globs, state: _State, name: str) -> tuple[_State, tuple[str, ...]]:
    """Return the state in a subfolder of a folder with this state, and the globs that match the subfolder."""
    after, matching = [], []
    for (glob, pattern, _), before in zip(globs.patterns, state, strict=True):
        inside = before and pattern.step(before, name)
        if inside and inside & pattern.final:
            matching.append(glob)
            inside = 0
        after.append(inside)
    return tuple(after), tuple(matching)


def _exclude_folders_with(files: Iterable[str], patterns: list[Pattern]) -> list[str]:
    """Return the files that are neither beside nor below a file that matches one of the patterns."""
    files = list(files)
    excluded_folders = {
        path.rpartition("/")[0]
        for pattern in patterns
        for path in _find_candidates(pattern, files)
        if pattern.segments[-1].matches(path.rpartition("/")[2]) and pattern.matches(path)
    } - {""}
    if not excluded_folders:
        return files
    return [path for path in files if excluded_folders.isdisjoint(_list_parents(path.rpartition("/")[0]))]


def _exclude_files(files: list[str], patterns: list[Pattern]) -> list[str]:
    """Return the files that no pattern matches."""
    excluded: set[str] = set()
    joined = "/".join(files)
    for pattern in patterns:
        last = pattern.segments[-1]
        if last.mark not in joined:
            continue
        tests_only_name = len(pattern.segments) == 2 and pattern.segments[0] is ANY_DEPTH
        excluded.update(
            path
            for path in _find_candidates(pattern, files)
            if (last.matches(path.rpartition("/")[2]) if tests_only_name else pattern.matches(path))
        )
    return [path for path in files if path not in excluded]


def _find_candidates(pattern: Pattern, files: list[str]) -> list[str]:
    """Return the files that a pattern can match, or whose folders it can match."""
    mark = pattern.segments[-1].mark
    return [path for path in files if mark in path]


def _find_holding_folders(globs: tuple[str, ...], files: list[str]) -> set[str]:
    """Return the folders that contain matches of the first glob: for each match, the topmost folder without other
    content."""
    hits = find_hits(globs, _find_candidates(tree_pattern(globs[0]), files))
    direct_folders = {hit.path.rpartition("/")[0] for hit in hits} - {""}
    folders = {path.rpartition("/")[0] for path in files} if direct_folders else set[str]()
    shared_folders = {
        parent
        for folder in folders
        if direct_folders.isdisjoint(_list_parents(folder))
        for parent in _list_parents(folder)
    }
    return {
        [parent for parent in _list_parents(folder_) if parent not in shared_folders][-1] for folder_ in direct_folders
    }


def _list_parents(folder: str) -> Iterator[str]:
    """Yield a folder and its parents, except the root."""
    while folder:
        yield folder
        folder = folder.rpartition("/")[0]


def _has_exclusion(globs: Iterable[str]) -> bool:
    return any(glob.startswith("!") for glob in globs)


def _enter_folder(
    path: str,
    globs: _Globs,
    states: dict[str, tuple[_State, tuple[str, ...]]],
    hits_by_path: dict[str, Hit],
    globs_by_folder: dict[str, list[str]],
) -> tuple[_State, tuple[str, ...]]:
    """Return the state of each pattern in a folder (0: nothing below can be a separate hit), and the hits that contain
    the folder."""
    missing = []
    while path not in states:
        missing.append(path)
        path = path.rpartition("/")[0]
    for folder in reversed(missing):
        before, enclosing_hits = states[folder.rpartition("/")[0]]
        after, matching = _match_folder(globs, before, _simplify_name(globs, before, folder.rpartition("/")[2]))
        patterns = [*matching, *(globs_by_folder.get(folder, ()) if not enclosing_hits else ())]
        if _has_exclusion(patterns):
            after = (0,) * len(after)
        elif patterns:
            hits_by_path[folder] = Hit(folder, folder=True, patterns=patterns)
            enclosing_hits = (*enclosing_hits, folder)
        states[folder] = (after, enclosing_hits)
    return states[missing[0]] if missing else states[path]
