"""Store API responses in a folder. Bodies are named by their SHA-256 hash, requests by the hash of the request:

    requests/HEX.json    {"request", "status", "headers", "sha256", "audience", "given"}
    bodies/HEX           the bytes as the server sent them
    judged/HEX           verification results of registry content (auditor/readers/oci/verification_cache.py)

The folder contains everything that the credentials can read, so treat it as confidential. Credentials are never stored.
"""
# ruff: noqa: PTH110, PTH116, PTH119, PTH123

import contextlib
import hashlib
import os
import re
import time
from collections.abc import Mapping
from functools import cached_property
from pathlib import Path
from typing import NamedTuple

import msgspec
from msgspec import Struct

from auditor.readers.atomic_files import write_atomically
from auditor.readers.http.outages import Outages

KEPT_HEADERS = frozenset(
    {
        "etag",
        "last-modified",
        "link",
        "content-type",
        "location",
        "docker-content-digest",
        "x-github-enterprise-version",
    }
)
_FILES = re.compile(r"GET \S*?/repos/[^/]+/[^/]+/(?:tarball$|contents/|pulls/\d+/files)")


def has_files(request: str) -> bool:
    """Return whether the response to a request contains files of a repository, which no run store keeps."""
    return _FILES.match(request) is not None


class Response(NamedTuple):
    """An HTTP response. The names of `headers` are in lower case."""

    status: int
    headers: Mapping[str, str]
    body: bytes


class StoredResponse(Struct, frozen=True, dict=True):
    """A response that is or can be stored."""

    request: str
    """Method and path, such as `GET /repos/my-org/pay`."""
    status: int
    body: bytes
    headers: dict[str, str] = {}
    """The headers that are stored, by default KEPT_HEADERS, with names in lower case."""
    follows: str = ""
    """The version that this response belongs to, such as the SHA-256 hash of another response. While the version does
    not change, the response is valid."""
    given: str = ""
    """When the server last returned or confirmed the response (RFC 3339)."""

    @cached_property
    def sha256(self) -> str:
        return hashlib.sha256(self.body).hexdigest()


class _Entry(msgspec.Struct, frozen=True):
    """A file in `requests`."""

    request: str
    status: int
    sha256: str
    audience: str = ""
    headers: dict[str, str] = {}
    follows: str = ""
    given: str = ""


class UsedResponse(Struct, frozen=True):
    """A response that this run is based on."""

    request: str
    status: int
    headers: dict[str, str]
    sha256: str
    body: bytes = b""
    """Empty if the folder contains the body."""
    changed: bool = False
    """Whether the same request had another response earlier in this run."""


class ResponseStore(Struct, frozen=True):
    """The stored responses in a folder."""

    folder: Path
    replay: bool = False
    """Whether to use stored responses only. Requests without a stored response fail."""
    offline: bool = False
    """Whether requests to servers are forbidden."""
    now: str = ""
    """The time to store with responses. "" means the current time."""
    used: dict[str, UsedResponse] | None = None
    """The responses that this run is based on, by request. None if they are not needed."""
    own: bool = False
    """Whether the folder is the user's cache and servers are accessible. Verification results of earlier runs are
    reused only then, not when recorded responses are evaluated."""
    requested_files: dict[str, StoredResponse | tuple[str, str]] = {}
    """Request of this run for a single file of a repository -> its response, or the reason and hint of its error. A run
    can collect several times, such as for both sides of a change, and must use the same version of each file."""
    checkpoints: dict[str, bool] = {}
    """Key of a stored checkpoint of this run -> whether a later run has to continue from it."""
    unrecorded: set[str] = set()
    """Reasons of the errors for requests without a response in a replay. They identify the resulting gaps."""
    redacted: set[str] = set()
    """The same for content that does not match its digest, because a secret was removed from it."""
    outages: Outages = msgspec.field(default_factory=Outages)
    """The requests that may succeed later."""
    audiences: set[str] = set()
    """The credentials with which this run read GitHub, as in `Client.audience`."""

    def latest_time(self) -> str:
        """Return when the latest response was received, or "" if there is none."""
        return max((self._read_time(path) for path in (self.folder / "requests").glob("*.json")), default="")

    def _read_time(self, path: Path) -> str:
        """Return when a response was received. If its file has no such time, use the modification time."""
        with contextlib.suppress(OSError, ValueError, msgspec.MsgspecError):
            return msgspec.json.decode(path.read_bytes(), type=_Entry).given or _format_time(path.stat().st_mtime)
        return ""

    def find(self, request: str, audience: str = "") -> StoredResponse | None:
        """Return the stored response to a request, or None.

        A response is returned only to the audience (server and credentials) that requested it, but a replay returns
        any. If the body does not match its hash, it is deleted so that `save` can write it again, except in a replay.
        """
        found = self.find_with_audience(request)
        return found[0] if found is not None and (self.replay or found[1] == audience) else None

    def find_with_audience(self, request: str) -> tuple[StoredResponse, str] | None:
        """Return the stored response to a request and its audience, or None."""
        try:
            path = self._request_path(request)
            entry = _decode(_read(path))
            body = _read(self._body_path(entry.sha256))
            received = entry.given or _format_time(os.stat(path).st_mtime)
        except OSError, ValueError, msgspec.MsgspecError:
            return None
        answer = StoredResponse(request, entry.status, body, entry.headers, entry.follows, received)
        if answer.sha256 != entry.sha256 and b"\r\n" in body:  # git can change line ends at a checkout on Windows
            body = body.replace(b"\r\n", b"\n")
            answer = StoredResponse(request, entry.status, body, entry.headers, entry.follows, received)
        if answer.sha256 != entry.sha256:
            if not self.replay:
                with contextlib.suppress(OSError):
                    os.unlink(self._body_path(entry.sha256))
            return None
        return (answer, entry.audience) if entry.request == request else None

    def is_damaged(self, request: str) -> bool:
        """Return whether there is a file for this request, although `find` returns nothing."""
        return os.path.exists(self._request_path(request)) and self.find(request) is None

    def save(self, answer: StoredResponse, audience: str = "", *, instead_of: StoredResponse | None = None) -> None:
        """Store a response, and delete the body of `instead_of`.

        If the folder is not writable, the response is not stored, and no error is raised.
        """
        entry = _Entry(
            request=answer.request,
            status=answer.status,
            sha256=answer.sha256,
            audience=audience,
            headers=answer.headers,
            follows=answer.follows,
            given=self._current_time(),
        )
        with contextlib.suppress(OSError):
            body = self._body_path(entry.sha256)
            if not os.path.exists(body):
                write_cache_file(body, answer.body)
            write_cache_file(self._request_path(answer.request), msgspec.json.encode(entry))
            if instead_of is not None and instead_of.sha256 != entry.sha256:
                os.unlink(self._body_path(instead_of.sha256))

    def confirm(self, answer: StoredResponse, audience: str = "") -> None:
        """Update the time of a stored response that the server confirmed.

        The time has a fixed length and is at the end of the file. It is overwritten in place, which is much faster than
        writing a new file.
        """
        end, now = b'"given":"%b"}', self._current_time().encode()
        with contextlib.suppress(OSError), open(self._request_path(answer.request), "r+b", buffering=0) as file:
            data = file.read()
            start = len(data) - len(now) - 2
            if data[start:] and data.endswith(end % data[start : start + len(now)]):
                file.seek(start)
                file.write(now)
                return
        self.save(answer, audience)

    def _current_time(self) -> str:
        return self.now or _format_time(time.time())

    def record_use(self, answer: StoredResponse) -> None:
        """Record that this run is based on a response."""
        if self.used is not None:
            digest = answer.sha256
            body = b"" if os.path.exists(self._body_path(digest)) else answer.body
            self._add_used(answer, digest, body)

    def use_if_stored(self, request: str, digest: str, size: int, audience: str = "") -> bool:
        """Return whether content with this digest and size is stored, without reading it. If so, record it as used by
        this run."""
        try:
            entry = _decode(_read(self._request_path(request)))
            has_size = os.stat(self._body_path(entry.sha256)).st_size == size
        except OSError, ValueError, msgspec.MsgspecError:
            return False
        is_same = has_size and (entry.request, entry.audience, entry.follows) == (request, audience, digest)
        if not is_same or f"sha256:{entry.sha256}" != digest:
            return False
        self._add_used(entry, entry.sha256)
        return True

    def _add_used(self, answer: StoredResponse | _Entry, digest: str, body: bytes = b"") -> None:
        if self.used is not None:
            before = self.used.get(answer.request)
            changed = before is not None and (
                before.changed or (before.status, before.sha256) != (answer.status, digest)
            )
            self.used[answer.request] = UsedResponse(
                answer.request, answer.status, answer.headers, digest, body, changed
            )

    def read_body(self, used: UsedResponse) -> bytes | None:
        """Return the body of a used response, or None if it is missing or was modified."""
        try:
            data = used.body or _read(self._body_path(used.sha256))
        except OSError:
            return None
        return data if hashlib.sha256(data).hexdigest() == used.sha256 else None

    def _request_path(self, request: str) -> str:
        return f"{self.folder}/requests/{hashlib.sha256(request.encode()).hexdigest()}.json"

    def _body_path(self, digest: str) -> str:
        return f"{self.folder}/bodies/{os.path.basename(digest)}"


_decode = msgspec.json.Decoder(_Entry).decode


def _read(path: str) -> bytes:
    with open(path, "rb", buffering=0) as file:
        return file.read()


def _format_time(seconds: float) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(seconds))


def write_cache_file(path: Path | str, data: bytes) -> None:
    """Write a file completely or not at all, because several runs can share a folder. Only the user can read it."""
    Path(path).parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    write_atomically(Path(path), [data], is_durable=False)


def is_private(path: Path | str) -> bool:
    """Return whether only this user can modify the file. Raises OSError."""
    state = os.stat(path)
    return os.name != "posix" or (state.st_uid == os.geteuid() and not state.st_mode & 0o022)


def cache_folder() -> Path:
    """Return the folder of `auditor` in the user's cache."""
    return Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "auditor"


def default_folder() -> Path:
    """Return the folder for responses if none is configured."""
    return cache_folder() / "answers"
