"""Determine the repository that contains a source of Argo CD or Flux."""

from os.path import normpath
from pathlib import Path

from auditor.analysis.kubernetes.applied.sources import AppliedSource
from auditor.analysis.kubernetes.objects import Object
from auditor.evidence.context import CollectContext
from auditor.readers.git.remotes import remote_name
from auditor.readers.git.repository import GitInfo, git_info
from auditor.readers.text import memo
from auditor.readers.text.files import git_root


def may_be_same(url: str, remote: str) -> bool:
    """Return whether an address may refer to the repository with a remote. A fork has the name of the original."""
    name = remote_name(url).lower().rpartition("/")[2]
    return not name or not remote or "{" in name or name == remote.lower().rpartition("/")[2]


def read_remote(folder: Path) -> str:
    """Return `host/owner/name` of the repository around a folder in lower case, "" if it is unknown."""
    return (_read_git_info(folder).remote or "").lower()


def read_default_branch(folder: Path) -> str:
    """Return the default branch of the repository around a folder, "" if it is unknown."""
    return _read_git_info(folder).branch or ""


def _read_git_info(folder: Path) -> GitInfo:
    """Read the settings of the repository around a folder once, because each Application needs them several times."""
    top = git_root(folder)
    return memo.remember(("git", top), lambda: git_info(top), lambda _: 0) if top else GitInfo(None, None, {})


def is_external(source: AppliedSource) -> bool:
    """Return whether the address of a folder names another repository than the one that `source.folder` is in."""
    return source.is_from_git and bool(source.url) and not may_be_same(source.url, read_remote(source.repository))


def is_published_by(url: str, remote: str) -> bool:
    """Return whether an address contains the owner of a repository, as `ghcr.io/OWNER` and `OWNER.github.io` do."""
    owner = remote.lower().partition("/")[2].partition("/")[0]
    return bool(owner) and owner in url.lower().replace(".", "/").replace(":", "/").split("/")


def repository_root(url: str, obj: Object, context: CollectContext) -> Path | None:
    """Return the root of the repository with an address, None if it is not known."""
    repository = context.place_of(context.root / obj.document.uri)
    if may_be_same(url, repository.remote):
        return repository.root
    remote = remote_name(url).lower()
    return next((other.root for other in context.places if other.remote.lower() == remote), None)


def find_folder(path: str, home: Path | None) -> Path | None:
    """Return a folder of the repository at `home`, None if it does not exist."""
    if home is None:
        return None
    try:
        folder = Path(normpath(home.absolute() / path.lstrip("/")))
        return folder if folder.is_relative_to(home.absolute()) and folder.is_dir() else None
    except OSError, ValueError:
        return None
