"""Find parts of a repository that are not in the work tree: empty submodules, and files outside a sparse checkout."""

import os
from collections.abc import Iterator
from pathlib import Path

from auditor.model.record import parent_folders
from auditor.readers.git.remotes import remote_name
from auditor.readers.git.repository import find_common_folder, find_git_folder, git_info, parse_config, read_text
from auditor.readers.text.files import PRUNED, Unreadable, find_work_tree
from auditor.readers.text.text_cache import cache_separately

EMPTY_SUBMODULE = "a submodule that is not checked out. Run `git submodule update --init`"
NOT_IN_SPARSE_CHECKOUT = "not in this sparse checkout. Run `git sparse-checkout disable`"
_OF_SPECIAL_CLONES = (".gitmodules", ".git/commondir", ".git/config.worktree")
_MAX_CONFIG = 1024 * 1024


def submodules(root: Path, *, own: bool = False) -> list[Path]:
    """Return the folders of the submodules that `.gitmodules` in the work tree `root` lists. `own`: without those of
    other organizations, such as the theme of a website."""
    try:
        settings = parse_config(read_text(root / ".gitmodules", _MAX_CONFIG))
    except Unreadable:
        return []
    urls = {section: remote_name(value) for section, key, value in settings if key == "url"}
    owner = _owner(git_info(root).remote or "") if own else ""
    paths = [
        value
        for section, key, value in settings
        if section.startswith("submodule.")
        and key == "path"
        and not (owner and urls.get(section) and _owner(urls[section]) != owner)
    ]
    return [root / path for path in paths if path and not path.startswith("/") and ".." not in Path(path).parts]


def submodule_names(root: Path, setting: str = "url") -> dict[Path, str]:
    """Return the folder of each submodule in the work tree `root` -> its path and a setting, such as its address."""
    try:
        settings = parse_config(read_text(root / ".gitmodules", _MAX_CONFIG))
    except Unreadable:
        return {}
    sections: dict[str, dict[str, str]] = {}
    for section, key, value in settings:
        sections.setdefault(section, {})[key] = value
    return {
        root / values["path"]: f"{values['path']} {values.get(setting, '')}"
        for values in sections.values()
        if "path" in values
    }


def _owner(remote: str) -> str:
    """Return `host/owner` of a remote in lower case."""
    return "/".join(remote.lower().split("/")[:2])


def missing_parts(folder: Path) -> Iterator[tuple[Path, str]]:
    """Yield each part of a folder that is not in the work tree, with the reason."""
    if _is_complete(str(folder)) or (_is_plain_folder(folder) and _is_complete(str(folder.parent))):
        return
    resolved = folder.resolve()
    top = find_work_tree(resolved)
    if top is None:
        return
    base = top if resolved == folder else Path(os.path.normpath(folder.absolute() / os.path.relpath(top, resolved)))
    for path in _empty_submodules(base):
        if path.is_relative_to(folder.absolute()):
            yield folder / path.relative_to(folder.absolute()), EMPTY_SUBMODULE
    for name in _outermost(top, _omitted_files((top, _index_time(top)))):
        if (base / name).is_relative_to(folder.absolute()):
            yield folder / (base / name).relative_to(folder.absolute()), NOT_IN_SPARSE_CHECKOUT


def _is_complete(root: str) -> bool:
    """Return True for the root of an ordinary clone without submodules. This needs few system calls."""
    if not os.path.isfile(f"{root}/.git/HEAD"):  # noqa: PTH113
        return False
    try:
        has_others = any(os.path.lexists(f"{root}/{name}") for name in _OF_SPECIAL_CLONES)
        return not (has_others or _enables_sparse_checkout(read_text(f"{root}/.git/config", _MAX_CONFIG)))
    except Unreadable:
        return False


def _is_plain_folder(folder: Path) -> bool:
    """Return whether a folder belongs to the same work tree as its parent."""
    return folder.name != ".." and not (os.path.islink(folder) or os.path.lexists(f"{folder}/.git"))  # noqa: PTH114


def _empty_submodules(root: Path, level: int = 0) -> Iterator[Path]:
    for path in submodules(root, own=True):
        try:
            is_empty = not any(path.iterdir())
        except OSError:  # not in this commit, or reported as unreadable
            continue
        if is_empty:
            yield path
        elif level < 8:
            yield from _empty_submodules(path, level + 1)


def _index_time(root: Path) -> int:
    """Return the time of the index of a sparse checkout, or 0 if the checkout is complete."""
    try:
        git_folder = find_git_folder(root)
        for folder in {git_folder, find_common_folder(git_folder)}:
            for name in ("config.worktree", "config"):
                if (file := folder / name).is_file() and _enables_sparse_checkout(read_text(file, _MAX_CONFIG)):
                    return (git_folder / "index").stat().st_mtime_ns
    except Unreadable, OSError:
        pass
    return 0


def _enables_sparse_checkout(config: str) -> bool:
    return "sparsecheckout" in config.lower() and any(
        (section, key) == ("core", "sparsecheckout") and value.lower() in {"true", "yes", "on", "1"}
        for section, key, value in parse_config(config)
    )


def omitted_files(root: Path) -> tuple[str, ...]:
    """Return the files of the work tree `root` that are missing because of a sparse checkout. A folder ends with `/` if
    its files are unknown."""
    return () if _is_complete(str(root)) else _omitted_files((root, _index_time(root)))


@cache_separately
def _omitted_files(version: tuple[Path, int]) -> tuple[str, ...]:
    root, index_time = version
    if not index_time:
        return ()
    from dulwich.index import Index, IndexEntry

    try:
        entries = list(Index(str(find_git_folder(root) / "index")).items())
    except Exception:  # dulwich raises various errors for formats that it does not support
        return ("/",)
    omitted = (os.fsdecode(name) for name, entry in entries if isinstance(entry, IndexEntry) and entry.skip_worktree)
    return tuple(path for path in omitted if not os.path.lexists(root / path) and PRUNED.isdisjoint(path.split("/")))


def _outermost(root: Path, paths: tuple[str, ...]) -> Iterator[str]:
    """Yield the missing paths. A folder stands for its files if it is missing, too."""
    seen: set[str] = set()
    for path in (path.strip("/") for path in paths):
        parents = parent_folders(path)
        if seen.isdisjoint(parents):
            first = next((parent for parent in parents if not os.path.lexists(root / parent)), path)
            seen.add(first)
            yield first
