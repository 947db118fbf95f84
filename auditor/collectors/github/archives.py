"""Download the files of a repository at the head of its default branch: an archive, and the list of files that it
should contain. A worker downloads with the credentials in its own environment.

GitHub creates archives with `git archive`, which omits files with the attribute `export-ignore` and changes those with
`export-subst`. Without the list, .gitattributes could therefore hide a file, or add an approval gate that the
repository does not contain.
"""

import gzip
import hashlib
import io
import os
import tarfile
import zlib
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from pathlib import Path, PurePosixPath
from urllib.parse import urlsplit

from auditor.collectors.github.api import Api
from auditor.collectors.github.credentials.auth import APP, KEY, TOKENS, Credentials, read_credentials
from auditor.collectors.github.repositories import ConfiguredRepository
from auditor.collectors.github.repository import GithubRepository
from auditor.errors import UsageError, WorkerError
from auditor.evidence.collected import Archive
from auditor.evidence.context import CollectContext
from auditor.readers.git.remotes import repository_key
from auditor.readers.http.client import Client
from auditor.readers.http.errors import RequestError, TransportError
from auditor.readers.http.response_store import StoredResponse
from auditor.readers.text.files import MAX_BYTES, MAX_ENTRIES, MAX_LEVELS, OMITTED_SIZE, Unreadable, create_sparse_file

MAX_TOTAL = 2 * 1024**3
"""The maximum size of an unpacked archive in bytes."""
_HINT_CLONE = "Audit a clone of the repository instead."
_LINK = (
    "query($owner: String!, $name: String!, $commit: GitObjectID!) { repository(owner: $owner, name: $name) { "
    "object(oid: $commit) { ... on Commit { tarballUrl } } } }"
)
_apis: dict[tuple[str, str], Api] = {}
"""A worker's client of the latest run for each server and owner. It keeps its connection and the token of an App."""


def repository_archive(repository: GithubRepository) -> Archive:
    """Return the archive of a repository. It is downloaded now, unless a worker downloads it, and unpacked later from
    the recorded response. Raises RequestError."""
    commit = repository.head
    file_hashes = _list_files(repository) if commit else {}
    page = repository.page()
    address = urlsplit(page)
    api, remote = repository.api, f"{address.hostname}{address.path}"
    is_for_worker = api.context.workers_download and not any(
        repository_key(place.remote) == repository_key(remote) for place in api.context.places
    )
    if commit and not is_for_worker:
        if api.takes_shortcuts and not (api.context.answers.replay or api.context.answers.offline):
            _store_from_link(api.client, repository.name, commit)
        api.archive(repository.name, commit)
    unpack = partial(_unpack_repository, repository, commit, file_hashes)
    download = partial(
        _download_on_worker, api.url, repository.name, commit, file_hashes, anonymous=api.client.is_anonymous
    )
    return Archive(
        repository.name,
        remote,
        repository.default_branch,
        commit,
        f"{page}/blob/{commit}",
        repository.named,
        unpack,
        empty=not commit,
        download=download if commit else None,
        record=partial(_record, api.client),
    )


def _store_from_link(client: Client, repository: str, commit: str) -> None:
    """Try to download an archive without a REST request. Its link contains a token, so the query is not stored."""
    from auditor.readers.http.transport import download

    key, (owner, _, name) = f"GET /repos/{repository}/tarball", repository.partition("/")
    if (stored := client.answers.find(key, client.audience)) and stored.follows == commit:
        return
    query = {"query": _LINK, "variables": {"owner": owner, "name": name, "commit": commit}}
    with suppress(RequestError, TransportError, LookupError, TypeError, ValueError):
        link = str(client.decode(client.send("POST", "/graphql", query))["data"]["repository"]["object"]["tarballUrl"])
        if urlsplit(link).scheme in {"https", urlsplit(client.server.url).scheme}:
            response = download(link, {})
            if response.status == 200 and response.body.startswith(b"\x1f\x8b"):
                _record(client, StoredResponse(key, 200, response.body, follows=commit))


def _record(client: Client, response: StoredResponse) -> None:
    previous = client.answers.find(response.request, client.audience)
    client.answers.save(response, client.audience, instead_of=previous)
    client.answers.record_use(response)


def unreadable_archive(repository: ConfiguredRepository, error: RequestError) -> Archive:
    """Return an archive that raises the error when it is unpacked."""

    def unpack(_: Path) -> None:
        raise Unreadable(error.reason, error.hint, error.hint_type)

    return Archive(repository.name, "", "", "", "", repository.exactly, unpack)


def _list_files(repository: GithubRepository) -> dict[str, str]:
    """Return the Git hash of each file. Raises RequestError if GitHub's list is incomplete."""
    if repository.tree.get("truncated"):
        raise RequestError("The repository has more files than GitHub lists.", _HINT_CLONE)
    hashes = {str(entry["path"]): str(entry["sha"]) for entry in repository.tree["tree"] if entry["type"] == "blob"}
    if any(path.startswith("/") or ".." in path.split("/") for path in hashes):
        raise ValueError("a path that git does not keep")
    return hashes


def _unpack_repository(repository: GithubRepository, commit: str, file_hashes: dict[str, str], folder: Path) -> None:
    """Unpack the recorded archive. Raises Unreadable."""
    if not commit:
        reason = f"the repository is empty: it has no branch {repository.default_branch}"
        raise Unreadable(reason, "Exclude the repository, or push a commit to it.")
    try:
        data = repository.api.archive(repository.name, commit)
    except RequestError as error:
        raise Unreadable(error.reason, error.hint, error.hint_type) from None
    _unpack_and_compare(data, file_hashes, folder)


def _unpack_and_compare(data: bytes, file_hashes: dict[str, str], folder: Path) -> None:
    """Unpack an archive, and replace files that differ from the repository by placeholders. Raises Unreadable."""
    try:
        unpack(data, folder)
        for path, file_hash in file_hashes.items():
            file = folder / path
            if not _matches_git(file, file_hash):
                file.parent.mkdir(parents=True, exist_ok=True)
                file.unlink(missing_ok=True)
                create_sparse_file(file, OMITTED_SIZE)
    except (OSError, ValueError) as error:
        reason = f"the downloaded archive does not match the file list from GitHub ({type(error).__name__})"
        raise Unreadable(reason, _HINT_CLONE) from None


def _matches_git(file: Path, file_hash: str) -> bool:
    """Return whether the file exists with this Git hash, ignoring the type of line breaks. Links and files that are too
    large to be read only need to exist."""
    if not file.is_file() or file.is_symlink() or file.stat().st_size > MAX_BYTES:
        return os.path.lexists(file)
    data = file.read_bytes()
    return _git_hash(data, file_hash) == file_hash or _git_hash(data.replace(b"\r\n", b"\n"), file_hash) == file_hash


def _git_hash(data: bytes, other_hash: str) -> str:
    """Return the Git hash of data, with the algorithm that has the length of the other hash (Git's documentation,
    "gitformat-hash-function-transition")."""
    return hashlib.new(
        "sha1" if len(other_hash) == 40 else "sha256", b"blob %d\0" % len(data) + data, usedforsecurity=False
    ).hexdigest()


class _LimitedStream(io.RawIOBase):
    """A decompressed stream that raises Unreadable if it becomes too long, independently of the requested size."""

    def __init__(self, data: bytes) -> None:
        self._from, self._left = gzip.GzipFile(fileobj=io.BytesIO(data)), MAX_TOTAL

    def readable(self) -> bool:
        return True

    def read(self, size: int = -1) -> bytes:
        self._left -= size
        if size < 0 or self._left < 0:
            reason = f"the files of the repository are larger than {MAX_TOTAL // 1024**3} GB in total"
            raise Unreadable(reason, _HINT_CLONE)
        return self._from.read(size)


def unpack(data: bytes, folder: Path) -> None:
    """Write the files of an archive, without its top-level folder. Files that are too large to be read get no content.
    Raises Unreadable."""
    try:
        with tarfile.open(fileobj=_LimitedStream(data), mode="r|") as tar:
            for number, member in enumerate(tar):
                path = PurePosixPath(member.name)
                if number > MAX_ENTRIES or len(path.parts) > MAX_LEVELS:
                    raise Unreadable(
                        f"the repository has more than {MAX_ENTRIES} files or more than {MAX_LEVELS} levels of folders",
                        _HINT_CLONE,
                    )
                if len(path.parts) > 1 and ".git" not in path.parts:
                    _extract_member(tar, member.replace(name=str(PurePosixPath(*path.parts[1:])), deep=False), folder)
    except (tarfile.TarError, zlib.error, EOFError, OSError, ValueError) as error:
        reason = f"the downloaded archive cannot be unpacked ({type(error).__name__})"
        raise Unreadable(reason, "Run the command again.") from None


def _extract_member(tar: tarfile.TarFile, member: tarfile.TarInfo, folder: Path) -> None:
    if member.isreg() and member.size > MAX_BYTES:
        safe = tarfile.data_filter(member, str(folder))
        (folder / safe.name).parent.mkdir(parents=True, exist_ok=True)
        create_sparse_file(folder / safe.name, member.size)
        return
    try:
        tar.extract(member, folder, filter="data")
    except tarfile.AbsoluteLinkError, tarfile.LinkOutsideDestinationError:
        (folder / member.name).symlink_to(__file__)  # a link to another outside file, which is not read either


def _download_on_worker(
    url: str, repository: str, commit: str, file_hashes: dict[str, str], context: CollectContext, *, anonymous: bool
) -> tuple[StoredResponse, Callable[[Path], None]]:
    """Return the response with the archive, and the function that unpacks it. A worker uses the credentials in its own
    environment. `anonymous`: whether the main process has no credentials either.

    Raises RequestError, and WorkerError if the credentials are missing or invalid.
    """
    try:
        api = _open_worker_api(url, repository.partition("/")[0], context, anonymous=anonymous)
        response = api.client.download(f"/repos/{repository}/tarball", commit)
    except UsageError as error:
        raise WorkerError(str(error), error.hint) from None
    if response.status != 200:
        raise RequestError(f"GitHub returned status {response.status}.", status=response.status)
    return response, partial(_unpack_and_compare, response.body, file_hashes)


def _open_worker_api(url: str, owner: str, context: CollectContext, *, anonymous: bool) -> Api:
    api = _apis.get((url, owner))
    if api is None or api.context.answers is not context.answers:
        credentials = Credentials() if context.answers.replay else read_credentials(owner)
        if not (context.answers.replay or anonymous or credentials.audience):
            raise UsageError(
                "no token for GitHub is set.",
                f"Set {TOKENS[0]}, or {APP} and {KEY}, in the environment of each worker.",
            )
        api = _apis[url, owner] = Api(url, credentials, context)
    return api
