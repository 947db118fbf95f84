"""Find the repositories in the configured folders. A file belongs to the innermost repository that contains it."""

import os
from collections.abc import Callable, Iterable
from functools import cache
from pathlib import Path
from typing import Any

from auditor.collectors import Collector
from auditor.errors import ConfigurationError
from auditor.evidence.context import RepositoryRoot
from auditor.model.ids import SEPARATORS, is_within
from auditor.model.record import ORGANIZATION
from auditor.readers.git.repository import GitInfo, git_info, git_root


def find_repositories(
    root: Path, organization: str, configured: Iterable[tuple[Collector, Any]]
) -> list[RepositoryRoot]:
    """Return the repositories that the collectors read, or the configuration's folder if there are none.

    `configured`: collectors with their options. Raises ConfigurationError if two repositories have the same name.
    """
    folders: dict[Path, bool] = {}
    for collector, options in configured:
        for folder, named in collector.repositories(options, root):
            resolved = folder.absolute()
            folders[resolved] = folders.get(resolved, False) or named
    if not folders:
        folders[root.absolute()] = True
    places: dict[str, RepositoryRoot] = {}
    read = cache(git_info)  # many folders lie in one work tree
    for folder, named in sorted(folders.items()):
        place = repository_at(root, folder, organization, named=named, read=read)
        other = places.get(place.name)
        if other is not None:
            raise ConfigurationError(
                f"{_relative(root, other.root)} and {_relative(root, place.root)} are both checkouts of the repository {place.name}."
            )
        places[place.name] = place
    return list(places.values())


def repository_at(
    root: Path, folder: Path, organization: str, *, named: bool, read: Callable[[Path], GitInfo] = git_info
) -> RepositoryRoot:
    """Return the repository in `folder`.

    Its name consists of the remote and the path below the Git root. Without a remote, the name is the path relative
    to `root`. If the remote is unreadable, this path is only a placeholder, and `nameless` contains the reason.
    """
    top = git_root(folder)
    info = read(top) if top is not None else None
    remote = info.remote if info is not None else ""
    below = "" if top is None or top == folder else _relative(top, folder)
    if remote:
        name = "/".join(remote.split("/")[1:]) + ("" if below in {"", "."} else f"/{below}")
    else:
        relative = _relative(root, folder)
        own = organization if organization != ORGANIZATION else folder.name or "repository"
        name = own if relative == "." else relative
    nameless = info.reasons.get("remote", "") if info is not None and info.remote is None else ""
    return RepositoryRoot(
        name,
        folder,
        top or folder,
        remote or "",
        (info.branch or "") if info else "",
        named,
        info.error if info else "",
        nameless,
        info.hint if info else "",
        info.has_alias if info else False,
    )


def shorten_subject(subject: str, place: RepositoryRoot) -> str:
    """Return the ID of a resource relative to a repository, so that it remains valid if the repository is renamed.

    `.` stands for the folder of `place`, and `/` for the rest of its Git repository.
    """
    if is_within(subject, place.name):
        return "." + subject[len(place.name) :]
    repository = "/".join(place.remote.split("/")[1:])
    if not repository or not is_within(subject, repository):
        return subject
    rest = subject[len(repository) :]
    return rest if rest.startswith("/") else f"/{rest}"


def expand_subject(written: str, place: RepositoryRoot) -> str:
    """Return the full ID for an ID from `shorten_subject`."""
    if written == "." or (written.startswith(".") and written[1] in SEPARATORS):
        return place.name + written[1:]
    if not written.startswith("/"):
        return written
    return "/".join(place.remote.split("/")[1:]) + (written[1:] if written[1:2] in SEPARATORS else written)


def _relative(root: Path, folder: Path) -> str:
    return Path(os.path.relpath(folder, root)).as_posix()
